//! Free space on the disks: of this node, and of its peers as they report it.
//!
//! A node with a full disk accepts no new data. Heartbeats, votes, reads and committed entries continue. A leader without
//! space hands over to a voter with space, and rejects changes when less than a quorum has space.

use crate::wire::{AppendResponse, DiskBudget};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::watch;

/// Free space on the disk of a node.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum DiskSpace {
    /// Enough.
    #[default]
    Enough,
    /// Only the reserve is left: the node accepts entries of the leader, and as the leader only what may use the reserve.
    Low,
    /// The reserve is used up: the node accepts no commands, only blank and membership entries.
    Critical,
}

/// Result of the check whether a leader may accept a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WriteCheck {
    /// It may.
    Allowed,
    /// This leader has no space, but another voter has.
    Elsewhere,
    /// No node may: less than a quorum has space.
    Nowhere,
    /// Unknown: right after an election, the leader does not know which voters have space.
    Unsure,
}

/// What is known about the disk of a node.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Disk {
    pub(crate) space: DiskSpace,
    pub(crate) budget: Option<DiskBudget>,
}

#[derive(Default)]
struct OwnDisk {
    disk: Disk,
    /// True while the whole log is purged on request.
    is_purging: bool,
}

/// Free space of this node and of its peers.
#[derive(Default)]
pub(crate) struct DiskSpaces {
    own: watch::Sender<OwnDisk>,
    peers: Mutex<BTreeMap<u64, Disk>>,
}

/// Ends a purge when it is dropped.
pub(crate) struct Purging<'a>(&'a DiskSpaces);

impl Drop for Purging<'_> {
    fn drop(&mut self) {
        self.0.end_purge();
    }
}

impl DiskSpaces {
    /// The free space of this node.
    pub(crate) fn own(&self) -> DiskSpace {
        self.own.borrow().disk.space
    }

    /// The disk of `node`, as the node `me` knows it.
    pub(crate) fn of(&self, me: u64, node: u64) -> Disk {
        if node == me { self.own.borrow().disk } else { self.lock().get(&node).copied().unwrap_or_default() }
    }

    /// Sets the free space of this node. Returns true if it changed.
    pub(crate) fn set(&self, space: DiskSpace) -> bool {
        self.own.send_if_modified(|own| std::mem::replace(&mut own.disk.space, space) != space)
    }

    pub(crate) fn set_budget(&self, budget: DiskBudget) {
        self.own.send_modify(|own| own.disk.budget = Some(budget));
    }

    pub(crate) fn begin_purge(&self) -> Purging<'_> {
        self.own.send_modify(|own| own.is_purging = true);
        Purging(self)
    }

    pub(crate) fn end_purge(&self) {
        self.own.send_modify(|own| own.is_purging = false);
    }

    pub(crate) fn is_purging(&self) -> bool {
        self.own.borrow().is_purging
    }

    /// Waits until this node has enough space, or begins a purge, for which the room was checked.
    pub(crate) async fn room_for_snapshot(&self) {
        // The sender lives as long as `self`.
        let _ = self.own.subscribe().wait_for(|own| own.disk.space == DiskSpace::Enough || own.is_purging).await;
    }

    /// Adds the state of this node's disk to its response to a heartbeat.
    pub(crate) fn report_in(&self, response: AppendResponse) -> AppendResponse {
        let Disk { space, budget } = self.own.borrow().disk;
        AppendResponse {
            disk_full: space != DiskSpace::Enough,
            has_reserve: space == DiskSpace::Low,
            budget,
            ..response
        }
    }

    /// Records what `peer` reports of its disk.
    pub(crate) fn record(&self, peer: u64, response: &AppendResponse) {
        let space = match (response.disk_full, response.has_reserve) {
            (false, _) => DiskSpace::Enough,
            (true, true) => DiskSpace::Low,
            (true, false) => DiskSpace::Critical,
        };
        self.lock().insert(peer, Disk { space, budget: response.budget });
    }

    /// Checks whether the leader `me` may accept a change. Each set of `quorums` needs a majority with the `needed` space. `hears`
    /// returns true for live peers. A new leader (`is_new`) may not have heard every peer yet.
    pub(crate) fn check(
        &self,
        me: u64,
        needed: DiskSpace,
        quorums: &[BTreeSet<u64>],
        hears: impl Fn(u64) -> bool,
        is_new: bool,
    ) -> WriteCheck {
        if self.own() <= needed && self.lock().values().all(|disk| disk.space <= needed) {
            return WriteCheck::Allowed;
        }

        let has_space = |id: u64| self.of(me, id).space <= needed;
        let is_writable = |id: u64| has_space(id) && (id == me || hears(id));
        if is_quorum(quorums, is_writable) {
            return if has_space(me) { WriteCheck::Allowed } else { WriteCheck::Elsewhere };
        }
        if is_new && is_quorum(quorums, has_space) { WriteCheck::Unsure } else { WriteCheck::Nowhere }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<u64, Disk>> {
        self.peers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Combines the disks of the live voters, of which `majority` have to take each write. An unknown budget limits nothing.
///
/// The smallest disk limits the cluster, so that no account can fill it. Other files count only on a majority of the disks:
/// a program that fills one disk must not stop any account.
pub(crate) fn combined_budget(disks: &[Disk], majority: usize) -> DiskBudget {
    let mut capacities: Vec<u64> =
        disks.iter().map(|disk| disk.budget.map_or(u64::MAX, |budget| budget.capacity)).collect();
    capacities.sort_unstable();
    let of_majority = capacities.into_iter().rev().take(majority).min().unwrap_or(u64::MAX);

    let capacity_max = disks.iter().filter_map(|disk| Some(disk.budget?.capacity_max)).min().unwrap_or(u64::MAX);
    let mut writable = disks.iter().filter(|disk| disk.space == DiskSpace::Enough);
    let is_log_long = writable.any(|disk| disk.budget.is_some_and(|budget| budget.is_log_long));
    DiskBudget { capacity: of_majority.min(capacity_max), capacity_max, is_log_long }
}

/// True if `condition` holds for a majority of each set of voters.
fn is_quorum(voter_sets: &[BTreeSet<u64>], condition: impl Fn(u64) -> bool) -> bool {
    voter_sets.iter().all(|voters| voters.iter().filter(|id| condition(**id)).count() > voters.len() / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(space: DiskSpace) -> AppendResponse {
        let peer = DiskSpaces::default();
        peer.set(space);
        peer.report_in(AppendResponse::default())
    }

    #[test]
    fn the_reserve_needs_a_quorum_that_reports_one() {
        let of_earlier_version = AppendResponse { disk_full: true, ..AppendResponse::default() };
        for (own, peers, expected) in [
            (DiskSpace::Low, report(DiskSpace::Low), WriteCheck::Allowed),
            (DiskSpace::Critical, report(DiskSpace::Low), WriteCheck::Elsewhere),
            (DiskSpace::Low, report(DiskSpace::Critical), WriteCheck::Nowhere),
            (DiskSpace::Low, of_earlier_version, WriteCheck::Nowhere),
        ] {
            let space = DiskSpaces::default();
            space.set(own);
            space.record(2, &peers);
            space.record(3, &peers);
            assert_eq!(space.check(1, DiskSpace::Low, &[BTreeSet::from([1, 2, 3])], |_| true, false), expected);
        }
    }

    #[test]
    fn a_small_disk_limits_the_cluster_and_other_files_on_one_disk_do_not() {
        let disk = |capacity, capacity_max| Disk {
            space: DiskSpace::Enough,
            budget: Some(DiskBudget { capacity, capacity_max, is_log_long: false }),
        };
        let capacity = |disks: &[Disk]| combined_budget(disks, 2).capacity;
        assert_eq!(capacity(&[disk(90, 100), disk(80, 100), disk(0, 100)]), 80);
        assert_eq!(capacity(&[disk(90, 100), disk(80, 100), disk(9, 10)]), 10);
        assert_eq!(capacity(&[disk(90, 100), disk(5, 100)]), 5, "the third voter is down");
        assert_eq!(capacity(&[disk(90, 100), Disk::default(), Disk::default()]), 100);
    }

    #[test]
    fn a_leader_takes_changes_while_a_quorum_has_space() {
        use DiskSpace::{Critical, Enough, Low};
        struct Case {
            own: DiskSpace,
            full: &'static [u64],
            silent: &'static [u64],
            quorums: &'static [&'static [u64]],
        }
        let healthy = Case { own: Enough, full: &[], silent: &[], quorums: &[&[1, 2, 3]] };
        let cases = [
            (Case { full: &[2], ..healthy }, WriteCheck::Allowed),
            (Case { full: &[2, 3], ..healthy }, WriteCheck::Nowhere),
            (Case { full: &[2], silent: &[3], ..healthy }, WriteCheck::Nowhere),
            (Case { own: Low, ..healthy }, WriteCheck::Elsewhere),
            (Case { own: Low, silent: &[3], ..healthy }, WriteCheck::Nowhere),
            (Case { own: Critical, full: &[2], ..healthy }, WriteCheck::Nowhere),
            (Case { own: Low, quorums: &[&[1]], ..healthy }, WriteCheck::Nowhere),
            (Case { full: &[4, 5], quorums: &[&[1, 2, 3], &[1, 4, 5]], ..healthy }, WriteCheck::Nowhere),
            (healthy, WriteCheck::Allowed),
        ];
        for (Case { own, full, silent, quorums }, expected) in cases {
            let space = DiskSpaces::default();
            space.set(own);
            full.iter().for_each(|peer| space.record(*peer, &report(Low)));
            let quorums: Vec<BTreeSet<u64>> = quorums.iter().map(|set| set.iter().copied().collect()).collect();
            let check = |is_new| space.check(1, Enough, &quorums, |id| !silent.contains(&id), is_new);
            assert_eq!(check(false), expected, "{own:?}, full {full:?}, silent {silent:?}, {quorums:?}");
            // A silent peer may not have sent its first message yet.
            let new = if expected == WriteCheck::Nowhere && !silent.is_empty() { WriteCheck::Unsure } else { expected };
            assert_eq!(check(true), new, "new: {own:?}, full {full:?}, silent {silent:?}, {quorums:?}");
        }
    }

    #[test]
    fn a_peer_that_has_space_again_is_not_full() {
        let space = DiskSpaces::default();
        for reported in [DiskSpace::Critical, DiskSpace::Low, DiskSpace::Enough] {
            space.record(2, &report(reported));
            assert_eq!(space.of(1, 2).space, reported);
        }
        assert!(space.set(DiskSpace::Low) && !space.set(DiskSpace::Low));
    }
}
