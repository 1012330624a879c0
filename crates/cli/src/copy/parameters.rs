//! Computes the API calls that bring the copy of an SSM parameter up to date, for `lockstep import` and `mirror`.
//!
//! AWS keeps the last 100 versions and numbers them itself. The copy gets the same numbers, unless the source has forgotten its first
//! versions.

use super::route::{Route, all_pages, existing};
use super::step::{Comparison, Conflict, Step, entries, missing_tags, tag_conflict, text};
use anyhow::Result;
use client::AwsClient;
use serde_json::{Value, json};

/// The compared members of versions. Keys differ between clusters.
const COMPARED: [&str; 5] = ["Type", "Value", "Description", "AllowedPattern", "DataType"];

/// Compares a parameter with its copy. `metadata` is its entry in DescribeParameters.
///
/// # Errors
/// If a server rejects a call.
pub async fn compare(route: &Route, metadata: &Value) -> Result<Comparison> {
    let name = text(metadata, "Name");
    let source = history(&route.from, name).await?;
    let destination = existing(history(&route.to, name).await, "ParameterNotFound")?.unwrap_or_default();
    let Some(Progress { common, new }) = progress(&source, &destination, route.overwrites) else {
        return Ok(Comparison::Conflict(Conflict::Value));
    };

    let next_number = destination.last().map_or(1, |last| number(last) + 1);
    let mut steps: Vec<Step> = Vec::new();
    let mut previous = destination.last();
    for version in &source[new..] {
        let mut request = put_request(version, route.key.as_deref());
        // A version inherits these unless the request clears them.
        for member in ["Description", "AllowedPattern"] {
            if previous.is_some_and(|previous| !text(previous, member).is_empty()) {
                request[member] = text(version, member).into();
            }
        }
        steps.push(step("version", "PutParameter", request));
        previous = Some(version);
    }
    if let (Some(last), Some(policies)) = (steps.last_mut(), policies(metadata)) {
        last.request["Policies"] = policies.into();
    }

    // Add missing labels: first to the versions that both have, then to those that the steps above create.
    let common_in_source = &source[new - common..new];
    let common_in_copy = &destination[destination.len() - common..];
    for (version, copy) in common_in_source.iter().zip(common_in_copy) {
        steps.extend(label_step(name, version, number(copy), entries(&copy["Labels"])));
    }
    for (version, copy_number) in source[new..].iter().zip(next_number..) {
        steps.extend(label_step(name, version, copy_number, &[]));
    }
    if route.is_mirror {
        // These come first: PutParameter fails if it would have to delete a version with a label.
        steps.splice(..0, removed_labels(name, &source, &destination));
    }

    // A Deny can depend on a tag or on its absence, so the tags change before any value arrives.
    let destination_tags = if destination.is_empty() { Vec::new() } else { tags(&route.to, name).await? };
    let wanted_tags = route.tags_for_copy(tags(&route.from, name).await?, metadata);
    let removed = route.removed_tags(&wanted_tags, &destination_tags);
    if !removed.is_empty() {
        let request = json!({ "ResourceType": "Parameter", "ResourceId": name, "TagKeys": removed });
        steps.insert(0, step("removed tag", "RemoveTagsFromResource", request));
    }

    let tags = missing_tags(&wanted_tags, &destination_tags);
    if !route.overwrites
        && let Some(conflict) = tag_conflict(&tags, &destination_tags)
    {
        return Ok(Comparison::Conflict(conflict));
    }

    if !tags.is_empty() {
        match steps.first_mut().filter(|_| destination.is_empty()) {
            Some(creation) => {
                creation.request["Tags"] = tags.into();
                creation.request["Overwrite"] = false.into();
                creation.also = Some("tag");
            }
            None => {
                let request = json!({ "ResourceType": "Parameter", "ResourceId": name, "Tags": tags });
                steps.insert(0, step("tag", "AddTagsToResource", request));
            }
        }
    }
    Ok(Comparison::Steps(steps))
}

/// The step that adds the labels of the source's `version` to its copy. `None` if the copy has them all.
fn label_step(name: &str, version: &Value, copy_number: i64, copy_labels: &[Value]) -> Option<Step> {
    let labels: Vec<&Value> = entries(&version["Labels"]).iter().filter(|label| !copy_labels.contains(label)).collect();
    if labels.is_empty() {
        return None;
    }
    let request = json!({ "Name": name, "ParameterVersion": copy_number, "Labels": labels });
    Some(step("label", "LabelParameterVersion", request))
}

/// The steps that remove the labels of a copy that no version of the source has.
fn removed_labels(name: &str, source: &[Value], destination: &[Value]) -> Vec<Step> {
    let is_wanted = |label: &Value| source.iter().any(|version| entries(&version["Labels"]).contains(label));
    let mut steps = Vec::new();
    for version in destination {
        let labels: Vec<&Value> = entries(&version["Labels"]).iter().filter(|label| !is_wanted(label)).collect();
        if !labels.is_empty() {
            let request = json!({ "Name": name, "ParameterVersion": number(version), "Labels": labels });
            steps.push(step("removed label", "UnlabelParameterVersion", request));
        }
    }
    steps
}

/// How far a copy has come.
#[derive(Debug, PartialEq)]
struct Progress {
    /// How many of the copy's last versions equal the source's versions just before `new`.
    common: usize,
    /// The index, in the source's history, of the first version that has to be copied.
    new: usize,
}

/// Compares the source's versions with the copy's. `None` if the copy was changed and must not be overwritten.
fn progress(source: &[Value], destination: &[Value], overwrites: bool) -> Option<Progress> {
    let same = |one: &Value, other: &Value| COMPARED.iter().all(|member| text(one, member) == text(other, member));
    // Find the longest suffix of the copy's history that is a prefix of the source's.
    let overlaps = |count: &usize| {
        let last = &destination[destination.len() - count..];
        source.iter().zip(last).all(|(source, destination)| same(source, destination))
    };
    let common = (0..=source.len().min(destination.len())).rev().find(overlaps).unwrap_or_default();
    // The copy may have further, older versions only if the source has dropped its first ones.
    let is_complete = source.first().is_none_or(|first| number(first) == 1);
    if common == destination.len() || (common > 0 && !is_complete) {
        return Some(Progress { common, new: common });
    }

    // The histories have diverged. Overwriting appends only the source's newest version, unless the copy ends with it.
    let is_newest =
        source.last().zip(destination.last()).is_some_and(|(source, destination)| same(source, destination));
    let overwritten = if is_newest {
        Progress { common: 1, new: source.len() }
    } else {
        Progress { common: 0, new: source.len().saturating_sub(1) }
    };
    overwrites.then_some(overwritten)
}

fn number(version: &Value) -> i64 {
    version["Version"].as_i64().unwrap_or_default()
}

async fn history(server: &AwsClient, name: &str) -> Result<Vec<Value>, client::CallError> {
    let request = json!({ "Name": name, "WithDecryption": true });
    let mut versions = all_pages(server, "ssm", "GetParameterHistory", request, "Parameters").await?;
    versions.sort_by_key(number);
    Ok(versions)
}

async fn tags(server: &AwsClient, name: &str) -> Result<Vec<Value>> {
    let request = json!({ "ResourceType": "Parameter", "ResourceId": name });
    let response = server.call("ssm", "ListTagsForResource", &request).await?;
    Ok(entries(&response["TagList"]).to_vec())
}

fn step(subject: &'static str, operation: &'static str, request: Value) -> Step {
    Step::new(subject, "ssm", operation, request)
}

/// The request that recreates a version.
fn put_request(version: &Value, key: Option<&str>) -> Value {
    let mut request = json!({ "Name": version["Name"], "Overwrite": true });
    for member in COMPARED.into_iter().chain(["Tier"]).filter(|member| !text(version, member).is_empty()) {
        request[member] = version[member].clone();
    }
    if let Some(key) = key.filter(|_| version["Type"] == "SecureString") {
        request["KeyId"] = key.into();
    }
    request
}

/// The policies of a parameter, such as its expiration, as PutParameter takes them.
fn policies(metadata: &Value) -> Option<String> {
    let texts = entries(&metadata["Policies"]).iter().map(|policy| text(policy, "PolicyText"));
    let policies = texts.collect::<Vec<_>>().join(",");
    (!policies.is_empty()).then(|| format!("[{policies}]"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::copy::kit::server;

    /// Versions with these values, the first with this number.
    fn versions(first: i64, values: &str) -> Vec<Value> {
        let version = |(value, number): (char, i64)| json!({ "Value": value.to_string(), "Version": number });
        values.chars().zip(first..).map(version).collect()
    }

    #[test]
    fn a_copy_goes_on_where_it_ended() {
        for (first, source, destination, common) in [
            (1, "abc", "", Some(0)),
            (1, "abc", "a", Some(1)),
            (1, "abc", "abc", Some(3)),
            (1, "aaa", "aa", Some(2)),
            // The source has forgotten its first version.
            (2, "bcd", "abc", Some(2)),
            (2, "bcd", "abcd", Some(3)),
            // The copy was changed.
            (1, "ab", "abx", None),
            (1, "ab", "aba", None),
            (1, "ab", "x", None),
            (9, "ab", "x", None),
        ] {
            let found = |overwrites| progress(&versions(first, source), &versions(1, destination), overwrites);
            let expected = common.map(|common| Progress { common, new: common });
            assert_eq!(found(false), expected, "{source} {destination}");
            let replaced = Some(Progress { common: 0, new: source.len() - 1 });
            assert_eq!(found(true), expected.or(replaced), "{source} {destination}");
        }
    }

    #[test]
    fn a_copy_is_overwritten_once() {
        // The source was deleted and created again, or the copy was changed.
        for (source, destination) in [("n", "abn"), ("ab", "abxb")] {
            let found = progress(&versions(1, source), &versions(1, destination), true);
            assert_eq!(found, Some(Progress { common: 1, new: source.len() }), "{source} {destination}");
        }
    }

    #[tokio::test]
    async fn a_mirror_removes_the_tags_and_labels_that_the_source_lost() {
        let server_with = |values: &str, labels: Value, tags: Value| {
            let mut versions = versions(1, values);
            versions[0]["Labels"] = labels;
            let history = json!({ "Parameters": versions });
            server(json!({ "GetParameterHistory": history, "ListTagsForResource": { "TagList": tags } }))
        };
        let tags = json!([{ "Key": "team", "Value": "a" }, { "Key": "lockstep:mirror", "Value": "true" }]);
        for (is_mirror, expected) in [
            (true, "RemoveTagsFromResource UnlabelParameterVersion PutParameter"),
            // An import keeps them.
            (false, "PutParameter"),
        ] {
            let from = server_with("ab", json!(["kept"]), json!([{ "Key": "lockstep:mirror", "Value": "true" }]));
            let to = server_with("a", json!(["kept", "old"]), tags.clone());
            let route = Route { from, to, key: None, overwrites: true, is_mirror };
            let compared = compare(&route, &json!({ "Name": "/a" })).await.expect("compared");
            let Comparison::Steps(steps) = compared else { panic!("the copy counts as changed") };
            let operations: Vec<&str> = steps.iter().map(|step| step.operation).collect();
            assert_eq!(operations.join(" "), expected);
            if is_mirror {
                assert_eq!(
                    (&steps[1].request["Labels"], &steps[0].request["TagKeys"]),
                    (&json!(["old"]), &json!(["team"]))
                );
            }
        }
    }

    #[test]
    fn a_version_is_repeated_with_all_that_it_has() {
        let version = json!({ "Name": "/a", "Type": "SecureString", "Value": "v", "Version": 3, "Tier": "Advanced",
                              "KeyId": "alias/theirs", "Labels": ["l"], "Description": "" });
        let expected =
            json!({ "Name": "/a", "Type": "SecureString", "Value": "v", "Tier": "Advanced", "Overwrite": true });
        assert_eq!(put_request(&version, None), expected);
        assert_eq!(put_request(&version, Some("alias/ours"))["KeyId"], "alias/ours");
    }
}
