//! Secrets Manager: named secrets with versions and staging labels. Each version is encrypted under its own data key.
//!
//! Follows <https://docs.aws.amazon.com/secretsmanager/latest/userguide/intro.html>. [`replication`] describes replicas in other
//! Regions, and [`cross_account_replica`] those in other accounts.
//!
//! # Invariants
//!
//! - A probe sends an old password only to the servers that its own version names, and with TLS if that version requires it.

mod change_log;
pub mod closure;
mod cross_account_copy;
mod cross_account_replica;
mod decrypt_permit;
mod destroyed_versions;
mod error;
mod filter;
mod history;
mod inner_calls;
mod label_event;
mod last_accessed;
mod limits;
mod listing;
mod operations;
mod policy_reset;
mod precondition;
mod protection;
mod random_characters;
mod rates;
mod replica_authorization;
mod replica_comparison;
mod replica_divergence;
mod replica_link;
mod replication;
mod request_token;
mod requester;
mod review;
mod rotated_secret;
mod rotation;
mod rotation_functions;
mod rotation_logins;
mod rotation_schedule;
pub mod row_permissions;
mod saved_secret;
mod secret;
mod secret_event;
mod secret_id;
mod secret_policy;
mod secret_recreation;
mod secret_replica;
mod secret_value;
mod service;
mod stages;
mod synchronization;
mod tables;
mod tagged;
mod tags;
#[cfg(test)]
mod tests;
mod version_history;
mod version_validity;
mod watch;
mod whole_secret;
pub mod whole_value;

pub use destroyed_versions::lost_destructions;
use error::SecretsError;
pub use operations::delete_secret::overdue_deletions;
pub use policy_reset::{replica_statuses, reset_policy};
pub use protection::protection;
pub use saved_secret::without_deletion;
pub use service::SecretsManager;
pub use version_history::VersionHistory;
pub use whole_secret::WholeSecret;

use operation::tag::TaggedRows;
use operation::{Handlers, Jobs, Operations, Rate, Region, Service};
use state_machine::Machine;
use std::sync::Arc;
use tables::state::{CopyToAccountCommand, SendUnlinkCommand, SynchronizeSecretCommand};

impl Service for SecretsManager {
    const NAME: &'static str = "secretsmanager";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
        machine.follow(change_log::follow);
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
        jobs.add_slow(self.clone(), SecretsManager::run_rotation_step);
        jobs.add(self.clone(), SecretsManager::generate_rotation);
        jobs.add(self.clone(), operations::delete_secret::prepare_removal);
        jobs.mark_irreversible::<tables::state::RemoveSecretCommand>();

        let secret = |command: SynchronizeSecretCommand| command.name;
        jobs.add_replication(self.clone(), secret, SecretsManager::synchronize);
        let secret = |command: SendUnlinkCommand| command.unlink.unwrap_or_default().name;
        jobs.add_replication(self.clone(), secret, SecretsManager::send_unlink);
        let secret = |command: CopyToAccountCommand| command.name;
        jobs.add_replication(self.clone(), secret, SecretsManager::copy_to_account);

        jobs.accept(self.clone(), SecretsManager::accept_replica);
        jobs.accept(self.clone(), SecretsManager::accept_unlink);
        jobs.accept(self.clone(), SecretsManager::accept_report);
        jobs.count_unsent(synchronization::unsent);
        jobs.repeat(self.clone(), |secrets| async move { secrets.record_reads().await });
    }
}
