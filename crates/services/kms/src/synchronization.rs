//! Synchronizes the related keys of a multi-Region key with the primary key. Each Region has its own log, so a change
//! takes several commits. The first commit is in the Region of the primary key, and schedules the others in the due
//! queue. Every step is idempotent.
//!
//! 1. A change of what the keys share raises the revision of the primary key ([`multi_region::with_next_revision`]).
//! 2. While a replica lacks the revision, the due queue holds [`SynchronizeKeyCommand`]. Its preparation proposes an
//!    [`UpdateReplicaCommand`] in the Region of each such replica, which changes nothing if the replica has the revision.
//! 3. The command then records which replicas have the revision.

use crate::imported_key::ImportedKey;
use crate::multi_region::{self, replica_record, with_next_revision};
use crate::symmetric::key_identity;
use crate::tables::state::{
    OfferMaterialCommand, ReplicaMaterial, ReportReplicaDeletionCommand, SynchronizeKeyCommand, UpdateReplicaCommand,
    UpdateReplicaReply,
};
use crate::tables::{self, KeyOrigin, KeyRecord, KeyState, MaterialCause, MaterialRecord, Replica};
use crate::{Kms, KmsError, forked_material, key_due, key_event, limits, material_exchange};
use access::quota::{self, Quota};
use crypto::MULTI_REGION_PREFIX;
use operation::replicated::{self, Shared};
use operation::{Fault, FaultKind, RegionResponse, Unsent};
use prost::Message as _;
use state_machine::due::{self, Due};
use state_machine::{
    AccountId, Applied, Command, Refusal, Region, Timestamp, Unavailable, View, Writes, cluster, kind,
};
use std::sync::Arc;

/// Updates the outdated related keys.
pub(crate) async fn prepare(kms: Arc<Kms>, command: SynchronizeKeyCommand) -> Result<SynchronizeKeyCommand, Fault> {
    kms.update_related(command).await.map_err(in_other_region)
}

/// Marks a failure as one of another Region, so that the due queue continues with this Region's other commands.
pub(crate) fn in_other_region(error: KmsError) -> Fault {
    Fault { kind: FaultKind::State, ..error.into() }
}

impl Kms {
    /// Synchronizes the related keys within the call that changed the key. After a failure, the due queue continues.
    pub(crate) async fn synchronize(&self, account: &AccountId, key_id: &str) {
        if !key_id.starts_with(MULTI_REGION_PREFIX) {
            return;
        }
        for _ in 0..limits::SYNCHRONIZATIONS_PER_CALL {
            match self.synchronize_once(account, key_id).await {
                Ok(true) => {}
                Ok(false) | Err(_) => return,
            }
        }
    }

    /// Returns false if the related keys were already up to date.
    async fn synchronize_once(&self, account: &AccountId, key_id: &str) -> Result<bool, KmsError> {
        let record = tables::key(&*self.host.read().await?, account, key_id);
        let Some(command) = record.and_then(|record| key_due::synchronization(account, &record)) else {
            return Ok(false);
        };
        let command = self.update_related(command).await?;
        self.host.propose_without_call::<_, KmsError>(command).await?;
        Ok(true)
    }

    /// Updates the outdated related keys, and adds those that succeeded to the command.
    async fn update_related(&self, command: SynchronizeKeyCommand) -> Result<SynchronizeKeyCommand, KmsError> {
        let account: AccountId = command.account.parse().expect("a command names an account");
        let (region, record) = {
            let view = self.host.read().await?;
            (cluster::region(&*view), tables::key(&*view, &account, &command.key_id))
        };
        let Some(record) = record else { return Ok(command) };
        let Some(multi_region) = &record.multi_region else { return Ok(command) };

        let mut confirmed = Vec::new();
        let mut failure = None;
        for related in multi_region.outdated(record.state()) {
            match self.update(&region, &account, &record, &related).await {
                Ok(()) => confirmed.push(Replica { revision: multi_region.revision, settings: None, ..related }),
                Err(error) => failure = Some(error),
            }
        }

        faults::point("kms.replicas.updated");
        match failure {
            // If none succeeded, there is nothing to record. A later attempt may succeed.
            Some(error) if confirmed.is_empty() => Err(error),
            _ => Ok(SynchronizeKeyCommand { confirmed, ..command }),
        }
    }

    /// Creates or updates one related key.
    async fn update(
        &self,
        region: &Region,
        account: &AccountId,
        record: &KeyRecord,
        related: &Replica,
    ) -> Result<(), KmsError> {
        let remote_region: Region = related.region.parse().expect("a record names Regions");
        // After a fork, the replica can be ahead. The exchange takes its rotations before this update could undo them.
        if replicated::awaits_comparison(&*self.host.replica.local(), &related.region) {
            let key = Shared { account: account.clone(), name: record.key_id.clone() };
            self.exchange_with(&remote_region, &key).await?;
            if tables::key(&*self.host.read().await?, account, &record.key_id)
                .is_none_or(|now| now.material_id != record.material_id)
            {
                return Err(Unavailable::Unknown.into());
            }
        }

        let own = tables::materials(&*self.host.replica.local(), account, &record.key_id);
        let mut command = UpdateReplicaCommand {
            account: account.to_string(),
            key: Some(replica_record(record, related)),
            create: related.settings.is_some(),
            materials: if is_imported(record) { self.list_materials(account, record) } else { Vec::new() },
            versions: own.keys().copied().collect(),
            material_ids: own.into_values().map(|material| material.material_id).collect(),
        };

        // The first exchange has no secret material. It returns the versions that the replica lacks, and the public
        // key of its Region, for which the second exchange seals them.
        let RegionResponse { outcome: UpdateReplicaReply { missing }, region_key } =
            self.apply_in(&remote_region, &command).await?;
        if missing.is_empty() {
            return Ok(());
        }

        let seal = |version| self.material_for(&remote_region, &region_key, region, account, record, version);
        command.materials = missing.into_iter().map(seal).collect::<Result<_, _>>()?;
        let still_missing = self.apply_in(&remote_region, &command).await?.outcome.missing;
        if still_missing.is_empty() { Ok(()) } else { Err(Unavailable::Unknown.into()) }
    }

    /// The materials of a key with imported material, as replicas receive them: without the secret material.
    fn list_materials(&self, account: &AccountId, record: &KeyRecord) -> Vec<ReplicaMaterial> {
        let materials = tables::materials(&*self.host.replica.local(), account, &record.key_id);
        let without_secret = |(version, material)| {
            let material = MaterialRecord { sealed: Vec::new(), valid_to: 0, description: String::new(), ..material };
            ReplicaMaterial { version, material: Some(material) }
        };
        materials.into_iter().map(without_secret).collect()
    }

    /// One version of the key's material, sealed for another Region.
    fn material_for(
        &self,
        remote_region: &Region,
        region_key: &[u8],
        region: &Region,
        account: &AccountId,
        record: &KeyRecord,
        version: u32,
    ) -> Result<ReplicaMaterial, KmsError> {
        let material = tables::material(&*self.host.replica.local(), account, &record.key_id, version);
        let material = material.ok_or(Unavailable::Unknown)?;
        let identity = key_identity(region, account.as_str(), &record.key_id, version);
        let sealed =
            self.host.vault.seal_for_region(&material.sealed, &identity, remote_region.as_str(), region_key)?;
        Ok(ReplicaMaterial { version, material: Some(MaterialRecord { sealed, ..material }) })
    }
}

/// Checks a command from another Region, and seals its materials with this Region's keyring.
pub(crate) async fn accept(kms: Arc<Kms>, mut command: UpdateReplicaCommand) -> Result<UpdateReplicaCommand, Fault> {
    let region = cluster::region(&*kms.host.replica.local());
    let is_for_this_region = |key: &&KeyRecord| {
        let is_here = key.multi_region.as_ref().is_some_and(|own| own.region == region.as_str());
        is_here && key.key_id.starts_with(MULTI_REGION_PREFIX)
    };
    let (Some(key), Ok(account)) =
        (command.key.as_ref().filter(is_for_this_region), command.account.parse::<AccountId>())
    else {
        return Err(Fault::validation("The command is not about a replica in this Region."));
    };

    for ReplicaMaterial { version, material } in &mut command.materials {
        let identity = key_identity(&region, account.as_str(), &key.key_id, *version);
        let material = material.as_mut().ok_or_else(|| Fault::validation("A version has no material."))?;
        if is_imported(key) {
            // The user imports such material in each Region. It is never taken from another one.
            material.sealed.clear();
            continue;
        }
        material.sealed = kms.host.vault.accept_from_region(&material.sealed, &identity).map_err(KmsError::from)?;
    }

    let view = kms.host.replica.local();
    // Only the exchange that will update the replica gets an audit record. A revision is the time of its change.
    if command.is_new(&*view, &account) && command.missing(&*view, &account).is_empty() {
        let changed_at = key.multi_region.as_ref().map_or(0, |own| own.revision);
        kms.record_event(&*view, &account, &key.key_id, "SynchronizeMultiRegionKey", changed_at, [])?;
    }
    Ok(command)
}

impl UpdateReplicaCommand {
    /// Returns true if it creates the replica, or has a newer revision of it.
    fn is_new(&self, view: &dyn View, account: &AccountId) -> bool {
        let revision = |record: &KeyRecord| record.multi_region.as_ref().map(|own| own.revision);
        let Some(shared) = &self.key else { return false };
        match tables::key(view, account, &shared.key_id) {
            Some(previous) => revision(&previous) < revision(shared),
            // A deleted replica must not be created again. Its Region reports the deletion.
            None => self.create,
        }
    }

    /// The versions of the material that are neither here nor in the command.
    fn missing(&self, view: &dyn View, account: &AccountId) -> Vec<u32> {
        let key_id = self.key.as_ref().map_or("", |key| key.key_id.as_str());
        let own = tables::materials(view, account, key_id);
        let is_available = |version: &u32| {
            self.materials.iter().any(|sent| sent.version == *version)
                || own.get(version).is_some_and(|material| !self.displaces(view, *version, material))
        };
        self.versions.iter().copied().filter(|version| !is_available(version)).collect()
    }

    /// True if the replica's material `own` has to make way, because the primary key has other material under this
    /// version, or none. That happens if the primary key's Region has lost a rotation.
    fn displaces(&self, view: &dyn View, version: u32, own: &MaterialRecord) -> bool {
        let mut listed = self.versions.iter().zip(&self.material_ids);
        let is_listed = listed.any(|(number, id)| *number == version && forked_material::is_same(id, &own.material_id));
        // Without ids there is nothing to compare. Material is displaced only if the feature level allows keeping it.
        !is_listed && !self.material_ids.is_empty() && forked_material::is_supported(view)
    }

    /// Stores the unknown material of a command as forked material, although the command's revision is not newer.
    ///
    /// Revisions come from the clock. After a fork, a primary key whose clock is behind can send new material under an
    /// old revision. It is about to encrypt with that material, so the replica needs it to decrypt.
    fn keep_material(self, at: Timestamp, view: &dyn View, account: &AccountId) -> Applied<UpdateReplicaReply> {
        let mut applied = Applied { writes: Writes::new(), reply: UpdateReplicaReply::default() };
        let record = self.key.as_ref().and_then(|shared| tables::key(view, account, &shared.key_id));
        let Some(record) = record.filter(|record| !is_imported(record) && forked_material::is_supported(view)) else {
            return applied;
        };

        let known = forked_material::own_and_forked(view, account, &record.key_id);
        for (version, id) in self.versions.iter().zip(&self.material_ids) {
            if forked_material::is_among(&known, *version, id) {
                continue;
            }
            match self.materials.iter().find(|sent| sent.version == *version).and_then(|sent| sent.material.as_ref()) {
                Some(material) => {
                    forked_material::put(&mut applied.writes, account, &record.key_id, *version, material)
                }
                None => applied.reply.missing.push(*version),
            }
        }
        if !applied.writes.is_empty() {
            material_exchange::offer_to_related(&mut applied.writes, at, account, &record);
        }
        applied
    }
}

fn is_imported(key: &KeyRecord) -> bool {
    key.origin() == KeyOrigin::External
}

/// The changes of multi-Region keys that other Regions have not received at `now`.
pub(crate) fn unsent(view: &dyn View, now: Timestamp) -> Vec<Unsent> {
    let commands = due::until(view, now, limits::UNSENT_MAX);
    commands.into_iter().filter_map(|command| unsent_by_command(view, command)).flatten().collect()
}

/// The changes that a command of the due queue has to send. `None` if it is not about other Regions.
fn unsent_by_command(view: &dyn View, due: Due) -> Option<Vec<Unsent>> {
    match due.kind {
        SynchronizeKeyCommand::KIND => {
            let command = SynchronizeKeyCommand::decode(&*due.body).ok()?;
            let record = tables::key(view, &command.account.parse().ok()?, &command.key_id)?;
            let outdated = record.multi_region.as_ref()?.outdated(record.state());
            Some(outdated.iter().map(|related| unsent_to(&related.region, command.revision)).collect())
        }
        ReportReplicaDeletionCommand::KIND => {
            let report = ReportReplicaDeletionCommand::decode(&*due.body).ok()?;
            Some(vec![unsent_to(&report.primary_region, report.deleted_at)])
        }
        OfferMaterialCommand::KIND => {
            let offer = OfferMaterialCommand::decode(&*due.body).ok()?;
            Some(vec![unsent_to(&offer.region, offer.due_at)])
        }
        _ => None,
    }
}

fn unsent_to(region: &str, since_millis: u64) -> Unsent {
    Unsent { region: region.parse().expect("a record names Regions"), since: Timestamp::from_millis(since_millis) }
}

impl Command for SynchronizeKeyCommand {
    const KIND: u32 = kind::KMS + 32;
    type Reply = ();

    fn apply(mut self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        // The due row has the command without `confirmed`, so take that out before comparing or cancelling.
        let confirmed = std::mem::take(&mut self.confirmed);
        let mut writes = Writes::new();
        let record = tables::key(view, &account, &self.key_id);
        // Deletes a due row that no longer matches the record. Otherwise `put_key` updates the row.
        let scheduled = record.as_ref().and_then(|record| key_due::synchronization(&account, record));
        if scheduled.as_ref() != Some(&self) {
            due::cancel(&mut writes, Timestamp::from_millis(self.revision), &self);
        }

        if let Some(record) = record {
            let confirmed = confirm(at, record.clone(), &confirmed);
            match is_imported(&record) {
                true => writes.extend(ImportedKey::with_change(view, account, Some(record), confirmed).finish(at)),
                false => {
                    let cause = material_cause(view, &account, &confirmed);
                    key_event::rotated(view, &mut writes, at, &account, Some(&record), &confirmed, cause);
                    key_due::put_key(&mut writes, &account, Some(&record), &confirmed);
                }
            }
        }
        Ok(writes.into())
    }
}

/// The cause of the material that the key encrypts with.
fn material_cause(view: &dyn View, account: &AccountId, record: &KeyRecord) -> MaterialCause {
    let material = tables::material(view, account, &record.key_id, record.material_version);
    material.map_or(MaterialCause::First, |material| material.cause())
}

/// Records the revisions that related keys have confirmed. When all have the current one, the key starts to use new material.
fn confirm(at: Timestamp, mut record: KeyRecord, confirmed: &[Replica]) -> KeyRecord {
    let was_updating = record.state() == KeyState::Updating;
    let Some(multi_region) = &mut record.multi_region else { return record };
    if was_updating {
        // UpdatePrimaryRegion has demoted this key. It only waits for its successor to confirm.
        let has_taken_over =
            |new: &Replica| new.region == multi_region.primary_region && new.revision >= multi_region.revision;
        if confirmed.iter().any(has_taken_over) {
            record.set_state(KeyState::Enabled);
        }
        return record;
    }

    for replica in &mut multi_region.replicas {
        let is_same = |other: &&Replica| (&other.region, other.since) == (&replica.region, replica.since);
        if let Some(confirmed) = confirmed.iter().find(is_same) {
            replica.revision = replica.revision.max(confirmed.revision);
            replica.settings = None;
        }
    }

    if !multi_region.is_primary() || !multi_region.outdated(KeyState::Enabled).is_empty() {
        return record;
    }
    match multi_region.next_material.take() {
        Some(next) => with_next_revision(
            at,
            KeyRecord { material_version: next.version, material_id: next.material_id, ..record },
        ),
        None => record,
    }
}

impl Command for UpdateReplicaCommand {
    const KIND: u32 = kind::KMS + 33;
    type Reply = UpdateReplicaReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<UpdateReplicaReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let done = |writes, missing| Ok(Applied { writes, reply: UpdateReplicaReply { missing } });
        if !self.is_new(view, &account) {
            return Ok(self.keep_material(at, view, &account));
        }

        let missing = self.missing(view, &account);
        if !missing.is_empty() {
            return done(Writes::new(), missing);
        }

        let shared = self.key.clone().expect("a command carries its key");
        let mut writes = Writes::new();
        let previous = tables::key(view, &account, &shared.key_id);
        let record = match &previous {
            Some(previous) => multi_region::updated(at, previous, shared),
            None => {
                // The quota was checked before the replica was added to the primary key.
                quota::take_beyond(view, &mut writes, &account, Quota::KmsKeys);
                tables::put_owner(&mut writes, &account, &shared.key_id);
                shared
            }
        };

        if is_imported(&record) {
            let mut key = ImportedKey::with_change(view, account, previous, record);
            key.follow(self.materials);
            writes.extend(key.finish(at));
            return done(writes, Vec::new());
        }

        let sent = self.materials.iter().find(|sent| sent.version == record.material_version);
        let sent = sent.and_then(|sent| sent.material.as_ref());
        let cause = sent.map_or_else(|| material_cause(view, &account, &record), MaterialRecord::cause);

        // Displaced material may have encrypted data. It becomes forked material, and is offered to the related keys.
        let mut kept = Vec::new();
        for (version, own) in tables::materials(view, &account, &record.key_id) {
            if self.displaces(view, version, &own) {
                writes.delete(tables::material_row(&account, &record.key_id, version));
                forked_material::put(&mut writes, &account, &record.key_id, version, &own);
                material_exchange::offer_to_related(&mut writes, at, &account, &record);
            } else {
                kept.push(version);
            }
        }

        for ReplicaMaterial { version, material } in self.materials {
            let material = material.expect("a command carries its materials");
            if !kept.contains(&version) {
                tables::put_material(&mut writes, &account, &record.key_id, version, &material);
            }
        }

        key_event::rotated(view, &mut writes, at, &account, previous.as_ref(), &record, cause);
        key_due::put_key(&mut writes, &account, previous.as_ref(), &record);
        done(writes, Vec::new())
    }
}
