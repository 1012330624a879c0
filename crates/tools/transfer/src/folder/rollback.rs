//! Plans the writes that undo one change, and keep all later ones.
//!
//! The history shows neither a deletion nor an import that has changed nothing. So its newest change is only a guess at what the user
//! wants to undo. A wrong update can be undone, but a wrong deletion cannot, so a guess deletes nothing if there is a [`Doubt`].

use super::history::Version;
use super::listing;
use super::{Change, Error, History, Proposal, Step, Written};
use crate::earlier::{self, Earlier, Exposure, VersionType};
use crate::limits::{BATCH_GAP_MS_MAX, FULL_BATCH_PARAMETERS_MIN};
use crate::place::Place;
use crate::update::Action;
use api::CallError;
use std::collections::{BTreeMap, BTreeSet};

/// How to undo a change. It cannot know of parameters that the change has deleted.
pub struct Rollback {
    /// What it undoes.
    pub change: Change,
    /// The writes. They undo all of the change only if there are no obstacles.
    pub proposal: Proposal,
    /// The parameters that it has to leave as they are, by full name.
    pub obstacles: BTreeMap<String, Obstacle>,
    /// The settings, such as `type`, that the change has altered, by full name. A rollback restores only values, and a
    /// customer managed key in place of the default one.
    pub kept_settings: BTreeMap<String, Vec<&'static str>>,
    /// The parameters that only a rollback with the change's id deletes.
    pub kept: Option<Kept>,
    /// The ids of the changes that may be other batches of the same import. It undoes none of them.
    pub other_batches: Vec<String>,
}

/// Parameters that the change has created, and that its rollback does not delete.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Kept {
    /// Full names, sorted. There is at least one.
    pub names: Vec<String>,
    /// Why they stay.
    pub doubt: Doubt,
}

/// Why the newest change in the history may not be the one that the user means.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    /// Undoing it would empty the folder.
    #[error("this is the oldest change of the folder")]
    OldestChange,
    /// The user knows the batches as one import, which is the oldest change.
    #[error("this may be the last batch of the folder's first import")]
    FirstImport,
    /// The parameter with this full name was deleted. If the change itself did so, it may have renamed it.
    #[error("{0} was deleted by this change or after it")]
    LaterDeletion(String),
    /// Nobody knows whether a parameter was deleted after the change, for this reason.
    #[error("it is unknown whether a deletion came later: {0}")]
    SearchFailed(String),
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
    /// The value would lose a guard.
    #[error(transparent)]
    WouldExpose(Exposure),
    /// A version is denied to the caller, or its key does not decrypt it.
    #[error("failed to read version {0}: {1}")]
    Unreadable(u64, CallError),
}

/// The write that undoes the change of one parameter.
enum Undo {
    Delete,
    Restore(Earlier),
}

/// The values that decide, by full name and version.
type Values<'a> = BTreeMap<(&'a str, u64), Result<String, CallError>>;

impl Rollback {
    /// Plans to undo the change with this id, or else the newest one. Without an id, it keeps what the oldest change has created. The
    /// history has no deletions, so a caller who knows of a later one must tell [`Self::keep_created`].
    ///
    /// # Errors
    /// Those of [`History::read`], and [`Error::NoSuchChange`].
    pub async fn plan(place: &Place<'_>, id: Option<&str>) -> Result<Self, Error> {
        let history = History::read(place).await?;
        let changes = history.changes();
        let doubt = doubt_of_newest(&changes).filter(|_| id.is_none());
        let change = select(&changes, id)?;
        let mut rollback = Self {
            change: change.clone(),
            proposal: Proposal::new(history.listing.clone()),
            obstacles: BTreeMap::new(),
            kept_settings: BTreeMap::new(),
            kept: None,
            other_batches: other_batches(&changes, change),
        };
        rollback.add_steps(place, &history, change).await?;

        for (name, _) in history.truncated().filter(|(_, oldest_ms)| *oldest_ms > change.written_at_ms) {
            rollback.obstacles.insert(name.to_owned(), Obstacle::Unknown);
        }
        if let Some(doubt) = doubt {
            rollback.keep_created(doubt);
        }
        Ok(rollback)
    }

    /// Gives each parameter of the change its step or its obstacle.
    async fn add_steps(&mut self, place: &Place<'_>, history: &History, change: &Change) -> Result<(), Error> {
        let values = read_values(place, history, change).await?;
        let mut restored = Vec::new();
        for written in &change.parameters {
            let name = &written.name;
            self.kept_settings.insert(name.clone(), altered_settings(history, written));
            match undo(history, written, &values) {
                Ok(Some(Undo::Delete)) => self.proposal.steps.push(Step::deletion(name, history.listing[name].number)),
                Ok(Some(Undo::Restore(earlier))) => restored.push(earlier),
                Ok(None) => {}
                Err(obstacle) => {
                    self.obstacles.insert(name.clone(), obstacle);
                }
            }
        }

        let plans = earlier::plans(place.api, &restored).await.map_err(crate::Error::Destination)?;
        for (Earlier { name, restored, .. }, planned) in restored.into_iter().zip(plans) {
            let mut plan = match planned {
                Ok(plan) => plan,
                Err(exposure) => {
                    self.obstacles.insert(name, Obstacle::WouldExpose(exposure));
                    continue;
                }
            };
            if history.version(&name, restored.number).is_some_and(Version::has_customer_key) {
                self.kept_settings.entry(name.clone()).or_default().retain(|setting| *setting != "key");
            }
            self.proposal.notes.append(&mut plan.notes);
            self.proposal.steps.push(Step {
                name,
                action: Action::Update,
                restored_version: Some(restored.number),
                plan,
            });
        }

        self.kept_settings.retain(|_, settings| !settings.is_empty());
        self.proposal.steps.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(())
    }

    /// Says that other batches stay, if there may be some.
    pub fn batches_warning(&self) -> Option<String> {
        let ids = self.other_batches.join(", ");
        (!ids.is_empty())
            .then(|| format!("warning: this change may be one batch of a larger import. These are not undone: {ids}"))
    }

    /// Returns the full names of the parameters that it deletes for good.
    pub fn deleted(&self) -> Vec<String> {
        let deletions = self.proposal.steps.iter().filter(|step| matches!(step.action, Action::Delete));
        deletions.map(|step| step.name.clone()).collect()
    }

    /// Moves all deletions from the proposal to [`Self::kept`]. The updates stay.
    pub fn keep_created(&mut self, doubt: Doubt) {
        let names = self.deleted();
        if !names.is_empty() {
            self.proposal.steps.retain(|step| !matches!(step.action, Action::Delete));
            self.kept = Some(Kept { names, doubt });
        }
    }
}

/// Returns what the history itself has against deleting what its newest change has created.
fn doubt_of_newest(changes: &[Change]) -> Option<Doubt> {
    if changes.len() == 1 {
        return Some(Doubt::OldestChange);
    }
    changes.windows(2).all(|pair| may_be_next_batch(&pair[0], &pair[1])).then_some(Doubt::FirstImport)
}

fn may_be_next_batch(earlier: &Change, later: &Change) -> bool {
    earlier.parameters.len() >= FULL_BATCH_PARAMETERS_MIN
        && earlier.author == later.author
        && later.written_at_ms - earlier.written_at_ms <= BATCH_GAP_MS_MAX
}

/// Returns the ids of the changes that may be batches of one import with `change`. Other authors can write between them.
fn other_batches(changes: &[Change], change: &Change) -> Vec<String> {
    let mut batches: Vec<&Change> = Vec::new();
    let mut names: BTreeSet<&str> = BTreeSet::new();
    for next in changes.iter().filter(|other| other.author == change.author) {
        // An import writes each name once.
        let continues = batches.last().is_some_and(|last| may_be_next_batch(last, next))
            && next.parameters.iter().all(|written| !names.contains(written.name.as_str()));
        if !continues {
            if batches.iter().any(|batch| batch.id == change.id) {
                break;
            }
            batches.clear();
            names.clear();
        }
        batches.push(next);
        names.extend(next.parameters.iter().map(|written| written.name.as_str()));
    }
    batches.iter().map(|batch| batch.id.clone()).filter(|id| *id != change.id).collect()
}

fn select<'c>(changes: &'c [Change], id: Option<&str>) -> Result<&'c Change, Error> {
    let Some(id) = id else { return changes.last().ok_or(Error::Empty) };
    let mut named = changes.iter().filter(|change| change.id == id);
    match (named.next(), named.next()) {
        (Some(change), None) => Ok(change),
        _ => Err(Error::NoSuchChange(id.to_owned())),
    }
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

    let reads: Vec<_> = wanted.iter().map(|(name, number)| listing::read_value(&format!("{name}:{number}"))).collect();
    let results = listing::read_versions(place, &reads, |_| {}).await?;

    let mut values = Values::new();
    for (key, result) in wanted.into_iter().zip(results) {
        let value = match result {
            Ok(response) => Ok(listing::value_of(response)?),
            Err(cause) => Err(cause),
        };
        values.insert(key, value);
    }
    Ok(values)
}

/// Returns the write that undoes the change of one parameter, or `None` if it has its previous value already.
fn undo(history: &History, written: &Written, values: &Values<'_>) -> Result<Option<Undo>, Obstacle> {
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
        return Ok(Some(Undo::Delete));
    };
    let target = history.version(name, previous).ok_or(Obstacle::VersionDropped(previous))?;
    let restored = value(previous)?;
    if restored == value(current)? || restored == value(written.version)? {
        return Ok(None);
    }

    check_unchanged()?;
    let newest = history.version(name, current).expect("a history ends with the listed version");
    let typed = |version: &Version| VersionType { number: version.stamp.number, is_encrypted: version.is_encrypted };
    Ok(Some(Undo::Restore(Earlier {
        name: name.to_owned(),
        value: restored,
        restored: typed(target),
        current: typed(newest),
    })))
}

fn altered_settings(history: &History, written: &Written) -> Vec<&'static str> {
    let before = written.previous_version.and_then(|number| history.version(&written.name, number));
    let after = history.version(&written.name, written.version);
    before.zip(after).map(|(before, after)| before.differences(after)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kind;
    use api::{Api, Request};
    use futures::FutureExt as _;
    use serde_json::{Value, json};

    /// The stored versions, each as its name, its number and the second of its write. The value of a version is its number.
    struct Folder(&'static [(&'static str, u64, u64)]);

    impl Folder {
        fn respond(&self, operation: &str, request: &Value) -> Value {
            let entry = |&(name, number, second): &(&str, u64, u64)| json!({"Name": name, "Version": number, "LastModifiedDate": second});
            let name = request["Name"].as_str().unwrap_or_default();
            match operation {
                "DescribeParameters" => {
                    let newest: BTreeMap<_, _> = self.0.iter().map(|version| (version.0, entry(version))).collect();
                    json!({"Parameters": newest.into_values().collect::<Value>()})
                }
                "GetParameterHistory" => {
                    let versions = self.0.iter().filter(|version| version.0 == name);
                    json!({"Parameters": versions.map(entry).collect::<Value>()})
                }
                _ => json!({"Parameter": {"Value": name.split_once(':').unwrap().1}}),
            }
        }

        fn plan(&self, id: Option<&str>) -> Rollback {
            let place = Place::new(Kind::Parameter, "/app", self).unwrap();
            Rollback::plan(&place, id).now_or_never().unwrap().unwrap()
        }
    }

    #[async_trait::async_trait]
    impl Api for Folder {
        async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
            let reads = request.body["Reads"].as_array().unwrap().iter().flat_map(|read| read.as_object().unwrap());
            let results = reads.map(|(operation, request)| json!({operation: self.respond(operation, request)}));
            Ok(json!({"Results": results.collect::<Value>()}))
        }

        fn region(&self) -> &'static str {
            "us-east-1"
        }
    }

    fn steps(rollback: &Rollback) -> Vec<String> {
        rollback.proposal.steps.iter().map(|step| format!("{} {}", step.action.name(), step.name)).collect()
    }

    #[test]
    fn only_its_id_deletes_what_the_oldest_change_created() {
        // An import from AWS stores several versions of a parameter in one write.
        let folder = Folder(&[("/app/a", 1, 1), ("/app/b", 1, 1), ("/app/b", 2, 1)]);
        let guessed = folder.plan(None);
        let names = vec!["/app/a".to_owned(), "/app/b".to_owned()];
        assert_eq!(steps(&guessed), [""; 0]);
        assert_eq!(guessed.kept, Some(Kept { names, doubt: Doubt::OldestChange }));

        let named = folder.plan(Some(&guessed.change.id));
        assert_eq!(steps(&named), ["delete /app/a", "delete /app/b"]);
        assert_eq!(named.kept, None);
    }

    /// Its id is its second, and its names depend on their count.
    fn change(&(second, author, count): &(i64, &str, usize)) -> Change {
        Change {
            id: second.to_string(),
            written_at_ms: second * 1_000,
            author: Some(author.to_owned()),
            parameters: vec![Written { name: count.to_string(), previous_version: None, version: 1 }; count],
        }
    }

    #[test]
    fn the_other_batches_of_an_import_are_named() {
        let changes =
            [(1, "ann", 7), (2, "ann", 1_000), (3, "bob", 1), (4, "ann", 200), (5, "ann", 1_000), (99, "ann", 1)]
                .each_ref()
                .map(change);
        let others = changes.each_ref().map(|change| other_batches(&changes, change).join(" "));
        assert_eq!(others, ["", "4", "", "2", "", ""]);
    }

    #[test]
    fn the_batches_of_a_first_import_count_as_the_oldest_change() {
        for (changes, expected) in [
            (&[(1, "ann", 1_000), (2, "ann", 1_000), (3, "ann", 1)][..], Some(Doubt::FirstImport)),
            (&[(1, "ann", 1_000), (2, "ann", 7), (3, "ann", 1)], None),
            (&[(1, "ann", 1_000), (2, "bob", 1)], None),
            (&[(1, "ann", 1_000), (62, "ann", 1)], None),
        ] {
            assert_eq!(doubt_of_newest(&changes.iter().map(change).collect::<Vec<_>>()), expected, "{changes:?}");
        }
    }

    #[test]
    fn the_latest_addition_is_deleted_without_its_id() {
        let rollback = Folder(&[("/app/a", 1, 1), ("/app/b", 1, 2)]).plan(None);
        assert_eq!(rollback.deleted(), ["/app/b"]);
        assert_eq!(rollback.kept, None);
    }

    #[test]
    fn the_oldest_change_of_a_truncated_history_deletes_nothing() {
        let rollback = Folder(&[("/app/a", 7, 5), ("/app/b", 1, 5)]).plan(None);
        assert_eq!(steps(&rollback), [""; 0]);
        assert_eq!(rollback.obstacles["/app/a"], Obstacle::VersionDropped(6));
        assert_eq!(rollback.kept.unwrap().names, ["/app/b"]);
    }

    #[test]
    fn keep_created_leaves_the_updates() {
        let doubt = Doubt::LaterDeletion("/app/c".to_owned());
        let mut rollback = Folder(&[("/app/a", 1, 1), ("/app/a", 2, 2), ("/app/b", 1, 2)]).plan(None);
        rollback.keep_created(doubt.clone());
        assert_eq!(steps(&rollback), ["update /app/a"]);
        assert_eq!(rollback.kept, Some(Kept { names: vec!["/app/b".to_owned()], doubt: doubt.clone() }));

        let mut rollback = Folder(&[("/app/a", 1, 1), ("/app/a", 2, 2)]).plan(None);
        rollback.keep_created(doubt);
        assert_eq!(rollback.kept, None);
    }
}
