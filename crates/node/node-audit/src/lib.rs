//! Upkeep of the audit trails: a node signs blocks, copies its peers' trails, searches them, delivers records to buckets and
//! deletes old ones.
//!
//! `audit-trail` has their format, and `node-state` writes the records. This crate knows neither backups nor changes of the membership.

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
