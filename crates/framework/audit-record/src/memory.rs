//! An audit recorder in memory, for tests. Tests can also make recording fail.

use crate::{NotRecorded, Record, Recorder, StoredRecord};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

/// Keeps records in memory.
#[derive(Debug, Default)]
pub struct MemoryRecorder {
    records: Mutex<Vec<StoredRecord>>,
    failing: AtomicBool,
}

impl MemoryRecorder {
    /// All records so far, oldest first.
    pub fn records(&self) -> Vec<StoredRecord> {
        self.records.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes every further call fail, or succeed again.
    pub fn set_failing(&self, failing: bool) {
        self.failing.store(failing, Ordering::SeqCst);
    }
}

impl Recorder for MemoryRecorder {
    fn record(&self, record: &Record<'_>) -> Result<(), NotRecorded> {
        if self.failing.load(Ordering::SeqCst) {
            return Err(NotRecorded("a test said so".to_owned()));
        }

        let mut json = Vec::new();
        record.write(&mut json);
        let stored = serde_json::from_slice(&json).expect("a record is written as JSON");
        self.records.lock().unwrap_or_else(PoisonError::into_inner).push(stored);
        Ok(())
    }
}
