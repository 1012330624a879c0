//! The planned update of a place: what happens to each name, and the writes.

use super::unchanged::Unchanged;
use crate::execute::{AfterFailure, Destination, Outcome};
use crate::plan::{Delivery, Plan};
use crate::resource::{Tier, ValueType};
use crate::{Error, Note, Progress};
use api::{Api, CallError};
use serde::Serialize;
use std::collections::BTreeMap;

/// A planned update. Each write is conditional on the version that was read.
pub struct Job<'a> {
    /// One for each name. Those of an import or a copy are sorted by name.
    pub rows: Vec<Row>,
    /// What the user should know before it runs, such as guards that are not carried.
    pub notes: Vec<Note>,
    /// Equal for two jobs that were planned from the same values. It is their digest, so it is only for those who may read them.
    pub fingerprint: Vec<u8>,
    /// Those of the rows and of the place as a whole, each after its origin, in the order of the source.
    pub(super) problems: Vec<String>,
    /// `None` if there is nothing to write.
    pub(super) destination: Option<Destination<'a>>,
    /// Each has a write.
    pub(super) plans: Vec<Plan>,
    /// Replaces the creation of a JSON secret that exists without a value. Only another permission would show that in advance.
    pub(super) if_exists: Option<Plan>,
    /// True if it must not fall back to batches or single calls.
    pub(super) is_one_write: bool,
    /// Read again after the writes.
    pub(super) unchanged: Option<Unchanged<'a>>,
}

/// The result of a job that has run.
#[derive(Debug, Default)]
#[must_use = "a colleague may have overtaken it"]
pub struct Stored {
    /// The notes that have arisen during the run.
    pub notes: Vec<Note>,
    /// The id of the atomic write that has changed a value, by its full name. Only writes with versions of parameters have one.
    pub change_ids: BTreeMap<String, String>,
    /// The full names of the unchanged values that somebody else has changed meanwhile.
    pub overtaken: Vec<String>,
}

impl Stored {
    /// Checks that all values of the job were as planned after its writes.
    ///
    /// # Errors
    /// [`Error::Overtaken`]
    pub fn check(&self) -> Result<(), Error> {
        if self.overtaken.is_empty() {
            return Ok(());
        }
        Err(Error::Overtaken { names: self.overtaken.clone(), change_ids: self.distinct_change_ids() })
    }

    /// Each id once. There are several if the job went in batches.
    pub fn distinct_change_ids(&self) -> Vec<String> {
        let mut ids: Vec<String> = Vec::new();
        for id in self.change_ids.values() {
            if !ids.contains(id) {
                ids.push(id.clone());
            }
        }
        ids
    }
}

/// What happens to one name. It has no value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// The name within the place.
    pub name: String,
    /// What the job does, if no row has a problem.
    pub action: Action,
    /// The type that is stored.
    pub value_type: ValueType,
    /// That of its source, if it has one.
    pub tier: Option<Tier>,
    /// Why it cannot be stored.
    pub problem: Option<String>,
}

/// What a job does with a name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    /// It does not exist.
    Create,
    /// It differs.
    Update,
    /// It is equal.
    Unchanged,
    /// It differs, and [`super::Existing::Skip`] keeps it.
    Skip,
    /// Left out, because only a member can be empty.
    Empty,
    /// It exists, and is removed.
    Delete,
}

impl Action {
    /// As in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Update => "update",
            Self::Unchanged => "unchanged",
            Self::Skip => "skip",
            Self::Empty => "empty",
            Self::Delete => "delete",
        }
    }
}

/// A value that the server would not store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rejection {
    /// The name of the parameter or secret.
    pub full_name: String,
    /// Such as a denial or a quota.
    pub cause: CallError,
}

impl<'a> Job<'a> {
    /// Creates a job without rows and writes.
    pub(super) fn new(notes: Vec<Note>, fingerprint: Vec<u8>) -> Self {
        Self {
            rows: Vec::new(),
            notes,
            fingerprint,
            problems: Vec::new(),
            destination: None,
            plans: Vec::new(),
            if_exists: None,
            is_one_write: false,
            unchanged: None,
        }
    }

    /// Finds out how the server takes its writes, once they are all planned.
    pub(super) async fn connect(&mut self, api: &'a dyn Api) -> Result<(), Error> {
        if self.plans.is_empty() {
            return Ok(());
        }

        let destination = Destination::connect(api).await.map_err(Error::Destination)?;
        let plans: Vec<&Plan> = self.plans.iter().collect();
        for plan in plans.iter().filter(|plan| plan.delivery == Delivery::Atomic && !destination.has_batches()) {
            let cause =
                "would be readable until its resource policy follows, because the destination has no atomic writes";
            self.problems.push(format!("{} {cause}", plan.name));
        }
        if self.is_one_write {
            self.problems.extend(destination.obstacle_to_one_write(&plans));
        } else {
            self.notes.extend(destination.notes(&plans));
        }
        self.destination = Some(destination);
        Ok(())
    }

    /// Returns its plans for another job to take. A dry run decides between the creation of a JSON secret and its replacement.
    pub(super) async fn into_plans(self, api: &dyn Api) -> Result<Vec<Plan>, Error> {
        let Some(replacement) = self.if_exists.filter(|_| !self.plans.is_empty()) else { return Ok(self.plans) };
        let destination = Destination::connect(api).await.map_err(Error::Destination)?;
        let failures = destination.dry_run(&[&self.plans[0]]).await.map_err(Error::Destination)?;
        let exists = failures.iter().flatten().any(|failure| failure.cause.is("ResourceExists"));
        Ok(if exists { vec![replacement] } else { self.plans })
    }

    /// How many parameters or secrets it writes.
    pub fn values(&self) -> usize {
        self.plans.len()
    }

    /// Checks that it can run, without a call.
    ///
    /// # Errors
    /// [`Error::Problems`]
    pub fn check(&self) -> Result<(), Error> {
        if self.problems.is_empty() { Ok(()) } else { Err(Error::Problems(self.problems.clone())) }
    }

    /// Returns the values that the server would reject. A server without WriteValues finds none.
    ///
    /// # Errors
    /// [`Error::Problems`], [`Error::Destination`]
    pub async fn dry_run(&self) -> Result<Vec<Rejection>, Error> {
        self.check()?;
        let Some(destination) = &self.destination else { return Ok(Vec::new()) };
        let plans: Vec<&Plan> = self.plans.iter().collect();
        let tried =
            if self.is_one_write { destination.try_once(&plans).await } else { destination.dry_run(&plans).await };
        let mut failures = tried.map_err(Error::Destination)?;
        if let Some(plan) = self.replacement(failures[0].as_ref().map(|failure| &failure.cause)) {
            failures = destination.dry_run(&[plan]).await.map_err(Error::Destination)?;
        }

        let failed = plans.into_iter().zip(failures).filter_map(|(plan, failure)| Some((plan, failure?)));
        Ok(failed.map(|(plan, failure)| Rejection { full_name: plan.name.clone(), cause: failure.cause }).collect())
    }

    /// Makes the writes, all or none unless a note says otherwise. `progress` counts the values that are stored.
    ///
    /// # Errors
    /// [`Error::Problems`], [`Error::Write`]. A job that has to be one write has [`Error::Rejected`] and
    /// [`Error::Unconfirmed`] instead of the last.
    pub async fn run(&self, progress: Progress<'_>) -> Result<Stored, Error> {
        self.check()?;
        let Some(destination) = &self.destination else { return Ok(Stored::default()) };
        let mut stored = self.write(destination, progress).await?;

        let Some(unchanged) = &self.unchanged else { return Ok(stored) };
        match unchanged.overtaken().await {
            Ok(names) => stored.overtaken = names,
            Err(cause) => stored.notes.push(Note::Unverified(cause.to_string())),
        }
        Ok(stored)
    }

    async fn write(&self, destination: &Destination<'_>, progress: Progress<'_>) -> Result<Stored, Error> {
        let plans: Vec<&Plan> = self.plans.iter().collect();
        if self.is_one_write {
            let change_id = destination.write_once(&plans).await?.change_id;
            progress(plans.len());
            let versioned = plans.iter().filter(|plan| plan.versions() > 0);
            let change_ids = versioned.filter_map(|plan| Some((plan.name.clone(), change_id.clone()?))).collect();
            return Ok(Stored { change_ids, ..Stored::default() });
        }

        let mut report = destination.write(&plans, AfterFailure::Stop, progress).await;
        if let Outcome::Failed(failure) = &report.outcomes[0]
            && let Some(plan) = self.replacement(Some(&failure.cause))
        {
            report = destination.write(&[plan], AfterFailure::Stop, progress).await;
        }

        let mut failures = Vec::new();
        let mut first_cause = None;
        for (plan, outcome) in plans.iter().zip(&report.outcomes) {
            if let Outcome::Failed(failure) = outcome {
                failures.push(format!("failed to store {}: {failure}", plan.name));
                first_cause.get_or_insert(&failure.cause);
            }
        }
        let result = Stored { notes: report.notes, change_ids: report.change_ids, overtaken: Vec::new() };
        let Some(cause) = first_cause.cloned() else { return Ok(result) };
        let stored = report.outcomes.iter().filter(|outcome| **outcome == Outcome::Done).count();
        Err(Error::Write { failures, cause, stored, total: plans.len(), change_ids: result.distinct_change_ids() })
    }

    fn replacement(&self, cause: Option<&CallError>) -> Option<&Plan> {
        self.if_exists.as_ref().filter(|_| cause.is_some_and(|cause| cause.is("ResourceExists")))
    }
}
