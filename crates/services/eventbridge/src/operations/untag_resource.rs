//! UntagResource: removes tags from a rule or bus.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_UntagResource.html>

use crate::tables::state::ChangeTagsCommand;
use crate::{EventBridge, EventsError};
use operation::{Call, Conditions, tag};
use proto::events::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, EventsError> {
    let arn = request.resource_arn.unwrap_or_default();
    let removed = request.tag_keys;
    tag::check_removable(&removed)?;

    let conditions = |key: &str| tag::keys_condition(removed.iter(), key);
    let decide = |view: &dyn View| {
        // `rule` is empty if the ARN names a bus.
        let (bus, rule, permit) =
            events.permitted_tagged(view, &call, "events:UntagResource", &arn, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        Ok((permit, ChangeTagsCommand { account, bus, rule, added: Vec::new(), removed: removed.clone() }))
    };
    events.change(&call, decide).await?;
    Ok(UntagResourceResponse {})
}
