//! Writes a large snapshot in steps, so that it leaves the processor and the disk to the calls.
//!
//! All nodes begin a snapshot at about the same entry. At full speed, a quorum would be slow at the same time.

use std::fs::File;
use std::io::{Result, Write};
use std::time::{Duration, Instant};

use super::Db;
use crate::limits::{SNAPSHOT_PAUSE_FACTOR, SNAPSHOT_PAUSE_MAX, SNAPSHOT_STEP_BYTES, SNAPSHOT_UNPACED_BYTES};

/// A file that syncs after each step, and then pauses if the database is in use.
pub(super) struct PacedFile<'a> {
    file: &'a File,
    db: &'a Db,
    step: Step,
    pause: &'a dyn Fn(Duration),
}

struct Step {
    begun: Instant,
    /// The database's sequence number when the previous step ended. Every write raises it.
    sequence: u64,
    bytes_left: usize,
}

impl<'a> PacedFile<'a> {
    pub(super) fn new(file: &'a File, db: &'a Db) -> Self {
        let sequence = db.latest_sequence_number();
        let step = Step { begun: Instant::now(), sequence, bytes_left: SNAPSHOT_UNPACED_BYTES };
        Self { file, db, step, pause: &std::thread::sleep }
    }

    fn end_step(&mut self) -> Result<()> {
        // A single sync of the whole file would delay those of the log for as long as it takes.
        self.file.sync_data()?;

        // A node that is stopping, or waits to install another snapshot, writes nothing. So pauses do not hold it up.
        let sequence = self.db.latest_sequence_number();
        if sequence != self.step.sequence {
            (self.pause)(SNAPSHOT_PAUSE_MAX.min(self.step.begun.elapsed() * SNAPSHOT_PAUSE_FACTOR));
        }

        self.step = Step { begun: Instant::now(), sequence, bytes_left: SNAPSHOT_STEP_BYTES };
        Ok(())
    }
}

impl Write for PacedFile<'_> {
    fn write(&mut self, bytes: &[u8]) -> Result<usize> {
        if self.step.bytes_left == 0 {
            self.end_step()?;
        }

        let written = self.file.write(bytes)?;
        self.step.bytes_left = self.step.bytes_left.saturating_sub(written);
        Ok(written)
    }

    fn flush(&mut self) -> Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[test]
    fn only_a_large_snapshot_beside_writes_pauses() {
        let directory = tempfile::tempdir().unwrap();
        let db = Db::open_default(directory.path()).unwrap();
        let file = tempfile::tempfile().unwrap();
        let pauses = Cell::new(0);
        let count_pause = |_| pauses.set(pauses.get() + 1);
        let mut paced = PacedFile { pause: &count_pause, ..PacedFile::new(&file, &db) };
        let step = vec![0; SNAPSHOT_STEP_BYTES];

        for _ in 0..SNAPSHOT_UNPACED_BYTES / SNAPSHOT_STEP_BYTES {
            db.put("key", "value").unwrap();
            paced.write_all(&step).unwrap();
        }
        assert_eq!(pauses.get(), 0);

        for (is_busy, expected) in [(true, 1), (false, 1), (true, 2)] {
            if is_busy {
                db.put("key", "value").unwrap();
            }
            paced.write_all(&step).unwrap();
            assert_eq!(pauses.get(), expected);
        }
        assert_eq!(file.metadata().unwrap().len(), (SNAPSHOT_UNPACED_BYTES + 3 * SNAPSHOT_STEP_BYTES) as u64);
    }
}
