//! The legacy release, commit 40f41c3: the effects of its log entries, and the migration of its tables.
//!
//! Nodes stop at different applied indexes. Each applies the remaining legacy entries exactly as that release did, so that all reach
//! the same tables and chain hash. Then one entry, [`MigrateTables`], converts the tables on every node.
//!
//! The effects are frozen, down to the order of the writes. A test in `node` replays a recorded log to its chain hash.
//!
//! `docs/decisions/0133-one-log-entry-migrates-the-legacy-tables.md` has the reasons.

mod apply;
mod cluster;
mod iam;
mod key_policy;
mod kms;
pub mod messages;
mod migrate;
mod outcomes;
mod secrets;
mod ssm;
mod transaction;

pub use apply::{PREDECESSOR, is_legacy};
pub use messages::legacy::MigrateTables;
