//! The promotion of a standby site: who may found the new incarnation, and what the news means for every other node.
//!
//! `I` is the id of an incarnation. `E` is the end of a log: a log has every committed entry of those with a lesser end.

use crate::voters::is_majority;
use state_machine::NodeId;

/// A promotion. Each node records at most one for its incarnation.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Promotion<I, E> {
    /// The incarnation that it begins.
    pub incarnation: I,
    /// The incarnations before it, oldest first.
    pub ended: Vec<I>,
    /// The standby node whose log continues.
    pub founder: NodeId,
    /// The other nodes of its site.
    pub followers: Vec<NodeId>,
    /// The last entry of the previous incarnation that the new one has.
    pub fork: E,
}

impl<I: PartialEq, E: Ord> Promotion<I, E> {
    /// True if it has ended `incarnation`.
    pub fn ends(&self, incarnation: &I) -> bool {
        self.ended.contains(incarnation)
    }

    /// True if a node of `incarnation` that hears of the promotion from a peer has to stop and record it.
    pub fn fences(&self, node: NodeId, incarnation: &I, standby_nodes: usize) -> bool {
        // A founder hears of its own promotion if it crashed before recording it. It knows of one other record only.
        self.ends(incarnation) && (node != self.founder || is_agreed(1, standby_nodes))
    }

    /// True if a node keeps its log and id: it is the founder, or a follower whose log the founder has. Any other node rejoins.
    pub fn keeps(&self, node: NodeId, incarnation: &I, end: &E) -> bool {
        let founds = self.founder == node && self.ended.last() == Some(incarnation);
        founds || (self.followers.contains(&node) && self.covers(incarnation, end))
    }

    /// True if the promoted site has every committed entry of a log. The fork says nothing about earlier incarnations.
    pub fn covers(&self, incarnation: &I, end: &E) -> bool {
        self.ended.last() == Some(incarnation) && *end <= self.fork
    }

    /// True if [`Self::covers`] also holds for the incarnation that admits a rejoining node. After the founder's loss, a second
    /// promotion can continue a shorter log.
    pub fn speaks_for(&self, admitting: &I) -> bool {
        self.incarnation == *admitting
    }
}

/// True if a standby node may propose itself as the founder. `responses` are the ends of the standby's logs, its own included.
pub fn may_found<E: Ord>(own_end: &E, responses: &[E], standby_nodes: usize) -> bool {
    is_majority(responses.len(), standby_nodes) && responses.iter().all(|end| end <= own_end)
}

/// True if the founder's own record makes a majority of the standby nodes. Of two promotions, only one can get that.
pub fn is_agreed(recorded_by_others: usize, standby_nodes: usize) -> bool {
    is_majority(recorded_by_others + 1, standby_nodes)
}
