//! What a node has of each trail, and every decision of the copying that follows from it.
//!
//! Nothing here reads a disk or calls a peer, so `tests/models` checks these very functions. Nodes send each other an
//! [`Inventory`] as JSON, so the names are fixed.

use crate::{Ranges, TrailName};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What a node knows of a trail beyond the blocks that it has. Every member only grows.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ledger {
    /// The trail has at least this many blocks.
    pub signed: u64,
    /// This node's retention has deleted the blocks up to here. It does not fetch them again.
    pub deleted: u64,
    /// The retention of some peer has deleted the blocks up to here.
    pub expired: u64,
    /// The blocks whose loss an operator has accepted.
    pub lost: Ranges,
    /// When an operator last did so, in seconds since 1970.
    pub lost_before: i64,
    /// Up to this time, in seconds since 1970, this node or a peer has deleted whole files for lack of space.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evicted_until: Option<i64>,
}

impl Ledger {
    /// The block up to which a node with `blocks` need not have any.
    pub fn excused(&self, blocks: &Ranges) -> u64 {
        // A peer's retention excuses only a late beginning, because the node reports how far back its records go.
        let before_first = blocks.first_from(1).map_or(u64::MAX, |first| first - 1);
        self.expired.min(before_first).max(self.deleted)
    }

    /// The blocks that a node with `blocks` should have, too.
    pub fn missing(&self, blocks: &Ranges) -> Ranges {
        Ranges::span(self.excused(blocks).saturating_add(1), self.signed.max(blocks.last())).without(blocks)
    }

    /// The missing blocks whose loss nobody has accepted. No search may pass over them.
    pub fn holes(&self, blocks: &Ranges) -> Ranges {
        self.missing(blocks).without(&self.lost)
    }

    /// Adds what a peer knows, for a node with `blocks`.
    pub fn learn(&mut self, blocks: &Ranges, peer: &Holding) {
        // The node's own blocks prove as much, so a current copy need not rewrite its ledger.
        if peer.signed() > blocks.last() {
            self.signed = self.signed.max(peer.signed());
        }

        self.expired = self.expired.max(peer.ledger.expired).max(peer.ledger.deleted);
        self.lost_before = self.lost_before.max(peer.ledger.lost_before);
        self.evicted_until = self.evicted_until.max(peer.ledger.evicted_until);
        self.lost.insert_all(&peer.ledger.lost);
    }
}

/// What a node has of one trail.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Holding {
    /// Its intact blocks.
    pub blocks: Ranges,
    /// The length in bytes of each journal whose block it lacks.
    pub journals: BTreeMap<u64, u64>,
    /// What it knows of the other blocks.
    pub ledger: Ledger,
    /// True if the node writes the trail.
    pub is_own: bool,
    /// True if its last block ends the trail.
    pub has_ended: bool,
}

impl Holding {
    /// The highest block that is known to exist.
    pub fn signed(&self) -> u64 {
        self.ledger.signed.max(self.blocks.last())
    }

    /// The next piece to fetch from `peer`, from block `from` on: a block's number, and an offset in its journal.
    pub fn next_wanted(&self, peer: &Self, from: u64) -> Option<(u64, u64)> {
        // A read replica can have an old copy. Expired blocks that do not reach up to this node's would open a hole.
        let excused = self.ledger.excused(&self.blocks);
        let adjoining = peer.blocks.runs().find(|(first, last)| (*first..=*last).contains(&excused));
        let first_useful = adjoining.map_or(excused.saturating_add(1), |(first, _)| first);

        let from = from.max(first_useful).max(self.ledger.deleted + 1);
        let block = peer.blocks.without(&self.blocks).first_from(from);
        let mut journals = peer.journals.range(from..);
        let journal = journals.find(|(number, length)| self.wants_journal(**number, **length));

        // A trail that was ended here can turn out to go on, as when the previous site rejoins after a promotion.
        let disproved_end =
            self.end().filter(|end| *end >= from && peer.blocks.contains(*end) && peer.end() != Some(*end));

        let number = block.into_iter().chain(disproved_end).chain(journal.map(|(number, _)| *number)).min()?;
        self.request(number)
    }

    /// As [`Self::next_wanted`], for a peer up to release 0.3.0. It sends no inventory, so it may have anything.
    pub fn next_lacked(&self, from: u64) -> Option<(u64, u64)> {
        let lacked = Ranges::span(self.ledger.excused(&self.blocks) + 1, u64::MAX).without(&self.blocks);
        // Such a peer responds with the next blocks that it has, so one request covers a whole run.
        let (number, _) = lacked.runs().find(|(first, _)| *first >= from)?;
        self.request(number)
    }

    /// True if `peer` has no record that this node still has to fetch.
    pub fn covers(&self, peer: &Self) -> bool {
        self.next_wanted(peer, 0).is_none()
    }

    /// The block that ends the trail.
    fn end(&self) -> Option<u64> {
        self.has_ended.then(|| self.blocks.last())
    }

    fn wants_journal(&self, number: u64, length: u64) -> bool {
        // The block that ends a trail has the records of all later journals.
        let is_signed = self.blocks.contains(number) || self.end().is_some_and(|end| number > end);
        !is_signed && length > self.journal_length(number)
    }

    fn request(&self, number: u64) -> Option<(u64, u64)> {
        // A writer takes back blocks that it has lost, but no peer continues its trail.
        let is_unwritten = self.is_own && number > self.signed();
        (!is_unwritten).then(|| (number, self.journal_length(number)))
    }

    fn journal_length(&self, number: u64) -> u64 {
        self.journals.get(&number).copied().unwrap_or(0)
    }
}

/// What a node has of all trails.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inventory {
    /// The node's id.
    pub node: u64,
    /// Every trail that it knows.
    pub trails: BTreeMap<TrailName, Holding>,
    /// The removed nodes from which it takes no more records.
    pub dismissed: BTreeSet<u64>,
}

impl Inventory {
    /// True if no record is lost when the node of `other` leaves and this one stays.
    pub fn covers(&self, other: &Self) -> bool {
        other.trails.keys().all(|trail| self.covers_trail(other, trail))
    }

    /// True if this node may sign the last block of a trail. `peers` are all other members.
    ///
    /// That block replaces their journals. So it needs all of their records, and none of them may get more.
    pub fn may_end(&self, trail: &TrailName, peers: &[Self]) -> bool {
        let Some(holding) = self.trails.get(trail) else { return false };
        let members = || peers.iter().chain([self]);

        let is_dismissed = members().all(|member| member.dismissed.contains(&trail.node()));
        let is_abandoned = members().any(|member| member.node == trail.node() && !member.writes(trail));
        let has_all = peers.iter().all(|peer| self.covers_trail(peer, trail));
        // The new block links to the last one, which may still turn up.
        let awaits_last_block = holding.ledger.holes(&holding.blocks).contains(holding.signed());
        (is_dismissed || is_abandoned) && has_all && !awaits_last_block && !holding.has_ended
    }

    fn covers_trail(&self, other: &Self, trail: &TrailName) -> bool {
        let nothing = Holding::default();
        let own = self.trails.get(trail).unwrap_or(&nothing);
        other.trails.get(trail).is_none_or(|theirs| own.covers(theirs))
    }

    fn writes(&self, trail: &TrailName) -> bool {
        self.trails.get(trail).is_some_and(|holding| holding.is_own)
    }
}

/// True if a node may search once it has caught up with `heard` of the voters, itself included if it is one. Then it
/// finds every record that a majority of them had.
pub fn has_heard_enough(heard: usize, voters: usize) -> bool {
    heard > voters / 2
}
