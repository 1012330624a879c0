//! GetServiceLinkedRoleDeletionStatus: the status of a DeleteServiceLinkedRole. Such a deletion has always succeeded.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetServiceLinkedRoleDeletionStatus.html>

use crate::operations::delete_service_linked_role::task_scope;
use crate::{Iam, IamError};
use crypto::CryptoError;
use operation::{Call, Conditions, Resource, ResourceArn, ResourceType};
use proto::iam::v1::{
    DeletionTaskStatusType, GetServiceLinkedRoleDeletionStatusRequest, GetServiceLinkedRoleDeletionStatusResponse,
};
use std::sync::Arc;

const ACTION: &str = "iam:GetServiceLinkedRoleDeletionStatus";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: GetServiceLinkedRoleDeletionStatusRequest,
) -> Result<GetServiceLinkedRoleDeletionStatusResponse, IamError> {
    let id = request.deletion_task_id.unwrap_or_default();
    // The id is `task<role path and name>/<token>`. A malformed one gives an empty token, which is rejected below.
    let (role, token) = id.strip_prefix("task").and_then(|rest| rest.rsplit_once('/')).unwrap_or_default();

    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let arn = ResourceArn::global(
        ResourceType::Role,
        &iam.identities.partition,
        account,
        role.strip_prefix('/').unwrap_or(role),
    );
    iam.host.check(&*view, &call, ACTION, Resource::untagged(&arn), Conditions::NONE)?;

    // Only a completed deletion issues a token for this account and role, so a token that decrypts proves success.
    iam.host.vault.open_token(&task_scope(&call, role), token).map_err(|error| match error {
        CryptoError::InvalidCiphertext => IamError::NoSuchDeletion { id: id.clone() },
        error => error.into(),
    })?;

    let status = Some(DeletionTaskStatusType::Succeeded.into());
    Ok(GetServiceLinkedRoleDeletionStatusResponse { status, reason: None })
}
