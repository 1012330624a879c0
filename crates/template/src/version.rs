//! What a stack remembers of a resource's properties, to find what a later template changes.
//!
//! As on AWS, an update compares two templates, and not a template with the cluster. So a value that somebody has changed outside of the stack
//! stays until the template changes it.

use crate::types::{ResourceType, Rule};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value as Json};
use std::collections::{BTreeMap, BTreeSet};

/// The hash of each property as the template has it, with unresolved dynamic references. Properties with their default value are left out. An
/// empty hash stands for a value that is not known.
pub type Hashes = BTreeMap<String, String>;

/// The properties with which a resource was created or last changed. It can contain values of `NoEcho` parameters, so it has no Debug.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Version {
    /// See [`Hashes`].
    pub hashes: Hashes,
    /// The properties in their normal form, without those that can have the value of a secret.
    pub members: Map<String, Json>,
}

impl Version {
    /// The properties that differ from `hashes`, or may differ.
    pub fn changed(&self, hashes: &Hashes) -> BTreeSet<String> {
        let differs = |name: &&String| {
            hashes.get(*name).is_none_or(|hash| hash.is_empty() || self.hashes.get(*name) != Some(hash))
        };
        self.hashes.keys().chain(hashes.keys()).filter(differs).cloned().collect()
    }

    /// The version of a resource whose change to `next` has begun. The changed properties can have either value, and lists the entries of
    /// both.
    #[must_use]
    pub fn towards(&self, next: &Self, kind: &ResourceType) -> Self {
        let mut mixed = self.clone();
        for name in self.changed(&next.hashes).into_iter().filter(|name| !kind.is_replaced_by(name)) {
            let has_entries = kind.member(&name).is_some_and(|member| member.kind.has_entries());
            match (mixed.members.get_mut(&name), next.members.get(&name).cloned()) {
                (Some(Json::Object(entries)), Some(Json::Object(more))) if has_entries => entries.extend(more),
                (Some(Json::Array(entries)), Some(Json::Array(more))) => entries.extend(more),
                (None, Some(value)) => drop(mixed.members.insert(name.clone(), value)),
                _ => {}
            }
            mixed.hashes.insert(name, String::new());
        }
        mixed
    }

    /// The names of the entries of a property, such as the keys of `Tags`.
    pub fn entries(&self, name: &str) -> impl Iterator<Item = &String> {
        self.members.get(name).and_then(Json::as_object).into_iter().flat_map(Map::keys)
    }

    /// The value of a property that is a text. Empty if there is none.
    pub fn text(&self, name: &str) -> &str {
        self.members.get(name).and_then(Json::as_str).unwrap_or_default()
    }

    /// True if two attachments with one name are the same setting, so that deleting one deletes the other.
    pub fn is_same_attachment(&self, other: &Self, kind: &ResourceType) -> bool {
        let mut identifying =
            kind.members.iter().filter(|member| member.rule == Rule::Includes || kind.is_replaced_by(member.name));
        identifying.all(|member| self.members.get(member.name) == other.members.get(member.name))
    }
}
