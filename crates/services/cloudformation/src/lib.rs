//! CloudFormation: stacks whose operations are replicated state.
//!
//! Follows <https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/>. An operation of the API only records what is to be done. A
//! run then takes one step at a time with the crate `provision`, and commits before and after each, so that any node can continue.
//!
//! # Invariants
//!
//! - A stack changes resources only by calls that are authorized and recorded as a client's are. (Decision 151)
//! - A stack writes an inherited secret only over the version that it has recorded, and under that version's key. (Decision 165)

mod actor;
mod change_set;
mod definition;
mod draft;
mod error;
mod exports;
mod inheritance;
mod inherited_uses;
mod limits;
mod operations;
mod preview;
mod run;
mod runtime;
mod service;
mod shown;
mod slot;
mod start;
mod tables;

use error::StackError;
pub use provision::{Protection, StoredVersion};
pub use runtime::{Runtime, Work};
pub use service::CloudFormation;
pub use tables::erase_stack_record;

use operation::{Handlers, Jobs, Operations, Rate, Region, SealedRecords, Service};
use state_machine::Machine;
use std::sync::Arc;

/// The service in trust policies.
const PRINCIPAL: &str = "cloudformation.amazonaws.com";

impl Service for CloudFormation {
    const NAME: &'static str = "cloudformation";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    /// Only the operations that evaluate a template have a rate.
    fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
        let evaluates = ["CreateChangeSet", "CreateStack", "GetTemplateSummary", "UpdateStack", "ValidateTemplate"];
        evaluates.contains(&operation).then(|| Rate::per_second(operation, limits::TEMPLATES_PER_SECOND))
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.add_slow(self.clone(), Self::continue_due);
    }

    fn sealed() -> Vec<SealedRecords> {
        vec![tables::sealed_keys()]
    }
}
