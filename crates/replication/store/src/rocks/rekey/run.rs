//! The steps of a rekey: check the space, copy log, tables and snapshot, verify the copies, and switch in one synced batch.
//!
//! A crash before the batch leaves everything under the old key, and a crash after it everything under the new one. The next open
//! removes the other generation.

use std::thread::sleep;
use std::time::Instant;

use crypto::DiskKey;
use rocksdb::WriteBatch;

use super::mirrored::{Cursors, Mirrored};
use super::turns::LastSwitch;
use crate::limits::REKEY_PAUSE_MAX;
use crate::rocks::codec::Codec;
use crate::rocks::encryption::{Encryption, log_generation};
use crate::rocks::generation::{Generation, Page, drop_family, flush_all};
use crate::rocks::layout::{Current, family, own_key};
use crate::rocks::open::read_current;
use crate::rocks::snapshots::lock;
use crate::rocks::{RocksEngine, records, space};
use crate::{RekeyOutcome, StoreError};

/// One call of [`crate::Engine::rekey`].
pub(in crate::rocks) struct Rekey<'a> {
    pub(in crate::rocks) engine: &'a RocksEngine,
    pub(in crate::rocks) key: &'a DiskKey,
    pub(in crate::rocks) reserve_bytes: u64,
    pub(in crate::rocks) stop: &'a dyn Fn() -> bool,
    /// Called after each step.
    pub(in crate::rocks) reached: &'a dyn Fn(RekeyStep),
}

/// Steps of a rekey. Tests write, and simulate a crash, at each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::rocks) enum RekeyStep {
    /// Changes go to both generations.
    Begun,
    /// A page is read, and not written yet.
    PageRead,
    /// The copies of log and tables are in SST files.
    Copied,
    /// They equal their originals.
    Verified,
    /// The copy of the snapshot has its final name.
    SnapshotCopied,
    /// The copies are current and synced.
    Switched,
    /// The previous generations are dropped.
    Dropped,
    /// No file has a value from before the switch.
    Cleaned,
}

/// Why a rekey ends early.
pub(super) enum Halt {
    Postponed(RekeyOutcome),
    Failed(StoreError),
}

pub(super) const INTERRUPTED: Halt = Halt::Postponed(RekeyOutcome::Interrupted);

impl From<StoreError> for Halt {
    fn from(error: StoreError) -> Halt {
        Halt::Failed(error)
    }
}

/// The numbers of the generations under the new key.
#[derive(Clone, Copy)]
struct Next {
    tables: u64,
    log: u64,
}

impl Rekey<'_> {
    pub(in crate::rocks) fn run(&self) -> Result<RekeyOutcome, StoreError> {
        match self.take_turn() {
            Ok(()) => Ok(RekeyOutcome::Done),
            Err(Halt::Postponed(outcome)) => Ok(outcome),
            Err(Halt::Failed(error)) => Err(error),
        }
    }

    fn take_turn(&self) -> Result<(), Halt> {
        let mut last_switch = lock(&self.engine.turns.last_switch);
        last_switch.check()?;
        let key_id = Encryption::read(&self.engine.db)?.map(|encryption| encryption.key_id);
        if key_id != Some(self.key.id()) {
            self.check_room(self.bytes_of_copies()?)?;
            self.replace_generations(&mut last_switch)?;
        }
        self.remove_old_files(last_switch.sequence)
    }

    fn bytes_of_copies(&self) -> Result<u64, Halt> {
        // A compaction of the new tables keeps its input until its output is complete.
        let tables_bytes = 2 * self.measure(&self.engine.tables)?;
        Ok(tables_bytes + self.measure(&self.engine.log)? + self.snapshot_bytes())
    }

    /// The size of the files says too little: plaintext is compressed, and ciphertext is not.
    fn measure(&self, part: &dyn Mirrored) -> Result<u64, Halt> {
        let mut bytes = 0;
        self.each_page(|from| {
            let page = part.cursors(from).original.read()?;
            for (key, value) in &page.rows {
                bytes += (key.len() + value.len() + DiskKey::OVERHEAD_BYTES) as u64;
            }
            Ok(page)
        })?;
        Ok(bytes)
    }

    fn snapshot_bytes(&self) -> u64 {
        self.engine.snapshots.info().map_or(0, |info| info.bytes)
    }

    /// A flush that finds the disk full stops all writes, so the room for one is kept free as well.
    pub(super) fn check_room(&self, bytes: u64) -> Result<(), Halt> {
        let needed_bytes = self.reserve_bytes.saturating_add(bytes + self.engine.options.memtables_bytes as u64);
        let free_bytes = space::free_bytes(self.engine.snapshots.directory.root())?;
        if free_bytes < needed_bytes {
            return Err(Halt::Postponed(RekeyOutcome::NoRoom { needed_bytes, free_bytes }));
        }
        Ok(())
    }

    fn replace_generations(&self, last_switch: &mut LastSwitch) -> Result<(), Halt> {
        let db = &self.engine.db;
        let next = Next { tables: read_current(db)?.generation + 1, log: log_generation(db)? + 1 };
        let replaced = self.copy_log_and_tables(next).and_then(|()| self.copy_snapshot_and_switch(next, last_switch));
        if replaced.is_err() && last_switch.failure.is_none() {
            self.abandon(next)?;
        }
        replaced
    }

    fn copy_log_and_tables(&self, next: Next) -> Result<(), Halt> {
        let RocksEngine { db, log, tables, options, cache, .. } = self.engine;
        let parts: [(&dyn Mirrored, Generation); 2] =
            [(tables, Generation::tables(next.tables, self.codec())), (log, Generation::log(next.log, self.codec()))];
        for (part, copy) in &parts {
            copy.create(db, &options.family(&copy.name, cache))?;
            part.mirror_to(Some(copy.clone()));
        }
        (self.reached)(RekeyStep::Begun);
        faults::point("store.rekey.begun");

        for (part, copy) in &parts {
            self.each_page(|from| self.copy_page(*part, copy, from))?;
        }
        // The pages have bypassed the write-ahead log.
        flush_all(db, "flush the encrypted copy")?;
        (self.reached)(RekeyStep::Copied);
        faults::point("store.rekey.copied");

        for (part, _) in &parts {
            self.each_page(|from| Ok(verify_page(part.cursors(from))?))?;
        }
        (self.reached)(RekeyStep::Verified);
        faults::point("store.rekey.verified");
        Ok(())
    }

    fn copy_page(&self, part: &dyn Mirrored, copy: &Generation, from: &[u8]) -> Result<Page, Halt> {
        self.check_room(0)?;
        part.begin_page();
        let page = part.cursors(from).original.read()?;
        (self.reached)(RekeyStep::PageRead);

        let mut encoder = copy.codec.encoder();
        let mut stored = Vec::with_capacity(page.rows.len());
        for (key, value) in &page.rows {
            stored.push((key.clone(), encoder.encode(copy.kind, key, value).to_vec()));
        }
        part.end_page(&stored)?;
        faults::point("store.rekey.half_copied");
        Ok(page)
    }

    fn copy_snapshot_and_switch(&self, next: Next, last_switch: &mut LastSwitch) -> Result<(), Halt> {
        let RocksEngine { db, snapshots, .. } = self.engine;
        // No snapshot is built from here to the switch.
        let mut current = lock(&snapshots.current);
        self.check_room(self.snapshot_bytes())?;
        // One number is skipped, so that a build after a failed switch does not overwrite the copy.
        let snapshot = if current.snapshot == 0 { 0 } else { current.snapshot + 2 };
        if snapshot > 0 && !snapshots.copy_under(self.key, snapshot, &|| self.must_give_way())? {
            return Err(INTERRUPTED);
        }
        (self.reached)(RekeyStep::SnapshotCopied);
        faults::point("store.rekey.snapshot_copied");

        let switched = self.switch(&mut current, next, snapshot);
        *last_switch = LastSwitch { sequence: db.latest_sequence_number(), failure: switched.err() };
        Ok(last_switch.check()?)
    }

    fn switch(&self, current: &mut Current, next: Next, snapshot: u64) -> Result<(), StoreError> {
        let RocksEngine { db, log, tables, snapshots, guard, .. } = self.engine;
        let next_current = Current { generation: next.tables, snapshot };
        let mut batch = WriteBatch::default();
        records::put(&mut batch, own_key::CURRENT, &next_current.to_bytes());
        Encryption { key_id: self.key.id(), log_generation: next.log }.put(&mut batch);

        // This batch is the commit point. Each part holds its lock until it is synced.
        self.engine.records.switch(self.codec(), batch, |batch| log.switch_to_copy(|| tables.switch_to_copy(batch)))?;
        (self.reached)(RekeyStep::Switched);
        faults::point("store.rekey.switched");

        // Even after an error, the next snapshot must be built with the new key and generation.
        let reception_removed = snapshots.set_key(self.key.clone());
        if snapshot == 0 {
            *current = next_current;
        } else {
            snapshots.adopt(current, next_current)?;
        }
        reception_removed?;
        guard.confirm_sync()?;
        faults::point("store.rekey.synced");

        drop_family(db, &family::tables(next.tables - 1))?;
        drop_family(db, &family::log(next.log - 1))?;
        (self.reached)(RekeyStep::Dropped);
        faults::point("store.rekey.dropped");
        Ok(())
    }

    /// Removes copies that have not become current.
    fn abandon(&self, next: Next) -> Result<(), StoreError> {
        let RocksEngine { db, log, tables, guard, .. } = self.engine;
        tables.mirror_to(None);
        log.mirror_to(None);
        drop_family(db, &family::tables(next.tables))?;
        drop_family(db, &family::log(next.log))?;
        guard.release_obsolete()
    }

    /// Calls `work` with the first key of each page. Pauses as long as it works, which leaves half of a core to the calls.
    fn each_page(&self, mut work: impl FnMut(&[u8]) -> Result<Page, Halt>) -> Result<(), Halt> {
        let mut from = Vec::new();
        while !self.must_give_way() {
            let begun = Instant::now();
            let Some(next) = work(&from)?.next else { return Ok(()) };
            from = next;
            sleep(begun.elapsed().min(REKEY_PAUSE_MAX));
        }
        Err(INTERRUPTED)
    }

    pub(super) fn must_give_way(&self) -> bool {
        (self.stop)() || self.engine.turns.is_installation_waiting()
    }

    fn codec(&self) -> Codec {
        Codec { key: Some(self.key.clone()) }
    }
}

/// A faulty copy is not [`StoreError::Damaged`], because the data in use is intact.
fn verify_page(cursors: Cursors<'_>) -> Result<Page, StoreError> {
    let original = cursors.original.read()?;
    let cause = match cursors.copy.expect("the copy is mirrored until the switch").read() {
        Ok(copy) if copy == original => return Ok(original),
        Ok(_) => "it differs from the original".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(StoreError::Engine { action: "verify the encrypted copy", cause })
}
