//! EventBridge: sends events of resources and of applications to webhooks and functions.
//!
//! Follows <https://docs.aws.amazon.com/eventbridge/latest/APIReference/>. The leader matches the events of the event log with the
//! rules, and delivers them to each target in order. A target can be another bus ([`forwarding`]). The leader also adds the calls that rules
//! select to that log ([`call_events`]). Schedules add events for their own rule ([`schedule`]).

mod bus;
mod bus_policy;
mod call_events;
mod copy_limit;
mod delivery;
mod dependents;
mod error;
mod forwarding;
mod json_path;
mod limits;
mod listing;
mod message;
mod operations;
mod policy_reset;
mod routing;
mod rule;
mod schedule;
mod service;
mod tables;
mod tags;
mod target_input;
mod targets;
#[cfg(test)]
mod tests;

pub use dependents::add_dependents;
pub use policy_reset::reset_policy;
pub use service::EventBridge;
pub use targets::{Message, Targets};

use error::EventsError;
use operation::{Handlers, Jobs, Operations, Service};
use state_machine::Machine;
use std::sync::Arc;
use tables::state::EmitScheduledEventCommand;

impl Service for EventBridge {
    const NAME: &'static str = "events";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.lead_accounts(self.clone(), EventBridge::plan_call_events);
        jobs.lead(self.clone(), |events| async move { events.route().await });
        jobs.add_delivery(self.clone(), EventBridge::deliver);
        jobs.accept_without_replicas(self.clone(), EventBridge::accept_events);
        jobs.add_scheduled::<EmitScheduledEventCommand>();
    }
}
