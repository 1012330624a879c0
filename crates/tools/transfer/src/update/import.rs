//! Settings as a source. They have values and perhaps types, and no guards.

use super::draft::{self, Goal, Wanted};
use super::job::Job;
use super::names::Matching;
use super::options::Options;
use super::renames::Renames;
use super::{nested, prune};
use crate::place::{Entry, Keep, Layout, Place, ValueType};
use crate::{Error, Kind, Note, Progress};
use serde::de::IgnoredAny;
use std::collections::BTreeSet;

/// A setting to store. It contains a value, so it has no Debug.
#[derive(Clone)]
pub struct Input {
    /// The name within the place. No other input has it.
    pub name: String,
    /// In plaintext.
    pub value: String,
    /// `None` keeps the type of the value that it replaces, and gives a new one [`Options::new_type`].
    pub value_type: Option<ValueType>,
    /// Names its source in problems, such as a file and a line.
    pub origin: String,
}

/// Reads a place, and plans the writes after which it has these settings. `progress` counts the values that are read.
///
/// # Errors
/// [`Error::InvalidOptions`], [`Error::Read`], [`Error::Destination`]. An invalid setting is no error here, but the problem of its row.
pub async fn import<'a>(
    place: &Place<'a>,
    inputs: Vec<Input>,
    options: &Options,
    progress: Progress<'_>,
) -> Result<Job<'a>, Error> {
    options.check(place.kind())?;
    let default_type = if place.kind() == Kind::Parameter { ValueType::SecureString } else { ValueType::String };
    let new_type = options.new_type.unwrap_or(default_type);
    let mut current = place.read(Keep::Value, progress).await?;
    let inputs = if place.layout == Layout::Members { nested::gather(inputs, &current)? } else { inputs };

    // A restricted read has found only the exact names. If one is missing, it may exist in another spelling.
    let mut existing = current.names();
    let is_partial = place.only.is_some() && place.layout != Layout::Members;
    let mut is_unlisted = false;
    if is_partial && inputs.iter().any(|input| !existing.contains(&input.name)) {
        let listed = place.list_names().await?;
        is_unlisted = listed.is_none();
        existing.extend(listed.unwrap_or_default());
    }
    let mut matching = Matching::new(place, inputs.iter().map(|input| input.name.as_str()), &existing);
    matching.notes.extend(is_unlisted.then_some(Note::NamesUnseen));

    if let Some(only) = place.only.as_ref().filter(|_| is_partial) {
        let matched: BTreeSet<String> = only.iter().map(|name| matching.destination_of(name)).collect();
        if *only != matched {
            current = place.clone().restricted_to(matched).read(Keep::Value, progress).await?;
        }
    }

    let mut wanted = Vec::new();
    for Input { name, value, value_type, origin } in inputs {
        let name = matching.destination_of(&name);
        let kept = current.entries.get(&name).map(|previous| kept_type(previous, &value));
        let value_type = value_type.or(kept).unwrap_or(new_type);
        wanted.push(Wanted { name, entry: Entry { value, value_type, ..Entry::default() }, origin });
    }

    let mut goal = Goal { wanted, removed: Vec::new() };
    if options.prunes {
        let kept = goal.wanted.iter().map(|value| value.name.clone()).collect();
        goal.removed = prune::removed(place, &current, &goal.wanted, &kept)?;
    }

    let guards = Renames { place, current: &current, goal: &goal, options }.guards().await?;
    let mut job = draft::job(place, &current, &goal, options, &guards, &matching);
    job.notes.extend(prune::empty_beside_deletions(&job.rows));
    job.connect(place.api).await?;
    Ok(job)
}

/// A value without a type keeps that of the one that it replaces, if it can.
pub(super) fn kept_type(previous: &Entry, value: &str) -> ValueType {
    match previous.value_type {
        ValueType::Json if json_kind(value) != json_kind(&previous.value) => ValueType::String,
        ValueType::Binary => ValueType::String,
        kept => kept,
    }
}

/// Returns the kind of a JSON value. `None` for a string, and for anything but exactly one value.
pub(super) fn json_kind(text: &str) -> Option<&'static str> {
    if text.trim() != text || serde_json::from_str::<IgnoredAny>(text).is_err() {
        return None;
    }
    match text.chars().next()? {
        '"' => None,
        '{' => Some("object"),
        '[' => Some("array"),
        't' | 'f' => Some("boolean"),
        'n' => Some("null"),
        _ => Some("number"),
    }
}
