//! Plans the edits of several places as one atomic write. It reads only the values that are replaced or copied.

use super::copy::{Selection, Sides};
use super::draft::{self, Goal};
use super::edit::{Edit, Obstacle};
use super::guards::Guards;
use super::job::{Job, Row};
use super::names::Matching;
use super::options::{Existing, Options};
use super::seen::Present;
use crate::place::{Layout, Place, ValueType};
use crate::{Error, variable};
use std::collections::{BTreeMap, BTreeSet};

/// Planned edits.
pub struct Changes<'a> {
    /// It has a row for each edit, in their order.
    pub job: Job<'a>,
    /// The problems of the job that belong to no row.
    pub problems: Vec<String>,
    /// The indexes of the edits whose problem is that somebody else has changed a value.
    pub conflicts: BTreeSet<usize>,
}

/// Identifies a value in all places. Two paths of parameters can overlap.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Address {
    Parameter { full_name: String },
    Member { secret: String, name: String },
}

/// Collects the plans of all places.
struct Planner<'a, 'e> {
    edits: &'e [Edit<'a>],
    edited: BTreeSet<Address>,
    /// By the index of the edit.
    rows: BTreeMap<usize, Row>,
    changes: Changes<'a>,
}

/// Reads the places of the edits, and plans their writes. All places are on one server.
///
/// # Errors
/// [`Error::InvalidOptions`], [`Error::Read`], [`Error::Destination`]. An invalid edit is no error here, but the problem of its row.
pub async fn change<'a>(edits: &[Edit<'a>]) -> Result<Changes<'a>, Error> {
    let first = edits.first().ok_or(Error::InvalidOptions("there are no edits"))?;
    let mut edited = BTreeSet::new();
    let mut indexes_by_path: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, edit) in edits.iter().enumerate() {
        if edit.place.layout == Layout::Secrets || edit.source().is_some_and(|from| from.layout != edit.place.layout) {
            return Err(Error::InvalidOptions(
                "an edit is for a path of parameters or a JSON secret, not for a prefix",
            ));
        }
        if !edited.insert(Address::of(&edit.place, &edit.name)) {
            return Err(Error::InvalidOptions("a name has several edits"));
        }
        indexes_by_path.entry(&edit.place.path).or_default().push(index);
    }

    let changes = Changes { job: Job::new(Vec::new(), Vec::new()), problems: Vec::new(), conflicts: BTreeSet::new() };
    let mut planner = Planner { edits, edited, rows: BTreeMap::new(), changes };
    for indexes in indexes_by_path.values() {
        planner.add_place(indexes).await?;
    }

    let Changes { mut job, problems, conflicts } = planner.changes;
    job.rows = planner.rows.into_values().collect();
    job.problems = problems;
    // One version of a secret is atomic by itself, and a secret with replicas takes only single calls.
    job.is_one_write = first.place.layout != Layout::Members || job.plans.len() > 1;
    job.connect(first.place.api).await?;

    let problems = job.problems.clone();
    for (edit, row) in edits.iter().zip(&job.rows) {
        job.problems.extend(row.problem.iter().map(|problem| format!("{}: {problem}", edit.resource_name())));
    }
    Ok(Changes { job, problems, conflicts })
}

impl Address {
    fn of(place: &Place<'_>, name: &str) -> Self {
        match place.layout {
            Layout::Members => Self::Member { secret: place.path.clone(), name: name.to_owned() },
            Layout::Parameters | Layout::Secrets => Self::Parameter { full_name: place.full_name(name) },
        }
    }
}

impl<'a> Planner<'a, '_> {
    /// Plans the edits with these indexes, which are all those of one place.
    async fn add_place(&mut self, indexes: &[usize]) -> Result<(), Error> {
        let all_edits = self.edits;
        let edits: Vec<&Edit<'a>> = indexes.iter().map(|&index| &all_edits[index]).collect();
        let place = &edits[0].place;
        let from = edits.iter().find_map(|edit| edit.source());
        if from.is_some_and(|from| edits.iter().filter_map(|edit| edit.source()).any(|other| other.path != from.path)) {
            return Err(Error::InvalidOptions("all copies into one path must have one source"));
        }

        let present = Present::read(place, names_of(&edits, |edit| !edit.is_deletion())).await?;
        let source = match from {
            Some(from) => Some(Present::read(from, names_of(&edits, |edit| edit.source().is_some())).await?),
            None => None,
        };

        let clashes = clashes_after(&edits, &present);
        let mut goal = Goal::default();
        for (&index, edit) in indexes.iter().zip(&edits) {
            let added = edit
                .check_seen(&present, source.as_ref())
                .and_then(|()| self.check_among_others(edit, &clashes))
                .and_then(|()| edit.add_to(&mut goal, &present, source.as_ref()));
            if let Err(obstacle) = added {
                self.reject(index, &present, obstacle);
            }
        }

        let options = Options { existing: Existing::Overwrite, ..Options::default() };
        let matching = Matching::default();
        let guards = match from.zip(source.as_ref()) {
            Some((from, source)) => {
                let sides = Sides { from, source: &source.contents, to: place, current: &present.contents };
                sides.guards(&matching, &Selection::default(), &options).await?
            }
            None => Guards::none(place),
        };
        let job = draft::job(place, &present.contents, &goal, &options, &guards, &matching);
        self.take(job, indexes).await
    }

    fn check_among_others(&self, edit: &Edit<'_>, clashes: &BTreeMap<&str, String>) -> Result<(), Obstacle> {
        if let Some(from) = edit.source().filter(|from| self.edited.contains(&Address::of(from, &edit.name))) {
            let problem = format!("{} is also edited in its source, {}. Save that first", edit.name, from.path);
            return Err(Obstacle::Invalid(problem));
        }
        clashes.get(edit.name.as_str()).map_or(Ok(()), |clash| Err(Obstacle::Invalid(clash.clone())))
    }

    fn reject(&mut self, index: usize, present: &Present, obstacle: Obstacle) {
        let problem = match obstacle {
            Obstacle::Conflict(name) => {
                self.changes.conflicts.insert(index);
                format!("somebody else has changed {name} since you saw it")
            }
            Obstacle::Invalid(problem) => problem,
        };

        let edit = &self.edits[index];
        let entry = present.contents.entries.get(&edit.name);
        let value_type = entry.map_or(ValueType::String, |entry| entry.value_type);
        let row = Row {
            name: edit.name.clone(),
            action: edit.intent(present),
            value_type,
            tier: None,
            problem: Some(problem),
        };
        self.rows.insert(index, row);
    }

    /// Takes over the job of one place.
    async fn take(&mut self, mut job: Job<'a>, indexes: &[usize]) -> Result<(), Error> {
        for &index in indexes {
            if let Ok(position) = job.rows.binary_search_by(|row| row.name.cmp(&self.edits[index].name)) {
                self.rows.insert(index, job.rows[position].clone());
            }
        }
        // A place has problems of its own only if no row has one.
        if job.rows.iter().all(|row| row.problem.is_none()) {
            self.changes.problems.append(&mut job.problems);
        }

        let merged = &mut self.changes.job;
        merged.fingerprint.append(&mut job.fingerprint);
        for note in std::mem::take(&mut job.notes) {
            if !merged.notes.contains(&note) {
                merged.notes.push(note);
            }
        }
        merged.plans.extend(job.into_plans(self.edits[indexes[0]].place.api).await?);
        Ok(())
    }
}

fn names_of(edits: &[&Edit<'_>], is_selected: fn(&Edit<'_>) -> bool) -> BTreeSet<String> {
    edits.iter().filter(|edit| is_selected(edit)).map(|edit| edit.name.clone()).collect()
}

/// Describes the clash of each new name that would have the same variable as another name of the place.
fn clashes_after<'p>(edits: &[&'p Edit<'_>], present: &'p Present) -> BTreeMap<&'p str, String> {
    let mut names = present.names();
    for &edit in edits {
        if edit.is_deletion() {
            names.remove(edit.name.as_str());
        } else {
            names.insert(&edit.name);
        }
    }

    // Letters outside ASCII all become underscores, so such names can have one variable and nothing else in common.
    let mut clashes = variable::clashes(names.into_iter().filter(|name| name.is_ascii()));
    clashes.retain(|name, _| !present.has(name));
    clashes
}
