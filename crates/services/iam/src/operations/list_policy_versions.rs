//! ListPolicyVersions: lists the versions of a managed policy, the newest first.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListPolicyVersions.html>

use crate::listing::PageRequest;
use crate::managed_policy::listed_version;
use crate::tables::PolicyVersion;
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{ListPolicyVersionsRequest, ListPolicyVersionsResponse};
use std::sync::Arc;

const ACTION: &str = "iam:ListPolicyVersions";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListPolicyVersionsRequest,
) -> Result<ListPolicyVersionsResponse, IamError> {
    let view = iam.host.read().await?;
    let arn = request.policy_arn.unwrap_or_default();
    let (_, policy) = iam.managed_policy(&*view, &call, ACTION, &arn, Conditions::NONE)?;

    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let newest_first = policy.versions.iter().rev();
    let entry = |version: &PolicyVersion| {
        // Pagination needs ascending keys, so the key is the inverted version number.
        ((u32::MAX - version.number).to_be_bytes().to_vec(), listed_version(&policy, version))
    };
    let page = iam.page(&call, [ACTION, &arn], range, |_| newest_first.map(entry))?;
    Ok(ListPolicyVersionsResponse { is_truncated: page.is_truncated(), versions: page.entries, marker: page.marker })
}
