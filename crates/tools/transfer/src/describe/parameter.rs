//! The reads that describe a parameter. Each `read_` function has an `add_` function for its response.

use super::{Described, Response, non_empty, split_tags};
use crate::Kind;
use crate::resource::{
    Content, Guard, History, Policy, PolicyHandle, Resource, Tier, ValueType, Version, customer_key,
};
use api::CallError;
use proto::ssm::v1::{
    GetParameterHistoryRequest, GetResourcePoliciesRequest, GetResourcePoliciesResponseEntry,
    ListTagsForResourceRequest, ParameterHistory, ParameterInlinePolicy, ResourceTypeForTagging,
};

pub fn read_history(name: &str) -> GetParameterHistoryRequest {
    GetParameterHistoryRequest { name: Some(name.to_owned()), with_decryption: Some(true), ..Default::default() }
}

/// Returns a parameter with its versions and the key of the newest one.
pub fn from_history(name: &str, response: Response<GetParameterHistoryRequest>) -> Described {
    let mut listed = match response {
        Err(error) if error.is("ParameterNotFound") => return Ok(None),
        response => response?.parameters,
    };
    listed.sort_by_key(|version| version.version);
    let Some(newest) = listed.last() else { return Ok(None) };
    let key = Guard::Known(customer_key(newest.key_id.clone()));

    let invalid =
        || api::rejected("SerializationException", "A version in the response of GetParameterHistory is invalid.");
    let versions = listed.into_iter().map(version).collect::<Option<_>>().ok_or_else(invalid)?;
    Ok(Some(Resource { versions, key, ..Resource::new(Kind::Parameter, name, History::Numbered) }))
}

/// Returns the customer managed keys of all versions, separated by commas.
pub fn keys_of_history(response: &Response<GetParameterHistoryRequest>) -> Option<String> {
    let versions = &response.as_ref().ok()?.parameters;
    let mut keys: Vec<String> = versions.iter().filter_map(|version| customer_key(version.key_id.clone())).collect();
    keys.sort();
    keys.dedup();
    (!keys.is_empty()).then(|| keys.join(", "))
}

pub fn read_tags(name: &str) -> ListTagsForResourceRequest {
    let resource_type = Some(ResourceTypeForTagging::Parameter.into());
    ListTagsForResourceRequest { resource_type, resource_id: Some(name.to_owned()) }
}

pub fn add_tags(parameter: &mut Resource, response: Response<ListTagsForResourceRequest>) -> Result<(), CallError> {
    let (tags, reserved_tags) = split_tags(response?.tag_list);
    parameter.tags = Guard::Known(tags);
    parameter.reserved_tags = reserved_tags;
    Ok(())
}

/// `None` for a standard parameter, which cannot have a resource policy, and if the ARN is unknown.
pub fn read_policies(parameter: &Resource) -> Option<GetResourcePoliciesRequest> {
    let arn = parameter.arn.clone().filter(|_| !is_standard(parameter))?;
    Some(GetResourcePoliciesRequest { resource_arn: Some(arn), ..Default::default() })
}

/// What is known of the policies without a read.
pub fn policies_unread(parameter: &Resource) -> Guard<Vec<Policy>> {
    if is_standard(parameter) { Guard::Known(Vec::new()) } else { Guard::CannotSee }
}

pub fn add_policies(parameter: &mut Resource, response: Response<GetResourcePoliciesRequest>) -> Result<(), CallError> {
    let policy = |entry: GetResourcePoliciesResponseEntry| {
        let handle = non_empty(entry.policy_id).zip(non_empty(entry.policy_hash));
        Policy {
            document: entry.policy.unwrap_or_default(),
            handle: handle.map(|(id, hash)| PolicyHandle { id, hash }),
        }
    };
    parameter.policies = Guard::Known(response?.policies.into_iter().map(policy).collect());
    Ok(())
}

/// Returns the parameter policies in an entry of DescribeParameters, as PutParameter takes them.
pub fn parameter_policies(policies: &[ParameterInlinePolicy]) -> Option<String> {
    let texts: Vec<String> = policies.iter().filter_map(|policy| non_empty(policy.policy_text.clone())).collect();
    (!texts.is_empty()).then(|| format!("[{}]", texts.join(",")))
}

fn is_standard(parameter: &Resource) -> bool {
    let newest = parameter.versions.last().and_then(|version| version.content.as_ref());
    newest.is_some_and(|newest| newest.tier == Some(Tier::Standard))
}

fn version(listed: ParameterHistory) -> Option<Version> {
    let content = Content {
        value_type: ValueType::of(listed.r#type())?,
        tier: Tier::of(listed.tier()),
        value: non_empty(listed.value)?,
        data_type: non_empty(listed.data_type),
        allowed_pattern: non_empty(listed.allowed_pattern),
        description: non_empty(listed.description),
    };
    let number = u64::try_from(listed.version?).ok()?;
    Some(Version { id: number.to_string(), labels: listed.labels, created: None, content: Some(content) })
}
