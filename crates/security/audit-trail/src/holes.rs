//! Finds the blocks that a node should have and lacks, so that no reader passes over them in silence.

use crate::excerpt::format_time;
use crate::limits::RECORD_DELAY_SECONDS_MAX;
use crate::read_lock::lock_for_reading;
use crate::store::{Store, trail_names};
use crate::{Archive, Links, Ranges, TrailName, read_public_keys};
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::io;
use std::path::Path;

/// A run of missing or damaged blocks. Nodes send it to each other as JSON, so the names are fixed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hole {
    /// Their trail.
    pub trail: TrailName,
    /// The first and the last number.
    pub blocks: (u64, u64),
    /// The earliest and the latest time that their records can have, in seconds since 1970.
    pub times: (i64, i64),
    /// True if an operator has accepted the loss.
    pub is_accepted: bool,
}

impl Hole {
    /// True if the hole can have records of this period.
    pub fn overlaps(&self, (from, to): (i64, i64)) -> bool {
        self.times.0 <= to && self.times.1 >= from
    }

    /// True if a hole is the cause of an error of an [`Archive`].
    pub fn is_cause_of(error: &io::Error) -> bool {
        Self::of(error).is_some()
    }

    /// The hole that has caused an error of an [`Archive`].
    pub fn of(error: &io::Error) -> Option<&Self> {
        error.get_ref()?.downcast_ref()
    }

    /// The message for a caller whose search has failed here.
    pub fn search_failure(&self) -> String {
        format!("Records of this period are missing: {self}. `lockstep status` at a voter names the remedy.")
    }
}

impl Display for Hole {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        write!(formatter, "audit trail {} lacks ", self.trail)?;
        match self.blocks {
            (first, last) if first == last => write!(formatter, "block {first}")?,
            (first, last) => write!(formatter, "blocks {first} to {last}")?,
        }

        // An open end is no valid timestamp.
        for (word, seconds) in [("after", self.times.0), ("before", self.times.1)] {
            if let Ok(time) = jiff::Timestamp::from_second(seconds) {
                write!(formatter, ", {word} {time}")?;
            }
        }
        Ok(())
    }
}

impl std::error::Error for Hole {}

/// The holes in a directory of trails. Changes nothing, so its node may be running.
///
/// # Errors
/// When a file cannot be read.
pub fn holes_in(root: &Path) -> io::Result<Vec<Hole>> {
    let _lock = lock_for_reading(root)?;
    let keys = read_public_keys(root).unwrap_or_default();
    let mut holes = Vec::new();
    for trail in trail_names(root)? {
        holes.extend(Store::load(root, &trail, &keys)?.holes());
    }
    Ok(holes)
}

pub(crate) fn describe_unreadable(trail: &TrailName, block: u64) -> String {
    format!("records of audit trail {trail} were damaged before block {block} was signed")
}

impl Archive {
    /// The holes in all trails.
    pub fn holes(&self) -> Vec<Hole> {
        self.trails().values().flat_map(Store::holes).collect()
    }

    /// Records that the blocks which the cluster's log names exist.
    ///
    /// # Errors
    /// When a ledger cannot be written.
    pub fn expect_blocks(&self, named: &Links) -> io::Result<()> {
        for (trail, block) in named {
            // A peer may name a block just before the keepers copy it. They have its records from the journal.
            let signed = if trail.node() == self.own().node() { block.number } else { block.number.saturating_sub(1) };
            let known = self.trails().get(trail).map_or(0, Store::signed);
            if signed > known {
                let mut trails = self.trails_mut();
                let store = self.store_in(&mut trails, trail)?;
                store.ledger.signed = store.ledger.signed.max(signed);
                store.save_ledger()?;
            }
        }
        Ok(())
    }

    /// Lets readers pass over a hole. Its blocks are still fetched if they turn up. `now` is in seconds since 1970.
    ///
    /// # Errors
    /// When the ledger cannot be written.
    pub fn accept_loss(&self, hole: &Hole, now: i64) -> io::Result<()> {
        let mut trails = self.trails_mut();
        let store = self.store_in(&mut trails, &hole.trail)?;
        store.ledger.lost.insert(hole.blocks.0, hole.blocks.1);
        store.ledger.lost_before = store.ledger.lost_before.max(now);
        store.settle()
    }

    /// Makes holes of the files that were deleted under the running node, without waiting for a reader to miss them.
    pub fn drop_deleted_files(&self) {
        self.trails_mut().values_mut().for_each(Store::drop_deleted_files);
    }

    /// Saves the ledgers, and moves damaged bytes out of the trails that have no hole left.
    ///
    /// # Errors
    /// When a file cannot be written.
    pub fn settle(&self) -> io::Result<()> {
        self.trails_mut().values_mut().try_for_each(Store::settle)
    }

    /// Checks the hash and the signature of every block, until `is_cancelled`. A damaged one becomes a hole.
    ///
    /// # Errors
    /// When a file cannot be read for another reason than damage.
    pub fn scrub(&self, is_cancelled: &dyn Fn() -> bool) -> io::Result<()> {
        // A busy trail would never end.
        let ends: Vec<_> = self.trails().values().map(|store| (store.name.clone(), store.last.number)).collect();

        for (trail, end) in ends {
            let mut last = 0;
            while let Some(number) = self.above(&trail, last).filter(|number| *number <= end && !is_cancelled()) {
                // Each time, because a new excerpt can be signed with a new key.
                let keys = read_public_keys(self.directory()).unwrap_or_default();
                last = self.stored(&trail, number, &keys)?.map_or(number, |stored| stored.last);
            }
        }
        Ok(())
    }
}

impl Store {
    /// The holes that are not accepted come first, in the order of their blocks.
    pub(crate) fn holes(&self) -> Vec<Hole> {
        let open = self.ledger.holes(&self.blocks);
        let accepted: Ranges = self.ledger.missing(&self.blocks).without(&open);
        open.runs().chain(accepted.runs()).map(|blocks| self.hole(blocks)).collect()
    }

    /// Describes the blocks of a period that had records which were damaged before they were signed.
    pub(crate) fn unreadable_records(&self, times: (i64, i64)) -> Vec<String> {
        let numbers = self.entries_above(0).iter().filter(|entry| entry.has_unreadable).map(|entry| entry.number);
        // Their times are unknown, as those of a hole are.
        let in_period = numbers.filter(|number| self.hole((*number, *number)).overlaps(times));
        in_period.map(|number| describe_unreadable(&self.name, number)).collect()
    }

    /// Describes the files above block `after` that were deleted for lack of space, if they reach the time `since`.
    pub(crate) fn evicted_records(&self, after: u64, since: i64) -> Option<String> {
        // This node may still have what a peer has deleted.
        let lacks_blocks = self.ledger.excused(&self.blocks) > after;
        let until = self.ledger.evicted_until.filter(|until| lacks_blocks && *until >= since)?;
        let until = format_time(until);
        Some(format!("all records of audit trail {} up to {until} were deleted early, for lack of space", self.name))
    }

    pub(crate) fn hole(&self, (first, last): (u64, u64)) -> Hole {
        let is_accepted = self.ledger.lost.contains(first);
        let open_end = if is_accepted { self.ledger.lost_before } else { i64::MAX };

        let previous = self.entries_below(first).iter().rev().find_map(|entry| entry.times);
        let after = previous.map_or(i64::MIN, |(_, to)| to);
        let before = self.time_after(last).unwrap_or(open_end);

        // The clock may have been set back between the two neighbours.
        let from = after.min(before).saturating_sub(RECORD_DELAY_SECONDS_MAX);
        let to = after.max(before).saturating_add(RECORD_DELAY_SECONDS_MAX);
        Hole { trail: self.name.clone(), blocks: (first, last), times: (from, to), is_accepted }
    }
}
