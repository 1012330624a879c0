//! DeleteEventBus: deletes a bus without rules. Deleting an unknown bus succeeds.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_DeleteEventBus.html>

use crate::tables::state::DeleteBusCommand;
use crate::{EventBridge, EventsError, bus, tables};
use operation::{Call, Conditions};
use proto::events::v1::{DeleteEventBusRequest, DeleteEventBusResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: DeleteEventBusRequest,
) -> Result<DeleteEventBusResponse, EventsError> {
    let name = request.name.unwrap_or_default();
    if name == bus::DEFAULT {
        return Err(EventsError::invalid("Cannot delete event bus default."));
    }

    let decide = |view: &dyn View| {
        let bus = (&call.caller.account, name.as_str());
        let (_, permit) = events.permitted_bus(view, &call, "events:DeleteEventBus", bus, Conditions::NONE)?;
        Ok((permit, DeleteBusCommand { account: call.caller.account.to_string(), name: name.clone() }))
    };
    events.change(&call, decide).await?;
    Ok(DeleteEventBusResponse {})
}

impl Command for DeleteBusCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 1;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        if !tables::rules(view, &account, &self.name).is_empty() {
            return Err(EventsError::BusHasRules.into());
        }

        let mut writes = Writes::new();
        // The bus's policy is deleted with it, so writes in flight that it allowed must be authorized again.
        if tables::bus(view, &account, &self.name).is_some_and(|bus| !bus.policy.is_empty()) {
            access_version::raise(view, &mut writes, &account);
        }
        tables::delete_bus(&mut writes, &account, &self.name);
        Ok(writes.into())
    }
}
