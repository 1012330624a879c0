//! AWS::SNS::Subscription. It is found by its topic, protocol and endpoint.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-sns-subscription.html>

use super::{attributes, members, text};
use crate::apply::accounts::{Account, answer, found};
use anyhow::{Context as _, Result};
use proto::sns::v1::{
    GetSubscriptionAttributesRequest, ListSubscriptionsByTopicRequest, SetSubscriptionAttributesRequest,
    SubscribeRequest, Subscription,
};
use serde_json::{Map, Value};
use template::{Attribute, Attributes, Edit, Found, Wanted};

const ARN: [&str; 2] = ["Ref", "Arn"];
const IDENTITY: [&str; 2] = ["Endpoint", "Protocol"];
const SETTINGS: [&str; 3] = ["FilterPolicy", "FilterPolicyScope", "RawMessageDelivery"];

pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, topic: &str) -> Result<Option<Found>> {
    let mut state = Value::Object(wanted.request(&IDENTITY));
    let all = list(account, topic).await?;
    let Some(arn) = all.iter().find(|there| is_same(there, &state)).map(Subscription::subscription_arn) else {
        return Ok(None);
    };
    let mut known = attributes(&ARN, arn);
    if arn.starts_with("arn:") {
        let request = GetSubscriptionAttributesRequest { subscription_arn: Some(arn.to_owned()) };
        let read = account.client.sns().get_subscription_attributes(request).await;
        let settings = answer("sns GetSubscriptionAttributes", read)?.attributes;
        for (name, text) in settings.into_iter().filter(|(name, _)| SETTINGS.contains(&name.as_str())) {
            state[name] = serde_json::from_str(&text).unwrap_or_else(|_| text.into());
        }
    } else {
        // Until it is confirmed, lists hide its ARN, so its settings can neither be read nor changed.
        wanted.request(&SETTINGS).into_iter().for_each(|(name, value)| state[name] = value);
        known.values_mut().for_each(|arn| *arn = Attribute::Withheld);
    }
    Ok(Some(Found { attributes: known, ..members(&state, &[&IDENTITY[..], &SETTINGS].concat()) }))
}

/// Returns the subscriptions of a topic.
pub(super) async fn list(account: &Account, topic: &str) -> Result<Vec<Subscription>> {
    let (mut all, mut next_token) = (Vec::new(), None);
    loop {
        let request = ListSubscriptionsByTopicRequest { topic_arn: Some(topic.to_owned()), next_token };
        let page = account.client.sns().list_subscriptions_by_topic(request).await;
        let page = found("sns ListSubscriptionsByTopic", page)?.unwrap_or_default();
        all.extend(page.subscriptions);
        next_token = page.next_token;
        if next_token.is_none() {
            return Ok(all);
        }
    }
}

/// `wanted` has a `Protocol` and an `Endpoint`.
pub(super) fn is_same(there: &Subscription, wanted: &Value) -> bool {
    let endpoint = wanted["Endpoint"].as_str().map(without_login);
    wanted["Protocol"] == there.protocol() && endpoint == Some(without_login(there.endpoint()))
}

/// Lists hide the password in a URL.
fn without_login(endpoint: &str) -> (&str, &str) {
    let Some((scheme, rest)) = endpoint.split_once("://") else { return ("", endpoint) };
    let authority = &rest[..rest.find(['/', '?', '#']).unwrap_or(rest.len())];
    (scheme, &rest[authority.rfind('@').map_or(0, |at| at + 1)..])
}

pub(super) async fn create(account: &Account, wanted: &Wanted<'_>, topic: &str) -> Result<Attributes> {
    let arn = subscribe(account, topic, &wanted.request(&IDENTITY).into(), &wanted.request(&SETTINGS)).await?;
    Ok(attributes(&ARN, &arn))
}

/// Returns the subscription's ARN. `identity` has a `Protocol` and an `Endpoint`.
pub(super) async fn subscribe(
    account: &Account,
    topic: &str,
    identity: &Value,
    settings: &Map<String, Value>,
) -> Result<String> {
    let [endpoint, protocol] = IDENTITY.map(|name| identity.get(name).map(text));
    let attributes = settings.iter().map(|(name, value)| (name.clone(), text(value))).collect();
    let (topic_arn, return_subscription_arn) = (Some(topic.to_owned()), Some(true));
    let request = SubscribeRequest { topic_arn, protocol, endpoint, attributes, return_subscription_arn };
    Ok(answer("sns Subscribe", account.client.sns().subscribe(request).await)?.subscription_arn().to_owned())
}

pub(super) async fn change(account: &Account, found: &Found, edits: &[Edit]) -> Result<()> {
    let arn = match found.attributes.get("Arn") {
        Some(Attribute::Text(arn)) => Some(arn),
        _ => None,
    };
    for edit in edits {
        let subscription_arn = Some(arn.context("a subscription can only be changed after it is confirmed")?.clone());
        let (attribute_name, attribute_value) = (Some(edit.name.to_owned()), edit.value.as_ref().map(text));
        let request = SetSubscriptionAttributesRequest { subscription_arn, attribute_name, attribute_value };
        answer("sns SetSubscriptionAttributes", account.client.sns().set_subscription_attributes(request).await)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endpoints_are_compared_without_their_login() {
        assert_eq!(without_login("https://ann:pw@host/a@b"), without_login("https://ann:****@host/a@b"));
        assert_ne!(without_login("https://host/a@b"), without_login("https://other/a@b"));
        assert_ne!(without_login("ann@example.com"), without_login("bob@example.com"));
    }
}
