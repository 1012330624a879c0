//! DeleteTopic: deletes a topic and its subscriptions. Deleting an unknown topic succeeds.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_DeleteTopic.html>

use crate::tables::state::DeleteTopicCommand;
use crate::topic::TopicName;
use crate::{Sns, SnsError, tables};
use operation::{Call, Conditions};
use proto::sns::v1::{DeleteTopicRequest, DeleteTopicResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: DeleteTopicRequest,
) -> Result<DeleteTopicResponse, SnsError> {
    let topic = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let decide = |view: &dyn View| {
        let (_, permit) = sns.permit_topic(view, &call, "SNS:DeleteTopic", &topic, Conditions::NONE)?;
        Ok((permit, DeleteTopicCommand { account: topic.account.to_string(), name: topic.name.clone() }))
    };
    sns.change(&call, decide).await?;
    Ok(DeleteTopicResponse {})
}

impl Command for DeleteTopicCommand {
    const KIND: u32 = kind::SNS + 1;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        if let Some(topic) = tables::topic(view, &account, &self.name) {
            // The policy goes with the topic, so apply must reject proposals in flight that it has authorized.
            if !topic.policy.is_empty() {
                access_version::raise(view, &mut writes, &account);
            }
            tables::delete_topic(view, &mut writes, &account, &self.name);
        }
        Ok(writes.into())
    }
}
