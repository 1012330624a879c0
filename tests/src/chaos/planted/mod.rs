//! Planted bugs. For each, a scenario must detect it, and must pass without it.

mod any_load;
mod damage;
mod list;
mod other_region;
mod pause;
mod power;
mod receiver;
mod revoked;
mod shred;
mod slow_node;
mod stale_snapshot;
mod vote;

pub use list::{BUGS, QUICK, SIMULATED, find, is_noticed, run_planted, run_planted_with};
