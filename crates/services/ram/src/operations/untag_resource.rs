//! UntagResource: removes tags from a share. Missing tags are ignored.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_UntagResource.html>

use crate::tables::state::UpdateShareCommand;
use crate::{Ram, RamError};
use operation::{Call, Conditions, tag};
use proto::ram::v1::{UntagResourceRequest, UntagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: UntagResourceRequest,
) -> Result<UntagResourceResponse, RamError> {
    if request.resource_arn.is_some() {
        return Err(RamError::invalid("Only resource shares have tags. Specify a resourceShareArn."));
    }

    let arn = request.resource_share_arn.unwrap_or_default();
    let keys = request.tag_keys;
    let decide = |view: &dyn View| {
        tag::check_removable(&keys)?;
        let conditions = |key: &str| tag::keys_condition(keys.iter(), key);
        let (share, permit) =
            ram.changeable_share(view, &call, "ram:UntagResource", &arn, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let share_id = share.record.share_id;
        Ok((
            permit,
            UpdateShareCommand { account, share_id, removed_tag_keys: keys.clone(), ..UpdateShareCommand::default() },
        ))
    };
    ram.change(&call, decide).await?;
    Ok(UntagResourceResponse {})
}
