//! ListTagsForResource: the tags of an alarm.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_ListTagsForResource.html>

use crate::{CloudWatch, CloudWatchError, alarm, tables};
use operation::{Call, Conditions, tag};
use proto::cloudwatch::v1::{ListTagsForResourceRequest, ListTagsForResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: ListTagsForResourceRequest,
) -> Result<ListTagsForResourceResponse, CloudWatchError> {
    let name = alarm::name_in(&call, request.resource_arn())?;
    let view = cloudwatch.host.read().await?;
    cloudwatch.check_alarm(&*view, &call, "cloudwatch:ListTagsForResource", &name, Conditions::NONE)?;
    let found = tables::alarm(&*view, &call.caller.account, &name).ok_or(CloudWatchError::UnknownResource)?;
    Ok(ListTagsForResourceResponse { tags: tag::shown(&found.tags) })
}
