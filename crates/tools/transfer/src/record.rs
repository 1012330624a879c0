//! What an import has left in each copy. With it, the next import can tell a change of the source from a change of the copy.

use crate::resource::{History, Resource};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The records of one account and Region of a destination, by the origin, kind and name of each value.
pub type Records = BTreeMap<String, Record>;

/// The parts of one copy that came from its source. It has neither a value nor the digest of one.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Record {
    /// The number or id of the copy's current version.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) version: Option<String>,
    /// The number of that version in the source of a parameter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) source_version: Option<String>,
    /// The ids of a secret's other versions that had a staging label.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) other_versions: Vec<String>,
    /// The copy's version for each label.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) labels: BTreeMap<String, String>,
    /// The digest of each tag's value.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) tags: BTreeMap<String, String>,
    /// The digest of the resource policy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) policy: Option<String>,
    /// The digest of a secret's description.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) description: Option<String>,
    /// The guards that only the copy has, and that nothing shows to have been added there: `policy`, or `tag` and a key. Without this
    /// list, a record that is rebuilt would vouch for them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) unexplained: BTreeSet<String>,
}

/// Returns the key in [`Records`] for the copy of a source.
pub(crate) fn key(source: &Resource) -> String {
    let origin = match source.history {
        History::Vault { .. } => "vault".to_owned(),
        _ => region_and_account(source.arn.as_deref()).unwrap_or_else(|| "unknown".to_owned()),
    };
    format!("{origin} {} {}", source.kind.name(), source.name)
}

/// Returns `REGION:ACCOUNT`. Not every server has ARNs in its lists.
pub(crate) fn region_and_account(arn: Option<&str>) -> Option<String> {
    // An ARN is `arn:partition:service:region:account:resource`.
    let fields: Vec<&str> = arn?.split(':').skip(3).take(2).collect();
    (!fields.is_empty()).then(|| fields.join(":"))
}

/// Returns half of a SHA-256, which keeps a large file of records small.
pub(crate) fn digest(guard: &str) -> String {
    sha256_hex(guard)[..32].to_owned()
}

pub(crate) fn sha256_hex(text: &str) -> String {
    let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, text.as_bytes());
    digest.as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}
