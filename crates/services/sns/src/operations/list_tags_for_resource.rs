//! ListTagsForResource: lists the tags of a topic.
//!
//! <https://docs.aws.amazon.com/sns/latest/api/API_ListTagsForResource.html>

use crate::topic::TopicName;
use crate::{Sns, SnsError, tags};
use operation::{Call, Conditions, tag};
use proto::sns::v1::{ListTagsForResourceRequest, ListTagsForResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    sns: Arc<Sns>,
    call: Call,
    request: ListTagsForResourceRequest,
) -> Result<ListTagsForResourceResponse, SnsError> {
    let topic = TopicName::parse(request.resource_arn.as_deref(), "ResourceArn", &call.region)?;
    let view = sns.host.read().await?;
    let found = sns.permitted_topic(&*view, &call, "SNS:ListTagsForResource", &topic, Conditions::NONE);
    let (topic, _) = found.map_err(tags::unknown)?;
    Ok(ListTagsForResourceResponse { tags: tag::shown(&topic.tags) })
}
