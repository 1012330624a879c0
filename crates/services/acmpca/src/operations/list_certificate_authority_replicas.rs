//! ListCertificateAuthorityReplicas: the replicas of a primary authority, each with the status that its Region has reported last.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ListCertificateAuthorityReplicas.html>

use crate::authority_arn::AuthorityArn;
use crate::limits::PAGE_MAX;
use crate::{AcmPca, PcaError};
use operation::{Call, Conditions, page};
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, ListCertificateAuthorityReplicasRequest,
    ListCertificateAuthorityReplicasResponse,
};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: ListCertificateAuthorityReplicasRequest,
) -> Result<ListCertificateAuthorityReplicasResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let scope = ["acm-pca", "replicas", name.arn.as_str()];
    let pages = pca.host.pages(&scope);
    let from = pages.start(request.next_token.as_deref(), PcaError::InvalidNextToken)?;
    let limit = page::limit(request.max_results, PAGE_MAX, PAGE_MAX);

    let view = pca.host.read().await?;
    let (primary, _) = pca.find(&*view, &call, "acm-pca:ListCertificateAuthorityReplicas", &name, Conditions::NONE)?;
    primary.record.check_primary()?;

    let mut listed: Vec<_> =
        primary.record.replicas.into_iter().filter(|replica| !replica.is(Status::Deleted)).collect();
    listed.sort_by(|a, b| a.region.cmp(&b.region));
    let (listed, next) = page::cut(listed, |replica| replica.region.as_bytes(), &from, limit);
    Ok(ListCertificateAuthorityReplicasResponse {
        next_token: pages.marker(next)?,
        replicas: listed.iter().map(|replica| replica.to_response(&name)).collect(),
    })
}
