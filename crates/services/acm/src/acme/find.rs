//! Finds the endpoint, domain validation or binding that a request names by its ARN.

use crate::Acm;
use crate::acme::limits::PAGE_MAX;
use crate::acme::{AcmeError, tables};
use crate::tables::FORMAT;
use crate::tables::state::acme_record::Content;
use crate::tables::state::{
    AcmeKind, AcmePlace, AcmeRecord, AcmeRecordReply, DeleteAcmeRecordCommand, PutAcmeRecordCommand,
};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, Tag, page, tag};
use state_machine::{Arn, Key, View};

/// Records of a listing, and the token of the next page.
pub(crate) type RecordPage = (Vec<(AcmePlace, AcmeRecord)>, Option<String>);

/// The record that a request names, and the permission for the request.
pub(crate) struct AuthorizedRecord {
    pub(crate) place: AcmePlace,
    pub(crate) arn: ResourceArn,
    record: Option<AcmeRecord>,
    pub(crate) permit: Permit,
}

impl AuthorizedRecord {
    /// The record.
    ///
    /// # Errors
    /// [`AcmeError::NotFound`]
    pub(crate) fn record(&self) -> Result<&AcmeRecord, AcmeError> {
        self.record.as_ref().ok_or_else(|| AcmeError::NotFound { name: self.arn.to_string() })
    }

    /// Fails with [`AcmeError::NotFound`] if there is no such record.
    pub(crate) fn check_exists(&self) -> Result<(), AcmeError> {
        self.record()?;
        Ok(())
    }

    /// The command that changes the record.
    pub(crate) fn update_command(
        &self,
        change: impl FnOnce(&mut AcmeRecord) -> Result<(), AcmeError>,
    ) -> Result<PutAcmeRecordCommand, AcmeError> {
        let mut record = self.record()?.clone();
        record.revision += 1;
        change(&mut record)?;
        Ok(PutAcmeRecordCommand { place: Some(self.place.clone()), record: Some(record) })
    }
}

impl AcmePlace {
    /// The ARN of an endpoint, a domain validation or a binding.
    pub(crate) fn arn(&self, region: &state_machine::Region) -> ResourceArn {
        let endpoint = self.endpoint_id.clone();
        let name = match self.kind() {
            AcmeKind::Domain => format!("{endpoint}/acme-domain-validation/{}", self.id),
            AcmeKind::Binding => format!("{endpoint}/acme-external-account-binding/{}", self.id),
            _ => endpoint,
        };
        ResourceArn::new(self.resource_type(), region, &self.account(), &name)
    }

    fn resource_type(&self) -> ResourceType {
        match self.kind() {
            AcmeKind::Domain => ResourceType::AcmeDomainValidation,
            AcmeKind::Binding => ResourceType::AcmeBinding,
            _ => ResourceType::AcmeEndpoint,
        }
    }

    fn from_arn(arn: &Arn) -> Option<Self> {
        let parts: Vec<&str> = arn.resource().split('/').collect();
        let within = |endpoint, kind, id| Some(Self::within(arn.account(), endpoint, kind, id));
        match parts[..] {
            _ if arn.service() != "acm" => None,
            ["acme-endpoint", id] => Some(Self::endpoint(arn.account(), id)),
            ["acme-endpoint", endpoint, "acme-domain-validation", id] => within(endpoint, AcmeKind::Domain, id),
            ["acme-endpoint", endpoint, "acme-external-account-binding", id] => within(endpoint, AcmeKind::Binding, id),
            _ => None,
        }
    }
}

impl Acm {
    /// The record that a request names, if the caller has permission for `action`. Other callers do not learn whether it exists.
    /// Records of other accounts are never returned.
    pub(crate) fn find_acme_record(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
        conditions: Conditions<'_>,
    ) -> Result<AuthorizedRecord, AcmeError> {
        let given = arn.unwrap_or_default();
        let invalid = || AcmeError::invalid(format!("The ARN {given} is not valid."));
        let arn: Arn = given.parse().map_err(|_| invalid())?;
        let fits = |place: &AcmePlace| access::resource_types(action).contains(&place.resource_type());
        let place = AcmePlace::from_arn(&arn).filter(fits).ok_or_else(invalid)?;
        let arn = ResourceArn::parse(place.resource_type(), &call.region, given);
        let arn = arn.ok_or_else(|| AcmeError::NotFound { name: given.to_owned() })?;

        let is_own = call.owns(&arn);
        let record = is_own.then(|| tables::record(view, &place)).flatten();
        let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(&arn) };
        let permit = self.host.permit(view, call, action, resource, conditions);
        let permit = permit.map_err(|denied| if is_own { denied } else { denied.across_accounts(&arn) })?;
        Ok(AuthorizedRecord { place, arn, record, permit })
    }

    /// Adds a record as `permit` allows. Returns the record of an earlier request with the same idempotency token.
    pub(crate) async fn acme_create(
        &self,
        call: &Call,
        place: &AcmePlace,
        record: &AcmeRecord,
        permit: impl Fn(&dyn View) -> Result<Permit, AcmeError>,
    ) -> Result<(AcmePlace, AcmeRecord), AcmeError> {
        let decide = |view: &dyn View| {
            let command = PutAcmeRecordCommand { place: Some(place.clone()), record: Some(record.clone()) };
            Ok((permit(view)?, command))
        };
        let AcmeRecordReply { place, record } = self.host.change::<_, AcmeError>(call, decide).await?;
        let place = place.expect("a reply has its place");
        call.details.set_created(&place.arn(&call.region));
        Ok((place, record.expect("a reply has its record")))
    }

    /// Changes the record that a request names.
    pub(crate) async fn acme_change(
        &self,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
        conditions: Conditions<'_>,
        change: impl Fn(&mut AcmeRecord) -> Result<(), AcmeError>,
    ) -> Result<AcmeRecord, AcmeError> {
        let decide = |view: &dyn View| {
            let found = self.find_acme_record(view, call, action, arn, conditions)?;
            let command = found.update_command(&change)?;
            Ok((found.permit, command))
        };
        let reply: AcmeRecordReply = self.host.change::<_, AcmeError>(call, decide).await?;
        Ok(reply.record.expect("a reply has its record"))
    }

    /// Deletes the record that a request names. As in AWS, this succeeds if it does not exist.
    pub(crate) async fn acme_delete(
        &self,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
    ) -> Result<(), AcmeError> {
        let decide = |view: &dyn View| {
            let found = self.find_acme_record(view, call, action, arn, Conditions::NONE)?;
            // An ARN of another account names no record, even if a record has the same id.
            // The empty endpoint id makes the command delete nothing.
            let endpoint_id = if call.owns(&found.arn) { found.place.endpoint_id.clone() } else { String::new() };
            let place = AcmePlace { owner: call.caller.account.to_string(), endpoint_id, ..found.place };
            Ok((found.permit, DeleteAcmeRecordCommand { place: Some(place) }))
        };
        self.host.change::<_, AcmeError>(call, decide).await
    }

    /// The account that a request names by its endpoint and its URL.
    pub(crate) fn find_acme_account(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
        url: &str,
    ) -> Result<AuthorizedRecord, AcmeError> {
        let endpoint = self.find_acme_record(view, call, action, arn, Conditions::NONE)?;
        endpoint.check_exists()?;

        let id = url.rsplit_once(&format!("/{}/account/", endpoint.place.endpoint_id)).map(|(_, id)| id);
        let unknown = || AcmeError::NotFound { name: url.to_owned() };
        let place =
            AcmePlace { kind: AcmeKind::Account.into(), id: id.ok_or_else(unknown)?.to_owned(), ..endpoint.place };
        let record = tables::record(view, &place).ok_or_else(unknown)?;
        Ok(AuthorizedRecord { place, record: Some(record), ..endpoint })
    }

    /// A page of records, and the token of the next one.
    pub(crate) fn acme_page(
        &self,
        view: &dyn View,
        call: &Call,
        operation: &str,
        rows: &Key,
        max_results: Option<i32>,
        token: Option<&str>,
    ) -> Result<RecordPage, AcmeError> {
        let listing = crypto::sha256(rows.as_bytes()).map(|byte| format!("{byte:02x}")).concat();
        let scope = ["acm", operation, call.caller.account.as_str(), &listing];
        let pages = self.host.pages(&scope);
        let from = pages.start(token, AcmeError::invalid("The NextToken is not valid."))?;

        let page = page::read(view, rows, &from, page::limit(max_results, PAGE_MAX, PAGE_MAX));
        let entry = |(key, row): &(Vec<u8>, Vec<u8>)| (tables::place(key), tables::decode(row));
        Ok((page.rows.iter().map(entry).collect(), pages.marker(page.next)?))
    }
}

/// A new record.
pub(crate) fn new_record(
    content: Content,
    tags: Vec<Tag>,
    token: Option<String>,
    request: &impl prost::Message,
) -> AcmeRecord {
    AcmeRecord {
        format: FORMAT,
        revision: 1,
        tags,
        token: token.unwrap_or_default(),
        request_hash: crypto::sha256(&request.encode_to_vec()).to_vec(),
        content: Some(content),
        ..AcmeRecord::default()
    }
}
