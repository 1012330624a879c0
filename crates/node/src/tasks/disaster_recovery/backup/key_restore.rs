//! Copies KMS keys into the running cluster: from the tables of a backup or a snapshot file, or from another Region.

use super::resource_restore::{RestoreContext, UNCHANGED};
use crate::base::limits;
use crate::state::member::Member;
use crypto::RecordOwner;
use kms::{RequestKeyCommand, RestoredKey, SavedKey};
use operation::{Regions, ServiceError as _};
use state_machine::{AccountId, Command, Region, Replica as _, RequestId, feature_level};
use tokio::time::{sleep, timeout};

pub(super) const CONFLICT: &str = "the key has other imported material, and can use only one. Import the lost one into a new key, or use it in `operator restore --copy`";
const CANNOT_DECRYPT: &str = "the keyring in the backup does not open it";

impl RestoreContext<'_> {
    /// Restores a key, also one that was deleted on purpose. Deleted imports return only if the key `is_named` by the operator.
    pub(super) async fn restore_key(&self, name: &str, is_named: bool) -> Result<&'static str, String> {
        let saved = kms::saved_key(&*self.past.local(), &self.account, name);
        let mut saved = saved.ok_or("the backup has no such key")?;
        let present = kms::saved_key(
            &*self.member.node.read().await.map_err(|cause| cause.to_string())?,
            &self.account,
            saved.key_id(),
        );

        let can_merge = self.member.require_level(feature_level::FORKS).is_ok();
        if can_merge && present.is_none() && !saved.is_pending_deletion() {
            // The key returns disabled, with all its aliases.
            saved.for_merge(true, |_| true);
        } else if saved.is_multi_region() && present.is_none_or(|key| key.is_pending_deletion()) {
            return Err("this multi-Region key is restored by CancelKeyDeletion, or from another Region".to_owned());
        }

        let is_restored = self.copy_key(&saved).await?;
        let imports = {
            let present = self.member.node.read().await.map_err(|cause| cause.to_string())?;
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
        let page = kms::inventory(&*self.member.node.local(), &saved.row(), 1);
        page.keys.first().map(|key| key.state)
    }

    /// Copies a key with its own material, aliases and grants. Returns false if the cluster has the key already.
    pub(crate) async fn copy_key(&self, saved: &SavedKey) -> Result<bool, String> {
        let mut is_restored = false;
        for command in
            saved.sealed_for(&self.region, |owner, record| self.reseal(owner, record)).ok_or(CANNOT_DECRYPT)?
        {
            if RestoredKey::of(&self.propose_to_kms(command).await?) == RestoredKey::Unchanged {
                break;
            }
            is_restored = true;
        }
        Ok(is_restored)
    }

    /// Copies the default key of a service, or the material that it lacks. It gets its alias only if that is free.
    pub(super) async fn copy_default_key(&self, key_id: &str) -> Result<(), String> {
        let Some(mut saved) = kms::saved_key(&*self.past.local(), &self.account, key_id) else { return Ok(()) };
        saved.for_merge(false, |_| true);
        self.copy_key(&saved).await?;
        self.copy_material(&saved).await.map(drop)
    }

    /// Copies the material that an existing key lacks. Returns false if there is none.
    pub(crate) async fn copy_material(&self, saved: &SavedKey) -> Result<bool, String> {
        let lost = {
            let present = self.member.node.read().await.map_err(|cause| cause.to_string())?;
            saved.lost_material(&*self.past.local(), &*present)
        };
        if !lost.materials.is_empty() && !saved.takes_more_material(&*self.member.node.local()) {
            return Err(CONFLICT.to_owned());
        }
        self.add_material(lost).await
    }

    async fn add_material(&self, lost: kms::AddForkedMaterialCommand) -> Result<bool, String> {
        if lost.materials.is_empty() {
            return Ok(false);
        }
        let command =
            lost.sealed_for(&self.region, |owner, record| self.reseal(owner, record)).ok_or(CANNOT_DECRYPT)?;
        self.propose_to_kms(command).await.map(|()| true)
    }

    /// Re-encrypts a record under the cluster's keyring. A file can have records that are newer than its own keyring,
    /// so the cluster's is the fallback for decryption.
    fn reseal(&self, owner: &RecordOwner, record: &[u8]) -> Option<Vec<u8>> {
        let vault = &self.member.vault;
        vault.reseal_from(&self.past.vault, owner, record).or_else(|_| vault.reseal(owner, record)).ok()
    }

    async fn propose_to_kms<C: Command>(&self, command: C) -> Result<C::Reply, String> {
        self.member.require_level(C::LEVEL).map_err(|cause| cause.to_string())?;
        let proposed =
            state_machine::propose(&*self.member.node, RequestId(crypto::random_bytes()), vec![], command).await;
        let reply = proposed.map_err(|cause| cause.to_string())?;
        reply.map_err(|refusal| super::describe_fault(kms::KmsError::of_refusal(&refusal).into()))
    }
}

/// Asks another Region for a multi-Region key, and waits until all its material is here.
pub(crate) async fn request_key(
    member: &Member,
    regions: &dyn Regions,
    source_region: &Region,
    account: &AccountId,
    name: &str,
) -> Result<&'static str, String> {
    member.require_level(feature_level::FORKS).map_err(|cause| cause.to_string())?;
    let key_id = name.rsplit_once(":key/").map_or(name, |(_, key_id)| key_id);
    let exists = kms::saved_key(&*member.node.local(), account, key_id).is_some();

    let request = RequestKeyCommand {
        account: account.to_string(),
        key_id: key_id.to_owned(),
        region: member.identity.region.clone(),
    };
    let response = operation::apply_in(regions, source_region, &request).await;
    let response =
        response.map_err(|_| format!("{source_region} is not a peer of this cluster, or does not respond"))?;
    let ids = response.map(|response| response.outcome.material_ids).unwrap_or_default();
    if ids.is_empty() {
        return Err(format!("{source_region} has no related key with this id whose material can leave it"));
    }

    let arrived = async {
        while !kms::has_materials(&*member.node.local(), account, key_id, &ids) {
            sleep(limits::RECONCILE_INTERVAL).await;
        }
    };
    let late = format!("{source_region} has not sent it yet, and goes on trying: see `lockstep status` there");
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
