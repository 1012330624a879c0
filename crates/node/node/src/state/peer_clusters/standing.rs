//! The stored standing of each other Region: its last comparison, and its removal. `tasks::regions` changes both.

use super::PeerClusters;
use super::heartbeat::Heard;
use super::link::Link;
use crate::base::messages::v1::{
    RecordComparison, RegionComparison, RegionRemoval, Removal, RequestComparison, SetRegionRemoval,
};
use operation::Jobs;
use operation::replicated::{awaits_comparison, comparison_rows, removal_rows};
use state_machine::{
    Applied, Command, Machine, Refusal, Region, Timestamp, View, Writes, cluster, feature_level, get_message, kind,
};
use std::sync::Arc;

/// What this cluster knows about the resources that it shares with a Region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Standing {
    /// Never compared: the Region has not responded yet, or either side is below feature level 4.
    Unknown,
    /// Either side has forked since the last comparison.
    Comparing,
    Compared,
    Differs,
    Removed,
    Merging,
    /// The Region has removed this one.
    Rejected,
}

impl Standing {
    pub(crate) fn of(view: &dyn View, region: &str) -> Self {
        match (removal(view, region), comparison(view, region)) {
            (Removal::Removed, _) => Self::Removed,
            (Removal::Merging, _) => Self::Merging,
            (Removal::None, None) => Self::Unknown,
            _ if awaits_comparison(view, region) => Self::Comparing,
            (Removal::None, Some(last)) if last.differences.is_empty() => Self::Compared,
            (Removal::None, Some(_)) => Self::Differs,
        }
    }

    /// As [`Self::of`], but with what the last heartbeat adds to the tables.
    pub(crate) fn observed(view: &dyn View, peers: &PeerClusters, region: &Region) -> Self {
        let stored = Self::of(view, region.as_str());
        let Some(Heard::Beat(beat)) = peers.link(region).map(Link::heard) else { return stored };
        let has_forked = |last: RegionComparison| {
            last.peer_cluster_id != beat.cluster_id || last.peer_incarnation_id != beat.incarnation_id
        };
        match stored {
            Self::Removed | Self::Merging => stored,
            _ if beat.has_removed_caller => Self::Rejected,
            _ if comparison(view, region.as_str()).is_some_and(has_forked) => Self::Comparing,
            _ => stored,
        }
    }

    /// Its name in the output of commands.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Unknown => "unknown",
            Self::Comparing => "comparing",
            Self::Compared => "compared",
            Self::Differs => "differs",
            Self::Removed => "removed",
            Self::Merging => "merging",
            Self::Rejected => "rejected",
        }
    }
}

pub(crate) fn comparison(view: &dyn View, region: &str) -> Option<RegionComparison> {
    get_message(view, comparison_rows().text(region).as_bytes())
}

pub(crate) fn removal(view: &dyn View, region: &str) -> Removal {
    get_message::<RegionRemoval>(view, removal_rows().text(region).as_bytes()).unwrap_or_default().removal()
}

/// True if a Region may make a call. `command` is the number of its command, if it has one.
pub(crate) fn may_call(view: &dyn View, peers: &PeerClusters, region: &Region, command: Option<u32>) -> bool {
    match removal(view, region.as_str()) {
        Removal::None => true,
        Removal::Merging if gives_way_to(view, peers, region) => {
            command.is_some_and(|command| (kind::KMS..kind::SSM).contains(&command))
        }
        Removal::Merging => command.is_some_and(kms::is_part_of_merge),
        Removal::Removed => false,
    }
}

/// True if this Region lets another one demote its keys during a merge. Two that have removed each other can both have a primary
/// key, and each merge waits until the other's is demoted. Their names break the tie.
fn gives_way_to(view: &dyn View, peers: &PeerClusters, region: &Region) -> bool {
    let Some(Heard::Beat(beat)) = peers.link(region).map(Link::heard) else { return false };
    beat.has_removed_caller && region.as_str() < cluster::region(view).as_str()
}

pub(crate) fn register(machine: &mut Machine) {
    machine.register::<RecordComparison>();
    machine.register::<RequestComparison>();
    machine.register::<SetRegionRemoval>();
}

/// Lets other Regions ask for a comparison.
pub(crate) fn accept_requests(jobs: &mut Jobs) {
    jobs.accept_without_replicas(Arc::new(()), |_, request: RequestComparison| async { Ok(request) });
}

fn put_comparison(writes: &mut Writes, region: &str, comparison: RegionComparison) {
    let version = comparison.version + 1;
    writes.put_message(comparison_rows().text(region), &RegionComparison { version, ..comparison });
}

impl Command for RecordComparison {
    const KIND: u32 = kind::NODE + 90;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let next = self.comparison.unwrap_or_default();
        let mut writes = Writes::new();
        // The result of a comparison must not replace a later request for another one.
        if comparison(view, &self.region).unwrap_or_default().version == next.version {
            put_comparison(&mut writes, &self.region, next);
        }
        Ok(writes.into())
    }
}

impl Command for RequestComparison {
    const KIND: u32 = kind::NODE + 91;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        if let Some(last) = comparison(view, &self.region) {
            put_comparison(&mut writes, &self.region, RegionComparison { is_complete: false, ..last });
        }
        Ok(writes.into())
    }
}

impl Command for SetRegionRemoval {
    const KIND: u32 = kind::NODE + 92;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let row = removal_rows().text(&self.region);
        let mut writes = Writes::new();
        match (removal(view, &self.region), self.removal()) {
            (_, Removal::Removed) | (Removal::Removed, Removal::Merging) => {
                writes.put_message(row, &RegionRemoval { removal: self.removal });
            }
            (Removal::Merging, Removal::None) => {
                writes.delete(row);
                if let Some(last) = comparison(view, &self.region) {
                    let due = RegionComparison { is_complete: false, asks_peer: true, ..last };
                    put_comparison(&mut writes, &self.region, due);
                }
            }
            // A repeated step, or another operator's command came in between.
            _ => {}
        }
        Ok(writes.into())
    }
}
