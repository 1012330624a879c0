//! ListSubscriptionsByTopic: lists the subscriptions of a topic, 100 at a time.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_ListSubscriptionsByTopic.html>

use crate::subscription::listed;
use crate::tables::{self, SubscriptionKey, SubscriptionRecord};
use crate::topic::TopicName;
use crate::{Sns, SnsError};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::sns::v1::{ListSubscriptionsByTopicRequest, ListSubscriptionsByTopicResponse};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: ListSubscriptionsByTopicRequest,
) -> Result<ListSubscriptionsByTopicResponse, SnsError> {
    let topic = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let view = sns.host.read().await?;
    let _topic = sns.permitted_topic(&*view, &call, "SNS:ListSubscriptionsByTopic", &topic, Conditions::NONE)?;

    let prefix = tables::subscriptions_of(&topic.account, &topic.name);
    let token = request.next_token.as_deref();
    // The ARN binds the page token to this topic.
    let listing = format!("ListSubscriptionsByTopic {}", topic.arn);
    let (rows, next_token) = sns.page(&*view, &call, &listing, &prefix, token)?;

    let subscriptions = rows.into_iter().map(|(_, row)| {
        let record = SubscriptionRecord::decode(row.as_slice()).expect("a row of subscriptions is one");
        let account = topic.account.to_string();
        let topic = topic.name.clone();
        let id = record.id.clone();
        listed(&call.region, &SubscriptionKey { account, topic, id }, record)
    });
    Ok(ListSubscriptionsByTopicResponse { subscriptions: subscriptions.collect(), next_token })
}
