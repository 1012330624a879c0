//! CreatePolicyVersion: adds a version to a customer managed policy, and optionally makes it the default version.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreatePolicyVersion.html>

use crate::limits::POLICY_VERSIONS_MAX;
use crate::managed_policy::version_id;
use crate::tables::{self, CreatePolicyVersionCommand, CreatedPolicyVersion};
use crate::user::timestamp;
use crate::{Iam, IamError, policy_document};
use operation::{Call, Conditions};
use proto::iam::v1::{CreatePolicyVersionRequest, CreatePolicyVersionResponse, PolicyVersion};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: CreatePolicyVersionRequest,
) -> Result<CreatePolicyVersionResponse, IamError> {
    let arn = request.policy_arn.unwrap_or_default();
    let is_default = request.set_as_default.unwrap_or_default();
    let document = request.policy_document.unwrap_or_default();

    let decide = |view: &dyn View| {
        let (permit, policy) = iam.customer_policy(view, &call, "iam:CreatePolicyVersion", &arn, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let document = policy_document::managed(&document)?;
        Ok((permit, CreatePolicyVersionCommand { account, name: policy.name, document, is_default }))
    };
    let created = iam.change(&call, decide).await?;

    let version = PolicyVersion {
        document: None,
        version_id: Some(version_id(created.number)),
        is_default_version: Some(is_default),
        create_date: Some(timestamp(created.created_at)),
    };
    Ok(CreatePolicyVersionResponse { policy_version: Some(version) })
}

impl Command for CreatePolicyVersionCommand {
    const KIND: u32 = kind::IAM + 51;
    type Reply = CreatedPolicyVersion;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(self.is_default)
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreatedPolicyVersion>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut policy = tables::own_policy(view, &account, &self.name)?;
        if policy.versions.len() >= POLICY_VERSIONS_MAX {
            return Err(IamError::PolicyVersionsLimit { max: POLICY_VERSIONS_MAX }.into());
        }

        // Numbers of deleted versions are not reused.
        let number = policy.versions_made + 1;
        let created_at = at.as_millis();
        policy.versions.push(tables::PolicyVersion { number, document: self.document, created_at });
        policy.versions_made = number;
        policy.updated_at = created_at;

        let mut writes = Writes::new();
        if self.is_default {
            policy.default_version = number;
            access_version::raise(view, &mut writes, &account);
        }
        tables::put_policy(&mut writes, &account, &policy);
        Ok(Applied { writes, reply: CreatedPolicyVersion { number, created_at } })
    }
}
