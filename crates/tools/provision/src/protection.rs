//! How the value of a secret or parameter is stored, and what a stack remembers of its own write.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// One version of a value.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredVersion {
    /// Its id or number. Empty if the resource has no value.
    pub id: String,
    /// Milliseconds since the Unix epoch. A parameter that is created again counts from 1 again.
    pub written_at: u64,
    /// The ARN of the key that has encrypted it. `None` for a type without encryption.
    pub key: Option<String>,
}

impl StoredVersion {
    /// True if both have the same content. It may have been encrypted again.
    pub(crate) fn is(&self, other: &Self) -> bool {
        self.id == other.id && self.written_at == other.written_at
    }
}

/// What the cluster has for a secret or parameter. No call of AWS's API shows the key behind an alias to every writer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Protection {
    /// The version that readers get.
    pub current: StoredVersion,
    /// The id of the version with `AWSPREVIOUS`.
    pub previous_id: Option<String>,
    /// The key as the resource names it, which can be an alias.
    pub key_name: String,
    /// The ARN of the key that a write would use.
    pub next_key: Option<String>,
    /// True if `next_key` already decrypts a secret's versions with AWS's labels, or all versions that a parameter has had.
    pub is_covered: bool,
    /// The [`crate::Request::condition`] that all this still holds.
    #[serde(skip)]
    pub token: String,
}

impl Protection {
    /// True if a write would encrypt under the key of the current version.
    pub(crate) fn keeps_key(&self) -> bool {
        self.next_key == self.current.key
    }
}

/// The version that a stack has last written or encrypted. Digests allow guesses, so it has no Debug.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Written {
    pub version: StoredVersion,
    /// The digests of the secrets in it. `None` if its value is not known to be a template's.
    pub secrets: Option<BTreeSet<String>>,
}
