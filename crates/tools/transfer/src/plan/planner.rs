//! Plans the writes to one copy, in their order: guards, then versions and labels, then the removals of guards. So no value is ever
//! stored without a guard that it is to have, wherever single calls stop.

use super::conflict::{Conflict, Difference};
use super::leftover::Leftover;
use super::mode::{Differences, Mode};
use super::write::{Delivery, Plan, Write};
use super::{key, parameter, policy, secret, tags};
use crate::note::{Fate, GuardName};
use crate::record::{self, Record, Records};
use crate::resource::{Guard, History, Resource, Version};
use crate::{Kind, Note};

/// The state of the decisions on one copy.
pub(super) struct Planner<'a> {
    pub mode: &'a Mode,
    /// That of the source.
    pub history: History,
    /// The copy, if it exists.
    pub present: Option<&'a Resource>,
    /// What the last import has left in the copy.
    pub record: Option<&'a Record>,
    /// What this one leaves there.
    pub next: Record,
    /// The guards that only the copy has.
    pub leftovers: Vec<Leftover>,
    pub plan: Plan,
}

/// What the source has, apart from its guards.
pub(super) struct Wanted<'a> {
    pub history: History,
    pub versions: &'a [Version],
    pub description: Option<&'a str>,
    pub parameter_policies: Option<&'a str>,
}

/// The decisions on the guards.
pub(super) struct Guards {
    pub key: key::Choice,
    pub tags: tags::Changes,
    pub policy: policy::Changes,
}

/// Returns the writes after which `present`, or a new copy, matches `wanted`.
///
/// A source of [`History::NotCarried`] always replaces the current value. Its caller has compared the two.
///
/// # Errors
/// The first [`Conflict`].
pub fn plan(wanted: &Resource, present: Option<&Resource>, records: &Records, mode: &Mode) -> Result<Plan, Conflict> {
    let Resource {
        kind,
        name,
        arn,
        history,
        versions,
        description,
        parameter_policies,
        key,
        earlier_keys,
        tags,
        reserved_tags,
        policies,
        // No source that is scheduled for deletion is listed.
        is_deleted: _,
        // A replica has the guards of its own Region, so none is lost with it.
        is_replicated: _,
    } = wanted;

    let record_key = record::key(wanted);
    let record = records.get(&record_key);
    let mut planner = Planner {
        mode,
        history: *history,
        present,
        record,
        next: Record::default(),
        leftovers: Vec::new(),
        plan: Plan::new(*kind, name),
    };
    if matches!(history, History::Vault { .. }) && versions.is_empty() {
        return super::vault::check_deleted(&planner, *history).map(|()| planner.plan);
    }
    planner.check_exists(*history)?;

    let guards = Guards {
        key: key::choose(&mut planner, key, *history)?,
        tags: tags::compare(&mut planner, tags)?,
        policy: policy::compare(&mut planner, policies, arn.as_deref())?,
    };
    for key in reserved_tags {
        planner.note(GuardName::Tag(Some(key.clone())), Fate::NotCarried);
    }

    let description = description.as_deref();
    let wanted = Wanted { history: *history, versions, description, parameter_policies: parameter_policies.as_deref() };
    let shared_key = guards.key.shared.clone();
    planner.plan.tags = guards.tags.set.len();
    planner.plan.writes = match kind {
        Kind::Parameter => parameter::writes(&mut planner, &wanted, guards)?,
        Kind::Secret => secret::writes(&mut planner, &wanted, guards)?,
    };
    planner.check_leftovers()?;

    let Planner { next, mut plan, .. } = planner;
    if let Some(key) = shared_key.filter(|_| plan.versions() > 0) {
        plan.notes.push(Note::KeyPolicy { key, names: vec![name.clone()] });
    }
    if plan.versions() > 0 {
        earlier_keys.iter().for_each(|key| plan.note(GuardName::Key(Some(key.clone())), Fate::NotCarried));
    }
    if present.is_some_and(|present| present.is_replicated) {
        plan.delivery = Delivery::SingleCalls;
    }
    plan.record = (*history != History::NotCarried).then_some((record_key, next));
    Ok(plan)
}

impl<'a> Planner<'a> {
    pub fn overwrites(&self) -> bool {
        self.mode.differences != Differences::Reject
    }

    pub fn reverts(&self) -> bool {
        self.mode.differences == Differences::Revert
    }

    /// The versions of the copy.
    pub fn versions(&self) -> &'a [Version] {
        self.present.map_or(&[], |present| &present.versions)
    }

    /// Checks that a write may replace a guard of the copy, which differs from the source's. Both arguments are digests, or `None`
    /// if the guard is absent.
    pub fn check_guard(&self, present: Option<&str>, recorded: Option<&str>, part: Difference) -> Result<(), Conflict> {
        let is_own = match self.record {
            Some(_) => present == recorded,
            // Somebody may have removed the guard from a copy. A secret without a value is not a copy yet.
            None => present.is_none() && self.versions().is_empty(),
        };
        if is_own { Ok(()) } else { self.check_overwrites(part) }
    }

    /// Checks that a write may move a label from the copy's version `holder`, and records where it goes.
    pub fn check_label(&mut self, label: &str, holder: Option<&str>, target: &str) -> Result<(), Conflict> {
        self.next.labels.insert(label.to_owned(), target.to_owned());
        let is_own = match self.record {
            Some(record) => holder == record.labels.get(label).map(String::as_str),
            // Labels follow their versions, so an interrupted import leaves them out. Every rotation moves AWSPENDING.
            None => holder.is_none() || label == "AWSPENDING",
        };
        if is_own || holder == Some(target) {
            Ok(())
        } else {
            self.check_overwrites(Difference::Label(label.to_owned()))
        }
    }

    /// Goes on recording the labels that are where the last import has put them, whether or not the source still has them.
    pub fn keep_labels(&mut self) {
        let Some(record) = self.record else { return };
        let is_there = |(label, id): &(&String, &String)| holder(self.versions(), label) == Some(id.as_str());
        self.next.labels =
            record.labels.iter().filter(is_there).map(|(label, id)| (label.clone(), id.clone())).collect();
    }

    /// Fails, unless the mode replaces what was changed in a copy.
    pub fn check_overwrites(&self, difference: Difference) -> Result<(), Conflict> {
        if self.overwrites() {
            return Ok(());
        }
        Err(Conflict::Differs { difference, is_recorded: self.record.is_some() })
    }

    pub fn note(&mut self, guard: GuardName, fate: Fate) {
        self.plan.note(guard, fate);
    }

    /// Names a tag or policy that a write sets, unless the copy is new. It can admit a reader to the versions that the copy has.
    pub fn note_new_guard(&mut self, guard: GuardName, replaces: bool) {
        if replaces {
            self.note(guard, Fate::Replaced);
        } else if !self.versions().is_empty() {
            self.note(guard, Fate::Added);
        }
    }

    /// Returns a guard of the copy. `None` if it was not read. A copy that does not exist has `absent`.
    pub fn guard<T>(&self, of: fn(&Resource) -> &Guard<T>, absent: &'a T) -> Option<&'a T> {
        self.present.map_or(Some(absent), |present| of(present).seen())
    }

    /// Checks that nobody has deleted the copy.
    fn check_exists(&self, history: History) -> Result<(), Conflict> {
        if self.present.is_some_and(|present| present.is_deleted) {
            let is_restorable = history == History::Staged;
            return if is_restorable {
                self.check_overwrites(Difference::Scheduled)
            } else {
                Err(Conflict::NeedsRestore)
            };
        }

        let had_value = self.record.is_some_and(|record| record.version.is_some());
        if had_value && self.versions().is_empty() { self.check_overwrites(Difference::Deleted) } else { Ok(()) }
    }
}

impl Guards {
    /// Returns the writes of an existing copy: `versions` between those that add guards and those that remove them.
    pub fn around(self, plan: &Plan, versions: Vec<Write>) -> Vec<Write> {
        let Self { key: _, tags, policy } = self;
        let removal = tags.removal(plan);
        let (early_removal, late_removal) = if tags.needs_room { (removal, None) } else { (None, removal) };

        let guards = [early_removal, tags.addition(plan), policy.put].into_iter().flatten();
        guards.chain(versions).chain(late_removal).chain(policy.removal).collect()
    }
}

/// Returns the id of the version that has a label.
pub(super) fn holder<'v>(versions: &'v [Version], label: &str) -> Option<&'v str> {
    versions.iter().find(|version| version.has(label)).map(|version| version.id.as_str())
}
