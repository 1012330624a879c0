//! An edited copy of all values of a place as a source.

use super::draft::{self, Goal, Removed, Wanted};
use super::guards::Guards;
use super::import::kept_type;
use super::job::{Job, Row};
use super::names::Matching;
use super::options::{Existing, Options};
use super::renames::Renames;
use crate::place::{Contents, Entry, Place, ValueType};
use crate::plan::Plan;
use crate::{Error, Note};
use api::Condition;
use std::collections::BTreeMap;

/// The changes after which a path of parameters has exactly some values.
pub(crate) struct Replacement<'r> {
    place: &'r Place<'r>,
    current: &'r Contents,
    goal: Goal,
    options: Options,
}

/// The writes of a [`Replacement`].
pub(crate) struct Planned {
    /// One for each name that changes.
    pub rows: Vec<Row>,
    /// One for each row, in another order.
    pub plans: Vec<Plan>,
    pub notes: Vec<Note>,
}

impl<'r> Replacement<'r> {
    /// `values` are by their names within the place. A new parameter is a SecureString.
    pub fn new(place: &'r Place<'r>, current: &'r Contents, values: BTreeMap<String, String>) -> Self {
        let mut goal = Goal::default();
        for (name, entry) in current.entries.iter().filter(|(name, _)| !values.contains_key(*name)) {
            goal.removed.push(Removed { name: name.clone(), condition: Condition::Version(entry.version.clone()) });
        }
        for (name, value) in values {
            let previous = current.entries.get(&name);
            if previous.is_none_or(|previous| previous.value != value) {
                let value_type = previous.map_or(ValueType::SecureString, |previous| kept_type(previous, &value));
                let entry = Entry { value, value_type, ..Entry::default() };
                goal.wanted.push(Wanted { origin: format!("{name:?}"), name, entry });
            }
        }
        Self { place, current, goal, options: Options { existing: Existing::Overwrite, ..Options::default() } }
    }

    /// Returns why it cannot be stored, without a call.
    pub fn problems(&self) -> Vec<String> {
        self.job(&Guards::none(self.place)).problems
    }

    /// Plans the writes. Its notes name the guards that a renamed value loses.
    pub async fn plan(&self) -> Result<Planned, Error> {
        let Self { place, current, goal, options } = self;
        let job = self.job(&Renames { place, current, goal, options }.guards().await?);
        job.check()?;
        Ok(Planned { rows: job.rows, plans: job.plans, notes: job.notes })
    }

    fn job(&self, guards: &Guards) -> Job<'r> {
        draft::job(self.place, self.current, &self.goal, &self.options, guards, &Matching::default())
    }
}
