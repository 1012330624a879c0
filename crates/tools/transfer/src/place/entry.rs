//! The values of a place, in the same form for parameters, secrets and members.

use super::Consistency;
use crate::resource::{Tier, ValueType};
use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use std::collections::{BTreeMap, BTreeSet};

/// What a place holds.
#[derive(Default)]
pub struct Contents {
    /// By name within the place.
    pub entries: BTreeMap<String, Entry>,
    /// The whole secret, if the entries are its members.
    pub secret: Option<Entry>,
    /// The names of secrets that are scheduled for deletion. They can be neither read nor written.
    pub deleted: BTreeSet<String>,
    /// The secrets with the prefix that have no value, as templates often create them. Their entries have only an ARN and a key.
    pub without_value: BTreeMap<String, Entry>,
    /// Whether all this was so at one moment.
    pub consistency: Consistency,
}

/// The current version of a value.
#[derive(Clone, Default)]
pub struct Entry {
    /// In plaintext, or its digest.
    pub value: String,
    /// Its type.
    pub value_type: ValueType,
    /// Empty for a member, and for a setting of a file.
    pub version: String,
    /// Of a parameter or a whole secret.
    pub arn: Option<String>,
    /// Known only for parameters, if the caller may describe them.
    pub tier: Option<Tier>,
    /// Of a parameter.
    pub data_type: Option<String>,
    /// Of a parameter, if the caller may describe it.
    pub allowed_pattern: Option<String>,
    /// If the listing has one.
    pub description: Option<String>,
    /// The KMS key, if the listing names one.
    pub key: Option<String>,
}

/// What a read keeps of each value.
#[derive(Clone, Copy)]
pub enum Keep {
    /// The value itself.
    Value,
    /// Enough to compare values, with memory that does not depend on their size.
    Digest,
}

/// A value to store, with the one that it replaces.
pub(crate) struct Write<'a> {
    pub name: &'a str,
    pub new: &'a Entry,
    pub previous: Option<&'a Entry>,
}

impl Contents {
    /// The names that exist, with or without a value.
    pub(crate) fn names(&self) -> BTreeSet<String> {
        self.entries.keys().chain(self.without_value.keys()).cloned().collect()
    }

    pub(crate) fn insert(&mut self, name: &str, mut entry: Entry, keep: Keep) {
        if matches!(keep, Keep::Digest) {
            entry.value = BASE64_STANDARD.encode(digest(&SHA256, entry.value.as_bytes()));
            entry.allowed_pattern = None;
            entry.description = None;
            entry.key = None;
        }
        self.entries.insert(name.to_owned(), entry);
    }
}
