//! Operator commands for accounts: access keys and quotas.

mod credentials;
mod quotas;
