//! Conditions: an operator with a key and its values.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-logic-multiple-context-keys-or-values.html>

use super::document::PolicyKind;
use super::json::Json;
use super::keys;
use super::malformed::Malformed;
use super::operator::{Comparison, Operator, Set, TypedValue};
use super::pattern::{MatchResult, Pattern, Syntax};
use super::request::Context;
use super::statement::Effect;
use super::unknown::Unknown;
use state_machine::AccountId;

/// A condition.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Condition {
    /// As the policy writes it.
    pub(super) name: String,
    pub(super) operator: Operator,
    /// In AWS's spelling.
    pub(super) key: String,
    values: Values,
    /// True if it compares [`PARAMETER_POLICIES`] with `true` or `false`.
    tests_presence: bool,
}

/// AWS's guide compares this key with `true`, although its value is the JSON of a parameter's policies. Both forms work here.
///
/// <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-policy-conditions.html>
const PARAMETER_POLICIES: &str = "ssm:Policies";

/// The values of a policy, ready to compare.
#[derive(Debug, Clone, PartialEq)]
enum Values {
    Texts(Vec<Pattern>),
    Arns(Vec<ArnPattern>),
    Typed(Vec<TypedValue>),
}

#[derive(Debug, Clone, PartialEq)]
enum ArnPattern {
    /// `*`, or one variable.
    Whole(Pattern),
    /// Each part is compared with its own. No wildcard crosses a colon.
    Parts(Vec<Pattern>),
}

const ARN_PARTS: usize = 6;
const ACCOUNT_PART: usize = 4;

impl Condition {
    /// Reads the member Condition of a statement in a policy of this kind.
    pub(super) fn parse_all(json: Json, kind: PolicyKind, variables: bool) -> Result<Vec<Self>, Malformed> {
        let mut conditions = Vec::new();
        for (name, json) in members(json)? {
            let operator = Operator::parse(&name).ok_or_else(|| match kind {
                PolicyKind::Trust => Malformed::ConditionType(name.clone()),
                _ => Malformed::Syntax(format!("Condition has no operator {name:?}")),
            })?;
            for (key, json) in members(json)? {
                if !key.contains(':') {
                    return Err(Malformed::NoVendor);
                }
                let mismatch = || Malformed::Syntax(format!("{name} cannot compare {key} with this value"));
                let texts = scalars(json).ok_or_else(mismatch)?;
                let values = Values::parse(operator.comparison, &texts, variables).ok_or_else(mismatch)?;

                let key = keys::spelling(&key).into_owned();
                let is_truth = |text: &String| text.eq_ignore_ascii_case("true") || text.eq_ignore_ascii_case("false");
                let tests_presence = key == PARAMETER_POLICIES && texts.iter().all(is_truth);
                conditions.push(Self { name: name.clone(), operator, key, values, tests_presence });
            }
        }
        Ok(conditions)
    }

    /// Evaluates the condition in a statement with this effect. If it cannot be evaluated, it fails closed: it holds in a Deny, and
    /// does not hold in an Allow.
    pub(super) fn holds(&self, effect: Effect, context: &Context<'_>) -> bool {
        // A withheld value is one that is not known. `compare` sets the flag if it meets one, in the key itself or in a
        // variable of the values.
        context.saw_withheld.set(false);
        let holds = self.compare(effect, context);
        if context.saw_withheld.get() { effect == context.withheld_favours } else { holds }
    }

    fn compare(&self, effect: Effect, context: &Context<'_>) -> bool {
        if context.budget.is_used_up() {
            return effect == Effect::Deny;
        }

        let values = context.key(&self.key);
        if self.operator.comparison == Comparison::Null {
            return self.values.contains(&TypedValue::Bool(values.is_none()));
        }
        let Some(mut values) = values else { return self.operator.holds_without_key(effect) };
        // The policy simulator can give the key the value `false`.
        if self.tests_presence && values != ["false"] {
            values = vec!["true".to_owned()];
        }

        let bytes: usize = values.iter().map(String::len).sum();
        if !context.budget.take(bytes + values.len() * self.values.len()) {
            return effect == Effect::Deny;
        }

        let holds = |value: &String| self.matches(value, context).holds(self.operator.negated, effect);
        // AWS's documentation treats one empty text as no value. Here, the stricter interpretation applies.
        let empty = matches!(&values[..], [value] if value.is_empty());
        match (self.operator.set, effect) {
            (Some(Set::All), Effect::Deny) if empty => true,
            (Some(Set::Any), Effect::Allow) if empty => false,
            // AWS does not define several values without a set operator. An Allow needs all to match, a Deny one.
            (Some(Set::All), _) | (None, Effect::Allow) => values.iter().all(holds),
            (Some(Set::Any), _) | (None, Effect::Deny) => values.iter().any(holds),
        }
    }

    fn matches(&self, value: &str, context: &Context<'_>) -> MatchResult {
        match &self.values {
            Values::Texts(patterns) if self.operator.comparison == Comparison::TextIgnoringCase => {
                MatchResult::any(patterns.iter().map(|pattern| pattern.equals_ignoring_case(value, context)))
            }
            Values::Texts(patterns) => MatchResult::any(patterns.iter().map(|pattern| pattern.matches(value, context))),
            Values::Arns(patterns) => {
                let parts: Vec<_> = value.splitn(ARN_PARTS, ':').collect();
                if parts.len() < ARN_PARTS {
                    return MatchResult::Unknown;
                }
                MatchResult::any(patterns.iter().map(|pattern| pattern.matches(value, &parts, context)))
            }
            Values::Typed(operands) => match TypedValue::parse(self.operator.comparison, value) {
                None => MatchResult::Unknown,
                Some(value) if operands.iter().any(|operand| value.meets(self.operator.comparison, operand)) => {
                    MatchResult::Yes
                }
                Some(_) => MatchResult::No,
            },
        }
    }
}

impl Condition {
    /// The condition keys that it refers to: its own, and those of variables in its values.
    pub(super) fn context_keys(&self) -> impl Iterator<Item = &str> {
        let variables = self.values.patterns().into_iter().flat_map(Pattern::variables);
        std::iter::once(self.key.as_str()).chain(variables)
    }

    /// True if it has the same result for all these values of its key. False in doubt.
    pub(super) fn is_uniform(&self, values: Unknown<'_>) -> bool {
        match &self.values {
            Values::Texts(_) if self.operator.comparison == Comparison::TextIgnoringCase => false,
            Values::Texts(patterns) => patterns.iter().all(|pattern| values.is_uniform(pattern)),
            Values::Arns(arns) => arns.iter().all(|arn| values.is_uniform_arn(arn.patterns())),
            Values::Typed(_) => false,
        }
    }

    /// True if it holds only for requests with one of a few values that the policy names.
    pub(super) fn is_selective(&self) -> bool {
        let Operator { set, negated, if_exists, .. } = self.operator;
        // ForAllValues also holds without a value.
        !negated && !if_exists && set != Some(Set::All) && self.values.match_few_values()
    }
}

impl Condition {
    /// The accounts of which a request must have one, if every value plainly is an account or an ARN in one.
    pub(super) fn required_accounts(&self) -> Option<Vec<String>> {
        let Operator { set, negated, if_exists, .. } = self.operator;
        if negated || if_exists || set == Some(Set::All) {
            return None;
        }

        let account = |text: &str| text.parse::<AccountId>().is_ok().then(|| text.to_owned());
        let whole = |pattern: &Pattern| account(pattern.fixed_prefix()).filter(|_| pattern.is_fixed());
        // In a string, a wildcard matches colons too. So the account must come before the first one.
        let in_string = |pattern: &Pattern| {
            let parts: Vec<&str> = pattern.fixed_prefix().splitn(ARN_PARTS, ':').collect();
            if parts.len() == ARN_PARTS { account(parts[ACCOUNT_PART]) } else { whole(pattern) }
        };
        match &self.values {
            Values::Texts(patterns) => patterns.iter().map(in_string).collect(),
            Values::Arns(arns) => arns.iter().map(|arn| whole(arn.patterns().get(ACCOUNT_PART)?)).collect(),
            Values::Typed(_) => None,
        }
    }

    /// True if it restricts `key` to certain strings. A string with wildcards only does not restrict it.
    pub(super) fn limits(&self, key: &str) -> bool {
        let Operator { set, negated, if_exists, .. } = self.operator;
        let Values::Texts(patterns) = &self.values else { return false };
        let is_strict = !negated && !if_exists && set != Some(Set::All);
        is_strict && self.key.eq_ignore_ascii_case(key) && !patterns.iter().any(Pattern::has_only_wildcards)
    }
}

impl Values {
    /// True if they match few values: no wildcards and no variables. The ARNs of one account count as few.
    fn match_few_values(&self) -> bool {
        match self {
            Self::Texts(patterns) => patterns.iter().all(Pattern::is_fixed),
            Self::Arns(patterns) => patterns.iter().all(ArnPattern::is_of_one_account),
            Self::Typed(_) => false,
        }
    }

    fn parse(comparison: Comparison, texts: &[String], variables: bool) -> Option<Self> {
        let syntax = Syntax { wildcards: matches!(comparison, Comparison::TextLike | Comparison::Arn), variables };
        Some(match comparison {
            Comparison::Text | Comparison::TextIgnoringCase | Comparison::TextLike => {
                Self::Texts(texts.iter().map(|text| Pattern::parse(text, syntax)).collect::<Option<_>>()?)
            }
            Comparison::Arn => {
                Self::Arns(texts.iter().map(|text| ArnPattern::parse(text, syntax)).collect::<Option<_>>()?)
            }
            _ => Self::Typed(texts.iter().map(|text| TypedValue::parse(comparison, text)).collect::<Option<_>>()?),
        })
    }

    /// The patterns in the values. An ARN has several.
    fn patterns(&self) -> Vec<&Pattern> {
        match self {
            Self::Texts(patterns) => patterns.iter().collect(),
            Self::Arns(arns) => arns.iter().flat_map(ArnPattern::patterns).collect(),
            Self::Typed(_) => Vec::new(),
        }
    }

    fn len(&self) -> usize {
        match self {
            Self::Texts(patterns) => patterns.len(),
            Self::Arns(patterns) => patterns.len(),
            Self::Typed(operands) => operands.len(),
        }
    }

    fn contains(&self, operand: &TypedValue) -> bool {
        matches!(self, Self::Typed(operands) if operands.contains(operand))
    }
}

impl ArnPattern {
    fn patterns(&self) -> &[Pattern] {
        match self {
            Self::Whole(pattern) => std::slice::from_ref(pattern),
            Self::Parts(parts) => parts,
        }
    }

    /// True if it matches only one ARN, or only ARNs of one account.
    fn is_of_one_account(&self) -> bool {
        let Self::Parts(parts) = self else { return false };
        let names_account = parts.get(ACCOUNT_PART).is_some_and(|account| account.is_fixed() && !account.is_empty());
        names_account || parts.iter().all(Pattern::is_fixed)
    }

    fn parse(text: &str, syntax: Syntax) -> Option<Self> {
        let whole = Pattern::parse(text, syntax)?;
        if whole.is_everything() || whole.is_variable() {
            return Some(Self::Whole(whole));
        }

        let mut parts = Vec::new();
        let mut rest = text;
        while parts.len() < ARN_PARTS - 1 {
            let colon = find_colon(rest, syntax.variables)?;
            parts.push(Pattern::parse(&rest[..colon], syntax)?);
            rest = &rest[colon + 1..];
        }
        parts.push(Pattern::parse(rest, syntax)?);
        Some(Self::Parts(parts))
    }

    fn matches(&self, value: &str, value_parts: &[&str], context: &Context<'_>) -> MatchResult {
        match self {
            Self::Whole(pattern) => pattern.matches(value, context),
            Self::Parts(patterns) => {
                // Every part must match, so the weakest result counts.
                let parts = patterns.iter().zip(value_parts);
                parts.map(|(pattern, part)| pattern.matches(part, context)).min().unwrap_or(MatchResult::No)
            }
        }
    }
}

/// Byte index of the first colon outside of variables.
fn find_colon(text: &str, variables: bool) -> Option<usize> {
    let mut is_in_variable = false;
    text.char_indices().find_map(|(at, letter)| {
        match letter {
            '{' if variables && text[..at].ends_with('$') => is_in_variable = true,
            '}' => is_in_variable = false,
            ':' if !is_in_variable => return Some(at),
            _ => {}
        }
        None
    })
}

fn members(json: Json) -> Result<Vec<(String, Json)>, Malformed> {
    match json {
        Json::Object(members) => Ok(members),
        _ => Err(Malformed::Syntax("Condition and its operators must be objects".to_owned())),
    }
}

/// A string, number or boolean, or a list of them that is not empty.
fn scalars(json: Json) -> Option<Vec<String>> {
    match json {
        Json::List(items) if items.is_empty() => None,
        Json::List(items) => items.into_iter().map(scalar).collect(),
        json => scalar(json).map(|text| vec![text]),
    }
}

fn scalar(json: Json) -> Option<String> {
    match json {
        Json::Text(text) | Json::Scalar(text) => Some(text),
        _ => None,
    }
}
