//! ListServerCertificates: the TLS certificates that the account has in IAM. There are none: Certificate Manager
//! has them.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListServerCertificates.html>

use crate::listing::PageRequest;
use crate::{Iam, IamError};
use operation::{Call, Conditions, Resource};
use proto::iam::v1::{ListServerCertificatesRequest, ListServerCertificatesResponse, ServerCertificateMetadata};
use std::sync::Arc;

const ACTION: &str = "iam:ListServerCertificates";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListServerCertificatesRequest,
) -> Result<ListServerCertificatesResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let any =
        iam.wildcard_arn(account, &["server-certificate", request.path_prefix.as_deref().unwrap_or("/")].concat());
    iam.host.check(&*view, &call, ACTION, Resource::untagged(&any), Conditions::NONE)?;

    // Paginate the empty list, so that an invalid marker is still rejected.
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let none: Vec<ServerCertificateMetadata> = Vec::new();
    let page = iam.page_of(&call, [ACTION, ""], range, none, |_| "")?;
    Ok(ListServerCertificatesResponse {
        is_truncated: page.is_truncated(),
        server_certificate_metadata_list: page.entries,
        marker: page.marker,
    })
}
