//! The planned writes to a folder between their preview and their commit. Each is conditional on the version that was read.

use super::Error;
use super::listing::{self, Listing};
use crate::execute::Destination;
use crate::place::Place;
use crate::plan::{Plan, item_json};
use crate::record::sha256_hex;
use crate::update::Action;
use crate::{Kind, Note};
use api::{CallError, Condition};
use proto::values::WRITES_MAX;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// One atomic write. It contains values, so it has no Debug.
pub struct Proposal {
    /// At most one for each parameter.
    pub steps: Vec<Step>,
    /// What the user should know before the commit, such as a guard that a value loses.
    pub notes: Vec<Note>,
    /// The folder from which the steps were derived.
    pub(super) listing: Listing,
    /// True if a new parameter is a conflict, because the folder is meant to end up empty.
    covers_folder: bool,
}

/// The write to one parameter.
pub struct Step {
    /// The full name.
    pub name: String,
    /// A creation, an update or a deletion.
    pub action: Action,
    /// The earlier version that has the value, in a rollback.
    pub restored_version: Option<u64>,
    /// It has one write.
    pub(super) plan: Plan,
}

/// The result of a commit.
pub struct Committed {
    /// The new version for each step. `None` for a deletion.
    pub versions: Vec<Option<u64>>,
    /// `None` if no version was stored, or the node has returned no id.
    pub change_id: Option<String>,
}

impl Step {
    /// Deletes a parameter with all of its versions, if this is its current one.
    pub(super) fn deletion(name: &str, version: u64) -> Self {
        let plan = Plan::deletion(Kind::Parameter, name, Some(Condition::Version(version.to_string())));
        Self { name: name.to_owned(), action: Action::Delete, restored_version: None, plan }
    }
}

impl Proposal {
    pub(super) fn new(listing: Listing) -> Self {
        Self { steps: Vec::new(), notes: Vec::new(), listing, covers_folder: false }
    }

    /// Proposes to delete all parameters below the path. It needs no permission to read them.
    ///
    /// # Errors
    /// If the folder is empty, or cannot be listed.
    pub async fn deletion(place: &Place<'_>) -> Result<Self, Error> {
        let listing = listing::list(place).await?;
        if listing.is_empty() {
            return Err(Error::Empty);
        }
        let steps = listing.iter().map(|(name, stamp)| Step::deletion(name, stamp.number)).collect();
        Ok(Self { steps, covers_folder: true, ..Self::new(listing) })
    }

    /// The version that a step replaces or deletes. `None` for a new parameter.
    pub fn current_version(&self, step: &Step) -> Option<u64> {
        self.listing.get(&step.name).map(|stamp| stamp.number)
    }

    /// Equal for two proposals with the same writes to the same versions. It is a digest of values, so it is only for those who may read them.
    pub fn fingerprint(&self) -> String {
        let describe = |step: &Step| {
            let written_at_ms = self.listing.get(&step.name).map(|stamp| stamp.written_at_ms);
            json!([item_json(step.plan.writes[0].item()), written_at_ms])
        };
        sha256_hex(&self.steps.iter().map(describe).collect::<Value>().to_string())
    }

    /// Has the server try all writes, and changes nothing. Returns the error of each step that would fail.
    ///
    /// # Errors
    /// If the call fails as a whole.
    pub async fn dry_run(&self, place: &Place<'_>) -> Result<Vec<(&Step, CallError)>, Error> {
        let tried = Destination::atomic(place.api).try_once(&self.plans()?).await;
        let failures = tried.map_err(|cause| Error::Rejected { failures: vec![cause.to_string()], cause })?;
        Ok(self.steps.iter().zip(failures).filter_map(|(step, failure)| Some((step, failure?.cause))).collect())
    }

    /// As [`Self::dry_run`].
    ///
    /// # Errors
    /// With every write that would fail.
    pub async fn check(&self, place: &Place<'_>) -> Result<(), Error> {
        let failed = self.dry_run(place).await?;
        if failed.is_empty() {
            return Ok(());
        }

        // The creation of a parameter has no condition, because it fails by itself.
        let is_conflict = |cause: &CallError| cause.is("PreconditionFailed") || cause.is("ParameterAlreadyExists");
        let Some((_, cause)) = failed.iter().find(|(_, cause)| !is_conflict(cause)) else {
            return Err(Error::Conflict(failed.iter().map(|(step, _)| step.name.clone()).collect()));
        };
        let failures = failed.iter().map(|(step, cause)| format!("{}: {cause}", step.name)).collect();
        Err(Error::Rejected { failures, cause: cause.clone() })
    }

    /// Makes all writes or none.
    ///
    /// # Errors
    /// A conflict is not retried: that would overwrite a change that the user has not seen.
    pub async fn commit(&self, place: &Place<'_>) -> Result<Committed, Error> {
        let plans = self.plans()?;
        self.check_still_current(place).await?;
        let response = Destination::atomic(place.api).write_once(&plans).await?;
        let versions = response.results.iter().map(|result| result.version.map(i64::cast_unsigned)).collect();
        Ok(Committed { versions, change_id: response.change_id })
    }

    fn plans(&self) -> Result<Vec<&Plan>, Error> {
        if self.steps.len() > WRITES_MAX {
            return Err(Error::TooManyWrites(self.steps.len()));
        }
        Ok(self.steps.iter().map(|step| &step.plan).collect())
    }

    /// Finds what the conditions cannot: a parameter that was created again with the same version number, and a new name. A preview
    /// can stay open for long. After this check, only a write in the moment before the commit goes unnoticed.
    async fn check_still_current(&self, place: &Place<'_>) -> Result<(), Error> {
        let current = listing::list(place).await?;
        let mut names: BTreeSet<&String> = self.steps.iter().map(|step| &step.name).collect();
        if self.covers_folder {
            names.extend(current.keys());
        }

        names.retain(|name| current.get(*name) != self.listing.get(*name));
        if names.is_empty() { Ok(()) } else { Err(Error::Conflict(names.into_iter().cloned().collect())) }
    }
}
