//! DescribeRule: returns a rule.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_DescribeRule.html>

use crate::operations::list_rules::shown;
use crate::{EventBridge, EventsError, bus, rule};
use operation::{Call, Conditions};
use proto::events::v1::{DescribeRuleRequest, DescribeRuleResponse, Rule};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: DescribeRuleRequest,
) -> Result<DescribeRuleResponse, EventsError> {
    let name = request.name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, request.event_bus_name.as_deref())?;
    let view = events.host.read().await?;
    let (found, _) =
        events.permitted_rule(&*view, &call, "events:DescribeRule", (&owner, &bus, &name), Conditions::NONE)?;
    let found = found.ok_or_else(|| rule::unknown(&bus, &name))?;

    let created_by = Some(rule::creator(&owner, &found).to_owned());
    let Rule { name, arn, event_pattern, schedule_expression, state, description, role_arn, event_bus_name, .. } =
        shown(&call, &owner, found);
    let rest = DescribeRuleResponse::default();
    Ok(DescribeRuleResponse {
        name,
        arn,
        event_pattern,
        schedule_expression,
        state,
        description,
        role_arn,
        event_bus_name,
        created_by,
        ..rest
    })
}
