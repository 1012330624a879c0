//! The service, and the steps that its three kinds of resources share.

use crate::TrustError;
use crate::limits::{ANCHORS_MAX, PAGE_MAX, PROFILES_MAX};
use crate::tables::{self, DeleteResourceCommand, FORMAT, Kind, PutResourceCommand, ResourceRecord};
use acmpca::AcmPca;
use operation::{Call, Conditions, Host, Permit, Resource, ResourceArn, page, tag};
use proto::rolesanywhere::v1::Tag;
use state_machine::{Command, View, feature_level};
use std::sync::{Arc, Mutex, PoisonError};

/// The IAM Roles Anywhere of one cluster.
pub struct RolesAnywhere {
    pub(crate) host: Host,
    pub(crate) pca: Arc<AcmPca>,
}

/// The members that every request for a new resource has.
pub(crate) struct CommonFields {
    pub name: Option<String>,
    pub enabled: Option<bool>,
    pub tags: Vec<Tag>,
    pub alias_name: Option<String>,
}

/// The resource that a request names.
pub(crate) struct Target {
    kind: Kind,
    arn: ResourceArn,
}

impl Target {
    /// Reads an id or an ARN.
    pub(crate) fn new(call: &Call, kind: Kind, id: &str) -> Result<Self, TrustError> {
        let arn = match id.starts_with("arn:") {
            true => ResourceArn::parse(kind.resource_type(), &call.region, id),
            false => Some(call.own_resource(kind.resource_type(), id)),
        };
        Ok(Self { kind, arn: arn.ok_or_else(|| TrustError::NotFound { what: id.to_owned() })? })
    }

    /// Reads the ARN of a resource of any kind.
    pub(crate) fn of_arn(call: &Call, text: &str) -> Result<Self, TrustError> {
        let parse =
            |kind: Kind| Some(Self { kind, arn: ResourceArn::parse(kind.resource_type(), &call.region, text)? });
        let invalid =
            || TrustError::invalid("resourceArn is not the ARN of a trust anchor, profile or CRL of this Region.");
        Kind::ALL.into_iter().find_map(parse).ok_or_else(invalid)
    }

    /// Its record. Resources of other accounts are never found.
    pub(crate) fn find(&self, view: &dyn View, call: &Call) -> Result<ResourceRecord, TrustError> {
        let own = call.owns(&self.arn).then(|| self.kind.get(view, &call.caller.account, self.arn.name()));
        own.flatten().ok_or_else(|| TrustError::NotFound { what: self.arn.to_string() })
    }
}

impl ResourceRecord {
    /// Its ARN, in the caller's account.
    pub(crate) fn arn(&self, call: &Call) -> ResourceArn {
        call.own_resource(self.kind().resource_type(), &self.id)
    }

    /// Applies the members that every update has.
    pub(crate) fn rename(&mut self, name: Option<&String>, alias_name: &str) -> Result<(), TrustError> {
        self.name = name.unwrap_or(&self.name).clone();
        TrustError::reject_if_used("aliasName", !alias_name.is_empty())
    }
}

impl RolesAnywhere {
    /// The service on `host`. The authorities of `pca` can be trust anchors.
    pub fn new(host: Host, pca: Arc<AcmPca>) -> Self {
        Self { host, pca }
    }

    fn find_and_authorize(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        target: &Target,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, ResourceRecord), TrustError> {
        // A missing resource is reported only after the authorization, so a denied caller does not learn of it.
        let record = target.find(view, call);
        let tag = |key: &str| tag::values(&record.as_ref().ok()?.tags, key);
        let permit = self.host.permit(
            view,
            call,
            action,
            Resource { tag: &tag, ..Resource::untagged(&target.arn) },
            conditions,
        )?;
        Ok((permit, record?))
    }

    pub(crate) async fn get(
        &self,
        call: &Call,
        action: &'static str,
        target: &Target,
    ) -> Result<ResourceRecord, TrustError> {
        let view = self.host.read().await?;
        let (_permit, record) = self.find_and_authorize(&*view, call, action, target, Conditions::NONE)?;
        Ok(record)
    }

    /// A page of the caller's resources, and the token of the next one.
    pub(crate) async fn list(
        &self,
        call: &Call,
        action: &'static str,
        kind: Kind,
        size: Option<i32>,
        token: Option<&str>,
    ) -> Result<(Vec<ResourceRecord>, Option<String>), TrustError> {
        let view = self.host.read().await?;
        self.host.check_any(&*view, call, action)?;

        let scope = [action, call.caller.account.as_str()];
        let pages = self.host.pages(&scope);
        let from = pages.start(token, TrustError::invalid("The nextToken is not valid."))?;
        let page = page::read(&*view, &kind.rows(&call.caller.account), &from, page::limit(size, PAGE_MAX, PAGE_MAX));
        Ok((page.rows.iter().map(|(_, row)| tables::read(row)).collect(), pages.marker(page.next)?))
    }

    /// Creates a resource. `fill` sets the anchor, profile or CRL in its record. As on AWS, the resource is disabled
    /// unless the request enables it.
    pub(crate) async fn create(
        &self,
        call: &Call,
        action: &'static str,
        new: CommonFields,
        fill: impl Fn(&dyn View, &mut ResourceRecord) -> Result<(), TrustError>,
    ) -> Result<ResourceRecord, TrustError> {
        let tags = tag::parse(new.tags)?;
        let account = &call.caller.account;
        // Each attempt of a call returns the same id.
        let id = uuid::Builder::from_random_bytes(call.attempt.id.0).into_uuid().to_string();
        let decide = |view: &dyn View| {
            let any = call.all_resources("rolesanywhere", "*");
            let actions = [action, "rolesanywhere:TagResource"];
            let permit =
                self.host.permit_new(view, call, actions, Resource::untagged(&any), &tags, Conditions::NONE)?;

            let now = call.time(view).as_millis();
            let mut record = ResourceRecord {
                format: FORMAT,
                id: id.clone(),
                enabled: new.enabled.unwrap_or_default(),
                created_at: now,
                updated_at: now,
                tags: tags.clone(),
                ..ResourceRecord::default()
            };
            record.rename(new.name.as_ref(), new.alias_name.as_deref().unwrap_or_default())?;
            fill(view, &mut record)?;
            check_room(view, call, &record)?;
            Ok((permit, PutResourceCommand { account: account.to_string(), record: Some(record.clone()) }, record))
        };

        let record = self.change(call, decide).await?;
        call.details.set_created(&record.arn(call));
        Ok(record)
    }

    /// Changes a resource, and returns it as it is then.
    pub(crate) async fn update(
        &self,
        call: &Call,
        action: &'static str,
        target: &Target,
        conditions: Conditions<'_>,
        edit: impl Fn(&dyn View, &mut ResourceRecord) -> Result<(), TrustError>,
    ) -> Result<ResourceRecord, TrustError> {
        let decide = |view: &dyn View| {
            let (permit, mut record) = self.find_and_authorize(view, call, action, target, conditions)?;
            edit(view, &mut record)?;
            record.updated_at = call.time(view).as_millis();
            let account = call.caller.account.to_string();
            Ok((permit, PutResourceCommand { account, record: Some(record.clone()) }, record))
        };
        self.change(call, decide).await
    }

    pub(crate) async fn set_enabled(
        &self,
        call: &Call,
        action: &'static str,
        target: &Target,
        enabled: bool,
    ) -> Result<ResourceRecord, TrustError> {
        let edit = |_: &dyn View, record: &mut ResourceRecord| {
            record.enabled = enabled;
            Ok(())
        };
        self.update(call, action, target, Conditions::NONE, edit).await
    }

    /// Deletes a resource, and returns it as it was.
    pub(crate) async fn delete(
        &self,
        call: &Call,
        action: &'static str,
        target: &Target,
    ) -> Result<ResourceRecord, TrustError> {
        let decide = |view: &dyn View| {
            let (permit, record) = self.find_and_authorize(view, call, action, target, Conditions::NONE)?;
            let account = call.caller.account.to_string();
            let kind = target.kind.label().to_owned();
            Ok((permit, DeleteResourceCommand { account, kind, id: record.id.clone() }, record))
        };
        self.change(call, decide).await
    }

    /// Proposes a command, and returns the record from the last run of `decide`, which runs again if permissions change.
    /// The record cannot be the command's reply: replies are stored, and a revocation list is too large for that.
    async fn change<C: Command<Reply = ()>>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C, ResourceRecord), TrustError>,
    ) -> Result<ResourceRecord, TrustError> {
        let last = Mutex::default();
        let decide = |view: &dyn View| {
            let (permit, command, record) = decide(view)?;
            if feature_level::of(view) < C::LEVEL {
                return Err(TrustError::invalid("This needs the new version on every node. Finish the upgrade first."));
            }
            *last.lock().unwrap_or_else(PoisonError::into_inner) = record;
            Ok::<_, TrustError>((permit, command))
        };

        let first = self.host.decide(&decide).await?;
        self.host.change_reauthorized(call, first, decide).await?;
        Ok(last.into_inner().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Rejects a new resource above the account's limit. Revocation lists have a limit per trust anchor instead.
fn check_room(view: &dyn View, call: &Call, new: &ResourceRecord) -> Result<(), TrustError> {
    let (limit, what) = match new.kind() {
        Kind::Anchor => (ANCHORS_MAX, "trust anchors"),
        Kind::Profile => (PROFILES_MAX, "profiles"),
        Kind::Crl => return Ok(()),
    };
    // A retry must not count the resource that its first attempt created.
    if new.kind().all(view, &call.caller.account).filter(|other| other.id != new.id).count() < limit {
        return Ok(());
    }
    Err(TrustError::invalid(format!("An account can have at most {limit} {what}.")))
}
