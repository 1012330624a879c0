//! SimulatePrincipalPolicy: simulates authorization decisions with the policies of a user, group or role, plus those in
//! the request.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_SimulatePrincipalPolicy.html>

use crate::entity::{Entity, EntityName};
use crate::policy_simulation::{Actor, PLACEHOLDER_NAME, SimulationInput, Source, invalid};
use crate::policy_source::{PolicyName, PolicySource, named_policies};
use crate::{Iam, IamError, aws_managed, managed_policy};
use access::Rights;
use access::organization::Organizations;
use access::policy::Policy;
use operation::Call;
use proto::Enumeration as _;
use proto::iam::v1::{
    PolicyIdentifier, PolicyIdentifierPolicyType, PolicySourceType, SimulateCustomPolicyRequest,
    SimulatePrincipalPolicyRequest, SimulatePrincipalPolicyResponse,
};
use state_machine::Arn;
use std::sync::Arc;

const ACTION: &str = "iam:SimulatePrincipalPolicy";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: SimulatePrincipalPolicyRequest,
) -> Result<SimulatePrincipalPolicyResponse, IamError> {
    let source = request.policy_source_arn.unwrap_or_default();
    let view = iam.host.read().await?;
    let PolicySource { arn, entity, rights } = iam.policy_source(&*view, &call, ACTION, &source)?;
    let excluded = request.policy_exclusion_list;
    check_patterns(&excluded)?;

    let simulated = SimulationInput {
        has_caller: !matches!(entity, Entity::Group(_)),
        actor: actor(&arn, &entity, &rights),
        identity: own_policies(&rights, &excluded),
        boundary: own_boundary(&entity, &rights, &excluded),
        service_control: Vec::new(),
        organizations: Organizations::read(&*view),
    };

    let scenario = SimulateCustomPolicyRequest {
        policy_input_list: request.policy_input_list,
        permissions_boundary_policy_input_list: request.permissions_boundary_policy_input_list,
        caller_arn: request.caller_arn,
        action_names: request.action_names,
        resource_arns: request.resource_arns,
        resource_policy: request.resource_policy,
        resource_owner: request.resource_owner,
        context_entries: request.context_entries,
        max_items: request.max_items,
        marker: request.marker,
        ..SimulateCustomPolicyRequest::default()
    };

    let page = iam.simulate(&call, ACTION, simulated, scenario)?;
    Ok(SimulatePrincipalPolicyResponse {
        is_truncated: page.is_truncated(),
        evaluation_results: page.entries,
        marker: page.marker,
    })
}

/// The caller of the simulated requests, with the id and tags of the user or role.
fn actor(arn: &Arn, entity: &Entity, rights: &Rights) -> Actor {
    let actor = Actor::of(arn, &entity.name());
    let tags = rights.tags.clone();
    match entity {
        Entity::User(user) => Actor { id: user.id.clone(), tags, ..actor },
        Entity::Role(role) => Actor { id: format!("{}:{PLACEHOLDER_NAME}", role.id), tags, ..actor },
        Entity::Group(_) => actor,
    }
}

fn own_policies(rights: &Rights, excluded: &[PolicyIdentifier]) -> Vec<Source> {
    let kept = named_policies(rights).filter(|(_, name)| !excluded.iter().any(|identifier| excludes(identifier, name)));
    kept.map(|(policy, name)| source(policy, &name)).collect()
}

fn own_boundary(entity: &Entity, rights: &Rights, excluded: &[PolicyIdentifier]) -> Option<Source> {
    let is_boundary =
        |identifier: &PolicyIdentifier| identifier.policy_type() == PolicyIdentifierPolicyType::PermissionBoundary;
    let policy = rights.boundary.as_ref().filter(|_| !excluded.iter().any(is_boundary))?;
    Some(source(policy, &PolicyName::Managed(entity.boundary())))
}

fn source(policy: &Arc<Policy>, name: &PolicyName<'_>) -> Source {
    let kind = match name {
        PolicyName::Inline { owner: EntityName::User(_), .. } => PolicySourceType::User,
        PolicyName::Inline { owner: EntityName::Group(_), .. } => PolicySourceType::Group,
        PolicyName::Inline { owner: EntityName::Role(_), .. } => PolicySourceType::Role,
        PolicyName::Managed(arn) if aws_managed::is_arn(arn) => PolicySourceType::AwsManaged,
        PolicyName::Managed(_) => PolicySourceType::UserManaged,
    };
    Source::new(policy.clone(), kind, name.source_id())
}

/// Rejects an excluded ARN that is malformed, or has wildcards that AWS does not allow.
///
/// # Errors
/// [`IamError::InvalidInput`]
fn check_patterns(excluded: &[PolicyIdentifier]) -> Result<(), IamError> {
    for pattern in excluded.iter().filter_map(|identifier| identifier.policy_arn.as_deref()) {
        // Splits the ARN before its resource, `policy/...`.
        let resource_length = managed_policy::parse_arn(pattern)?.resource().len();
        let (start, name) = pattern.split_at(pattern.len() - resource_length);
        if start.contains(['*', '?']) || name.matches('*').count() > 1 {
            let reason = format!("{pattern} has a wildcard before the policy's name, or more than one *");
            return Err(invalid("PolicyExclusionList", reason));
        }
    }
    Ok(())
}

/// True if the request excludes the policy with this name: by ARN, by the name of an inline policy, or by type.
fn excludes(excluded: &PolicyIdentifier, name: &PolicyName<'_>) -> bool {
    use PolicyIdentifierPolicyType::{AwsManaged, Inline, UserManaged};
    match (&excluded.policy_arn, &excluded.inline_policy_identifier, name) {
        (Some(pattern), _, PolicyName::Managed(arn)) => is_like(arn, pattern),
        // AWS documents wildcards here too, but its model does not allow them in the names of users, groups and roles.
        (None, Some(inline), PolicyName::Inline { owner, name }) => {
            let attached_to = (inline.attachment_type().aws_name(), inline.attachment_name());
            attached_to == (owner.kind(), owner.as_str()) && inline.policy_name() == *name
        }
        (None, None, PolicyName::Inline { .. }) => excluded.policy_type() == Inline,
        (None, None, PolicyName::Managed(arn)) => {
            excluded.policy_type() == if aws_managed::is_arn(arn) { AwsManaged } else { UserManaged }
        }
        _ => false,
    }
}

/// True if an ARN matches a pattern, in which `?` is one character and `*` any text. There is at most one `*`.
fn is_like(arn: &str, pattern: &str) -> bool {
    let is_same = |text: &[u8], pattern: &[u8]| {
        text.len() == pattern.len()
            && text.iter().zip(pattern).all(|(actual, expected)| *expected == b'?' || actual == expected)
    };

    let arn = arn.as_bytes();
    let Some((prefix, suffix)) = pattern.split_once('*') else { return is_same(arn, pattern.as_bytes()) };
    let prefix = prefix.as_bytes();
    let suffix = suffix.as_bytes();
    arn.len() >= prefix.len() + suffix.len()
        && is_same(&arn[..prefix.len()], prefix)
        && is_same(&arn[arn.len() - suffix.len()..], suffix)
}
