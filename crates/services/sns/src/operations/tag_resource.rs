//! TagResource: adds tags to a topic, or replaces their values.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_TagResource.html>

use crate::tables::state::ChangeTopicTagsCommand;
use crate::topic::TopicName;
use crate::{Sns, SnsError, tables, tags};
use operation::{Call, Conditions, tag};
use proto::sns::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, SnsError> {
    let topic = TopicName::parse(request.resource_arn.as_deref(), "ResourceArn", &call.region)?;
    let added = tag::parse(request.tags)?;

    let decide = |view: &dyn View| {
        let conditions = |key: &str| tag::condition(&added, key);
        let found = sns.permitted_topic(view, &call, "SNS:TagResource", &topic, Conditions::of(&conditions));
        // Tag operations have their own error code for an unknown topic.
        let (_, permit) = found.map_err(tags::unknown)?;

        let account = topic.account.to_string();
        let name = topic.name.clone();
        Ok((permit, ChangeTopicTagsCommand { account, name, added: added.clone(), removed: Vec::new() }))
    };
    sns.change(&call, decide).await?;
    Ok(TagResourceResponse {})
}

// UntagResource proposes this command too.
impl Command for ChangeTopicTagsCommand {
    const KIND: u32 = kind::SNS + 3;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut topic = tables::topic(view, &account, &self.name).ok_or(SnsError::UnknownResource)?;
        topic.tags.retain(|tag| !self.removed.contains(&tag.key));
        tag::add(&mut topic.tags, self.added).map_err(SnsError::from)?;

        let mut writes = Writes::new();
        tables::put_topic(&mut writes, &account, &topic);
        Ok(writes.into())
    }
}
