//! Computes the API calls that bring the copy of a secret up to date, for `lockstep import` and `mirror`. They cover
//! its versions with their ids and staging labels ("stages"), its description, its tags and its policy.
//!
//! Versions without a stage are not copied, because Secrets Manager may delete them at any time.

use super::own_arn::{self, Arns};
use super::route::{Route, all_pages, existing};
use super::step::{Comparison, Conflict, Step, entries, missing_tags, tag_conflict, text};
use anyhow::Result;
use client::AwsClient;
use serde_json::{Map, Value, json};

const CURRENT: &str = "AWSCURRENT";
const PREVIOUS: &str = "AWSPREVIOUS";

/// Returns true for a secret that another service of AWS manages, such as `rds!db-…`. No caller can create a secret with its name.
pub fn is_managed(entry: &Value) -> bool {
    text(entry, "Name").contains('!')
}

/// Compares a secret with its copy. `entry` is its entry in ListSecrets.
///
/// # Errors
/// If a server rejects a call.
pub async fn compare(route: &Route, entry: &Value) -> Result<Comparison> {
    if is_managed(entry) {
        return Ok(Comparison::Steps(Vec::new()));
    }

    let name = text(entry, "Name");
    let wanted = describe(&route.from, name).await?;
    let copied = existing(describe(&route.to, name).await, "ResourceNotFound")?;
    let wanted_stages = stages(&wanted);
    let mut copied_stages = copied.as_ref().map(stages).unwrap_or_default();

    if !route.overwrites && copied.as_ref().is_some_and(|copied| !copied["DeletedDate"].is_null()) {
        return Ok(Comparison::Conflict(Conflict::Deleted));
    }

    // A current version that the source does not know means that somebody has changed the copy.
    let current = version_with_stage(&copied_stages, CURRENT);
    if !route.overwrites
        && let Some(current) = current
        && !version_ids(&route.from, name).await?.contains(&current)
    {
        return Ok(Comparison::Conflict(Conflict::Value));
    }

    let is_staged = |id: &String| copied_stages.iter().any(|(copied, _)| copied == id);
    if copied.is_some() && !wanted_stages.iter().all(|(id, _)| is_staged(id)) {
        // The copy may have the version without a stage. Its value cannot be written again, but it can get a stage.
        let mut others = version_ids(&route.to, name).await?;
        others.retain(|id| !is_staged(id));
        copied_stages.extend(others.into_iter().map(|id| (id, Vec::new())));
    }

    if !route.overwrites && is_rolled_back(&wanted_stages, &copied_stages) {
        return Ok(Comparison::Conflict(Conflict::Rollback));
    }

    let mut steps = Vec::new();
    match &copied {
        None => steps.push(step("secret", "CreateSecret", create_request(&wanted, route.key.as_deref()))),
        Some(copied) => {
            if !copied["DeletedDate"].is_null() {
                steps.push(step("secret", "RestoreSecret", json!({ "SecretId": name })));
            }
            if text(copied, "Description") != text(&wanted, "Description") {
                let request = json!({ "SecretId": name, "Description": text(&wanted, "Description") });
                steps.push(step("description", "UpdateSecret", request));
            }
        }
    }

    if route.is_mirror {
        steps.extend(removed_stages(name, &wanted_stages, &copied_stages));
    }
    for change in changes(&wanted_stages, &copied_stages) {
        steps.push(match change {
            Change::Put { id, stages } => {
                let mut request = match value(&route.from, name, &id).await {
                    // A rotation labels its version before the function gives it a value.
                    Err(cause) if cause.is("ResourceNotFound") && !stages.iter().any(|stage| stage == CURRENT) => {
                        continue;
                    }
                    request => request?,
                };
                request["VersionStages"] = stages.into();
                step("version", "PutSecretValue", request)
            }
            Change::Move { stage, from, to } => {
                let mut request = json!({ "SecretId": name, "VersionStage": stage, "MoveToVersionId": to });
                if let Some(from) = from {
                    request["RemoveFromVersionId"] = from.into();
                }
                step("stage", "UpdateSecretVersionStage", request)
            }
        });
    }

    let copied_tags = copied.as_ref().map_or(&[][..], |copied| entries(&copied["Tags"]));
    let wanted_tags = route.tags_for_copy(entries(&wanted["Tags"]).to_vec(), &wanted);
    let removed = route.removed_tags(&wanted_tags, copied_tags);
    if !removed.is_empty() {
        steps.push(step("removed tag", "UntagResource", json!({ "SecretId": name, "TagKeys": removed })));
    }
    let tags = missing_tags(&wanted_tags, copied_tags);
    if !route.overwrites
        && let Some(conflict) = tag_conflict(&tags, copied_tags)
    {
        return Ok(Comparison::Conflict(conflict));
    }
    if !tags.is_empty() {
        steps.push(step("tag", "TagResource", json!({ "SecretId": name, "Tags": tags })));
    }

    match compare_policies(route, &wanted, copied.as_ref()).await? {
        Comparison::Steps(policy_steps) => steps.extend(policy_steps),
        conflict @ Comparison::Conflict(_) => return Ok(conflict),
    }
    Ok(Comparison::Steps(values_last(steps)))
}

/// Returns true if the source's current version has been current in the copy, and no longer is.
fn is_rolled_back(wanted: &Stages, copied: &Stages) -> bool {
    let current = version_with_stage(wanted, CURRENT);
    let Some((_, stages)) = copied.iter().find(|(id, _)| Some(id) == current.as_ref()) else { return false };
    // A version with only other stages, such as AWSPENDING, is still to become current.
    let has = |wanted: &str| stages.iter().any(|stage| stage == wanted);
    !has(CURRENT) && (has(PREVIOUS) || stages.is_empty())
}

/// The steps that remove the stages of a copy that no version of the source has.
fn removed_stages(name: &str, wanted: &Stages, copied: &Stages) -> Vec<Step> {
    let mut steps = Vec::new();
    for (id, stages) in copied {
        let other_stages = stages.iter().filter(|stage| ![CURRENT, PREVIOUS].contains(&stage.as_str()));
        for stage in other_stages.filter(|stage| version_with_stage(wanted, stage).is_none()) {
            let request = json!({ "SecretId": name, "VersionStage": stage, "RemoveFromVersionId": id });
            steps.push(step("removed stage", "UpdateSecretVersionStage", request));
        }
    }
    steps
}

/// Returns the step that gives the copy the policy of its source, or deletes that of a mirror's copy if the source has none.
async fn compare_policies(route: &Route, source: &Value, copy: Option<&Value>) -> Result<Comparison> {
    let name = text(source, "Name");
    let source_arn = text(source, "ARN");
    let original = policy(&route.from, name).await?;
    let put = |policy: &str| step("policy", "PutResourcePolicy", json!({ "SecretId": name, "ResourcePolicy": policy }));
    let steps = |step: Option<Step>| Comparison::Steps(step.into_iter().collect());

    let Some(copy) = copy else {
        let step = Step { source_arn: Some(source_arn.to_owned()), ..put(&original) };
        return Ok(steps((!original.is_empty()).then_some(step)));
    };

    // The policy of a deleted secret cannot be read, and applies again when the secret is restored.
    let present = if copy["DeletedDate"].is_null() { Some(policy(&route.to, name).await?) } else { None };
    let has_policy = present.as_ref().is_none_or(|present| !present.is_empty());
    if original.is_empty() {
        let deleted = || step("removed policy", "DeleteResourcePolicy", json!({ "SecretId": name }));
        return Ok(steps((has_policy && route.is_mirror).then(deleted)));
    }

    let wanted = own_arn::rewrite(&original, Arns { source: source_arn, copy: text(copy, "ARN") })?;
    let is_present = |policy: &str| present.as_ref().is_some_and(|present| is_same_policy(present, policy));
    if is_present(&wanted) {
        return Ok(steps(None));
    }

    // Releases up to 0.3.0 copied the original, with the source's ARN. That is no change by somebody else.
    if has_policy && !route.overwrites && !is_present(&original) {
        return Ok(Comparison::Conflict(Conflict::Policy));
    }
    Ok(steps(Some(put(&wanted))))
}

/// Moves the steps of versions behind those of tags and the policy, so that no value is readable without a policy that
/// denies access to it. The policy's step can fail: it may name a user or role that does not exist here.
fn values_last(mut steps: Vec<Step>) -> Vec<Step> {
    steps.sort_by_key(|step| ["version", "stage"].contains(&step.subject));
    steps
}

/// Stages by the id of their version.
type Stages = Vec<(String, Vec<String>)>;

/// A difference between the versions.
#[derive(Debug, PartialEq)]
enum Change {
    /// A new version with these stages.
    Put { id: String, stages: Vec<String> },
    /// A stage moves to a version that exists.
    Move { stage: String, from: Option<String>, to: String },
}

/// Returns the changes in a safe order: only the source's previous and current versions ever get AWSCURRENT.
fn changes(wanted: &Stages, copied: &Stages) -> Vec<Change> {
    let mut changes = Vec::new();
    let current = version_with_stage(wanted, CURRENT);
    let is_copied = |id: &String| copied.iter().any(|(copied, _)| copied == id);

    if current != version_with_stage(copied, CURRENT) {
        let mut from = version_with_stage(copied, CURRENT);
        // AWSPREVIOUS goes to the version that loses AWSCURRENT. So a missing previous version is put as current first.
        for id in [version_with_stage(wanted, PREVIOUS), current.clone()].into_iter().flatten() {
            if !is_copied(&id) {
                from = Some(id.clone());
                changes.push(Change::Put { id, stages: vec![CURRENT.to_owned()] });
            } else if Some(&id) == current.as_ref() {
                changes.push(Change::Move { stage: CURRENT.to_owned(), from: from.take(), to: id });
            }
        }
    }

    // Then the other stages, such as AWSPENDING and those of users.
    for (id, stages) in wanted {
        let missing_stages = stages.iter().filter(|stage| ![CURRENT, PREVIOUS].contains(&stage.as_str()));
        let missing_stages: Vec<String> =
            missing_stages.filter(|stage| version_with_stage(copied, stage).as_ref() != Some(id)).cloned().collect();
        let is_put = changes.iter().any(|change| matches!(change, Change::Put { id: put, .. } if put == id));
        if missing_stages.is_empty() {
            continue;
        }
        if is_copied(id) || is_put {
            let moved =
                |stage: String| Change::Move { from: version_with_stage(copied, &stage), stage, to: id.clone() };
            changes.extend(missing_stages.into_iter().map(moved));
        } else {
            changes.push(Change::Put { id: id.clone(), stages: missing_stages });
        }
    }
    changes
}

/// Returns the id of the version that has a stage.
fn version_with_stage(stages: &Stages, stage: &str) -> Option<String> {
    let found = stages.iter().find(|(_, stages)| stages.iter().any(|label| label == stage));
    found.map(|(id, _)| id.clone())
}

fn stages(secret: &Value) -> Stages {
    let texts = |list: &Value| entries(list).iter().filter_map(|stage| Some(stage.as_str()?.to_owned())).collect();
    let versions = secret["VersionIdsToStages"].as_object();
    versions.into_iter().flatten().map(|(id, stages)| (id.clone(), texts(stages))).collect()
}

async fn describe(server: &AwsClient, name: &str) -> Result<Value, client::CallError> {
    server.call("secretsmanager", "DescribeSecret", &json!({ "SecretId": name })).await
}

/// The ids of all versions, also of those without a stage.
async fn version_ids(server: &AwsClient, name: &str) -> Result<Vec<String>> {
    let request = json!({ "SecretId": name, "IncludeDeprecated": true });
    let versions = all_pages(server, "secretsmanager", "ListSecretVersionIds", request, "Versions").await?;
    Ok(versions.iter().map(|version| text(version, "VersionId").to_owned()).collect())
}

/// The request that recreates a version under the same id.
async fn value(server: &AwsClient, name: &str, id: &str) -> Result<Value, client::CallError> {
    let request = json!({ "SecretId": name, "VersionId": id });
    let mut found = server.call("secretsmanager", "GetSecretValue", &request).await?;
    let mut request = json!({ "SecretId": name, "ClientRequestToken": id });
    for member in ["SecretString", "SecretBinary"] {
        match found[member].take() {
            Value::Null => {}
            value => request[member] = value,
        }
    }
    Ok(request)
}

/// The resource policy as it is written; empty if there is none.
async fn policy(server: &AwsClient, name: &str) -> Result<String> {
    let response = server.call("secretsmanager", "GetResourcePolicy", &json!({ "SecretId": name })).await?;
    Ok(text(&response, "ResourcePolicy").to_owned())
}

/// Ignores white space, because a server may format the policies that it stores.
fn is_same_policy(one: &str, other: &str) -> bool {
    let parse = |policy: &str| serde_json::from_str::<Value>(policy).ok();
    one == other || parse(one).is_some_and(|one| Some(one) == parse(other))
}

fn create_request(wanted: &Value, key: Option<&str>) -> Value {
    let mut request = Map::from_iter([("Name".to_owned(), wanted["Name"].clone())]);
    let description = Some(text(wanted, "Description")).filter(|description| !description.is_empty());
    for (member, value) in [("Description", description), ("KmsKeyId", key)] {
        request.extend(value.map(|value| (member.to_owned(), value.into())));
    }
    request.into()
}

fn step(subject: &'static str, operation: &'static str, request: Value) -> Step {
    Step::new(subject, "secretsmanager", operation, request)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::copy::kit::server;

    /// Reads `1:AWSCURRENT,blue 2:green`.
    fn versions(text: &str) -> Stages {
        let version = |text: &str| {
            let (id, stages) = text.split_once(':').expect("an id and stages");
            (id.to_owned(), stages.split(',').map(str::to_owned).collect())
        };
        text.split_whitespace().map(version).collect()
    }

    fn check(wanted: &str, copied: &str, expected: &[&str]) {
        let shown = |change: Change| match change {
            Change::Put { id, stages } => format!("{id} {}", stages.join(",")),
            Change::Move { stage, from, to } => format!("{stage} {}>{to}", from.unwrap_or_default()),
        };
        let found: Vec<_> = changes(&versions(wanted), &versions(copied)).into_iter().map(shown).collect();
        assert_eq!(found, expected, "{wanted} from {copied}");
    }

    #[test]
    fn versions_become_current_in_their_order() {
        check("3:AWSCURRENT 2:AWSPREVIOUS", "", &["2 AWSCURRENT", "3 AWSCURRENT"]);
        check("3:AWSCURRENT 2:AWSPREVIOUS", "2:AWSCURRENT", &["3 AWSCURRENT"]);
        check("3:AWSCURRENT 2:AWSPREVIOUS", "3:AWSCURRENT 2:AWSPREVIOUS", &[]);
        check("4:AWSCURRENT 3:AWSPREVIOUS", "2:AWSCURRENT 1:AWSPREVIOUS", &["3 AWSCURRENT", "4 AWSCURRENT"]);
        // The previous version became the current one again.
        check("2:AWSCURRENT 3:AWSPREVIOUS", "3:AWSCURRENT 2:AWSPREVIOUS", &["AWSCURRENT 3>2"]);
        check("2:AWSCURRENT 3:AWSPREVIOUS", "1:AWSCURRENT 2:AWSPENDING", &["3 AWSCURRENT", "AWSCURRENT 3>2"]);
    }

    #[tokio::test]
    async fn a_copy_follows_a_source_that_goes_back() {
        let stages = json!({ "1": ["AWSCURRENT"], "3": ["AWSPREVIOUS"] });
        let source =
            json!({ "DescribeSecret": { "Name": "a", "VersionIdsToStages": stages }, "GetResourcePolicy": {} });
        let deleted = json!({ "DescribeSecret": { "DeletedDate": 1, "VersionIdsToStages": stages } });
        let newer = json!({
            "DescribeSecret": { "VersionIdsToStages": { "3": ["AWSCURRENT"], "2": ["AWSPREVIOUS"] } },
            "GetResourcePolicy": {},
            "ListSecretVersionIds": { "Versions": [{ "VersionId": "1" }, { "VersionId": "2" }, { "VersionId": "3" }] },
        });
        for (copy, expected) in [(deleted, "RestoreSecret"), (newer, "UpdateSecretVersionStage")] {
            let from = server(source.clone());
            let to = server(copy);
            let route = Route { from, to, key: None, overwrites: true, is_mirror: false };
            let compared = compare(&route, &json!({ "Name": "a" })).await.expect("compared");
            let Comparison::Steps(steps) = compared else { panic!("the copy counts as changed") };
            let operations: Vec<&str> = steps.iter().map(|step| step.operation).collect();
            assert_eq!(operations, [expected]);
        }
    }

    #[tokio::test]
    async fn a_mirror_removes_the_tags_and_the_policy_that_the_source_lost() {
        let stages = json!({ "1": ["AWSCURRENT"] });
        let source =
            json!({ "DescribeSecret": { "Name": "a", "VersionIdsToStages": stages }, "GetResourcePolicy": {} });
        let tags = json!([{ "Key": "team", "Value": "a" }, { "Key": "lockstep:mirror", "Value": "true" }]);
        let live = json!({
            "DescribeSecret": { "VersionIdsToStages": stages, "Tags": tags },
            "GetResourcePolicy": { "ResourcePolicy": "{\"Statement\":[]}" },
        });
        let deleted = json!({ "DescribeSecret": { "DeletedDate": 1, "VersionIdsToStages": stages, "Tags": tags } });
        for (copy, is_mirror, expected) in [
            (&live, true, "UntagResource DeleteResourcePolicy"),
            (&deleted, true, "RestoreSecret UntagResource DeleteResourcePolicy"),
            // An import keeps them.
            (&live, false, ""),
        ] {
            let from = server(source.clone());
            let to = server(copy.clone());
            let route = Route { from, to, key: None, overwrites: true, is_mirror };
            let compared = compare(&route, &json!({ "Name": "a" })).await.expect("compared");
            let Comparison::Steps(steps) = compared else { panic!("the copy counts as changed") };
            let operations: Vec<&str> = steps.iter().map(|step| step.operation).collect();
            assert_eq!(operations.join(" "), expected);
        }
    }

    #[tokio::test]
    async fn a_secret_that_rds_manages_is_left_out() {
        let route =
            Route { from: server(json!({})), to: server(json!({})), key: None, overwrites: false, is_mirror: false };
        let compared = compare(&route, &json!({ "Name": "rds!db-1" })).await.expect("no call fails");
        assert!(matches!(compared, Comparison::Steps(steps) if steps.is_empty()));
    }

    #[test]
    fn a_mirror_removes_the_stages_that_the_source_lost() {
        let wanted = "2:AWSCURRENT,blue";
        let copied = "2:AWSCURRENT 1:AWSPREVIOUS,blue,green";
        let steps = removed_stages("a", &versions(wanted), &versions(copied));
        let requests: Vec<&Value> = steps.iter().map(|step| &step.request).collect();
        assert_eq!(requests, [&json!({ "SecretId": "a", "VersionStage": "green", "RemoveFromVersionId": "1" })]);
    }

    #[test]
    fn a_copy_gets_its_tags_and_its_policy_before_its_values() {
        let steps = ["secret", "version", "stage", "version", "tag", "policy"].map(|part| step(part, "", Value::Null));
        let order: Vec<&str> = values_last(steps.into()).iter().map(|step| step.subject).collect();
        assert_eq!(order, ["secret", "tag", "policy", "version", "stage", "version"]);
    }

    #[test]
    fn a_version_with_another_stage_never_is_current() {
        check("1:AWSCURRENT 2:AWSPENDING", "", &["1 AWSCURRENT", "2 AWSPENDING"]);
        check("1:AWSCURRENT,blue", "", &["1 AWSCURRENT", "blue >1"]);
        check("1:AWSCURRENT 2:AWSPENDING", "1:AWSCURRENT,AWSPENDING", &["2 AWSPENDING"]);
        check("1:AWSCURRENT,blue 2:AWSPREVIOUS", "1:AWSCURRENT 2:AWSPREVIOUS,blue", &["blue 2>1"]);
    }
}
