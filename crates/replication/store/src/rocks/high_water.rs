//! The high-water mark: a file beside the database with the last index that was synced. A database that was rolled back, or lost
//! the end of its write-ahead log, opens with a shorter log. A node that votes with it could undo acknowledged entries. A second
//! mark counts synced records in the same way: a node that lost its vote could vote twice in a term.
//!
//! The mark is written after each sync, alternately into two slots with a checksum each. It is not synced, so it may be too low,
//! but never too high. Before the log is truncated, both slots are lowered and synced.
//!
//! ```text
//! slot = count of writes (8 bytes) · index + 1, or 0 for none (8 bytes) · checksum (8 bytes)
//! ```
//!
//! `docs/decisions/0013-a-disk-that-cannot-be-trusted.md` has the reasons.

use std::fs::{File, OpenOptions};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::files;
use super::layout::number;
use crate::{StoreError, checksum};

const PLACE: &[u8] = b"high-water";
const SLOT_BYTES: usize = 24;
/// The slots are in different sectors, so that a torn write damages only one.
const SLOT_DISTANCE_BYTES: u64 = 4096;

/// The mark.
pub(super) struct HighWater {
    path: PathBuf,
    file: File,
    writes: u64,
    index: Option<u64>,
}

/// The content of a slot whose checksum is valid.
struct Slot {
    writes: u64,
    index: Option<u64>,
}

impl HighWater {
    /// Opens the mark. One that is missing or has no valid slot is created anew: it says nothing about the database.
    pub(super) fn open(path: &Path) -> Result<HighWater, StoreError> {
        if !path.exists() {
            return HighWater::create(path, None);
        }
        let file = OpenOptions::new().read(true).write(true).open(path);
        let file = file.map_err(StoreError::during("open the high-water mark"))?;

        let Some(Slot { writes, index }) = newest_slot(&file) else {
            tracing::warn!(path = %path.display(), "replaced a damaged high-water mark");
            return HighWater::create(path, None);
        };
        Ok(HighWater { path: path.to_owned(), file, writes, index })
    }

    fn create(path: &Path, index: Option<u64>) -> Result<HighWater, StoreError> {
        let temporary = path.with_extension("new");
        let mut mark = HighWater { path: path.to_owned(), file: files::create(&temporary)?, writes: 0, index: None };
        mark.write_synced(index)?;
        files::rename(&temporary, path)?;
        Ok(mark)
    }

    /// Writes the file again if it was deleted, and returns its path then.
    pub(super) fn restore(&mut self) -> Result<Option<PathBuf>, StoreError> {
        if self.path.exists() {
            return Ok(None);
        }
        *self = HighWater::create(&self.path, self.index)?;
        Ok(Some(self.path.clone()))
    }

    /// The log was synced at least up to this index.
    pub(super) fn index(&self) -> Option<u64> {
        self.index
    }

    /// Raises the mark to a synced index.
    pub(super) fn raise(&mut self, index: u64) -> Result<(), StoreError> {
        if self.index >= Some(index) {
            return Ok(());
        }
        faults::point("store.mark.raising");
        self.write(Some(index))
    }

    /// Lowers the mark before the log is truncated to `index`.
    pub(super) fn lower(&mut self, index: Option<u64>) -> Result<(), StoreError> {
        if self.index <= index {
            return Ok(());
        }
        self.write_synced(index)
    }

    /// Writes both slots, one after the other. One slot is valid at any moment, and neither keeps the previous value.
    fn write_synced(&mut self, index: Option<u64>) -> Result<(), StoreError> {
        for _ in 0..2 {
            self.write(index)?;
            faults::point("store.mark.half_lowered");
            self.file.sync_all().map_err(StoreError::during("sync the high-water mark"))?;
        }
        Ok(())
    }

    fn write(&mut self, index: Option<u64>) -> Result<(), StoreError> {
        self.writes += 1;
        self.index = index;
        let mut value = self.writes.to_be_bytes().to_vec();
        value.extend_from_slice(&index.map_or(0, |index| index + 1).to_be_bytes());
        value.extend_from_slice(&checksum::of(PLACE, &value));

        let offset = (self.writes % 2) * SLOT_DISTANCE_BYTES;
        self.file.write_all_at(&value, offset).map_err(StoreError::during("write the high-water mark"))
    }
}

/// The index in a mark; `None` if it has none or cannot be read.
pub(super) fn read(path: &Path) -> Option<u64> {
    newest_slot(&File::open(path).ok()?)?.index
}

fn newest_slot(file: &File) -> Option<Slot> {
    [read_slot(file, 0), read_slot(file, 1)].into_iter().flatten().max_by_key(|slot| slot.writes)
}

fn read_slot(file: &File, slot: u64) -> Option<Slot> {
    let mut bytes = [0; SLOT_BYTES];
    file.read_exact_at(&mut bytes, slot * SLOT_DISTANCE_BYTES).ok()?;
    let (value, sum) = bytes.split_at(16);
    if !checksum::matches(PLACE, value, sum) {
        return None;
    }
    let (writes, position) = value.split_at(8);
    Some(Slot { writes: number(writes)?, index: number(position)?.checked_sub(1) })
}

#[cfg(test)]
mod tests {
    use super::*;

    struct TestMark {
        mark: HighWater,
        directory: tempfile::TempDir,
    }

    impl TestMark {
        fn raised_to(indexes: &[u64]) -> Self {
            let directory = tempfile::tempdir().unwrap();
            let mut mark = HighWater::open(&directory.path().join("mark")).unwrap();
            for index in indexes {
                mark.raise(*index).unwrap();
            }
            Self { mark, directory }
        }

        fn lower(mut self, index: Option<u64>) -> Self {
            self.mark.lower(index).unwrap();
            self
        }

        fn damage_slot(self, slot: u64) -> Self {
            self.mark.file.write_all_at(&[0xff; 3], slot * SLOT_DISTANCE_BYTES + 5).unwrap();
            self
        }

        fn reopened_index(&self) -> Option<u64> {
            HighWater::open(&self.directory.path().join("mark")).unwrap().index()
        }
    }

    #[test]
    fn a_mark_survives_and_a_torn_slot_leaves_the_one_before() {
        assert_eq!(TestMark::raised_to(&[]).reopened_index(), None);
        assert_eq!(TestMark::raised_to(&[0]).reopened_index(), Some(0));
        assert_eq!(TestMark::raised_to(&[0, 5, 9]).reopened_index(), Some(9));
        assert_eq!(TestMark::raised_to(&[5, 3]).reopened_index(), Some(5));
        assert_eq!(TestMark::raised_to(&[5, 9]).damage_slot(0).reopened_index(), Some(5));
        assert_eq!(TestMark::raised_to(&[5, 9]).damage_slot(1).reopened_index(), Some(9));
    }

    #[test]
    fn lower_writes_both_slots_and_never_raises_the_mark() {
        assert_eq!(TestMark::raised_to(&[5, 9]).lower(Some(2)).reopened_index(), Some(2));
        assert_eq!(TestMark::raised_to(&[5, 9]).lower(Some(2)).damage_slot(0).reopened_index(), Some(2));
        assert_eq!(TestMark::raised_to(&[5, 9]).lower(Some(2)).damage_slot(1).reopened_index(), Some(2));
        assert_eq!(TestMark::raised_to(&[5]).lower(None).reopened_index(), None);
        assert_eq!(TestMark::raised_to(&[5]).lower(Some(7)).reopened_index(), Some(5));
    }

    #[test]
    fn a_mark_with_two_damaged_slots_begins_anew() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("mark");
        drop(HighWater::open(&path).unwrap());
        std::fs::write(&path, [7; 8192]).unwrap();
        assert_eq!(HighWater::open(&path).unwrap().index(), None);
    }
}
