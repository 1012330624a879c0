//! The reads that describe a parameter. Each `read_` function has an `add_` function for its response.

use super::{Described, Response, reserved_tags, tags, text};
use crate::place::view::Read;
use crate::resource::{Content, Guard, History, Policy, PolicyHandle, Resource, Tier, Version, customer_key};
use crate::{CallError, Kind};
use serde::Deserialize as _;
use serde_json::{Value, json};

pub fn read_history(name: &str) -> Read {
    Read { operation: "GetParameterHistory", request: json!({"Name": name, "WithDecryption": true}) }
}

/// Returns a parameter with its versions and the key of the newest one.
pub fn from_history(name: &str, response: Response) -> Described {
    let response = match response {
        Err(error) if error.is("ParameterNotFound") => return Ok(None),
        response => response?,
    };
    let mut listed: Vec<&Value> = response["Parameters"].as_array().into_iter().flatten().collect();
    listed.sort_by_key(|version| version["Version"].as_u64());
    let Some(newest) = listed.last() else { return Ok(None) };

    let invalid = || CallError::Refused {
        code: "SerializationException".to_owned(),
        message: "A version in the response of GetParameterHistory is invalid.".to_owned(),
    };
    let versions = listed.iter().map(|listed| version(listed).ok_or_else(invalid)).collect::<Result<_, _>>()?;
    let key = Guard::Known(customer_key(text(newest, "KeyId")));
    Ok(Some(Resource { versions, key, ..Resource::new(Kind::Parameter, name, History::Numbered) }))
}

/// Returns the customer managed keys of all versions, separated by commas.
pub fn keys_of_history(response: &Response) -> Option<String> {
    let versions = response.as_ref().ok()?["Parameters"].as_array()?;
    let mut keys: Vec<String> = versions.iter().filter_map(|version| customer_key(text(version, "KeyId"))).collect();
    keys.sort();
    keys.dedup();
    (!keys.is_empty()).then(|| keys.join(", "))
}

pub fn read_tags(name: &str) -> Read {
    Read { operation: "ListTagsForResource", request: json!({"ResourceType": "Parameter", "ResourceId": name}) }
}

pub fn add_tags(parameter: &mut Resource, response: Response) -> Result<(), CallError> {
    let list = &response?["TagList"];
    parameter.tags = Guard::Known(tags(list));
    parameter.reserved_tags = reserved_tags(list);
    Ok(())
}

/// `None` for a standard parameter, which cannot have a resource policy, and if the ARN is unknown.
pub fn read_policies(parameter: &Resource) -> Option<Read> {
    let request = json!({"ResourceArn": parameter.arn.as_ref().filter(|_| !is_standard(parameter))?});
    Some(Read { operation: "GetParameterPolicies", request })
}

/// What is known of the policies without a read.
pub fn policies_unread(parameter: &Resource) -> Guard<Vec<Policy>> {
    if is_standard(parameter) { Guard::Known(Vec::new()) } else { Guard::CannotSee }
}

pub fn add_policies(parameter: &mut Resource, response: Response) -> Result<(), CallError> {
    let policy = |entry: &Value| {
        let handle = text(entry, "PolicyId").zip(text(entry, "PolicyHash")).map(|(id, hash)| PolicyHandle { id, hash });
        Policy { document: text(entry, "Policy").unwrap_or_default(), handle }
    };
    parameter.policies = Guard::Known(response?["Policies"].as_array().into_iter().flatten().map(policy).collect());
    Ok(())
}

/// Returns the parameter policies in an entry of DescribeParameters, as PutParameter takes them.
pub fn parameter_policies(entry: &Value) -> Option<String> {
    let policies = entry["Policies"].as_array().into_iter().flatten();
    let texts: Vec<String> = policies.filter_map(|policy| text(policy, "PolicyText")).collect();
    (!texts.is_empty()).then(|| format!("[{}]", texts.join(",")))
}

fn is_standard(parameter: &Resource) -> bool {
    let newest = parameter.versions.last().and_then(|version| version.content.as_ref());
    newest.is_some_and(|newest| newest.tier == Some(Tier::Standard))
}

fn version(listed: &Value) -> Option<Version> {
    let content = Content {
        value: text(listed, "Value")?,
        value_type: serde_json::from_value(listed["Type"].clone()).ok()?,
        tier: Tier::deserialize(&listed["Tier"]).ok(),
        data_type: text(listed, "DataType"),
        allowed_pattern: text(listed, "AllowedPattern"),
        description: text(listed, "Description"),
    };
    let labels = Vec::deserialize(&listed["Labels"]).unwrap_or_default();
    Some(Version { id: listed["Version"].as_u64()?.to_string(), labels, created: None, content: Some(content) })
}
