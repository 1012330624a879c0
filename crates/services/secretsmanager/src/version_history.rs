//! The versions and labels in a secret's row. A merge of lost writes compares those of two histories.

use crate::stages::{CURRENT, PENDING, PREVIOUS};
use crate::tables::decode_secret;
use std::collections::BTreeMap;

/// Versions go by their ids. A read of the secret changes nothing in it.
#[derive(Debug, PartialEq, Eq)]
pub struct VersionHistory {
    /// The version with the label AWSCURRENT.
    pub current: Option<String>,
    /// The version with the label AWSPREVIOUS.
    pub previous: Option<String>,
    /// The version of each other label. It leaves out the AWSPENDING of a finished rotation.
    pub other_labels: BTreeMap<String, String>,
    /// True if the secret is scheduled for deletion.
    pub is_deleted: bool,
    /// True for the replica of another Region's secret.
    pub is_replica: bool,
    /// Those that were deleted or destroyed, then the existing ones, oldest first.
    ids: Vec<String>,
}

impl VersionHistory {
    /// Reads a row of `Secrets` with a secret's record.
    pub fn of_row(value: &[u8]) -> Self {
        let secret = decode_secret(value);
        let is_replica = secret.is_replica();
        let mut ids = [secret.deleted_versions, secret.destroyed_versions].concat();
        let mut labels = BTreeMap::new();
        for version in secret.versions {
            labels.extend(version.stages.into_iter().map(|stage| (stage, version.version_id.clone())));
            ids.push(version.version_id);
        }

        let current = labels.remove(CURRENT);
        let previous = labels.remove(PREVIOUS);
        labels.retain(|label, id| label != PENDING || Some(&*id) != current.as_ref());
        Self { current, previous, other_labels: labels, is_deleted: secret.deleted_at != 0, is_replica, ids }
    }

    /// True if the secret has this version, or remembers it.
    pub fn has_had(&self, version_id: &str) -> bool {
        self.ids.iter().any(|id| id == version_id)
    }

    /// True if this history has gone on from the newest version of `earlier`, which is current there, to a new one.
    pub fn continues(&self, earlier: &Self) -> bool {
        let has_new_value = self.current.as_ref().is_some_and(|id| !earlier.has_had(id));
        let is_rolled_back = earlier.current.as_ref() != earlier.ids.last();
        has_new_value && !is_rolled_back && earlier.current.as_ref().is_none_or(|id| self.has_had(id))
    }
}
