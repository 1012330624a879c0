//! GetCertificateAuthorityCsr: the certificate signing request of an authority.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_GetCertificateAuthorityCsr.html>

use crate::authority_arn::AuthorityArn;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use pki::Request;
use proto::acmpca::v1::{GetCertificateAuthorityCsrRequest, GetCertificateAuthorityCsrResponse};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: GetCertificateAuthorityCsrRequest,
) -> Result<GetCertificateAuthorityCsrResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:GetCertificateAuthorityCsr", &name, Conditions::NONE)?;
    authority.record.check_not_deleted()?;
    Ok(GetCertificateAuthorityCsrResponse { csr: Some(Request::pem(&authority.record.csr)) })
}
