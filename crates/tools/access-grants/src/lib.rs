//! Grants, lists and revokes access to values, and offboards people, with ordinary IAM policies and the audit trail.
//!
//! All of it is done by calls of the API, with one caller's permissions. `lockstep access` makes them over the network, and a node
//! makes them for the console. This crate prints nothing.

mod account;
mod findings;
mod grant;
mod grantee;
mod history;
mod list;
mod offboard;
mod plan;
mod policy;
mod regions;
mod revoke;
mod scope;
mod subject;

pub use account::{Account, short_name};
pub use grant::{GrantPlan, describe_failure, warn_of_other_rights};
pub use history::{LOST_RECORDS, search_history, warn_if_empty};
pub use list::{AttachedGrant, list_grants};
pub use offboard::{Finding, Offboarding, Report, offboard};
pub use policy::{Form, Policy, Reader, Recognized, is_console_list, permission_for};
pub use regions::{OtherRegion, ask_other_regions};
pub use revoke::{Access, Remaining, Revocation};
pub use scope::{Grant, Permission, Scope, is_word};
pub use subject::{Grantee, Subject};
