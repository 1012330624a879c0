//! AWS::SNS::Topic and AWS::SNS::TopicPolicy.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-sns-topic.html>

use super::{attributes, keys, members, policy, subscription, tag_pairs, text};
use crate::apply::accounts::{Account, answer, found};
use anyhow::Result;
use proto::sns::v1::{
    CreateTopicRequest, GetTopicAttributesRequest, ListTagsForResourceRequest, SetTopicAttributesRequest, Tag,
    TagResourceRequest, UntagResourceRequest,
};
use serde_json::{Map, Value, json};
use template::{Attributes, Edit, Found, Wanted, is_same_policy};

const ARN: [&str; 2] = ["Ref", "TopicArn"];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, name: &str) -> Result<Option<Found>> {
    let arn = account.arn("sns", name);
    let Some(topic) = read(account, &arn).await? else { return Ok(None) };
    let mut found = members(&topic, &["DisplayName", "SignatureVersion"]);
    found.attributes = attributes(&ARN, &arn);
    if wanted.value("Tags").is_some() {
        let request = ListTagsForResourceRequest { resource_arn: Some(arn.clone()) };
        let tags = answer("sns ListTagsForResource", account.client.sns().list_tags_for_resource(request).await)?.tags;
        found.members.insert("Tags", tags.iter().map(|tag| (tag.key(), tag.value())).collect());
    }
    if let Some(Value::Array(listed)) = wanted.value("Subscription") {
        // Other subscriptions stay: they may be resources of their own.
        let all = subscription::list(account, &arn).await?;
        let exists = |one: &&Value| all.iter().any(|there| subscription::is_same(there, one));
        found.members.insert("Subscription", listed.iter().filter(exists).cloned().collect());
    }
    Ok(Some(found))
}

/// Returns the attributes of a topic.
async fn read(account: &Account, arn: &str) -> Result<Option<Value>> {
    let request = GetTopicAttributesRequest { topic_arn: Some(arn.to_owned()) };
    let topic = found("sns GetTopicAttributes", account.client.sns().get_topic_attributes(request).await)?;
    Ok(topic.map(|topic| topic.attributes.into_iter().collect()))
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, name: &str, edits: &[Edit]) -> Result<Attributes> {
    let tags = tag_pairs(wanted.value("Tags").and_then(Value::as_object).into_iter().flatten(), tag);
    let request = CreateTopicRequest { name: Some(name.to_owned()), tags, ..Default::default() };
    let created = answer("sns CreateTopic", account.client.sns().create_topic(request).await)?;
    change(account, name, edits.iter().filter(|edit| edit.name != "Tags")).await?;
    Ok(attributes(&ARN, created.topic_arn()))
}

pub(super) async fn change(account: &Account, name: &str, edits: impl Iterator<Item = &Edit>) -> Result<()> {
    let arn = account.arn("sns", name);
    for edit in edits {
        match (edit.name, edit.value.as_ref().unwrap_or(&Value::Null)) {
            ("Tags", _) => retag(account, &arn, edit).await?,
            (_, Value::Array(subscriptions)) => {
                for one in subscriptions {
                    subscription::subscribe(account, &arn, one, &Map::new()).await?;
                }
            }
            (name, value) => set(account, &arn, name, value).await?,
        }
    }
    Ok(())
}

fn tag(key: Option<String>, value: Option<String>) -> Tag {
    Tag { key, value }
}

async fn retag(account: &Account, arn: &str, edit: &Edit) -> Result<()> {
    let (mut sns, resource_arn) = (account.client.sns(), || Some(arn.to_owned()));
    if !edit.added.is_empty() {
        let tags = tag_pairs(edit.added.iter().map(|(key, value)| (key, value)), tag);
        answer("sns TagResource", sns.tag_resource(TagResourceRequest { resource_arn: resource_arn(), tags }).await)?;
    }
    if !edit.removed.is_empty() {
        let request = UntagResourceRequest { resource_arn: resource_arn(), tag_keys: edit.removed.clone() };
        answer("sns UntagResource", sns.untag_resource(request).await)?;
    }
    Ok(())
}

async fn set(account: &Account, arn: &str, name: &str, value: &Value) -> Result<()> {
    let [topic_arn, attribute_name, attribute_value] = [arn.to_owned(), name.to_owned(), text(value)].map(Some);
    let request = SetTopicAttributesRequest { topic_arn, attribute_name, attribute_value };
    answer("sns SetTopicAttributes", account.client.sns().set_topic_attributes(request).await).map(drop)
}

/// A policy counts as found with the topics that have it.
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
