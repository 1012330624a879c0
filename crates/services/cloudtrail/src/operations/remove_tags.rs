//! RemoveTags: removes tags of a trail by their keys.
//!
//! <https://docs.aws.amazon.com/awscloudtrail/latest/APIReference/API_RemoveTags.html>

use crate::tables;
use crate::tables::state::RemoveTagsCommand;
use crate::{CloudTrail, CloudTrailError, trail_name};
use operation::{Call, Conditions, tag};
use proto::cloudtrail::v1::{RemoveTagsRequest, RemoveTagsResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudtrail: Arc<CloudTrail>,
    call: Call,
    request: RemoveTagsRequest,
) -> Result<RemoveTagsResponse, CloudTrailError> {
    let arn = trail_name::of_resource(request.resource_id.as_deref())?;
    let keys: Vec<String> = request.tags_list.into_iter().filter_map(|tag| tag.key).collect();
    tag::check_removable(&keys)?;

    let conditions = |key: &str| tag::keys_condition(keys.iter(), key);
    let decide = |view: &dyn View| {
        let (trail, permit) =
            cloudtrail.find_tagged(view, &call, "cloudtrail:RemoveTags", &arn, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        Ok((permit, RemoveTagsCommand { account, name: trail.name, keys: keys.clone() }))
    };
    cloudtrail.change(&call, decide).await?;
    Ok(RemoveTagsResponse {})
}

impl Command for RemoveTagsCommand {
    const KIND: u32 = kind::CLOUDTRAIL + 8;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let missing = || CloudTrailError::NoResource { arn: self.name.clone() };
        let mut trail = tables::trail(view, &account, &self.name).ok_or_else(missing)?;
        trail.tags.retain(|tag| !self.keys.contains(&tag.key));

        let mut writes = Writes::new();
        writes.put_message(tables::trail_row(&account, &trail.name), &trail);
        Ok(writes.into())
    }
}
