//! CreateAcmeEndpoint: creates an ACME server with its own URL.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_CreateAcmeEndpoint.html>. A private CA issues the certificates. The
//! tag `lockstep:certificate-authority` names it. In development clusters it is optional, and the issuer of public certificates is
//! the default.

use crate::Acm;
use crate::acme::{AcmeError, new_record};
use crate::tables::state::acme_record::Content;
use crate::tables::state::{AcmeEndpointContent, AcmePlace, AcmeRecord};
use operation::{Call, Conditions, Tag, tag};
use proto::acm::v1::{AcmeContact, CertificateAuthority, CreateAcmeEndpointRequest, CreateAcmeEndpointResponse};
use state_machine::{Arn, View};
use std::sync::Arc;

/// The tag that names the private CA.
const AUTHORITY_TAG: &str = "lockstep:certificate-authority";

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: CreateAcmeEndpointRequest,
) -> Result<CreateAcmeEndpointResponse, AcmeError> {
    let tags = tag::parse(request.tags.clone())?;
    let needs_authority = !acm.host.is_dev() || names_authority(&tags);
    let endpoint = AcmeEndpointContent {
        needs_contact: request.contact() == AcmeContact::Required,
        authority: if needs_authority { authority(&tags)? } else { String::new() },
        key_algorithms: key_algorithms(request.certificate_authority.as_ref())?,
        certificate_tags: tag::parse(request.certificate_tags.clone())?,
    };
    let record = new_record(Content::Endpoint(endpoint), tags.clone(), request.idempotency_token.clone(), &request);
    let place = AcmePlace::endpoint(call.caller.account.as_str(), &operation::random_uuid().to_string());

    let permit = |view: &dyn View| {
        let conditions = |key: &str| tag::condition(&tags, key);
        Ok(acm.host.permit_any(view, &call, "acm:CreateAcmeEndpoint", Conditions::of(&conditions))?)
    };
    let (place, _) = acm.acme_create(&call, &place, &record, permit).await?;
    Ok(CreateAcmeEndpointResponse { acme_endpoint_arn: Some(place.arn(&call.region).to_string()) })
}

fn names_authority(tags: &[Tag]) -> bool {
    tags.iter().any(|tag| tag.key == AUTHORITY_TAG)
}

/// The ARN of the private CA.
fn authority(tags: &[Tag]) -> Result<String, AcmeError> {
    let missing = || {
        AcmeError::invalid(format!(
            "There is no public certificate authority here. Name a private one by its ARN in the tag {AUTHORITY_TAG}."
        ))
    };
    let named = tags.iter().find(|tag| tag.key == AUTHORITY_TAG).ok_or_else(missing)?;
    let arn: Arn = named.value.parse().map_err(|_| missing())?;
    let is_authority = arn.service() == "acm-pca" && arn.resource().starts_with("certificate-authority/");
    if is_authority { Ok(named.value.clone()) } else { Err(missing()) }
}

/// Updates the private CA of an endpoint from its changed tags. An endpoint cannot lose it.
pub(crate) fn update_authority_from_tags(record: &mut AcmeRecord) -> Result<(), AcmeError> {
    if let Some(Content::Endpoint(endpoint)) = &mut record.content
        && (names_authority(&record.tags) || !endpoint.authority.is_empty())
    {
        endpoint.authority = authority(&record.tags)?;
    }
    Ok(())
}

/// The key algorithms that certificates may have.
pub(crate) fn key_algorithms(authority: Option<&CertificateAuthority>) -> Result<Vec<i32>, AcmeError> {
    let public = authority.and_then(|authority| authority.public_certificate_authority.as_ref());
    let public =
        public.ok_or_else(|| AcmeError::invalid("CertificateAuthority needs a PublicCertificateAuthority."))?;
    Ok(public.allowed_key_algorithms.clone())
}
