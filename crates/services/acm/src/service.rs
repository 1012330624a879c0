//! The service and its dependencies.

use crate::acme::Settings;
use crate::responses::key_pair_origin;
use crate::tables::{self, CertificateRecord};
use crate::{AcmError, PublicCertificates};
use access::Denied;
use acme::Network;
use acmpca::AcmPca;
use futures::lock::Mutex;
use kms::Kms;
use operation::{Call, Conditions, Decided, Host, Meter, Permit, Resource, ResourceArn, ResourceType, Tag, one, tag};
use proto::Enumeration as _;
use state_machine::{Arn, Command, View};
use std::sync::Arc;

/// Certificate Manager of one cluster.
pub struct Acm {
    pub(crate) host: Host,
    pub(crate) kms: Arc<Kms>,
    pub(crate) pca: Arc<AcmPca>,
    pub(crate) acme: Settings,
    pub(crate) meter: Arc<dyn Meter>,
    /// `None` if there is no issuer of public certificates. Development clusters have their own.
    pub(crate) public: Option<PublicCertificates>,
    /// Held while the authority of a development cluster is looked up and created, so that there is one.
    pub(crate) development: Mutex<()>,
}

/// A certificate that the caller may read, or with a [`Permit`] change.
pub(crate) struct Permitted<P = Permit> {
    pub(crate) record: CertificateRecord,
    pub(crate) arn: ResourceArn,
    pub(crate) permit: P,
}

impl Decided for Permitted {
    fn permit(&self) -> &Permit {
        &self.permit
    }
}

impl Acm {
    /// The service on `host`. Its keys are those of `kms`, its private certificates come from `pca`.
    pub fn new(host: Host, kms: Arc<Kms>, pca: Arc<AcmPca>) -> Self {
        Self {
            host,
            kms,
            pca,
            acme: Settings::default(),
            meter: Arc::new(()),
            public: None,
            development: Mutex::default(),
        }
    }

    /// Checks the names of ACME clients over `network`. Clients reach the endpoints below `url`.
    #[must_use]
    pub fn with_acme(self, network: Arc<dyn Network>, url: String) -> Self {
        Self { acme: Settings { network, url }, ..self }
    }

    /// Gives the metrics of ACME endpoints to `meter`.
    #[must_use]
    pub fn with_meter(self, meter: Arc<dyn Meter>) -> Self {
        Self { meter, ..self }
    }

    /// Offers public certificates.
    #[must_use]
    pub fn with_public(self, public: Option<PublicCertificates>) -> Self {
        Self { public, ..self }
    }

    /// The certificate with this ARN in `view`, if the caller may read it by `action`.
    pub(crate) fn readable(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
    ) -> Result<Permitted<()>, AcmError> {
        resolve(view, call, arn, |resource, _| self.host.check(view, call, action, resource, Conditions::NONE))
    }

    /// The certificate with this ARN in `view`, and the permission to change it by `action`.
    pub(crate) fn permitted(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
        conditions: Conditions<'_>,
    ) -> Result<Permitted, AcmError> {
        resolve(view, call, arn, |resource, record| {
            let conditions = |key: &str| conditions.get(key).or_else(|| condition(record?, action, key));
            self.host.permit(view, call, action, resource, Conditions::of(&conditions))
        })
    }

    /// The permission to create a certificate with these tags by `action`. As in AWS, the resource is `certificate/*`.
    pub(crate) fn permit_new(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        tags: &[Tag],
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        let actions = [action, "acm:AddTagsToCertificate"];
        let arn = call.all_resources("acm", "certificate/*");
        self.host.permit_new(view, call, actions, Resource::untagged(&arn), tags, conditions)
    }

    /// Finds a certificate and proposes a change to it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        find: impl Fn(&dyn View) -> Result<Permitted, AcmError>,
        command: impl Fn(&CertificateRecord) -> Result<C, AcmError>,
    ) -> Result<C::Reply, AcmError> {
        let decide = |view: &dyn View| {
            let found = find(view)?;
            Ok((found.permit, command(&found.record)?))
        };
        self.host.change(call, decide).await
    }
}

/// The ARN of a certificate.
pub(crate) fn arn_of(call: &Call, id: &str) -> ResourceArn {
    call.own_resource(ResourceType::Certificate, id)
}

/// The value of a condition key that AWS takes from the certificate for this action.
///
/// <https://docs.aws.amazon.com/service-authorization/latest/reference/list_awscertificatemanager.html>
fn condition(record: &CertificateRecord, action: &str, key: &str) -> Option<Vec<String>> {
    let has_origin = ["acm:AddTagsToCertificate", "acm:DeleteCertificate", "acm:RevokeCertificate"].contains(&action);
    let has_names = ["acm:ExportCertificate", "acm:RevokeCertificate"].contains(&action);
    match key {
        "acm:CertificateKeyPairOrigin" if has_origin => one(key_pair_origin(record).aws_name()),
        "acm:DomainNames" if has_names => Some(record.names.clone()),
        _ => None,
    }
}

/// Finds a certificate of the caller's account and checks the caller's permission. Certificates have no policies, so
/// other accounts have no access. The error does not reveal whether the certificate exists.
fn resolve<P>(
    view: &dyn View,
    call: &Call,
    given: Option<&str>,
    authorize: impl FnOnce(Resource<'_>, Option<&CertificateRecord>) -> Result<P, Denied>,
) -> Result<Permitted<P>, AcmError> {
    let given = given.unwrap_or_default();
    let invalid = || AcmError::InvalidArn { arn: given.to_owned() };
    let arn: Arn = given.parse().map_err(|_| invalid())?;
    if arn.service() != "acm" || !arn.resource().starts_with("certificate/") {
        return Err(invalid());
    }

    let not_found = || AcmError::NotFound { arn: given.to_owned() };
    let arn = ResourceArn::parse(ResourceType::Certificate, &call.region, given).ok_or_else(not_found)?;
    let is_own = call.owns(&arn);
    let record = is_own.then(|| tables::certificate(view, &call.caller.account, arn.name())).flatten();

    let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
    let permit = authorize(Resource { tag: &tag, ..Resource::untagged(&arn) }, record.as_ref());
    let permit = permit.map_err(|denied| if is_own { denied } else { denied.across_accounts(&arn) })?;
    let record = record.ok_or_else(not_found)?;
    Ok(Permitted { record, arn, permit })
}
