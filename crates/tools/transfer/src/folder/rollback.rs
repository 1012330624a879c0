//! Plans the writes that undo one change, and keep all later ones.

use super::listing::{self, missing};
use super::{Action, Change, Error, History, Proposal, Step, Written};
use crate::CallError;
use crate::place::Place;
use crate::place::view::Read;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// How to undo a change. It cannot know of parameters that the change has deleted.
pub struct Rollback {
    /// What it undoes.
    pub change: Change,
    /// The writes. They undo all of the change only if there are no obstacles.
    pub proposal: Proposal,
    /// The parameters that it has to leave as they are, by full name.
    pub obstacles: BTreeMap<String, Obstacle>,
    /// The settings, such as `type`, that the change has altered, by full name. A rollback restores only values.
    pub kept_settings: BTreeMap<String, Vec<&'static str>>,
}

/// Why a parameter cannot be rolled back.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Obstacle {
    /// The rollback would also undo this later version.
    #[error("version {0} has changed it again")]
    ChangedLater(u64),
    /// The version before the change has left the history.
    #[error("version {0} is no longer stored")]
    VersionDropped(u64),
    /// All versions from the time of the change have left the history.
    #[error("its versions from that time are no longer stored, so the change may have written it")]
    Unknown,
    /// The parameter is no longer a SecureString.
    #[error("version {0} is a SecureString, and would be stored unencrypted")]
    WouldExpose(u64),
    /// A version is denied to the caller, or its key does not decrypt it.
    #[error("failed to read version {0}: {1}")]
    Unreadable(u64, CallError),
}

/// The values that decide, by full name and version.
type Values<'a> = BTreeMap<(&'a str, u64), Result<String, CallError>>;

impl Rollback {
    /// Plans to undo the change with this id, or else the newest one.
    ///
    /// # Errors
    /// Those of [`History::read`], and [`Error::NoSuchChange`].
    pub async fn plan(place: &Place<'_>, id: Option<&str>) -> Result<Self, Error> {
        let history = History::read(place).await?;
        let change = select(history.changes(), id)?;
        let values = read_values(place, &history, &change).await?;

        let mut proposal = Proposal::new(history.listing.clone());
        let mut obstacles = BTreeMap::new();
        let mut kept_settings = BTreeMap::new();
        for written in &change.parameters {
            let name = written.name.clone();
            let settings = altered_settings(&history, written);
            if !settings.is_empty() {
                kept_settings.insert(name.clone(), settings);
            }
            match undo(&history, written, &values) {
                Ok(Some(action)) => proposal.steps.push(Step { name, action }),
                Ok(None) => {}
                Err(obstacle) => {
                    obstacles.insert(name, obstacle);
                }
            }
        }

        for (name, _) in history.truncated().filter(|(_, oldest_ms)| *oldest_ms > change.written_at_ms) {
            obstacles.insert(name.to_owned(), Obstacle::Unknown);
        }
        Ok(Self { change, proposal, obstacles, kept_settings })
    }
}

fn select(mut changes: Vec<Change>, id: Option<&str>) -> Result<Change, Error> {
    if let Some(id) = id {
        changes.retain(|change| change.id == id);
        if changes.len() != 1 {
            return Err(Error::NoSuchChange(id.to_owned()));
        }
    }
    changes.pop().ok_or(Error::Empty)
}

/// Reads each parameter of the change before it, after it, and now.
async fn read_values<'a>(place: &Place<'_>, history: &History, change: &'a Change) -> Result<Values<'a>, Error> {
    let mut wanted = BTreeSet::new();
    for Written { name, previous_version, version } in &change.parameters {
        let current = history.listing[name].number;
        // Deleting a parameter that is as the change has created it needs no value.
        if previous_version.is_some() || current != *version {
            let numbers = previous_version.iter().copied().chain([*version, current]);
            wanted.extend(numbers.map(|number| (name.as_str(), number)));
        }
    }

    let read_of = |(name, number): &(&str, u64)| {
        let request = json!({"Name": format!("{name}:{number}"), "WithDecryption": true});
        Read { operation: "GetParameter", request }
    };
    let reads: Vec<Read> = wanted.iter().map(read_of).collect();
    let results = listing::read(place, &reads).await?;

    let mut values = Values::new();
    for (key, result) in wanted.into_iter().zip(results) {
        let value = match result {
            Ok(response) => Ok(response["Parameter"]["Value"].as_str().ok_or_else(|| missing("Value"))?.to_owned()),
            Err(cause) => Err(cause),
        };
        values.insert(key, value);
    }
    Ok(values)
}

/// Returns the write that undoes the change of one parameter, or `None` if it has its previous value already.
fn undo(history: &History, written: &Written, values: &Values<'_>) -> Result<Option<Action>, Obstacle> {
    let name = written.name.as_str();
    let current = history.listing[name].number;
    let value = |number: u64| values[&(name, number)].clone().map_err(|cause| Obstacle::Unreadable(number, cause));

    // Values are compared, not versions, so that changes can be undone one after another.
    let check_unchanged = || -> Result<(), Obstacle> {
        let is_unchanged = current == written.version || value(current)? == value(written.version)?;
        if is_unchanged { Ok(()) } else { Err(Obstacle::ChangedLater(current)) }
    };

    let Some(previous) = written.previous_version else {
        check_unchanged()?;
        return Ok(Some(Action::Delete));
    };
    let target = history.version(name, previous).ok_or(Obstacle::VersionDropped(previous))?;
    let restored = value(previous)?;
    if restored == value(current)? || restored == value(written.version)? {
        return Ok(None);
    }

    check_unchanged()?;
    let stays_encrypted = history.version(name, current).is_some_and(|version| version.is_encrypted);
    if target.is_encrypted && !stays_encrypted {
        return Err(Obstacle::WouldExpose(previous));
    }
    Ok(Some(Action::Update { value: restored, restored_version: Some(previous) }))
}

fn altered_settings(history: &History, written: &Written) -> Vec<&'static str> {
    let before = written.previous_version.and_then(|number| history.version(&written.name, number));
    let after = history.version(&written.name, written.version);
    before.zip(after).map(|(before, after)| before.differences(after)).unwrap_or_default()
}
