//! ListTargetsByRule: lists the targets of a rule, sorted by id.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/APIReference/API_ListTargetsByRule.html>

use crate::tables::TargetSettings;
use crate::{EventBridge, EventsError, bus, rule, tables};
use operation::{Call, Conditions};
use prost::Message as _;
use proto::events::v1::{InputTransformer, ListTargetsByRuleRequest, ListTargetsByRuleResponse, RetryPolicy, Target};
use std::sync::Arc;

pub(crate) async fn run(
    events: Arc<EventBridge>,
    call: Call,
    request: ListTargetsByRuleRequest,
) -> Result<ListTargetsByRuleResponse, EventsError> {
    let ListTargetsByRuleRequest { rule: name, event_bus_name, next_token, limit } = request;
    let name = name.unwrap_or_default();
    let (owner, bus) = bus::owner_and_name(&call, event_bus_name.as_deref())?;

    let view = events.host.read().await?;
    let rule = (&owner, bus.as_str(), name.as_str());
    let (found, _) = events.permitted_rule(&*view, &call, "events:ListTargetsByRule", rule, Conditions::NONE)?;
    found.ok_or_else(|| rule::unknown(&bus, &name))?;

    let targets = tables::targets(&*view, &owner, &bus, &name).into_iter();
    let settings = targets.map(|target| target.settings.expect("a target has settings"));
    let entries = settings.map(|target| (target.id.clone(), shown(target))).collect();
    let listing = format!("ListTargetsByRule {owner} {bus} {name}");
    let (targets, next_token) = events.page(&call, &listing, entries, limit, next_token.as_deref())?;
    Ok(ListTargetsByRuleResponse { targets, next_token })
}

fn shown(settings: TargetSettings) -> Target {
    let text = |text: String| Some(text).filter(|text| !text.is_empty());
    let number = |number: Option<u32>| number.and_then(|number| number.try_into().ok());
    let has_policy = settings.retries_max.is_some() || settings.event_age_max.is_some();
    Target {
        id: text(settings.id),
        arn: text(settings.arn),
        role_arn: text(settings.role_arn),
        input: text(settings.input),
        input_path: text(settings.input_path),
        input_transformer: settings.input_transformer.map(|transformer| InputTransformer {
            input_paths_map: transformer.paths.into_iter().collect(),
            input_template: Some(transformer.template),
        }),
        retry_policy: has_policy.then(|| RetryPolicy {
            maximum_retry_attempts: number(settings.retries_max),
            maximum_event_age_in_seconds: number(settings.event_age_max),
        }),
        // A development cluster stores the other members, such as SqsParameters, as an encoded `Target`.
        ..Target::decode(settings.parameters.as_slice()).expect("a target has sound parameters")
    }
}
