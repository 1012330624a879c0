//! Planted bugs. For each, a test must find a violation of one named invariant, and must pass without the bug.

mod any_load;
mod damage;
mod list;
mod other_region;
mod power;
mod receiver;
mod revoked;
mod shred;
mod slow_node;
mod stale_snapshot;
mod vote;

pub use list::{Planted, Proof, in_scenarios, proof, run_planted, run_planted_with};
