//! TagResource: adds tags to a rule or bus, or replaces their values.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_TagResource.html>

use crate::tables::state::ChangeTagsCommand;
use crate::tags::Tagged;
use crate::{EventBridge, EventsError, rule};
use operation::{Call, Conditions, tag};
use proto::events::v1::{TagResourceRequest, TagResourceResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: TagResourceRequest,
) -> Result<TagResourceResponse, EventsError> {
    let arn = request.resource_arn.unwrap_or_default();
    let added = tag::parse(request.tags)?;
    let conditions = |key: &str| tag::condition(&added, key);
    let decide = |view: &dyn View| {
        // `rule` is empty if the ARN names a bus.
        let (bus, rule, permit) =
            events.permitted_tagged(view, &call, "events:TagResource", &arn, Conditions::of(&conditions))?;
        let account = call.caller.account.to_string();
        Ok((permit, ChangeTagsCommand { account, bus, rule, added: added.clone(), removed: Vec::new() }))
    };
    events.change(&call, decide).await?;
    Ok(TagResourceResponse {})
}

impl Command for ChangeTagsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 8;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut tagged = Tagged::existing(view, &account, &self.bus, &self.rule)?;

        // UntagResource proposes this command too, with `removed`.
        tagged.tags().retain(|tag| !self.removed.contains(&tag.key));
        tag::add(tagged.tags(), self.added).map_err(EventsError::from)?;

        let mut writes = Writes::new();
        tagged.put(&mut writes, &account);
        // Tags count towards the size limit of the account's rules.
        rule::check_size(view, &writes, &account)?;
        Ok(writes.into())
    }
}
