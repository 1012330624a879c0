//! Changes access keys for the operator, and for a restore.

use crate::member_state::MemberState;
use futures::future::BoxFuture;
use iam::{CredentialStatus, IamError};
use node_base::NodeError;
use node_records::v1::CredentialChange;
use state_machine::AccountId;
use std::error::Error as _;

impl MemberState {
    /// Enables, disables or deletes an access key, on every node on return. Returns the key's account.
    pub fn change_credential<'a>(
        &'a self,
        id: &'a str,
        change: CredentialChange,
    ) -> BoxFuture<'a, Result<AccountId, NodeError>> {
        Box::pin(async move {
            let owner = self.iam.owner(id).await.map_err(rejected)?;
            let changed = match change {
                CredentialChange::Unspecified => return Err(NodeError::Refused("the change is not named".to_owned())),
                CredentialChange::Enable => self.iam.set_credential_status(&owner, id, CredentialStatus::Active).await,
                CredentialChange::Disable => {
                    self.iam.set_credential_status(&owner, id, CredentialStatus::Inactive).await
                }
                CredentialChange::Delete => self.iam.delete_credential(&owner, id).await,
            };
            changed.map(|()| owner).map_err(rejected)
        })
    }
}

/// Converts an error of IAM for the operator, who may see its cause.
pub fn rejected(error: IamError) -> NodeError {
    let cause = error.source().map(ToString::to_string);
    NodeError::Refused(cause.unwrap_or_else(|| error.to_string()))
}
