//! Requests of multi-Region key operations to other Regions.

use crate::key::Key;
use crate::key_state::Needs;
use crate::tables::MultiRegion;
use crate::tables::state::{ExamineReplicaCommand, ExamineReplicaReply};
use crate::{Kms, KmsError, multi_region, tables};
use access::quota::{self, Quota};
use operation::{Call, NoRegion, RegionResponse, ServiceError as _, apply_in};
use state_machine::{
    Applied, Command, Partition, Refusal, Region, Timestamp, Unavailable, View, Writes, kind, stored_bytes,
};

impl Kms {
    /// Applies a command in another Region.
    pub(crate) async fn apply_in<C: Command>(
        &self,
        region: &Region,
        command: &C,
    ) -> Result<RegionResponse<C::Reply>, KmsError> {
        let response = apply_in(&*self.regions, region, command).await.map_err(|cause| match cause {
            NoRegion::Unknown => KmsError::UnknownRegion { region: region.to_string() },
            NoRegion::Disabled => KmsError::RegionDisabled { region: region.to_string() },
            NoRegion::Unavailable => Unavailable::NotReady.into(),
        })?;
        response.map_err(|refusal| KmsError::of_refusal(&refusal))
    }

    /// The state of a multi-Region key in the Region of `remote_call`.
    pub(crate) async fn examine(&self, remote_call: &Call, key: &Key) -> Result<ExamineReplicaReply, KmsError> {
        let account = key.account.to_string();
        let key_id = key.record.key_id.clone();
        Ok(self.apply_in(&remote_call.region, &ExamineReplicaCommand { account, key_id }).await?.outcome)
    }

    /// True if the related keys in all other Regions have this imported material. False if a Region does not respond.
    pub(crate) async fn is_imported_elsewhere(&self, call: &Call, key: &Key, material_id: &[u8]) -> bool {
        for region in key.record.multi_region.iter().flat_map(MultiRegion::other_regions) {
            let Ok(remote_call) = call_in_region(call, region) else { return false };
            let examined = self.examine(&remote_call, key).await;
            if !examined.is_ok_and(|examined| examined.imported.iter().any(|id| id == material_id)) {
                return false;
            }
        }
        true
    }
}

/// The call as if it had been made in another Region of the same partition.
pub(crate) fn call_in_region(call: &Call, region: &str) -> Result<Call, KmsError> {
    let parsed = region.parse().ok().filter(|other| Partition::of(other) == Partition::of(&call.region));
    let region = parsed.ok_or_else(|| KmsError::UnknownRegion { region: region.to_owned() })?;
    Ok(Call { region, ..call.clone() })
}

/// Rejects a key that apply would reject, before other Regions are called.
pub(crate) fn check_primary(key: &Key) -> Result<(), KmsError> {
    key.check_state(Needs::Use)?;
    multi_region::primary(&key.record, || key.arn.to_string()).map(drop)
}

/// Changes nothing. It goes through the log so that the reply is current.
impl Command for ExamineReplicaCommand {
    const KIND: u32 = kind::KMS + 36;
    type Reply = ExamineReplicaReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<ExamineReplicaReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let materials = tables::materials(view, &account, &self.key_id).into_values();
        let is_storage_full = stored_bytes::is_full(view, &account);
        let reply = ExamineReplicaReply {
            imported: materials
                .filter(|material| !material.sealed.is_empty())
                .map(|material| material.material_id)
                .collect(),
            key: tables::key(view, &account, &self.key_id),
            aliases: tables::aliases_of(view, &account, &self.key_id),
            is_full: quota::used(view, &account, Quota::KmsKeys) >= quota::limit(view, &account, Quota::KmsKeys)
                || is_storage_full,
            is_storage_full,
        };
        Ok(Applied { writes: Writes::new(), reply })
    }
}
