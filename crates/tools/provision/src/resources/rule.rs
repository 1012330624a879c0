//! AWS::Events::Rule, with its targets.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-events-rule.html>

use super::arn_tags::{self, TAG};
use super::{attributes, kept, members, text, wanted_tags, with};
use crate::{Account, Physical};
use anyhow::{Result, ensure};
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted};

const SERVICE: &str = "events";
/// PutRule writes all of them at once.
const MEMBERS: [&str; 5] = ["Description", "EventPattern", "RoleArn", "ScheduleExpression", "State"];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    // The rule cannot be looked up before the name of its bus is known.
    if wanted.is_later("EventBusName") {
        return Ok(None);
    }
    let Some(rule) = account.find(SERVICE, "DescribeRule", named(wanted, "Name", name).into()).await? else {
        return Ok(None);
    };

    let mut found = Found { attributes: identity(&text(&rule["Arn"])), ..members(&rule, &MEMBERS) };
    if let Some(pattern) = found.members.get_mut("EventPattern") {
        *pattern = serde_json::from_str(&text(pattern))?;
    }
    if wanted.value("Targets").is_some() {
        let mut listed = account.call(SERVICE, "ListTargetsByRule", named(wanted, "Rule", name).into()).await?;
        let by_id = |target: &mut Value| Some((text(&target.as_object_mut()?.remove("Id")?), target.take()));
        found
            .members
            .insert("Targets", listed["Targets"].as_array_mut().into_iter().flatten().filter_map(by_id).collect());
    }
    arn_tags::read(account, SERVICE, wanted, found).await.map(Some)
}

/// A request with the rule's bus, and its name as `member`.
fn named(wanted: &Wanted<'_>, member: &str, name: &str) -> Map<String, Value> {
    with(wanted.request(&["EventBusName"]), member, name)
}

/// Returns `Arn` and `Ref`. `Ref` is `BUS|RULE`, or only `RULE` on the default bus.
fn identity(arn: &str) -> Attributes {
    let mut all = attributes(&["Arn"], arn);
    all.extend(attributes(&["Ref"], &arn.split_once(":rule/").unwrap_or_default().1.replace('/', "|")));
    all
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let request = with(wanted.request(&MEMBERS), "Tags", wanted_tags(wanted, TAG));
    let rule = put(account, wanted, name, request).await?;
    change_targets(account, wanted, name, edits).await?;
    Ok(identity(&text(&rule["RuleArn"])))
}

pub(super) async fn change(
    account: &Account,
    wanted: &Wanted<'_>,
    name: &str,
    found: &Found,
    edits: &[Edit],
) -> Result<()> {
    if edits.iter().any(|edit| MEMBERS.contains(&edit.name)) {
        put(account, wanted, name, kept(found, wanted, &MEMBERS)).await?;
    }
    change_targets(account, wanted, name, edits).await?;
    arn_tags::change(account, SERVICE, found, edits).await
}

async fn put(account: &Account, wanted: &Wanted<'_>, name: &str, mut request: Map<String, Value>) -> Result<Value> {
    request.entry("EventPattern").and_modify(|pattern| *pattern = pattern.to_string().into());
    request.extend(named(wanted, "Name", name));
    account.call(SERVICE, "PutRule", request.into()).await
}

/// Removes first, because a rule can only have five targets.
async fn change_targets(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<()> {
    let Some(edit) = edits.iter().find(|edit| edit.name == "Targets") else { return Ok(()) };
    let with_id = |(id, target): &(String, Value)| Some(with(target.as_object()?.clone(), "Id", id.as_str()).into());
    let removed = edit.removed.iter().map(|id| id.as_str().into()).collect();
    let added: Vec<Value> = edit.added.iter().filter_map(with_id).collect();

    for (operation, member, entries) in [("RemoveTargets", "Ids", removed), ("PutTargets", "Targets", added)] {
        if !entries.is_empty() {
            let response =
                account.call(SERVICE, operation, with(named(wanted, "Rule", name), member, entries).into()).await?;
            ensure!(response["FailedEntryCount"] == 0, "{SERVICE} {operation}: {}", response["FailedEntries"]);
        }
    }
    Ok(())
}

/// EventBridge deletes a rule only without targets.
pub(super) async fn delete(account: &Account, rule: &Physical) -> Result<()> {
    let bus = rule.version.members.get("EventBusName").cloned().unwrap_or(json!("default"));
    let targets: Vec<_> = rule.version.entries("Targets").collect();
    if !targets.is_empty() {
        account
            .remove_entry(SERVICE, "RemoveTargets", json!({ "EventBusName": bus, "Rule": rule.name, "Ids": targets }))
            .await?;
    }
    account.remove(SERVICE, "DeleteRule", json!({ "EventBusName": bus, "Name": rule.name })).await
}
