//! ListEntitiesForPolicy: lists the users, groups and roles of the account that use a managed policy.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_ListEntitiesForPolicy.html>

use crate::entity::{Entity, EntityName};
use crate::listing::PageRequest;
use crate::tables::{self, PolicyUse};
use crate::{Iam, IamError};
use operation::{Call, Conditions};
use proto::iam::v1::{
    EntityType, ListEntitiesForPolicyRequest, ListEntitiesForPolicyResponse, PolicyGroup, PolicyRole, PolicyUser,
};
use std::collections::BTreeMap;
use std::sync::Arc;

const ACTION: &str = "iam:ListEntitiesForPolicy";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: ListEntitiesForPolicyRequest,
) -> Result<ListEntitiesForPolicyResponse, IamError> {
    let view = iam.host.read().await?;
    let account = &call.caller.account;
    let kind = request.entity_filter();
    let usage = request.policy_usage_filter();
    let arn = request.policy_arn.unwrap_or_default();
    // Authorizes the call, and checks that the policy exists.
    let (_, _) = iam.managed_policy(&*view, &call, ACTION, &arn, Conditions::NONE)?;

    let path_prefix = request.path_prefix.unwrap_or_else(|| "/".to_owned());
    let mut uses = tables::policy_uses(&*view, account, &arn);
    uses.retain(|(policy_use, _)| policy_use.matches_filter(usage) && is_of(*policy_use, kind));

    // The map lists an entity once, even if it uses the policy both as an attached policy and as its boundary.
    let mut entities = BTreeMap::new();
    for (policy_use, name) in uses {
        let name = entity_name(policy_use, name);
        let entity = name.find(&*view, account).expect("an identity that uses a policy cannot be deleted");
        if entity.path().starts_with(&path_prefix) {
            entities.insert(format!("{} {}", name.kind(), name.as_str()), entity);
        }
    }

    let filter = format!("{arn} {} {} {path_prefix}", kind as i32, usage as i32);
    let range = PageRequest { marker: request.marker, max_items: request.max_items };
    let page = iam.page_of(&call, [ACTION, &filter], range, entities.into_iter().collect(), |(key, _)| key)?;

    let mut response = ListEntitiesForPolicyResponse { is_truncated: page.is_truncated(), ..Default::default() };
    response.marker = page.marker;
    for (_, entity) in page.entries {
        match entity {
            Entity::User(user) => {
                response.policy_users.push(PolicyUser { user_name: Some(user.name), user_id: Some(user.id) });
            }
            Entity::Group(group) => {
                response.policy_groups.push(PolicyGroup { group_name: Some(group.name), group_id: Some(group.id) });
            }
            Entity::Role(role) => {
                response.policy_roles.push(PolicyRole { role_name: Some(role.name), role_id: Some(role.id) });
            }
        }
    }
    Ok(response)
}

fn entity_name(policy_use: PolicyUse, name: String) -> EntityName {
    match policy_use {
        PolicyUse::User | PolicyUse::UserBoundary => EntityName::User(name),
        PolicyUse::Group => EntityName::Group(name),
        PolicyUse::Role | PolicyUse::RoleBoundary => EntityName::Role(name),
    }
}

/// True if the use is by an entity of the requested kind.
fn is_of(policy_use: PolicyUse, kind: EntityType) -> bool {
    match kind {
        EntityType::Unspecified => true,
        EntityType::User => matches!(policy_use, PolicyUse::User | PolicyUse::UserBoundary),
        EntityType::Group => policy_use == PolicyUse::Group,
        EntityType::Role => matches!(policy_use, PolicyUse::Role | PolicyUse::RoleBoundary),
        // Policies do not use policies.
        EntityType::LocalManagedPolicy | EntityType::AwsManagedPolicy => false,
    }
}
