//! Decides on each name of an update, validates what is to be stored, and has the planner plan it.

use super::guards::{Guards, content_of, resource_of};
use super::job::{Action, Job, Row};
use super::names::Matching;
use super::options::{Existing, Options};
use super::unchanged::Unchanged;
use super::{check, fingerprint};
use crate::limits::REPORTED_MAX;
use crate::note::Fate;
use crate::place::{Contents, Entry, Layout, Place, ValueType, Write, members};
use crate::plan::{Conflict, Differences, Mode, Plan, is_same_key, plan};
use crate::resource::{History, Resource, Version, customer_key};
use crate::{Note, Records};
use api::Condition;
use std::collections::{BTreeMap, BTreeSet};

const REMEDIES: &str = "--overwrite replaces it, and --skip-existing keeps it";

/// What becomes of the destination. All other names stay.
#[derive(Default)]
pub(super) struct Goal {
    pub wanted: Vec<Wanted>,
    pub removed: Vec<Removed>,
}

/// A value that the destination has, and should lose.
pub(super) struct Removed {
    pub name: String,
    /// What its deletion expects. A member needs none, because its secret has one.
    pub condition: Condition,
}

/// A value that the destination should have.
pub(super) struct Wanted {
    pub name: String,
    pub entry: Entry,
    /// Names its source in problems, such as a file and a line.
    pub origin: String,
}

/// A job while it is planned.
struct Draft<'a, 'd> {
    place: &'d Place<'a>,
    current: &'d Contents,
    options: &'d Options,
    guards: &'d Guards,
    matching: &'d Matching,
    job: Job<'a>,
}

/// Plans the update of a place that has the contents `current`. The job has to be connected before it can run.
pub(super) fn job<'a>(
    place: &Place<'a>,
    current: &Contents,
    goal: &Goal,
    options: &Options,
    guards: &Guards,
    matching: &Matching,
) -> Job<'a> {
    let notes = [guards.notes.as_slice(), &matching.notes].concat();
    let job = Job::new(notes, fingerprint::of(goal, current));
    let mut draft = Draft { place, current, options, guards, matching, job };
    for value in &goal.wanted {
        draft.add_row(value);
    }
    for value in &goal.removed {
        draft.add_removal(value);
    }
    if place.layout == Layout::Members && draft.job.problems.is_empty() {
        draft.add_members(goal);
    }

    let mut job = draft.job;
    job.rows.sort_by(|one, other| one.name.cmp(&other.name));
    job.unchanged = Unchanged::of(place, current, &job.rows);
    job.notes = merged(std::mem::take(&mut job.notes));
    count_unseen(&mut job.notes, place);
    job
}

impl Draft<'_, '_> {
    fn add_row(&mut self, Wanted { name, entry, origin }: &Wanted) {
        let write = Write { name, new: entry, previous: self.current.entries.get(name) };
        let mut action = self.decide(&write);
        let mut problem = matches!(action, Action::Create | Action::Update).then(|| self.problem(&write)).flatten();

        // A value that is unchanged can still lack a guard.
        let is_planned = matches!(action, Action::Create | Action::Update | Action::Unchanged);
        if is_planned && problem.is_none() && self.place.layout != Layout::Members {
            match self.add_plan(&write, action) {
                Ok(planned) => action = planned,
                Err(conflict) => {
                    action = if action == Action::Unchanged { Action::Update } else { action };
                    problem = Some(explain(name, &conflict));
                }
            }
        }

        self.job.problems.extend(problem.iter().map(|problem| format!("{origin}: {problem}")));
        self.job.rows.push(Row { name: name.clone(), action, value_type: entry.value_type, tier: entry.tier, problem });
    }

    fn add_removal(&mut self, Removed { name, condition }: &Removed) {
        if self.place.layout != Layout::Members {
            self.job.plans.push(Plan::deletion(
                self.place.kind(),
                &self.place.full_name(name),
                Some(condition.clone()),
            ));
            self.job.is_one_write = true;
        }

        let entry = self.current.entries.get(name);
        let value_type = entry.map(|entry| entry.value_type).unwrap_or_default();
        let tier = entry.and_then(|entry| entry.tier);
        self.job.rows.push(Row { name: name.clone(), action: Action::Delete, value_type, tier, problem: None });
    }

    /// All members change in one version of the secret, whose name is the place's own. The rows are still in the order of `wanted`.
    fn add_members(&mut self, Goal { wanted, removed }: &Goal) {
        let is_written = |(_, row): &(&Wanted, &Row)| matches!(row.action, Action::Create | Action::Update);
        let written = wanted.iter().zip(&self.job.rows).filter(is_written);
        let members: Vec<Write<'_>> =
            written.map(|(member, _)| Write { name: &member.name, new: &member.entry, previous: None }).collect();
        let previous = self.current.secret.as_ref();
        if members.is_empty() && previous.is_none() {
            return;
        }

        let removed: BTreeSet<&str> = removed.iter().map(|member| member.name.as_str()).collect();
        let is_unchanged = members.is_empty() && removed.is_empty();
        let merged = members::without(&members::merge(previous, &members), &removed);
        let write = Write { name: "", new: &merged, previous };
        self.job.problems.extend(check::secret(self.place, &write));
        match self.add_plan(&write, if is_unchanged { Action::Unchanged } else { Action::Update }) {
            // Only the guards differ, and they are those of every member.
            Ok(action) if is_unchanged => {
                let unchanged = self.job.rows.iter_mut().filter(|row| row.action == Action::Unchanged);
                unchanged.for_each(|row| row.action = action);
            }
            Ok(_) => {}
            Err(conflict) => self.job.problems.push(explain(&self.place.path, &conflict)),
        }

        if previous.is_none() && !self.guards.copies.contains_key("") {
            let without_value = Resource::new(self.place.kind(), &self.place.path, History::NotCarried);
            let planned = self.plan(&write, Some(&without_value)).ok();
            self.job.if_exists = planned.filter(|plan| plan.writes.len() == 1);
        }
    }

    /// Plans one parameter or secret whose value calls for `action`. Returns the action with its guards.
    fn add_plan(&mut self, write: &Write<'_>, action: Action) -> Result<Action, Conflict> {
        let listed = write.previous.or(self.current.without_value.get(write.name));
        let listed = listed.map(|entry| resource_of(self.place, write.name, entry));
        let present = self.guards.copies.get(write.name).or(listed.as_ref());
        let mut plan = match self.plan(write, present) {
            Err(Conflict::Differs { .. }) if action == Action::Unchanged && self.options.existing == Existing::Skip => {
                return Ok(Action::Skip);
            }
            plan => plan?,
        };

        for mut note in std::mem::take(&mut plan.notes) {
            if let (Note::Guard { subject, .. }, Some(source)) = (&mut note, self.guards.sources.get(write.name)) {
                *subject = format!("{} {} to {}", source.kind.name(), source.name, plan.name);
            }
            self.job.notes.push(note);
        }
        if let Some(present) = present.filter(|_| self.options.existing == Existing::Overwrite) {
            self.note_ignored_options(write, present, &plan);
        }
        if plan.is_empty() {
            return Ok(action);
        }
        self.job.plans.push(plan);
        Ok(if action == Action::Unchanged { Action::Update } else { action })
    }

    /// `--type` and `--key` are for new names. Whoever overwrites with them expects that the value ends up so.
    fn note_ignored_options(&mut self, write: &Write<'_>, present: &Resource, plan: &Plan) {
        let mut note = |option| self.job.notes.push(Note::OptionIgnored { option, names: vec![plan.name.clone()] });
        if self.options.new_type.is_some_and(|new_type| new_type != write.new.value_type) {
            note("type");
        }

        let Some(key) = &self.options.key else { return };
        let is_encrypted = |entry: &Entry| entry.value_type == ValueType::SecureString;
        let gets_first_key = is_encrypted(write.new) && write.previous.is_some_and(|previous| !is_encrypted(previous));
        let is_plain = self.place.layout == Layout::Parameters && !is_encrypted(write.new);
        let keeps_other_key = match present.key.seen() {
            Some(Some(own)) => own != key && !is_same_key(own, key),
            Some(None) => is_plain || customer_key(Some(key.clone())).is_some(),
            None => !plan.is_empty(),
        };
        if keeps_other_key && !gets_first_key {
            note("key");
        }
    }

    fn plan(&self, write: &Write<'_>, present: Option<&Resource>) -> Result<Plan, Conflict> {
        let mut wanted = Resource::new(self.place.kind(), &self.place.full_name(write.name), History::NotCarried);
        wanted.versions.push(Version { content: Some(content_of(write.new)), ..Version::default() });
        wanted.description.clone_from(&write.new.description);
        if let Some(source) = self.guards.sources.get(write.name) {
            wanted = wanted.with_guards_of(source);
        }

        let overwrites = self.options.existing == Existing::Overwrite;
        let differences = if overwrites { Differences::Overwrite } else { Differences::Reject };
        let mode = Mode { differences, key: self.options.key.clone(), home: self.guards.home.clone() };
        plan(&wanted, present, &Records::new(), &mode)
    }

    fn decide(&self, write: &Write<'_>) -> Action {
        match write.previous {
            None if write.new.value.is_empty() && self.place.layout != Layout::Members => Action::Empty,
            None => Action::Create,
            Some(previous) if content_of(write.new).is_stored_as(Some(&content_of(previous))) => Action::Unchanged,
            Some(_) if self.options.existing == Existing::Skip => Action::Skip,
            Some(_) => Action::Update,
        }
    }

    fn problem(&self, write: &Write<'_>) -> Option<String> {
        let (place, name) = (self.place, write.name);
        if let Some(problem) = self.matching.problems.get(name) {
            return Some(problem.clone());
        }
        if self.current.deleted.contains(name) {
            return Some(format!("{}{name} is scheduled for deletion. Restore it first", place.path));
        }
        // Leaving it out would keep a value that the file clears.
        if place.layout != Layout::Members && write.new.value.is_empty() {
            return Some(format!("{name} exists, and cannot become empty. Delete it first"));
        }
        if write.previous.is_some() && self.options.existing != Existing::Overwrite {
            return Some(format!("{name} differs in {}. {REMEDIES}", place.path));
        }

        match place.layout {
            Layout::Parameters => check::parameter(place, write),
            Layout::Secrets => check::secret(place, write),
            Layout::Members => None,
        }
    }
}

fn explain(name: &str, conflict: &Conflict) -> String {
    match conflict {
        Conflict::Differs { .. } => format!("{name} {conflict}. --overwrite replaces it"),
        _ => format!("{name} {conflict}"),
    }
}

/// Makes one note of those that say the same about several values.
fn merged(notes: Vec<Note>) -> Vec<Note> {
    let (listing, mut others): (Vec<Note>, Vec<Note>) =
        notes.into_iter().partition(|note| matches!(note, Note::KeyPolicy { .. } | Note::OptionIgnored { .. }));
    let mut merged: Vec<Note> = Vec::new();
    for note in listing {
        if !merged.iter_mut().any(|earlier| earlier.absorb(&note)) {
            merged.push(note);
        }
    }
    others.append(&mut merged);
    others
}

/// A caller who may not read a guard of one value often may not for any. Many such notes become one with their number.
fn count_unseen(notes: &mut Vec<Note>, place: &Place<'_>) {
    let mut counts = BTreeMap::new();
    for note in notes.iter() {
        if let Note::Guard { guard, fate: Fate::Unseen, .. } = note {
            *counts.entry(guard.clone()).or_insert(0) += 1;
        }
    }

    for (unseen, count) in counts.into_iter().filter(|(_, count)| *count > REPORTED_MAX) {
        notes.retain(|note| !matches!(note, Note::Guard { guard, fate: Fate::Unseen, .. } if *guard == unseen));
        notes.push(Note::Guard {
            subject: format!("{count} {}s", place.kind().name()),
            guard: unseen,
            fate: Fate::Unseen,
        });
    }
}
