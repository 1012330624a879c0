//! Publish: sends a message to the subscriptions of a topic. A development cluster also accepts messages to phones.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_Publish.html>

use crate::publishing::Draft;
use crate::subscription::is_phone_number;
use crate::tables;
use crate::tables::state::{NewMessage, PublishCommand, PublishReply};
use crate::topic::TopicName;
use crate::{Sns, SnsError, notification};
use operation::Call;
use proto::sns::v1::{PublishRequest, PublishResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, cluster, event_log, kind};
use std::sync::Arc;

pub(crate) async fn run(sns: Arc<Sns>, call: Call, request: PublishRequest) -> Result<PublishResponse, SnsError> {
    let draft = Draft {
        message: request.message.unwrap_or_default(),
        subject: request.subject,
        structure: request.message_structure,
        attributes: request.message_attributes.into_iter().collect(),
    };
    let (arn, member) = match (request.topic_arn, request.target_arn, request.phone_number) {
        (None, None, Some(number)) => return sns.publish_to_phone(&call, &number, draft).await,
        (None, Some(arn), None) => (arn, "TargetArn"),
        (Some(arn), None, None) => (arn, "TopicArn"),
        _ => return Err(SnsError::invalid("TopicArn or TargetArn Reason: no value for required parameter")),
    };

    let topic = TopicName::parse(Some(&arn), member, &call.region)?;
    let needs_id = sns.needs_deduplication_id(&call, &topic).await?;
    topic.check_group(request.message_group_id.as_deref(), request.message_deduplication_id.as_deref(), needs_id)?;
    let (message, _) = draft.check()?;

    let response = sns.publish(&call, &topic, vec![message]).await?.pop();
    Ok(response.expect("each message has a response"))
}

impl Sns {
    /// Responds to an SMS message as AWS does, and drops it. Only a development cluster accepts one.
    async fn publish_to_phone(&self, call: &Call, number: &str, draft: Draft) -> Result<PublishResponse, SnsError> {
        let view = self.host.read().await?;
        let _permit = self.permit_any(&*view, call, "SNS:Publish")?;
        if !cluster::is_dev(&*view) {
            return Err(SnsError::invalid("PhoneNumber Reason: SMS is not supported"));
        }
        if !is_phone_number(number) {
            return Err(SnsError::invalid(format!("PhoneNumber Reason: {number} is not valid to publish to")));
        }
        let (message, _) = draft.check()?;
        Ok(PublishResponse { message_id: Some(message.id), sequence_number: None })
    }
}

impl Command for PublishCommand {
    const KIND: u32 = kind::SNS + 8;
    type Reply = PublishReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Message
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<PublishReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        tables::topic(view, &account, &self.topic).ok_or(SnsError::UnknownTopic)?;
        let arn = TopicName::new(&cluster::region(view), &account, &self.topic).arn;

        let mut writes = Writes::new();
        let mut ids = Vec::new();
        let first = event_log::next_position(view);
        for NewMessage { id, content } in self.messages {
            writes.emit(notification::event(at.as_millis(), &self.account, arn.as_str(), id.clone(), content));
            ids.push(id);
        }
        let last = first + ids.len() as u64 - 1;
        tables::set_last_message(&mut writes, &account, &self.topic, last);

        // Schedules a delivery for the idle subscriptions. The others find the new messages when their delivery ends.
        let subscriptions = tables::progress_of(view, &account, &self.topic).into_iter();
        for (key, progress) in subscriptions.filter(|(_, progress)| progress.due_at == 0) {
            key.put_progress(&mut writes, &progress, progress.with_events(at, first, last));
        }
        Ok(Applied { writes, reply: PublishReply { ids, first_position: first } })
    }
}
