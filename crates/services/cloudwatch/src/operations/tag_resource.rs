//! TagResource: adds tags to an alarm, or replaces their values.
//!
//! <https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_TagResource.html>

use crate::tables::state::TagAlarmCommand;
use crate::{CloudWatch, CloudWatchError, alarm, tables};
use operation::{Call, Conditions, tag};
use proto::cloudwatch::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    cloudwatch: Arc<CloudWatch>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, CloudWatchError> {
    let name = alarm::name_in(&call, request.resource_arn())?;
    let tags = tag::parse(request.tags)?;
    let conditions = |key: &str| tag::condition(&tags, key);
    let decide = |view: &dyn View| {
        let permit =
            cloudwatch.permit_alarm(view, &call, "cloudwatch:TagResource", &name, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        let name = name.clone();
        Ok::<_, CloudWatchError>((permit, TagAlarmCommand { account, name, tags: tags.clone(), removed: Vec::new() }))
    };
    cloudwatch.host.change(&call, decide).await?;
    Ok(TagResourceResponse {})
}

impl Command for TagAlarmCommand {
    const KIND: u32 = kind::CLOUDWATCH + 5;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = tables::alarm(view, &account, &self.name).ok_or(CloudWatchError::UnknownResource)?;

        // UntagResource proposes this command too, with `removed`.
        record.tags.retain(|tag| !self.removed.contains(&tag.key));
        tag::add(&mut record.tags, self.tags).map_err(CloudWatchError::from)?;

        let mut writes = Writes::new();
        writes.put_message(tables::alarm_row(&account, &record.name), &record);
        Ok(writes.into())
    }
}
