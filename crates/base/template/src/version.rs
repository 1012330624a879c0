//! The stored version of a resource's properties, to find what a later template changes.
//!
//! As on AWS, an update compares two templates, and not a template with the cluster. So a value that somebody has changed outside of the stack
//! stays until the template changes it.

use crate::types::ResourceType;
use aws_lc_rs::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value as Json};
use std::collections::{BTreeMap, BTreeSet};

/// The hashes of a resource's properties. An empty hash stands for a value that is not known.
#[derive(Clone, Default)]
pub struct Hashes {
    /// With unresolved dynamic references, as release 0.2.0 compares them. Properties with their default value are left out.
    pub(crate) written: BTreeMap<String, String>,
    /// With the values of `ssm` references.
    pub(crate) resolved: BTreeMap<String, String>,
}

impl Hashes {
    /// False if a property depends on an attribute that is not known.
    pub fn has_all_attributes(&self) -> bool {
        !self.written.values().any(String::is_empty)
    }

    /// False if the property depends on a missing resource or an unresolved reference.
    pub fn is_known(&self, name: &str) -> bool {
        self.resolved.get(name).is_none_or(|hash| !hash.is_empty())
    }
}

pub(crate) fn hash(mut value: Json) -> String {
    value.sort_all_objects();
    hex::encode(digest(&SHA256, value.to_string().as_bytes()))
}

/// The properties with which a resource was created or last changed. It can contain values of `NoEcho` parameters, so it has no Debug.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Version {
    /// The hashes of the properties as written. An empty one marks a property that [`Self::is_in_doubt`].
    pub hashes: BTreeMap<String, String>,
    /// The hashes with the values of `ssm` references. Release 0.2.0 stores none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub resolved: BTreeMap<String, String>,
    /// The properties in their normal form, without those that can have the value of a secret.
    pub members: Map<String, Json>,
}

impl Version {
    /// The properties that differ from `hashes`, or may differ.
    pub fn changed(&self, hashes: &Hashes) -> BTreeSet<String> {
        self.hashes.keys().chain(hashes.written.keys()).filter(|name| self.differs(name, hashes)).cloned().collect()
    }

    fn differs(&self, name: &str, hashes: &Hashes) -> bool {
        if self.is_in_doubt(name) || !hashes.is_known(name) {
            return true;
        }

        let stored_hash = self.resolved.get(name).cloned().or_else(|| self.members.get(name).cloned().map(hash));
        match (stored_hash, hashes.resolved.get(name)) {
            (Some(stored_hash), Some(new_hash)) => stored_hash != *new_hash,
            // Release 0.2.0 did not store what a reference resolved to. So a parameter's `Value` with a reference
            // counts as changed, and is compared with the cluster. A secret may have been rotated, so it is only
            // compared as written, in the last arm.
            (None, Some(new_hash)) if name == "Value" => self.hashes.get(name) != Some(new_hash),
            _ => self.hashes.get(name) != hashes.written.get(name),
        }
    }

    /// True if it is the complete result of a template with these hashes, whatever its dynamic references resolve to now.
    pub fn is_written_as(&self, hashes: &Hashes) -> bool {
        let mut names = self.hashes.keys().chain(hashes.written.keys());
        names.all(|name| {
            !self.is_in_doubt(name)
                && (hashes.written.get(name).is_some_and(String::is_empty)
                    || self.hashes.get(name) == hashes.written.get(name))
        })
    }

    /// True if the stack has certainly written this value to the property.
    pub fn has_value(&self, name: &str, value: &Json) -> bool {
        !self.is_in_doubt(name) && self.resolved.get(name) == Some(&hash(value.clone()))
    }

    /// True if the cluster can have any value for the property.
    pub fn is_in_doubt(&self, name: &str) -> bool {
        self.hashes.get(name).is_some_and(String::is_empty)
    }

    /// Has the next update or rollback compare a property with the cluster.
    pub fn invalidate(&mut self, name: &str) {
        self.hashes.insert(name.to_owned(), String::new());
    }

    /// Takes the hashes of a template that changes no property.
    pub fn rehash(&mut self, hashes: Hashes) {
        self.hashes = hashes.written;
        self.resolved = hashes.resolved;
    }

    /// The version of a resource whose change to `next` has begun. The changed properties are in doubt, and lists have
    /// the entries of both versions.
    #[must_use]
    pub fn towards(&self, next: &Self, kind: &ResourceType) -> Self {
        let mut merged = self.clone();
        let hashes = Hashes { written: next.hashes.clone(), resolved: next.resolved.clone() };
        for name in self.changed(&hashes).into_iter().filter(|name| !kind.is_replaced_by(name)) {
            let has_entries = kind.member(&name).is_some_and(|member| member.kind.has_entries());
            match (merged.members.get_mut(&name), next.members.get(&name).cloned()) {
                (Some(Json::Object(entries)), Some(Json::Object(more))) if has_entries => entries.extend(more),
                (Some(Json::Array(entries)), Some(Json::Array(more))) => entries.extend(more),
                (None, Some(value)) => drop(merged.members.insert(name.clone(), value)),
                _ => {}
            }
            merged.invalidate(&name);
        }
        merged
    }

    /// The names of the entries of a property, such as the keys of `Tags`.
    pub fn entries(&self, name: &str) -> impl Iterator<Item = &String> {
        self.members.get(name).and_then(Json::as_object).into_iter().flat_map(Map::keys)
    }

    /// The value of a property that is a string. Empty if there is none.
    pub fn text(&self, name: &str) -> &str {
        self.members.get(name).and_then(Json::as_str).unwrap_or_default()
    }
}
