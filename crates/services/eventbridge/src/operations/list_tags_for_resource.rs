//! ListTagsForResource: lists the tags of a rule or bus.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_ListTagsForResource.html>

use crate::tags::Tagged;
use crate::{EventBridge, EventsError};
use operation::{Call, Conditions, tag};
use proto::events::v1::{ListTagsForResourceRequest, ListTagsForResourceResponse};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: ListTagsForResourceRequest,
) -> Result<ListTagsForResourceResponse, EventsError> {
    let arn = request.resource_arn.unwrap_or_default();
    let view = events.host.read().await?;
    let (bus, rule, _) =
        events.permitted_tagged(&*view, &call, "events:ListTagsForResource", &arn, Conditions::NONE)?;
    let mut tagged = Tagged::existing(&*view, &call.caller.account, &bus, &rule)?;
    Ok(ListTagsForResourceResponse { tags: tag::shown(tagged.tags()) })
}
