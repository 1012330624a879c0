//! SetTopicAttributes: sets one attribute of a topic: DisplayName, Policy or SignatureVersion.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_SetTopicAttributes.html>

use crate::attributes::Support;
use crate::tables::state::{SetTopicAttributesCommand, TopicAttributes};
use crate::topic::TopicName;
use crate::{Sns, SnsError, tables};
use operation::{Call, Conditions};
use proto::sns::v1::{SetTopicAttributesRequest, SetTopicAttributesResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: SetTopicAttributesRequest,
) -> Result<SetTopicAttributesResponse, SnsError> {
    let topic = TopicName::parse(request.topic_arn.as_deref(), "TopicArn", &call.region)?;
    let name = request.attribute_name.unwrap_or_default();
    let value = request.attribute_value.unwrap_or_default();

    let decide = |view: &dyn View| {
        let (_, permit) = sns.permitted_topic(view, &call, "SNS:SetTopicAttributes", &topic, Conditions::NONE)?;

        let mut attributes = TopicAttributes::default();
        if sns.read_topic_attribute(view, &call, &mut attributes, &name, &value)? == Support::Unsupported {
            return Err(SnsError::invalid("AttributeName"));
        }

        let account = topic.account.to_string();
        let name = topic.name.clone();
        Ok((permit, SetTopicAttributesCommand { account, name, attributes: Some(attributes) }))
    };
    sns.change(&call, decide).await?;
    Ok(SetTopicAttributesResponse {})
}

impl Command for SetTopicAttributesCommand {
    const KIND: u32 = kind::SNS + 2;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::withdrawal_if(self.attributes.as_ref().is_some_and(|attributes| attributes.policy.is_some()))
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let topic = tables::topic(view, &account, &self.name).ok_or(SnsError::UnknownTopic)?;
        let attributes = self.attributes.unwrap_or_default();

        let mut writes = Writes::new();
        if attributes.policy.is_some() {
            // Makes apply reject proposals in flight that the old policy has authorized.
            access_version::raise(view, &mut writes, &account);
        }
        tables::put_topic(&mut writes, &account, &topic.with(attributes));
        Ok(writes.into())
    }
}
