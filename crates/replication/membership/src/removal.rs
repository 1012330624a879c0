//! The order in which a voter loses its vote and its key.
//!
//! A change of the membership needs a majority of the old voters too. With an odd number of voters, a majority of those that stay is
//! one. With an even number, or beside other revoked voters, it may take the vote of the leaving node. But no peer connects to a
//! revoked node, so a restart between the revocation and the change would stop the cluster for good.

use crate::nodes::{self, Node};
use crate::voters::Change;
use state_machine::NodeId;
use std::collections::BTreeSet;

/// The removal of a voter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Removal {
    /// What it does to the voters.
    pub change: Change,
    /// True if the node has to lose its vote before its key is revoked.
    pub demotes_first: bool,
}

/// Plans the removal of `leaving`. `None` if that takes no vote away: the node has none, or is the last voter, which apply keeps.
pub fn plan(nodes: &[Node], voters: &BTreeSet<NodeId>, leaving: NodeId) -> Option<Removal> {
    let mut remaining = voters.clone();
    remaining.retain(|voter| !nodes::is_removed(nodes, *voter));
    let has_revoked_voters = remaining.len() < voters.len();
    if !remaining.remove(&leaving) || remaining.is_empty() {
        return None;
    }

    let demotes_first = has_revoked_voters || voters.len().is_multiple_of(2);
    Some(Removal { change: Change { from: voters.clone(), to: remaining }, demotes_first })
}
