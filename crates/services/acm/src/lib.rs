//! Certificate Manager: certificates that are requested, imported, renewed and given to machines.
//!
//! Follows <https://docs.aws.amazon.com/acm/latest/APIReference/>.

mod acme;
mod certificate;
mod chain;
mod dependents;
mod development_ca;
mod domain_validation;
mod email_validation;
mod error;
mod events;
mod expiry_events;
mod filter;
mod follow;
mod inventory;
mod issuer;
mod issuing;
mod limits;
mod listing;
mod names;
mod node_certificate;
mod operations;
mod pem;
mod private_ca_calls;
mod private_key;
mod public_issuer;
mod quota;
mod rates;
mod record;
mod renewal;
mod renewal_stream;
mod responses;
mod service;
mod tables;
mod tagged;
#[cfg(test)]
mod tests;

pub use self::acme::AcmeBackend;
pub use self::public_issuer::{AcmeIssuer, Issuer, Mailer, Order, PublicCertificates, RenewalInformation};
pub use dependents::add_dependents;
pub use email_validation::Approval;
use error::AcmError;
pub use inventory::days_to_expiry;
pub use node_certificate::NodeCertificate;
pub use service::Acm;

use operation::tag::TaggedRows;
use operation::{Countdown, Handlers, Jobs, Operations, Rate, Region, SealedRecords, Service};
use state_machine::{AccountId, Machine, View};
use std::sync::Arc;

impl Service for Acm {
    const NAME: &'static str = "acm";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
        list.add(follow::run);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), Self::operations)
    }

    fn rate(region: &Region, operation: &'static str) -> Option<Rate> {
        rates::rate(region, operation)
    }

    fn countdowns(view: &dyn View, account: &AccountId, resource: Option<&str>) -> Vec<Countdown> {
        inventory::countdowns(view, account, resource)
    }

    fn tagged() -> Vec<TaggedRows> {
        vec![tagged::ROWS]
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.add_slow(self.clone(), Acm::advance);
        jobs.add_slow(self.clone(), Acm::run_due_checks);
    }

    fn sealed() -> Vec<SealedRecords> {
        vec![acme::sealed(), tables::sealed_issuers()]
    }
}
