//! Managed policies: those of customers and those of AWS.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/access_policies_managed-vs-inline.html>

use crate::tables::{self, ChangePolicyCommand, PolicyRecord, PolicyUse, PolicyVersion, TagKeyList, TagList};
use crate::user::timestamp;
use crate::{Iam, IamError, aws_managed, tags};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, tag};
use proto::iam::v1::{self as api, PolicyUsageType};
use state_machine::{
    AccountId, Applied, Arn, Command, Purpose, Refusal, Table, Timestamp, View, Writes, access_version, kind,
};
use std::borrow::Cow;

pub(crate) use crate::tables::state::change_policy_command::Change;

impl PolicyRecord {
    /// The version with this number. `arn` is the policy's ARN, for the error.
    ///
    /// # Errors
    /// [`IamError::NoSuchPolicyVersion`]
    pub(crate) fn version(&self, arn: &str, number: u32) -> Result<&PolicyVersion, IamError> {
        let found = self.versions.iter().find(|version| version.number == number);
        found.ok_or_else(|| IamError::NoSuchPolicyVersion { arn: arn.to_owned(), version: version_id(number) })
    }
}

impl Iam {
    /// The managed policy in a request, if the caller may do `action`.
    ///
    /// # Errors
    /// [`IamError::InvalidInput`], [`IamError::Denied`], [`IamError::PolicyNotFound`]
    pub(crate) fn managed_policy(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, Cow<'static, PolicyRecord>), IamError> {
        parse_arn(arn)?;
        let not_found = || IamError::PolicyNotFound { arn: arn.to_owned() };
        let parsed = resource(call, arn).ok_or_else(not_found)?;
        let policy = tables::usable_policy(view, &call.caller.account, arn);

        let tag = |key: &str| tag::values(&policy.as_ref()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(&parsed) };
        let permit = self.host.permit(view, call, action, resource, conditions);
        let permit = permit.map_err(|denied| denied.about(&format!("policy {arn}")))?;
        Ok((permit, policy.ok_or_else(not_found)?))
    }

    /// Like [`Self::managed_policy`], for a change. AWS managed policies cannot be changed. The condition of a conditional write
    /// names the document of the default version.
    ///
    /// # Errors
    /// Those of [`Self::managed_policy`], [`IamError::NotForCaller`] and [`IamError::Precondition`].
    pub(crate) fn customer_policy(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, PolicyRecord), IamError> {
        // A customer's policy is decoded from the tables, and so is owned. AWS's policies are borrowed from a static list.
        let (permit, Cow::Owned(policy)) = self.managed_policy(view, call, action, arn, conditions)? else {
            return Err(IamError::NotForCaller { reason: "Policy is outside your own account." });
        };

        let row = || tables::named_key(Table::IamPolicies, &call.caller.account, &policy.name);
        let current = || policy.version(arn, policy.default_version).ok().map(|version| version.document.clone());
        call.check_policy(view, row, current)?;
        Ok((permit, policy))
    }

    /// Changes a customer managed policy.
    ///
    /// # Errors
    /// Those of [`Self::customer_policy`], and the errors of the change.
    pub(crate) async fn change_policy(
        &self,
        call: &Call,
        action: &'static str,
        arn: Option<String>,
        change: Change,
    ) -> Result<(), IamError> {
        let arn = arn.unwrap_or_default();
        let account = call.caller.account.to_string();
        let conditions = |key: &str| match &change {
            Change::Tag(TagList { tags }) => tag::condition(tags, key),
            Change::Untag(TagKeyList { keys }) => tag::keys_condition(keys.iter(), key),
            Change::DeleteVersion(_) | Change::SetDefaultVersion(_) => None,
        };

        let decide = |view: &dyn View| {
            let (permit, policy) = self.customer_policy(view, call, action, &arn, Conditions::of(&conditions))?;
            let account = account.clone();
            let change = Some(change.clone());
            Ok((permit, ChangePolicyCommand { account, name: policy.name, change }))
        };
        self.change(call, decide).await
    }

    /// The ARN of a managed policy. The records of AWS's policies have none, because it depends on the partition.
    pub(crate) fn policy_arn(&self, policy: &PolicyRecord) -> String {
        match policy.arn.as_str() {
            "" => format!("arn:{}:iam::aws:policy{}{}", self.identities.partition, policy.path, policy.name),
            arn => arn.to_owned(),
        }
    }

    /// Rejects a wrong ARN of an AWS managed policy, such as one of another partition: conditions on `iam:PolicyARN`
    /// compare the exact ARN. Apply does not check AWS managed policies.
    ///
    /// # Errors
    /// [`IamError::NoSuchPolicy`]
    pub(crate) fn check_policy_arn(&self, arn: &str) -> Result<(), IamError> {
        let exists = || aws_managed::find(arn).is_some_and(|policy| self.policy_arn(policy) == arn);
        if aws_managed::is_arn(arn) && !exists() {
            return Err(IamError::NoSuchPolicy { arn: arn.to_owned() });
        }
        Ok(())
    }

    /// The policy as lists show it, without description and tags. `uses` are its uses in the account.
    pub(crate) fn listed_policy(&self, policy: &PolicyRecord, uses: &[(PolicyUse, String)]) -> api::Policy {
        let boundaries = uses.iter().filter(|(policy_use, _)| policy_use.is_boundary()).count();
        let count = |uses: usize| i32::try_from(uses).ok();
        api::Policy {
            policy_name: Some(policy.name.clone()),
            policy_id: Some(policy.id.clone()),
            arn: Some(self.policy_arn(policy)),
            path: Some(policy.path.clone()),
            default_version_id: Some(version_id(policy.default_version)),
            attachment_count: count(uses.len() - boundaries),
            permissions_boundary_usage_count: count(boundaries),
            is_attachable: Some(true),
            create_date: Some(timestamp(policy.created_at)),
            update_date: Some(timestamp(policy.updated_at)),
            ..api::Policy::default()
        }
    }
}

impl Command for ChangePolicyCommand {
    const KIND: u32 = kind::IAM + 52;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(!matches!(self.change, Some(Change::Tag(_))))
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut policy = tables::own_policy(view, &account, &self.name)?;

        let mut writes = Writes::new();
        match self.change.expect("a command changes something") {
            Change::DeleteVersion(number) => {
                policy.version(&policy.arn, number)?;
                if number == policy.default_version {
                    return Err(IamError::DefaultPolicyVersion.into());
                }
                policy.versions.retain(|version| version.number != number);
            }
            Change::SetDefaultVersion(number) => {
                policy.version(&policy.arn, number)?;
                policy.default_version = number;
                access_version::raise(view, &mut writes, &account);
            }
            Change::Tag(TagList { tags }) => tags::add(&mut policy.tags, tags)?,
            Change::Untag(TagKeyList { keys }) => tags::remove(&mut policy.tags, &keys),
        }

        tables::put_policy(&mut writes, &account, &policy);
        Ok(writes.into())
    }
}

impl PolicyUse {
    /// True for a permissions boundary.
    pub(crate) fn is_boundary(self) -> bool {
        matches!(self, Self::UserBoundary | Self::RoleBoundary)
    }

    /// True for the uses that the filter of a request selects.
    pub(crate) fn matches_filter(self, filter: PolicyUsageType) -> bool {
        match filter {
            PolicyUsageType::PermissionsBoundary => self.is_boundary(),
            PolicyUsageType::PermissionsPolicy => !self.is_boundary(),
            PolicyUsageType::Unspecified => true,
        }
    }
}

/// The managed policy that an ARN names, a customer's or AWS's. `None` if no policy of this partition can have the ARN.
pub(crate) fn resource(call: &Call, arn: &str) -> Option<ResourceArn> {
    let of_aws = || {
        let name = arn.split_once(":policy/")?.1;
        let built = ResourceArn::aws_managed(ResourceType::Policy, &state_machine::Partition::of(&call.region), name);
        (built.as_str() == arn).then_some(built)
    };
    ResourceArn::parse(ResourceType::Policy, &call.region, arn).or_else(of_aws)
}

/// The ARN of a managed policy in a request.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn parse_arn(arn: &str) -> Result<Arn, IamError> {
    let parsed: Option<Arn> = arn.parse().ok().filter(|arn: &Arn| arn.resource().starts_with("policy/"));
    parsed.ok_or_else(|| IamError::InvalidInput { reason: format!("ARN {arn} is not valid.") })
}

/// Rejects a permissions boundary that is not the ARN of a managed policy. An empty string stands for none.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn check_boundary(arn: &str) -> Result<(), IamError> {
    if arn.is_empty() { Ok(()) } else { parse_arn(arn).map(drop) }
}

/// The id of a version, such as `v2`.
pub(crate) fn version_id(number: u32) -> String {
    format!("v{number}")
}

/// The version number in a request. An invalid id gives 0, which no version has.
pub(crate) fn version_number(id: Option<String>) -> u32 {
    id.and_then(|id| id.strip_prefix('v')?.parse().ok()).unwrap_or_default()
}

/// The version as lists show it, without its document.
pub(crate) fn listed_version(policy: &PolicyRecord, version: &PolicyVersion) -> api::PolicyVersion {
    api::PolicyVersion {
        document: None,
        version_id: Some(version_id(version.number)),
        is_default_version: Some(version.number == policy.default_version),
        create_date: Some(timestamp(version.created_at)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::{
        CreatePolicyCommand, CreatePolicyVersionCommand, CreatedPolicyVersion, DeletePolicyCommand, FORMAT,
    };
    use access::Tag;
    use expect_test::{Expect, expect};
    use prost::Message as _;

    #[test]
    fn the_record_and_its_commands_are_pinned() {
        let check = |message: Vec<u8>, expected: Expect| expected.assert_eq(&hex::encode(message));
        let policy = PolicyRecord {
            format: FORMAT,
            name: "n".to_owned(),
            path: "/".to_owned(),
            id: "ANPA".to_owned(),
            created_at: 1_700_000_000_000,
            updated_at: 1_700_000_000_001,
            tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }],
            description: "d".to_owned(),
            versions: vec![PolicyVersion { number: 2, document: "{}".to_owned(), created_at: 1_700_000_000_002 }],
            default_version: 2,
            versions_made: 3,
            arn: "a".to_owned(),
        };
        let account = "1".to_owned();
        let name = "n".to_owned();
        let create = CreatePolicyCommand { account: account.clone(), policy: Some(policy) };
        check(
            create.encode_to_vec(),
            expect![
                "0a0131123d080112016e1a012f2204414e50412880d095ffbc313081d095ffbc313a060a016b1201764201644a0d080212027b7d1882d095ffbc3150025803620161"
            ],
        );
        let document = "{}".to_owned();
        let is_default = true;
        let version = CreatePolicyVersionCommand { account: account.clone(), name: name.clone(), document, is_default };
        check(version.encode_to_vec(), expect!["0a013112016e1a027b7d2001"]);
        let created = CreatedPolicyVersion { number: 2, created_at: 1_700_000_000_002 };
        check(created.encode_to_vec(), expect!["08021082d095ffbc31"]);
        let tags = TagList { tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }] };
        let keys = TagKeyList { keys: vec!["k".to_owned()] };
        for (change, expected) in [
            (Change::DeleteVersion(2), expect!["0a013112016e1802"]),
            (Change::SetDefaultVersion(2), expect!["0a013112016e2002"]),
            (Change::Tag(tags), expect!["0a013112016e2a080a060a016b120176"]),
            (Change::Untag(keys), expect!["0a013112016e32030a016b"]),
        ] {
            let change = ChangePolicyCommand { account: account.clone(), name: name.clone(), change: Some(change) };
            check(change.encode_to_vec(), expected);
        }
        let delete = DeletePolicyCommand { account, name };
        check(delete.encode_to_vec(), expect!["0a013112016e"]);
        let kinds = [
            CreatePolicyCommand::KIND,
            CreatePolicyVersionCommand::KIND,
            ChangePolicyCommand::KIND,
            DeletePolicyCommand::KIND,
        ];
        assert_eq!(kinds, [150, 151, 152, 153]);
    }
}
