//! AWS::SNS::Topic and AWS::SNS::TopicPolicy.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-sns-topic.html>

use super::{added_tags, attributes, keys, members, policy, subscription, tags, text, wanted_tags};
use crate::{Account, Physical};
use anyhow::Result;
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted, is_same_policy};

const SERVICE: &str = "sns";
const ARN: [&str; 2] = ["Ref", "TopicArn"];
const TAG: [&str; 2] = ["Key", "Value"];
/// The actions of a topic's default policy.
const OWNER_ACTIONS: [&str; 8] = [
    "SNS:GetTopicAttributes",
    "SNS:SetTopicAttributes",
    "SNS:AddPermission",
    "SNS:RemovePermission",
    "SNS:DeleteTopic",
    "SNS:Subscribe",
    "SNS:ListSubscriptionsByTopic",
    "SNS:Publish",
];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let arn = account.arn(SERVICE, name);
    let Some(topic) = read(account, &arn).await? else { return Ok(None) };
    let mut found = members(&topic, &["DisplayName", "SignatureVersion"]);
    found.attributes = attributes(&ARN, &arn);

    if wanted.value("Tags").is_some() {
        let listed = account.call(SERVICE, "ListTagsForResource", json!({ "ResourceArn": arn })).await?;
        found.members.insert("Tags", tags(&listed["Tags"], TAG));
    }
    if let Some(Value::Array(listed)) = wanted.value("Subscription") {
        // Report only the declared subscriptions. Others may be resources of their own, and must stay.
        let all = subscription::list(account, &arn).await?;
        let exists = |declared: &&Value| all.iter().any(|live| subscription::is_same(live, declared));
        found.members.insert("Subscription", listed.iter().filter(exists).cloned().collect());
    }
    Ok(Some(found))
}

/// Returns the attributes of a topic.
async fn read(account: &Account, arn: &str) -> Result<Option<Value>> {
    let topic = account.find(SERVICE, "GetTopicAttributes", json!({ "TopicArn": arn })).await?;
    Ok(topic.map(|mut topic| topic["Attributes"].take()))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let created =
        account.call(SERVICE, "CreateTopic", json!({ "Name": name, "Tags": wanted_tags(wanted, TAG) })).await?;
    change(account, wanted, name, edits.iter().filter(|edit| edit.name != "Tags").collect()).await?;
    Ok(attributes(&ARN, &text(&created["TopicArn"])))
}

pub(super) async fn change(account: &Account, wanted: &Wanted<'_>, name: &str, edits: Vec<&Edit>) -> Result<()> {
    let arn = account.arn(SERVICE, name);
    for edit in edits {
        match (edit.name, edit.value.as_ref().unwrap_or(&Value::Null)) {
            ("Tags", _) => retag(account, &arn, edit).await?,
            (_, Value::Array(subscriptions)) => resubscribe(account, wanted, &arn, subscriptions).await?,
            (name, value) => set(account, &arn, name, value).await?,
        }
    }
    Ok(())
}

/// Adds the subscriptions, and ends those that only a stack's previous template had.
async fn resubscribe(account: &Account, wanted: &Wanted<'_>, arn: &str, subscriptions: &[Value]) -> Result<()> {
    for declared in subscriptions {
        subscription::subscribe(account, arn, declared, &Map::new()).await?;
    }

    let Some(Value::Array(previous)) = wanted.previous.members.get("Subscription") else { return Ok(()) };
    for live in subscription::list(account, arn).await? {
        let is_in = |list: &[Value]| list.iter().any(|declared| subscription::is_same(&live, declared));
        if is_in(previous) && !is_in(subscriptions) {
            subscription::unsubscribe(account, &text(&live["SubscriptionArn"])).await?;
        }
    }
    Ok(())
}

async fn retag(account: &Account, arn: &str, edit: &Edit) -> Result<()> {
    if !edit.added.is_empty() {
        account.call(SERVICE, "TagResource", json!({ "ResourceArn": arn, "Tags": added_tags(edit, TAG) })).await?;
    }
    if !edit.removed.is_empty() {
        account.call(SERVICE, "UntagResource", json!({ "ResourceArn": arn, "TagKeys": edit.removed })).await?;
    }
    Ok(())
}

fn set_attribute_request(arn: &str, name: &str, value: &Value) -> Value {
    json!({ "TopicArn": arn, "AttributeName": name, "AttributeValue": text(value) })
}

pub(super) async fn set(account: &Account, arn: &str, name: &str, value: &Value) -> Result<()> {
    account.call(SERVICE, "SetTopicAttributes", set_attribute_request(arn, name, value)).await.map(drop)
}

pub(super) async fn delete(account: &Account, name: &str) -> Result<()> {
    account.remove(SERVICE, "DeleteTopic", json!({ "TopicArn": account.arn(SERVICE, name) })).await
}

/// Finds the wanted topics that already have the policy. `None` if none has it.
pub(super) async fn find_policy(account: &Account, wanted: &Wanted<'_>) -> Result<Option<Found>> {
    let Some(document) = wanted.value("PolicyDocument") else { return Ok(None) };
    let mut topics = Map::new();
    for arn in keys(wanted, "Topics") {
        if read(account, &arn).await?.is_some_and(|topic| is_same_policy(document, &policy(&topic["Policy"]))) {
            topics.insert(arn, Value::Null);
        }
    }

    let state = (!topics.is_empty()).then(|| json!({ "PolicyDocument": document, "Topics": topics }));
    Ok(state.map(|state| members(&state, &["PolicyDocument", "Topics"])))
}

pub(super) async fn put_policy(account: &Account, wanted: &Wanted<'_>) -> Result<Attributes> {
    for arn in keys(wanted, "Topics") {
        set(account, &arn, "Policy", wanted.value("PolicyDocument").unwrap_or(&Value::Null)).await?;
    }
    Ok(Attributes::new())
}

/// A topic always has a policy, so it gets the default one again.
pub(super) async fn detach_policy(account: &Account, policy: &Physical) -> Result<()> {
    for arn in policy.version.entries("Topics") {
        account
            .remove(SERVICE, "SetTopicAttributes", set_attribute_request(arn, "Policy", &default_policy(arn)))
            .await?;
    }
    Ok(())
}

/// The policy of a topic, unless it is the default one.
pub(super) async fn custom_policy(account: &Account, arn: &str) -> Result<Option<Value>> {
    let document = read(account, arn).await?.map(|topic| policy(&topic["Policy"]));
    Ok(document.filter(|document| !is_same_policy(document, &default_policy(arn))))
}

fn default_policy(arn: &str) -> Value {
    // The fifth field of the ARN is the owner's account.
    let statement = json!({
        "Sid": "__default_statement_ID",
        "Effect": "Allow",
        "Principal": { "AWS": "*" },
        "Action": OWNER_ACTIONS,
        "Resource": arn,
        "Condition": { "StringEquals": { "AWS:SourceOwner": arn.split(':').nth(4) } },
    });
    json!({ "Version": "2008-10-17", "Id": "__default_policy_ID", "Statement": [statement] })
}
