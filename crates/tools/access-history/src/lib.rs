//! What a person has read, written and created, by the audit records, and which of those values are still in use.
//!
//! This crate decides, and fetches nothing. A node feeds it from the audit trails and the tables. At an older node, the command
//! feeds it from LookupEvents.
//!
//! `docs/decisions/0197-a-history-goes-by-origin-and-version.md` has the reasons.

mod activity;
mod credentials;
mod exposure;
mod history;
mod limits;
mod record;
mod search;
#[cfg(test)]
mod tests;

pub use activity::Activity;
pub use credentials::{Credential, CredentialKind, Session};
pub use exposure::{State, Stored, ValueKind, Versions};
pub use history::{History, Row};
pub use limits::AGE_SECONDS_MAX;
pub use record::Record;
pub use search::{Person, Search, Source, Term};
