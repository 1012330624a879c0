//! CreatePolicy: creates a customer managed policy with its first version.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreatePolicy.html>

use crate::limits::POLICIES_PER_ACCOUNT_MAX;
use crate::tables::{self, CreatePolicyCommand, CreatedPolicyVersion, FORMAT, PolicyRecord, PolicyVersion};
use crate::unique_id::IdKind;
use crate::{Iam, IamError, policy_document, table_size, tags};
use operation::{Call, Conditions, Resource, ResourceType};
use proto::iam::v1::{self as api, CreatePolicyRequest, CreatePolicyResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Table, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: CreatePolicyRequest,
) -> Result<CreatePolicyResponse, IamError> {
    let account = &call.caller.account;
    let name = request.policy_name.unwrap_or_default();
    let path = request.path.unwrap_or_else(|| "/".to_owned());
    let arn = tables::entity_arn(&iam.identities.partition, account, ResourceType::Policy, &path, &name);
    let document = request.policy_document.unwrap_or_default();
    let mut policy = PolicyRecord {
        format: FORMAT,
        arn: arn.to_string(),
        name,
        path,
        id: IdKind::Policy.generate(),
        tags: tags::parse(request.tags)?,
        description: request.description.unwrap_or_default(),
        default_version: 1,
        versions_made: 1,
        ..PolicyRecord::default()
    };

    let decide = |view: &dyn View| {
        let actions = ["iam:CreatePolicy", "iam:TagPolicy"];
        let resource = Resource::untagged(&arn);
        let permit = iam.host.permit_new(view, &call, actions, resource, &policy.tags, Conditions::NONE);
        // AWS's denial has the name of a new policy, but the ARN of other new resources.
        let permit = permit.map_err(|denied| denied.about(&format!("policy {}", policy.name)))?;

        let document = policy_document::managed(&document)?;
        let versions = vec![PolicyVersion { number: 1, document, created_at: 0 }];
        let policy = Some(PolicyRecord { versions, ..policy.clone() });
        Ok((permit, CreatePolicyCommand { account: account.to_string(), policy }))
    };
    let created = iam.change(&call, decide).await?;

    policy.created_at = created.created_at;
    policy.updated_at = created.created_at;
    let tags = tags::shown(&policy.tags);
    Ok(CreatePolicyResponse { policy: Some(api::Policy { tags, ..iam.listed_policy(&policy, &[]) }) })
}

impl Command for CreatePolicyCommand {
    const KIND: u32 = kind::IAM + 50;
    type Reply = CreatedPolicyVersion;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreatedPolicyVersion>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut policy = self.policy.expect("a command has a policy");
        if tables::policy(view, &account, &policy.name).is_some() {
            return Err(IamError::PolicyExists { name: policy.name }.into());
        }

        let quota = "PoliciesPerAccount";
        let max = POLICIES_PER_ACCOUNT_MAX;
        table_size::check_quota(view, &account, Table::IamPolicies, quota, max)?;

        let created_at = at.as_millis();
        policy.created_at = created_at;
        policy.updated_at = created_at;
        policy.versions.iter_mut().for_each(|version| version.created_at = created_at);
        let mut writes = Writes::new();
        tables::put_policy(&mut writes, &account, &policy);
        Ok(Applied { writes, reply: CreatedPolicyVersion { number: policy.default_version, created_at } })
    }
}
