//! Collects the plans of `import` and `mirror`, prints their notes, and has them written in batches that are as large as possible.

use super::state::State;
use crate::output::{note, warn};
use api::Api;
use std::collections::{BTreeMap, BTreeSet};
use transfer::plan::{Conflict, Difference, Plan};
use transfer::route::Obstacle;
use transfer::{AfterFailure, Destination, Failure, Kind, Note, Outcome, Records, Size, organization};

/// How many values are read before their plans are collected.
pub const VALUES_PER_ROUND: usize = 100;

/// `T` is what the caller needs to report on a plan.
pub struct Writer<'a, T> {
    api: &'a dyn Api,
    is_dry: bool,
    /// The note on what no move of this source carries. It is printed with the first plan that has a write.
    not_carried: Note,
    /// The notes that were printed. None is printed twice.
    pub told: BTreeSet<Note>,
    /// A mirror has none.
    pub state: Option<State>,
    queue: Vec<(T, Plan)>,
    size: Size,
}

/// A plan that was sent.
pub struct Sent<T> {
    pub item: T,
    pub plan: Plan,
    /// Always [`Outcome::Done`] in a dry run.
    pub outcome: Outcome,
    /// That of a parameter's batch, if the destination has returned one.
    pub change_id: Option<String>,
}

impl<'a, T> Writer<'a, T> {
    pub fn new(api: &'a dyn Api, is_dry: bool, not_carried: Note) -> Self {
        Self { api, is_dry, not_carried, told: BTreeSet::new(), state: None, queue: Vec::new(), size: Size::default() }
    }

    /// The records of earlier imports.
    pub fn records(&self) -> &Records {
        static NONE: Records = Records::new();
        self.state.as_ref().map_or(&NONE, |state| &state.records)
    }

    /// Queues a plan. Its notes are printed before anything of it is written.
    pub fn push(&mut self, item: T, plan: Plan) {
        if !plan.is_empty() {
            self.tell(self.not_carried.clone());
        }
        plan.notes.iter().for_each(|note| self.tell(note.clone()));
        self.size.add(&plan);
        self.queue.push((item, plan));
    }

    /// Sends the queued plans if they exceed a batch. So a job that fits into one is one atomic write.
    pub async fn send_if_full(&mut self) -> Vec<Sent<T>> {
        if self.size.fits() { Vec::new() } else { self.send().await }
    }

    /// Sends the queued plans, and saves the records.
    pub async fn finish(&mut self) -> Vec<Sent<T>> {
        let sent = self.send().await;
        self.state.iter_mut().for_each(State::save);
        sent
    }

    async fn send(&mut self) -> Vec<Sent<T>> {
        self.size = Size::default();
        let queue = std::mem::take(&mut self.queue);
        let plans: Vec<&Plan> = queue.iter().map(|(_, plan)| plan).collect();
        organization::notes(self.api, &plans).await.into_iter().for_each(|note| self.tell(note));
        let mut change_ids = BTreeMap::new();
        let outcomes = if plans.iter().all(|plan| plan.is_empty()) {
            vec![Outcome::Done; plans.len()]
        } else if self.is_dry {
            self.warn_of_failures(&plans).await;
            vec![Outcome::Done; plans.len()]
        } else {
            self.write(&plans, &mut change_ids).await
        };

        let mut sent = Vec::new();
        for ((item, mut plan), outcome) in queue.into_iter().zip(outcomes) {
            if let (Some(state), Some((key, record))) = (&mut self.state, plan.record.take())
                && outcome == Outcome::Done
                && !self.is_dry
            {
                state.insert(key, record);
            }
            let change_id = change_ids.get(&plan.name).filter(|_| plan.kind == Kind::Parameter).cloned();
            sent.push(Sent { item, plan, outcome, change_id });
        }
        self.state.iter_mut().for_each(State::save_if_due);
        sent
    }

    async fn write(&mut self, plans: &[&Plan], change_ids: &mut BTreeMap<String, String>) -> Vec<Outcome> {
        let destination = match Destination::connect(self.api).await {
            Ok(destination) => destination,
            Err(cause) => {
                let failed = Outcome::Failed(Failure { operation: "WriteValues", cause, written: 0 });
                return plans.iter().map(|plan| if plan.is_empty() { Outcome::Done } else { failed.clone() }).collect();
            }
        };

        destination.notes(plans).into_iter().for_each(|note| self.tell(note));
        let report = destination.write(plans, AfterFailure::Continue, &|_| {}).await;
        report.notes.into_iter().for_each(|note| self.tell(note));
        *change_ids = report.change_ids;
        report.outcomes
    }

    /// These are only warnings, because a caller who may not write can make a dry run.
    async fn warn_of_failures(&mut self, plans: &[&Plan]) {
        let failures = match Destination::connect(self.api).await {
            Ok(destination) => {
                destination.notes(plans).into_iter().for_each(|note| self.tell(note));
                destination.dry_run(plans).await
            }
            Err(cause) => Err(cause),
        };

        match failures {
            Ok(failures) => {
                for (plan, failure) in plans.iter().zip(failures) {
                    if let Some(failure) = failure {
                        warn(&format!("{}: it would fail: {failure}", plan.subject()));
                    }
                }
            }
            Err(cause) => warn(&format!("failed to try the writes: {cause}")),
        }
    }

    pub fn tell(&mut self, remark: Note) {
        if !self.told.contains(&remark) {
            note(&remark.to_string());
            self.told.insert(remark);
        }
    }
}

impl<T> Sent<T> {
    /// Returns why it was not written.
    pub fn problem(&self) -> Option<String> {
        match &self.outcome {
            Outcome::Done => None,
            Outcome::Failed(failure) => Some(failure.to_string()),
            Outcome::NotTried => Some("not tried, because a server did not respond. Run the command again".to_owned()),
        }
    }
}

/// Says why the value that `subject` names has no plan, with the remedies.
pub fn explain(subject: &str, obstacle: &Obstacle) -> String {
    match obstacle {
        Obstacle::Read(cause) => format!("{subject}: {cause}"),
        Obstacle::Conflict(conflict @ Conflict::Differs { difference: Difference::Leftover(_), .. }) => {
            format!("{subject} {conflict}. That may admit a reader: remove it here, or keep it with --overwrite")
        }
        Obstacle::Conflict(conflict @ Conflict::Differs { is_recorded: true, .. }) => {
            format!("{subject} {conflict}. --overwrite replaces it")
        }
        Obstacle::Conflict(conflict @ Conflict::Differs { is_recorded: false, .. }) => {
            format!(
                "{subject} {conflict}. --overwrite replaces it, or --state names the record of the import that wrote it"
            )
        }
        Obstacle::Conflict(conflict) => format!("{subject} {conflict}"),
    }
}
