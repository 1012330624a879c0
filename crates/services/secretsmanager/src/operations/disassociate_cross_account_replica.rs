//! DisassociateCrossAccountReplica: ends the replication of a secret to another account. The replica keeps the values that it has.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_DisassociateCrossAccountReplica.html>

use crate::secret_id::SecretId;
use crate::service::Changed;
use crate::tables::state::{Association, DisassociateReplicaCommand};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager, cross_account_replica};
use operation::{Call, Conditions};
use proto::secretsmanager::v1::{DisassociateCrossAccountReplicaRequest, DisassociateCrossAccountReplicaResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: DisassociateCrossAccountReplicaRequest,
) -> Result<DisassociateCrossAccountReplicaResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id(), &call)?;
    let replica_arn = request.cross_account_replica_arn();
    let find = |view: &dyn View| {
        let action = "secretsmanager:DisassociateCrossAccountReplica";
        let secret = secrets.permitted(view, &call, action, &id, Conditions::NONE)?;
        // Only apply checks the link. A check here would reject an SDK's retry, whose first attempt removed the link.
        tables::check_changeable(&secret.record)?;
        cross_account_replica::check_arn("CrossAccountReplicaARN", replica_arn, &call, id.account())?;
        cross_account_replica::check_level(view)?;
        Ok(secret)
    };

    let command = |record: &SecretRecord| DisassociateReplicaCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix.clone(),
        replica_arn: replica_arn.to_owned(),
    };

    let Changed { arn, reply: (), .. } = secrets.change(&call, find, command).await?;
    Ok(DisassociateCrossAccountReplicaResponse {
        arn: Some(arn),
        cross_account_replica_arn: Some(replica_arn.to_owned()),
    })
}

impl Command for DisassociateReplicaCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 23;
    const LEVEL: u32 = feature_level::CROSS_ACCOUNT_REPLICAS;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let primary = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        if primary.account_replica.as_ref().is_none_or(|link| link.arn != self.replica_arn) {
            return Err(SecretsError::NotReplica { arn: self.replica_arn }.into());
        }

        let mut writes = Writes::new();
        if let Some((owner, replica)) =
            primary.associated_replica().and_then(|link| cross_account_replica::find(view, &link.arn))
        {
            tables::put_secret(
                &mut writes,
                &owner,
                Some(&replica),
                &replica.with_association(at, Association::Detached),
            );
        }

        let changed = SecretRecord { account_replica: None, changed_at: at.as_millis(), ..primary.clone() };
        tables::put_secret(&mut writes, &account, Some(&primary), &changed);
        Ok(writes.into())
    }
}
