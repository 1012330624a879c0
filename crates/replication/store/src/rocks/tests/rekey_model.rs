//! Random writes during a rekey. The simulated engine gets the same ones, and is the model.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;

use super::rekey::rekey_with;
use crate::limits::PAGE_BYTES;
use crate::rocks::rekey::RekeyStep;
use crate::suite::{Harness, RocksHarness, SimulatedHarness, append_all, rows_of};
use crate::{Change, Engine, LogEntry, RekeyOutcome, StoreError};

/// Few rows, so that writes hit the page that is being copied.
const ROWS: u64 = 24;
/// Log and tables take several pages.
const VALUE_BYTES: usize = PAGE_BYTES / 8;

struct Writer {
    engine: Arc<dyn Engine>,
    model: Arc<dyn Engine>,
    random: u64,
    first_index: u64,
    next_index: u64,
}

impl Writer {
    fn filled(harness: &RocksHarness, seed: u64) -> Writer {
        let model = SimulatedHarness::new().engine();
        let mut writer = Writer { engine: harness.engine(), model, random: seed, first_index: 0, next_index: 0 };
        for _ in 0..ROWS {
            writer.append();
            writer.commit();
        }
        writer
    }

    fn below(&mut self, end: u64) -> u64 {
        self.random = rapidhash::v3::rapidhash_v3(&self.random.to_be_bytes());
        self.random % end
    }

    fn value(&mut self) -> Vec<u8> {
        self.below(u64::MAX).to_be_bytes().repeat(VALUE_BYTES / 8)
    }

    fn on_both(&self, write: impl Fn(&dyn Engine) -> Result<(), StoreError>) {
        write(&*self.engine).unwrap();
        write(&*self.model).unwrap();
    }

    fn write(&mut self, may_build_snapshot: bool) {
        match self.below(10) {
            0..3 => self.append(),
            3 | 4 => {
                self.next_index = self.next_index.saturating_sub(self.below(3)).max(self.first_index);
                self.on_both(|engine| engine.truncate_from(self.next_index));
            }
            5 => {
                self.on_both(|engine| engine.purge_to(self.first_index));
                self.first_index += 1;
                self.next_index = self.next_index.max(self.first_index);
            }
            6 => self.on_both(|engine| engine.put_record("vote", &self.random.to_be_bytes(), self.random & 2 == 0)),
            7 if may_build_snapshot => self.on_both(|engine| engine.build_snapshot(&self.random.to_string()).map(drop)),
            _ => self.commit(),
        }
    }

    fn append(&mut self) {
        let entry = LogEntry { index: self.next_index, bytes: self.value() };
        self.next_index += 1;
        self.on_both(|engine| append_all(engine, vec![entry.clone()]));
    }

    fn commit(&mut self) {
        let changes = vec![
            Change::Delete(vec![self.below(ROWS) as u8]),
            Change::Put(vec![self.below(ROWS) as u8], self.value()),
            Change::Put(vec![self.below(ROWS) as u8], self.value()),
        ];
        self.on_both(|engine| engine.commit(changes.clone(), self.random.to_be_bytes().to_vec()));
    }

    fn assert_matches(&self, engine: &dyn Engine, case: &str) {
        let model = &*self.model;
        let log = |engine: &dyn Engine| engine.entries(self.first_index, u64::MAX, usize::MAX).unwrap();
        assert!(log(engine) == log(model), "{case}: the log differs");
        assert!(rows_of(&*engine.view()) == rows_of(&*model.view()), "{case}: the tables differ");
        assert_eq!(engine.view().meta(), model.view().meta(), "{case}");
        assert_eq!(engine.record("vote"), model.record("vote"), "{case}");
        assert_eq!(engine.current_snapshot(), model.current_snapshot(), "{case}");
        assert_eq!(engine.scrub(&|| false), Ok(()), "{case}");
    }
}

#[test]
fn rekey_keeps_to_the_model_with_writes_and_a_crash_at_each_step() {
    for seed in 0..2 {
        let mut harness = if seed == 0 { RocksHarness::new() } else { RocksHarness::encrypted() };
        harness.next_key();
        let writer = RefCell::new(Writer::filled(&harness, seed));
        let steps = RefCell::new(BTreeSet::new());
        let write_and_crash = |step| {
            let case = format!("seed {seed}, {step:?}");
            let mut writer = writer.borrow_mut();
            for _ in 0..6 {
                // A build would wait for the later steps.
                writer.write(step < RekeyStep::SnapshotCopied);
            }
            writer.assert_matches(&*harness.engine, &case);

            // Opening a copy takes many syncs, so only the first page gets a crash.
            if !steps.borrow_mut().insert(step) {
                return;
            }
            let crashed = harness.crashed_copy();
            assert_eq!(crashed.engine.lost_entries(), None, "{case}");
            writer.assert_matches(&*crashed.engine, &case);
        };

        assert_eq!(rekey_with(&harness, &|| false, &write_and_crash), Ok(RekeyOutcome::Done), "seed {seed}");
        assert_eq!(steps.borrow().len(), RekeyStep::Cleaned as usize + 1);
    }
}

#[test]
fn rekey_keeps_to_the_model_beside_another_thread() {
    let mut harness = RocksHarness::new();
    let mut writer = Writer::filled(&harness, 0);
    thread::scope(|scope| {
        let rekeys = scope.spawn(|| (0..4).for_each(|_| harness.rekey()));
        while !rekeys.is_finished() {
            writer.write(true);
            writer.assert_matches(&*writer.engine, "during a rekey");
        }
    });
    writer.assert_matches(&*harness.crashed_copy().engine, "after a crash");
}
