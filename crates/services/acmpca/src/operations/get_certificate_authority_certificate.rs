//! GetCertificateAuthorityCertificate: the certificate of an authority, with the chain above it.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_GetCertificateAuthorityCertificate.html>

use crate::authority::response_pem;
use crate::authority_arn::AuthorityArn;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{
    CertificateAuthorityStatus, GetCertificateAuthorityCertificateRequest, GetCertificateAuthorityCertificateResponse,
};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: GetCertificateAuthorityCertificateRequest,
) -> Result<GetCertificateAuthorityCertificateResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let view = pca.host.read().await?;
    let (authority, _) =
        pca.find(&*view, &call, "acm-pca:GetCertificateAuthorityCertificate", &name, Conditions::NONE)?;

    let record = &authority.record;
    if record.certificate.is_empty() || record.status == i32::from(CertificateAuthorityStatus::Deleted) {
        // The message speaks of a signing request, but AWS uses it for a missing certificate, too.
        let message = format!("{} is not in the correct state to have a certificate signing request.", name.arn);
        return Err(PcaError::InvalidState(message));
    }

    let chain = (!record.chain.is_empty()).then(|| response_pem(record.chain.iter().map(Vec::as_slice)));
    let certificate = Some(response_pem([record.certificate.as_slice()]));
    Ok(GetCertificateAuthorityCertificateResponse { certificate, certificate_chain: chain })
}
