//! DescribeCertificateAuthority: the configuration and status of an authority.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_DescribeCertificateAuthority.html>

use crate::authority_arn::AuthorityArn;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions};
use proto::acmpca::v1::{DescribeCertificateAuthorityRequest, DescribeCertificateAuthorityResponse};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: DescribeCertificateAuthorityRequest,
) -> Result<DescribeCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let view = pca.host.read().await?;
    let (authority, _) = pca.find(&*view, &call, "acm-pca:DescribeCertificateAuthority", &name, Conditions::NONE)?;
    Ok(DescribeCertificateAuthorityResponse { certificate_authority: Some(authority.to_response(call.time(&*view))) })
}
