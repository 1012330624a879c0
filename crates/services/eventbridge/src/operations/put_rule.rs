//! PutRule: creates a rule, or replaces all its members except targets and tags.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_PutRule.html>

use crate::limits::RULES_MAX;
use crate::tables::state::PutRuleCommand;
use crate::tables::{FORMAT, RuleRecord};
use crate::{EventBridge, EventsError, bus, rule, schedule, tables, tags};
use event_pattern::Pattern;
use operation::{Call, Conditions, tag};
use proto::events::v1::{PutRuleRequest, PutRuleResponse, RuleState};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

/// The fields of patterns that policies can restrict, as `events:source` and so on.
///
/// <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-use-conditions.html>
const FIELDS: [&str; 5] =
    ["source", "detail-type", "detail.service", "detail.eventTypeCode", "detail.userIdentity.principalId"];

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: PutRuleRequest,
) -> Result<PutRuleResponse, EventsError> {
    let state = request.state();
    let PutRuleRequest { name, event_pattern, schedule_expression, description, role_arn, tags, .. } = request;
    let name = name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, request.event_bus_name.as_deref())?;

    if let Some(schedule) = &schedule_expression {
        schedule::check(schedule, &bus)?;
    }
    let pattern = event_pattern.unwrap_or_default();
    let schedule = schedule_expression.unwrap_or_default();
    if pattern.is_empty() && schedule.is_empty() {
        return Err(EventsError::invalid("Parameter(s) EventPattern or ScheduleExpression must be specified."));
    }
    let given = Some(&pattern).filter(|pattern| !pattern.is_empty());
    let parsed = given.map(|pattern| Pattern::parse(pattern)).transpose()?;

    let tags = tag::parse(tags)?;
    let record = RuleRecord {
        format: FORMAT,
        bus: bus.clone(),
        name: name.clone(),
        pattern,
        description: description.unwrap_or_default(),
        role_arn: role_arn.unwrap_or_default(),
        disabled: state == RuleState::Disabled,
        tags: call.with_stack_tags(&tags),
        takes_reads: state == RuleState::EnabledWithAllCloudtrailManagementEvents,
        schedule,
        // `schedule::plan` sets it in apply.
        due_at: 0,
        created_by: bus::other_account(&call, &owner),
    };

    let decide = |view: &dyn View| {
        let conditions = |key: &str| match key.strip_prefix("events:") {
            Some(field) if FIELDS.contains(&field) => parsed.as_ref()?.texts(field),
            _ => tag::condition(&tags, key),
        };
        let permit = |action| {
            events
                .permitted_rule(view, &call, action, (&owner, &bus, &name), Conditions::of(&conditions))
                .map(|(_, permit)| permit)
        };
        let permit = tags::permit_new("events:PutRule", &tags, permit)?;
        events.check_pass_role(view, &call, &record.role_arn)?;
        Ok((permit, PutRuleCommand { account: owner.to_string(), rule: Some(record.clone()) }))
    };
    events.change(&call, decide).await?;
    Ok(PutRuleResponse { rule_arn: Some(rule::arn(&call.region, &owner, &bus, &name).to_string()) })
}

impl Command for PutRuleCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 2;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut record = self.rule.expect("a command has its rule");
        bus::existing(view, &account, &record.bus)?;

        let mut writes = Writes::new();
        let previous = tables::rule(view, &account, &record.bus, &record.name);
        match &previous {
            Some(previous) => {
                record.tags.clone_from(&previous.tags);
                record.created_by.clone_from(&previous.created_by);
                // The new pattern is for later events only.
                tables::skip_events(view, &mut writes, &account, &record);
            }
            None if tables::rules(view, &account, &record.bus).len() >= RULES_MAX => {
                return Err(EventsError::Limit.into());
            }
            None => {}
        }

        schedule::plan(&mut writes, at, &account, previous.as_ref(), &mut record);
        tables::put_rule(&mut writes, &account, &record);
        rule::check_size(view, &writes, &account)?;
        Ok(writes.into())
    }
}
