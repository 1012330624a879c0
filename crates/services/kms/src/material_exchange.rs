//! Keeps the related keys of a multi-Region key from splitting when a Region loses writes.
//!
//! A disaster recovery can drop acknowledged writes, such as a rotation. This is called a fork, and it raises the
//! cluster's incarnation number. The primary key's record of its replicas may then be wrong, so the regular
//! `synchronization` is not enough. Once per incarnation, this module runs anti-entropy between the Regions:
//!
//! 1. [`CompareKeysCommand`] scans the keys, and schedules an [`OfferMaterialCommand`] for each related key.
//! 2. The leader sends each offer as an [`ExchangeMaterialCommand`]: first the ids of the materials, then the secrets
//!    that the other Region lacks.
//! 3. If that Region has more material, it schedules an offer in return.
//!
//! Offers are rows of the due queue, so `status` shows them as unsent.
//!
//! Step 1 is what Regions of release 0.3.0 understand. [`crate::replica_comparison`] starts at step 2, and also reports missing keys.

use crate::multi_region::with_next_revision;
use crate::symmetric::key_identity;
use crate::synchronization::in_other_region;
use crate::tables::state::{
    CompareKeysCommand, ExchangeMaterialCommand, ExchangeMaterialReply, OfferMaterialCommand, ReplicaMaterial,
    RequestKeyCommand, RequestKeyReply,
};
use crate::tables::{self, KeyOrigin, KeyRecord, KeyState, MaterialRecord, MultiRegion, Replica};
use crate::{Kms, KmsError, forked_material, key_due, key_state, limits, lost_rotations};
use access::quota::{self, Quota};
use operation::page::{self, Page};
use operation::{Fault, RegionResponse, replicated};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Region, Table, Timestamp, Unavailable, View, Writes, cluster, due,
    feature_level, get_number, kind, shredding,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The command that compares all related keys, unless this incarnation has done so. `peers` are the Regions of other clusters.
pub fn pending_comparison(view: &dyn View, peers: Vec<String>) -> Option<CompareKeysCommand> {
    let cluster = cluster::record(view)?;
    let has_forked = cluster.incarnation > 1;
    let is_done = get_number(view, &compared_row()) == Some(cluster.incarnation) || (cluster.dev && !has_forked);
    // After a fork, other Regions can have replicas that this one does not know.
    let peers = if has_forked { peers } else { Vec::new() };
    (!is_done && forked_material::is_supported(view))
        .then(|| CompareKeysCommand { peers, ..CompareKeysCommand::default() })
}

/// True if the key has all these materials.
pub fn has_materials(view: &dyn View, account: &AccountId, key_id: &str, ids: &[Vec<u8>]) -> bool {
    let known = forked_material::own_and_forked(view, account, key_id);
    ids.iter().all(|id| known.iter().any(|(_, material)| material.material_id == *id))
}

fn compared_row() -> Key {
    Key::cluster(Table::Settings).text("keys-compared")
}

/// Schedules an offer to each related key.
pub(crate) fn offer_to_related(writes: &mut Writes, at: Timestamp, account: &AccountId, record: &KeyRecord) {
    for region in record.multi_region.iter().flat_map(MultiRegion::other_regions) {
        due::schedule(writes, at, &offer(at, account.as_str(), &record.key_id, region));
    }
}

pub(crate) fn offer(at: Timestamp, account: &str, key_id: &str, region: &str) -> OfferMaterialCommand {
    OfferMaterialCommand {
        account: account.to_owned(),
        key_id: key_id.to_owned(),
        region: region.to_owned(),
        due_at: at.as_millis(),
        creates: false,
    }
}

/// The material that can go to other Regions. Imported material must be imported into each.
fn shared_material(view: &dyn View, account: &AccountId, record: &KeyRecord) -> Vec<(u32, MaterialRecord)> {
    match record.origin() {
        KeyOrigin::External => Vec::new(),
        _ => forked_material::own_and_forked(view, account, &record.key_id),
    }
}

pub(crate) fn is_related(record: &KeyRecord, region: &str) -> bool {
    record.multi_region.iter().flat_map(MultiRegion::other_regions).any(|other| other == region)
}

/// Sends an offer.
pub(crate) async fn prepare(kms: Arc<Kms>, command: OfferMaterialCommand) -> Result<OfferMaterialCommand, Fault> {
    match kms.send_offer(&command).await {
        // A Region that the configuration no longer names has nothing to exchange.
        Ok(()) | Err(KmsError::RegionDisabled { .. }) => Ok(command),
        Err(error) => Err(in_other_region(error)),
    }
}

impl Kms {
    pub(crate) async fn send_offer(&self, offer: &OfferMaterialCommand) -> Result<(), KmsError> {
        let other_region: Region = offer.region.parse().expect("a command names a Region");
        let own_region = cluster::region(&*self.host.read().await?);
        // An offer without an account asks the other Region to offer all of its related keys.
        let Ok(account) = offer.account.parse::<AccountId>() else {
            let request = CompareKeysCommand { region: own_region.to_string(), ..CompareKeysCommand::default() };
            return self.apply_in(&other_region, &request).await.map(drop);
        };

        let Some(record) = tables::key(&*self.host.replica.local(), &account, &offer.key_id) else { return Ok(()) };
        let own = shared_material(&*self.host.replica.local(), &account, &record);

        // The first round sends no secrets. Its reply has the indexes of the materials that the other Region lacks.
        let without_secrets = own.iter().map(|(version, material)| ReplicaMaterial {
            version: *version,
            material: Some(MaterialRecord { sealed: Vec::new(), ..material.clone() }),
        });
        let mut exchange = ExchangeMaterialCommand {
            account: offer.account.clone(),
            key: Some(record),
            materials: without_secrets.collect(),
            creates: offer.creates,
        };
        let RegionResponse { outcome, region_key } = self.apply_in(&other_region, &exchange).await?;
        if outcome.missing.is_empty() {
            return Ok(());
        }

        // The second round adds the secrets of those, sealed for the other Region.
        for index in outcome.missing {
            let (version, material) = own.get(index as usize).ok_or(Unavailable::Unknown)?;
            let identity = key_identity(&own_region, &offer.account, &offer.key_id, *version);
            let sealed =
                self.host.vault.seal_for_region(&material.sealed, &identity, other_region.as_str(), &region_key)?;
            exchange.materials[index as usize].material = Some(MaterialRecord { sealed, ..material.clone() });
        }

        let still_missing = self.apply_in(&other_region, &exchange).await?.outcome.missing;
        if still_missing.is_empty() { Ok(()) } else { Err(Unavailable::Unknown.into()) }
    }
}

/// Checks an offer from another Region, and seals its materials with this Region's keyring.
pub(crate) async fn accept(
    kms: Arc<Kms>,
    mut command: ExchangeMaterialCommand,
) -> Result<ExchangeMaterialCommand, Fault> {
    let here = cluster::region(&*kms.host.replica.local());
    let key = command.key.clone().unwrap_or_default();
    let related = key.multi_region.clone().unwrap_or_default();
    let has_valid_regions =
        related.other_regions().chain([&*related.region]).all(|region| region.parse::<Region>().is_ok());
    if !has_valid_regions || !crate::is_replicable(&key.key_id) || command.account.parse::<AccountId>().is_err() {
        return Err(Fault::validation("The command is not about a multi-Region key."));
    }

    for ReplicaMaterial { version, material } in &mut command.materials {
        if let Some(material) = material.as_mut().filter(|material| !material.sealed.is_empty()) {
            let identity = key_identity(&here, &command.account, &key.key_id, *version);
            material.sealed = kms.host.vault.accept_from_region(&material.sealed, &identity).map_err(KmsError::from)?;
        }
    }
    Ok(command)
}

/// Checks another Region's request for offers.
pub(crate) async fn accept_comparison(_: Arc<Kms>, command: CompareKeysCommand) -> Result<CompareKeysCommand, Fault> {
    command.region.parse::<Region>().map_err(|_| Fault::validation("The command names no Region."))?;
    Ok(CompareKeysCommand { region: command.region, ..CompareKeysCommand::default() })
}

impl Command for CompareKeysCommand {
    const KIND: u32 = kind::KMS + 37;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);
        // The first page of this Region's own comparison marks the incarnation as compared. The due queue continues it.
        if self.region.is_empty() && self.from.is_empty() {
            writes.put(compared_row(), cluster::record(view).unwrap_or_default().incarnation.to_be_bytes());
        }
        for peer in &self.peers {
            // An offer without an account and a key asks the peer for its offers.
            due::schedule(&mut writes, at, &offer(at, "", "", peer));
        }

        let Page { rows, next } = page::read(view, &tables::all_key_rows(), &self.from, limits::KEYS_COMPARED_AT_ONCE);
        for (row, value) in rows {
            let record = KeyRecord::decode(value.as_slice()).expect("a row of a key is a key record");
            let account = tables::account_of_key_row(&row);
            if self.region.is_empty() {
                offer_to_related(&mut writes, at, &account, &record);
            } else if is_related(&record, &self.region) {
                due::schedule(&mut writes, at, &offer(at, account.as_str(), &record.key_id, &self.region));
            }
        }
        if let Some(from) = next {
            due::schedule(&mut writes, at, &Self { from, due_at: at.as_millis(), peers: Vec::new(), ..self });
        }
        Ok(writes.into())
    }
}

impl Command for OfferMaterialCommand {
    const KIND: u32 = kind::KMS + 38;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);
        Ok(writes.into())
    }
}

impl Command for RequestKeyCommand {
    const KIND: u32 = kind::KMS + 62;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = RequestKeyReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<RequestKeyReply>, Refusal> {
        let (account, record) = key_state::key_in_any_state(view, &self.account, &self.key_id)?;
        let mut writes = Writes::new();
        let mut reply = RequestKeyReply::default();
        let materials = shared_material(view, &account, &record);
        if is_related(&record, &self.region) && !materials.is_empty() {
            let offer = OfferMaterialCommand { creates: true, ..offer(at, &self.account, &self.key_id, &self.region) };
            due::schedule(&mut writes, at, &offer);
            reply.material_ids = materials.into_iter().map(|(_, material)| material.material_id).collect();
        }
        Ok(Applied { writes, reply })
    }
}

impl Command for ExchangeMaterialCommand {
    const KIND: u32 = kind::KMS + 39;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ExchangeMaterialReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ExchangeMaterialReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let remote_key = self.key.unwrap_or_default();
        let mut applied = Applied { writes: Writes::new(), reply: ExchangeMaterialReply::default() };

        // The key of a private CA also has a multi-Region key id, but its material must never be exchanged.
        let local_key = tables::key(view, &account, &remote_key.key_id).filter(|record| record.multi_region.is_some());
        let creates = self.creates && tables::owner(view, &remote_key.key_id).is_none();
        if local_key.is_none() && !creates {
            return Ok(applied);
        }

        let known = shared_material(view, &account, local_key.as_ref().unwrap_or(&remote_key));
        let offered: Vec<_> =
            self.materials.into_iter().map(|entry| (entry.version, entry.material.unwrap_or_default())).collect();
        let mut new_materials = Vec::new();
        for (index, (version, material)) in (0..).zip(&offered) {
            if !forked_material::is_among(&known, *version, &material.material_id) {
                if material.sealed.is_empty() {
                    applied.reply.missing.push(index);
                }
                new_materials.push((*version, material));
            }
        }
        // Nothing is written until all new materials come with their secrets, in the sender's second round.
        if !applied.reply.missing.is_empty() {
            return Ok(applied);
        }

        let writes = &mut applied.writes;
        let Some(local_key) = local_key else {
            create(view, writes, at, &account, remote_key, &offered);
            return Ok(applied);
        };
        let with_role = with_lost_promotion(view, &local_key, &remote_key);
        let adoption = lost_rotations::adopt(view, writes, &account, &with_role, &remote_key, &offered);
        for (version, material) in &new_materials {
            if !adoption.material_ids.contains(&material.material_id) {
                forked_material::put(writes, &account, &local_key.key_id, *version, material);
            }
        }

        let sender = remote_key.multi_region.unwrap_or_default();
        let reconciled = reconcile(view, at, &adoption.record, &sender);
        let sender_lacks_material = known.iter().any(|(version, own)| {
            !offered.iter().any(|(number, other)| {
                number == version && forked_material::is_same(&own.material_id, &other.material_id)
            })
        });
        let differs_from_primary =
            sender.is_primary() && reconciled == local_key && revision(&local_key) != sender.revision;
        // New material is passed on to all related keys. Otherwise, only a sender that is behind gets an offer.
        if !new_materials.is_empty() {
            offer_to_related(writes, at, &account, &reconciled);
        } else if (sender_lacks_material || differs_from_primary) && is_related(&reconciled, &sender.region) {
            due::schedule(writes, at, &offer(at, &self.account, &local_key.key_id, &sender.region));
        }

        key_due::put_key(writes, &account, Some(&local_key), &reconciled);
        Ok(applied)
    }
}

fn revision(record: &KeyRecord) -> u64 {
    record.multi_region.as_ref().map_or(0, |own| own.revision)
}

/// Makes a replica the primary key again if its Region has lost UpdatePrimaryRegion. Otherwise no key would be primary.
fn with_lost_promotion(view: &dyn View, local_key: &KeyRecord, remote_key: &KeyRecord) -> KeyRecord {
    let mut record = local_key.clone();
    let (Some(own), Some(sender)) = (&mut record.multi_region, &remote_key.multi_region) else { return record };
    // A sender that is `Updating` is still handing the role over.
    let was_promoted = sender.primary_region == own.region
        && sender.revision > own.revision
        && remote_key.state() != KeyState::Updating;
    if own.is_primary() || !was_promoted || feature_level::of(view) < feature_level::COMPARED_REGIONS {
        return record;
    }

    own.primary_region.clone_from(&own.region);
    own.replicas = sender.replicas.iter().map(|replica| Replica { revision: 0, ..replica.clone() }).collect();
    if record.state() == KeyState::Updating {
        record.set_state(KeyState::Enabled);
    }
    record
}

/// Corrects what a primary key knows of the sender, so that the next synchronization reaches it and is newer than what it has.
fn reconcile(view: &dyn View, at: Timestamp, local_key: &KeyRecord, sender: &MultiRegion) -> KeyRecord {
    let mut record = local_key.clone();
    let Some(own) = record.multi_region.as_mut().filter(|own| own.is_primary()) else { return record };

    // Two keys are primary if a Region has lost UpdatePrimaryRegion. The one with the later revision stays primary,
    // unless its Region was removed.
    let sender_stays_primary =
        sender.is_primary() && sender.revision >= own.revision && !replicated::is_removed(view, &sender.region);
    let is_known = own.replica(&sender.region).is_some();
    if sender_stays_primary || (is_known && !sender.is_primary() && sender.revision == own.revision) {
        return record;
    }
    if !is_known {
        let since = sender.replica(&sender.region).map_or(0, |replica| replica.since);
        own.replicas.push(Replica { region: sender.region.clone(), since, ..Replica::default() });
    }
    own.revision = own.revision.max(sender.revision);
    crate::multi_region::await_replicas(at, with_next_revision(at, record))
}

/// Creates a lost key from a related one. It has the other Region's policy, and is therefore disabled.
fn create(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    remote_key: KeyRecord,
    materials: &[(u32, MaterialRecord)],
) {
    let mut record = KeyRecord { grants: 0, deletion_at: 0, deletion_window_days: 0, ..remote_key };
    record.set_state(KeyState::Disabled);
    record.multi_region.get_or_insert_default().region = cluster::region(view).to_string();
    if record.is_replica() {
        record.multi_region.get_or_insert_default().next_material = None;
    }

    // The sender lists its own versions before the forked ones.
    let mut versions = BTreeSet::new();
    for (version, material) in materials {
        if *version <= record.material_version && versions.insert(*version) {
            tables::put_material(writes, account, &record.key_id, *version, material);
        } else {
            forked_material::put(writes, account, &record.key_id, *version, material);
        }
    }
    quota::take_beyond(view, writes, account, Quota::KmsKeys);
    shredding::forget(view, writes, &key_state::arn(view, account, &record.key_id));
    tables::put_owner(writes, account, &record.key_id);
    key_due::put_key(writes, account, None, &with_next_revision(at, record));
}
