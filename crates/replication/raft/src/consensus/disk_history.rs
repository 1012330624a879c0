//! Remembers what the disks of the peers held, to detect a disk that was rolled back.
//!
//! A disk that was rolled back as a whole cannot detect it: its high-water mark was rolled back too. But its peers can. The
//! leader learns from every member what its disk holds, and tells them what its own disk holds. Candidates and voters know each
//! other's votes. All of this is kept in memory. A starting node asks all members. If its disk once held more than now, it must
//! not vote: it could undo acknowledged entries, or vote twice in a term.

use super::types::LogId;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};
use store::StoreError;

/// The known state of all disks.
#[derive(Default)]
pub(crate) struct DiskHistory {
    peers: Mutex<BTreeMap<u64, Seen>>,
    /// The last entry that this node has synced since its start.
    own: Mutex<Option<LogId>>,
    /// The last entry that a leader remembered of this disk, and that was found on it.
    confirmed: Mutex<Option<LogId>>,
    /// The last entry that a peer has reported as applied in the rollback check.
    committed: Mutex<Option<LogId>>,
}

/// The disk positions that a leader sends to a peer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Disks {
    /// The last entry on the leader's disk.
    pub(super) own: Option<LogId>,
    /// The last entry that was seen on the peer's disk.
    pub(super) receiver: Option<LogId>,
}

/// The content of a disk, now or when a peer saw it last.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Seen {
    /// An entry of the log. Peers only remember committed entries, which may since be covered by a snapshot.
    pub(super) held: Option<LogId>,
    /// The term of the vote.
    pub(super) term: u64,
}

/// The disk of this node holds less than a peer once saw on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RolledBack {
    pub(super) peer: u64,
    pub(super) seen: Seen,
    pub(super) found: Seen,
}

impl fmt::Display for RolledBack {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "the disk was rolled back: node {} saw {} and term {} on it, it holds {} and term {}",
            self.peer,
            describe_entry(self.seen.held),
            self.seen.term,
            describe_entry(self.found.held),
            self.found.term
        )
    }
}

fn describe_entry(entry: Option<LogId>) -> String {
    entry.map_or_else(|| "nothing".to_owned(), |id| format!("entry {}", id.index))
}

impl Seen {
    /// Returns true if a disk with this content may once have held `previous`.
    pub(super) fn covers(&self, previous: &Seen) -> bool {
        self.held >= previous.held && self.term >= previous.term
    }
}

impl DiskHistory {
    /// Records the response of `peer` to the leader of `term`: its log matches up to `matched`. Entries up to `committed` are
    /// committed.
    pub(super) fn record_match(&self, peer: u64, matched: Option<LogId>, committed: Option<LogId>, term: u64) {
        let mut seen = self.lock();
        let seen = seen.entry(peer).or_default();
        // Remember only committed entries, because others may be truncated. Both positions are in this leader's log, so
        // the lower one is both on the peer's disk and committed.
        seen.held = seen.held.max(matched.min(committed));
        seen.term = seen.term.max(term);
    }

    /// Records that the disk of this node holds the log up to `last`.
    pub(super) fn synced(&self, last: Option<LogId>) {
        *self.own.lock().unwrap_or_else(PoisonError::into_inner) = last;
    }

    /// The positions that this node sends to a peer when it leads.
    pub(super) fn disks(&self, peer: u64) -> Disks {
        Disks { own: self.own(), receiver: self.of(peer).held }
    }

    fn own(&self) -> Option<LogId> {
        *self.own.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Compares the disk of this node with what the leader `peer` remembers of it, once per position. A node may start before all
    /// peers have responded to the rollback check. It must not accept entries from a leader that remembers more: with a refilled log,
    /// the loss could not be detected any more.
    pub(super) fn detect_rollback(
        &self,
        peer: u64,
        remembered: Option<LogId>,
        read_disk: impl FnOnce() -> Result<Seen, StoreError>,
    ) -> Result<Option<RolledBack>, StoreError> {
        let mut confirmed = self.confirmed.lock().unwrap_or_else(PoisonError::into_inner);
        if remembered <= self.own().max(*confirmed) {
            return Ok(None);
        }

        let found = read_disk()?;
        // The leader sends no term, and every disk covers term 0.
        let seen = Seen { held: remembered, term: 0 };
        if !found.covers(&seen) {
            return Ok(Some(RolledBack { peer, seen, found }));
        }
        *confirmed = remembered;
        Ok(None)
    }

    /// Records that `peer` voted in `term`. A vote is on disk before it is sent.
    pub(super) fn record_vote(&self, peer: u64, term: u64) {
        let mut seen = self.lock();
        let seen = seen.entry(peer).or_default();
        seen.term = seen.term.max(term);
    }

    /// Returns true if a conflict at `index` proves that the disk of `peer` has lost entries.
    pub(super) fn contradicts(&self, peer: u64, index: u64) -> bool {
        self.of(peer).held.is_some_and(|held| index <= held.index)
    }

    /// Records that a peer has applied this entry.
    pub(super) fn record_committed(&self, applied: Option<LogId>) {
        let mut committed = self.committed.lock().unwrap_or_else(PoisonError::into_inner);
        *committed = applied.max(*committed);
    }

    /// True if a log that ends at `last` lacks an entry that a peer has applied. Raft elects no such node, unless the disks of
    /// a majority were rolled back. They must then wait for the node that has the entry.
    pub(super) fn lacks_committed(&self, last: Option<LogId>) -> bool {
        last < *self.committed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// See [`crate::Node::has_all_entries_of`]. `led_term` is the term in which this node leads.
    pub(crate) fn has_all_entries_of(&self, peer: u64, synced: Option<u64>, led_term: Option<u64>) -> bool {
        let Some(held) = self.of(peer).held else { return false };
        // A log that has an entry of the present leader has later ones only from that leader.
        led_term == Some(held.leader_id.term) || synced.is_some_and(|synced| synced <= held.index)
    }

    /// What this node remembers of the disk of `peer`.
    pub(super) fn of(&self, peer: u64) -> Seen {
        self.lock().get(&peer).copied().unwrap_or_default()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<u64, Seen>> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::super::types::LeaderId;
    use super::*;

    fn id(term: u64, index: u64) -> Option<LogId> {
        Some(LogId { leader_id: LeaderId { term, node_id: 1 }, index })
    }

    #[test]
    fn only_committed_entries_and_newer_terms_are_remembered() {
        let disk_history = DiskHistory::default();
        let check = |expected: Seen| assert_eq!(disk_history.of(2), expected);
        check(Seen::default());
        disk_history.record_match(2, id(3, 9), id(3, 7), 3);
        check(Seen { held: id(3, 7), term: 3 });
        disk_history.record_match(2, id(3, 8), id(3, 12), 3);
        check(Seen { held: id(3, 8), term: 3 });
        disk_history.record_match(2, None, id(3, 12), 3);
        disk_history.record_vote(2, 5);
        disk_history.record_vote(2, 4);
        check(Seen { held: id(3, 8), term: 5 });
        assert_eq!(disk_history.of(3), Seen::default());
        for (index, contradicts) in [(8, true), (9, false), (0, true)] {
            assert_eq!(disk_history.contradicts(2, index), contradicts, "{index}");
        }
    }

    #[test]
    fn a_leader_that_knows_more_of_this_disk_is_believed() {
        let disk_history = DiskHistory::default();
        let check = |remembered, found: Option<LogId>, rolled_back: bool| {
            let result = disk_history.detect_rollback(1, remembered, || Ok(Seen { held: found, term: 3 }));
            assert_eq!(result.expect("the disk is read").is_some(), rolled_back, "{remembered:?} on {found:?}");
        };
        check(None, None, false);
        check(id(3, 9), id(3, 8), true);
        check(id(3, 9), id(3, 9), false);
        check(id(3, 9), None, false); // it was found before
        check(id(3, 10), id(3, 9), true);
        disk_history.synced(id(3, 12));
        check(id(3, 12), None, false);
    }

    #[test]
    fn a_log_has_all_entries_of_a_peer_that_has_followed_its_leader_or_synced_no_more() {
        let disk_history = DiskHistory::default();
        assert!(!disk_history.has_all_entries_of(2, Some(0), Some(3)), "the peer was never seen");
        disk_history.record_match(2, id(3, 8), id(3, 8), 4);
        for (synced, led_term, expected) in
            [(None, Some(3), true), (Some(8), None, true), (Some(9), Some(4), false), (None, None, false)]
        {
            assert_eq!(disk_history.has_all_entries_of(2, synced, led_term), expected, "{synced:?} {led_term:?}");
        }
    }

    #[test]
    fn a_candidate_needs_every_entry_that_a_peer_has_applied() {
        let disk_history = DiskHistory::default();
        assert!(!disk_history.lacks_committed(None));
        disk_history.record_committed(id(3, 9));
        disk_history.record_committed(id(3, 2));
        assert!(disk_history.lacks_committed(id(3, 8)) && !disk_history.lacks_committed(id(3, 9)));
    }

    #[test]
    fn the_own_state_goes_back_with_the_log() {
        let disk_history = DiskHistory::default();
        for last in [id(3, 9), id(2, 4), None] {
            disk_history.synced(last);
            assert_eq!(disk_history.own(), last);
        }
    }

    #[test]
    fn a_disk_covers_its_previous_states() {
        let now = Seen { held: id(3, 8), term: 5 };
        let rows = [
            (Seen::default(), true),
            (now, true),
            (Seen { held: id(2, 20), term: 5 }, true),
            (Seen { held: id(3, 9), term: 5 }, false),
            (Seen { held: id(4, 8), term: 5 }, false),
            (Seen { held: id(3, 8), term: 6 }, false),
        ];
        for (previous, covers) in rows {
            assert_eq!(now.covers(&previous), covers, "{previous:?}");
        }
    }
}
