//! StopReplicationToReplica: promotes a replica to an independent secret. It is called in the replica's Region or
//! account, and works while the primary secret's Region is down.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_StopReplicationToReplica.html>

use crate::secret_id::{SecretId, arn_of_record};
use crate::service::{Changed, Permitted};
use crate::tables::SecretRecord;
use crate::tables::state::{PromoteReplicaCommand, UnlinkReplicaCommand};
use crate::{SecretsError, SecretsManager, cross_account_replica, replica_link, tables};
use operation::{Call, Conditions, Region, RegionCommand};
use prost::Message as _;
use proto::secretsmanager::v1::{StopReplicationToReplicaRequest, StopReplicationToReplicaResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: StopReplicationToReplicaRequest,
) -> Result<StopReplicationToReplicaResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id.as_deref().unwrap_or_default(), &call)?;
    let action = "secretsmanager:StopReplicationToReplica";

    // Apply checks that it is a replica. A retry finds the secret already promoted and must still succeed.
    let find = |view: &dyn View| {
        let secret = secrets.permitted(view, &call, action, &id, Conditions::NONE)?;
        if secret.record.account_primary.is_none() {
            return Ok(secret);
        }

        // The other account loses its permission on the secret.
        let removal = secrets.permitted(view, &call, "secretsmanager:DeleteResourcePolicy", &id, Conditions::NONE)?;
        Ok(Permitted { permit: secret.permit.and(removal.permit), ..secret })
    };
    let command = |record: &SecretRecord| PromoteReplicaCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
    };

    // Read the record first, because the promotion erases the primary secret's Region from it.
    let replica = secrets.host.decide(&find).await?.record;
    let Changed { arn, reply: (), .. } = secrets.change(&call, find, command).await?;
    unlink_from_primary(&secrets, &call.region, id.account(), &replica).await;
    Ok(StopReplicationToReplicaResponse { arn: Some(arn) })
}

/// Removes the replica from the record of the primary secret, so that the caller can replicate the secret again. If the primary secret's
/// Region is down, only the due queue does it.
async fn unlink_from_primary(secrets: &SecretsManager, region: &Region, account: &AccountId, replica: &SecretRecord) {
    let Some(origin) = replica.origin.as_ref().filter(|_| replica.is_replica()) else { return };
    let unlink = UnlinkReplicaCommand {
        account: account.to_string(),
        name: replica.name.clone(),
        suffix: replica.suffix.clone(),
        region: region.to_string(),
        since: origin.since,
        requester: None,
    };
    let primary = origin.primary_region.parse().expect("a record names Regions");
    let command = RegionCommand { kind: UnlinkReplicaCommand::KIND, body: unlink.encode_to_vec() };
    let _ = secrets.regions.apply_at_once(&primary, command).await;
}

impl Command for PromoteReplicaCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 21;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::same_secret(view, &account, &self.name, &self.suffix)?;
        if record.account_primary.is_some() {
            return Ok(cross_account_replica::promote(at, view, &account, &record).into());
        }

        let mut writes = Writes::new();
        let Some(promoted) = replica_link::promote(view, &mut writes, at, &account, &record) else {
            let arn = arn_of_record(&cluster::region(view), &account, &record).to_string();
            return Err(SecretsError::NotReplica { arn }.into());
        };
        tables::put_secret(&mut writes, &account, Some(&record), &promoted);
        Ok(writes.into())
    }
}
