//! Ends the link between a primary secret and a replica. RemoveRegionsFromReplication deletes the replica in its
//! Region. StopReplicationToReplica removes it from the record of the primary secret.

use crate::limits::{MESSAGE_UNDER_WAY_MILLIS, REPLICA_WAIT, UNSENT_MAX};
use crate::operations::delete_secret::remove;
use crate::secret_id::arn_of_record;
use crate::synchronization::in_other_region;
use crate::tables::state::{Replica, SendUnlinkCommand, UnlinkReplicaCommand};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager};
use futures::FutureExt as _;
use futures::future::join_all;
use operation::{Fault, NoRegion, Region, ServiceError as _, apply_in};
use prost::Message as _;
use proto::secretsmanager::v1::RemoveRegionsFromReplicationRequest;
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, Unavailable, View, Writes, cluster, due, kind};
use std::sync::Arc;

/// Schedules messages to another Region that a replica and its primary secret are no longer linked. There are two
/// messages, because an update that is still under way could create the replica again after the first one.
pub(crate) fn unlink(writes: &mut Writes, at: Timestamp, to: &str, unlink: &UnlinkReplicaCommand) {
    for at in [at, at.plus_millis(MESSAGE_UNDER_WAY_MILLIS)] {
        let command = SendUnlinkCommand { unlink: Some(unlink.clone()), to: to.to_owned(), due_at: at.as_millis() };
        due::schedule(writes, at, &command);
    }
}

/// Returns a replica as an independent secret, and schedules its removal from the primary secret. `None` if it is no replica.
pub(crate) fn promote(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    replica: &SecretRecord,
) -> Option<SecretRecord> {
    let mut origin = replica.origin.clone().filter(|_| replica.is_replica())?;
    let removal = UnlinkReplicaCommand {
        account: account.to_string(),
        name: replica.name.clone(),
        suffix: replica.suffix.clone(),
        region: cluster::region(view).to_string(),
        since: origin.since,
        requester: None,
    };
    unlink(writes, at, &origin.primary_region, &removal);

    // An empty Region marks it as promoted. `since` stays, so that late updates of the old link are recognized.
    origin.primary_region.clear();
    // The rotation function belongs to the primary secret's Region.
    Some(SecretRecord { origin: Some(origin), rotation: None, changed_at: at.as_millis(), ..replica.clone() })
}

/// The messages about a secret's removed replicas that are due, and may not have arrived.
pub(crate) fn unsent_removals(view: &dyn View, account: &AccountId, name: &str) -> Vec<SendUnlinkCommand> {
    let is_removal = |command: &SendUnlinkCommand| {
        let Some(unlink) = &command.unlink else { return false };
        unlink.account == account.as_str() && unlink.name == name && unlink.region == command.to
    };

    let mut removals = Vec::new();
    let mut rows = due::until(view, view.applied_at(), UNSENT_MAX);
    while let Some(last) = rows.last() {
        let unlinks = rows.iter().filter(|row| row.kind == SendUnlinkCommand::KIND);
        removals.extend(unlinks.filter_map(|row| SendUnlinkCommand::decode(&*row.body).ok()).filter(is_removal));
        rows = due::behind(view, last, view.applied_at(), UNSENT_MAX);
    }
    removals
}

impl SecretsManager {
    /// Sends the message to the other Region.
    pub(crate) async fn send_unlink(self: Arc<Self>, command: SendUnlinkCommand) -> Result<SendUnlinkCommand, Fault> {
        let region = command.to.parse().expect("a record names Regions");
        let unlink = command.unlink.as_ref().expect("a command carries its link");
        let error = match apply_in(&*self.regions, &region, unlink).await {
            // A missing Region has no replica.
            Ok(Ok(_)) | Err(NoRegion::Disabled | NoRegion::Unknown) => return Ok(command),
            Ok(Err(refusal)) => SecretsError::of_refusal(&refusal),
            Err(NoRegion::Unavailable) => Unavailable::NotReady.into(),
        };
        Err(in_other_region(error))
    }

    /// Sends the messages of removed replicas within the call that removed them. After a failure, the due queue continues.
    pub(crate) async fn wait_for_unlinks(&self, account: &AccountId, unlinks: Vec<UnlinkReplicaCommand>) {
        let mut sending = Vec::new();
        for unlink in unlinks {
            sending.push(self.unlink_now(account, unlink));
        }
        self.regions.wait_for(Box::pin(join_all(sending).map(drop)), REPLICA_WAIT).await;
    }

    async fn unlink_now(&self, account: &AccountId, unlink: UnlinkReplicaCommand) {
        let Ok(record) = self.host.read().await.map(|view| tables::secret(&*view, account, &unlink.name)) else {
            return;
        };

        // A retried call gets the reply of its first attempt, without being applied. If the record still lists the
        // replica, it was added after that attempt, and must stay.
        let is_same = |replica: &Replica| (&replica.region, replica.since) == (&unlink.region, unlink.since);
        if !record.is_some_and(|record| record.replicas().iter().any(is_same)) {
            let region: Region = unlink.region.parse().expect("a record names Regions");
            let _ = apply_in(&*self.regions, &region, &unlink).await;
        }
    }

    /// Checks a command from another Region, and records the deletion of a replica.
    pub(crate) async fn accept_unlink(
        self: Arc<Self>,
        mut command: UnlinkReplicaCommand,
    ) -> Result<UnlinkReplicaCommand, Fault> {
        let account: AccountId =
            command.account.parse().map_err(|_| Fault::validation("The command names no account."))?;
        let requester = command.requester.take();

        let view = self.host.read().await?;
        let region = cluster::region(&*view);
        let record = tables::same_secret(&*view, &account, &command.name, &command.suffix).ok();
        let Some(record) = record.filter(|record| command.deletes(&region, record)) else { return Ok(command) };

        let arn = arn_of_record(&region, &account, &record);
        let call = requester.and_then(|requester| requester.call(&region, None));
        let call = call.unwrap_or_else(|| self.service_call(&*view, &arn, view.applied_at().as_millis()));
        let request = RemoveRegionsFromReplicationRequest {
            secret_id: Some(arn.to_string()),
            remove_replica_regions: vec![region.to_string()],
        };
        let call = call.through("secretsmanager", 0);
        call.details.add_resource(&arn);
        self.record(&call, "RemoveRegionsFromReplication", &request, None)?;
        Ok(command)
    }
}

impl UnlinkReplicaCommand {
    /// True if `record` of `region` is the replica whose link ends.
    fn deletes(&self, region: &Region, record: &SecretRecord) -> bool {
        let is_linked = record.origin.as_ref().is_some_and(|origin| origin.since <= self.since);
        self.region == region.as_str() && record.is_replica() && is_linked
    }
}

impl Command for SendUnlinkCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 20;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);

        // The replica may have reported itself before the message deleted it.
        let unlink = self.unlink.unwrap_or_default();
        let is_deleted =
            |replica: &Replica| replica.is_unlinked && replica.region == unlink.region && replica.since <= unlink.since;
        if let Ok(account) = unlink.account.parse::<AccountId>()
            && let Ok(record) = tables::same_secret(view, &account, &unlink.name, &unlink.suffix)
            && record.replicas().iter().any(is_deleted)
        {
            tables::put_secret(&mut writes, &account, Some(&record), &without(&record, is_deleted));
        }
        Ok(writes.into())
    }
}

impl Command for UnlinkReplicaCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 19;
    type Reply = ();

    /// Changes nothing if this link has already ended, or was replaced by a later one.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let Ok(record) = tables::same_secret(view, &account, &self.name, &self.suffix) else {
            return Ok(writes.into());
        };

        let region = cluster::region(view);
        if self.region == region.as_str() {
            // This is the replica's Region: the primary secret has removed the replica.
            if self.deletes(&region, &record) {
                remove(view, &mut writes, at, &account, &record);
            }
            return Ok(writes.into());
        }

        // This is the primary secret's Region: the replica was promoted.
        let changed = without(&record, |replica| replica.region == self.region && replica.since <= self.since);
        if changed != record {
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(writes.into())
    }
}

/// The record without some of its replicas.
pub(crate) fn without(record: &SecretRecord, is_removed: impl Fn(&Replica) -> bool) -> SecretRecord {
    let mut changed = record.clone();
    if let Some(replication) = &mut changed.replication {
        replication.replicas.retain(|replica| !is_removed(replica));
    }
    changed
}
