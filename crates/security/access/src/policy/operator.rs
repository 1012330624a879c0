//! Condition operators, and how they compare numbers, dates, booleans, bytes and networks. Strings and ARNs are in `pattern`.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html>

use super::statement::Effect;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use jiff::{Timestamp, civil, tz::TimeZone};
use std::cmp::Ordering;
use std::net::IpAddr;

/// A condition operator, such as `ForAnyValue:StringNotLikeIfExists`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Operator {
    pub(super) set: Option<Set>,
    pub(super) comparison: Comparison,
    /// Holds when no value of the policy matches.
    pub(super) negated: bool,
    /// Holds when the request does not have the key.
    pub(super) if_exists: bool,
}

/// How an operator treats several values of the request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Set {
    All,
    Any,
}

/// The kind of a comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Comparison {
    Text,
    TextIgnoringCase,
    TextLike,
    Arn,
    Number(Relation),
    Date(Relation),
    Bool,
    Binary,
    Network,
    Null,
}

/// The relation between a value of the request and one of the policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Relation {
    Equal,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

/// The name of each operator, its comparison, and whether it is negated.
const OPERATORS: &[(&str, Comparison, bool)] = &[
    ("StringEquals", Comparison::Text, false),
    ("StringNotEquals", Comparison::Text, true),
    ("StringEqualsIgnoreCase", Comparison::TextIgnoringCase, false),
    ("StringNotEqualsIgnoreCase", Comparison::TextIgnoringCase, true),
    ("StringLike", Comparison::TextLike, false),
    ("StringNotLike", Comparison::TextLike, true),
    ("NumericEquals", Comparison::Number(Relation::Equal), false),
    ("NumericNotEquals", Comparison::Number(Relation::Equal), true),
    ("NumericLessThan", Comparison::Number(Relation::Less), false),
    ("NumericLessThanEquals", Comparison::Number(Relation::LessOrEqual), false),
    ("NumericGreaterThan", Comparison::Number(Relation::Greater), false),
    ("NumericGreaterThanEquals", Comparison::Number(Relation::GreaterOrEqual), false),
    ("DateEquals", Comparison::Date(Relation::Equal), false),
    ("DateNotEquals", Comparison::Date(Relation::Equal), true),
    ("DateLessThan", Comparison::Date(Relation::Less), false),
    ("DateLessThanEquals", Comparison::Date(Relation::LessOrEqual), false),
    ("DateGreaterThan", Comparison::Date(Relation::Greater), false),
    ("DateGreaterThanEquals", Comparison::Date(Relation::GreaterOrEqual), false),
    ("Bool", Comparison::Bool, false),
    ("BinaryEquals", Comparison::Binary, false),
    ("IpAddress", Comparison::Network, false),
    ("NotIpAddress", Comparison::Network, true),
    ("ArnEquals", Comparison::Arn, false),
    ("ArnLike", Comparison::Arn, false),
    ("ArnNotEquals", Comparison::Arn, true),
    ("ArnNotLike", Comparison::Arn, true),
];

impl Operator {
    /// Parses an operator's name. Case-sensitive.
    pub(super) fn parse(name: &str) -> Option<Self> {
        if name == "Null" {
            return Some(Self { set: None, comparison: Comparison::Null, negated: false, if_exists: false });
        }
        let (set, name) = match name.split_once(':') {
            None => (None, name),
            Some(("ForAllValues", name)) => (Some(Set::All), name),
            Some(("ForAnyValue", name)) => (Some(Set::Any), name),
            Some(_) => return None,
        };
        let (name, if_exists) = name.strip_suffix("IfExists").map_or((name, false), |name| (name, true));
        let &(_, comparison, negated) = OPERATORS.iter().find(|(operator, ..)| *operator == name)?;
        Some(Self { set, comparison, negated, if_exists })
    }

    /// True if it holds for a request without the key, in a statement with this effect.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-single-vs-multi-valued-context-keys.html>
    pub(super) fn holds_without_key(self, effect: Effect) -> bool {
        match self.set {
            Some(Set::All) => true,
            // AWS documents `ForAnyValue` as false without the key, and `IfExists` as true. Together they fail closed.
            Some(Set::Any) => self.if_exists && effect == Effect::Deny,
            None => self.if_exists || self.negated,
        }
    }
}

impl Relation {
    fn holds(self, ordering: Ordering) -> bool {
        match self {
            Self::Equal => ordering.is_eq(),
            Self::Less => ordering.is_lt(),
            Self::LessOrEqual => ordering.is_le(),
            Self::Greater => ordering.is_gt(),
            Self::GreaterOrEqual => ordering.is_ge(),
        }
    }
}

/// A value of a condition that is no text. Policies and requests use the same formats.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum TypedValue {
    Number(f64),
    Date(Timestamp),
    Bool(bool),
    Binary(Vec<u8>),
    /// The address, and its prefix length in bits.
    Network(IpAddr, u32),
}

impl TypedValue {
    /// Parses a value for an operator.
    pub(super) fn parse(comparison: Comparison, text: &str) -> Option<Self> {
        match comparison {
            Comparison::Number(_) => number(text).map(Self::Number),
            Comparison::Date(_) => date(text).map(Self::Date),
            Comparison::Binary => BASE64_STANDARD.decode(text).ok().map(Self::Binary),
            Comparison::Network => network(text),
            Comparison::Bool | Comparison::Null if text.eq_ignore_ascii_case("true") => Some(Self::Bool(true)),
            Comparison::Bool | Comparison::Null if text.eq_ignore_ascii_case("false") => Some(Self::Bool(false)),
            _ => None,
        }
    }

    /// True if a value of the request meets one of the policy.
    pub(super) fn meets(&self, comparison: Comparison, operand: &Self) -> bool {
        match (comparison, self, operand) {
            (Comparison::Number(order), Self::Number(value), Self::Number(operand)) => {
                order.holds(value.total_cmp(operand))
            }
            (Comparison::Date(order), Self::Date(value), Self::Date(operand)) => order.holds(value.cmp(operand)),
            (_, &Self::Network(address, width), &Self::Network(network, prefix)) => {
                // The request's address or network must lie wholly within the policy's network.
                width >= prefix
                    && address.is_ipv4() == network.is_ipv4()
                    && (bits(address) ^ bits(network)).leading_zeros() >= prefix
            }
            _ => self == operand,
        }
    }
}

/// An integer or a decimal.
fn number(text: &str) -> Option<f64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
    if !is_digits(whole.strip_prefix('-').unwrap_or(whole)) || !is_digits(fraction) {
        return None;
    }

    // Adding zero turns -0 into 0, which `total_cmp` would tell apart.
    Some(text.parse::<f64>().ok()? + 0.0)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Epoch seconds, or a date in the W3C profile of ISO 8601: from `2020-04` to `2020-04-01T00:00:01.5+01:00`. UTC if there is no
/// zone.
///
/// <https://www.w3.org/TR/NOTE-datetime>
fn date(text: &str) -> Option<Timestamp> {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Timestamp::from_second(text.parse().ok()?).ok();
    }
    if !text.bytes().all(|byte| byte.is_ascii_digit() || b"-+:.TZ".contains(&byte)) {
        return None;
    }

    let is_month = text.len() == "2020-04".len() && text.as_bytes()[4] == b'-';
    let text = if is_month { format!("{text}-01") } else { text.to_owned() };
    if let Ok(timestamp) = text.parse::<Timestamp>() {
        return Some(timestamp);
    }

    // Only a time without a zone may be read as UTC. One with a zone that failed to parse above is invalid.
    let has_zone = text.split_once('T').is_some_and(|(_, time)| time.contains(['Z', '+', '-']));
    if has_zone {
        return None;
    }
    let time: civil::DateTime = text.parse().ok()?;
    TimeZone::UTC.to_timestamp(time).ok()
}

/// An address with or without a prefix length. IPv4-mapped IPv6 addresses count as IPv4.
fn network(text: &str) -> Option<TypedValue> {
    let (address, prefix) = text.split_once('/').map_or((text, None), |(address, prefix)| (address, Some(prefix)));
    let given: IpAddr = address.parse().ok()?;
    let prefix: u32 = match prefix {
        None => width_bits(given),
        Some(text) if text.bytes().all(|byte| byte.is_ascii_digit()) => text.parse().ok()?,
        Some(_) => return None,
    };

    // A mapped address loses its first 96 bits, and so does its prefix.
    let address = given.to_canonical();
    let dropped_bits = width_bits(given) - width_bits(address);
    if prefix > width_bits(given) || prefix < dropped_bits {
        return None;
    }
    Some(TypedValue::Network(address, prefix - dropped_bits))
}

fn width_bits(address: IpAddr) -> u32 {
    if address.is_ipv4() { 32 } else { 128 }
}

/// The address, aligned to the highest bit.
fn bits(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(address) => u128::from(address.to_bits()) << 96,
        IpAddr::V6(address) => address.to_bits(),
    }
}
