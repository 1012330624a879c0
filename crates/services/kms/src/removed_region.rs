//! Multi-Region keys after `operator region remove`. A primary key no longer waits for its replica in that Region, and a replica
//! can take the place of a primary key there.

use crate::multi_region::{await_replicas, with_next_revision};
use crate::tables::state::{
    ExamineReplicaCommand, ExchangeMaterialCommand, LeaveRemovedRegionsCommand, RequestKeyCommand,
};
use crate::tables::{self, KeyRecord, KeyState};
use crate::{key_due, material_exchange};
use operation::replicated::is_removed;
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, feature_level, kind};

/// True for the commands that a removed Region may send while its key material is merged.
pub fn is_part_of_merge(kind: u32) -> bool {
    [ExamineReplicaCommand::KIND, ExchangeMaterialCommand::KIND, RequestKeyCommand::KIND].contains(&kind)
}

/// True if UpdatePrimaryRegion to `region` promotes this key itself, because the Region of its primary key was removed.
pub(crate) fn can_take_over(view: &dyn View, record: &KeyRecord, region: &str) -> bool {
    record.multi_region.as_ref().is_some_and(|own| own.region == region && is_removed(view, &own.primary_region))
}

/// Makes a key the primary key of the related keys that are left.
pub(crate) fn take_over(view: &dyn View, at: Timestamp, account: &AccountId, record: &KeyRecord) -> Writes {
    let mut primary = record.clone();
    if primary.state() == KeyState::Updating {
        primary.set_state(KeyState::Enabled);
    }
    let related = primary.multi_region.get_or_insert_default();
    related.primary_region.clone_from(&related.region);
    related.replicas.retain(|replica| replica.region != related.region && !is_removed(view, &replica.region));

    let mut writes = Writes::new();
    if primary != *record {
        let primary = await_replicas(at, with_next_revision(at, primary));
        // The lost primary key may have sent its last rotation to only some of the replicas.
        material_exchange::offer_to_related(&mut writes, at, account, &primary);
        key_due::put_key(&mut writes, account, Some(record), &primary);
    }
    writes
}

impl Command for LeaveRemovedRegionsCommand {
    const KIND: u32 = kind::KMS + 70;
    const LEVEL: u32 = feature_level::COMPARED_REGIONS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let record = tables::key(view, &account, &self.key_id).unwrap_or_default();
        let Some(related) = &record.multi_region else { return Ok(Writes::new().into()) };

        // A demoted key whose successor never confirmed takes its role back. Any other replica waits for its owner, who chooses
        // one of the Regions that are left.
        let has_lost_successor = record.state() == KeyState::Updating && is_removed(view, &related.primary_region);
        if related.is_primary() || has_lost_successor {
            return Ok(take_over(view, at, &account, &record).into());
        }
        Ok(Writes::new().into())
    }
}
