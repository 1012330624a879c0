//! Evaluates the authorizations of a review for one caller, and words the reasons and conditions.

use super::actor::{ALLOW_ALL, Actor};
use super::bypass::Bypass;
use super::{Check, Target};
use crate::organization::Parties;
use crate::policy::{
    self, BYPASSES_DENY, Decision, Denial, Effect, Influence, Keys, Layer, Policies, Request, withheld,
};
use crate::{CallerKind, ResourceArn, one, tag};
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

/// How a caller gets access.
#[derive(Debug, Clone, Default)]
pub struct Route {
    /// The actions that it can call.
    pub actions: BTreeSet<&'static str>,
    /// The statements and grants that allow them.
    pub reasons: BTreeSet<String>,
    /// What the access depends on. Empty if it depends on nothing.
    pub conditions: BTreeSet<String>,
    /// The short form of `reasons`: the names of the policies that allow the calls.
    pub policies: BTreeSet<String>,
    /// The short form of `conditions`: a statement is represented by its open keys.
    pub(super) depends_on: BTreeSet<String>,
}

impl Route {
    /// True if a KMS grant is among its reasons.
    pub fn has_kms_grant(&self) -> bool {
        self.reasons.iter().any(|reason| reason.starts_with("grant "))
    }

    pub(super) fn depending_on(condition: &str) -> Self {
        let mut route = Self::default();
        route.add_condition(condition.to_owned());
        route
    }

    pub(super) fn add_condition(&mut self, condition: String) {
        self.depends_on.insert(condition.clone());
        self.conditions.insert(condition);
    }

    /// Merges alternatives. One without conditions makes those of the others irrelevant.
    pub(super) fn any(routes: impl Iterator<Item = Self>) -> Option<Self> {
        routes.reduce(|mut merged, route| {
            if merged.conditions.is_empty() || route.conditions.is_empty() {
                merged.conditions.clear();
                merged.depends_on.clear();
            } else {
                merged.conditions.extend(route.conditions);
                merged.depends_on.extend(route.depends_on);
            }
            merged.actions.extend(route.actions);
            merged.reasons.extend(route.reasons);
            merged.policies.extend(route.policies);
            merged
        })
    }
}

impl Target {
    /// Returns `None` if no request of the caller returns the value.
    pub(super) fn route(&self, actor: &Actor) -> Option<Route> {
        let mut route = Route::any(self.calls.iter().filter_map(|check| check.route(actor)))?;
        if self.needs_key {
            let exceptions = self.key_exceptions.keys().map(|condition| Route::depending_on(condition));
            let keys = self.keys.iter().filter_map(|check| check.route(actor));
            let key = Route::any(keys.chain(exceptions))?;
            route.reasons.extend(key.reasons);
            route.conditions.extend(key.conditions);
            route.depends_on.extend(key.depends_on);
        }
        Some(route)
    }
}

impl Check {
    /// Returns `None` if no request of the caller passes.
    pub(super) fn route(&self, actor: &Actor) -> Option<Route> {
        if self.is_unparsable || (self.is_private && actor.account != self.arn.account()) {
            return None;
        }

        let granted = actor.grantees().into_iter().filter_map(|grantee| {
            let grant = self.grants.get(grantee)?;
            let mut route = self.evaluate(actor, Some(grantee))?;
            route.reasons.insert(format!("grant {}", grant.id));
            if grant.is_conditional {
                route.add_condition(format!("the request meets the constraints of grant {}", grant.id));
            }
            Some(route)
        });
        let mut route = Route::any(self.evaluate(actor, None).into_iter().chain(granted))?;
        for condition in self.condition.iter().chain(&actor.condition) {
            route.add_condition(condition.clone());
        }
        Some(route)
    }

    /// The Denies that can apply to its action on `resource`.
    pub(super) fn denies<'a>(&'a self, actor: &'a Actor, resource: &ResourceArn) -> Vec<Influence<'a>> {
        self.denies_of(self.action, actor, resource)
    }

    /// As [`Self::denies`], for another action.
    pub(super) fn denies_of<'a>(
        &'a self,
        action: &str,
        actor: &'a Actor,
        resource: &ResourceArn,
    ) -> Vec<Influence<'a>> {
        let mut statements = self.ask(action, actor, resource, policy::influences);
        statements.retain(|statement| statement.effect == Effect::Deny);
        statements
    }

    /// See [`policy::is_read_denied`].
    pub(super) fn is_read_denied(&self, actor: &Actor) -> bool {
        self.ask(self.action, actor, &self.arn, policy::is_read_denied)
    }

    /// Asks about Denies. [`Self::bypass`] is computed from them, so here it is unknown.
    fn ask<'a, T>(
        &'a self,
        action: &str,
        actor: &'a Actor,
        resource: &ResourceArn,
        question: impl FnOnce(&Request<'_>, &Policies<'a>) -> T,
    ) -> T {
        let policies = self.policies(actor, None);
        let bypass = Bypass::Depends(BTreeSet::new()).into();
        let keys = KnownKeys { check: self, actor, policies, matters: RefCell::default(), bypass };
        let request = Request {
            principal: &actor.principal(),
            action,
            resource: resource.as_str(),
            resource_account: self.arn.account(),
            keys: &keys,
        };
        question(&request, &policies)
    }

    /// The policy of one of [`Self::denies`], and what the Deny depends on.
    pub(super) fn denial(&self, actor: &Actor, deny: &Influence<'_>) -> Route {
        let mut route = Route::default();
        route.policies.extend(self.source(actor, deny));
        for key in &deny.open_keys {
            route.add_condition((*key).to_owned());
        }
        route
    }

    fn evaluate(&self, actor: &Actor, grantee: Option<&str>) -> Option<Route> {
        let action = match actor.kind {
            CallerKind::WebIdentity if self.is_trust() => "sts:AssumeRoleWithWebIdentity",
            CallerKind::WebIdentity => return None,
            _ => self.action,
        };
        let mut principal = actor.principal();
        if self.is_trust() && !actor.has_account() {
            principal.account = "";
        }
        let resource_account = self.arn.account();
        let policies = self.policies(actor, grantee);
        let keys = KnownKeys { check: self, actor, policies, matters: RefCell::default(), bypass: OnceCell::new() };
        let request =
            Request { principal: &principal, action, resource: self.arn.as_str(), resource_account, keys: &keys };
        let possible = policy::possible(&request, &policies)?;

        let mut route = Route { actions: BTreeSet::from([action]), ..Route::default() };
        if actor.kind == CallerKind::Root && !actor.is_outsider {
            route.reasons.insert("root of the account".to_owned());
        }
        for statement in &possible.statements {
            let Some(policy) = self.source(actor, statement) else { continue };
            let source = format!("{policy} #{}", statement.position.statement + 1);
            if !possible.is_certain && !statement.open_keys.is_empty() {
                route.conditions.insert(format!("{source} {}", self.dependency(statement)));
                route.depends_on.extend(statement.open_keys.iter().map(|key| (*key).to_owned()));
            }
            if statement.effect == Effect::Allow {
                route.reasons.insert(source);
                // A boundary only limits.
                if statement.position.layer != Layer::Boundary {
                    route.policies.insert(policy);
                }
            }
        }
        if let Some(Bypass::Depends(causes)) = keys.bypass.get()
            && route.depends_on.remove(BYPASSES_DENY)
        {
            route.depends_on.extend(causes.iter().cloned());
            let causes = Vec::from_iter(causes.iter().map(String::as_str)).join(", ");
            route.conditions.insert(format!("no Deny on the parameter applies, which depends on {causes}"));
        }
        if !possible.is_certain && route.conditions.is_empty() {
            route.add_condition("the policies are too complex to evaluate without a request".to_owned());
        }

        if let Some(other) = &self.unless_denied {
            let request = Request { resource: other.as_str(), ..request };
            if policy::is_always_denied(&request, &policies) {
                return None;
            }
            if matches!(policy::decide(&request, &policies), Decision::Denied(Denial::Explicit(_))) {
                route.add_condition(format!("no Deny on {other} applies to the request"));
            }
        }
        Some(route)
    }

    fn policies<'a>(&'a self, actor: &'a Actor, grantee: Option<&'a str>) -> Policies<'a> {
        Policies {
            identity: &actor.rights.policies,
            boundary: actor.rights.boundary.as_deref(),
            session: Some(ALLOW_ALL.policies.as_slice()),
            resource: self.policy.as_ref(),
            shared: self.shared.as_ref().filter(|_| actor.account != self.arn.account()),
            grantee,
            ..Policies::default()
        }
    }

    fn is_trust(&self) -> bool {
        self.action == "sts:AssumeRole"
    }

    /// Names the policy of a statement. `None` for that of [`ALLOW_ALL`].
    fn source(&self, actor: &Actor, statement: &Influence<'_>) -> Option<String> {
        let position = statement.position;
        Some(match position.layer {
            Layer::Identity => actor.rights.policy_names.get(position.policy)?.clone(),
            Layer::Boundary => format!("boundary {}", actor.rights.boundary_name),
            _ if self.is_trust() => "trust policy".to_owned(),
            _ if position.policy > 0 || self.policy.is_none() => format!("share of {}", self.arn.resource()),
            _ => format!("policy of {}", self.arn.resource()),
        })
    }

    /// Says what a statement depends on. Only IAM's documents are quoted, because the reviewer may not be allowed to read others.
    fn dependency(&self, statement: &Influence<'_>) -> String {
        let verb = if statement.effect == Effect::Allow { "allows" } else { "denies" };
        let keys = statement.open_keys.iter().copied().collect::<Vec<_>>().join(", ");
        let summary = format!("{verb} depending on {keys}");
        if statement.position.layer == Layer::Resource && !self.is_trust() {
            return summary;
        }

        let range = statement.policy.positions().swap_remove(statement.position.statement);
        let json: serde_json::Value = serde_json::from_str(&statement.policy.text()[range]).unwrap_or_default();
        match json.get("Condition") {
            Some(condition) => format!("{summary}: {condition}"),
            None => summary,
        }
    }
}

/// The condition keys that are the same in every request. All others are withheld.
struct KnownKeys<'a> {
    check: &'a Check,
    actor: &'a Actor,
    policies: Policies<'a>,
    /// Whether the policies distinguish between the values of an open key. Cached, because it takes a search of all of them.
    matters: RefCell<BTreeMap<String, bool>>,
    bypass: OnceCell<Bypass>,
}

impl Keys for KnownKeys<'_> {
    fn get(&self, key: &str) -> Option<Vec<String>> {
        // Each service and provider brings its own set of keys.
        if !self.actor.has_account() {
            return withheld();
        }
        if let Some(name) = crate::authority::resource_tag(&self.check.arn, key) {
            return if self.check.has_any_tags { unknown() } else { tag::values(&self.check.tags, name) };
        }
        if key == BYPASSES_DENY {
            return self.bypass.get_or_init(|| self.check.bypass(self.actor)).values();
        }
        if key == "kms:CallerAccount" && self.check.arn.service() == "kms" {
            return one(&self.actor.account);
        }
        let parties =
            Parties { principal: Some(&self.actor.account), resource: Some(self.check.arn.account()), source: None };
        if let Some(organizations) = &self.check.organizations
            && parties.account(key).is_some()
        {
            return organizations.condition(parties, key);
        }
        self.check.facts.get(&key.to_ascii_lowercase()).cloned().unwrap_or_else(unknown)
    }

    fn replaced(&self, key: &str) -> Option<Vec<String>> {
        if !self.actor.is_open(key) {
            return None;
        }
        let Some(values) = self.actor.open_values(key, self.check.arn.account()) else { return unknown() };
        let mut cache = self.matters.borrow_mut();
        let matters = *cache.entry(key.to_owned()).or_insert_with(|| values.matters(key, &self.policies));
        if matters { unknown() } else { None }
    }
}

/// The values of a key that differs between requests.
fn unknown() -> Option<Vec<String>> {
    if faults::planted(faults::Bug::PlanUnknownAsAbsent) { None } else { withheld() }
}
