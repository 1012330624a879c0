//! Finds the statements of a policy that can never apply, such as a key policy's Deny on the ARN of an alias.
//!
//! AWS accepts such statements, so they are stored, and their authors believe in them. Only actions and resources are examined. In
//! doubt, a statement can apply. No sentence quotes more than the Sid, because a reviewer may not be allowed to read the policy.

use super::json::Json;
use super::known_actions::{ActionPattern, KnownAction};
use super::pattern::Budget;
use super::shape::Shape;
use super::{Effect, Mistake, Policy, PolicyKind};
use crate::ResourceType;
use crate::limits::POLICY_CHECK_STEPS_MAX;
use std::collections::BTreeSet;

/// The actions that can succeed or prevent something on the ARN of an alias. Any other sees that ARN only if the alias does not exist,
/// and then fails either way. DescribeKey is how clients find out that it does not exist.
const ACTIONS_ON_ALIASES: [&str; 4] = ["kms:createalias", "kms:deletealias", "kms:describekey", "kms:updatealias"];

/// Returns one sentence for each statement that can never apply, with its number, its Sid and the cause. `arn` is the resource that has
/// the policy, if it exists yet. If the policy cannot be checked to its end, the last sentence says so. A blank text is no policy.
pub fn ineffective_statements(text: &str, kind: PolicyKind, arn: Option<&str>) -> Vec<String> {
    if text.trim().is_empty() {
        return Vec::new();
    }
    let Ok(policy) = Policy::parse(kind, text) else {
        // This can quote the text, but a review passes only policies that parse.
        let mistake = Mistake::find(kind, text).expect("the text does not parse");
        return vec![format!("The policy was not checked, because it is not valid: {mistake}")];
    };
    let document: Json = serde_json::from_str(text).expect("a policy is JSON");
    let check = Check { holder: Holder::of(kind, arn), budget: Budget::new(POLICY_CHECK_STEPS_MAX) };

    let mut sentences = Vec::new();
    for (index, (statement, json)) in policy.statements.iter().zip(document.items("Statement")).enumerate() {
        let sid = statement.sid.as_ref().map(|sid| format!(" ({sid:?})")).unwrap_or_default();
        let name = format!("Statement {}{sid}", index + 1);
        let outcome = check.statement(json, statement.effect);
        if check.budget.is_used_up() {
            sentences.push(format!("{name} and those after it were not checked: the policy has too many patterns."));
            break;
        }
        if let Err(cause) = outcome {
            sentences.push(format!("{name} can never apply: {cause}."));
        }
    }
    sentences
}

/// Why a statement can never apply. The fields name the type of the policy's resource.
#[derive(Debug, thiserror::Error)]
enum Cause {
    #[error("it has no Action")]
    NoAction,
    #[error("it has no Resource")]
    NoResource,
    #[error("its Action has a space, and matches no action")]
    SpaceInAction,
    #[error("its Action matches no known action")]
    UnknownAction,
    #[error("its Action matches no action that this {0}'s policy decides")]
    OtherAction(&'static str),
    #[error("its NotAction excludes every action that this policy decides")]
    ExcludedActions,
    #[error("its Resource names an alias, but calls are authorized on the ARN of the key")]
    Alias,
    #[error("its Resource does not match this {0}")]
    OtherResource(&'static str),
    #[error("its Resource matches nothing that its actions are authorized on")]
    OtherType,
    #[error("its NotResource excludes every resource that this policy covers")]
    ExcludedResources,
}

/// The resource that has a policy, if the policy is evaluated for this resource alone.
struct Holder<'a> {
    kind: ResourceType,
    noun: &'static str,
    /// The service of its actions.
    service: &'static str,
    /// The six fields of its ARN, if it is known.
    arn: Option<[&'a str; 6]>,
}

impl<'a> Holder<'a> {
    /// Returns `None` for the policy of an identity, and for others that cover several resources, such as that of an event bus.
    fn of(kind: PolicyKind, arn: Option<&'a str>) -> Option<Self> {
        let fields: Option<[&str; 6]> = arn.and_then(|arn| arn.splitn(6, ':').collect::<Vec<_>>().try_into().ok());
        let holder = |kind: ResourceType, noun, service| {
            let arn = fields.filter(|fields| fields[2] == kind.service() && fields[5].starts_with(kind.prefix()));
            Self { kind, noun, service, arn }
        };

        match kind {
            PolicyKind::Identity => None,
            PolicyKind::Key => Some(holder(ResourceType::Key, "key", "kms")),
            PolicyKind::Trust => Some(holder(ResourceType::Role, "role", "sts")),
            PolicyKind::Resource => {
                let secret = holder(ResourceType::Secret, "secret", "secretsmanager");
                let parameter = holder(ResourceType::Parameter, "parameter", "ssm");
                [secret, parameter].into_iter().find(|holder| holder.arn.is_some())
            }
        }
    }

    /// True if its policy is evaluated for the action, or may be on AWS.
    fn decides(&self, action: &KnownAction) -> bool {
        action.service() == self.service && (action.types.is_empty() || action.types.contains(&self.kind))
    }

    /// The ARNs for which its policy is evaluated. The replicas of a secret have its policy, in other Regions.
    fn arns(&self) -> Shape {
        match self.arn {
            None => arns_of_type(self.kind),
            Some(fields) if self.kind == ResourceType::Secret => {
                Shape::default().text(&fields[..3].join(":")).text(":").field().text(":").text(&fields[4..].join(":"))
            }
            Some(fields) => Shape::default().text(&fields.join(":")),
        }
    }

    /// True if a pattern without variables matches all of [`Self::arns`].
    fn is_covered_by(&self, pattern: &str, budget: &Budget) -> bool {
        let Some(own) = self.arn else { return false };
        let matches = |fields: [&str; 6]| Shape::default().text(&fields.join(":")).overlaps(pattern, budget);

        // Only a wildcard matches this Region.
        let mut replica = own;
        replica[3] = "*";
        matches(own) && (self.kind != ResourceType::Secret || matches(replica))
    }
}

/// The check of one policy.
struct Check<'a> {
    holder: Option<Holder<'a>>,
    budget: Budget,
}

/// The actions to which a statement applies.
struct Actions {
    known: Vec<&'static KnownAction>,
    /// True if it may also apply to services that Lockstep does not have.
    has_others: bool,
}

impl Check<'_> {
    fn statement(&self, statement: &Json, effect: Effect) -> Result<(), Cause> {
        let actions = self.actions(&Items::of(statement, "Action").ok_or(Cause::NoAction)?)?;

        // A trust policy has no Resource, and always applies to its role.
        if self.holder.as_ref().is_some_and(|holder| holder.kind == ResourceType::Role) {
            return Ok(());
        }

        let resources = Items::of(statement, "Resource").ok_or(Cause::NoResource)?;
        // A Deny applies whenever the value of one of its variables is unknown.
        if effect == Effect::Deny && resources.texts.iter().any(|text| text.contains("${")) {
            return Ok(());
        }
        if resources.is_negated {
            self.not_resource(&resources.texts)
        } else {
            self.resource(&resources.texts, effect, &actions)
        }
    }

    fn actions(&self, items: &Items<'_>) -> Result<Actions, Cause> {
        let patterns: Vec<_> = items.texts.iter().copied().map(ActionPattern::new).collect();
        let is_named = |action: &KnownAction| patterns.iter().any(|item| action.is_matched_by(item, &self.budget));
        let mut known: Vec<_> =
            KnownAction::all().iter().filter(|action| is_named(action) != items.is_negated).collect();
        let has_others = if items.is_negated {
            !patterns.iter().any(ActionPattern::is_everything)
        } else {
            patterns.iter().any(ActionPattern::may_match_other_services)
        };

        if known.is_empty() && !has_others {
            return Err(if items.is_negated {
                Cause::ExcludedActions
            } else if patterns.iter().any(ActionPattern::has_space) {
                Cause::SpaceInAction
            } else {
                Cause::UnknownAction
            });
        }

        let Some(holder) = &self.holder else { return Ok(Actions { known, has_others }) };
        known.retain(|action| holder.decides(action));
        if known.is_empty() {
            return Err(if items.is_negated { Cause::ExcludedActions } else { Cause::OtherAction(holder.noun) });
        }
        Ok(Actions { known, has_others: false })
    }

    fn resource(&self, texts: &[&str], effect: Effect, actions: &Actions) -> Result<(), Cause> {
        let patterns: Vec<String> = texts.iter().map(|text| widened(text, effect)).collect();
        let is_named = |arns: &Shape| patterns.iter().any(|pattern| arns.overlaps(pattern, &self.budget));

        let cause = match &self.holder {
            Some(holder) if is_named(&holder.arns()) => return Ok(()),
            Some(holder) => Cause::OtherResource(holder.noun),
            None if actions.arns().iter().any(is_named) => return Ok(()),
            None => Cause::OtherType,
        };

        let uses_keys = actions.known.iter().any(|action| action.types.contains(&ResourceType::Key));
        let names_alias = texts.iter().any(|text| text.contains(":kms:") && text.contains(":alias/"));
        Err(if uses_keys && names_alias { Cause::Alias } else { cause })
    }

    fn not_resource(&self, texts: &[&str]) -> Result<(), Cause> {
        let covers_holder = |text: &str| {
            !text.contains("${") && self.holder.as_ref().is_some_and(|holder| holder.is_covered_by(text, &self.budget))
        };
        if texts.iter().any(|text| *text == "*" || covers_holder(text)) {
            return Err(Cause::ExcludedResources);
        }
        Ok(())
    }
}

impl Actions {
    /// The ARNs on which they can be authorized.
    fn arns(&self) -> Vec<Shape> {
        let anything = || vec![Shape::default().rest()];
        if self.has_others || self.known.iter().any(|action| action.types.is_empty()) {
            return anything();
        }

        let mut types = BTreeSet::new();
        for action in &self.known {
            let counts = |kind: &&ResourceType| {
                **kind != ResourceType::Alias || ACTIONS_ON_ALIASES.contains(&action.name.as_str())
            };
            types.extend(action.types.iter().filter(counts).map(|kind| (action.service(), *kind)));
        }

        let mut arns = Vec::new();
        for (service, kind) in types {
            match (service, kind) {
                // These stand in for the resource of an action that has none. Other services have many such ARNs.
                ("secretsmanager" | "ssm", ResourceType::All) => {
                    arns.extend(["*", "secret:*"].map(|name| arn_start(service).text(name)));
                }
                (_, ResourceType::All) => return anything(),
                _ => arns.push(arns_of_type(kind)),
            }
        }
        arns
    }
}

/// The strings of Action or Resource, or of its negation.
struct Items<'a> {
    is_negated: bool,
    texts: Vec<&'a str>,
}

impl<'a> Items<'a> {
    /// Returns `None` if the statement has neither the element `name` nor its negation.
    fn of(statement: &'a Json, name: &str) -> Option<Self> {
        let negated = statement.items(&format!("Not{name}"));
        let is_negated = !negated.is_empty();
        let items = if is_negated { negated } else { statement.items(name) };

        let texts: Vec<&str> = items
            .iter()
            .filter_map(|item| if let Json::Text(text) = item { Some(text.as_str()) } else { None })
            .collect();
        (!texts.is_empty()).then_some(Self { is_negated, texts })
    }
}

/// A pattern without variables that matches at least what an item of Resource can match.
fn widened(text: &str, effect: Effect) -> String {
    if let Some((before_variable, _)) = text.split_once("${") {
        return format!("{before_variable}*");
    }

    // In a Deny, the missing fields of an ARN match everything.
    let is_short = text.splitn(6, ':').nth(5).is_none_or(str::is_empty);
    if effect == Effect::Deny && is_short { format!("{text}*") } else { text.to_owned() }
}

fn arns_of_type(kind: ResourceType) -> Shape {
    let start = arn_start(kind.service()).text(kind.prefix());
    // These names have no colon. Otherwise `arn:aws:kms:*:*:alias/app` would match a key with the id `a:b:alias/app`.
    match kind {
        ResourceType::Key | ResourceType::Parameter | ResourceType::Secret => start.field(),
        _ => start.rest(),
    }
}

/// The first five fields of a service's ARNs, each with its colon.
fn arn_start(service: &str) -> Shape {
    Shape::default().text("arn:").field().text(":").text(service).text(":").field().text(":").field().text(":")
}
