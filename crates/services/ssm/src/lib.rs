//! Systems Manager's Parameter Store: named values, in plaintext or encrypted by KMS.
//!
//! Follows <https://docs.aws.amazon.com/systems-manager/latest/userguide/systems-manager-parameter-store.html>.

mod bypass;
mod catalogue;
mod change_event;
mod data_type;
mod dependents;
mod earlier_value;
mod error;
mod filter;
mod history;
mod image_search;
mod label;
mod limits;
mod listing;
mod operations;
mod parameter;
mod parameter_name;
mod parameter_policy;
mod parameter_recreation;
mod path;
mod policy_enforcement;
mod policy_reset;
mod protection;
mod public_parameter;
mod rates;
mod read_permit;
mod referenced_secret;
mod requested_name;
mod resource_policy;
mod review;
pub mod row_permissions;
mod secure_string;
mod selector;
mod service;
mod service_setting;
mod sharing;
mod tables;
mod tagged;
mod tags;
#[cfg(test)]
mod tests;
mod tier;
mod value;
mod watch;
mod whole_parameter;

pub use catalogue::Catalogue;
pub use dependents::add_dependents;
use error::SsmError;
pub use policy_reset::reset_policy;
pub use protection::protection;
pub use public_parameter::PublicParameters;
pub use selector::parameter_arn;
pub use service::Ssm;
pub use sharing::{ParameterPolicy, end_policy, is_shareable};
pub use whole_parameter::WholeParameter;

use operation::tag::TaggedRows;
use operation::{Handlers, Jobs, Operations, Rate, Region, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for Ssm {
    const NAME: &'static str = "ssm";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
        list.add(watch::run);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    fn rate(region: &Region, operation: &'static str) -> Option<Rate> {
        rates::rate(region, operation)
    }

    fn tagged() -> Vec<TaggedRows> {
        vec![tagged::ROWS]
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.add_slow(self.clone(), Ssm::find_image);
        jobs.mark_irreversible::<tables::state::EnforcePoliciesCommand>();
    }
}
