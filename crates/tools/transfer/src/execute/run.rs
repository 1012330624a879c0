//! Sends the batches of some plans, and then the plans that take several calls each.

use super::batch::{self, Rejection};
use super::destination::Destination;
use super::outcome::{AfterFailure, Failure, Outcome, Report};
use super::single;
use crate::limits::CALLS_MAX;
use crate::plan::{Plan, Write};
use crate::{Kind, Note, Progress};
use api::CallError;
use futures::future::join_all;
use std::collections::{BTreeMap, VecDeque};

/// Plans are named by their indexes.
pub(super) struct Run<'a> {
    destination: &'a Destination<'a>,
    plans: &'a [&'a Plan],
    after_failure: AfterFailure,
    progress: Progress<'a>,
    batches: VecDeque<Vec<usize>>,
    apart: Vec<usize>,
    is_stopped: bool,
    report: Report,
}

impl<'a> Run<'a> {
    pub fn new(
        destination: &'a Destination<'a>,
        plans: &'a [&'a Plan],
        after_failure: AfterFailure,
        progress: Progress<'a>,
    ) -> Self {
        let batch::Packing { batches, apart } = batch::pack(plans);
        let outcomes = plans.iter().map(|plan| if plan.is_empty() { Outcome::Done } else { Outcome::NotTried });
        let report = Report { outcomes: outcomes.collect(), notes: Vec::new(), change_ids: BTreeMap::new() };
        Self { destination, plans, after_failure, progress, batches: batches.into(), apart, is_stopped: false, report }
    }

    pub async fn finish(mut self) -> Report {
        while let Some(batch) = self.batches.pop_front().filter(|_| !self.is_stopped) {
            if self.destination.has_batches() {
                self.send(batch).await;
            } else {
                self.apart.extend(batch);
            }
        }

        // No call is abandoned, so that each outcome is known.
        let (destination, plans) = (self.destination, self.plans);
        let mut apart = std::mem::take(&mut self.apart);
        apart.sort_unstable();
        for indexes in apart.chunks(CALLS_MAX) {
            if self.is_stopped {
                break;
            }
            let results = join_all(indexes.iter().map(|&index| single::write(destination, plans[index]))).await;
            for (&index, result) in indexes.iter().zip(results) {
                self.end(index, result);
            }
        }
        self.report
    }

    async fn send(&mut self, mut batch: Vec<usize>) {
        let plans = self.plans;
        let writes: Vec<&Write> = batch.iter().flat_map(|&index| plans[index].in_one_write()).collect();
        let rejection = match batch::send(self.destination.api, &writes, false).await {
            Ok(response) => return self.end_batch(batch, response.change_id.as_deref()),
            Err(rejection) => rejection,
        };

        match rejection {
            Rejection::Unsupported => {
                self.destination.lose_batches();
                self.note(Note::SingleCalls);
                self.apart.extend(batch);
            }
            Rejection::TooLarge(_) => {
                self.note(Note::Batches);
                self.halve(batch);
            }
            // The error does not say which write it is about.
            Rejection::Invalid(_) if self.after_failure == AfterFailure::Continue => self.halve(batch),
            Rejection::Write(position, cause) => {
                let mut end = 0;
                let owner = batch.iter().position(|&index| {
                    end += plans[index].writes.len();
                    position < end
                });
                let index = batch.remove(owner.expect("the position is that of a write"));
                self.take_out(index, Failure { operation: writes[position].operation(), cause, written: 0 });
                self.retry(batch).await;
            }
            Rejection::Invalid(cause) | Rejection::Other(cause) => {
                for index in batch {
                    self.end(index, Err(Failure { operation: "WriteValues", cause: cause.clone(), written: 0 }));
                }
            }
        }
    }

    /// Queues the rest of a rejected batch. A dry run finds its other failing plans at once, which a call for each would not.
    async fn retry(&mut self, batch: Vec<usize>) {
        if batch.is_empty() || self.is_stopped {
            return;
        }

        let plans: Vec<&Plan> = batch.iter().map(|&index| self.plans[index]).collect();
        // If the dry run fails, the real call gets the same error, or succeeds.
        let failures = self.destination.try_batch(&plans).await.unwrap_or_else(|_| vec![None; batch.len()]);
        let mut rest = Vec::new();
        for (index, failure) in batch.into_iter().zip(failures) {
            match failure {
                Some(failure) => self.take_out(index, failure),
                None => rest.push(index),
            }
        }
        if !rest.is_empty() {
            self.batches.push_front(rest);
        }
    }

    /// Handles a plan that cannot be in a batch.
    fn take_out(&mut self, index: usize, failure: Failure) {
        if batch::needs_single_call(&failure.cause) {
            self.note(Note::Apart(self.plans[index].subject()));
            self.apart.push(index);
        } else {
            self.end(index, Err(failure));
        }
    }

    fn halve(&mut self, mut batch: Vec<usize>) {
        if batch.len() == 1 {
            return self.apart.extend(batch);
        }
        self.batches.push_front(batch.split_off(batch.len() / 2));
        self.batches.push_front(batch);
    }

    fn end_batch(&mut self, batch: Vec<usize>, change_id: Option<&str>) {
        for index in batch {
            let plan = self.plans[index];
            if let Some(id) = change_id.filter(|_| plan.kind == Kind::Parameter && plan.versions() > 0) {
                self.report.change_ids.insert(plan.name.clone(), id.to_owned());
            }
            self.end(index, Ok(()));
        }
    }

    fn end(&mut self, index: usize, result: Result<(), Failure>) {
        self.report.outcomes[index] = match result {
            Ok(()) => {
                (self.progress)(1);
                Outcome::Done
            }
            Err(failure) => {
                // After an outage, each of the remaining calls would wait for its own timeout.
                let is_outage = matches!(failure.cause, CallError::NoAnswer(_));
                self.is_stopped |= is_outage || self.after_failure == AfterFailure::Stop;
                Outcome::Failed(failure)
            }
        };
    }

    fn note(&mut self, note: Note) {
        if !self.report.notes.contains(&note) {
            self.report.notes.push(note);
        }
    }
}
