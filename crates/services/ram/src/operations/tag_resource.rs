//! TagResource: adds tags to a share, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_TagResource.html>

use crate::tables::state::UpdateShareCommand;
use crate::{Ram, RamError};
use operation::{Call, Conditions, tag};
use proto::ram::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::View;
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, RamError> {
    if request.resource_arn.is_some() {
        return Err(RamError::invalid("Only resource shares have tags. Specify a resourceShareArn."));
    }

    let arn = request.resource_share_arn.unwrap_or_default();
    let tags = tag::parse(request.tags)?;
    let decide = |view: &dyn View| {
        let conditions = |key: &str| tag::condition(&tags, key);
        let (share, permit) =
            ram.changeable_share(view, &call, "ram:TagResource", &arn, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let share_id = share.record.share_id;
        Ok((permit, UpdateShareCommand { account, share_id, tags: tags.clone(), ..UpdateShareCommand::default() }))
    };
    ram.change(&call, decide).await?;
    Ok(TagResourceResponse {})
}
