//! A primary key takes the rotations that it has lost from a replica. Otherwise its next synchronization would make every
//! replica encrypt with the material that these rotations have retired.

use crate::forked_material;
use crate::tables::{self, KeyOrigin, KeyRecord, MaterialRecord};
use operation::replicated;
use state_machine::{AccountId, View, Writes, feature_level};

/// The result of [`adopt`].
pub(crate) struct Adoption {
    /// The key afterwards.
    pub(crate) record: KeyRecord,
    /// The materials that have become its own versions.
    pub(crate) material_ids: Vec<Vec<u8>>,
}

/// Takes the current material and the schedule of `replica`, if that is ahead of `primary`. `offered` is the replica's material,
/// with the secrets that this Region lacks. Takes nothing if both sides have rotated.
pub(crate) fn adopt(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    primary: &KeyRecord,
    replica: &KeyRecord,
    offered: &[(u32, MaterialRecord)],
) -> Adoption {
    let mut adoption = Adoption { record: primary.clone(), material_ids: Vec::new() };
    if !is_ahead(view, replica, primary) {
        return adoption;
    }
    let Some(lost) = lost_versions(view, account, replica, offered) else { return adoption };

    for (version, material) in lost {
        tables::put_material(writes, account, &primary.key_id, version, &material);
        adoption.material_ids.push(material.material_id);
    }

    let record = &mut adoption.record;
    if revision(replica) > revision(primary) {
        record.rotation = replica.rotation;
    }
    if replica.material_version > primary.material_version {
        record.material_version = replica.material_version;
        record.material_id.clone_from(&replica.material_id);
        record.on_demand_rotations = replica.on_demand_rotations;
        // A replica encrypts only with material that all related keys had confirmed.
        record.multi_region.get_or_insert_default().next_material = None;
    }
    adoption
}

/// True if `replica` has a state that `primary` has lost in a fork.
fn is_ahead(view: &dyn View, replica: &KeyRecord, primary: &KeyRecord) -> bool {
    let (Some(theirs), Some(own)) = (&replica.multi_region, &primary.multi_region) else { return false };
    // A key that has lost its demotion stays primary if it has changed since. It must not undo its successor's rotations.
    let will_follow = theirs.primary_region == own.region || theirs.revision < own.revision;
    feature_level::of(view) >= feature_level::COMPARED_REGIONS
        && own.is_primary()
        && will_follow
        && primary.origin() != KeyOrigin::External
        && !replicated::is_removed(view, &theirs.region)
        && (theirs.revision > own.revision || replica.material_version > primary.material_version)
}

fn revision(record: &KeyRecord) -> u64 {
    record.multi_region.as_ref().map_or(0, |own| own.revision)
}

/// The versions up to the replica's current one that this Region's key lacks. `None` if the key has a rotation of its own.
fn lost_versions(
    view: &dyn View,
    account: &AccountId,
    replica: &KeyRecord,
    offered: &[(u32, MaterialRecord)],
) -> Option<Vec<(u32, MaterialRecord)>> {
    let own = tables::materials(view, account, &replica.key_id);
    let (newest_version, newest) = own.last_key_value()?;
    // The sender lists its own versions before the forked ones.
    let of_replica = |version: u32| offered.iter().find(|(number, _)| *number == version).map(|(_, material)| material);
    if *newest_version > replica.material_version || of_replica(*newest_version)?.material_id != newest.material_id {
        return None;
    }

    // A merge may have brought the secret already. The offer then comes without it.
    let forked = forked_material::of_key(view, account, &replica.key_id);
    let with_secret = |version: u32| {
        let id = &of_replica(version)?.material_id;
        let mut candidates = offered.iter().chain(&forked);
        candidates
            .find(|(number, material)| *number == version && material.material_id == *id && !material.sealed.is_empty())
            .cloned()
    };
    (newest_version + 1..=replica.material_version).map(with_secret).collect()
}
