//! The service and its dependencies.

use crate::audit_report::{Buckets, NoBuckets};
use crate::authority_arn::AuthorityArn;
use crate::tables::AuthorityRecord;
use crate::{Authority, PcaError, sharing, tables, template_arn};
use access::policy::PolicyKind;
use access::{CallerKind, Denied, ResourcePolicy};
use audit_record::Recorder;
use fair_share::Pool;
use kms::Kms;
use operation::{Call, Conditions, Host, Meter, Permit, Regions, Resource, one, tag};
use pki::Unsigned;
use proto::acmpca::v1::ActionType;
use state_machine::{AccountId, Command, Region, View};
use std::sync::Arc;

/// The name of the service in KMS's records and in ARNs.
pub(crate) const SERVICE: &str = "acm-pca";

/// The private certificate authorities of one cluster.
#[derive(Clone)]
pub struct AcmPca {
    pub(crate) host: Host,
    pub(crate) kms: Arc<Kms>,
    pub(crate) recorder: Arc<dyn Recorder>,
    pub(crate) regions: Arc<dyn Regions>,
    pub(crate) buckets: Arc<dyn Buckets>,
    pub(crate) meter: Arc<dyn Meter>,
    /// See [`Self::with_retention_days`].
    pub(crate) retention_days: Arc<dyn Fn() -> Option<u64> + Send + Sync>,
    /// Each account creates one audit report at a time.
    pub(crate) reports: Pool<AccountId>,
    /// Held while a large audit report is in memory.
    pub(crate) large_report: Pool<AccountId>,
    /// See [`Self::for_permitted_user`].
    is_user_permitted: bool,
}

impl AcmPca {
    /// The service on `host`. The keys of authorities are in `kms`. Calls by other services go to `recorder`; the gateway records
    /// direct calls. Authorities are replicated to other `regions`.
    pub fn new(host: Host, kms: Arc<Kms>, recorder: Arc<dyn Recorder>, regions: Arc<dyn Regions>) -> Self {
        let buckets = Arc::new(NoBuckets);
        let meter = Arc::new(());
        let retention_days = Arc::new(|| None);
        let reports = Pool::one_each(usize::MAX);
        let large_report = Pool::new(1);
        Self {
            host,
            kms,
            recorder,
            regions,
            buckets,
            meter,
            retention_days,
            reports,
            large_report,
            is_user_permitted: false,
        }
    }

    /// Enables metrics.
    #[must_use]
    pub fn with_meter(self, meter: Arc<dyn Meter>) -> Self {
        Self { meter, ..self }
    }

    /// Sets the storage for audit reports.
    #[must_use]
    pub fn with_buckets(self, buckets: Arc<dyn Buckets>) -> Self {
        Self { buckets, ..self }
    }

    /// Sets how long certificates are kept after they expire. While `days` returns `None`, they stay as long as their authority.
    #[must_use]
    pub fn with_retention_days(self, days: impl Fn() -> Option<u64> + Send + Sync + 'static) -> Self {
        Self { retention_days: Arc::new(days), ..self }
    }

    /// The permission of a user to get certificates from the authority with this ARN, whether it exists or not. `call` is
    /// [`Call::through`] of the user's call. `None` if no authority can have this ARN.
    ///
    /// # Errors
    /// [`Denied`]
    pub fn permit_issuing(&self, view: &dyn View, call: &Call, arn: &str) -> Result<Option<Permit>, Denied> {
        let Ok(name) = AuthorityArn::parse(Some(arn), call) else { return Ok(None) };
        let record = tables::authority(view, &name.account, &name.id);
        let template =
            |key: &str| if key == "acm-pca:TemplateArn" { one(template_arn::default(&call.region)) } else { None };
        let permit = |action| self.authorize(view, call, action, &name, record.as_ref(), Conditions::of(&template));
        Ok(Some(permit("acm-pca:IssueCertificate")?.and(permit("acm-pca:GetCertificate")?)))
    }

    /// The same service, which accepts calls of another service without a permission (CreatePermission). For requests of users
    /// with [`Self::permit_issuing`], and for authorities of the calling service.
    #[must_use]
    pub fn for_permitted_user(&self) -> Arc<Self> {
        Arc::new(Self { is_user_permitted: true, ..self.clone() })
    }

    /// The authority that a request names, and the permission to do `action` to it.
    pub(crate) fn find(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &AuthorityArn,
        conditions: Conditions<'_>,
    ) -> Result<(Authority, Permit), PcaError> {
        let record = tables::authority(view, &name.account, &name.id);
        let permit = self.authorize(view, call, action, name, record.as_ref(), conditions)?;
        Ok((Authority { name: name.clone(), record: record.ok_or_else(PcaError::no_authority)? }, permit))
    }

    /// Asks whether the caller may do `action` to an authority with this record.
    pub(crate) fn authorize(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &AuthorityArn,
        record: Option<&AuthorityRecord>,
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        let is_own = name.account == call.caller.account;
        // A service that acts for the owner needs a permission from CreatePermission.
        if call.caller.kind == CallerKind::Service
            && is_own
            && !self.is_user_permitted
            && record.is_some_and(|record| !has_service_permission(record, call, action))
        {
            let because = format!("because no permission of the certificate authority allows the {action} action");
            let caller = call.caller.user_id.clone();
            let resource = name.arn.to_string();
            return Err(Denied::Policy { caller, action, resource, because, message: None });
        }

        // The policy of an authority names accounts. At AWS, Certificate Manager has a service-linked role in each.
        let call = &call.clone().delegated();
        let tag = |key: &str| tag::values(&record?.tags, key);
        let policy = record.map(|record| record.policy.as_str()).filter(|text| !text.is_empty());
        let policy = policy.map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });
        // Shares apply to other accounts only.
        let shared = record.filter(|_| !is_own).and_then(|_| sharing::policy(view, name));
        let shared = shared.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Resource, text });
        let resource = Resource { tag: &tag, policy, shared, ..Resource::untagged(&name.arn) };
        let permit = self.host.permit(view, call, action, resource, conditions);
        let permit = permit.map_err(|denied| if is_own { denied } else { denied.across_accounts(&name.arn) })?;

        // A bearer token must not get a certificate that a trust anchor would accept as a credential.
        if let ("acm-pca:IssueCertificate", Some(record)) = (action, record) {
            crate::trust_anchors::check_issuing(view, call, &Authority { name: name.clone(), record: record.clone() })?;
        }
        Ok(permit)
    }

    /// Finds an authority, and proposes a change to it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        action: &'static str,
        name: &AuthorityArn,
        conditions: Conditions<'_>,
        command: impl Fn(&dyn View, &Authority) -> Result<C, PcaError>,
    ) -> Result<C::Reply, PcaError> {
        let decide = |view: &dyn View| {
            let (authority, permit) = self.find(view, call, action, name, conditions)?;
            Ok((permit, command(view, &authority)?))
        };
        self.host.change(call, decide).await
    }

    /// Every authority of the cluster.
    pub fn authorities(&self, view: &dyn View, region: &Region) -> impl Iterator<Item = Authority> {
        tables::all_authorities(view).map(move |(account, record)| Authority::of(region, &account, record))
    }

    /// The authority with this ARN or id, in any account.
    pub fn authority(&self, view: &dyn View, region: &Region, name: &str) -> Option<Authority> {
        let id = name.rsplit('/').next().unwrap_or_default();
        let found = Authority::find_by_id_or_key_hash(view, region, id.as_bytes())?;
        // `find_by_id_or_key_hash` also matches hashes of keys, and has not seen the rest of an ARN.
        (found.id() == id && (name == id || found.arn() == name)).then_some(found)
    }

    /// Signs with the key of an authority. Returns the signed structure in DER. The use of the key is recorded for a `call`.
    /// Revocation lists and OCSP responses have none.
    ///
    /// # Errors
    /// [`PcaError::Internal`] if the key cannot be decrypted.
    pub fn sign(
        &self,
        view: &dyn View,
        region: &Region,
        authority: &Authority,
        call: Option<&Call>,
        unsigned: Unsigned,
    ) -> Result<Vec<u8>, PcaError> {
        let request = unsigned.kms_request(&authority.record.key_id, authority.key_pair_spec());
        let inner = call.map(|call| call.through(SERVICE, 0));
        let place = (region, authority.account());
        let signature = self.kms.sign_for_service(view, SERVICE, place, inner.as_ref(), &request)?;
        unsigned.signed(&signature).map_err(|cause| PcaError::Internal { cause: cause.to_string() })
    }
}

/// True if the owner of the authority permits `action` to the calling service.
fn has_service_permission(record: &AuthorityRecord, call: &Call, action: &str) -> bool {
    let action = match action {
        // A service that may issue certificates may also revoke them. It does so if the authority issues public certificates.
        "acm-pca:IssueCertificate" | "acm-pca:RevokeCertificate" => ActionType::IssueCertificate,
        "acm-pca:GetCertificate" => ActionType::GetCertificate,
        "acm-pca:ListPermissions" => ActionType::ListPermissions,
        _ => return false,
    };
    let mut permissions = record.permissions.iter().filter(|permission| permission.principal == call.caller.user_id);
    permissions.any(|permission| permission.actions.contains(&action.into()))
}
