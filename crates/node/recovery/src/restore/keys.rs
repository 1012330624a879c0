//! Copies KMS keys into the running cluster: from the tables of a backup or a snapshot file, or from another Region.

use super::resources::{RestoreContext, UNCHANGED, check_not_closed};
use crate::Host;
use crate::RestoreError;
use crate::limits;
use crypto::RecordOwner;
use kms::{RequestKeyCommand, RestoredKey, SavedKey};
use operation::{Fault, Regions, ServiceError as _};
use state_machine::{AccountId, Command, Region, Replica as _, RequestId, feature_level};
use tokio::time::{sleep, timeout};

impl RestoreContext<'_> {
    /// Restores a key, also one that was deleted on purpose. Deleted imports return only if the key `is_named` by the operator.
    pub(crate) async fn restore_key(&self, name: &str, is_named: bool) -> Result<&'static str, RestoreError> {
        let saved = kms::saved_key(&*self.past.local(), &self.account, name);
        let mut saved = saved.ok_or(RestoreError::NoSuchKey)?;
        let present = kms::saved_key(&*self.host.replica().read().await?, &self.account, saved.key_id());

        let can_merge = self.host.require_level(feature_level::FORKS).is_ok();
        if can_merge && present.is_none() && !saved.is_pending_deletion() {
            // The key returns disabled, with all its aliases.
            saved.for_merge(true, |_| true);
        } else if saved.is_multi_region() && present.is_none_or(|key| key.is_pending_deletion()) {
            return Err(RestoreError::MultiRegionKey);
        }

        if saved.is_missing_in(&*self.host.replica().local()) {
            crate::lost_writes::check_manageable(self.host, self.past, &saved)?;
            let rows = crate::lost_writes::rows_of_lost_key(self, &saved);
            crate::lost_writes::note_copied_rows(self.host, rows).await?;
        }
        let is_restored = self.copy_key(&saved).await?;
        let imports = {
            let present = self.host.replica().read().await?;
            saved.lost_imports(&*self.past.local(), &*present)
        };
        let has_imports = is_named && self.add_material(imports).await?;
        let has_material = self.copy_material(&saved).await? || has_imports;
        Ok(match (is_restored, has_material) {
            (true, _) => describe_restored(self.present_key_state(&saved)),
            (false, true) if has_imports => "restored its imported material; a key that had none is disabled",
            (false, true) => "restored its lost material",
            (false, false) => UNCHANGED,
        })
    }

    /// AWS's name for the state of a key that exists in the running cluster.
    fn present_key_state(&self, saved: &SavedKey) -> Option<&'static str> {
        let page = kms::inventory(&*self.host.replica().local(), &saved.row(), 1);
        page.keys.first().map(|key| key.state)
    }

    /// Copies a key with its own material, aliases and grants. Returns false if the cluster has the key already.
    pub(crate) async fn copy_key(&self, saved: &SavedKey) -> Result<bool, RestoreError> {
        let mut is_restored = false;
        for command in saved
            .sealed_for(&self.region, |owner, record| self.reseal(owner, record))
            .ok_or(RestoreError::UndecryptableMaterial)?
        {
            if RestoredKey::of(&self.propose_to_kms(command).await?) == RestoredKey::Unchanged {
                break;
            }
            is_restored = true;
        }
        Ok(is_restored)
    }

    /// Copies the default key of a service, or the material that it lacks. It gets its alias only if that is free.
    pub(crate) async fn copy_default_key(&self, key_id: &str) -> Result<(), RestoreError> {
        let Some(mut saved) = kms::saved_key(&*self.past.local(), &self.account, key_id) else { return Ok(()) };
        saved.for_merge(false, |_| true);
        self.copy_key(&saved).await?;
        self.copy_material(&saved).await.map(drop)
    }

    /// Copies the material that an existing key lacks. Returns false if there is none.
    pub(crate) async fn copy_material(&self, saved: &SavedKey) -> Result<bool, RestoreError> {
        let lost = {
            let present = self.host.replica().read().await?;
            saved.lost_material(&*self.past.local(), &*present)
        };
        if !lost.materials.is_empty() && !saved.takes_more_material(&*self.host.replica().local()) {
            return Err(RestoreError::ConflictingMaterial);
        }
        self.add_material(lost).await
    }

    async fn add_material(&self, lost: kms::AddForkedMaterialCommand) -> Result<bool, RestoreError> {
        if lost.materials.is_empty() {
            return Ok(false);
        }
        let command = lost
            .sealed_for(&self.region, |owner, record| self.reseal(owner, record))
            .ok_or(RestoreError::UndecryptableMaterial)?;
        self.propose_to_kms(command).await.map(|()| true)
    }

    /// Re-encrypts a record under the cluster's keyring. A file can have records that are newer than its own keyring,
    /// so the cluster's is the fallback for decryption.
    fn reseal(&self, owner: &RecordOwner, record: &[u8]) -> Option<Vec<u8>> {
        let vault = self.host.vault();
        vault.reseal_from(&self.past.vault, owner, record).or_else(|_| vault.reseal(owner, record)).ok()
    }

    async fn propose_to_kms<C: Command>(&self, command: C) -> Result<C::Reply, RestoreError> {
        self.host.require_level(C::LEVEL)?;
        let proposed =
            state_machine::propose(self.host.replica(), RequestId(crypto::random_bytes()), vec![], command).await;
        let reply = proposed?;
        reply.map_err(|refusal| RestoreError::from(Fault::from(kms::KmsError::of_refusal(&refusal))))
    }
}

/// Asks another Region for a multi-Region key, and waits until all its material is here.
pub async fn request_key(
    host: &dyn Host,
    regions: &dyn Regions,
    source_region: &Region,
    account: &AccountId,
    name: &str,
) -> Result<&'static str, RestoreError> {
    host.require_level(feature_level::FORKS)?;
    check_not_closed(host, account).await?;
    let key_id = name.rsplit_once(":key/").map_or(name, |(_, key_id)| key_id);
    let exists = kms::saved_key(&*host.replica().local(), account, key_id).is_some();

    let request =
        RequestKeyCommand { account: account.to_string(), key_id: key_id.to_owned(), region: host.region().to_owned() };
    let response = operation::apply_in(regions, source_region, &request).await;
    let response = response.map_err(|_| RestoreError::RegionUnreachable(source_region.clone()))?;
    let ids = response.map(|response| response.outcome.material_ids).unwrap_or_default();
    if ids.is_empty() {
        return Err(RestoreError::RegionLacksKey(source_region.clone()));
    }

    let arrived = async {
        while !kms::has_materials(&*host.replica().local(), account, key_id, &ids) {
            sleep(limits::KEY_REQUEST_POLL).await;
        }
    };
    let late = RestoreError::RegionTimeout(source_region.clone());
    timeout(limits::KEY_REQUEST_TIMEOUT, arrived).await.map_err(|_| late)?;
    Ok(if exists { "has all material of that Region" } else { "restored, disabled, with the policy of that Region" })
}

/// The outcome of a restore for the operator. `state` is AWS's name for the state of the key afterwards.
fn describe_restored(state: Option<&str>) -> &'static str {
    match state {
        Some("Disabled") => "restored, disabled",
        Some("PendingImport") => "restored, pending import: import its material again",
        _ => "restored",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_disabled_key_is_reported_as_disabled() {
        assert_eq!(describe_restored(Some("Disabled")), "restored, disabled");
        assert!(describe_restored(Some("PendingImport")).starts_with("restored, pending import"));
        assert_eq!(describe_restored(Some("Enabled")), "restored");
    }
}
