//! ListResourceSharePermissions: the permissions that a share of the account gives, one for each type of its resources.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_ListResourceSharePermissions.html>

use crate::{Ram, RamError};
use operation::{Call, Conditions};
use proto::ram::v1::{ListResourceSharePermissionsRequest, ListResourceSharePermissionsResponse};
use state_machine::Partition;
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: ListResourceSharePermissionsRequest,
) -> Result<ListResourceSharePermissionsResponse, RamError> {
    let view = ram.host.read().await?;
    let arn = request.resource_share_arn.unwrap_or_default();
    let (share, _) = ram.permitted_share(&*view, &call, "ram:ListResourceSharePermissions", &arn, Conditions::NONE)?;

    let partition = Partition::of(&call.region);
    let permissions = share.permissions(&*view).into_iter();
    let entries =
        permissions.map(|permission| (permission.name.to_owned(), permission.summary(&partition, "ASSOCIATED")));

    let size = request.max_results;
    let token = request.next_token.as_deref();
    let listing = format!("ListResourceSharePermissions {arn}");
    let (permissions, next_token) = ram.page(&call, &listing, entries.collect(), size, token)?;
    Ok(ListResourceSharePermissionsResponse { permissions, next_token })
}
