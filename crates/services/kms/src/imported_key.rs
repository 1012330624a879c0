//! Keys with imported material: how a change of one version affects the state and expiration of the key.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/importing-keys.html>. A version that has encrypted belongs to
//! the key permanently: if its material is deleted, the row stays, and only the same material can be imported again.
//! The version after the current one is pending rotation and can still be replaced.
//!
//! Replicas of a multi-Region key receive the list of materials from the primary key. Each material must be imported
//! into each replica ([0055](../../../../docs/decisions/0055-multi-region-keys.md)).

use crate::key_deletion::{Deleted, mark_for_shredding};
use crate::multi_region::with_next_revision;
use crate::tables::state::ReplicaMaterial;
use crate::tables::{self, Expiration, FORMAT, KeyRecord, KeyState, MaterialCause, MaterialRecord};
use crate::{forked_material, key_due, key_event, material_expiry};
use state_machine::{AccountId, Timestamp, View, Writes};
use std::collections::BTreeMap;

/// A key that a command changes.
pub(crate) struct ImportedKey<'a> {
    view: &'a dyn View,
    /// The owner.
    pub(crate) account: AccountId,
    previous: Option<KeyRecord>,
    /// Written by [`ImportedKey::finish`].
    pub(crate) record: KeyRecord,
    versions: BTreeMap<u32, MaterialRecord>,
    /// Whether the list of materials has changed. Related keys share this list.
    is_revised: bool,
    /// Whether material was deleted, of which old files may have copies.
    has_lost_material: bool,
    writes: Writes,
}

impl<'a> ImportedKey<'a> {
    /// The key as it is in `view`.
    pub(crate) fn load(view: &'a dyn View, account: AccountId, record: KeyRecord) -> Self {
        let previous = Some(record.clone());
        Self::with_change(view, account, previous, record)
    }

    /// A key that changes from `previous` to `record`; for [`ImportedKey::follow`].
    pub(crate) fn with_change(
        view: &'a dyn View,
        account: AccountId,
        previous: Option<KeyRecord>,
        record: KeyRecord,
    ) -> Self {
        let versions = tables::materials(view, &account, &record.key_id);
        Self {
            view,
            account,
            previous,
            record,
            versions,
            is_revised: false,
            has_lost_material: false,
            writes: Writes::new(),
        }
    }

    /// Takes over the primary key's list of materials. Material that was imported here stays if it is in the list.
    pub(crate) fn follow(&mut self, shared: Vec<ReplicaMaterial>) {
        // The primary key's Region may have lost a rotation with which this key has encrypted. So each used version
        // is kept as forked material, unless the list has the same material as a current or earlier version.
        let last_used_version = self.previous.as_ref().map_or(0, |previous| previous.material_version);
        let mut forked = Vec::new();
        for (version, own) in self.versions.range(..=last_used_version) {
            let listed =
                shared.iter().find(|other| other.version == *version).and_then(|other| other.material.as_ref());
            let is_listed = listed.is_some_and(|listed| listed.material_id == own.material_id);
            if !(is_listed && *version <= self.record.material_version) && forked_material::is_supported(self.view) {
                forked.push((*version, own.clone()));
            }
        }

        let own_versions: Vec<u32> = self.versions.keys().copied().collect();
        for version in own_versions {
            if shared.iter().all(|listed| listed.version != version) {
                self.remove(version);
            }
        }
        for ReplicaMaterial { version, material } in shared {
            let shared = material.expect("a command carries its materials");
            let own = self.versions.get(&version).filter(|own| own.material_id == shared.material_id).cloned();
            let MaterialRecord { sealed, valid_to, description, .. } = own.unwrap_or_default();
            self.put(version, MaterialRecord { sealed, valid_to, description, ..shared });
        }

        for (version, material) in forked {
            forked_material::put(&mut self.writes, &self.account, &self.record.key_id, version, &material);
        }
    }

    /// Deletes forked material. Its row stays, so that no merge brings it back. Returns false if there is no such material.
    pub(crate) fn delete_forked(&mut self, is_wanted: impl Fn(&MaterialRecord) -> bool) -> bool {
        let mut forked = forked_material::of_key(self.view, &self.account, &self.record.key_id);
        forked.retain(|(_, material)| is_wanted(material));
        for (version, material) in &forked {
            self.has_lost_material |= !material.sealed.is_empty();
            self.writes.evict(material.sealed.clone());
            let deleted = MaterialRecord { sealed: Vec::new(), valid_to: 0, ..material.clone() };
            forked_material::put(&mut self.writes, &self.account, &self.record.key_id, *version, &deleted);
        }
        !forked.is_empty()
    }

    /// The version with this material, whether or not the material is present.
    pub(crate) fn version_of(&self, material_id: &[u8]) -> Option<u32> {
        self.versions.iter().find(|(_, material)| material.material_id == material_id).map(|(version, _)| *version)
    }

    /// The version of the next new material.
    pub(crate) fn next_version(&self) -> u32 {
        self.record.material_version + 1
    }

    /// The material that is pending rotation, or pending import in a replica.
    pub(crate) fn pending(&self) -> Option<&MaterialRecord> {
        self.versions.get(&self.next_version())
    }

    /// Sets the material of a version. The key uses its first material at once; later ones are pending rotation.
    /// Without a `description`, the previous description stays.
    pub(crate) fn import(
        &mut self,
        at: Timestamp,
        version: u32,
        imported: MaterialRecord,
        description: Option<String>,
    ) {
        let new = MaterialRecord { created_at: at.as_millis(), ..MaterialRecord::default() };
        let MaterialRecord { created_at, cause, description: previous, .. } =
            self.versions.get(&version).cloned().unwrap_or(new);
        self.is_revised |= !self.versions.contains_key(&version);

        // Version 0 means that the key has never had material.
        if self.record.material_version == 0 {
            self.record.material_version = version;
            self.record.material_id.clone_from(&imported.material_id);
        }

        let description = description.unwrap_or(previous);
        self.put(version, MaterialRecord { format: FORMAT, created_at, cause, description, ..imported });
    }

    /// Deletes the material of a version.
    pub(crate) fn delete(&mut self, version: u32) {
        let Some(previous) = self.versions.get(&version).cloned() else { return };
        self.has_lost_material |= !previous.sealed.is_empty();
        // A pending version has encrypted nothing, so its row can go. But a replica keeps the primary key's list.
        if version == self.next_version() && !self.record.is_replica() {
            self.remove(version);
            self.is_revised = true;
        } else if !previous.sealed.is_empty() {
            self.put(version, MaterialRecord { sealed: Vec::new(), valid_to: 0, ..previous });
        }
    }

    /// Encrypts with the pending material from now on. Returns false if there is none.
    pub(crate) fn rotate(&mut self, at: Timestamp) -> bool {
        let Some(pending) = self.pending().filter(|pending| !pending.sealed.is_empty()).cloned() else { return false };
        self.is_revised = true;
        self.record.material_version += 1;
        self.record.material_id.clone_from(&pending.material_id);
        let cause = MaterialCause::OnDemand.into();
        self.put(self.record.material_version, MaterialRecord { created_at: at.as_millis(), cause, ..pending });
        true
    }

    /// The writes, including the key's record. The key is usable only while all its versions have their material.
    pub(crate) fn finish(mut self, at: Timestamp) -> Writes {
        let own = self.versions.range(..=self.record.material_version).map(|(_, material)| material);
        let (present, absent): (Vec<_>, Vec<_>) = own.partition(|material| !material.sealed.is_empty());
        let is_complete = !present.is_empty() && absent.is_empty();
        let expires_first = present.iter().map(|material| material.valid_to).filter(|valid_to| *valid_to > 0).min();
        self.record.expiration =
            (!present.is_empty()).then(|| Expiration { valid_to: expires_first.unwrap_or_default() });

        let state = match self.record.state() {
            state @ (KeyState::PendingDeletion | KeyState::PendingReplicaDeletion | KeyState::Updating) => state,
            KeyState::PendingImport if is_complete => KeyState::Enabled,
            state if is_complete => state,
            _ => KeyState::PendingImport,
        };
        self.record.state = state.into();

        let record = if self.is_revised { with_next_revision(at, self.record) } else { self.record };
        if self.has_lost_material {
            mark_for_shredding(self.view, &mut self.writes, at, &self.account, &record, Deleted::MaterialOnly);
        }
        let cause = self.versions.get(&record.material_version).map_or(MaterialCause::First, MaterialRecord::cause);
        // Emits an event only if the current version has risen.
        key_event::rotated(self.view, &mut self.writes, at, &self.account, self.previous.as_ref(), &record, cause);
        key_due::put_key(&mut self.writes, &self.account, self.previous.as_ref(), &record);
        self.writes
    }

    fn put(&mut self, version: u32, material: MaterialRecord) {
        self.forget(version);
        let key_id = &self.record.key_id;
        material_expiry::schedule(&mut self.writes, &self.account, key_id, version, &material);
        tables::put_material(&mut self.writes, &self.account, key_id, version, &material);
        self.versions.insert(version, material);
    }

    fn remove(&mut self, version: u32) {
        self.forget(version);
        self.writes.delete(tables::material_row(&self.account, &self.record.key_id, version));
    }

    /// Cancels the expiry of a version, and evicts its decrypted material from the caches of all nodes.
    fn forget(&mut self, version: u32) {
        if let Some(previous) = self.versions.remove(&version) {
            material_expiry::cancel(&mut self.writes, &self.account, &self.record.key_id, version, &previous);
            self.writes.evict(previous.sealed);
        }
    }
}
