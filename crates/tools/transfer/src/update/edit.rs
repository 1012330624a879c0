//! One edit of a name, and what it asks of the planner.

use super::draft::{Goal, Removed, Wanted};
use super::import::{json_kind, kept_type};
use super::job::Action;
use super::seen::{Present, Seen};
use crate::place::{Entry, Layout, Place, ValueType};
use api::Condition;

/// What a user does with one name. It can contain a value, so it has no Debug.
pub struct Edit<'a> {
    /// A path of parameters, or a JSON secret.
    pub place: Place<'a>,
    /// The name within it.
    pub name: String,
    /// What the user has seen of it. Anything else is a conflict.
    pub seen: Option<Seen>,
    /// What happens to it.
    pub operation: Operation<'a>,
}

/// What an edit does.
pub enum Operation<'a> {
    /// Stores a value.
    Put {
        /// In plaintext.
        value: String,
        /// `None` keeps the type of the value that it replaces. A new parameter is then a SecureString.
        value_type: Option<ValueType>,
    },
    /// Stores the value that another place has under the same name.
    Copy {
        /// The source.
        from: Place<'a>,
        /// What the user has seen of the source's value.
        seen: Option<Seen>,
    },
    /// Deletes a parameter with all of its versions, or removes a member.
    Delete,
}

/// Why an edit cannot be planned.
pub(super) enum Obstacle {
    /// This parameter or secret is no longer as the user has seen it.
    Conflict(String),
    Invalid(String),
}

impl<'a> Edit<'a> {
    /// The name of the parameter or secret that it writes.
    pub fn resource_name(&self) -> String {
        resource_name(&self.place, &self.name)
    }

    pub(super) fn source(&self) -> Option<&Place<'a>> {
        match &self.operation {
            Operation::Copy { from, .. } => Some(from),
            Operation::Put { .. } | Operation::Delete => None,
        }
    }

    pub(super) fn is_deletion(&self) -> bool {
        matches!(self.operation, Operation::Delete)
    }

    /// What it would do without an obstacle.
    pub(super) fn intent(&self, present: &Present) -> Action {
        match self.operation {
            Operation::Delete => Action::Delete,
            _ if present.has(&self.name) => Action::Update,
            _ => Action::Create,
        }
    }

    /// Checks that its value, and that of its source, are as the user has seen them. `source` is that of a copy.
    pub(super) fn check_seen(&self, present: &Present, source: Option<&Present>) -> Result<(), Obstacle> {
        if !present.is_as_seen(&self.name, self.seen.as_ref()) {
            return Err(Obstacle::Conflict(self.resource_name()));
        }
        if let Operation::Copy { from, seen } = &self.operation
            && !source.is_some_and(|source| source.is_as_seen(&self.name, seen.as_ref()))
        {
            return Err(Obstacle::Conflict(resource_name(from, &self.name)));
        }
        Ok(())
    }

    /// Adds its write or its deletion to the goal of its place.
    pub(super) fn add_to(&self, goal: &mut Goal, present: &Present, source: Option<&Present>) -> Result<(), Obstacle> {
        let name = self.name.clone();
        let missing = |place: &Place<'_>| Obstacle::Invalid(format!("{} has no {}", place.path, self.name));
        let previous = present.contents.entries.get(&name);

        let entry = match &self.operation {
            Operation::Delete => {
                let seen = self.seen.as_ref().filter(|_| present.has(&name)).ok_or_else(|| missing(&self.place))?;
                goal.removed.push(Removed { name, condition: Condition::Version(seen.version.clone()) });
                return Ok(());
            }
            Operation::Put { value, value_type } => self.entry_of(value, *value_type, previous)?,
            Operation::Copy { from, .. } => {
                let copied = source.and_then(|source| source.contents.entries.get(&name));
                copy_of(copied.ok_or_else(|| missing(from))?, previous, from.layout)
            }
        };
        goal.wanted.push(Wanted { name, entry, origin: self.place.path.clone() });
        Ok(())
    }

    fn entry_of(&self, value: &str, given: Option<ValueType>, previous: Option<&Entry>) -> Result<Entry, Obstacle> {
        let is_member = self.place.layout == Layout::Members;
        let new_type = if is_member { ValueType::String } else { ValueType::SecureString };
        let value_type = given.or(previous.map(|previous| kept_type(previous, value))).unwrap_or(new_type);

        let problem = match value_type {
            ValueType::Json if is_member && json_kind(value).is_none() => {
                "the value is not a number, a boolean, null, an array or an object in JSON"
            }
            ValueType::StringList | ValueType::SecureString | ValueType::Binary if is_member => {
                "the type of a member is String or Json"
            }
            ValueType::Json | ValueType::Binary if !is_member => {
                "the type of a parameter is String, StringList or SecureString"
            }
            _ if value.is_empty() && !is_member => "a parameter cannot be empty",
            _ => return Ok(Entry { value: value.to_owned(), value_type, ..Entry::default() }),
        };
        Err(Obstacle::Invalid(problem.to_owned()))
    }
}

/// A parameter that exists keeps its type, unless its source is encrypted.
fn copy_of(source: &Entry, previous: Option<&Entry>, layout: Layout) -> Entry {
    let keeps_type = layout == Layout::Parameters && source.value_type != ValueType::SecureString;
    let value_type = previous.filter(|_| keeps_type).map_or(source.value_type, |previous| previous.value_type);
    Entry { value_type, ..source.clone() }
}

fn resource_name(place: &Place<'_>, name: &str) -> String {
    if place.layout == Layout::Members { place.path.clone() } else { place.full_name(name) }
}
