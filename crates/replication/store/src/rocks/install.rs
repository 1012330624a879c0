//! Installs a received snapshot. Its rows are loaded into a new generation of the tables. One synced batch then makes that
//! generation, its meta value and its snapshot current. A crash before the batch leaves the previous tables and some leftovers that
//! the next open removes. A crash after it leaves the new tables.
//!
//! On a disk without room for both snapshots and both generations, the previous snapshot is deleted first.

use crypto::DiskValue;
use rocksdb::{IteratorMode, Options, WriteBatch};

use super::file_guard::FileGuard;
use super::generation::{Generation, drop_family};
use super::layout::{Current, family, own_key};
use super::snapshots::{Snapshots, lock};
use super::tables::Tables;
use super::{files, records, space};
use crate::snapshot::SnapshotReader;
use crate::{SnapshotInfo, StoreError};

/// Steps of an installation. Tests simulate a crash at each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum InstallStep {
    /// All rows are loaded and verified.
    Loaded,
    /// The snapshot's file has its final name.
    Named,
    /// The new tables are current and synced.
    Switched,
    /// The previous snapshot's file is removed.
    Adopted,
    /// The previous tables are removed.
    Dropped,
}

impl Snapshots {
    /// Installs the received snapshot. `family` are the options of the new column family. `reached` is called after each step.
    pub(super) fn install(
        &self,
        tables: &Tables,
        family: &Options,
        guard: &FileGuard,
        reached: impl Fn(InstallStep),
    ) -> Result<SnapshotInfo, StoreError> {
        let mut current = lock(&self.current);
        let previous = *current;
        let next = Current { generation: previous.generation + 1, snapshot: previous.snapshot + 1 };
        let (id, bytes) = self.end_receive()?;
        faults::point("store.install.begun");

        let has_older_snapshot = self.info().is_some_and(|info| info.id != id);
        if has_older_snapshot && !space::has_room_to_load(&self.directory.received(), bytes)? {
            self.discard(&mut current)?;
            // The guard holds the file open until its next check.
            guard.confirm_sync()?;
            tracing::info!("deleted the previous snapshot to make room for the new tables");
        }

        let loaded = Generation::tables(next.generation, tables.codec());
        let meta = self.load(tables, &loaded, &id, family).inspect_err(|_| self.clear(&loaded))?;
        reached(InstallStep::Loaded);
        faults::point("store.install.loaded");

        files::rename(&self.directory.received(), &self.directory.snapshot(next.snapshot))?;
        reached(InstallStep::Named);
        faults::point("store.install.named");

        // This batch is the commit point. The rows and the file that it names are already on disk.
        let mut batch = WriteBatch::default();
        records::put(&mut batch, own_key::CURRENT, &next.to_bytes());
        tables.switch(loaded, Some(&meta), batch)?;
        reached(InstallStep::Switched);
        faults::point("store.install.switched");

        let info = self.adopt(&mut current, next)?;
        reached(InstallStep::Adopted);
        faults::point("store.install.adopted");

        drop_family(&self.db, &family::tables(previous.generation))?;
        reached(InstallStep::Dropped);
        faults::point("store.install.dropped");
        Ok(info)
    }

    /// Loads all rows into a generation that is not current yet, and flushes it to disk. Returns the meta value. The rows bypass
    /// the write-ahead log, which would otherwise contain the whole snapshot a second time.
    fn load(&self, previous: &Tables, next: &Generation, id: &str, family: &Options) -> Result<Vec<u8>, StoreError> {
        next.create(&self.db, family)?;
        let tables = next.family(&self.db);
        if faults::planted(faults::Bug::DropTombstoneInSnapshot) {
            for (key, value) in self.db.iterator_cf(&previous.current_family(), IteratorMode::Start).flatten() {
                self.db.put_cf(&tables, key, value).map_err(StoreError::during("load the new tables"))?;
            }
        }

        let mut reader = SnapshotReader::begin(self.read_received()?)?;
        if reader.id != id {
            return Err(StoreError::Rejected { cause: "it bears another id" });
        }

        while let Some(rows) = reader.rows()? {
            let mut batch = WriteBatch::default();
            let mut encoder = next.codec.encoder();
            for (key, value) in &rows {
                batch.put_cf(&tables, key, encoder.encode(DiskValue::Row, key, value));
            }
            self.db.write_without_wal(batch).map_err(StoreError::during("load the new tables"))?;
            faults::point("store.install.half_loaded");
        }

        self.db.flush_cf(&tables).map_err(StoreError::during("flush the new tables"))?;
        Ok(reader.meta)
    }

    /// Removes the leftovers of a rejected snapshot. If that fails, the next installation or open does it.
    fn clear(&self, loaded: &Generation) {
        let dropped = drop_family(&self.db, &loaded.name);
        if let Err(error) = dropped.and(files::remove(&self.directory.received())) {
            tracing::warn!(%error, "failed to delete the files of a rejected snapshot");
        }
    }
}
