//! ListRules: lists the rules of a bus, sorted by name.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_ListRules.html>

use crate::tables::RuleRecord;
use crate::{EventBridge, EventsError, bus, rule, tables};
use operation::{Call, Conditions};
use proto::events::v1::{ListRulesRequest, ListRulesResponse, Rule};
use state_machine::AccountId;
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: ListRulesRequest,
) -> Result<ListRulesResponse, EventsError> {
    let ListRulesRequest { name_prefix, event_bus_name, next_token, limit } = request;
    let prefix = name_prefix.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, event_bus_name.as_deref())?;

    let view = events.host.read().await?;
    if owner == call.caller.account {
        events.check_any(&*view, &call, "events:ListRules", "rule/*")?;
        bus::existing(&*view, &owner, &bus)?;
    } else {
        // The policy of another account's bus must allow the action on all rules of that bus.
        events.permitted_rule(&*view, &call, "events:ListRules", (&owner, &bus, "*"), Conditions::NONE).map(drop)?;
    }

    let rules = tables::rules(&*view, &owner, &bus).into_iter();
    let wanted = rules.filter(|rule| rule.name.starts_with(&prefix));
    let entries = wanted.map(|rule| (rule.name.clone(), shown(&call, &owner, rule))).collect();
    let (rules, next_token) =
        events.page(&call, &format!("ListRules {owner} {bus} {prefix}"), entries, limit, next_token.as_deref())?;
    Ok(ListRulesResponse { rules, next_token })
}

/// Returns a rule for a response. `owner` is the account of its bus.
pub(crate) fn shown(call: &Call, owner: &AccountId, record: RuleRecord) -> Rule {
    let text = |text: String| Some(text).filter(|text| !text.is_empty());
    let state = rule::state(&record);
    Rule {
        arn: Some(rule::arn(&call.region, owner, &record.bus, &record.name).to_string()),
        name: text(record.name),
        event_pattern: text(record.pattern),
        schedule_expression: text(record.schedule),
        state: Some(state.into()),
        description: text(record.description),
        role_arn: text(record.role_arn),
        event_bus_name: text(record.bus),
        ..Rule::default()
    }
}
