//! Reports the deletion of a replica to the primary key of its multi-Region key. The key can then be replicated to that
//! Region again, and the primary key's own waiting period can begin after the last replica.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/multi-region-keys-delete.html>

use crate::multi_region::{await_replicas, with_next_revision};
use crate::synchronization::in_other_region;
use crate::tables::state::{ForgetReplicaCommand, ForgetReplicaReply, ReportReplicaDeletionCommand};
use crate::tables::{self, KeyRecord};
use crate::{Kms, KmsError, key_due, limits};
use operation::{Fault, replicated};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, Unavailable, View, Writes, cluster, due, kind};
use std::sync::Arc;

/// Schedules a report if the deleted key was a replica.
pub(crate) fn report(writes: &mut Writes, at: Timestamp, account: &AccountId, record: &KeyRecord) {
    let Some(multi_region) = record.multi_region.as_ref().filter(|_| record.is_replica()) else { return };
    let command = ReportReplicaDeletionCommand {
        account: account.to_string(),
        key_id: record.key_id.clone(),
        deleted_at: at.as_millis(),
        primary_region: multi_region.primary_region.clone(),
        since: multi_region.replica(&multi_region.region).map_or(0, |own| own.since),
    };
    due::schedule(writes, at, &command);
}

/// Sends the report to the primary key.
pub(crate) async fn prepare(
    kms: Arc<Kms>,
    command: ReportReplicaDeletionCommand,
) -> Result<ReportReplicaDeletionCommand, Fault> {
    match kms.report_to_primary(&command).await {
        Ok(()) => Ok(command),
        Err(error) => Err(in_other_region(error)),
    }
}

impl Kms {
    /// Finds the primary key, which may have moved since the replica's last synchronization.
    async fn report_to_primary(&self, command: &ReportReplicaDeletionCommand) -> Result<(), KmsError> {
        let forget = ForgetReplicaCommand {
            account: command.account.clone(),
            key_id: command.key_id.clone(),
            region: cluster::region(&*self.host.replica.local()).to_string(),
            since: command.since,
        };

        let mut asked_region = command.primary_region.clone();
        for _ in 0..limits::PRIMARY_SEARCH_MAX {
            if replicated::is_removed(&*self.host.replica.local(), &asked_region) {
                return Ok(());
            }
            let region = asked_region.parse().expect("a record names Regions");
            let ForgetReplicaReply { primary_region } = self.apply_in(&region, &forget).await?.outcome;
            // The reply is empty if the key is gone there. A Region that names itself has the primary key.
            if primary_region.is_empty() || primary_region == asked_region {
                return Ok(());
            }
            asked_region = primary_region;
        }
        // The primary Region is being changed.
        Err(Unavailable::NotReady.into())
    }
}

impl Command for ReportReplicaDeletionCommand {
    const KIND: u32 = kind::KMS + 34;
    type Reply = ();

    /// [`prepare`] has delivered the report, so only its row in the due queue is left to delete.
    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        due::cancel(&mut writes, Timestamp::from_millis(self.deleted_at), &self);
        Ok(writes.into())
    }
}

impl Command for ForgetReplicaCommand {
    const KIND: u32 = kind::KMS + 35;
    type Reply = ForgetReplicaReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ForgetReplicaReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let Some(record) = tables::key(view, &account, &self.key_id) else {
            return Ok(Applied { writes, reply: ForgetReplicaReply::default() });
        };
        let mut updated = record.clone();
        let Some(related) = &mut updated.multi_region else {
            return Ok(Applied { writes, reply: ForgetReplicaReply::default() });
        };

        let reply = ForgetReplicaReply { primary_region: related.primary_region.clone() };
        if related.is_primary() {
            // `since` keeps a late report from removing a newer replica in the same Region.
            related.replicas.retain(|replica| (&replica.region, replica.since) != (&self.region, self.since));
        }

        // A duplicate report changes nothing.
        if updated != record {
            let updated = await_replicas(at, with_next_revision(at, updated));
            key_due::put_key(&mut writes, &account, Some(&record), &updated);
        }
        Ok(Applied { writes, reply })
    }
}
