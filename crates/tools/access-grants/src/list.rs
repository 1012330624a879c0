//! The attached policies of grants. No policy is evaluated here: an access review says who can read.

use crate::account::{Account, all_entries, entries, text};
use crate::policy::{IAM_PATH, Policy, Recognized, decode};
use crate::scope::{Grant, Scope};
use crate::subject::Subject;
use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::collections::HashMap;

/// IAM's largest page.
pub(crate) const PAGE_MAX: usize = 1_000;

/// A policy of a grant, attached to a user, group or role.
pub struct AttachedGrant {
    /// The ARN of the user, group or role.
    pub principal: String,
    /// The ARN of the policy.
    pub policy: String,
    /// `None` if somebody else has written or edited the policy.
    pub recognized: Option<Recognized>,
}

impl AttachedGrant {
    /// True if it may cover the scope, or something below it.
    pub fn may_overlap(&self, scope: &Scope) -> bool {
        let Some(Recognized { grant, .. }) = &self.recognized else { return true };
        grant.scope.covers(scope.name()) || scope.covers(grant.scope.name())
    }

    fn order(&self) -> (&String, Option<&Grant>, &String) {
        (&self.principal, self.recognized.as_ref().map(|recognized| &recognized.grant), &self.policy)
    }
}

/// The grants of the account, or those of a subject and its groups, for all Regions. Sorted by principal.
pub async fn list_grants(account: &Account, subject: Option<&Subject>) -> Result<Vec<AttachedGrant>> {
    let request = json!({"Filter": ["User", "Role", "Group", "LocalManagedPolicy"], "MaxItems": PAGE_MAX});
    let pages = account.pages("GetAccountAuthorizationDetails", request).await?;

    let grants = recognize_all(&pages)?;
    let prefix = account.arn("iam", &format!("policy{IAM_PATH}"));
    let mut rows = Vec::new();
    for identity in identities(&pages, subject)? {
        let attached = entries(&identity["AttachedManagedPolicies"]).iter().map(|policy| text(&policy["PolicyArn"]));
        for policy in attached.filter(|arn| arn.starts_with(&prefix)) {
            rows.push(AttachedGrant {
                principal: text(&identity["Arn"]).to_owned(),
                policy: policy.to_owned(),
                recognized: grants.get(policy).cloned(),
            });
        }
    }
    rows.sort_by(|left, right| left.order().cmp(&right.order()));
    Ok(rows)
}

/// The policies that are as `grant` creates them, by their ARNs.
pub(crate) fn recognize_all(pages: &[Value]) -> Result<HashMap<&str, Recognized>> {
    let mut grants = HashMap::new();
    for policy in all_entries(pages, "Policies").filter(|policy| policy["Path"] == IAM_PATH) {
        let arn = text(&policy["Arn"]);
        let mut versions = entries(&policy["PolicyVersionList"]).iter();
        let version = versions.find(|version| version["VersionId"] == policy["DefaultVersionId"]);
        let document = decode(&version.with_context(|| format!("{arn} has no default version"))?["Document"])?;
        grants.extend(Policy::recognize(arn, &document).map(|recognized| (arn, recognized)));
    }
    Ok(grants)
}

/// All users, roles and groups, or only the subject and its groups.
fn identities<'a>(pages: &'a [Value], subject: Option<&Subject>) -> Result<Vec<&'a Value>> {
    let groups = all_entries(pages, "GroupDetailList");
    let Some(subject) = subject else {
        return Ok(all_entries(pages, "UserDetailList")
            .chain(all_entries(pages, "RoleDetailList"))
            .chain(groups)
            .collect());
    };

    // IAM ignores the case of names.
    let (list, name) = if subject.is_user() { ("UserDetailList", "UserName") } else { ("RoleDetailList", "RoleName") };
    let identity = all_entries(pages, list).find(|identity| text(&identity[name]).eq_ignore_ascii_case(&subject.name));
    let identity = identity.with_context(|| format!("the {subject} does not exist"))?;
    let is_member = |group: &&Value| {
        let mut names = entries(&identity["GroupList"]).iter().map(text);
        names.any(|name| name.eq_ignore_ascii_case(text(&group["GroupName"])))
    };
    Ok(groups.filter(is_member).chain([identity]).collect())
}
