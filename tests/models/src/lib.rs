//! Exhaustive checks of the protocols above the consensus.

pub mod audit;
pub mod check;
pub mod members;
mod node_set;
pub mod sites;
