//! A rekey and the installation of a snapshot both replace the tables, so they take turns. The rekey gives way, because a node
//! that needs a snapshot serves nothing until it has it.

use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::rocks::snapshots::lock;
use crate::{SnapshotInfo, StoreError};

/// The turns of one database.
#[derive(Default)]
pub(in crate::rocks) struct Turns {
    /// Locked for a whole turn, before the current snapshot.
    pub(super) last_switch: Mutex<LastSwitch>,
    waiting_installations: AtomicUsize,
}

/// The last switch to another key since the database was opened.
#[derive(Default)]
pub(super) struct LastSwitch {
    /// RocksDB's sequence number after it. Earlier views keep old values on disk.
    pub(super) sequence: u64,
    /// After a failure, only the next open can tell which generation is current on disk. Until then, none may be dropped.
    pub(super) failure: Option<StoreError>,
}

impl Turns {
    /// Interrupts a rekey, and runs an installation.
    pub(in crate::rocks) fn install(
        &self,
        install: impl FnOnce() -> Result<SnapshotInfo, StoreError>,
    ) -> Result<SnapshotInfo, StoreError> {
        self.waiting_installations.fetch_add(1, Ordering::Relaxed);
        let last_switch = lock(&self.last_switch);
        self.waiting_installations.fetch_sub(1, Ordering::Relaxed);
        last_switch.check()?;
        install()
    }

    pub(in crate::rocks) fn is_installation_waiting(&self) -> bool {
        self.waiting_installations.load(Ordering::Relaxed) > 0
    }
}

impl LastSwitch {
    pub(super) fn check(&self) -> Result<(), StoreError> {
        self.failure.clone().map_or(Ok(()), Err)
    }
}
