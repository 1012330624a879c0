//! The "original" of a row is what it was at a fork, as hashes. Apply stores it with the row's first change afterwards.
//!
//! It is empty for a row that did not exist. Otherwise it has the hash of the value, and then the number and a short hash
//! of each top-level field. A fork from before feature level 4 has only the first hash, and only for some tables.

use crate::{fields, tracked_tables};
use state_machine::forks::{self, Fork};
use state_machine::{Table, Timestamp, View, Writes};
use std::collections::BTreeMap;

const HASH_BYTES: usize = 32;
const FIELD_HASH_BYTES: usize = 16;
const FIELD_BYTES: usize = size_of::<u32>() + FIELD_HASH_BYTES;

/// A stored original. The notes of a merge describe a row in the same form.
#[derive(Clone)]
pub(crate) struct Original(pub(crate) Vec<u8>);

impl Original {
    /// The original at the fork with this index. `None` if the row has not changed since, or is not kept.
    pub(crate) fn read(view: &dyn View, fork_index: usize, row: &[u8]) -> Option<Self> {
        forks::original(view, fork_index, row).map(Self)
    }

    pub(crate) fn of(value: Option<&[u8]>) -> Self {
        Self::without(value, &[])
    }

    /// Describes a row so that the fields with these numbers match nothing. With any, neither does the whole row.
    pub(crate) fn without(value: Option<&[u8]>, numbers: &[u32]) -> Self {
        let mut stored = if numbers.is_empty() { hash(value) } else { vec![0; HASH_BYTES] };
        let mut hashes = field_hashes(value.unwrap_or_default());
        hashes.extend(numbers.iter().map(|number| (*number, vec![0; FIELD_HASH_BYTES])));
        for (number, field_hash) in hashes {
            stored.extend(number.to_be_bytes());
            stored.extend(field_hash);
        }
        Self(stored)
    }

    pub(crate) fn existed(&self) -> bool {
        !self.0.is_empty()
    }

    /// True if the row had this value.
    pub(crate) fn is(&self, value: Option<&[u8]>) -> bool {
        self.0.get(..HASH_BYTES).unwrap_or_default() == hash(value)
    }

    /// Whether a field of `value` is as it was. `None` if that is unknown, or if the row did not exist.
    pub(crate) fn has_field_of(&self, value: &[u8], number: u32) -> Option<bool> {
        let fields = self.0.get(HASH_BYTES..).filter(|fields| !fields.is_empty())?;
        let stored = fields.chunks(FIELD_BYTES).find_map(|field| field.strip_prefix(&number.to_be_bytes()));
        Some(stored == field_hashes(value).get(&number).map(Vec::as_slice))
    }
}

/// Runs on the writes of every command. After a fork, stores the originals of the rows that change for the first time.
pub fn keep(view: &dyn View, _at: Timestamp, writes: &mut Writes) {
    let rows = writes.as_slice().iter().map(|write| write.key());
    let tracked: Vec<Vec<u8>> = rows.filter(|row| tracked_tables::of_row(row).is_some()).map(<[u8]>::to_vec).collect();
    if tracked.is_empty() {
        return;
    }

    forks::keep_originals(view, writes, &tracked, |fork, row| {
        if !is_kept(fork, row) {
            return None;
        }
        let value = view.get(row);
        Some(if fork.has_fields { Original::of(value.as_deref()).0 } else { hash(value.as_deref()) })
    });
}

/// True if the first change of a tracked row after this fork has left an original.
pub(crate) fn is_kept(fork: &Fork, row: &[u8]) -> bool {
    fork.has_originals && (fork.has_fields || is_kept_at_level_3(row))
}

/// Frozen: nodes of 0.3.0 apply the same entries.
fn is_kept_at_level_3(row: &[u8]) -> bool {
    use Table::*;
    let (Some(_), mut parts) = tracked_tables::split_account(row) else { return false };
    let Some(table) = Table::of_row(row) else { return false };
    match table {
        KmsKeys => parts.text().as_deref() == Some("key"),
        Secrets | SsmParameters => parts.text().as_deref() == Some("name"),
        KmsGrants | KmsAliases | KmsKeyStores | IamCredentials | IamUsers | IamGroups | IamRoles | IamPolicies
        | IamProviders | IamSignInProviders | IamRevocations | Authorities | AcmKeys | Shares | ShareResources
        | ShareRecipients | TrustResources | AnchorCrls | SnsTopics | EventBuses => true,
        _ => false,
    }
}

/// The hash of a row's value; empty if there is no row.
pub(crate) fn hash(value: Option<&[u8]>) -> Vec<u8> {
    value.map(|value| crypto::sha256(value).to_vec()).unwrap_or_default()
}

/// The elements of a repeated field are chained into one hash.
fn field_hashes(value: &[u8]) -> BTreeMap<u32, Vec<u8>> {
    let mut hashes = BTreeMap::new();
    for (number, payload) in fields::split(value) {
        let chain = hashes.entry(number).or_insert_with(|| vec![0; FIELD_HASH_BYTES]);
        *chain = crypto::sha256(&[chain.as_slice(), payload].concat())[..FIELD_HASH_BYTES].to_vec();
    }
    hashes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_original_tells_which_field_has_changed() {
        let original = Original::of(Some(b"\x08\x01\x12\x01a"));
        let changed = b"\x08\x01\x12\x01b\x18\x01";
        let kept = [1, 2, 3, 4].map(|number| original.has_field_of(changed, number));
        assert_eq!(kept, [true, false, false, true].map(Some));
        assert_eq!(Original(hash(Some(changed))).has_field_of(changed, 1), None, "an original of level 3");
    }

    #[test]
    fn the_bytes_of_an_original_are_pinned() {
        let stored = hex::encode(Original::of(Some(b"\x08\x01")).0);
        assert_eq!(
            stored,
            "fb8da7eb5b1b399e7321179dac9e9f65773d7331e1e30554e3911e4325e1ef1900000001bd839e8f98c7bf2b8f2bf476f25ffc4c"
        );
    }
}
