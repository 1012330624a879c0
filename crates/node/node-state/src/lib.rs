//! The state that all tasks of a running member share, [`MemberState`], with its audit trail and its record of a failover.
//!
//! It knows none of those tasks, and no port. `node` builds it.

pub mod account_tasks;
pub mod audit;
pub mod credentials;
mod limits;
mod member_state;
pub mod recovery_claim;
mod recovery_host;
pub mod succession;

pub use member_state::MemberState;
