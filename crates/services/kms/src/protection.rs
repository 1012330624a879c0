//! Which key protects the value of a secret or parameter, and the condition of a write that this has not changed.
//!
//! A stack writes values that its caller may not know. A version alone is too weak a condition for that: the secret's key or the
//! target of its alias can change without a new version.

use crate::key_name::KeyPath;
use crate::tables;
use operation::{Call, PreconditionError};
use state_machine::{Key, View};

/// Begins a token of [`Protection::token`], and ends its key's name. No header can contain it.
const SEPARATOR: char = '\n';

/// How a value is stored. The default stands for a missing resource.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Protection {
    /// The id or number of the current version. Empty if there is none.
    pub version: String,
    /// When that version was written, in milliseconds since the Unix epoch. It tells apart versions with one id.
    pub written_at: u64,
    /// The ARN of the key that has encrypted it. `None` if it is not encrypted.
    pub key: Option<String>,
    /// The version with `AWSPREVIOUS`.
    pub previous_version: Option<String>,
    /// The key as the resource names it, which can be an alias.
    pub key_name: String,
    /// The ARN of the key that a write would use now. `None` if there is no such key, or no reason to encrypt.
    pub next_key: Option<String>,
    /// True if `next_key` already decrypts a secret's versions with AWS's labels, or all versions that a parameter has had.
    pub is_covered: bool,
}

impl Protection {
    /// The ARN of the key that has encrypted `blob`. Empty if the cluster does not have that key.
    pub fn key_of(view: &dyn View, call: &Call, blob: &[u8]) -> String {
        let Some(header) = crypto::parse_blob(blob) else { return String::new() };
        let owner = tables::owner(view, &header.key_id);
        owner.map(|owner| KeyPath::new(&call.region, &owner, &header.key_id).arn.to_string()).unwrap_or_default()
    }

    /// The token of a conditional write. `key_name` is the key that the write names, for which `self` was read.
    pub fn token(&self, key_name: Option<&str>) -> String {
        // An empty name selects the default key, whereas no name keeps the resource's key.
        let named = key_name.map(|name| format!("={name}")).unwrap_or_default();
        format!("{SEPARATOR}{named}{SEPARATOR}{self:?}")
    }

    /// Like [`Call::check_version`], and also accepts a [`Self::token`]. `read` gets the name of the key in such a token.
    ///
    /// A guard on `row` does not cover aliases. So a write has to check again in the view in which it encrypts.
    ///
    /// # Errors
    /// [`PreconditionError`]
    pub fn check(
        view: &dyn View,
        call: &Call,
        row: impl FnOnce() -> Key,
        version: impl FnOnce() -> Option<String>,
        read: impl FnOnce(Option<&str>) -> Self,
    ) -> Result<(), PreconditionError> {
        call.check_precondition(view, row, |token| {
            let Some((key_name, _)) = token.strip_prefix(SEPARATOR).and_then(|rest| rest.rsplit_once(SEPARATOR)) else {
                return token == version().as_deref().unwrap_or("none");
            };
            let key_name = key_name.strip_prefix('=');
            token == read(key_name).token(key_name)
        })
    }
}
