//! A set of nodes that is cheap to copy and to hash.

use state_machine::NodeId;
use std::collections::BTreeSet;
use std::fmt;

/// A set of the nodes 0 to 7.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(crate) struct NodeSet(u8);

impl NodeSet {
    pub(crate) fn contains(self, node: NodeId) -> bool {
        self.0 & (1 << node.0) != 0
    }

    pub(crate) fn with(self, node: NodeId) -> Self {
        Self(self.0 | (1 << node.0))
    }

    pub(crate) fn without(self, node: NodeId) -> Self {
        Self(self.0 & !(1 << node.0))
    }

    pub(crate) fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    /// True if this set has more than half of `voters`.
    pub(crate) fn has_majority_of(self, voters: Self) -> bool {
        2 * Self(self.0 & voters.0).len() > voters.len()
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..8).map(NodeId).filter(move |node| self.contains(*node))
    }

    pub(crate) fn ids(self) -> BTreeSet<NodeId> {
        self.iter().collect()
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        nodes.into_iter().fold(Self::default(), Self::with)
    }
}

impl fmt::Debug for NodeSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter().map(|node| node.0)).finish()
    }
}
