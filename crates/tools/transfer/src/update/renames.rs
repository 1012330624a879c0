//! Finds the values that a job moves from one name to another. A name has only its own guards, so the job names those that are left behind.

use super::draft::{Goal, Wanted};
use super::guards::{self, Guards, Resources, resource_of};
use super::options::{Existing, Options};
use crate::limits::REPORTED_MAX;
use crate::note::{Fate, GuardName};
use crate::place::{Contents, Entry, Layout, Place, ValueType};
use crate::plan::is_same_key;
use crate::resource::{Guard, Resource, customer_key};
use crate::{Error, Note, abridged};
use std::collections::BTreeMap;

/// A job on a place that has the contents `current`.
pub(super) struct Renames<'a> {
    pub place: &'a Place<'a>,
    pub current: &'a Contents,
    pub goal: &'a Goal,
    pub options: &'a Options,
}

/// The names that get one value.
#[derive(Default)]
struct Targets {
    full_names: Vec<String>,
    /// True if one of them is no SecureString.
    has_plain: bool,
    /// The key that all of them have.
    common_key: Option<String>,
}

impl Renames<'_> {
    /// Returns guards that consist of notes. It reads those of the moved values, and makes no call if there are none.
    pub async fn guards(&self) -> Result<Guards, Error> {
        let mut guards = Guards::none(self.place);
        // All members have the guards of their secret.
        if self.place.layout == Layout::Members {
            return Ok(guards);
        }

        let written: Vec<&Wanted> = self.goal.wanted.iter().filter(|wanted| self.is_written(wanted)).collect();
        let mut targets: BTreeMap<&str, Targets> = BTreeMap::new();
        for &wanted in &written {
            self.add_target(targets.entry(&wanted.entry.value).or_default(), wanted);
        }

        // A value leaves its name by a deletion, or because that name gets another one.
        let removed = self.goal.removed.iter().map(|removed| &removed.name);
        let leaving = removed.chain(written.iter().map(|wanted| &wanted.name));
        let entries = leaving.filter_map(|name| self.current.entries.get_key_value(name));
        let moved = entries.filter(|(_, entry)| targets.contains_key(entry.value.as_str()));
        let sources: Resources =
            moved.map(|(name, entry)| (name.clone(), resource_of(self.place, name, entry))).collect();

        for (name, source) in guards::read(self.place, sources).await? {
            let entry = &self.current.entries[&name];
            guards.notes.extend(left_behind(entry, &source, &targets[entry.value.as_str()]));
        }

        // A name and its value may have been corrected together.
        let removed = self.goal.removed.iter().filter_map(|removed| self.current.entries.get_key_value(&removed.name));
        let names: Vec<String> = removed
            .filter(|(_, entry)| {
                customer_key(entry.key.clone()).is_some() && !targets.contains_key(entry.value.as_str())
            })
            .map(|(name, _)| self.place.full_name(name))
            .collect();
        let creates = written.iter().any(|wanted| !self.current.entries.contains_key(&wanted.name));
        if creates && self.options.key.is_none() && !names.is_empty() {
            guards.notes.push(Note::KeyNotInherited(names));
        }
        Ok(guards)
    }

    fn is_written(&self, wanted: &Wanted) -> bool {
        match self.current.entries.get(&wanted.name) {
            Some(stored) => stored.value != wanted.entry.value && self.options.existing == Existing::Overwrite,
            None => !wanted.entry.value.is_empty(),
        }
    }

    fn add_target(&self, targets: &mut Targets, wanted: &Wanted) {
        let key = self.current.entries.get(&wanted.name).map_or(&self.options.key, |stored| &stored.key);
        let is_common = targets.full_names.is_empty() || targets.common_key == *key;
        targets.common_key = key.clone().filter(|_| is_common);
        targets.has_plain |= wanted.entry.value_type != ValueType::SecureString;
        targets.full_names.push(self.place.full_name(&wanted.name));
    }
}

/// Names each guard of a value that the names which get it may lack.
fn left_behind(entry: &Entry, source: &Resource, targets: &Targets) -> Vec<Note> {
    let first_names = &targets.full_names[..targets.full_names.len().min(REPORTED_MAX)];
    let subject = format!("{} {} to {}", source.kind.name(), source.name, abridged(&targets.full_names, ", "));
    let note = |guard, fate| Note::Guard { subject: subject.clone(), guard, fate };

    let mut notes = Vec::new();
    if entry.value_type == ValueType::SecureString && targets.has_plain {
        notes.push(note(GuardName::Type, Fate::NotCarried));
    }
    match &source.key {
        Guard::Known(Some(key)) if targets.common_key.as_deref().is_some_and(|own| is_same_key(own, key)) => {
            notes.push(Note::KeyPolicy { key: key.clone(), names: first_names.to_vec() });
        }
        Guard::Known(Some(key)) => notes.push(note(GuardName::Key(Some(key.clone())), Fate::NotCarried)),
        Guard::CannotSee => notes.push(note(GuardName::Key(None), Fate::Unseen)),
        _ => {}
    }
    notes.extend(source.earlier_keys.iter().map(|key| note(GuardName::Key(Some(key.clone())), Fate::NotCarried)));
    match source.tags.seen() {
        Some(tags) => {
            let keys = tags.keys().chain(&source.reserved_tags);
            notes.extend(keys.map(|key| note(GuardName::Tag(Some(key.clone())), Fate::NotCarried)));
        }
        None => notes.push(note(GuardName::Tag(None), Fate::Unseen)),
    }
    match source.policies.seen() {
        Some(policies) if policies.is_empty() => {}
        Some(_) => notes.push(note(GuardName::Policy, Fate::NotCarried)),
        None => notes.push(note(GuardName::Policy, Fate::Unseen)),
    }
    notes
}
