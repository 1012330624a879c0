//! UpdateAcmeDomainValidation: changes the hosted zone of a domain validation, or its scope: whether it covers the
//! domain itself, subdomains and wildcards.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_UpdateAcmeDomainValidation.html>

use crate::Acm;
use crate::acme::{AcmeError, set_scope};
use crate::operations::create_acme_domain_validation::dns_options;
use crate::tables::state::AcmeRecord;
use crate::tables::state::acme_record::Content;
use operation::{Call, Conditions};
use proto::acm::v1::{UpdateAcmeDomainValidationRequest, UpdateAcmeDomainValidationResponse};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: UpdateAcmeDomainValidationRequest,
) -> Result<UpdateAcmeDomainValidationResponse, AcmeError> {
    let options = request.prevalidation_options.as_ref();
    let options = options.map(|options| dns_options(Some(options))).transpose()?;

    // Settings that the request omits keep their values.
    let change = |record: &mut AcmeRecord| {
        if let (Some(Content::Domain(domain)), Some(options)) = (&mut record.content, options) {
            if let Some(id) = &options.hosted_zone_id {
                domain.hosted_zone_id.clone_from(id);
            }
            if options.domain_scope.is_some() {
                set_scope(domain, options.domain_scope.as_ref());
            }
        }
        Ok(())
    };

    let arn = request.acme_domain_validation_arn.as_deref();
    acm.acme_change(&call, "acm:UpdateAcmeDomainValidation", arn, Conditions::NONE, change).await?;
    Ok(UpdateAcmeDomainValidationResponse {})
}
