//! Whether the voters may change.
//!
//! A new set of voters takes effect when the leader appends it, and only a majority of that set can undo it. So the leader asks the
//! voters first. What it remembers of them is not enough: it counts a dead node as alive for seconds.
//!
//! A response counts only with the committed keyring. A majority of the new voters then has it, and so does one node of every quorum.

use state_machine::NodeId;
use std::collections::BTreeSet;

/// A change of the voters.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Change {
    /// The present voters.
    pub from: BTreeSet<NodeId>,
    /// The voters afterwards.
    pub to: BTreeSet<NodeId>,
}

/// What a node has said about itself since the change was planned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Response {
    /// The node.
    pub node: NodeId,
    /// True if it serves clients, and its disk has room for writes.
    pub is_ready: bool,
    /// The version of the keyring on its disk.
    pub keyring_version: u64,
}

/// Why a change would stop the cluster.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{} of {voters} voters would be alive and ready, which is not a majority (missing: {})",
    .voters - .missing.len(),
    list(.missing)
)]
pub struct NoMajority {
    /// The size of the set that lacks a majority.
    pub voters: usize,
    /// Its nodes that do not count.
    pub missing: Vec<NodeId>,
}

impl Change {
    /// Checks that the nodes that have responded can commit the change, and continue after it.
    ///
    /// # Errors
    /// [`NoMajority`] of the new voters, or else of the present ones.
    pub fn check(&self, responses: &[Response], committed_keyring: u64) -> Result<(), NoMajority> {
        // A new node may be the cure for those that are not ready, as when all disks are nearly full.
        let adds_voter = !self.to.is_subset(&self.from);
        let can_continue =
            |response: &Response| response.keyring_version >= committed_keyring && (response.is_ready || adds_voter);
        let response_of = |node| responses.iter().find(|response| response.node == node);

        require_majority(&self.to, |node| response_of(node).is_some_and(can_continue))?;
        require_majority(&self.from, |node| response_of(node).is_some())
    }
}

/// True if `count` of `total` nodes are a majority.
pub fn is_majority(count: usize, total: usize) -> bool {
    count > total / 2
}

fn require_majority(voters: &BTreeSet<NodeId>, counts: impl Fn(NodeId) -> bool) -> Result<(), NoMajority> {
    let missing: Vec<NodeId> = voters.iter().copied().filter(|voter| !counts(*voter)).collect();
    if is_majority(voters.len() - missing.len(), voters.len()) {
        return Ok(());
    }
    Err(NoMajority { voters: voters.len(), missing })
}

fn list(nodes: &[NodeId]) -> String {
    nodes.iter().map(|node| format!("node {node}")).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `states` has a letter for each node from 1 on: ready, unready, with an old keyring, or `-` for no response.
    fn allows(from: &[u64], to: &[u64], states: &str) -> bool {
        let ids = |ids: &[u64]| ids.iter().copied().map(NodeId).collect();
        let response = |(id, state)| Response {
            node: NodeId(id),
            is_ready: state != 'u',
            keyring_version: if state == 'o' { 1 } else { 2 },
        };
        let responses: Vec<_> = (1..).zip(states.chars()).filter(|(_, state)| *state != '-').map(response).collect();
        Change { from: ids(from), to: ids(to) }.check(&responses, 2).is_ok()
    }

    #[test]
    fn a_removal_leaves_a_majority_that_is_ready_and_has_the_keyring() {
        assert!(allows(&[1, 2, 3], &[1, 2], "rr-"));
        assert!(allows(&[1, 2, 3, 4, 5], &[1, 2, 3, 5], "rrr--"));
        assert!(!allows(&[1, 2, 3, 4, 5], &[1, 2, 4, 5], "rrr--"));
        for states in ["r-r", "rur", "ror"] {
            assert!(!allows(&[1, 2, 3], &[1, 2], states), "{states}");
        }
        assert!(!allows(&[1, 2], &[1], "r-"), "the present voters have to commit it");
    }

    #[test]
    fn unready_voters_can_be_replaced() {
        assert!(allows(&[1, 2, 3], &[1, 2, 4], "uuur"));
        assert!(!allows(&[1, 2, 3], &[1, 2, 4], "r-r-"));
    }
}
