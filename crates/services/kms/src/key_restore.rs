//! Restores a key from the tables of a backup: its record, every version of its material, its aliases and grants. The key is
//! disabled afterwards, or pending import if it lacks imported material, as after CancelKeyDeletion.
//!
//! A key can have 50,000 grants, which do not fit into one command. Each command has the whole key and some of its
//! grants. The key's record notes that more grants follow, so that an interrupted restore can be retried.
//!
//! The same command merges lost writes: those that the cluster acknowledged, and dropped in a disaster recovery.
//! Here, `past` is the tables of the backup or of the lost history, and `present` those of the running cluster.

use crate::key_spec::KeyKind;
use crate::limits::{GRANTS_RESTORED_MAX, MERGED_DELETION_MILLIS_MIN};
use crate::material::sealed_records;
use crate::symmetric::key_identity;
use crate::tables::state::{
    AddForkedMaterialCommand, ReplicaMaterial, RestoreKeyCommand, RestoreKeyReply, RestoredAlias, RestoredMaterial,
};
use crate::tables::{self, AliasRecord, GrantRecord, KeyOrigin, KeyRecord, KeyState, MaterialRecord};
use crate::{forked_material, key_due, key_state, material_exchange, material_expiry, stored_key};
use access::quota::{self, Quota};
use crypto::RecordOwner;
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Refusal, Region, Timestamp, View, Writes, cluster, feature_level, kind, shredding,
};
use std::collections::BTreeMap;

/// From this feature level on, a restored key that lacks imported material is always pending import.
const MATERIAL_CHECK_LEVEL: u32 = 3;

/// A key as a backup has it. Its material is sealed under the keyring of that time.
pub struct SavedKey(RestoreKeyCommand);

/// The result of a key's restore.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RestoredKey {
    /// The key exists, and is not to be deleted.
    Unchanged,
    /// The key was restored.
    Restored,
}

impl RestoredKey {
    /// Reads the reply of the command.
    pub fn of(reply: &RestoreKeyReply) -> Self {
        if reply.is_restored { Self::Restored } else { Self::Unchanged }
    }
}

/// The ids of the account's own keys, without those of services.
pub fn customer_keys(view: &dyn View, account: &AccountId) -> Vec<String> {
    let rows = state_machine::scan_all(view, tables::key_rows(account).as_bytes()).into_iter();
    let records = rows.map(|(_, row)| KeyRecord::decode(row.as_slice()).expect("a row of a key is a key record"));
    records.filter(|record| record.managed_by.is_empty()).map(|record| record.key_id).collect()
}

/// The account and the id of every key, also of those of services.
pub fn all_keys(view: &dyn View) -> impl Iterator<Item = (AccountId, String)> {
    let rows = state_machine::scan_lazily(view, tables::all_key_rows());
    rows.map(|(row, _)| (tables::account_of_key_row(&row), tables::key_id_of_row(&row)))
}

/// True if `present` lacks the key that `name` names: a key id, or an alias in the older tables `past`.
pub fn is_lost(past: &dyn View, present: &dyn View, account: &AccountId, name: &str) -> bool {
    let alias = tables::alias(past, account, name);
    tables::owner(present, alias.as_ref().map_or(name, |alias| &alias.target_key_id)).is_none()
}

/// Reads a key from the tables of a backup, by its id, ARN or alias.
pub fn saved_key(view: &dyn View, account: &AccountId, name: &str) -> Option<SavedKey> {
    let alias = tables::alias(view, account, name);
    let key_id = alias.as_ref().map_or(name, |alias| alias.target_key_id.as_str());
    let key_id = key_id.rsplit_once(":key/").map_or(key_id, |(_, key_id)| key_id);
    let record = tables::key(view, account, key_id)?;

    let materials = tables::materials(view, account, key_id).into_iter();
    let aliases = tables::aliases_of(view, account, key_id).into_iter();
    let alias = |name: String| RestoredAlias { alias: tables::alias(view, account, &name), name };
    let grants = state_machine::scan_all(view, tables::grant_rows(account, key_id).as_bytes()).into_iter();
    Some(SavedKey(RestoreKeyCommand {
        account: account.to_string(),
        record: Some(record),
        materials: materials
            .map(|(version, material)| RestoredMaterial { version, material: Some(material) })
            .collect(),
        aliases: aliases.map(alias).collect(),
        grants: grants
            .map(|(_, row)| GrantRecord::decode(row.as_slice()).expect("a row of grants is a grant"))
            .collect(),
        grants_follow: false,
        is_merge: false,
    }))
}

impl SavedKey {
    /// True if the key was pending deletion at the time of the backup.
    pub fn is_pending_deletion(&self) -> bool {
        self.0.record.as_ref().is_some_and(|record| record.state() == KeyState::PendingDeletion)
    }

    /// True for a multi-Region key. Its related keys in other Regions know nothing of a restore.
    pub fn is_multi_region(&self) -> bool {
        self.0.record.as_ref().is_some_and(|record| record.multi_region.is_some())
    }

    /// Its id.
    pub fn key_id(&self) -> &str {
        self.0.record.as_ref().map_or("", |record| &record.key_id)
    }

    /// The key of its row.
    pub fn row(&self) -> Vec<u8> {
        tables::key_row(&self.account(), self.key_id()).into()
    }

    /// True if `present` lacks the key, or its restore was interrupted there.
    pub fn is_missing_in(&self, present: &dyn View) -> bool {
        tables::key(present, &self.account(), self.key_id()).is_none_or(|record| record.misses_grants)
    }

    /// Turns the restore into a merge of lost writes. The key keeps the aliases whose rows `is_free` accepts. It keeps
    /// its state, unless `is_disabled` is set or it loses an alias.
    pub fn for_merge(&mut self, is_disabled: bool, is_free: impl Fn(&[u8]) -> bool) {
        let account = self.account();
        self.0.is_merge = true;
        let alias_count = self.0.aliases.len();
        self.0.aliases.retain(|alias| is_free(tables::alias_row(&account, &alias.name).as_bytes()));

        // A Deny can depend on an alias, so the key could permit more without it.
        let is_disabled = is_disabled || self.0.aliases.len() < alias_count;
        // The key of a service stays enabled, because nobody could enable it again.
        let record = self.0.record.get_or_insert_default();
        if is_disabled && record.state() == KeyState::Enabled && record.managed_by.is_empty() {
            record.set_state(KeyState::Disabled);
        }
    }

    /// The command that adds the material which the key has in `past`, and lacks in `present`. Leaves out what was deleted there.
    pub fn lost_material(&self, past: &dyn View, present: &dyn View) -> AddForkedMaterialCommand {
        let known = forked_material::own_and_forked(present, &self.account(), self.key_id());
        let mut own = tables::materials(past, &self.account(), self.key_id());
        // Material that is pending rotation has encrypted nothing.
        own.retain(|version, _| self.0.record.as_ref().is_some_and(|record| *version <= record.material_version));

        let materials = own
            .into_iter()
            .chain(forked_material::of_key(past, &self.account(), self.key_id()))
            .filter(|(_, material)| !material.sealed.is_empty())
            .filter(|(version, material)| !forked_material::is_among(&known, *version, &material.material_id))
            .map(|(version, material)| ReplicaMaterial { version, material: Some(material) });
        AddForkedMaterialCommand {
            account: self.0.account.clone(),
            key_id: self.key_id().to_owned(),
            materials: materials.collect(),
            imports: false,
        }
    }

    /// The command that imports material again which `present` has deleted, or lets expire earlier than `past`.
    pub fn lost_imports(&self, past: &dyn View, present: &dyn View) -> AddForkedMaterialCommand {
        let mut materials = Vec::new();
        for (version, lost) in tables::materials(past, &self.account(), self.key_id()) {
            let Some(own) = tables::material(present, &self.account(), self.key_id(), version) else { continue };
            let expires_earlier = own.valid_to > 0 && (lost.valid_to == 0 || own.valid_to < lost.valid_to);
            if own.material_id == lost.material_id
                && !lost.sealed.is_empty()
                && (own.sealed.is_empty() || expires_earlier)
            {
                materials.push(ReplicaMaterial { version, material: Some(lost) });
            }
        }
        AddForkedMaterialCommand {
            account: self.0.account.clone(),
            key_id: self.key_id().to_owned(),
            materials,
            imports: true,
        }
    }

    /// False for a key pair or an HMAC key that has material in `present`. Only symmetric ciphertexts name their material.
    pub fn takes_more_material(&self, present: &dyn View) -> bool {
        let record = tables::key(present, &self.account(), self.key_id());
        record.is_none_or(|record| record.material_version == 0 || KeyKind::of(&record).is_symmetric())
    }

    /// True if it is disabled.
    pub fn is_disabled(&self) -> bool {
        self.0.record.as_ref().is_some_and(|record| record.state() == KeyState::Disabled)
    }

    fn account(&self) -> AccountId {
        self.0.account.parse().expect("it was an account's")
    }

    /// The commands that restore the key, in their order. `seal` seals a record under the present keyring.
    pub fn sealed_for(
        &self,
        region: &Region,
        seal: impl Fn(&RecordOwner, &[u8]) -> Option<Vec<u8>>,
    ) -> Option<Vec<RestoreKeyCommand>> {
        let mut command = self.0.clone();
        let account = self.account();
        let key_id = command.record.as_ref().map(|record| record.key_id.clone()).unwrap_or_default();

        for RestoredMaterial { version, material } in &mut command.materials {
            let row = tables::material_row(&account, &key_id, *version);
            let material = material.as_mut()?;
            for (owner, record) in sealed_records(region, row.as_bytes(), &material.encode_to_vec()) {
                material.sealed = seal(&owner, &record)?;
            }
        }

        let mut grants = std::mem::take(&mut command.grants);
        let mut commands = Vec::new();
        loop {
            let others = grants.split_off(grants.len().min(GRANTS_RESTORED_MAX));
            let grants_follow = !others.is_empty();
            commands.push(RestoreKeyCommand { grants, grants_follow, ..command.clone() });
            if !grants_follow {
                return Some(commands);
            }
            grants = others;
        }
    }
}

impl AddForkedMaterialCommand {
    /// As [`SavedKey::sealed_for`].
    pub fn sealed_for(
        mut self,
        region: &Region,
        seal: impl Fn(&RecordOwner, &[u8]) -> Option<Vec<u8>>,
    ) -> Option<Self> {
        for ReplicaMaterial { version, material } in &mut self.materials {
            let owner = RecordOwner::KeyMaterial(key_identity(region, &self.account, &self.key_id, *version));
            let material = material.as_mut()?;
            material.sealed = seal(&owner, &material.sealed)?;
        }
        Some(self)
    }
}

impl Command for RestoreKeyCommand {
    const KIND: u32 = kind::KMS + 60;
    type Reply = RestoreKeyReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<RestoreKeyReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let saved = self.record.clone().unwrap_or_default();
        if let Some(current) = tables::key(view, &account, &saved.key_id) {
            return Ok(self.restore_existing(at, view, &account, &current));
        }

        let mut writes = Writes::new();
        // The key counts towards the quota, but is restored even above it.
        if !self.is_merge || saved.managed_by.is_empty() {
            quota::take_beyond(view, &mut writes, &account, Quota::KmsKeys);
        }
        // The dry run of a node without a cluster finds no Region. Its writes are discarded.
        if cluster::record(view).is_some() {
            shredding::forget(view, &mut writes, &key_state::arn(view, &account, &saved.key_id));
        }

        let key_store_ids = (saved.key_store_id.clone(), saved.stored_key_id.clone());
        let grants = self.grants.len().try_into().expect("a command has few grants");
        let saved = KeyRecord { grants, misses_grants: self.grants_follow, ..saved };
        let saved = if self.is_merge {
            with_extended_waiting_period(at, saved)
        } else {
            deactivated(view, saved, &by_version(&self.materials))
        };
        // Reserves the key's id in its custom key store, if it has one.
        let record = stored_key::place(view, &mut writes, &account, saved, key_store_ids)?;
        if self.is_merge {
            material_exchange::offer_to_related(&mut writes, at, &account, &record);
        }
        key_due::put_key(&mut writes, &account, None, &record);
        tables::put_owner(&mut writes, &account, &record.key_id);

        for RestoredMaterial { version, material } in self.materials {
            let material = material.unwrap_or_default();
            material_expiry::schedule(&mut writes, &account, &record.key_id, version, &material);
            tables::put_material(&mut writes, &account, &record.key_id, version, &material);
        }
        for RestoredAlias { name, alias } in self.aliases {
            // The alias may have been given to another key since the backup.
            if tables::alias(view, &account, &name).is_none() {
                let alias = AliasRecord { updated_at: at.as_millis(), ..alias.unwrap_or_default() };
                tables::put_alias(&mut writes, &account, &name, None, &alias);
            }
        }
        self.grants.iter().for_each(|grant| tables::put_grant(&mut writes, &account, &record.key_id, grant));
        Ok(Applied { writes, reply: RestoreKeyReply { is_restored: true } })
    }
}

impl RestoreKeyCommand {
    /// Restores a key that still exists: only cancels its deletion, and adds the grants that are missing.
    fn restore_existing(
        &self,
        at: Timestamp,
        view: &dyn View,
        account: &AccountId,
        current: &KeyRecord,
    ) -> Applied<RestoreKeyReply> {
        let mut writes = Writes::new();
        let cancels_deletion = current.state() == KeyState::PendingDeletion && !self.is_merge;
        // At the end of the waiting period, grants may be gone already.
        let misses_grants = current.misses_grants || (cancels_deletion && at.as_millis() >= current.deletion_at);
        if !cancels_deletion && !misses_grants {
            return Applied { writes, reply: RestoreKeyReply { is_restored: false } };
        }

        let mut restored = current.clone();
        if cancels_deletion {
            restored = deactivated(view, restored, &tables::materials(view, account, &current.key_id));
        }
        restored.misses_grants = misses_grants && self.grants_follow;
        if misses_grants {
            for grant in &self.grants {
                if tables::grant(view, account, &current.key_id, &grant.grant_id).is_none() {
                    tables::put_grant(&mut writes, account, &current.key_id, grant);
                    restored.grants += 1;
                }
            }
        }
        key_due::put_key(&mut writes, account, Some(current), &restored);
        Applied { writes, reply: RestoreKeyReply { is_restored: true } }
    }
}

/// The owner may have cancelled a deletion in writes that are still lost, so the key gets a new waiting period.
fn with_extended_waiting_period(at: Timestamp, mut record: KeyRecord) -> KeyRecord {
    if record.state() == KeyState::PendingDeletion {
        record.deletion_at = record.deletion_at.max(at.as_millis() + MERGED_DELETION_MILLIS_MIN);
    }
    record
}

fn by_version(materials: &[RestoredMaterial]) -> BTreeMap<u32, MaterialRecord> {
    materials.iter().map(|restored| (restored.version, restored.material.clone().unwrap_or_default())).collect()
}

/// True if the key's material is imported, and it never had any, or a version up to the current one was deleted.
fn lacks_imported_material(record: &KeyRecord, materials: &BTreeMap<u32, MaterialRecord>) -> bool {
    let was_never_imported = record.material_version == 0;
    let has_deleted_version =
        materials.range(..=record.material_version).any(|(_, material)| material.sealed.is_empty());
    record.origin() == KeyOrigin::External && (was_never_imported || has_deleted_version)
}

/// The record of a restored key: disabled or pending import, and without a scheduled deletion.
fn deactivated(view: &dyn View, record: KeyRecord, materials: &BTreeMap<u32, MaterialRecord>) -> KeyRecord {
    // The state of a key that is pending deletion does not show whether it has its material.
    let needs_import = record.state() == KeyState::PendingImport
        || (feature_level::is_reached(view, MATERIAL_CHECK_LEVEL) && lacks_imported_material(&record, materials));
    let state = if needs_import { KeyState::PendingImport } else { KeyState::Disabled };
    KeyRecord { state: state.into(), deletion_at: 0, deletion_window_days: 0, ..record }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestKms, context};
    use proto::kms::v1::{GrantOperation, KeySpec, KeyUsageType};
    use state_machine::DAY_MILLIS;

    fn restore(test: &TestKms, command: &RestoreKeyCommand) -> bool {
        let applied = command.clone().apply(test.now(), &test.tables()).expect("never refused");
        test.commit(|writes| writes.extend(applied.writes));
        applied.reply.is_restored
    }

    fn commands(saved: SavedKey) -> Vec<RestoreKeyCommand> {
        let region = "us-east-1".parse().expect("a Region");
        saved.sealed_for(&region, |_, record| Some(record.to_vec())).expect("sealed")
    }

    #[test]
    fn a_deleted_key_comes_back_disabled_with_all_that_belongs_to_it() {
        let test = TestKms::new();
        let key = test.create_key();
        let account = ACCOUNT.parse().expect("an account");
        test.create_alias("alias/a", &key);
        let blob = test.encrypt(&key, b"x", &context(&[]));
        test.rotate_on_demand(&key);
        test.disable(&key);
        let before = test.state();
        for name in [format!("arn:aws:kms:us-east-1:{ACCOUNT}:key/{key}").as_str(), "alias/a"] {
            let found = saved_key(&test.tables(), &account, name).expect(name);
            assert_eq!(found.0.record.map(|record| record.key_id), Some(key.clone()), "{name}");
        }
        assert!(saved_key(&test.tables(), &account, "alias/b").is_none());
        let saved = saved_key(&test.tables(), &account, &key).expect("there");
        assert!(!saved.is_multi_region());
        let [command] = commands(saved).try_into().expect("one command");
        assert!(!restore(&test, &command), "the key is there");

        // A restore cancels a pending deletion.
        test.schedule_deletion(&key, 7);
        assert!(restore(&test, &command), "it was to be deleted");
        assert!(test.describe(&key).deletion_date.is_none());

        // After the deletion, it brings back the same rows. Only the aliases have a new time, and `restore` counts no bytes.
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        assert!(saved_key(&test.tables(), &account, &key).is_none());
        assert_eq!(shredding::deleted(&test.tables(), &[], 9).0.len(), 1);
        assert!(restore(&test, &command));
        assert!(shredding::deleted(&test.tables(), &[], 9).0.is_empty(), "the inventory has it twice");
        let differing = [state_machine::Table::KmsAliases, state_machine::Table::StoredBytes].map(|table| table as u8);
        let is_compared = |row: &&state_machine::Row| !differing.contains(&row.0[0]);
        let after = test.state();
        assert_eq!(
            after.iter().filter(is_compared).collect::<Vec<_>>(),
            before.iter().filter(is_compared).collect::<Vec<_>>()
        );
        assert_eq!(test.aliases_of(&key), ["alias/a"]);
        assert_eq!(customer_keys(&test.tables(), &account), [key]);
        assert!(!blob.is_empty());
    }

    /// Saves a key while it is pending deletion. Checks its state after a restore before and after the deletion.
    fn check_restored_state(test: &TestKms, key_id: &str, expected: KeyState) {
        let account = ACCOUNT.parse().expect("an account");
        let state = || tables::key(&test.tables(), &account, key_id).map(|record| record.state());
        test.schedule_deletion(key_id, 7);
        let SavedKey(command) = saved_key(&test.tables(), &account, key_id).expect("the key exists");
        assert!(restore(test, &command));
        assert_eq!(state(), Some(expected), "restored before its deletion");

        test.schedule_deletion(key_id, 7);
        test.pass_days(7);
        assert_eq!(state(), None);
        assert!(restore(test, &command));
        assert_eq!(state(), Some(expected), "restored after its deletion");
    }

    #[test]
    fn a_restored_key_without_its_imported_material_is_pending_import() {
        let test = TestKms::new();
        let never_imported = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        check_restored_state(&test, &never_imported, KeyState::PendingImport);

        let imported = test.create_imported_key();
        check_restored_state(&test, &imported, KeyState::Disabled);
        test.delete_material(&imported);
        check_restored_state(&test, &imported, KeyState::PendingImport);
    }

    #[test]
    fn a_restore_does_not_check_the_material_below_its_feature_level() {
        let test = TestKms::new();
        test.set_feature_level(MATERIAL_CHECK_LEVEL - 1);
        let never_imported = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        check_restored_state(&test, &never_imported, KeyState::Disabled);
    }

    #[test]
    fn a_key_whose_deletion_has_begun_gets_its_grants_back() {
        let test = TestKms::new();
        let key = test.create_key();
        let account = ACCOUNT.parse().expect("an account");
        test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]);
        let SavedKey(command) = saved_key(&test.tables(), &account, &key).expect("there");
        test.schedule_deletion(&key, 7);
        test.set_time(test.now().plus_millis(7 * DAY_MILLIS));
        let record = tables::key(&test.tables(), &account, &key).expect("there");
        test.commit(|writes| {
            tables::delete_grant(writes, &account, &key, &command.grants[0]);
            tables::put_key(writes, &account, &KeyRecord { grants: 0, ..record });
        });
        assert!(restore(&test, &command));
        let SavedKey(restored) = saved_key(&test.tables(), &account, &key).expect("there");
        assert_eq!((restored.grants, restored.record.map(|record| record.grants)), (command.grants, Some(1)));
    }

    #[test]
    fn many_grants_are_restored_in_parts_also_after_an_interruption() {
        let test = TestKms::new();
        let key = test.create_key();
        let account = ACCOUNT.parse().expect("an account");
        test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]);
        let SavedKey(mut saved) = saved_key(&test.tables(), &account, &key).expect("there");
        let grant = |number: usize| GrantRecord { grant_id: format!("{number:064}"), ..saved.grants[0].clone() };
        saved.grants = (0..=GRANTS_RESTORED_MAX).map(grant).collect();
        let [first, last] = commands(SavedKey(saved)).try_into().expect("two commands");
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        let grants = || {
            let rows = test.tables().scan(tables::grant_rows(&account, &key).as_bytes(), &[], usize::MAX).len();
            let record = tables::key(&test.tables(), &account, &key).expect("restored");
            assert_eq!(record.grants as usize, rows);
            rows
        };
        for (command, is_restored, expected) in [
            (&first, true, GRANTS_RESTORED_MAX),
            (&first, true, GRANTS_RESTORED_MAX),
            (&last, true, GRANTS_RESTORED_MAX + 1),
            (&first, false, GRANTS_RESTORED_MAX + 1),
        ] {
            assert_eq!((restore(&test, command), grants()), (is_restored, expected));
        }
    }

    #[test]
    fn the_command_is_pinned() {
        let command = RestoreKeyCommand {
            account: "a".to_owned(),
            record: Some(KeyRecord { key_id: "k".to_owned(), ..KeyRecord::default() }),
            materials: vec![RestoredMaterial { version: 1, material: None }],
            aliases: vec![RestoredAlias { name: "n".to_owned(), alias: None }],
            grants: vec![GrantRecord { grant_id: "g".to_owned(), ..GrantRecord::default() }],
            grants_follow: true,
            is_merge: false,
        };
        expect_test::expect!["0a0161120312016b1a02080122030a016e2a031201673001"]
            .assert_eq(&hex::encode(command.encode_to_vec()));
    }
}
