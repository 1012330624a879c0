//! Decides on a request with all its policies.
//!
//! A Deny in any policy wins. Otherwise the decision depends on how the resource's policy names the principal, and on the account
//! of the resource.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html>,
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic-cross-account.html>,
//! <https://docs.aws.amazon.com/kms/latest/developerguide/policy-evaluation.html>
//!
//! `docs/decisions/0046-own-policy-engine.md` has the reasons.

use super::document::Policy;
use super::principal::{NamedAs, PrincipalKind, grantee_names};
use super::request::{Context, Request};
use super::statement::Effect;
use std::fmt;
use std::sync::Arc;

/// All policies of a request.
#[derive(Debug, Clone, Copy, Default)]
pub struct Policies<'a> {
    /// Of the user and its groups, or of the role: inline and managed.
    pub identity: &'a [Arc<Policy>],
    /// The permissions boundary of the user or role.
    pub boundary: Option<&'a Policy>,
    /// The session policies. `None` if there are none.
    pub session: Option<&'a [Arc<Policy>]>,
    /// Service control policies of the principal's account: a list for the root of the organization, for each unit
    /// below it, and for the account. Each must allow.
    pub service_control: &'a [Vec<Arc<Policy>>],
    /// The policy of the VPC endpoint at which the request arrived. It must allow.
    pub endpoint: Option<&'a Policy>,
    /// The policy of the resource: of a key, of a secret, or a role's trust policy.
    pub resource: Option<&'a Policy>,
    /// The policy by which AWS RAM shares the resource with other accounts.
    pub shared: Option<&'a Policy>,
    /// The grantee of a KMS grant that permits the operation and whose constraints are met. A grant only adds permissions.
    pub grantee: Option<&'a str>,
}

/// The decision on a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use]
pub enum Decision {
    /// The request is allowed.
    Allowed,
    /// The request is denied.
    Denied(Denial),
}

/// The reason of a denial. [`Denial::because`] returns AWS's message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Denial {
    /// A statement denies it.
    Explicit(Position),
    /// No policy of this layer allows it.
    Implicit(Layer),
}

/// The position of a statement in [`Policies`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The type of its policy.
    pub layer: Layer,
    /// Index of the policy in its layer, counted through all lists of the layer.
    pub policy: usize,
    /// Index of the statement in its policy.
    pub statement: usize,
}

/// Types of policies, in the order in which they are evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layer {
    /// [`Policies::endpoint`].
    Endpoint,
    /// [`Policies::service_control`].
    ServiceControl,
    /// [`Policies::resource`].
    Resource,
    /// [`Policies::identity`].
    Identity,
    /// [`Policies::boundary`].
    Boundary,
    /// [`Policies::session`].
    Session,
}

/// Decides on a request.
pub fn decide(request: &Request<'_>, policies: &Policies<'_>) -> Decision {
    match evaluate(&Context::new(request, policies.boundary.is_some()), policies) {
        Ok(()) => Decision::Allowed,
        Err(denial) => Decision::Denied(denial),
    }
}

pub(super) fn evaluate(context: &Context<'_>, policies: &Policies<'_>) -> Result<(), Denial> {
    let Request { principal, resource_account, .. } = context.request;

    // Every layer is searched before any Allow counts, so an explicit Deny always wins: `search` returns it as an error.
    let endpoint = search(context, Layer::Endpoint, 0, policies.endpoint.into_iter())?;
    let service_control_allows = search_service_control(context, policies.service_control)?;
    let resource = search(context, Layer::Resource, 0, policies.resource.into_iter().chain(policies.shared))?;
    let identity = search(context, Layer::Identity, 0, policies.identity.iter().map(Arc::as_ref))?;
    let boundary = search(context, Layer::Boundary, 0, policies.boundary.into_iter())?;
    let session = search(context, Layer::Session, 0, policies.session.unwrap_or_default().iter().map(Arc::as_ref))?;

    // The most direct match counts. The order is `None`, `Account`, `Entity` (the session's user or role), `Itself`.
    let grant = policies.grantee.and_then(|grantee| grantee_names(grantee, principal));
    let named_as = resource.max(grant);
    deny_unless(endpoint.is_some() || policies.endpoint.is_none(), Layer::Endpoint)?;

    // Services and users of identity providers have no policies of their own.
    if !principal.has_account() {
        return deny_unless(named_as.is_some(), Layer::Resource);
    }
    deny_unless(service_control_allows, Layer::ServiceControl)?;

    // Identity-based policies alone give no access to a key, a role, or a resource of another account.
    let is_same_account = *resource_account == principal.account;
    if !is_same_account || policies.resource.is_some_and(Policy::must_allow) {
        deny_unless(named_as.is_some(), Layer::Resource)?;
    }

    // Within an account, an Allow that names the principal itself is not limited by its boundary or session policies.
    if is_same_account && named_as == Some(NamedAs::Itself) {
        return Ok(());
    }

    // An Allow that names only the account leaves the decision to that account's identity-based policies.
    let resource_allows = is_same_account && named_as == Some(NamedAs::Entity);
    let grant_allows = grant > Some(NamedAs::Account);
    let is_allowed = identity.is_some() || principal.has_rights_of_root() || resource_allows || grant_allows;
    deny_unless(is_allowed, Layer::Identity)?;

    // The remaining layers only limit. A federated user without session policies is denied.
    deny_unless(boundary.is_some() || policies.boundary.is_none(), Layer::Boundary)?;
    if policies.session.is_some() || matches!(principal.kind, PrincipalKind::FederatedUser { .. }) {
        deny_unless(session.is_some(), Layer::Session)?;
    }
    Ok(())
}

fn deny_unless(is_allowed: bool, layer: Layer) -> Result<(), Denial> {
    if is_allowed { Ok(()) } else { Err(Denial::Implicit(layer)) }
}

/// Returns the first Deny that applies, or whether every level of the organization allows the request.
fn search_service_control(context: &Context<'_>, levels: &[Vec<Arc<Policy>>]) -> Result<bool, Denial> {
    let mut all_allow = true;
    let mut first_index = 0;
    for level in levels {
        let allow = search(context, Layer::ServiceControl, first_index, level.iter().map(Arc::as_ref))?;
        all_allow &= allow.is_some();
        first_index += level.len();
    }
    Ok(all_allow)
}

/// Evaluates every statement that can change the result. Returns the first Deny that applies, or how directly an Allow names the
/// principal: `None` if no Allow applies. `first` is the index of the first of `policies` in their layer.
fn search<'p>(
    context: &Context<'_>,
    layer: Layer,
    first: usize,
    policies: impl Iterator<Item = &'p Policy>,
) -> Result<Option<NamedAs>, Denial> {
    let mut allowed = None;
    for (policy, document) in policies.enumerate() {
        for (index, statement) in document.statements.iter().enumerate() {
            match statement.effect {
                Effect::Allow if allowed < Some(NamedAs::Itself) => {
                    allowed = allowed.max(statement.applies(context).ok())
                }
                Effect::Deny if statement.applies(context).is_ok() => {
                    return Err(Denial::Explicit(Position { layer, policy: first + policy, statement: index }));
                }
                _ => {}
            }
        }
    }
    Ok(allowed)
}

impl Denial {
    /// The end of AWS's message: `User: ... is not authorized to perform: ... on resource: ... ` and this.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/troubleshoot_access-denied.html>
    pub fn because(self, action: &str) -> String {
        match self {
            // AWS uses this text for service control policies in both cases.
            Self::Implicit(Layer::ServiceControl) => "with an explicit deny in a service control policy".to_owned(),
            Self::Explicit(Position { layer: layer @ Layer::Identity, .. }) => {
                format!("with an explicit deny in an {layer}")
            }
            Self::Explicit(position) => format!("with an explicit deny in a {}", position.layer),
            Self::Implicit(layer) => format!("because no {layer} allows the {action} action"),
        }
    }
}

impl fmt::Display for Layer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Endpoint => "VPC endpoint policy",
            Self::ServiceControl => "service control policy",
            Self::Resource => "resource-based policy",
            Self::Identity => "identity-based policy",
            Self::Boundary => "permissions boundary",
            Self::Session => "session policy",
        })
    }
}
