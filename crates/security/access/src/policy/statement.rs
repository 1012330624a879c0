//! Statements of a policy.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements.html>

use super::condition::Condition;
use super::document::PolicyKind;
use super::element::{Element, texts};
use super::json::Json;
use super::malformed::Malformed;
use super::pattern::Pattern;
use super::principal::{NamedAs, PrincipalElement};
use super::request::Context;
use super::{action, resource};

/// The actions that repair a key policy, in lower case. Up to release 0.3.0 a Deny on a short ARN had no effect, and so passed the
/// lockout check. If it applied to these, an upgrade could lock its owner out of a key.
const REPAIR_ACTIONS: [&str; 2] = ["kms:getkeypolicy", "kms:putkeypolicy"];

/// The effect of a statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// Allows the request.
    Allow,
    /// Denies the request, even if other statements allow it.
    Deny,
}

/// The first element of a statement that a request does not match.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mismatch<'p> {
    /// Action or NotAction.
    Action,
    /// Resource or NotResource.
    Resource,
    /// Principal or NotPrincipal.
    Principal,
    /// A condition.
    Condition {
        /// As the policy writes it, such as `StringEquals`.
        operator: &'p str,
        /// The condition key, in AWS's spelling.
        key: &'p str,
    },
}

/// A statement.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Statement {
    pub(super) sid: Option<String>,
    pub(super) effect: Effect,
    principal: Option<PrincipalElement>,
    actions: Element,
    /// `None` in a role's trust policy, which always applies to the role.
    resources: Option<Element>,
    /// In a key policy with a short ARN: the resources as written, which decide [`REPAIR_ACTIONS`].
    written_resources: Option<Element>,
    pub(super) conditions: Vec<Condition>,
}

impl Statement {
    pub(super) fn parse(json: Json, kind: PolicyKind, variables: bool) -> Result<Self, Malformed> {
        let Json::Object(members) = json else {
            return Err(Malformed::Syntax("Statement is not an object".to_owned()));
        };

        let mut sid = None;
        let mut effect = None;
        let mut principal = None;
        let mut actions = None;
        let mut resources: Option<Element> = None;
        let mut conditions = Vec::new();
        for (name, json) in members {
            let negated = name.starts_with("Not");
            let is_duplicate = match name.as_str() {
                "Sid" => sid.replace(parse_sid(json, kind)?).is_some(),
                "Effect" => effect.replace(parse_effect(&json)?).is_some(),
                "Principal" | "NotPrincipal" if kind == PolicyKind::Identity => {
                    return Err(Malformed::PrincipalProhibited);
                }
                "Principal" | "NotPrincipal" => principal.replace(PrincipalElement::parse(negated, json)?).is_some(),
                "Action" | "NotAction" => {
                    actions.replace(element(&name, json, Malformed::NoActions, action::parse)?).is_some()
                }
                "Resource" | "NotResource" if kind == PolicyKind::Trust => return Err(Malformed::ResourceProhibited),
                "Resource" | "NotResource" => {
                    let parse = |text: &str| resource::parse(text, variables);
                    resources.replace(element(&name, json, Malformed::NoResources, parse)?).is_some()
                }
                "Condition" => {
                    conditions = Condition::parse_all(json, kind, variables)?;
                    false
                }
                _ => return Err(Malformed::Syntax(format!("Statement has no element {name:?}"))),
            };
            // The JSON parser rejects repeated members, so this is a pair such as Action and NotAction.
            if is_duplicate {
                return Err(Malformed::Syntax(format!("{name} stands beside its opposite")));
            }
        }

        if kind != PolicyKind::Identity && principal.is_none() {
            return Err(Malformed::NoPrincipal);
        }

        // A stored key policy can have a statement without Action or without Resource, which has no effect. It must parse, or its
        // key would be locked. `check_complete` rejects it in a new policy.
        if kind == PolicyKind::Key {
            let nothing = || Element { negated: false, patterns: Vec::new() };
            actions.get_or_insert_with(nothing);
            resources.get_or_insert_with(nothing);
        }

        // The missing fields of a short ARN match everything only where a match takes access away: in the Resource of a Deny, and in
        // the NotResource of an Allow. The ARN as it was written stays, because its `*` can match colons.
        let effect = effect.ok_or_else(|| Malformed::Syntax("Statement has no Effect".to_owned()))?;
        let mut written_resources = None;
        if let Some(element) = resources.as_mut().filter(|element| (effect == Effect::Deny) != element.negated) {
            let completed: Vec<_> = element.patterns.iter().filter_map(resource::completed).collect();
            if kind == PolicyKind::Key && !completed.is_empty() {
                written_resources = Some(element.clone());
            }
            element.patterns.extend(completed);
        }

        Ok(Self {
            sid: sid.filter(|sid| !sid.is_empty()),
            effect,
            principal,
            actions: actions.ok_or(Malformed::NoActions)?,
            resources: match (resources, kind) {
                (None, PolicyKind::Trust) => None,
                (None, _) => return Err(Malformed::NoResources),
                (resources, _) => resources,
            },
            written_resources,
            conditions,
        })
    }

    /// See [`Policy::check_complete`](super::Policy::check_complete). Empty lists do not parse, so an empty element is a missing one.
    pub(super) fn check_complete(&self) -> Result<(), Malformed> {
        if self.actions.patterns.is_empty() {
            return Err(Malformed::NoActions);
        }
        if self.resources.as_ref().is_some_and(|resources| resources.patterns.is_empty()) {
            return Err(Malformed::NoResources);
        }
        Ok(())
    }

    pub(super) fn users_and_roles(&self) -> impl Iterator<Item = &str> {
        self.principal.iter().flat_map(PrincipalElement::users_and_roles)
    }

    /// True if it allows actions of a service. See [`Policy::grants_service`](super::Policy::grants_service).
    pub(super) fn grants_service(&self, service: &str) -> bool {
        let Element { negated, patterns } = &self.actions;
        let prefix = format!("{}:", service.to_ascii_lowercase());
        // A NotAction excludes the service only if it names all its actions.
        let names_service = |action: &Pattern| {
            let is_named = if *negated { action.is_prefix(&prefix) } else { action.starts_with(&prefix) };
            is_named || action.is_everything()
        };
        self.effect == Effect::Allow && patterns.iter().any(names_service) != *negated
    }

    /// See [`Policy::principals`](super::Policy::principals).
    pub(super) fn principals(&self) -> impl Iterator<Item = &str> {
        self.principal.iter().flat_map(PrincipalElement::names)
    }

    /// The prefixes of the resources on which it can allow the action of `context`. Empty if it never allows the action.
    pub(super) fn allowed_prefixes(&self, context: &Context<'_>) -> Vec<&str> {
        // An unknown match counts, as it does in a Deny.
        let has_action = self.actions.holds(Effect::Deny, |pattern| pattern.matches(&context.action, context));
        match &self.resources {
            _ if self.effect == Effect::Deny || !has_action => Vec::new(),
            Some(Element { negated: false, patterns }) => patterns.iter().map(Pattern::fixed_prefix).collect(),
            _ => vec![""],
        }
    }

    pub(super) fn has_not_resource(&self) -> bool {
        self.resources.as_ref().is_some_and(|resources| resources.negated)
    }

    /// The condition keys that its resources and conditions refer to.
    pub(super) fn context_keys(&self) -> impl Iterator<Item = &str> {
        let resources = self.resources.iter().flat_map(|resources| &resources.patterns);
        resources.flat_map(Pattern::variables).chain(self.conditions.iter().flat_map(Condition::context_keys))
    }

    /// The identity providers to whose users it allows something.
    pub(super) fn trusted_providers(&self) -> impl Iterator<Item = &str> {
        let principal = self.principal.iter().filter(|_| self.effect == Effect::Allow);
        principal.flat_map(PrincipalElement::providers)
    }

    /// The services in its Principal or NotPrincipal.
    pub(super) fn services(&self) -> impl Iterator<Item = &str> {
        self.principal.iter().flat_map(PrincipalElement::services)
    }

    /// True if its Action or NotAction names actions of other services than STS. `*` names none.
    pub(super) fn names_actions_outside_sts(&self) -> bool {
        self.actions.patterns.iter().any(|action| !action.is_everything() && !action.starts_with("sts:"))
    }

    /// True if it allows something to everybody, without a condition for which `selects` returns true.
    pub(super) fn is_public(&self, selects: impl Fn(&Condition) -> bool) -> bool {
        let everybody = self.principal.as_ref().is_some_and(PrincipalElement::names_everybody);
        self.effect == Effect::Allow && everybody && !self.conditions.iter().any(selects)
    }

    /// Returns how the statement names the principal if it applies, or the first mismatch. A statement of an identity-based
    /// policy always applies to the identity itself.
    pub(super) fn applies(&self, context: &Context<'_>) -> Result<NamedAs, Mismatch<'_>> {
        let effect = self.effect;
        if !self.actions.holds(effect, |pattern| pattern.matches(&context.action, context)) {
            return Err(Mismatch::Action);
        }

        let written = self.written_resources.as_ref().filter(|_| REPAIR_ACTIONS.contains(&context.action.as_str()));
        if let Some(resources) = written.or(self.resources.as_ref()) {
            let resource = context.resource(effect, resources.negated);
            context.saw_withheld.set(false);
            let holds = resources.holds(effect, |pattern| pattern.matches(resource, context));

            // A withheld variable can have any value, so a Deny that uses one applies, and NotResource may exclude anything.
            let applies = match (context.saw_withheld.get(), context.withheld_favours) {
                (false, _) => holds,
                (true, Effect::Deny) => effect == Effect::Deny || (holds && !resources.negated),
                (true, Effect::Allow) => resources.holds_at_best(effect, resource, context),
            };
            if !applies {
                return Err(Mismatch::Resource);
            }
        }

        let named_as = match &self.principal {
            None => NamedAs::Itself,
            Some(element) => element.named_as(context, effect).ok_or(Mismatch::Principal)?,
        };
        match self.conditions.iter().find(|condition| !condition.holds(effect, context)) {
            None => Ok(named_as),
            Some(failed) => Err(Mismatch::Condition { operator: &failed.name, key: &failed.key }),
        }
    }
}

fn parse_sid(json: Json, kind: PolicyKind) -> Result<String, Malformed> {
    let Json::Text(sid) = json else { return Err(Malformed::Syntax("Sid is not a text".to_owned())) };
    let of_iam = matches!(kind, PolicyKind::Identity | PolicyKind::Trust);
    if of_iam && !sid.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return Err(Malformed::Sid);
    }
    Ok(sid)
}

fn parse_effect(json: &Json) -> Result<Effect, Malformed> {
    match json {
        Json::Text(text) if text == "Allow" => Ok(Effect::Allow),
        Json::Text(text) if text == "Deny" => Ok(Effect::Deny),
        _ => Err(Malformed::Syntax("Effect is neither Allow nor Deny".to_owned())),
    }
}

/// Parses Action, Resource or their negations. `empty` is the error for an empty list.
fn element(
    name: &str,
    json: Json,
    empty: Malformed,
    parse: impl Fn(&str) -> Result<Pattern, Malformed>,
) -> Result<Element, Malformed> {
    let texts =
        texts(json).ok_or_else(|| Malformed::Syntax(format!("{name} is neither a text nor a list of texts")))?;
    if texts.is_empty() {
        return Err(empty);
    }
    let patterns = texts.iter().map(|text| parse(text)).collect::<Result<_, _>>()?;
    Ok(Element { negated: name.starts_with("Not"), patterns })
}
