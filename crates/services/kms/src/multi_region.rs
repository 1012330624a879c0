//! Multi-Region keys: a primary key and its replicas in other Regions. They share their id, material, rotation, spec,
//! usage and origin. Imported material must be imported into each of them.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/multi-region-keys-overview.html>
//!
//! `docs/decisions/0055-multi-region-keys.md` has the reasons.

use crate::KmsError;
use crate::key_name::KeyPath;
use crate::tables::state::ReplicaSettings;
use crate::tables::{KeyOrigin, KeyRecord, KeyState, MultiRegion, Replica};
use proto::kms::v1::{MultiRegionConfiguration, MultiRegionKey, MultiRegionKeyType};
use state_machine::{AccountId, DAY_MILLIS, Region, Timestamp};

impl MultiRegion {
    /// A new primary key without replicas.
    pub(crate) fn new(region: &Region, at: Timestamp) -> Self {
        let region = region.to_string();
        let revision = at.as_millis();
        Self { primary_region: region.clone(), region, revision, ..Self::default() }
    }

    /// Whether the key is the primary key.
    pub(crate) fn is_primary(&self) -> bool {
        self.region == self.primary_region
    }

    /// Its type, as AWS names it.
    pub(crate) fn key_type(&self) -> MultiRegionKeyType {
        if self.is_primary() { MultiRegionKeyType::Primary } else { MultiRegionKeyType::Replica }
    }

    /// The replica in a Region.
    pub(crate) fn replica(&self, region: &str) -> Option<&Replica> {
        self.replicas.iter().find(|replica| replica.region == region)
    }

    /// The Regions of the related keys.
    pub(crate) fn other_regions(&self) -> impl Iterator<Item = &str> {
        let replicas = self.replicas.iter().map(|replica| replica.region.as_str());
        replicas.chain([self.primary_region.as_str()]).filter(|region| *region != self.region)
    }

    /// The related keys with an older revision. A demoted primary key updates only its successor, which then updates
    /// the others.
    pub(crate) fn outdated(&self, state: KeyState) -> Vec<Replica> {
        // `Updating` is the state of a demoted primary key.
        if state == KeyState::Updating {
            return vec![Replica { region: self.primary_region.clone(), ..Replica::default() }];
        }
        if !self.is_primary() {
            return Vec::new();
        }
        self.replicas.iter().filter(|replica| replica.revision < self.revision).cloned().collect()
    }

    /// The part of DescribeKey's response about related keys.
    pub(crate) fn configuration(&self, account: &AccountId, key_id: &str) -> MultiRegionConfiguration {
        let key = |region: &str| MultiRegionKey {
            arn: Some(arn_in(region, account, key_id)),
            region: Some(region.to_owned()),
        };
        MultiRegionConfiguration {
            multi_region_key_type: Some(self.key_type().into()),
            primary_key: Some(key(&self.primary_region)),
            replica_keys: self.replicas.iter().map(|replica| key(&replica.region)).collect(),
        }
    }
}

impl KeyRecord {
    /// Whether it is a replica of a multi-Region key.
    pub(crate) fn is_replica(&self) -> bool {
        self.multi_region.as_ref().is_some_and(|own| !own.is_primary())
    }
}

/// The ARN of the related key in a Region.
pub(crate) fn arn_in(region: &str, account: &AccountId, key_id: &str) -> String {
    KeyPath::new(&region.parse().expect("a record names Regions"), account, key_id).arn.to_string()
}

/// Rejects a replica: shared properties are changed at the primary key. A single-Region key passes.
pub(crate) fn check_can_change_shared(record: &KeyRecord, arn: impl FnOnce() -> String) -> Result<(), KmsError> {
    match &record.multi_region {
        Some(_) if record.state() == KeyState::Updating => Err(KmsError::KeyUpdating { arn: arn() }),
        Some(_) if record.is_replica() => Err(KmsError::NotPrimary { arn: arn() }),
        _ => Ok(()),
    }
}

/// The multi-Region record of a primary key. Rejects all other keys.
pub(crate) fn primary(record: &KeyRecord, arn: impl Fn() -> String) -> Result<&MultiRegion, KmsError> {
    check_can_change_shared(record, &arn)?;
    record.multi_region.as_ref().ok_or_else(|| KmsError::NotPrimary { arn: arn() })
}

/// The record after a change of shared properties. The due queue then updates the replicas. A replica's revision is
/// that of the primary key, so it stays unchanged here.
pub(crate) fn with_next_revision(at: Timestamp, mut record: KeyRecord) -> KeyRecord {
    if let Some(multi_region) = record.multi_region.as_mut().filter(|own| own.is_primary()) {
        multi_region.revision = at.as_millis().max(multi_region.revision + 1);
    }
    record
}

/// The record that a replica is created with.
pub(crate) fn replica_record(primary: &KeyRecord, replica: &Replica) -> KeyRecord {
    let mut multi_region = primary.multi_region.clone().expect("only multi-Region keys have replicas");
    multi_region.region.clone_from(&replica.region);
    if !multi_region.is_primary() {
        // Only the primary key keeps these.
        multi_region.next_material = None;
        for listed in &mut multi_region.replicas {
            listed.revision = 0;
            listed.settings = None;
        }
    }

    let ReplicaSettings { description, policy, policy_principals, tags } = replica.settings.clone().unwrap_or_default();
    // Imported material must be imported in each Region.
    let is_imported = primary.origin() == KeyOrigin::External;
    let state = if is_imported { KeyState::PendingImport } else { KeyState::Enabled };
    KeyRecord {
        state: state.into(),
        created_at: replica.since,
        description,
        policy,
        policy_principals,
        tags,
        deletion_at: 0,
        grants: 0,
        expiration: None,
        multi_region: Some(multi_region),
        ..primary.clone()
    }
}

/// An existing key with the shared properties of `shared`. This can make it the primary key.
pub(crate) fn updated(at: Timestamp, record: &KeyRecord, shared: KeyRecord) -> KeyRecord {
    let updated = KeyRecord {
        material_version: shared.material_version,
        material_id: shared.material_id,
        rotation: shared.rotation,
        on_demand_rotations: shared.on_demand_rotations,
        multi_region: shared.multi_region,
        ..record.clone()
    };
    await_replicas(at, updated)
}

/// Adjusts a key that is pending deletion to its replicas. The waiting period of a primary key begins when its last
/// replica is deleted.
pub(crate) fn await_replicas(at: Timestamp, mut record: KeyRecord) -> KeyRecord {
    let has_replicas = record.multi_region.as_ref().is_some_and(|own| own.is_primary() && !own.replicas.is_empty());
    match (record.state(), has_replicas) {
        (KeyState::PendingDeletion, true) => {
            let days = record.deletion_at.saturating_sub(at.as_millis()).div_ceil(DAY_MILLIS);
            record.deletion_window_days = days.try_into().expect("a waiting period has few days");
            record.deletion_at = 0;
            record.set_state(KeyState::PendingReplicaDeletion);
        }
        (KeyState::PendingReplicaDeletion, false) => {
            record.deletion_at = at.plus_millis(u64::from(record.deletion_window_days) * DAY_MILLIS).as_millis();
            record.deletion_window_days = 0;
            record.set_state(KeyState::PendingDeletion);
        }
        _ => {}
    }
    record
}
