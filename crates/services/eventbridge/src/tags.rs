//! Tags of rules and buses.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-tagging.html>

use crate::tables::{self, BusRecord, RuleRecord};
use crate::{EventBridge, EventsError, bus, rule};
use access::Permit;
use operation::{Call, Conditions, Tag};
use state_machine::{Arn, View};

/// A resource that has tags.
pub(crate) enum Tagged {
    Bus(BusRecord),
    Rule(RuleRecord),
}

impl Tagged {
    /// Returns the rule with this name, or the bus if the name of the rule is empty.
    pub(crate) fn existing(
        view: &dyn View,
        account: &state_machine::AccountId,
        bus: &str,
        rule: &str,
    ) -> Result<Self, EventsError> {
        Ok(if rule.is_empty() {
            Self::Bus(bus::existing(view, account, bus)?)
        } else {
            Self::Rule(rule::existing(view, account, bus, rule)?)
        })
    }

    /// Its tags.
    pub(crate) fn tags(&mut self) -> &mut Vec<Tag> {
        match self {
            Self::Bus(record) => &mut record.tags,
            Self::Rule(record) => &mut record.tags,
        }
    }

    /// Writes the record.
    pub(crate) fn put(&self, writes: &mut state_machine::Writes, account: &state_machine::AccountId) {
        match self {
            Self::Bus(record) => tables::put_bus(writes, account, record),
            Self::Rule(record) => tables::put_rule(writes, account, record),
        }
    }
}

/// Returns the permission to create a resource with these tags by `action`. Tags need the permission for TagResource, too. `permit` returns
/// the permission for one action.
pub(crate) fn permit_new(
    action: &'static str,
    tags: &[Tag],
    permit: impl Fn(&'static str) -> Result<Permit, EventsError>,
) -> Result<Permit, EventsError> {
    let own = permit(action)?;
    if tags.is_empty() { Ok(own) } else { Ok(own.and(permit("events:TagResource")?)) }
}

impl EventBridge {
    /// Returns the names of the bus and rule in an ARN, and the permission for `action`. The rule is empty for a bus.
    pub(crate) fn permitted_tagged(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        text: &str,
        conditions: Conditions<'_>,
    ) -> Result<(String, String, Permit), EventsError> {
        let arn: Arn = text.parse().map_err(|_| EventsError::arn(text))?;
        let parts: Vec<&str> = arn.resource().split('/').collect();
        let (bus, rule) = match (arn.service(), parts.as_slice()) {
            ("events", ["event-bus", bus]) => (*bus, ""),
            ("events", ["rule", rule]) if !rule.is_empty() => (bus::DEFAULT, *rule),
            ("events", ["rule", bus, rule]) if !rule.is_empty() => (*bus, *rule),
            _ => return Err(EventsError::arn(text)),
        };

        if !call.owns(&arn) {
            return Err(if rule.is_empty() {
                EventsError::UnknownBus { name: text.to_owned() }
            } else {
                rule::unknown(bus, text)
            });
        }

        let permit = if rule.is_empty() {
            self.permitted_bus(view, call, action, (&call.caller.account, bus), conditions)?.1
        } else {
            self.permitted_rule(view, call, action, (&call.caller.account, bus, rule), conditions)?.1
        };
        Tagged::existing(view, &call.caller.account, bus, rule)?;
        Ok((bus.to_owned(), rule.to_owned(), permit))
    }
}
