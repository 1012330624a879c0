//! AWS::IAM::Policy: an inline policy of several users, groups and roles. AWS::IAM::UserPolicy, GroupPolicy and RolePolicy: an
//! inline policy of one.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-iam-policy.html>,
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-iam-rolepolicy.html>

use super::principal::{GROUP, Principal, ROLE, USER};
use crate::{Account, Physical};
use anyhow::Result;
use serde_json::{Map, Value};
use template::{Attributes, Found, Wanted, is_same_policy};

/// The members that list users, groups and roles.
pub(super) const HOLDERS: [(&str, Principal); 3] = [("Users", USER), ("Groups", GROUP), ("Roles", ROLE)];

/// The policy exists if one of its users, groups or roles has it. A holder with a different document is left out of the
/// result, so that the policy is written again.
pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, policy: &str) -> Result<Option<Found>> {
    let Some(document) = wanted.value("PolicyDocument") else { return Ok(None) };
    let mut found = Found::default();
    let mut exists = false;

    for (member, principal) in HOLDERS {
        let mut holders = Map::new();
        for name in names(wanted, member) {
            let live_document = principal.inline_policy(account, name, policy).await?;
            exists |= live_document.is_some();
            if live_document.is_some_and(|live_document| is_same_policy(&live_document, document)) {
                holders.insert(name.clone(), Value::Null);
            }
        }
        found.members.insert(member, holders.into());
    }

    found.members.insert("PolicyDocument", document.clone());
    Ok(exists.then_some(found))
}

pub(super) async fn put(account: &Account, wanted: &Wanted<'_>, policy: &str) -> Result<Attributes> {
    let document = wanted.value("PolicyDocument").cloned().unwrap_or_default();
    for (member, principal) in HOLDERS {
        for name in names(wanted, member) {
            principal.put_policy(account, name, policy, &document).await?;
        }
    }
    Ok(Attributes::new())
}

fn names<'a>(wanted: &'a Wanted<'_>, member: &str) -> impl Iterator<Item = &'a String> {
    wanted.value(member).and_then(Value::as_object).into_iter().flat_map(Map::keys)
}

impl Principal {
    /// Finds the inline policy of one user, group or role.
    pub(super) async fn find_policy(
        &self,
        account: &Account,
        wanted: &Wanted<'_>,
        policy: &str,
    ) -> Result<Option<Found>> {
        let Some(holder) = wanted.value(self.named_by) else { return Ok(None) };
        let document = self.inline_policy(account, holder.as_str().unwrap_or_default(), policy).await?;
        let members = |document| [("PolicyDocument", document), (self.named_by, holder.clone())].into();
        Ok(document.map(|document| Found { members: members(document), ..Found::default() }))
    }

    /// Writes the inline policy of one user, group or role.
    pub(super) async fn put_wanted_policy(
        &self,
        account: &Account,
        wanted: &Wanted<'_>,
        policy: &str,
    ) -> Result<Attributes> {
        let holder = wanted.value(self.named_by).and_then(Value::as_str).unwrap_or_default();
        let document = wanted.value("PolicyDocument").cloned().unwrap_or_default();
        self.put_policy(account, holder, policy, &document).await?;
        Ok(Attributes::new())
    }
}

pub(super) async fn detach(account: &Account, policy: &Physical) -> Result<()> {
    for (member, principal) in HOLDERS {
        for holder in policy.version.entries(member) {
            principal.delete_policy(account, holder, &policy.name).await?;
        }
    }
    Ok(())
}
