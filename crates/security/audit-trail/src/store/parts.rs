//! A trail as a sequence of parts, which are the unit of deletion.

use super::{Entry, Store};
use crate::archive::{Trails, remove_if_exists};
use crate::{Period, TrailName};
use std::collections::BTreeSet;
use std::io;

/// A run of blocks that readers take from one file.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Part {
    /// 0 for a file of blocks. Any other is an [excerpt](super::excerpts).
    pub layer: i64,
    pub first: u64,
    pub last: u64,
    pub bytes: u64,
    /// As [`Entry::times`].
    pub times: Option<Period>,
}

/// A part that may be deleted.
pub(crate) struct Removable {
    pub trail: TrailName,
    pub part: Part,
    /// The latest record time of the trail up to the part's end, in seconds since 1970.
    pub latest: i64,
}

/// The removable parts of all trails, the oldest first.
pub(crate) fn oldest_parts(trails: &Trails) -> Vec<Removable> {
    let mut parts: Vec<Removable> = trails.values().flat_map(Store::removable).collect();
    parts.sort_by_key(|removable| removable.latest);
    parts
}

impl Part {
    fn of_blocks(run: &[&Entry]) -> Self {
        Self {
            layer: 0,
            first: run[0].number,
            last: run[run.len() - 1].number,
            bytes: run.iter().map(|entry| entry.bytes()).sum(),
            times: run.iter().filter_map(|entry| entry.times).map(Period::from).reduce(Period::spanning),
        }
    }

    pub(super) fn contains(&self, number: u64) -> bool {
        (self.first..=self.last).contains(&number)
    }
}

impl Store {
    /// All parts, in the order of their blocks.
    pub(crate) fn parts(&self) -> Vec<Part> {
        let entries: Vec<&Entry> = self.visible_entries().collect();
        let runs = entries.chunk_by(|one, next| one.file == next.file && one.number + 1 == next.number);
        let mut parts: Vec<Part> = runs.map(Part::of_blocks).chain(self.excerpts.visible.iter().copied()).collect();
        parts.sort_by_key(|part| part.first);
        parts
    }

    /// The last file of blocks is excluded, because the next block chains to it.
    pub(crate) fn removable(&self) -> Vec<Removable> {
        let last_file = self.entries.last().map_or(0, |entry| entry.file);
        let mut latest = i64::MIN;
        let mut removable = Vec::new();
        for part in self.parts().into_iter().filter(|part| part.last < last_file) {
            latest = part.times.map_or(latest, |period| period.to.max(latest));
            removable.push(Removable { trail: self.name.clone(), part, latest });
        }
        removable
    }

    /// The visible part of the excerpt that stands for a block, or else that block alone.
    pub(crate) fn part_at(&self, number: u64) -> Option<Part> {
        self.excerpts.at(number).or_else(|| self.entry(number).map(|entry| Part::of_blocks(&[entry])))
    }

    /// The lowest block above `number` that is here, or that an excerpt stands for.
    pub(crate) fn next_number(&self, number: u64) -> Option<u64> {
        let next = number.checked_add(1)?;
        let excerpted = self.excerpts.first_from(next).map(|part| part.first.max(next));
        self.above(number).map(|entry| entry.number).into_iter().chain(excerpted).min()
    }

    /// The time of the last record before a block, in seconds since 1970.
    pub(crate) fn time_before(&self, number: u64) -> Option<i64> {
        let of_block = self.entries_below(number).iter().rev().find_map(|entry| entry.times);
        let of_excerpt = self.excerpts.below(number).and_then(|below| self.excerpts.at(below)?.times);
        of_block.map(Period::from).into_iter().chain(of_excerpt).map(|period| period.to).max()
    }

    /// A time that no record of a block exceeds, judged by what follows it, in seconds since 1970.
    pub(crate) fn time_after(&self, number: u64) -> Option<i64> {
        let of_block = self.entries_above(number).iter().find_map(|entry| entry.times);
        let of_excerpt = self.excerpts.first_from(number.saturating_add(1)).and_then(|part| part.times);
        // The period of an excerpt can begin before its visible part.
        of_block.map(|(from, _)| from).into_iter().chain(of_excerpt.map(|period| period.to)).min()
    }

    /// Deletes the files before the last gap below block `number`.
    pub(crate) fn remove_before_gap(&mut self, number: u64) -> io::Result<()> {
        let mut parts = self.parts();
        parts.retain(|part| part.first <= number);
        match parts.windows(2).rfind(|pair| pair[0].last + 1 < pair[1].first) {
            Some(gap) => self.remove_unused_files(gap[0].last),
            None => Ok(()),
        }
    }

    /// Deletes the files of which nothing above block `deleted` is visible.
    pub(crate) fn remove_unused_files(&mut self, deleted: u64) -> io::Result<()> {
        self.update_ranges();
        let removed = self.remove_unused_blocks(deleted).and_then(|()| self.remove_unused_excerpts(deleted));
        self.update_ranges();
        removed
    }

    fn remove_unused_blocks(&mut self, deleted: u64) -> io::Result<()> {
        let mut unused: BTreeSet<u64> = self.entries.iter().map(|entry| entry.file).collect();
        for entry in self.visible_entries().filter(|entry| entry.number > deleted) {
            unused.remove(&entry.file);
        }

        for file in unused {
            remove_if_exists(&self.path(file))?;
            self.entries.retain(|entry| entry.file != file);
            self.damaged_files.remove(&file);
        }
        Ok(())
    }

    fn visible_entries(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| self.excerpts.at(entry.number).is_none())
    }
}
