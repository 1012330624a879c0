//! DeleteRule: deletes a rule without targets. Deleting an unknown rule succeeds.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_DeleteRule.html>

use crate::tables::state::DeleteRuleCommand;
use crate::{EventBridge, EventsError, bus, schedule, tables};
use operation::{Call, Conditions};
use proto::events::v1::{DeleteRuleRequest, DeleteRuleResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: DeleteRuleRequest,
) -> Result<DeleteRuleResponse, EventsError> {
    let name = request.name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, request.event_bus_name.as_deref())?;
    let decide = |view: &dyn View| {
        let (_, permit) =
            events.permitted_rule(view, &call, "events:DeleteRule", (&owner, &bus, &name), Conditions::NONE)?;
        Ok((permit, DeleteRuleCommand { account: owner.to_string(), bus: bus.clone(), name: name.clone() }))
    };
    events.change(&call, decide).await?;
    Ok(DeleteRuleResponse {})
}

impl Command for DeleteRuleCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 3;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        if !tables::targets(view, &account, &self.bus, &self.name).is_empty() {
            return Err(EventsError::RuleHasTargets.into());
        }

        let mut writes = Writes::new();
        let previous = tables::rule(view, &account, &self.bus, &self.name);
        // Remove the rule's next scheduled run from the due queue.
        schedule::replace(&mut writes, &account, previous.as_ref(), None);
        tables::delete_rule(&mut writes, &account, &self.bus, &self.name);
        Ok(writes.into())
    }
}
