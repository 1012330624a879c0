//! Subscribe: subscribes an endpoint to a topic. The owner of a URL or a mailbox gets a message and has to confirm it.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_Subscribe.html>

use crate::attributes::Support;
use crate::limits::{FILTERS_BYTES_MAX, SUBSCRIPTIONS_MAX};
use crate::subscription::{check_endpoint, needs_confirmation};
use crate::tables::state::{ExpireSubscriptionCommand, SubscribeCommand, SubscribeReply};
use crate::tables::{self, FORMAT, SubscriptionKey, SubscriptionRecord, SubscriptionSettings};
use crate::topic::TopicName;
use crate::{Sns, SnsError, attributes};
use access::{CallerKind, one};
use operation::{Call, Conditions};
use proto::sns::v1::{SubscribeRequest, SubscribeResponse};
use state_machine::delivery::Progress;
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(sns: Arc<Sns>, call: Call, request: SubscribeRequest) -> Result<SubscribeResponse, SnsError> {
    let topic = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let protocol = request.protocol.unwrap_or_default();
    let endpoint = request.endpoint.unwrap_or_default();
    let is_dev = sns.host.is_dev();
    check_endpoint(&protocol, &endpoint, is_dev)?;
    if topic.is_fifo() && protocol != "sqs" {
        return Err(SnsError::invalid("Protocol Reason: Only SQS queues can subscribe to FIFO topics"));
    }

    let is_own = |arn: &Arn| arn.account() == call.caller.account.as_str();
    let function: Option<Arn> = endpoint.parse().ok().filter(|arn: &Arn| protocol == "lambda" && is_own(arn));
    if protocol == "lambda" && !is_dev && function.is_none() {
        return Err(SnsError::invalid("Endpoint Reason: The function belongs to another account"));
    }

    let mut settings = SubscriptionSettings::default();
    for (name, value) in &request.attributes {
        if attributes::read(&mut settings, name, value, is_dev)? == Support::Unsupported {
            return Err(SnsError::invalid(format!("Attributes Reason: The attribute {name} is not supported")));
        }
    }
    attributes::check(&settings, &protocol)?;

    if !is_dev {
        let invalid = |reason| SnsError::invalid(format!("Endpoint Reason: {reason}"));
        sns.endpoints.check(call.caller.account.as_str(), &protocol, &endpoint).map_err(invalid)?;
    }
    // A development cluster accepts functions that only AWS has. It never calls them, so the caller needs no permission for them.
    let function = function.filter(|_| sns.endpoints.check(call.caller.account.as_str(), &protocol, &endpoint).is_ok());

    let principal = match &call.caller.kind {
        CallerKind::Role { role } => role,
        _ => &call.caller.arn,
    };
    let subscription = SubscriptionRecord {
        format: FORMAT,
        id: operation::random_uuid().to_string(),
        owner: call.caller.account.to_string(),
        principal: principal.clone(),
        endpoint,
        settings: (!request.attributes.is_empty()).then_some(settings),
        was_authenticated: !needs_confirmation(&protocol),
        // An unsubscribe link only needs the subscription's ARN, which listings show, too. So a subscription that the
        // call itself confirms can only be ended by a signed call.
        keeps_strangers_out: !needs_confirmation(&protocol),
        protocol,
        ..SubscriptionRecord::default()
    };

    let conditions = |key: &str| match key {
        "sns:Protocol" => one(&subscription.protocol),
        "sns:Endpoint" => one(&subscription.endpoint),
        _ => None,
    };
    let decide = |view: &dyn View| {
        let (_, mut permit) = sns.permitted_topic(view, &call, "SNS:Subscribe", &topic, Conditions::of(&conditions))?;
        if let Some(function) = &function {
            permit = permit.and(sns.host.permit_function(view, &call, function)?);
        }
        let account = topic.account.to_string();
        let topic = topic.name.clone();
        Ok((permit, SubscribeCommand { account, topic, subscription: Some(subscription.clone()) }))
    };

    let SubscribeReply { id, is_confirmed } = sns.change(&call, decide).await?;
    let shows_arn = is_confirmed || request.return_subscription_arn.unwrap_or_default();
    let arn = if shows_arn { format!("{}:{id}", topic.arn) } else { "pending confirmation".to_owned() };
    Ok(SubscribeResponse { subscription_arn: Some(arn) })
}

impl Command for SubscribeCommand {
    const KIND: u32 = kind::SNS + 4;
    type Reply = SubscribeReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<SubscribeReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        tables::topic(view, &account, &self.topic).ok_or(SnsError::UnknownTopic)?;
        let mut writes = Writes::new();
        let new = self.subscription.expect("a command has its subscription");

        let has_same_endpoint = |other: &SubscriptionRecord| {
            (&other.owner, &other.protocol, &other.endpoint) == (&new.owner, &new.protocol, &new.endpoint)
        };
        let mut others = tables::subscriptions(view, &account, &self.topic);
        // A new subscription replaces one that the endpoint has ended.
        if let Some(index) = others.iter().position(|(_, other)| other.is_ended && has_same_endpoint(other)) {
            let (key, ended) = others.remove(index);
            key.delete(&mut writes, &ended);
        }

        let count = others.len();
        let filter_bytes = others.iter().map(|(_, other)| other.filter_bytes()).sum::<usize>() + new.filter_bytes();
        let existing = others.into_iter().find(|(_, other)| has_same_endpoint(other));
        if new.settings.is_some() && existing.as_ref().is_some_and(|(_, other)| other.settings() != new.settings()) {
            let reason = "Attributes Reason: Subscription already exists with different attributes";
            return Err(SnsError::invalid(reason).into());
        }
        if existing.is_none() && count >= SUBSCRIPTIONS_MAX {
            return Err(SnsError::SubscriptionLimit.into());
        }
        if existing.is_none() && new.filter_bytes() > 0 && filter_bytes > FILTERS_BYTES_MAX {
            return Err(SnsError::FilterLimit.into());
        }

        let reply =
            |record: &SubscriptionRecord| SubscribeReply { id: record.id.clone(), is_confirmed: !record.is_pending() };
        let (key, previous) = match existing {
            Some((_, other)) if !other.is_pending() => return Ok(Applied { writes, reply: reply(&other) }),
            Some((key, other)) => (key, Some(other)),
            None => (SubscriptionKey { account: self.account, topic: self.topic, id: new.id.clone() }, None),
        };

        // The call itself confirmed the subscription.
        if new.was_authenticated {
            let record = SubscriptionRecord { progress: Some(Progress::from_now(view)), ..new };
            key.put(&mut writes, None, &record);
            return Ok(Applied { writes, reply: reply(&record) });
        }

        // Asks the endpoint for its confirmation. A subscription that is still pending keeps its id, and is asked again.
        let record = previous.clone().unwrap_or(new).unconfirmed(at);
        key.put(&mut writes, previous.as_ref(), &record);
        Ok(Applied { writes, reply: reply(&record) })
    }
}

impl Command for ExpireSubscriptionCommand {
    const KIND: u32 = kind::SNS + 10;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let key = self.key.clone().expect("a command names its subscription");
        let mut writes = Writes::new();
        match key.get(view).filter(|record| record.expires_at == self.expires_at) {
            Some(record) => key.delete(&mut writes, &record),
            None => state_machine::due::cancel(&mut writes, Timestamp::from_millis(self.expires_at), &self),
        }
        Ok(writes.into())
    }
}
