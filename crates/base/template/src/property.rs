//! The normal form of property values, in which they are compared and sent.
//!
//! Templates allow several notations: a number can be a string, and a policy can be a JSON string. Each kind of value has
//! one normal form.

use crate::document::Node;
use crate::value::Value;
use serde_json::{Map, Number, Value as Json};

/// The kind of a property's value, with its normal form.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A string.
    Text,
    /// The id or ARN of a KMS key.
    KeyId,
    /// A whole number.
    Number,
    /// `true` or `false`.
    Flag,
    /// A policy: a JSON object.
    Policy,
    /// A set of strings: an object with the strings as keys and `null` as values.
    Texts,
    /// A list of `Key` and `Value`: an object.
    Tags,
    /// Tags that are already an object.
    TagMap,
    /// A list of `PolicyName` and `PolicyDocument`: an object.
    NamedPolicies,
    /// `GenerateSecretString`: an object.
    Password,
    /// The schedule of a rotation: an object.
    RotationRules,
    /// A list of `Region` and an optional `KmsKeyId`: an object.
    Replicas,
    /// A number with a fraction.
    Decimal,
    /// A JSON object that is not a policy, such as an event pattern.
    Document,
    /// A list of `Name` and `Value`: an object.
    Dimensions,
    /// A list of maps of this kind, each with an additional `Id`: an object.
    Targets(&'static Kind),
    /// A map that can have these members.
    Object(&'static [(&'static str, Kind)]),
    /// A list in which the order counts.
    List(&'static Kind),
    /// One of these strings.
    OneOf(&'static [&'static str]),
    /// Characters that the passwords of the built-in rotators never have.
    Excluded,
}

/// The members of `GenerateSecretString`.
pub(crate) const PASSWORD: [(&str, Kind); 10] = [
    ("ExcludeCharacters", Kind::Text),
    ("ExcludeLowercase", Kind::Flag),
    ("ExcludeNumbers", Kind::Flag),
    ("ExcludePunctuation", Kind::Flag),
    ("ExcludeUppercase", Kind::Flag),
    ("GenerateStringKey", Kind::Text),
    ("IncludeSpace", Kind::Flag),
    ("PasswordLength", Kind::Number),
    ("RequireEachIncludedType", Kind::Flag),
    ("SecretStringTemplate", Kind::Text),
];

/// The members of `RotationRules`.
pub(crate) const ROTATION_RULES: [(&str, Kind); 3] =
    [("AutomaticallyAfterDays", Kind::Number), ("Duration", Kind::Text), ("ScheduleExpression", Kind::Text)];

impl Kind {
    /// True if the normal form is an object whose entries are added and removed individually.
    pub(crate) fn has_entries(self) -> bool {
        use Kind::{Dimensions, NamedPolicies, Replicas, TagMap, Tags, Targets, Texts};
        matches!(self, Texts | Tags | TagMap | NamedPolicies | Replicas | Dimensions | Targets(_))
    }

    /// A value in its normal form.
    ///
    /// # Errors
    /// A description of the expected value.
    pub(crate) fn normal(self, value: Value) -> Result<Json, String> {
        match self {
            Self::Text | Self::KeyId => text(value).map(Json::String),
            Self::Number => {
                let number: Option<i64> = text(value)?.parse().ok();
                number.map(Json::from).ok_or_else(|| "a whole number is expected".to_owned())
            }
            Self::Flag => flag(&text(value)?).map(Json::Bool).ok_or_else(|| "true or false is expected".to_owned()),
            Self::Policy => json_object(value, "policy", whole_number),
            Self::Document => json_object(value, "JSON object", any_number),
            Self::Texts => list(value)?.into_iter().map(|value| Ok((text(value)?, Json::Null))).collect(),
            Self::Tags => pairs(value, ["Key", "Value"], Self::Text),
            Self::TagMap => match value {
                Value::Map(entries) => {
                    entries.into_iter().map(|(key, value)| Ok((key, Json::String(text(value)?)))).collect()
                }
                _ => Err("a map is expected".to_owned()),
            },
            Self::NamedPolicies => pairs(value, ["PolicyName", "PolicyDocument"], Self::Policy),
            Self::Password => password(value),
            Self::RotationRules => object(value, &ROTATION_RULES).map(Json::Object),
            Self::Replicas => replicas(value),
            Self::Decimal => {
                let number = text(value)?.parse().ok().and_then(Number::from_f64);
                number.map(Json::Number).ok_or_else(|| "a number is expected".to_owned())
            }
            Self::Dimensions => pairs(value, ["Name", "Value"], Self::Text),
            Self::Targets(kind) => targets(value, *kind),
            Self::Object(members) => object(value, members).map(Json::Object),
            Self::List(kind) => list(value)?.into_iter().map(|value| kind.normal(value)).collect(),
            Self::OneOf(allowed) => match text(value)? {
                text if allowed.contains(&text.as_str()) => Ok(text.into()),
                _ => Err(format!("one of {} is expected", allowed.join(", "))),
            },
            Self::Excluded => match text(value)? {
                text if text
                    .contains(|character: char| character.is_ascii_alphanumeric() || "-_".contains(character)) =>
                {
                    Err("letters, digits, - and _ cannot be excluded".to_owned())
                }
                text => Ok(text.into()),
            },
        }
    }
}

/// Parses a boolean of YAML 1.1, which CloudFormation reads.
pub(crate) fn flag(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Some(true),
        "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

fn text(value: Value) -> Result<String, String> {
    value.into_text().map_err(|problem| problem.text)
}

fn list(value: Value) -> Result<Vec<Value>, String> {
    value.into_list().map_err(|problem| problem.text)
}

/// Reads a string without quotes as a number, if it is one.
type NumberParser = fn(&str) -> Option<Number>;

/// Accepts only integers that print as they were written. Other numbers in a policy stay strings and keep their digits,
/// such as an account id with a leading zero.
fn whole_number(text: &str) -> Option<Number> {
    text.parse::<i64>().ok().filter(|number| number.to_string() == text).map(Number::from)
}

pub(crate) fn any_number(text: &str) -> Option<Number> {
    serde_json::from_str(text).ok()
}

/// A map, or a string with a JSON object.
fn json_object(value: Value, what: &str, parse_number: NumberParser) -> Result<Json, String> {
    let value = match value {
        // The template's own parser keeps the digits of numbers, and rejects a name that is there twice.
        Value::Scalar { text, .. } if serde_json::from_str::<Json>(&text).is_ok() => {
            Value::literal(Node::parse(&text).map_err(|problem| format!("in the {what}, {problem}"))?)
        }
        value => value,
    };
    Some(json(value, parse_number)).filter(Json::is_object).ok_or_else(|| format!("a {what} is expected"))
}

/// A value as JSON. Strings without quotes can be numbers, booleans or null.
pub(crate) fn json(value: Value, parse_number: NumberParser) -> Json {
    match value {
        Value::Absent | Value::Unknown => Json::Null,
        Value::Scalar { text, is_plain: false } => Json::String(text),
        Value::Scalar { text, .. } => match text.as_str() {
            "" | "~" | "null" => Json::Null,
            "true" => Json::Bool(true),
            "false" => Json::Bool(false),
            _ => parse_number(&text).map_or(Json::String(text), Json::Number),
        },
        Value::List(list) => list.into_iter().map(|value| json(value, parse_number)).collect(),
        Value::Map(entries) => entries.into_iter().map(|(name, value)| (name, json(value, parse_number))).collect(),
    }
}

/// The targets of a rule, by their ids.
fn targets(value: Value, kind: Kind) -> Result<Json, String> {
    let mut normalized = Map::new();
    for target in list(value)? {
        let Value::Map(mut members) = target else { return Err("a map is expected".to_owned()) };
        let at = members.iter().position(|(name, _)| name == "Id").ok_or("a target must have an Id")?;
        let id = text(members.remove(at).1)?;
        if normalized.insert(id.clone(), kind.normal(Value::Map(members))?).is_some() {
            return Err(format!("{id} is there twice"));
        }
    }
    Ok(Json::Object(normalized))
}

/// A list of maps with two members, as an object.
fn pairs(value: Value, [key, member]: [&str; 2], kind: Kind) -> Result<Json, String> {
    let expected = || format!("a list of {key} and {member} is expected");
    let Value::List(list) = value else { return Err(expected()) };
    let mut normalized = Map::new();
    for entry in list {
        let Value::Map(mut members) = entry else { return Err(expected()) };
        // Put the key first, whatever the order in the template.
        members.sort_by_key(|(name, _)| name != key);
        let [(first, name), (second, value)] = <[(String, Value); 2]>::try_from(members).map_err(|_| expected())?;
        if first != key || second != member {
            return Err(expected());
        }

        let name = text(name)?;
        if normalized.insert(name.clone(), kind.normal(value)?).is_some() {
            return Err(format!("{name} is there twice"));
        }
    }
    Ok(Json::Object(normalized))
}

/// A map with these members.
fn object(value: Value, known: &[(&str, Kind)]) -> Result<Map<String, Json>, String> {
    let Value::Map(members) = value else { return Err("a map is expected".to_owned()) };
    let member = |(name, value): (String, Value)| {
        let known = known.iter().find(|(known, _)| *known == name);
        let (_, kind) = known.ok_or_else(|| format!("there is no member {name}"))?;
        let value = kind.normal(value).map_err(|expected| format!("{name}: {expected}"))?;
        Ok((name, value))
    };
    members.into_iter().map(member).collect()
}

/// The Regions of replicas, with the key of each.
fn replicas(value: Value) -> Result<Json, String> {
    let Value::List(list) = value else { return Err("a list is expected".to_owned()) };
    let mut normalized = Map::new();
    for entry in list {
        let mut members = object(entry, &[("KmsKeyId", Kind::KeyId), ("Region", Kind::Text)])?;
        let Some(Json::String(region)) = members.remove("Region") else {
            return Err("a replica must have a Region".to_owned());
        };
        normalized.insert(region, members.remove("KmsKeyId").unwrap_or_default());
    }
    Ok(Json::Object(normalized))
}

fn password(value: Value) -> Result<Json, String> {
    let members = object(value, &PASSWORD)?;
    if members.contains_key("GenerateStringKey") != members.contains_key("SecretStringTemplate") {
        return Err("GenerateStringKey and SecretStringTemplate must be given together".to_owned());
    }
    Ok(Json::Object(members))
}

/// A policy in the form for comparisons. AWS returns a list with one entry as the entry itself, and an account id as
/// the ARN of its root user.
pub(crate) fn canonical(policy: &Json) -> Json {
    match policy {
        Json::Array(list) => {
            let mut list: Vec<Json> = list.iter().map(canonical).collect();
            list.sort_by_cached_key(Json::to_string);
            if list.len() == 1 { list.remove(0) } else { Json::Array(list) }
        }
        Json::Object(members) => {
            let mut members: Vec<(String, Json)> =
                members.iter().map(|(name, value)| (name.clone(), canonical(value))).collect();
            members.sort_by(|one, other| one.0.cmp(&other.0));
            Json::Object(members.into_iter().collect())
        }
        Json::String(text) => Json::String(account_of_root(text).unwrap_or(text).to_owned()),
        // Values of conditions are strings, with or without quotes.
        plain => Json::String(plain.to_string()),
    }
}

fn account_of_root(arn: &str) -> Option<&str> {
    let account = arn.strip_prefix("arn:")?.split_once(":iam::")?.1.strip_suffix(":root")?;
    (account.len() == 12).then_some(account)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &str) -> Value {
        Value::literal(Node::parse(text).expect("YAML"))
    }

    #[test]
    fn each_kind_has_one_normal_form() {
        use Kind::{Flag, NamedPolicies, Number, Password, Policy, Replicas, RotationRules, TagMap, Tags, Text, Texts};
        for (kind, text, expected) in [
            (Text, "012345678901", r#""012345678901""#),
            (Text, "[a]", "a text is expected"),
            (Number, "'90'", "90"),
            (Number, "9.5", "a whole number is expected"),
            (Flag, "'true'", "true"),
            (Flag, "yes", "true"),
            (Flag, "maybe", "true or false is expected"),
            (Policy, "{Version: 2012-10-17, N: [1, true, 012]}", r#"{"Version":"2012-10-17","N":[1,true,"012"]}"#),
            (Policy, r#"'{"Version": "2012-10-17"}'"#, r#"{"Version":"2012-10-17"}"#),
            (Policy, "text", "a policy is expected"),
            (Texts, "[a, b]", r#"{"a":null,"b":null}"#),
            (Texts, "a", "a list is expected"),
            (Kind::Document, "{a: [1.50, '2', 012]}", r#"{"a":[1.5,"2","012"]}"#),
            (Kind::Decimal, "'1'", "1.0"),
            (Kind::Targets(&TagMap), "[{Id: a, Arn: b}]", r#"{"a":{"Arn":"b"}}"#),
            (Kind::Targets(&TagMap), "[{Id: a}, {Id: a}]", "a is there twice"),
            (Kind::Object(&[("T", Kind::OneOf(&["a", "b"]))]), "{T: c}", "T: one of a, b is expected"),
            (Kind::Excluded, "'%_'", "letters, digits, - and _ cannot be excluded"),
            (Tags, "[{Key: team, Value: a}, {Value: 7, Key: n}]", r#"{"team":"a","n":"7"}"#),
            (Tags, "[{Key: team}]", "a list of Key and Value is expected"),
            (Tags, "[{Key: a, Value: 1}, {Key: a, Value: 2}]", "a is there twice"),
            (TagMap, "{team: a}", r#"{"team":"a"}"#),
            (NamedPolicies, "[{PolicyName: p, PolicyDocument: {}}]", r#"{"p":{}}"#),
            (Password, "{PasswordLength: 20, IncludeSpace: true}", r#"{"PasswordLength":20,"IncludeSpace":true}"#),
            (Password, "{Length: 20}", "there is no member Length"),
            (RotationRules, "{AutomaticallyAfterDays: '30'}", r#"{"AutomaticallyAfterDays":30}"#),
            (Replicas, "[{Region: a, KmsKeyId: k}, {Region: b}]", r#"{"a":"k","b":null}"#),
            (Replicas, "[{KmsKeyId: k}]", "a replica must have a Region"),
            (Password, "{GenerateStringKey: a}", "GenerateStringKey and SecretStringTemplate must be given together"),
        ] {
            let normalized = kind.normal(value(text)).map(|value| value.to_string());
            assert_eq!(normalized.unwrap_or_else(|expected| expected), expected, "{kind:?} {text}");
        }
    }

    #[test]
    fn policies_are_equal_when_aws_writes_one_as_the_other() {
        for (one, other, expected) in [
            (r#"{"a": ["x"]}"#, r#"{"a": "x"}"#, true),
            (r#"{"a": ["x", "y"]}"#, r#"{"a": ["y", "x"]}"#, true),
            (r#"{"a": 1, "b": true}"#, r#"{"b": "true", "a": "1"}"#, true),
            (r#"{"AWS": "111122223333"}"#, r#"{"AWS": "arn:aws:iam::111122223333:root"}"#, true),
            (r#"{"AWS": "111122223333"}"#, r#"{"AWS": "arn:aws:iam::111122223333:user/root"}"#, false),
            (r#"{"a": ["x"]}"#, r#"{"a": ["x", "y"]}"#, false),
        ] {
            let read = |text: &str| canonical(&serde_json::from_str(text).expect("JSON"));
            assert_eq!(read(one) == read(other), expected, "{one} {other}");
        }
    }
}
