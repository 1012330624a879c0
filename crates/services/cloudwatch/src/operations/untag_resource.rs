//! UntagResource: removes tags from an alarm. Keys that it does not have are ignored.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_UntagResource.html>

use crate::tables::state::TagAlarmCommand;
use crate::{CloudWatch, CloudWatchError, alarm};
use operation::{Call, Conditions, tag};
use proto::cloudwatch::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, CloudWatchError> {
    let name = alarm::name_in(&call, request.resource_arn())?;
    tag::check_removable(&request.tag_keys)?;

    let conditions = |key: &str| tag::keys_condition(request.tag_keys.iter(), key);
    let decide = |view: &dyn View| {
        let permit =
            cloudwatch.permit_alarm(view, &call, "cloudwatch:UntagResource", &name, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let name = name.clone();
        Ok::<_, CloudWatchError>((
            permit,
            TagAlarmCommand { account, name, tags: Vec::new(), removed: request.tag_keys.clone() },
        ))
    };

    cloudwatch.host.change(&call, decide).await?;
    Ok(UntagResourceResponse {})
}
