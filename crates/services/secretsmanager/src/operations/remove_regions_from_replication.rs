//! RemoveRegionsFromReplication: deletes replicas of a secret. Regions without a replica are ignored.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_RemoveRegionsFromReplication.html>

use crate::replica_authorization::REMOVE;
use crate::secret_id::SecretId;
use crate::service::Permitted;
use crate::tables::state::{RemoveReplicasCommand, Replica, ReplicationReply, UnlinkReplicaCommand};
use crate::{SecretsError, SecretsManager, replica_link, replication, requester, tables};
use operation::{Call, Conditions, Permit};
use proto::secretsmanager::v1::{RemoveRegionsFromReplicationRequest, RemoveRegionsFromReplicationResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: RemoveRegionsFromReplicationRequest,
) -> Result<RemoveRegionsFromReplicationResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let find = |view: &dyn View| secrets.permitted(view, &call, REMOVE, &id, Conditions::NONE)?.changeable();
    let prepare = |secret| command(&secrets, &call, id.account(), &request.remove_replica_regions, secret);
    let first = secrets.host.decide(find).await?;
    let (Removed { arn, unlinks }, reply) = secrets.host.change_from(&call, first, find, prepare).await?;

    secrets.wait_for_unlinks(id.account(), unlinks).await;
    let replication_status = replication::statuses(&*secrets.host.replica.local(), reply.replication.as_ref());
    Ok(RemoveRegionsFromReplicationResponse { arn: Some(arn), replication_status })
}

/// The secret, and the messages that the command schedules for the Regions of its replicas.
struct Removed {
    arn: String,
    unlinks: Vec<UnlinkReplicaCommand>,
}

/// The command, if the caller may delete each replica in its Region.
async fn command(
    secrets: &SecretsManager,
    call: &Call,
    account: &AccountId,
    regions: &[String],
    found: Permitted,
) -> Result<(Permit, RemoveReplicasCommand, Removed), SecretsError> {
    let view = secrets.host.read().await?;
    // If the secret was deleted meanwhile, apply does not find it, and the request starts over.
    let record = tables::same_secret(&*view, account, &found.record.name, &found.record.suffix).unwrap_or(found.record);
    let mut command = RemoveReplicasCommand {
        account: account.to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        // During an upgrade, commands cannot carry the caller yet. `can_be_stored` checks the feature level.
        requester: requester::can_be_stored(&*view).then(|| requester::for_record(&*view, call)),
        ..RemoveReplicasCommand::default()
    };

    let mut unlinks = Vec::new();
    for replica in record.replicas().iter().filter(|replica| regions.contains(&replica.region)) {
        // A caller who was denied the creation of a replica may be denied its removal, too, but must be able to
        // withdraw the request. Such a replica only leaves the record, and its Region gets no message.
        let can_be_abandoned = !replica.created && !replica.failure.is_empty() && requester::can_be_stored(&*view);
        match secrets.check_removal(&*view, call, (account, &record), replica) {
            Ok(()) => unlinks.push(command.unlink(replica)),
            Err(_) if can_be_abandoned => command.abandoned.push(replica.region.clone()),
            Err(error) => return Err(error),
        }
        command.regions.push(replica.region.clone());
    }
    Ok((found.permit, command, Removed { arn: found.arn.to_string(), unlinks }))
}

impl RemoveReplicasCommand {
    /// The message for the Region of a replica.
    fn unlink(&self, replica: &Replica) -> UnlinkReplicaCommand {
        UnlinkReplicaCommand {
            account: self.account.clone(),
            name: self.name.clone(),
            suffix: self.suffix.clone(),
            region: replica.region.clone(),
            since: replica.since,
            requester: self.requester.clone(),
        }
    }
}

impl Command for RemoveReplicasCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 16;
    type Reply = ReplicationReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ReplicationReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;

        let mut writes = Writes::new();
        for replica in record.replicas().iter().filter(|replica| self.regions.contains(&replica.region)) {
            if !self.abandoned.contains(&replica.region) {
                replica_link::unlink(&mut writes, at, &replica.region, &self.unlink(replica));
            }
        }

        let mut changed = replica_link::without(&record, |replica| self.regions.contains(&replica.region));
        if changed != record {
            changed.changed_at = at.as_millis();
            tables::put_secret(&mut writes, &account, Some(&record), &changed);
        }
        Ok(Applied { writes, reply: ReplicationReply { replication: changed.replication } })
    }
}
