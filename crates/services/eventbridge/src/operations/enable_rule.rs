//! EnableRule: starts a rule. It matches later events only.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_EnableRule.html>

use crate::tables::state::SetRuleStateCommand;
use crate::tables::{self, RuleRecord};
use crate::{EventBridge, EventsError, bus, rule, schedule};
use operation::{Call, Conditions};
use proto::events::v1::{EnableRuleRequest, EnableRuleResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: EnableRuleRequest,
) -> Result<EnableRuleResponse, EventsError> {
    set_state(&events, &call, "events:EnableRule", request.name, request.event_bus_name, false).await?;
    Ok(EnableRuleResponse {})
}

/// Enables or disables a rule.
pub(crate) async fn set_state(
    events: &EventBridge,
    call: &Call,
    action: &'static str,
    name: Option<String>,
    bus: Option<String>,
    disabled: bool,
) -> Result<(), EventsError> {
    let name = name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(call, bus.as_deref())?;
    let decide = |view: &dyn View| {
        let (stored_rule, permit) =
            events.permitted_rule(view, call, action, (&owner, &bus, &name), Conditions::NONE)?;
        stored_rule.ok_or_else(|| rule::unknown(&bus, &name))?;
        let account = owner.to_string();
        Ok((permit, SetRuleStateCommand { account, bus: bus.clone(), name: name.clone(), disabled }))
    };
    events.change(call, decide).await
}

impl Command for SetRuleStateCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 4;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let previous = rule::existing(view, &account, &self.bus, &self.name)?;

        let mut writes = Writes::new();
        if previous.disabled != self.disabled {
            let mut record = RuleRecord { disabled: self.disabled, takes_reads: false, ..previous.clone() };
            schedule::plan(&mut writes, at, &account, Some(&previous), &mut record);
            tables::skip_events(view, &mut writes, &account, &record);
            tables::put_rule(&mut writes, &account, &record);
        }
        Ok(writes.into())
    }
}
