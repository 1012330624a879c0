//! Accounts, their identities and credentials: caller lookups for the crate `access`, the operations of IAM and STS, and
//! the operator's commands for accounts.
//!
//! # Invariants
//!
//! - Every role session contains the number of its account's last revocation. (Decision 150)
//! - A session token keeps the origin of its chain, however full it is. No policy sees the origin.
//! - Only development clusters accept unknown access keys, and they listen on loopback unless `lockstep dev --listen` says otherwise.

mod access_keys;
mod account_alias;
mod assumable_role;
mod aws_managed;
mod copy;
mod credential_report;
mod entity;
mod error;
mod group;
mod identities;
mod identity_providers;
mod instance_profile;
mod known_key;
mod last_use;
mod limits;
mod listing;
mod managed_policy;
mod mfa_code;
mod mfa_device;
mod oidc_provider;
mod operations;
mod operator;
mod password_policy;
mod per_revision;
mod permission_rules;
mod policy_document;
mod policy_simulation;
mod policy_source;
mod qr_code;
mod review;
mod revocation;
mod role;
pub mod row_permissions;
mod service;
mod session;
mod session_origin;
mod sign_in;
mod sso;
mod table_size;
mod tables;
mod tags;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod unique_id;
mod user;
mod web_identity;

pub use copy::{
    AccountAhead, AccountMerge, Copier, CopyError, CopyPosition, CopyProgress, LostIdentity, copies, held_accounts,
    is_copied,
};
pub use error::IamError;
pub use identities::Identities;
pub use identity_providers::{IdentityProviders, OAuthClient, OAuthError, Progress, Proof, ProviderError, Started};
pub use operator::create_root_credential::RootCredential;
pub use operator::list_credentials::ListedCredential;
pub use operator::report_access_keys::ReportedAccessKey;
pub use permission_rules::permits_more;
pub use service::Iam;
pub use tables::CredentialStatus;
pub use tables::state::{MirrorAccountCommand, ResumeAccountCommand, RevokeSessionsCommand, SuspendAccountCommand};
pub use unique_id::AccessKeyId;

use operation::{Handlers, Jobs, Operations, SealedRecords, Service};
use state_machine::Machine;
use std::sync::Arc;

impl Service for Iam {
    const NAME: &'static str = "iam";

    fn register(machine: &mut Machine) {
        tables::state::register(machine);
        machine.follow(copy::track);
        machine.follow(copy::count);
    }

    fn operations(list: &mut impl Operations<Self>) {
        operations::list(list);
    }

    fn handlers(self: &Arc<Self>) -> Handlers {
        operation::handlers(self.clone(), |list| {
            Self::operations(list);
            sso::list(list);
        })
    }

    fn jobs(self: &Arc<Self>, jobs: &mut Jobs) {
        jobs.repeat(self.clone(), |iam| async move { iam.record_uses().await });
        jobs.accept_without_replicas(self.clone(), copy::confirm);
    }

    fn sealed() -> Vec<SealedRecords> {
        let access_keys = SealedRecords { rows: tables::sealed_rows(), records: tables::sealed_records };
        vec![access_keys, mfa_device::sealed(), sso::provider::sealed()]
    }
}
