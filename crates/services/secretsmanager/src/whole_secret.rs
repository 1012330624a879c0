//! A secret with everything that belongs to it, for restores and merges.
//!
//! The patterns in this file name every stored field, and must have no `..`. So a new field does not compile until
//! `guards_of` says whether it is a guard, and `recreated` what happens to it in a restore.

use crate::limits::RECREATED_BYTES_MAX;
use crate::secret_id::{SecretId, arn_of_record};
use crate::secret_value::{DEFAULT_KEY, context, is_default_key};
use crate::stages::{self, CURRENT};
use crate::tables::state::{self, RecreateSecretCommand, ReplicaOrigin, Rotation, Sealed, Version, VersionRecord};
use crate::tables::{self, SecretRecord};
use crate::whole_value::{Absence, Ciphertext, Guards, NewVersion, Recreation, Request, ValueKey, WholeValue};
use crate::{SecretsError, destroyed_versions};
use operation::{Call, Fault, ServiceError as _};
use prost::Message as _;
use serde_json::{Value, json};
use state_machine::{AccountId, Key, Refusal, View};

/// A secret. Its value is the version with AWSCURRENT.
pub struct WholeSecret {
    account: AccountId,
    arn: String,
    record: SecretRecord,
    guards: Guards,
}

impl WholeValue for WholeSecret {
    const SERVICE: &'static str = "secretsmanager";
    type Recreate = RecreateSecretCommand;

    fn find(view: &dyn View, call: &Call, id: &str) -> Result<Self, Fault> {
        let id = SecretId::parse(id, call)?;
        let account = call.caller.account.clone();
        let record = id.find(view).filter(|_| *id.account() == account).ok_or(SecretsError::SecretNotFound)?;

        let current = current_ciphertexts(view, call, &record);
        let guards = guards_of(view, call, &record, &current);
        let arn = arn_of_record(&call.region, &account, &record).to_string();
        Ok(Self { account, arn, record, guards })
    }

    fn name(&self) -> &str {
        &self.record.name
    }

    fn row(&self, account: &AccountId) -> Key {
        tables::secret_row(account, &self.record.name)
    }

    fn guards(&self) -> &Guards {
        &self.guards
    }

    fn version(&self) -> Option<String> {
        stages::holder(&self.record.versions, CURRENT).map(|version| version.version_id.clone())
    }

    fn written_at(&self) -> u64 {
        stages::holder(&self.record.versions, CURRENT).map_or(0, |version| version.created_at)
    }

    fn read(&self) -> Request {
        Request { operation: "GetSecretValue", members: json!({ "SecretId": self.arn }) }
    }

    fn content(response: &Value) -> Value {
        let member = if response["SecretBinary"].is_null() { "SecretString" } else { "SecretBinary" };
        json!({ member: response[member] })
    }

    fn cancel_deletion(&self) -> Option<Request> {
        let request = || Request { operation: "RestoreSecret", members: json!({ "SecretId": self.arn }) };
        (self.record.deletion_due_at != 0).then(request)
    }

    fn is_destroyed(&self, present: &dyn View) -> bool {
        self.version().is_some_and(|id| destroyed_versions::ids(present, &self.account, &self.record).contains(&id))
    }

    fn is_behind_rotation(&self, existing: Option<&Self>) -> bool {
        match existing {
            Some(existing) => has_rotated_since(&self.record, &existing.record),
            // A deleted secret leaves no trace of its rotations.
            None => self.record.rotation.as_ref().is_some_and(|rotation| rotation.enabled),
        }
    }

    fn keys_in_history(&self, present: &dyn View, call: &Call, existing: &Self) -> Option<Vec<ValueKey>> {
        let saved = stages::holder(&self.record.versions, CURRENT).filter(|_| self.arn == existing.arn)?;
        // After a fork, one id can stand for two values.
        let kept = stages::version(&existing.record.versions, &saved.version_id)
            .filter(|kept| kept.created_at == saved.created_at)?;
        let sealed = sealed_value(present, &self.account, &existing.record, kept)?;
        Some(keys_of(&ciphertexts(call, &existing.record, kept, &sealed)))
    }

    fn new_version(&self, _present: &dyn View, _call: &Call, existing: &Self) -> NewVersion {
        let token = operation::random_uuid().to_string();
        let members = json!({ "SecretId": existing.arn, "ClientRequestToken": token });
        let request = Request { operation: "PutSecretValue", members };
        NewVersion { request, key: existing.guards.next_key.clone(), changes_type: false }
    }

    fn recreation(
        &self,
        past: &dyn View,
        present: &dyn View,
        call: &Call,
        absence: Absence,
    ) -> Recreation<RecreateSecretCommand> {
        let mut record = recreated(self.record.clone());
        let mut left_out = Vec::new();

        let destroyed = destroyed_versions::ids(present, &self.account, &record);
        for version in record.versions.extract_if(.., |version| destroyed.contains(&version.version_id)) {
            left_out.push(format!("version {} stays destroyed", version.version_id));
        }

        if absence == Absence::Deleted && !destroyed_versions::are_known(past, present, &self.account, &record) {
            let count = record.versions.len();
            record.versions.retain(|version| version.stages.iter().any(|stage| stage == CURRENT));
            if record.versions.len() < count {
                left_out.push("only its current version is back: 0.3.0 may have destroyed any other".to_owned());
            }
        }

        // Newest first, so that the oldest versions are the ones that do not fit.
        let mut values = Vec::new();
        let mut history = Vec::new();
        let mut dropped = Vec::new();
        let mut bytes = 0;
        for version in record.versions.iter().rev() {
            let Some(sealed) = sealed_value(past, &self.account, &record, version) else { continue };
            bytes += sealed.encoded_len();
            if bytes > RECREATED_BYTES_MAX && version.stages.is_empty() {
                dropped.push(version.version_id.clone());
                continue;
            }
            if !version.stages.iter().any(|stage| stage == CURRENT) {
                history.push(ciphertexts(call, &record, version, &sealed));
            }
            values.push(state::NewVersion { version_id: version.version_id.clone(), value: Some(sealed) });
        }
        if !dropped.is_empty() {
            left_out.push(format!("its {} oldest versions without labels are too large to come back", dropped.len()));
            record.versions.retain(|version| !dropped.contains(&version.version_id));
        }

        let current = current_ciphertexts(past, call, &record);
        let saved = &self.record;
        let rotates = saved.rotation.as_ref().is_some_and(|rotation| rotation.enabled);
        let is_replica = saved.is_replica() || saved.account_primary.is_some();
        Recreation {
            guards: guards_of(present, call, &record, &current),
            command: RecreateSecretCommand { account: self.account.to_string(), secret: Some(record), values },
            current,
            history,
            left_out,
            is_detached: rotates || is_replica || !self.guards.replicas.is_empty(),
            needs_new_version: false,
        }
    }

    fn fault(refusal: &Refusal) -> Fault {
        SecretsError::of_refusal(refusal).into()
    }
}

/// True if a rotation has given `present` a value that is newer than the current one of `saved`.
fn has_rotated_since(saved: &SecretRecord, present: &SecretRecord) -> bool {
    let rotated_at = |record: &SecretRecord| record.rotation.as_ref().map_or(0, |rotation| rotation.rotated_at);
    if rotated_at(present) > rotated_at(saved) {
        return true;
    }

    // A promoted replica has no time of rotation. Nor has an unfinished rotation, which may have set its password already.
    let created_at = stages::holder(&saved.versions, CURRENT).map_or(0, |version| version.created_at);
    present
        .versions
        .iter()
        .any(|version| version.by_rotation && !version.lacks_value && version.created_at > created_at)
}

/// The guards of a secret in `view`. `current` are the ciphertexts of its value.
fn guards_of(view: &dyn View, call: &Call, record: &SecretRecord, current: &[Ciphertext]) -> Guards {
    let SecretRecord {
        name,
        suffix,
        kms_key_id,
        tags,
        policy,
        policy_as_given,
        rotation,
        partner,
        // The methods below read these.
        replication: _,
        origin: _,
        account_replica: _,
        // Their keys are in `current`.
        versions: _,
        // It lets another account write, but not read.
        account_primary: _,
        // No authorization of a read depends on these.
        format: _,
        description: _,
        created_at: _,
        changed_at: _,
        deleted_at: _,
        deletion_due_at: _,
        revision: _,
        accessed_on: _,
        untagged: _,
        deleted_versions: _,
        destroyed_versions: _,
    } = record;

    // The conditions on VersionId and VersionStage.
    let mut guards = Guards { version_mention: Some("secretsmanager:Version"), ..Guards::default() };
    if !policy.is_empty() {
        guards.add_policy(policy, policy_as_given);
    }
    guards.add_tags(tags);

    let function = rotation.as_ref().map_or("", |rotation| &rotation.function);
    let primary_region = record.primary_region().unwrap_or(call.region.as_str());
    guards.add_attribute("ARN", suffix, &format!("{name}-{suffix}"));
    guards.add_attribute("rotation function", function, "secretsmanager:resource/AllowRotationLambdaArn");
    guards.add_attribute("type", partner, "secretsmanager:resource/Type");
    guards.add_attribute("primary Region", primary_region, "secretsmanager:SecretPrimaryRegion");

    guards.replicas.extend(record.replicas().iter().map(|replica| replica.region.clone()));
    guards.replicas.extend(record.associated_replica().map(|replica| replica.arn.clone()));

    let is_default = is_default_key(kms_key_id, call, &call.caller.account);
    let next_key = ValueKey::named(view, call, if is_default { DEFAULT_KEY } else { kms_key_id }, is_default);
    // A secret without a value is guarded by the key that its first one gets.
    guards.keys = if current.is_empty() { vec![next_key.clone()] } else { keys_of(current) };
    guards.next_key = Some(next_key);
    guards
}

/// The record with which a missing secret comes back.
fn recreated(saved: SecretRecord) -> SecretRecord {
    // The function of a replica belongs to the Region of its primary secret.
    let keeps_function = !saved.is_replica();
    let SecretRecord {
        format,
        name,
        suffix,
        description,
        kms_key_id,
        tags,
        created_at,
        changed_at,
        versions,
        revision,
        accessed_on,
        untagged,
        policy,
        policy_as_given,
        partner,
        deleted_versions,
        destroyed_versions,
        rotation,
        origin,
        // A recovery window can be longer than backups are kept.
        deleted_at: _,
        deletion_due_at: _,
        // The other ends of these links may be gone, or belong to somebody else by now.
        replication: _,
        account_replica: _,
        account_primary: _,
    } = saved;

    SecretRecord {
        format,
        name,
        suffix,
        description,
        kms_key_id,
        tags,
        created_at,
        changed_at,
        versions,
        revision,
        accessed_on,
        untagged,
        policy,
        policy_as_given,
        partner,
        deleted_versions,
        destroyed_versions,
        rotation: rotation.filter(|_| keeps_function).map(turned_off),
        // A replica comes back promoted, so that it rejects late updates from its primary secret.
        origin: origin.map(|origin| ReplicaOrigin { primary_region: String::new(), ..origin }),
        deleted_at: 0,
        deletion_due_at: 0,
        replication: None,
        account_replica: None,
        account_primary: None,
    }
}

/// A rotation as after CancelRotateSecret. The database may have a newer password than the saved secret.
fn turned_off(saved: Rotation) -> Rotation {
    let Rotation {
        function,
        rules,
        rotated_at,
        partner_metadata,
        partner_role,
        enabled: _,
        window_opens_at: _,
        window_closes_at: _,
        run: _,
        failure: _,
        logins: _,
        warning: _,
    } = saved;
    Rotation { function, rules, rotated_at, partner_metadata, partner_role, ..Rotation::default() }
}

/// The stored value of a version. It comes back unchanged.
fn sealed_value(view: &dyn View, account: &AccountId, record: &SecretRecord, version: &Version) -> Option<Sealed> {
    let VersionRecord { format: _, value } = tables::version(view, account, &record.name, &version.version_id)?;
    value
}

fn current_ciphertexts(view: &dyn View, call: &Call, record: &SecretRecord) -> Vec<Ciphertext> {
    let Some(version) = stages::holder(&record.versions, CURRENT) else { return Vec::new() };
    let sealed = sealed_value(view, &call.caller.account, record, version);
    sealed.map(|sealed| ciphertexts(call, record, version, &sealed)).unwrap_or_default()
}

/// The data key of a version, under each key that decrypts it. The other fields are no guards, and come back unchanged.
fn ciphertexts(call: &Call, record: &SecretRecord, version: &Version, sealed: &Sealed) -> Vec<Ciphertext> {
    let Version { version_id, kms_key_id, created_at: _, stages: _, accessed_on: _, lacks_value: _, by_rotation: _ } =
        version;
    let Sealed { data_key, former_data_key, value: _, binary: _, written_by: _, author: _ } = sealed;

    let account = &call.caller.account;
    let arn = arn_of_record(&call.region, account, record);
    let ciphertext = |blob: &[u8], is_default| Ciphertext {
        blob: blob.to_vec(),
        context: context(&arn, version_id),
        key: ValueKey::of_blob(blob, is_default),
    };

    let mut all = vec![ciphertext(data_key, is_default_key(kms_key_id, call, account))];
    if !former_data_key.is_empty() {
        all.push(ciphertext(former_data_key, false));
    }
    all
}

fn keys_of(ciphertexts: &[Ciphertext]) -> Vec<ValueKey> {
    ciphertexts.iter().map(|ciphertext| ciphertext.key.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A secret whose last version is current.
    fn secret(rotated_at: u64, mut versions: Vec<Version>) -> SecretRecord {
        versions.last_mut().expect("a version").stages.push(CURRENT.to_owned());
        SecretRecord { versions, rotation: Some(Rotation { rotated_at, ..Rotation::default() }), ..Default::default() }
    }

    #[test]
    fn has_rotated_since_counts_only_later_rotations() {
        let stored = |created_at| Version { created_at, ..Version::default() };
        let rotated = |created_at| Version { by_rotation: true, ..stored(created_at) };
        let announced = |created_at| Version { lacks_value: true, ..rotated(created_at) };

        let saved = secret(11, vec![rotated(10)]);
        for (case, present, expected) in [
            ("stored by a caller", secret(11, vec![rotated(10), stored(20)]), false),
            ("rotated", secret(21, vec![rotated(10), rotated(20)]), true),
            ("rotated, and that version is gone", secret(21, vec![stored(30)]), true),
            ("a promoted replica", secret(0, vec![rotated(20), stored(30)]), true),
            ("no password was generated", secret(11, vec![announced(20), stored(30)]), false),
            ("the saved one is from lost writes", secret(6, vec![rotated(5)]), false),
        ] {
            assert_eq!(has_rotated_since(&saved, &present), expected, "{case}");
        }
    }
}
