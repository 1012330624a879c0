//! AssociateCrossAccountReplica: starts the replication of a secret to a replica that another account has created for it. For an
//! associated replica, it sets the role and copies again.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/apireference/API_AssociateCrossAccountReplica.html>

use crate::cross_account_copy::SERVICE;
use crate::cross_account_replica::{self, ACCEPT, replica_of, shares_organization};
use crate::decrypt_permit::READ;
use crate::secret_id::{SecretId, arn_of_record};
use crate::service::Permitted;
use crate::tables::state::{AccountReplica, AssociateReplicaCommand, Association};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, SecretsManager};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, one};
use proto::secretsmanager::v1::{
    AssociateCrossAccountReplicaRequest, AssociateCrossAccountReplicaResponse, ReplicaRestrictionType,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, cluster, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    secrets: Arc<SecretsManager>,
    call: Call,
    request: AssociateCrossAccountReplicaRequest,
) -> Result<AssociateCrossAccountReplicaResponse, SecretsError> {
    let id = SecretId::parse(request.secret_id(), &call)?;
    let view = secrets.host.read().await?;
    let Permitted { record, arn, permit } = find(&secrets, &*view, &call, &id, &request)?;
    probe_keys(&secrets, &*view, &call, &record, &request).await?;
    // Authorizes and records the copy as a GetSecretValue by the caller. No value is read here.
    secrets.read_for_copy(&*view, &call, &arn, &record)?;
    // A development cluster also accepts accounts that are in no organization.
    let is_within_organization = request.replica_restriction() != ReplicaRestrictionType::NoRestriction
        && shares_organization(&*view, arn.as_str(), request.cross_account_replica_arn())
        && feature_level::of(&*view) >= feature_level::ORGANIZATION_REPLICAS;
    drop(view);

    let command = AssociateReplicaCommand {
        account: id.account().to_string(),
        name: record.name.clone(),
        suffix: record.suffix,
        replica_arn: request.cross_account_replica_arn().to_owned(),
        role_arn: request.replication_role_arn().to_owned(),
        is_within_organization,
    };
    secrets.host.propose::<_, SecretsError>(&call, permit, command).await?;
    secrets.copy_now(id.account(), &record.name).await;

    let replica =
        tables::secret(&*secrets.host.read().await?, id.account(), &record.name).and_then(|now| now.account_replica);
    Ok(AssociateCrossAccountReplicaResponse {
        arn: Some(arn.to_string()),
        cross_account_replica_arn: request.cross_account_replica_arn,
        replication_status: replica.map(|replica| replica.status().0.into()),
    })
}

/// The primary secret, with the permissions on it, on the replica and on the role.
fn find(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    id: &SecretId,
    request: &AssociateCrossAccountReplicaRequest,
) -> Result<Permitted, SecretsError> {
    let action = "secretsmanager:AssociateCrossAccountReplica";
    let primary = secrets.permitted(view, call, action, id, Conditions::NONE)?.changeable()?;
    let replica_arn = request.cross_account_replica_arn();
    cross_account_replica::check_arn("CrossAccountReplicaARN", replica_arn, call, id.account())?;
    if *id.account() != call.caller.account {
        return Err(SecretsError::InvalidRequest("Only the account of a secret can associate a replica.".to_owned()));
    }

    let mut permit = primary.permit.and(secrets.permitted(view, call, READ, id, Conditions::NONE)?.permit);
    if let Some(role_arn) = &request.replication_role_arn {
        permit = permit.and(permit_role(secrets, view, call, role_arn)?);
    }

    replica_of(view, primary.arn.as_str(), replica_arn)?;
    let replica = SecretId::parse(replica_arn, call)?;
    permit = permit.and(secrets.permitted(view, call, ACCEPT, &replica, Conditions::NONE)?.permit);

    let is_member = shares_organization(view, primary.arn.as_str(), replica_arn);
    let is_restricted = request.replica_restriction() != ReplicaRestrictionType::NoRestriction;
    if is_restricted && !is_member && !cluster::is_dev(view) {
        let text = "The replica's account is not in your organization. Set ReplicaRestriction to NoRestriction.";
        return Err(SecretsError::InvalidRequest(text.to_owned()));
    }

    Ok(Permitted { permit, ..primary })
}

fn permit_role(secrets: &SecretsManager, view: &dyn View, call: &Call, role_arn: &str) -> Result<Permit, SecretsError> {
    let role = ResourceArn::parse(ResourceType::Role, &call.region, role_arn);
    let role = role.filter(|role| role.account() == call.caller.account.as_str());
    let role =
        role.ok_or_else(|| SecretsError::invalid("ReplicationRoleARN must be the ARN of a role in your account."))?;
    let conditions = |key: &str| if key == "iam:PassedToService" { one(SERVICE) } else { None };
    Ok(secrets.host.permit(view, call, "iam:PassRole", Resource::untagged(&role), Conditions::of(&conditions))?)
}

/// Tests whether the caller can decrypt the secret and encrypt for the replica. Then the same for whoever copies the values.
async fn probe_keys(
    secrets: &SecretsManager,
    view: &dyn View,
    call: &Call,
    primary: &SecretRecord,
    request: &AssociateCrossAccountReplicaRequest,
) -> Result<(), SecretsError> {
    let arn = arn_of_record(&call.region, &call.caller.account, primary);
    let (owner, replica) = replica_of(view, arn.as_str(), request.cross_account_replica_arn())?;
    let replica_arn = arn_of_record(&call.region, &owner, &replica);

    let arn = &arn;
    let replica_arn = &replica_arn;
    let key_id = &replica.kms_key_id;
    let probe = |call: Call| async move {
        secrets.check_readable(view, &call, arn, primary).await?;
        secrets.probe_account_key(view, &call, replica_arn, key_id).await
    };
    probe(call.clone()).await?;

    let role_arn = request.replication_role_arn();
    let probed = match secrets.copying_call(view, (&call.caller.account, primary), role_arn, (&owner, &replica)) {
        Ok(copying) => probe(copying).await,
        Err(error) => Err(error),
    };
    probed.map_err(|error| match error {
        SecretsError::Denied(denied) => {
            let rights = if role_arn.is_empty() { "your account" } else { "the role" };
            SecretsError::InvalidRequest(format!(
                "Secrets Manager can't replicate with the rights of {rights}: {denied}"
            ))
        }
        error => error,
    })
}

impl Command for AssociateReplicaCommand {
    const KIND: u32 = kind::SECRETSMANAGER + 22;
    const LEVEL: u32 = feature_level::CROSS_ACCOUNT_REPLICAS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let primary = tables::changeable_secret(view, &account, &self.name, &self.suffix)?;
        let arn = arn_of_record(&cluster::region(view), &account, &primary);
        let (owner, replica) = replica_of(view, arn.as_str(), &self.replica_arn)?;
        if let Some(other) = primary.associated_replica().filter(|other| other.arn != self.replica_arn) {
            return Err(SecretsError::AccountReplicaQuota { arn: other.arn.clone() }.into());
        }

        let revision = at.as_millis().max(primary.account_replica.as_ref().map_or(0, |previous| previous.revision + 1));
        let link = AccountReplica {
            arn: self.replica_arn,
            role_arn: self.role_arn,
            is_within_organization: self.is_within_organization,
            revision,
            ..AccountReplica::default()
        };
        let changed = SecretRecord { account_replica: Some(link), changed_at: at.as_millis(), ..primary.clone() };

        let mut writes = Writes::new();
        tables::put_secret(&mut writes, &account, Some(&primary), &changed);
        tables::put_secret(&mut writes, &owner, Some(&replica), &replica.with_association(at, Association::Associated));
        Ok(writes.into())
    }
}
