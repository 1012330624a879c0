//! The ids of destroyed versions. A secret keeps them, so that no retried write, late update of a replica, restore or
//! merge brings a value back. When the secret is deleted, they move to a row of their own.

use crate::SecretsError;
use crate::limits::DESTROYED_VERSIONS_MAX;
use crate::tables::state::DestroyedVersions;
use crate::tables::{self, FORMAT, SecretRecord};
use state_machine::{AccountId, View, Writes, feature_level, get_message};

impl SecretRecord {
    /// True if the version with this id was destroyed.
    pub(crate) fn has_destroyed(&self, version_id: &str) -> bool {
        self.destroyed_versions.iter().any(|destroyed| destroyed == version_id)
    }

    /// Rejects the id of a destroyed version.
    pub(crate) fn check_not_destroyed(&self, version_id: &str) -> Result<(), SecretsError> {
        if self.has_destroyed(version_id) {
            return Err(SecretsError::VersionDestroyed { version: version_id.to_owned() });
        }
        Ok(())
    }
}

/// The ids that `view` knows as destroyed for a saved secret: those of the secret with its name, and those that it has left.
pub(crate) fn ids(view: &dyn View, account: &AccountId, saved: &SecretRecord) -> Vec<String> {
    let of_existing = tables::secret(view, account, &saved.name).unwrap_or_default().destroyed_versions;
    let left: Option<DestroyedVersions> = get_message(view, tables::destroyed_row(account, saved).as_bytes());
    [of_existing, left.unwrap_or_default().version_ids].concat()
}

/// True if [`ids`] is complete for a secret that was deleted after `past`. A deletion below feature level 4 has left no ids.
pub(crate) fn are_known(past: &dyn View, present: &dyn View, account: &AccountId, saved: &SecretRecord) -> bool {
    feature_level::of(past) >= feature_level::RESTORED_VALUES
        || present.get(tables::destroyed_row(account, saved).as_bytes()).is_some()
}

/// Keeps the ids of a secret that is deleted. A restore would otherwise bring these versions back with its history.
pub(crate) fn keep(view: &dyn View, writes: &mut Writes, account: &AccountId, record: &SecretRecord) {
    if !record.destroyed_versions.is_empty() && feature_level::of(view) >= feature_level::RESTORED_VALUES {
        let left = DestroyedVersions { format: FORMAT, version_ids: record.destroyed_versions.clone() };
        writes.put_message(tables::destroyed_row(account, record), &left);
    }
}

/// Moves the ids that a deleted secret has left into the record with which it comes back.
pub(crate) fn take_back(view: &dyn View, writes: &mut Writes, account: &AccountId, record: &mut SecretRecord) {
    let row = tables::destroyed_row(account, record);
    let Some(DestroyedVersions { version_ids, .. }) = get_message(view, row.as_bytes()) else { return };
    writes.delete(row);

    record.destroyed_versions.retain(|id| !version_ids.contains(id));
    record.destroyed_versions.extend(version_ids);
    let forgotten = record.destroyed_versions.len().saturating_sub(DESTROYED_VERSIONS_MAX);
    record.destroyed_versions.drain(..forgotten);
}

/// The ids of the versions of the secret `name` that were destroyed in the `lost` history, and that `present` still has.
pub fn lost_destructions(lost: &dyn View, present: &dyn View, account: &AccountId, name: &str) -> Vec<String> {
    let mut destroyed = tables::secret(lost, account, name).unwrap_or_default().destroyed_versions;
    destroyed.retain(|version_id| tables::version(present, account, name, version_id).is_some());
    destroyed
}
