//! UntagResource: removes tags from a topic.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_UntagResource.html>

use crate::tables::state::ChangeTopicTagsCommand;
use crate::topic::TopicName;
use crate::{Sns, SnsError, tags};
use operation::{Call, Conditions, tag};
use proto::sns::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, SnsError> {
    let topic = TopicName::parse(request.resource_arn.as_deref(), "ResourceArn", &call.region)?;
    let removed = request.tag_keys;

    let decide = |view: &dyn View| {
        tag::check_removable(&removed)?;
        let conditions = |key: &str| tag::keys_condition(removed.iter(), key);
        let found = sns.permitted_topic(view, &call, "SNS:UntagResource", &topic, Conditions::of(&conditions));
        // Tag operations have their own error code for an unknown topic.
        let (_, permit) = found.map_err(tags::unknown)?;

        let account = topic.account.to_string();
        let name = topic.name.clone();
        Ok((permit, ChangeTopicTagsCommand { account, name, added: Vec::new(), removed: removed.clone() }))
    };
    sns.change(&call, decide).await?;
    Ok(UntagResourceResponse {})
}
