//! GetCertificate: a certificate that an authority has issued, with the chain up to the root.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_GetCertificate.html>. The certificate exists when
//! IssueCertificate returns, so there is no RequestInProgressException.

use crate::authority::response_pem;
use crate::authority_arn::AuthorityArn;
use crate::tables::{self, IssuedRecord};
use crate::{AcmPca, Authority, PcaError};
use operation::{Call, Conditions};
use pki::Certificate;
use proto::acmpca::v1::{CertificateAuthorityStatus, GetCertificateRequest, GetCertificateResponse};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: GetCertificateRequest,
) -> Result<GetCertificateResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let serial = name.serial(request.certificate_arn.as_deref())?;

    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:GetCertificate", &name, Conditions::NONE)?;
    if authority.record.status == i32::from(CertificateAuthorityStatus::Deleted) {
        let message = format!("{} is not in the correct state to have issued certificates.", name.arn);
        return Err(PcaError::InvalidState(message));
    }

    let issued = tables::issued(&*view, &name.account, &name.id, &serial).ok_or_else(PcaError::no_certificate)?;
    name.audit_certificate(&call, &serial);
    Ok(with_chain(&authority, &issued))
}

/// A certificate of the authority in PEM, with its chain unless it is self-signed.
pub(super) fn with_chain(authority: &Authority, issued: &IssuedRecord) -> GetCertificateResponse {
    let certificate = Certificate::from_der(&issued.certificate).expect("an issued certificate is one");
    let issuers = [&authority.record.certificate].into_iter().chain(&authority.record.chain);
    let chain = (!certificate.is_self_signed()).then(|| response_pem(issuers.map(Vec::as_slice)));
    GetCertificateResponse { certificate: Some(response_pem([certificate.der()])), certificate_chain: chain }
}
