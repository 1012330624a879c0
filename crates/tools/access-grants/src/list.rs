//! The attached policies of grants. No policy is evaluated here: an access review says who can read.

use crate::account::Account;
use crate::policy::{IAM_PATH, Policy, Recognized, decode};
use crate::scope::{Grant, Scope};
use crate::subject::Subject;
use anyhow::{Context as _, Result};
use api::CallError;
use proto::iam::v1::{
    AttachedPolicy, EntityType, GetAccountAuthorizationDetailsRequest,
    GetAccountAuthorizationDetailsResponse as Details, GroupDetail, RoleDetail, UserDetail,
};
use std::collections::HashMap;

/// IAM's largest page.
const PAGE_MAX: i32 = 1_000;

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
    let kinds = [EntityType::User, EntityType::Role, EntityType::Group, EntityType::LocalManagedPolicy];
    let details = read_details(account, &kinds).await?;

    let grants = recognize_all(&details)?;
    let prefix = account.arn("iam", &format!("policy{IAM_PATH}"));
    let mut rows = Vec::new();
    for (principal, attached) in identities(&details, subject)? {
        for policy in attached.iter().map(AttachedPolicy::policy_arn).filter(|arn| arn.starts_with(&prefix)) {
            let recognized = grants.get(policy).cloned();
            rows.push(AttachedGrant { principal: principal.to_owned(), policy: policy.to_owned(), recognized });
        }
    }
    rows.sort_by(|left, right| left.order().cmp(&right.order()));
    Ok(rows)
}

/// Joins all pages of the account's entities of these kinds.
pub(crate) async fn read_details(account: &Account, kinds: &[EntityType]) -> Result<Details, CallError> {
    let filter = kinds.iter().copied().map(i32::from).collect();
    let request = GetAccountAuthorizationDetailsRequest { filter, max_items: Some(PAGE_MAX), marker: None };
    let mut pages = api::pages(account.api(), request);

    let mut details = Details::default();
    while let Some(page) = pages.next().await? {
        details.user_detail_list.extend(page.user_detail_list);
        details.role_detail_list.extend(page.role_detail_list);
        details.group_detail_list.extend(page.group_detail_list);
        details.policies.extend(page.policies);
    }
    Ok(details)
}

/// The policies that are as `grant` creates them, by their ARNs.
pub(crate) fn recognize_all(details: &Details) -> Result<HashMap<&str, Recognized>> {
    let mut grants = HashMap::new();
    for policy in details.policies.iter().filter(|policy| policy.path() == IAM_PATH) {
        let arn = policy.arn();
        let version = policy.policy_version_list.iter().find(|version| version.version_id == policy.default_version_id);
        let document = decode(version.with_context(|| format!("{arn} has no default version"))?.document())?;
        grants.extend(Policy::recognize(arn, &document).map(|recognized| (arn, recognized)));
    }
    Ok(grants)
}

/// The attached policies of all users, roles and groups, or only of the subject and its groups. By the ARN of each.
fn identities<'a>(details: &'a Details, subject: Option<&Subject>) -> Result<Vec<(&'a str, &'a Vec<AttachedPolicy>)>> {
    let of_user = |user: &'a UserDetail| (user.arn(), &user.attached_managed_policies);
    let of_role = |role: &'a RoleDetail| (role.arn(), &role.attached_managed_policies);
    let of_group = |group: &'a GroupDetail| (group.arn(), &group.attached_managed_policies);
    let mut users = details.user_detail_list.iter();
    let mut roles = details.role_detail_list.iter();
    let groups = details.group_detail_list.iter();
    let Some(subject) = subject else {
        return Ok(users.map(of_user).chain(roles.map(of_role)).chain(groups.map(of_group)).collect());
    };

    // IAM ignores the case of names.
    let missing = || format!("the {subject} does not exist");
    if !subject.is_user() {
        let role = roles.find(|role| role.role_name().eq_ignore_ascii_case(&subject.name)).with_context(missing)?;
        return Ok(vec![of_role(role)]);
    }
    let user = users.find(|user| user.user_name().eq_ignore_ascii_case(&subject.name)).with_context(missing)?;
    let is_member =
        |group: &&GroupDetail| user.group_list.iter().any(|name| name.eq_ignore_ascii_case(group.group_name()));
    Ok(groups.filter(is_member).map(of_group).chain([of_user(user)]).collect())
}
