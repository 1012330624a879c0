//! Operator commands for accounts: access keys and quotas.

mod attributes;
pub(crate) mod closure;
mod credentials;
pub(crate) mod dependents;
mod quotas;
pub(crate) mod rate_sharing;
mod rates;
mod state;
pub(crate) mod stored_bytes;
pub(crate) mod usage;
