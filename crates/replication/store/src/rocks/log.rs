//! The log: a column family with entries by index.
//!
//! An append is readable at once, and acknowledged only after the flusher has synced it. The high-water mark rises after a sync and is
//! lowered before a truncation. So a log that ends below its mark has lost synced entries.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard};

use crypto::DiskValue;
use rocksdb::{BoundColumnFamily, ReadOptions, WriteBatch};

use super::file_guard::FileGuard;
use super::flusher::Flusher;
use super::generation::Generation;
use super::high_water::HighWater;
use super::layout::{number, own_key};
use super::rekey::{Cursors, Mirrored};
use super::{Db, records};
use crate::{Done, LogEntry, Row, StoreError, limits};

/// The log.
pub(super) struct Log {
    flusher: Flusher<Tail>,
    db: Arc<Db>,
    bounds: Arc<Mutex<Bounds>>,
}

/// Where the log is stored, and its first and last index.
struct Bounds {
    current: Generation,
    mirror: Option<Mirror>,
    /// The last purged index.
    purged: Option<u64>,
    /// First and last entry in the log. Invariant: both are larger than `purged`, and no entry between them is missing.
    held: Option<(u64, u64)>,
    /// Counts truncations. A sync that began before a truncation does not cover entries appended after it.
    truncations: u64,
    mark: HighWater,
}

/// The copy that a rekey makes.
struct Mirror {
    copy: Generation,
    /// The lowest index that was truncated since the last page began, or `u64::MAX`.
    truncated_from: u64,
}

/// The end of the log after an append.
struct Tail {
    last: Option<u64>,
    truncations: u64,
}

impl Bounds {
    /// The last index of the log, including purged entries.
    fn end(&self) -> Option<u64> {
        self.held.map(|(_, last)| last).or(self.purged)
    }

    fn first_unpurged(&self) -> u64 {
        self.purged.map_or(0, |purged| purged + 1)
    }

    /// The generations that each change goes to.
    fn generations(&self) -> impl Iterator<Item = &Generation> {
        std::iter::once(&self.current).chain(self.mirror.as_ref().map(|mirror| &mirror.copy))
    }
}

impl Log {
    /// Reads the bounds and starts the flusher.
    pub(super) fn open(
        db: Arc<Db>,
        current: Generation,
        mark: HighWater,
        guard: Arc<FileGuard>,
    ) -> Result<Log, StoreError> {
        let purged = records::get_number(&db, own_key::PURGED)?;
        let held = find_held(&db, &current, purged)?;
        let bounds = Arc::new(Mutex::new(Bounds { current, mirror: None, purged, held, truncations: 0, mark }));
        let flusher = Flusher::start(sync_with(db.clone(), bounds.clone(), guard))?;
        Ok(Log { flusher, db, bounds })
    }

    /// The last index of the log, including purged entries, and the index in its high-water mark.
    pub(super) fn ends(&self) -> (Option<u64>, Option<u64>) {
        let bounds = self.bounds();
        (bounds.end(), bounds.mark.index())
    }

    /// See [`HighWater::restore`].
    pub(super) fn restore_mark(&self) -> Result<Option<PathBuf>, StoreError> {
        self.bounds().mark.restore()
    }

    pub(super) fn append(&self, entries: &[LogEntry], done: Done) {
        // The lock is held until the append is queued, so that callbacks run in the order of the writes.
        let mut bounds = self.bounds();
        if let (Some(first), Some(end)) = (entries.first(), bounds.end()) {
            assert_eq!(first.index, end + 1, "an append leaves no gap and covers nothing");
        }

        for pair in entries.windows(2) {
            assert_eq!(pair[1].index, pair[0].index + 1, "the entries of an append follow each other");
        }

        let mut batch = records::batch_for(entries.iter().map(|entry| entry.bytes.len()));
        for generation in bounds.generations() {
            let family = generation.family(&self.db);
            let mut encoder = generation.codec.encoder();
            for entry in entries {
                let key = entry.index.to_be_bytes();
                batch.put_cf(&family, key, encoder.encode(DiskValue::Entry, &key, &entry.bytes));
            }
        }

        faults::point("store.append.begun");
        let written = self.db.write(batch).map_err(StoreError::during("append to the log"));
        faults::point("store.append.written");
        if written.is_ok()
            && let Some(last) = entries.last()
        {
            let first_index = bounds.held.map_or(entries[0].index, |(first, _)| first);
            bounds.held = Some((first_index, last.index));
        }

        let tail = Tail { last: bounds.end(), truncations: bounds.truncations };
        if faults::planted(faults::Bug::AckBeforeFsync) {
            return done(written);
        }
        self.flusher.submit(written.map(|()| tail), done);
        faults::point("store.append.queued");
    }

    pub(super) fn truncate_from(&self, index: u64) -> Result<(), StoreError> {
        let mut bounds = self.bounds();
        let Some((first, _)) = bounds.held.filter(|(_, last)| *last >= index) else { return Ok(()) };

        // The mark is lowered first: a crash between the two steps must not look like lost entries.
        bounds.mark.lower(index.checked_sub(1))?;
        faults::point("store.truncate.lowered");
        let mut batch = WriteBatch::default();
        for generation in bounds.generations() {
            batch.delete_range_cf(&generation.family(&self.db), index.to_be_bytes(), u64::MAX.to_be_bytes());
        }
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("truncate the log"))?;
        faults::point("store.truncate.done");

        bounds.held = index.checked_sub(1).filter(|last| *last >= first).map(|last| (first, last));
        bounds.truncations += 1;
        if let Some(mirror) = &mut bounds.mirror {
            mirror.truncated_from = mirror.truncated_from.min(index);
        }
        Ok(())
    }

    pub(super) fn purge_to(&self, index: u64) -> Result<(), StoreError> {
        let mut bounds = self.bounds();
        if bounds.purged >= Some(index) {
            return Ok(());
        }

        let first = bounds.first_unpurged();
        let mut batch = WriteBatch::default();
        faults::point("store.purge.begun");
        records::put(&mut batch, own_key::PURGED, &index.to_be_bytes());
        for generation in bounds.generations() {
            batch.delete_range_cf(&generation.family(&self.db), first.to_be_bytes(), (index + 1).to_be_bytes());
        }
        self.db.write_opt(batch, &records::synced()).map_err(StoreError::during("purge the log"))?;
        faults::point("store.purge.done");

        // Files that contain only purged entries are deleted at once, without a compaction. The range deletion hides the rest.
        for generation in bounds.generations() {
            let family = generation.family(&self.db);
            let dropped = self.db.delete_file_in_range_cf(&family, first.to_be_bytes(), index.to_be_bytes());
            dropped.map_err(StoreError::during("purge the log"))?;
        }

        bounds.purged = Some(index);
        bounds.held = bounds.held.filter(|(_, last)| *last > index).map(|(first, last)| (first.max(index + 1), last));
        Ok(())
    }

    pub(super) fn entries(&self, first: u64, end: u64, bytes_max: usize) -> Result<Vec<LogEntry>, StoreError> {
        let mut options = ReadOptions::default();
        options.set_iterate_lower_bound(first.to_be_bytes());
        options.set_iterate_upper_bound(end.to_be_bytes());
        let bounds = self.bounds();
        let Some((first_held, last_held)) = bounds.held else { return Ok(Vec::new()) };
        if first >= end || !(first_held..=last_held).contains(&first) {
            return Ok(Vec::new());
        }

        // The iterator reads a consistent view. It is created under the lock, so it matches the bounds.
        let family = bounds.current.family(&self.db);
        let mut iterator = self.db.raw_iterator_cf_opt(&family, options);
        let codec = bounds.current.codec.clone();
        drop(bounds);

        let end = end.min(last_held + 1);
        let mut entries: Vec<LogEntry> = Vec::new();
        let mut bytes_left = bytes_max;
        iterator.seek_to_first();
        for index in first..end {
            let Some((key, sealed)) = iterator.item() else { break };
            if number(key) != Some(index) {
                break;
            }
            let bytes = codec.decode(DiskValue::Entry, key, sealed.to_vec())?;
            if !entries.is_empty() && bytes.len() > bytes_left {
                return Ok(entries);
            }
            bytes_left = bytes_left.saturating_sub(bytes.len());
            entries.push(LogEntry { index, bytes });
            iterator.next();
        }
        iterator.status().map_err(StoreError::during("read the log"))?;

        // The bounds promise every entry before `end`, so a gap is damage.
        let next = first + entries.len() as u64;
        if next < end { Err(missing(next)) } else { Ok(entries) }
    }

    pub(super) fn last_entry(&self) -> Result<Option<LogEntry>, StoreError> {
        let bounds = self.bounds();
        let Some((_, index)) = bounds.held else { return Ok(None) };
        let key = index.to_be_bytes();
        let sealed = self.db.get_cf(&bounds.current.family(&self.db), key);
        let sealed = sealed.map_err(StoreError::during("read the log"))?.ok_or_else(|| missing(index))?;
        Ok(Some(LogEntry { index, bytes: bounds.current.codec.decode(DiskValue::Entry, &key, sealed)? }))
    }

    /// Reads all entries.
    pub(super) fn check(&self, stop: &dyn Fn() -> bool) -> Result<(), StoreError> {
        let Some((mut next, _)) = self.bounds().held else { return Ok(()) };
        while !stop() {
            let entries = self.entries(next, u64::MAX, limits::SCRUB_BYTES)?;
            let Some(last) = entries.last() else { break };
            next = last.index + 1;
        }
        Ok(())
    }

    /// Switches to the copy of a rekey once `write` has recorded that.
    pub(super) fn switch_to_copy(&self, write: impl FnOnce() -> Result<(), StoreError>) -> Result<(), StoreError> {
        let mut bounds = self.bounds();
        write()?;
        bounds.current = bounds.mirror.take().expect(IS_MIRRORED).copy;
        Ok(())
    }

    fn bounds(&self) -> MutexGuard<'_, Bounds> {
        lock(&self.bounds)
    }

    pub(super) fn family(&self) -> Arc<BoundColumnFamily<'_>> {
        self.bounds().current.family(&self.db)
    }
}

const IS_MIRRORED: &str = "a rekey mirrors the log first";

impl Mirrored for Log {
    fn mirror_to(&self, copy: Option<Generation>) {
        self.bounds().mirror = copy.map(|copy| Mirror { copy, truncated_from: u64::MAX });
    }

    fn cursors(&self, from: &[u8]) -> Cursors<'_> {
        let bounds = self.bounds();
        // A purged entry can reappear when the file with its range deletion is deleted.
        let first = bounds.first_unpurged().to_be_bytes();
        let from = from.max(first.as_slice());
        let copy = bounds.mirror.as_ref().map(|mirror| mirror.copy.cursor(&self.db, from));
        Cursors { original: bounds.current.cursor(&self.db, from), copy }
    }

    fn begin_page(&self) {
        self.bounds().mirror.as_mut().expect(IS_MIRRORED).truncated_from = u64::MAX;
    }

    fn end_page(&self, stored: &[Row]) -> Result<(), StoreError> {
        let bounds = self.bounds();
        let mirror = bounds.mirror.as_ref().expect(IS_MIRRORED);
        let unchanged = bounds.first_unpurged()..mirror.truncated_from;

        let family = mirror.copy.family(&self.db);
        let mut batch = WriteBatch::default();
        for (key, value) in stored {
            if number(key).is_some_and(|index| unchanged.contains(&index)) {
                batch.put_cf(&family, key, value);
            }
        }
        self.db.write_without_wal(batch).map_err(StoreError::during("copy the log"))
    }
}

/// Syncs the log and raises the mark, in each round of the flusher.
fn sync_with(
    db: Arc<Db>,
    bounds: Arc<Mutex<Bounds>>,
    guard: Arc<FileGuard>,
) -> impl FnMut(Tail) -> Result<(), StoreError> {
    move |tail| {
        faults::point("store.sync.begun");
        db.flush_wal(true).map_err(StoreError::during("sync the log"))?;
        guard.confirm_sync()?;
        faults::point("store.sync.done");

        let mut bounds = lock(&bounds);
        // After a truncation since the append, `tail.last` may name an entry that is gone or not synced.
        match tail.last {
            Some(last) if tail.truncations == bounds.truncations => bounds.mark.raise(last),
            _ => Ok(()),
        }
    }
}

/// Reads the first and the last index that the log holds.
fn find_held(db: &Db, log: &Generation, purged: Option<u64>) -> Result<Option<(u64, u64)>, StoreError> {
    let mut options = ReadOptions::default();
    options.set_iterate_lower_bound(purged.map_or(0, |purged| purged + 1).to_be_bytes());
    let mut iterator = db.raw_iterator_cf_opt(&log.family(db), options);
    iterator.seek_to_first();
    let first = iterator.key().map(number);
    iterator.seek_to_last();
    let last = iterator.key().map(number);
    iterator.status().map_err(StoreError::during("read the log"))?;

    match (first, last) {
        (None, None) => Ok(None),
        (Some(Some(first)), Some(Some(last))) => Ok(Some((first, last))),
        _ => Err(StoreError::damaged("a key of the log")),
    }
}

fn missing(index: u64) -> StoreError {
    StoreError::damaged(format!("the log, which lacks entry {index},"))
}

fn lock(bounds: &Mutex<Bounds>) -> MutexGuard<'_, Bounds> {
    bounds.lock().expect("no code panics while it holds this lock, but for defects of the caller")
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use crate::Engine;
    use crate::suite::{RocksHarness, append};

    #[test]
    fn a_sync_that_ends_after_a_truncation_does_not_raise_the_mark_over_the_end() {
        let harness = RocksHarness::new();
        let engine = &harness.engine;
        append(&**engine, 0..2).unwrap();
        for round in 0..20 {
            let entries = engine.entries(0, 2, usize::MAX).unwrap().into_iter().zip(2..);
            let entries = entries.map(|(entry, index)| crate::LogEntry { index, ..entry }).collect();
            let (sender, outcome) = mpsc::channel();
            engine.append(entries, Box::new(move |outcome| sender.send(outcome).unwrap()));
            engine.truncate_from(2).unwrap();
            outcome.recv().unwrap().unwrap();
            assert_eq!(engine.log_ends(), (Some(1), Some(1)), "round {round}");
        }
    }
}
