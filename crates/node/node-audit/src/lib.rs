//! Upkeep of the audit trails: a node signs blocks, copies its peers' trails, searches them, delivers records to buckets and
//! deletes old ones.
//!
//! `audit-trail` has their format, and `node-state` writes the records. This crate knows neither backups nor changes of the membership.
//!
//! # Invariants
//!
//! - A peer gets no audit record that is not on this node's disk. (Decision 92)
//! - A node that lacks audit trails passes searches to a keeper, and its directory is marked as partial. (Decision 183)
//! - No search, delivery or export passes over a hole in an audit trail, unless an operator has accepted the loss. (Decision 183)
//! - Audit records above a share are deleted only after a signed excerpt has the other records of their blocks. (Decision 207)

mod capacity;
pub mod copy;
pub mod deliver;
pub mod fetch;
pub mod handover;
pub mod holes;
pub mod keepers;
pub mod key;
mod limits;
mod lost;
pub mod search;
pub mod serve;
pub mod shares;
pub mod sign;
mod source;

/// The commands that this crate applies, from `proto/state/lockstep/node/v1`.
#[allow(missing_docs, clippy::all)]
pub mod v1 {
    tonic::include_proto!("lockstep.node.v1");
}
