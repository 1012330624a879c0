//! DeletePolicy: deletes a customer managed policy that is not in use and has only one version.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_DeletePolicy.html>

use crate::tables::{self, DeletePolicyCommand, named_key};
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{DeletePolicyRequest, DeletePolicyResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: DeletePolicyRequest,
) -> Result<DeletePolicyResponse, IamError> {
    let arn = request.policy_arn.unwrap_or_default();
    let decide = |view: &dyn View| {
        let (permit, policy) = iam.customer_policy(view, &call, "iam:DeletePolicy", &arn, Conditions::NONE)?;
        Ok((permit, DeletePolicyCommand { account: call.caller.account.to_string(), name: policy.name }))
    };
    match iam.change(&call, decide).await {
        // A retry does not find the policy that an earlier attempt has deleted. The error comes from behind a read barrier.
        Err(IamError::PolicyNotFound { .. }) if call.has_taken_effect(&*iam.host.replica.local()) => {}
        deleted => deleted?,
    }
    Ok(DeletePolicyResponse {})
}

impl Command for DeletePolicyCommand {
    const KIND: u32 = kind::IAM + 53;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let policy = tables::own_policy(view, &account, &self.name)?;

        if !view.scan(tables::policy_uses_key(&account, &policy.arn).as_bytes(), &[], 1).is_empty() {
            return Err(IamError::PolicyInUse.into());
        }
        if policy.versions.len() > 1 {
            return Err(IamError::PolicyHasVersions.into());
        }

        let mut writes = Writes::new();
        // Sessions limited by this policy end with it.
        access_version::raise(view, &mut writes, &account);
        writes.delete(named_key(Table::IamPolicies, &account, &self.name));
        Ok(writes.into())
    }
}
