//! Private Certificate Authority: certificate authorities whose keys never leave KMS.
//!
//! Follows <https://docs.aws.amazon.com/privateca/latest/APIReference/>. Other services issue, read and revoke
//! certificates through [`AcmPca::issue_certificate`], [`AcmPca::get_certificate`] and [`AcmPca::revoke_certificate`].
//! Revocation lists and OCSP responses are built from [`AcmPca::authority`] and [`Authority::revocations`], and signed
//! by [`AcmPca::sign`].

mod audit_report;
mod authority;
mod authority_arn;
mod authority_event;
pub mod dependents;
mod error;
mod expiry;
mod expiry_index;
mod idempotency_token;
mod inner_calls;
mod limits;
mod list_address;
mod list_scope;
pub mod merge;
mod operations;
mod policy_reset;
mod rates;
mod renewal;
mod replica_authority;
mod replica_comparison;
mod replication;
mod revocation_responder;
mod revocation_settings;
mod service;
mod sharing;
mod tables;
mod tagged;
mod template_arn;
#[cfg(test)]
mod tests;
pub mod trust_anchors;
mod validity;

pub use audit_report::Buckets;
pub use authority::{Authority, Revocation};
pub use error::{NAMES_NOT_PERMITTED, PcaError};
pub use list_address::ListAddress;
pub use policy_reset::reset_policy;
pub use service::AcmPca;
pub use sharing::is_shareable;

use operation::tag::TaggedRows;
use operation::{Handlers, Jobs, Operations, Rate, Region, Service};
use state_machine::Machine;
use std::sync::Arc;
use tables::state::{ReportReplicaCommand, SendReplicaCommand};

impl Service for AcmPca {
    const NAME: &'static str = "acm-pca";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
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
        jobs.mark_irreversible::<tables::state::RemoveAuthorityCommand>();
        let authority = |command: SendReplicaCommand| command.authority_id;
        jobs.add_replication(self.clone(), authority, AcmPca::send_replica);
        let authority = |command: ReportReplicaCommand| command.note.unwrap_or_default().authority_id;
        jobs.add_replication(self.clone(), authority, AcmPca::report_replica);
        jobs.accept(self.clone(), AcmPca::accept_examination);
        jobs.accept(self.clone(), AcmPca::accept_replica);
        jobs.accept(self.clone(), AcmPca::accept_note);
        jobs.accept(self.clone(), AcmPca::accept_reset);
        jobs.count_unsent(replication::unsent);
        jobs.lead_slow(self.clone(), expiry::run);
    }
}
