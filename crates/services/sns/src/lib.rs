//! SNS: sends messages of topics to web servers and by e-mail.
//!
//! Follows <https://docs.aws.amazon.com/sns/latest/api/welcome.html>. Published messages are in the event log, and
//! [`state_machine::delivery`] brings them to each subscription in order, at least once.

mod attributes;
mod delivery;
mod dependents;
mod endpoints;
mod error;
mod filter;
mod limits;
mod links;
mod listing;
mod notification;
mod operations;
mod policy_reset;
mod publishing;
mod service;
mod signer;
mod statements;
mod subscription;
mod tables;
mod tags;
#[cfg(test)]
mod tests;
mod topic;

pub use dependents::add_dependents;
pub use endpoints::{Endpoints, Outgoing};
pub use links::{Action, Link};
pub use policy_reset::reset_policy;
pub use publishing::ServiceMessage;
pub use service::Sns;
pub use subscription::without_password;
pub use tables::erase_subscription;

use error::SnsError;
use operation::{Handlers, Jobs, Operations, Rate, Region, SealedRecords, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for Sns {
    const NAME: &'static str = "sns";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    /// <https://docs.aws.amazon.com/general/latest/gr/sns.html>
    fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
        ["Subscribe", "Unsubscribe"].contains(&operation).then(|| Rate::per_second(operation, 100))
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.add_delivery(self.clone(), Sns::deliver);
    }

    fn sealed() -> Vec<SealedRecords> {
        vec![tables::sealed_signer()]
    }
}
