//! Upkeep of the audit trails: a node signs blocks, copies its peers' trails, delivers records to buckets and deletes old ones.

mod capacity;
pub(crate) mod copy;
pub(crate) mod deliver;
pub(crate) mod fetch;
pub(crate) mod handover;
pub(crate) mod holes;
pub(crate) mod keepers;
pub(crate) mod key;
mod lost;
pub(crate) mod search;
pub(crate) mod serve;
pub(crate) mod shares;
pub(crate) mod sign;
mod source;
