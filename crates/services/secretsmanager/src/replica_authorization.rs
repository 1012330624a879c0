//! The permissions that a caller needs in the Region of a replica.
//!
//! The action of the call must be allowed there, too. The actions whose effect it has there, such as `DeleteSecret` for a secret
//! that is overwritten, need no Allow, as in AWS. But their Deny holds. Once a replica exists, it follows every write of the primary
//! secret without further checks.

use crate::decrypt_permit::{ANY_VERSION, READ};
use crate::operations::replicate_secret_to_regions::ACTION as REPLICATE;
use crate::secret_id::arn_of_record;
use crate::secret_value::{is_default_key, key_condition};
use crate::service::given;
use crate::tables::SecretRecord;
use crate::tables::state::{Replica, Replication};
use crate::{SecretsError, SecretsManager, replication, requester};
use operation::{Call, Conditions, one, tag};
use state_machine::{AccountId, View};

/// The action that removes replicas.
pub(crate) const REMOVE: &str = "secretsmanager:RemoveRegionsFromReplication";
const CREATE: &str = "secretsmanager:CreateSecret";
const DELETE: &str = "secretsmanager:DeleteSecret";
/// The actions whose effect ForceOverwriteReplicaSecret has on the secret that it replaces.
const OVERWRITE: [&str; 3] = [DELETE, "secretsmanager:PutSecretValue", "secretsmanager:UpdateSecret"];

/// Checks in the Region of the primary secret. `call` is a call in that Region.
impl SecretsManager {
    /// Adds the caller to new replicas, for their Regions to authorize. During an upgrade the cluster cannot store callers yet. The
    /// caller is then checked at once, as far as this Region can.
    pub(crate) fn with_requester(
        &self,
        view: &dyn View,
        call: &Call,
        primary: (&AccountId, &SecretRecord),
        mut replication: Replication,
    ) -> Result<Replication, SecretsError> {
        for replica in &mut replication.replicas {
            if requester::can_be_stored(view) {
                replica.requester = Some(requester::of(view, &self.host.authority, call));
            } else {
                self.check_addition(view, call, primary, replica)?;
            }
        }
        Ok(replication)
    }

    /// The checks of a new replica that read no state of its Region.
    pub(crate) fn check_addition(
        &self,
        view: &dyn View,
        call: &Call,
        (account, record): (&AccountId, &SecretRecord),
        replica: &Replica,
    ) -> Result<(), SecretsError> {
        let remote_call = call_in(call, replica);
        let secret = replication::replica_record(&call.region, record, replica);
        self.check_replicate(view, &remote_call, (account, &secret), replica.overwrite)?;

        // The replica must not give the caller a value that a Deny keeps from them here. This is tested for a read
        // that names any version or label, and for a read that names none.
        for version_conditions in [ANY_VERSION, Conditions::NONE] {
            let denied = self.check_not_denied(view, call, READ, (account, record), version_conditions);
            if denied.is_err()
                && self.check_record(view, &remote_call, READ, (account, &secret), version_conditions).is_ok()
            {
                return denied;
            }
        }
        Ok(())
    }

    /// Rejects a caller who may not delete a replica. It has the tags and the policy of the primary secret, so its Region need not
    /// be reachable.
    pub(crate) fn check_removal(
        &self,
        view: &dyn View,
        call: &Call,
        (account, record): (&AccountId, &SecretRecord),
        replica: &Replica,
    ) -> Result<(), SecretsError> {
        let remote_call = call_in(call, replica);
        let secret = replication::replica_record(&call.region, record, replica);
        self.check_record(view, &remote_call, REMOVE, (account, &secret), Conditions::NONE)?;
        self.check_not_denied(view, &remote_call, DELETE, (account, &secret), Conditions::NONE)
    }
}

/// Checks in the Region of the replica. `call` is the requester's, as if it had been made there.
impl SecretsManager {
    /// Rejects a caller who may not create the replica `secret` with its key.
    pub(crate) async fn check_creation(
        &self,
        view: &dyn View,
        call: &Call,
        (account, secret): (&AccountId, &SecretRecord),
        overwrite: bool,
    ) -> Result<(), SecretsError> {
        self.check_replicate(view, call, (account, secret), overwrite)?;
        let conditions = |key: &str| {
            let of_key = || key_condition(view, call, account, Some(secret.kms_key_id.as_str()), key);
            condition(call, secret, overwrite, key).or_else(of_key)
        };
        self.check_not_denied(view, call, CREATE, (account, secret), Conditions::of(&conditions))?;

        // No policy can give the default key to another account. As in AWS, a replica under it needs no permission of KMS.
        if *account != call.caller.account && is_default_key(&secret.kms_key_id, call, account) {
            return Ok(());
        }
        self.probe_replica_key(view, call, &arn_of_record(&call.region, account, secret), &secret.kms_key_id).await
    }

    /// Rejects a caller who may not replace the secret `other` with the replica `secret`.
    pub(crate) fn check_replacement(
        &self,
        view: &dyn View,
        call: &Call,
        (account, other): (&AccountId, &SecretRecord),
        secret: &SecretRecord,
        overwrite: bool,
    ) -> Result<(), SecretsError> {
        let conditions = |key: &str| condition(call, secret, overwrite, key);
        self.check_record(view, call, REPLICATE, (account, other), Conditions::of(&conditions))?;

        // An older replica has no value of its own.
        if other.is_replica() {
            return Ok(());
        }
        let force_delete =
            |key: &str| if key == "secretsmanager:ForceDeleteWithoutRecovery" { one(true) } else { None };
        OVERWRITE.into_iter().try_for_each(|action| {
            self.check_not_denied(view, call, action, (account, other), Conditions::of(&force_delete))
        })
    }

    fn check_replicate(
        &self,
        view: &dyn View,
        call: &Call,
        (account, secret): (&AccountId, &SecretRecord),
        overwrite: bool,
    ) -> Result<(), SecretsError> {
        let conditions = |key: &str| condition(call, secret, overwrite, key);
        if *account == call.caller.account {
            // The caller may have written the secret's policy, so its Allow must not open another Region to them.
            // The second check includes the policy, for its Deny.
            let without_policy = SecretRecord { policy: String::new(), ..secret.clone() };
            self.check_record(view, call, REPLICATE, (account, &without_policy), Conditions::of(&conditions))?;
        }
        self.check_record(view, call, REPLICATE, (account, secret), Conditions::of(&conditions))
    }
}

/// The call as if it had been made in the Region of a replica.
fn call_in(call: &Call, replica: &Replica) -> Call {
    let region = replica.region.parse().expect("a record names Regions");
    Call { region, details: operation::Details::default(), ..call.clone() }
}

/// The condition keys of a request that creates the replica `secret` in the Region of `call`.
fn condition(call: &Call, secret: &SecretRecord, overwrite: bool, key: &str) -> Option<Vec<String>> {
    match key {
        "secretsmanager:AddReplicaRegions" => one(&call.region),
        "secretsmanager:ForceOverwriteReplicaSecret" => one(overwrite),
        "secretsmanager:Name" => one(&secret.name),
        "secretsmanager:Description" => one(&secret.description),
        "secretsmanager:Type" => given(&secret.partner),
        _ => tag::condition(&secret.tags, key),
    }
}
