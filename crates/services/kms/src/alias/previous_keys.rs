//! The keys that an alias has named before. To clients of Vault's transit API they are older versions of one key, so
//! their ciphertexts decrypt under the alias. KMS's own API rejects those, as AWS does.
//!
//! `docs/decisions/0113-a-vault-token-is-a-signature.md` has the reasons.

use crate::key_name::{AliasPath, KeyName, KeyPath};
use crate::limits::PREVIOUS_KEYS_MAX;
use crate::tables::{self, AliasRecord};
use crate::{Kms, KmsError};
use operation::{Call, Conditions, one};
use state_machine::{View, feature_level};

/// From this feature level on, an alias records its previous keys.
const LEVEL: u32 = 3;

/// A key that the alias of a request has named before.
pub(crate) struct PreviousKey {
    /// The key by its id. The caller needs the permission under this name: an Allow that depends on the alias has
    /// moved with the alias.
    pub(crate) name: KeyName,
    key_id: String,
    alias: AliasPath,
}

impl PreviousKey {
    /// The key of the ciphertext, if a transit request names an alias that has moved away from it.
    pub(crate) fn find(view: &dyn View, call: &Call, requested: &str, blob: &[u8]) -> Option<Self> {
        if !call.is_transit {
            return None;
        }
        let KeyName::Alias(alias) = KeyName::parse(requested, call).ok()? else { return None };
        let record = tables::alias(view, &alias.account, &alias.name)?;

        let header = crypto::parse_blob(blob)?;
        let key_id = record.previous_key_ids.into_iter().find(|key_id| *key_id == header.key_id)?;
        tables::key(view, &alias.account, &key_id)?;

        let name = KeyName::Key(KeyPath::new(&call.region, &alias.account, &key_id));
        Some(Self { name, key_id, alias })
    }

    /// Rejects a caller whom a policy denies `action` by the alias.
    pub(crate) fn check_alias_not_denied(
        &self,
        kms: &Kms,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        conditions: Conditions<'_>,
    ) -> Result<(), KmsError> {
        call.details.add_resource(&self.alias.arn);

        // A Deny can match the alias or its absence, so the key is tested with and without it.
        let without_alias = tables::aliases_of(view, &self.alias.account, &self.key_id);
        let mut with_alias = without_alias.clone();
        with_alias.push(self.alias.name.clone());

        for aliases in [without_alias, with_alias] {
            let conditions = |condition: &str| match condition {
                "kms:RequestAlias" => one(&self.alias.name),
                "kms:ResourceAliases" => Some(aliases.clone()),
                _ => conditions.get(condition),
            };
            kms.check_not_denied(view, call, action, &self.name, Conditions::of(&conditions))?;
        }
        Ok(())
    }
}

/// The previous keys of an alias after it has moved to `target_key_id`, oldest first.
pub(crate) fn after_move(view: &dyn View, alias: &AliasRecord, target_key_id: &str) -> Vec<String> {
    if !feature_level::is_reached(view, LEVEL) {
        return Vec::new();
    }

    let mut key_ids = alias.previous_key_ids.clone();
    key_ids.push(alias.target_key_id.clone());
    key_ids.retain(|key_id| key_id != target_key_id);

    // Deleted keys stay while there is room, because a backup can restore them.
    if key_ids.len() > PREVIOUS_KEYS_MAX {
        let first_deleted = key_ids.iter().position(|key_id| tables::owner(view, key_id).is_none());
        key_ids.remove(first_deleted.unwrap_or(0));
    }
    key_ids
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestKms};

    fn at_level(feature_level: u32) -> TestKms {
        let test = TestKms::new();
        test.set_feature_level(feature_level);
        test
    }

    fn alias(previous_key_ids: &[String]) -> AliasRecord {
        let previous_key_ids = previous_key_ids.to_vec();
        AliasRecord { target_key_id: "current".to_owned(), previous_key_ids, ..AliasRecord::default() }
    }

    #[test]
    fn the_target_is_never_a_previous_key() {
        let tables = at_level(LEVEL).tables();
        let alias = alias(&["old".to_owned()]);
        assert_eq!(after_move(&tables, &alias, "new"), ["old", "current"]);
        assert_eq!(after_move(&tables, &alias, "old"), ["current"]);
        assert_eq!(after_move(&tables, &alias, "current"), ["old"]);
    }

    #[test]
    fn a_full_list_drops_a_deleted_key_before_the_oldest() {
        let test = at_level(LEVEL);
        let mut key_ids: Vec<_> = (0..PREVIOUS_KEYS_MAX).map(|number| number.to_string()).collect();
        let full = alias(&key_ids);
        key_ids.push("current".to_owned());
        test.commit(|writes| {
            for key_id in &key_ids {
                tables::put_owner(writes, &ACCOUNT.parse().expect("an account"), key_id);
            }
        });
        assert_eq!(after_move(&test.tables(), &full, "new"), key_ids[1..]);

        let deleted = key_ids.remove(7);
        test.commit(|writes| writes.delete(tables::directory_row(&deleted)));
        assert_eq!(after_move(&test.tables(), &full, "new"), key_ids);
    }

    #[test]
    fn no_key_is_recorded_below_the_feature_level() {
        let test = at_level(LEVEL - 1);
        assert!(after_move(&test.tables(), &alias(&[]), "new").is_empty());
    }
}
