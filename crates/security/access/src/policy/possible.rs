//! Decides whether a request can be allowed for some values of its [`withheld`] keys. This never authorizes a call.
//!
//! More Allows and fewer Denies never cause a denial. So every real decision lies between two evaluations: one in which each
//! withheld key favours the caller, and one in which none does.

use super::condition::Condition;
use super::decision::evaluate;
use super::request::Context;
use super::statement::Statement;
use super::{Denial, Effect, Layer, Policies, Policy, Position, Principal, PrincipalKind, Request, withheld};
use std::collections::BTreeSet;

/// A request that is allowed for at least some values.
pub(crate) struct Possible<'p> {
    /// True if it is allowed for all values.
    pub(crate) is_certain: bool,
    pub(crate) statements: Vec<Influence<'p>>,
}

/// A statement that can apply to the request.
pub(crate) struct Influence<'p> {
    pub(crate) policy: &'p Policy,
    pub(crate) position: Position,
    pub(crate) effect: Effect,
    /// The withheld keys that it refers to.
    pub(crate) open_keys: BTreeSet<&'p str>,
}

impl Influence<'_> {
    /// True if it applies for all values for which `other` does. The two can come from different requests. False in doubt.
    pub(crate) fn applies_whenever(&self, other: &Influence<'_>) -> bool {
        let statement = self.statement();
        // A variable in Resource is compared with another resource in each request.
        let only_in_conditions = |key: &&str| {
            let in_conditions = statement.conditions.iter().flat_map(Condition::context_keys);
            in_conditions.filter(|used| used == key).count()
                == statement.context_keys().filter(|used| used == key).count()
        };
        self.open_keys == other.open_keys
            && statement.conditions == other.statement().conditions
            && self.open_keys.iter().all(only_in_conditions)
    }

    fn statement(&self) -> &Statement {
        &self.policy.statements[self.position.statement]
    }
}

/// Returns `None` if the request is denied for all values.
pub(crate) fn possible<'p>(request: &Request<'_>, policies: &Policies<'p>) -> Option<Possible<'p>> {
    let best_case = favouring(Effect::Allow, request, policies);
    // A real request may need less of the budget, so running out proves nothing.
    if evaluate(&best_case, policies).is_err() && !best_case.budget.is_used_up() {
        return None;
    }
    let is_certain = evaluate(&favouring(Effect::Deny, request, policies), policies).is_ok();
    Some(Possible { is_certain, statements: influences(request, policies) })
}

/// The statements that apply for at least some values.
pub(crate) fn influences<'p>(request: &Request<'_>, policies: &Policies<'p>) -> Vec<Influence<'p>> {
    let layers: [(Layer, Vec<&'p Policy>); 3] = [
        (Layer::Identity, policies.identity.iter().map(|policy| &**policy).collect()),
        (Layer::Boundary, policies.boundary.into_iter().collect()),
        (Layer::Resource, policies.resource.into_iter().chain(policies.shared).collect()),
    ];
    let mut context = favouring(Effect::Allow, request, policies);
    let mut statements = Vec::new();
    for (layer, documents) in layers {
        for (policy_index, policy) in documents.into_iter().enumerate() {
            for (index, statement) in policy.statements.iter().enumerate() {
                context.withheld_favours = statement.effect;
                if statement.applies(&context).is_ok() {
                    let position = Position { layer, policy: policy_index, statement: index };
                    let open_keys = statement.context_keys().filter(|key| context.key(key) == withheld()).collect();
                    statements.push(Influence { policy, position, effect: statement.effect, open_keys });
                }
            }
        }
    }
    statements
}

/// True if a Deny applies for all values.
pub(crate) fn is_always_denied(request: &Request<'_>, policies: &Policies<'_>) -> bool {
    let best_case = favouring(Effect::Allow, request, policies);
    matches!(evaluate(&best_case, policies), Err(Denial::Explicit(_))) && !best_case.budget.is_used_up()
}

fn favouring<'a>(effect: Effect, request: &'a Request<'a>, policies: &Policies<'_>) -> Context<'a> {
    Context { withheld_favours: effect, ..Context::new(request, policies.boundary.is_some()) }
}

impl Policy {
    /// The accounts, ARNs, unique ids, services and providers that it names. `*` stands for all others.
    pub(crate) fn principals(&self) -> impl Iterator<Item = &str> {
        self.statements.iter().flat_map(Statement::principals)
    }

    /// True if a statement has the element NotResource.
    pub(crate) fn has_not_resource(&self) -> bool {
        self.statements.iter().any(Statement::has_not_resource)
    }

    /// Every resource on which it can allow `action` starts with one of these strings.
    pub(crate) fn allowed_prefixes(&self, action: &str) -> Vec<&str> {
        let principal = Principal { account: "", kind: PrincipalKind::Root, arn: "", user_id: "", tags: &[] };
        let keys = |_: &str| withheld();
        let request = Request { principal: &principal, action, resource: "", resource_account: "", keys: &keys };
        let context = Context::new(&request, false);
        self.statements.iter().flat_map(|statement| statement.allowed_prefixes(&context)).collect()
    }
}
