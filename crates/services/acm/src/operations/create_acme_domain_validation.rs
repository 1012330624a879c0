//! CreateAcmeDomainValidation: permits an endpoint to issue certificates for a domain. Once the returned DNS record exists,
//! clients need no challenge for the domain.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_CreateAcmeDomainValidation.html>

use crate::Acm;
use crate::acme::{AcmeError, new_record, set_scope};
use crate::tables::state::acme_record::Content;
use crate::tables::state::{AcmeDomainContent, AcmeKind, AcmePlace, AcmeRecord};
use operation::{Call, Conditions, tag};
use proto::acm::v1::{
    AcmeDomainValidationStatus, CreateAcmeDomainValidationRequest, CreateAcmeDomainValidationResponse,
    DnsPrevalidationOptions, PrevalidationOptions,
};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: CreateAcmeDomainValidationRequest,
) -> Result<CreateAcmeDomainValidationResponse, AcmeError> {
    let tags = tag::parse(request.tags.clone())?;
    let options = dns_options(request.prevalidation_options.as_ref())?;

    let mut domain = AcmeDomainContent {
        name: request.domain_name().to_owned(),
        hosted_zone_id: options.hosted_zone_id().to_owned(),
        status: AcmeDomainValidationStatus::Validating.into(),
        ..AcmeDomainContent::default()
    };
    // Sets which names are covered: the domain itself, its subdomains, wildcards.
    set_scope(&mut domain, options.domain_scope.as_ref());
    let record = new_record(Content::Domain(domain), tags.clone(), request.idempotency_token.clone(), &request);
    // The leader looks for the DNS record at once.
    let record = AcmeRecord { due_at: call.received_at.as_millis(), ..record };

    let action = "acm:CreateAcmeDomainValidation";
    let arn = request.acme_endpoint_arn.as_deref();
    let find = |view: &dyn View| {
        let found =
            acm.find_acme_record(view, &call, action, arn, Conditions::of(&|key| tag::condition(&tags, key)))?;
        found.check_exists()?;
        Ok::<_, AcmeError>(found)
    };

    // The first lookup yields the endpoint's id for the new record. The write authorizes again on its own view.
    let endpoint_id = find(&*acm.host.read().await?)?.place.endpoint_id;
    let owner = call.caller.account.as_str();
    let place = AcmePlace::within(owner, &endpoint_id, AcmeKind::Domain, &operation::random_uuid().to_string());
    let (place, _) = acm.acme_create(&call, &place, &record, |view| Ok(find(view)?.permit)).await?;
    Ok(CreateAcmeDomainValidationResponse { acme_domain_validation_arn: Some(place.arn(&call.region).to_string()) })
}

/// Returns the DNS options, which are required: DNS is the only method of prevalidation.
pub(crate) fn dns_options(options: Option<&PrevalidationOptions>) -> Result<&DnsPrevalidationOptions, AcmeError> {
    let dns = options.and_then(|options| options.dns_prevalidation.as_ref());
    dns.ok_or_else(|| AcmeError::invalid("PrevalidationOptions needs DnsPrevalidation."))
}
