//! The progress of long-running tasks. The node's status reports it, and operator commands display it.

use crate::messages::{Progress, progress::Stage};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};

/// The stages that run on a node.
#[derive(Default)]
pub struct Stages(Mutex<Vec<Weak<Counter>>>);

/// Counts the work of one stage. The stage ends when the counter is dropped.
pub struct Counter {
    stage: Stage,
    done: AtomicU64,
    total: Option<u64>,
}

impl Stages {
    /// Starts a stage. `total` is its amount of work, if known.
    pub fn begin(&self, stage: Stage, total: Option<u64>) -> Arc<Counter> {
        let counter = Arc::new(Counter { stage, done: AtomicU64::new(0), total });
        let mut stages = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        stages.retain(|stage| stage.strong_count() > 0);
        stages.push(Arc::downgrade(&counter));
        counter
    }

    /// The progress of the stages that have not ended.
    pub fn running(&self) -> Vec<Progress> {
        let progress = |counter: Arc<Counter>| Progress {
            stage: counter.stage.into(),
            done: counter.done.load(Ordering::Relaxed),
            total: counter.total,
        };
        self.0.lock().unwrap_or_else(PoisonError::into_inner).iter().filter_map(Weak::upgrade).map(progress).collect()
    }
}

impl Counter {
    /// Adds finished work.
    pub fn add(&self, done: u64) {
        self.done.fetch_add(done, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stage_shows_until_its_counter_is_dropped() {
        let stages = Stages::default();
        let saving = stages.begin(Stage::SavingRows, None);
        let reading = stages.begin(Stage::ReadingBytes, Some(9));
        reading.add(2);
        reading.add(3);
        drop(saving);
        assert_eq!(stages.running(), [Progress { stage: Stage::ReadingBytes.into(), done: 5, total: Some(9) }]);
    }
}
