//! Random histories with crashes, compared with a simple model. After a crash, the store must have its state at the last sync, or
//! after one of the writes since.

use std::collections::BTreeMap;
use std::sync::mpsc;

use proptest::prelude::*;
use proptest::test_runner::{Config, TestRunner};

use super::harness::{Harness, RocksHarness, SimulatedHarness, receive_all, rows_of};
use crate::{Change, Engine, LogEntry, Row};

/// One step of a history.
#[derive(Debug, Clone)]
enum Step {
    Append { entries: usize, wait: bool },
    // Removes the last `back` entries.
    Truncate { back: u64 },
    // Purges up to `past_first` entries past the first one.
    Purge { past_first: u64 },
    Record { name: usize, value: u8, sync: bool },
    // Each change is a key and its new value. `None` deletes the key.
    Commit { changes: Vec<(u8, Option<u8>)>, meta: u8 },
    BuildSnapshot,
    InstallSnapshot,
    Rekey,
    // `kept` is the percentage of unsynced writes that survive.
    Crash { kept: usize },
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => (0..4_usize, any::<bool>()).prop_map(|(entries, wait)| Step::Append { entries, wait }),
        1 => (0..4_u64).prop_map(|back| Step::Truncate { back }),
        1 => (0..4_u64).prop_map(|past_first| Step::Purge { past_first }),
        2 => (0..2_usize, any::<u8>(), any::<bool>())
            .prop_map(|(name, value, sync)| Step::Record { name, value, sync }),
        5 => (prop::collection::vec((0..8_u8, any::<Option<u8>>()), 0..4), any::<u8>())
            .prop_map(|(changes, meta)| Step::Commit { changes, meta }),
        1 => Just(Step::BuildSnapshot),
        1 => Just(Step::InstallSnapshot),
        1 => Just(Step::Rekey),
        2 => (0..=100_usize).prop_map(|kept| Step::Crash { kept }),
    ]
}

const RECORDS: [&str; 2] = ["vote", "committed"];

/// The content of a store.
#[derive(Debug, Clone, Default, PartialEq)]
struct Contents {
    log: Vec<LogEntry>,
    records: [Option<Vec<u8>>; 2],
    rows: BTreeMap<Vec<u8>, Vec<u8>>,
    meta: Option<Vec<u8>>,
    snapshot: Option<(String, Vec<u8>)>,
}

fn observe(engine: &dyn Engine, first: u64) -> Contents {
    let view = engine.view();
    let log = engine.entries(first, u64::MAX, usize::MAX).unwrap();
    assert_eq!(log.last(), engine.last_entry().unwrap().as_ref());
    Contents {
        log,
        records: RECORDS.map(|name| engine.record(name).unwrap()),
        rows: rows_of(&*view).into_iter().collect(),
        meta: view.meta().unwrap(),
        snapshot: engine.current_snapshot().unwrap().map(|info| (info.id, info.meta)),
    }
}

/// The model: the possible contents after a crash at this point, oldest first. The last one is the current content.
struct Model {
    possible: Vec<Contents>,
    /// Index of the first entry that is not purged. Purging is synced.
    first: u64,
    /// Rows of the current snapshot.
    snapshot_rows: Vec<Row>,
    /// Distinguishes entries at the same index.
    count: u64,
}

impl Model {
    fn now(&self) -> &Contents {
        self.possible.last().expect("there is always a present")
    }

    fn write(&mut self, change: impl FnOnce(&mut Contents)) {
        let mut next = self.now().clone();
        change(&mut next);
        self.possible.push(next);
    }

    /// After a sync, a crash can only leave the current content.
    fn sync(&mut self) {
        self.possible.drain(..self.possible.len() - 1);
    }

    fn next_index(&self) -> u64 {
        self.now().log.last().map_or(self.first, |last| last.index + 1)
    }
}

/// Applies one step to both the engine and the model.
fn run_step(harness: &mut dyn Harness, model: &mut Model, step: &Step) {
    let engine = harness.engine();
    match step {
        Step::Append { entries, wait } => run_append(harness, model, *entries, *wait),
        Step::Truncate { back } => {
            let next = model.next_index();
            let from = next.saturating_sub(*back).max(model.first);
            engine.truncate_from(from).unwrap();
            model.write(|contents| contents.log.retain(|entry| entry.index < from));
            // If there is nothing to truncate, nothing is synced.
            if from < next {
                model.sync();
            }
        }
        Step::Purge { past_first } => {
            let to = model.first + past_first;
            engine.purge_to(to).unwrap();
            model.write(|contents| contents.log.retain(|entry| entry.index > to));
            model.first = to + 1;
            model.sync();
        }
        Step::Record { name, value, sync } => {
            engine.put_record(RECORDS[*name], &[*value], *sync).unwrap();
            model.write(|contents| contents.records[*name] = Some(vec![*value]));
            if *sync {
                model.sync();
            }
        }
        Step::Commit { changes, meta } => run_commit(&*engine, model, changes, *meta),
        Step::BuildSnapshot => {
            let id = format!("snapshot {}", model.count);
            model.count += 1;
            let info = engine.build_snapshot(&id).unwrap();
            model.snapshot_rows = model.now().rows.clone().into_iter().collect();
            model.write(|contents| contents.snapshot = Some((id, info.meta)));
            model.sync();
        }
        Step::InstallSnapshot => run_install(&*engine, model),
        Step::Rekey => harness.rekey(),
        Step::Crash { kept } => {
            drop(engine);
            harness.crash(*kept);
            let found = observe(&*harness.engine(), model.first);
            assert!(model.possible.contains(&found), "found {found:#?}\npossible {:#?}", model.possible);
            model.possible = vec![found];
        }
    }
}

fn run_append(harness: &dyn Harness, model: &mut Model, entries: usize, wait: bool) {
    let mut appended = Vec::new();
    for _ in 0..entries {
        let entry = LogEntry { index: model.next_index(), bytes: format!("entry {}", model.count).into_bytes() };
        model.count += 1;
        // A crash may keep the first entries of an append.
        model.write(|contents| contents.log.push(entry.clone()));
        appended.push(entry);
    }

    let (sender, outcome) = mpsc::channel();
    harness.engine().append(appended, Box::new(move |outcome| drop(sender.send(outcome))));
    if wait {
        harness.sync();
        outcome.recv().unwrap().unwrap();
        model.sync();
    }
}

fn run_commit(engine: &dyn Engine, model: &mut Model, changes: &[(u8, Option<u8>)], meta: u8) {
    let changes = changes.iter().map(|(key, value)| match value {
        Some(value) => Change::Put(vec![*key], vec![*value]),
        None => Change::Delete(vec![*key]),
    });
    engine.commit(changes.clone().collect(), vec![meta]).unwrap();
    model.write(|contents| {
        for change in changes {
            match change {
                Change::Put(key, value) => drop(contents.rows.insert(key, value)),
                Change::Delete(key) => drop(contents.rows.remove(&key)),
            }
        }
        contents.meta = Some(vec![meta]);
    });
}

/// Installs the engine's own current snapshot.
fn run_install(engine: &dyn Engine, model: &mut Model) {
    let Some((_, meta)) = model.now().snapshot.clone() else { return };
    receive_all(engine, engine);
    engine.install_received().unwrap();
    let rows = model.snapshot_rows.iter().cloned().collect();
    model.write(|contents| {
        contents.rows = rows;
        contents.meta = Some(meta);
    });
    model.sync();
}

/// Runs random histories of at most `steps` steps. The runner shrinks and prints a failing one.
fn check(cases: u32, steps: usize, make: impl Fn() -> Box<dyn Harness>) {
    let config = Config { cases, failure_persistence: None, max_shrink_iters: 2000, ..Config::default() };
    let history = prop::collection::vec(step(), 1..steps);
    let outcome = TestRunner::new(config).run(&history, |history| {
        let mut harness = make();
        let contents = vec![Contents::default()];
        let mut model = Model { possible: contents, first: 0, snapshot_rows: Vec::new(), count: 0 };
        for step in &history {
            run_step(&mut *harness, &mut model, step);
            assert_eq!(&observe(&*harness.engine(), model.first), model.now(), "after {step:?}");
        }
        Ok(())
    });
    if let Err(failure) = outcome {
        panic!("{failure}");
    }
}

#[test]
fn a_simulated_disk_keeps_to_the_model() {
    check(200, 60, || Box::new(SimulatedHarness::new()));
}

#[test]
fn a_simulated_disk_with_held_syncs_keeps_to_the_model() {
    check(400, 60, || {
        let harness = SimulatedHarness::new();
        harness.disk.hold_syncs(true);
        Box::new(harness)
    });
}

#[test]
fn rocksdb_keeps_to_the_model() {
    check(24, 40, || Box::new(RocksHarness::new()));
}
