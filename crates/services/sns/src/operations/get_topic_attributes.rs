//! GetTopicAttributes: returns the attributes of a topic.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_GetTopicAttributes.html>

use crate::topic::TopicName;
use crate::{Sns, SnsError, tables};
use access::policy::PolicyText;
use operation::{Call, Conditions};
use proto::sns::v1::{GetTopicAttributesRequest, GetTopicAttributesResponse};
use serde_json::{Value, json};
use state_machine::cluster;
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: GetTopicAttributesRequest,
) -> Result<GetTopicAttributesResponse, SnsError> {
    let name = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let view = sns.host.read().await?;
    let (topic, _) = sns.permitted_topic(&*view, &call, "SNS:GetTopicAttributes", &name, Conditions::NONE)?;

    let mut subscriptions = tables::subscriptions(&*view, &name.account, &name.name);
    subscriptions.retain(|(_, subscription)| !subscription.is_ended);
    let pending = subscriptions.iter().filter(|(_, subscription)| subscription.is_pending()).count();

    let policy = sns.shown_policy(&*view, &call, &name, &topic);
    let mut policy = PolicyText::parse(&policy).expect("an accepted policy is JSON");
    policy.normalize();

    let mut attributes = vec![
        ("TopicArn", name.arn.to_string()),
        ("Owner", name.account.to_string()),
        ("DisplayName", topic.display_name),
        ("Policy", policy.to_string()),
        ("SubscriptionsConfirmed", (subscriptions.len() - pending).to_string()),
        ("SubscriptionsPending", pending.to_string()),
        ("SubscriptionsDeleted", topic.subscriptions_deleted.to_string()),
    ];
    if topic.signature_version != 0 {
        attributes.push(("SignatureVersion", topic.signature_version.to_string()));
    }
    if name.is_fifo() {
        // The default, which the topic's own value replaces.
        attributes.push(("ContentBasedDeduplication", "false".to_owned()));
    }
    if cluster::is_dev(&*view) {
        let effective = effective_delivery_policy(topic.aws_only.get("DeliveryPolicy").map(String::as_str));
        attributes.push(("EffectiveDeliveryPolicy", effective));
    }

    let attributes =
        attributes.into_iter().map(|(name, value)| (name.to_owned(), value)).chain(topic.aws_only).collect();
    Ok(GetTopicAttributesResponse { attributes })
}

/// Returns the DeliveryPolicy of a topic, completed with AWS's defaults. Only development clusters have topics with
/// one, and it has no effect there: Lockstep retries a delivery by its own rules.
///
/// AWS: <https://docs.aws.amazon.com/sns/latest/dg/sns-message-delivery-retries.html>
fn effective_delivery_policy(own: Option<&str>) -> String {
    let mut policy = json!({"http": {
        "defaultHealthyRetryPolicy": {
            "minDelayTarget": 20,
            "maxDelayTarget": 20,
            "numRetries": 3,
            "numMaxDelayRetries": 0,
            "numNoDelayRetries": 0,
            "numMinDelayRetries": 0,
            "backoffFunction": "linear",
        },
        "disableSubscriptionOverrides": false,
        "defaultRequestPolicy": {"headerContentType": "text/plain; charset=UTF-8"},
    }});

    let own: Option<Value> = own.and_then(|text| serde_json::from_str(text).ok());
    for (name, value) in own.as_ref().and_then(|own| own["http"].as_object()).into_iter().flatten() {
        match (&mut policy["http"][name], value) {
            (Value::Object(default), Value::Object(value)) => default.extend(value.clone()),
            (default, value) => *default = value.clone(),
        }
    }
    policy.to_string()
}
