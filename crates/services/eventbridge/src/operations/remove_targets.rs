//! RemoveTargets: removes targets from a rule. Events that wait for another attempt are not sent again.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_RemoveTargets.html>

use crate::tables::TargetKey;
use crate::tables::state::{RemoveTargetsCommand, RemoveTargetsReply};
use crate::{EventBridge, EventsError, bus, rule};
use operation::{Call, Conditions};
use proto::events::v1::{RemoveTargetsRequest, RemoveTargetsResponse, RemoveTargetsResultEntry};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: RemoveTargetsRequest,
) -> Result<RemoveTargetsResponse, EventsError> {
    let RemoveTargetsRequest { rule: name, event_bus_name, ids, .. } = request;
    let name = name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, event_bus_name.as_deref())?;

    let decide = |view: &dyn View| {
        let rule = (&owner, bus.as_str(), name.as_str());
        let (stored_rule, permit) =
            events.permitted_rule(view, &call, "events:RemoveTargets", rule, Conditions::NONE)?;
        stored_rule.ok_or_else(|| rule::unknown(&bus, &name))?;
        let account = owner.to_string();
        Ok((permit, RemoveTargetsCommand { account, bus: bus.clone(), rule: name.clone(), ids: ids.clone() }))
    };
    let unknown = events.change(&call, decide).await?.unknown_ids;

    let failed_entries = unknown.into_iter().map(|id| RemoveTargetsResultEntry {
        error_message: Some(format!("Rule {name} does not have a target with the Id {id}.")),
        error_code: Some("ResourceNotFoundException".to_owned()),
        target_id: Some(id),
    });
    let failed_entries: Vec<_> = failed_entries.collect();
    let failed_entry_count = i32::try_from(failed_entries.len()).expect("a request has few ids");
    Ok(RemoveTargetsResponse { failed_entry_count: Some(failed_entry_count), failed_entries })
}

impl Command for RemoveTargetsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 6;
    type Reply = RemoveTargetsReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<RemoveTargetsReply>, Refusal> {
        let Self { account, bus, rule, ids } = self;
        let account: AccountId = account.parse().expect("a command names an account");
        rule::existing(view, &account, &bus, &rule)?;

        let mut writes = Writes::new();
        let mut unknown_ids = Vec::new();
        for id in ids {
            let key = TargetKey { account: account.clone(), bus: bus.clone(), rule: rule.clone(), id };
            match key.get(view) {
                Some(record) => key.delete(&mut writes, &record),
                None => unknown_ids.push(key.id),
            }
        }
        Ok(Applied { writes, reply: RemoveTargetsReply { unknown_ids } })
    }
}
