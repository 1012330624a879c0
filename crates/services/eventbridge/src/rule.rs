//! Rules. A rule sends matching events to its targets.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-rules.html>

use crate::limits::RULES_BYTES_MAX;
use crate::tables::{self, RuleRecord};
use crate::{EventBridge, EventsError, bus, call_events, schedule};
use access::{Permit, Resource, one};
use event_pattern::{Event, Pattern};
use operation::{Call, Conditions, ResourceArn, ResourceType, tag};
use proto::events::v1::RuleState;
use serde_json::json;
use state_machine::event_log::EventRecord;
use state_machine::{AccountId, Region, Table, View, Writes, table_size};

/// Returns the ARN of a rule. It contains the bus unless that is the default bus.
pub(crate) fn arn(region: &Region, account: &AccountId, bus: &str, name: &str) -> ResourceArn {
    let name = if bus == bus::DEFAULT { name.to_owned() } else { format!("{bus}/{name}") };
    ResourceArn::new(ResourceType::Rule, region, account, &name)
}

/// Returns the state of a rule for a response.
pub(crate) fn state(rule: &RuleRecord) -> RuleState {
    match rule {
        RuleRecord { disabled: true, .. } => RuleState::Disabled,
        RuleRecord { takes_reads: true, .. } => RuleState::EnabledWithAllCloudtrailManagementEvents,
        _ => RuleState::Enabled,
    }
}

/// The events that a rule selects.
pub(crate) struct RuleMatcher {
    /// The name of the rule.
    rule: String,
    /// Absent if the rule has only a schedule.
    pattern: Option<Pattern>,
    /// Whether its pattern names the detail type of API calls. Only such rules get calls: a broader rule would get most
    /// changes twice, as the service's own event and as a call.
    matches_api_calls: bool,
    /// Whether it also gets read-only API calls.
    takes_reads: bool,
}

impl RuleMatcher {
    /// Reads the pattern of a rule.
    pub(crate) fn of(rule: &RuleRecord) -> Self {
        let parse = |pattern: &String| Pattern::parse(pattern).expect("a rule has a sound pattern");
        Self {
            rule: rule.name.clone(),
            pattern: Some(&rule.pattern).filter(|pattern| !pattern.is_empty()).map(parse),
            matches_api_calls: names_calls(&rule.pattern),
            takes_reads: rule.takes_reads,
        }
    }

    /// True if the rule can select calls.
    pub(crate) fn matches_api_calls(&self) -> bool {
        self.matches_api_calls
    }

    /// Whether the rule selects an event, which is also given parsed. Subtracts the steps of the match from
    /// `steps_left`. Without a parsed event, every pattern counts as matching.
    pub(crate) fn matches(&self, event: &EventRecord, parsed: Option<&Event>, steps_left: &mut usize) -> bool {
        // A scheduled event is only for the rule whose schedule emitted it.
        if let Some(rule) = schedule::rule_of(event) {
            return rule == self.rule;
        }

        // A rule has to opt in to API calls, and again to read-only ones, unless another bus has forwarded them.
        if event.detail_type == call_events::DETAIL_TYPE && !event.is_forwarded() {
            if !self.matches_api_calls {
                return false;
            }
            if !self.takes_reads && call_events::is_read(&event.detail) {
                return false;
            }
        }

        let Some(pattern) = &self.pattern else { return false };
        let Some(parsed) = parsed else { return true };
        let (matches, steps) = pattern.matches_in_steps(parsed);
        *steps_left = steps_left.saturating_sub(steps);
        matches
    }
}

/// Whether a pattern names the detail type of calls.
fn names_calls(pattern: &str) -> bool {
    let members = proto::read_document(pattern.as_bytes()).unwrap_or_default();
    let Some(tests) = members.get("detail-type") else { return false };
    let pattern = Pattern::parse(&json!({"detail-type": tests}).to_string());
    let event = Event::parse(&json!({"detail-type": call_events::DETAIL_TYPE}).to_string());
    matches!((pattern, event), (Ok(pattern), Ok(event)) if pattern.matches(&event))
}

impl EventBridge {
    /// Returns a rule, and the permission for `action` on it. The rule is given by the account and name of its bus, and its own name. Fails
    /// if the bus does not exist.
    pub(crate) fn permitted_rule(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        (owner, bus, name): (&AccountId, &str, &str),
        conditions: Conditions<'_>,
    ) -> Result<(Option<RuleRecord>, Permit), EventsError> {
        let rule = tables::rule(view, owner, bus, name);
        let stored_bus = tables::bus(view, owner, bus);

        let tag = |key: &str| tag::values(&rule.as_ref()?.tags, key);
        let arn = arn(&call.region, owner, bus, name);
        let resource = Resource { tag: &tag, policy: bus::policy(stored_bus.as_ref()), ..Resource::untagged(&arn) };
        let conditions = |key: &str| match key {
            "events:creatorAccount" => rule.as_ref().and_then(|rule| one(creator(owner, rule))),
            _ => conditions.get(key),
        };
        let permit = self.host.permit(view, call, action, resource, Conditions::of(&conditions));
        let permit = permit.map_err(|denied| bus::redact_for_caller(denied, call, &arn))?;

        stored_bus.ok_or_else(|| EventsError::UnknownBus { name: bus.to_owned() })?;
        Ok((rule, permit))
    }
}

/// Returns the account that created a rule. `owner` is that of its bus.
pub(crate) fn creator<'a>(owner: &'a AccountId, rule: &'a RuleRecord) -> &'a str {
    if rule.created_by.is_empty() { owner.as_str() } else { &rule.created_by }
}

/// Checks that the rules of the account fit after these writes. A rule can always become smaller.
///
/// # Errors
/// [`EventsError::Limit`]
pub(crate) fn check_size(view: &dyn View, writes: &Writes, account: &AccountId) -> Result<(), EventsError> {
    let fits = table_size::fits(view, writes, account, Table::EventRules, RULES_BYTES_MAX);
    if fits { Ok(()) } else { Err(EventsError::Limit) }
}

/// Returns the error for an unknown rule.
pub(crate) fn unknown(bus: &str, name: &str) -> EventsError {
    EventsError::UnknownRule { name: name.to_owned(), bus: bus.to_owned() }
}

/// Returns a rule, or the error if it does not exist.
pub(crate) fn existing(view: &dyn View, account: &AccountId, bus: &str, name: &str) -> Result<RuleRecord, EventsError> {
    tables::rule(view, account, bus, name).ok_or_else(|| unknown(bus, name))
}
