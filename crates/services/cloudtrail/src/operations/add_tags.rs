//! AddTags: tags a trail. Existing keys get their new values.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_AddTags.html>

use crate::tables;
use crate::tables::state::AddTagsCommand;
use crate::{CloudTrail, CloudTrailError, trail_name};
use operation::{Call, Conditions, tag};
use proto::cloudtrail::v1::{AddTagsRequest, AddTagsResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: AddTagsRequest,
) -> Result<AddTagsResponse, CloudTrailError> {
    let arn = trail_name::of_resource(request.resource_id.as_deref())?;
    let tags = tag::parse(request.tags_list)?;
    let conditions = |key: &str| tag::condition(&tags, key);
    let decide = |view: &dyn View| {
        let (trail, permit) =
            cloudtrail.find_tagged(view, &call, "cloudtrail:AddTags", &arn, Conditions::of(&conditions))?;

        // Check the limits on a copy before proposing. Apply adds the tags to those that the trail has by then.
        let mut all = trail.tags;
        tag::add(&mut all, tags.clone())?;

        let account = call.caller.account.to_string();
        Ok((permit, AddTagsCommand { account, name: trail.name, tags: tags.clone() }))
    };

    cloudtrail.change(&call, decide).await?;
    Ok(AddTagsResponse {})
}

impl Command for AddTagsCommand {
    const KIND: u32 = kind::CLOUDTRAIL + 7;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let missing = || CloudTrailError::NoResource { arn: self.name.clone() };
        let mut trail = tables::trail(view, &account, &self.name).ok_or_else(missing)?;
        tag::add(&mut trail.tags, self.tags).map_err(CloudTrailError::from)?;

        let mut writes = Writes::new();
        writes.put_message(tables::trail_row(&account, &trail.name), &trail);
        Ok(writes.into())
    }
}
