//! Resource Access Manager: shares parameters, keys and private CAs with other accounts.
//!
//! Follows <https://docs.aws.amazon.com/ram/latest/APIReference/>. A share acts as an additional policy of the
//! resource: [`operation::share`]. Organizations are not supported, so every other account gets an invitation.
//!
//! # Invariants
//!
//! - The commit that deletes a resource ends the access to it through every resource share.

mod created_from_policy;
mod error;
mod invitation;
mod limits;
mod listing;
mod operations;
mod permission;
mod principal;
mod resource;
mod service;
mod share;
mod tables;
#[cfg(test)]
mod tests;

use error::RamError;
pub use service::Ram;

use operation::{Handlers, Operations, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for Ram {
    const NAME: &'static str = "ram";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    fn jobs(self: &Arc<Self>, jobs: &mut operation::Jobs) {
        jobs.mark_irreversible::<tables::state::ExpireInvitationCommand>();
    }
}
