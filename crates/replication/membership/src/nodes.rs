//! The table of nodes, reduced to what the decisions need.

use state_machine::NodeId;
use std::iter::successors;

/// A node that was admitted at some time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Node {
    /// Its id.
    pub id: NodeId,
    /// What the tables want it to be. Raft's membership follows later.
    pub role: Role,
    /// The node whose place it takes.
    pub replaces: Option<NodeId>,
}

/// The role of a node in the tables.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Role {
    /// It votes, or is about to.
    Voter,
    /// A read replica or a standby node.
    Learner,
    /// Its key is revoked, so no peer accepts its vote.
    Removed,
}

impl Node {
    /// True unless the node was removed.
    pub fn belongs(&self) -> bool {
        self.role != Role::Removed
    }
}

/// True if the table lists the node as removed.
pub fn is_removed(nodes: &[Node], id: NodeId) -> bool {
    nodes.iter().any(|node| node.id == id && !node.belongs())
}

/// The node `replaced` and those that it has replaced, newest first. One of them may still belong to the cluster, or vote, when its
/// successor is replaced in turn.
pub fn predecessors(nodes: &[Node], replaced: Option<NodeId>) -> impl Iterator<Item = NodeId> {
    // Ids rise, so the chain ends.
    successors(replaced, move |id| nodes.iter().find(|node| node.id == *id)?.replaces)
}
