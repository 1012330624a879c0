//! ReplicateKey: creates a replica of a multi-Region primary key in another Region.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ReplicateKey.html>. The command adds the replica to the primary key;
//! [`crate::synchronization`] creates it in its own Region.

use crate::key::Key;
use crate::key_name::{KeyName, KeyPath};
use crate::key_policy::AcceptedPolicy;
use crate::key_state::Needs;
use crate::multi_region::{self, arn_in, replica_record, with_next_revision};
use crate::other_region::{call_in_region, check_primary};
use crate::tables::state::{ReplicaSettings, ReplicateKeyCommand, ReplicateKeyReply};
use crate::tables::{KeyRecord, Replica};
use crate::{Kms, KmsError, conditions, key_due, key_state, tags};
use operation::{Call, Conditions, Permit, Resource, Tag, one, tag};
use proto::Enumeration as _;
use proto::kms::v1::{KeyMetadata, KeyState, MultiRegionKeyType, ReplicateKeyRequest, ReplicateKeyResponse};
use state_machine::{Applied, Command, ProposeError, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: ReplicateKeyRequest,
) -> Result<ReplicateKeyResponse, KmsError> {
    let path = KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let request = ValidRequest {
        name: KeyName::Key(path.clone()),
        region: request.replica_region.unwrap_or_default(),
        description: request.description.unwrap_or_default(),
        policy: request.policy,
        bypass: request.bypass_policy_lockout_safety_check.unwrap_or_default(),
        tags: tags::parse(request.tags)?,
    };

    let decide = |view: &dyn View| request.find(&kms, view, &call);
    let prepare = |primary| request.command(&kms, &call, primary);
    let first = decide(&*kms.host.read().await?)?;
    // Runs `decide` and `prepare` again if a concurrent change interferes.
    let (replica_call, reply) = kms.host.change_from(&call, first, decide, prepare).await?;

    kms.synchronize(&path.account, &path.key_id).await;
    Ok(response(&kms, &replica_call, &path, reply.replica.expect("a replica is in the reply")))
}

/// The prefixes of the condition keys that differ between the uses of one key.
const REQUEST_KEYS: [&str; 10] = [
    "kms:Encapsulation",
    "kms:DataKeyPair",
    "kms:Encryption",
    "kms:KeyAgreement",
    "kms:Mac",
    "kms:MessageType",
    "kms:Recipient",
    "kms:ReEncrypt",
    "kms:Signing",
    "kms:ViaService",
];

struct ValidRequest {
    name: KeyName,
    region: String,
    description: String,
    policy: Option<String>,
    bypass: bool,
    tags: Vec<Tag>,
}

impl ValidRequest {
    /// The primary key, and the permission to replicate it.
    fn find(&self, kms: &Kms, view: &dyn View, call: &Call) -> Result<(Permit, Key), KmsError> {
        let conditions = |condition: &str| if condition == "kms:ReplicaRegion" { one(&self.region) } else { None };
        let (key, permit) =
            kms.permitted_key(view, call, "kms:ReplicateKey", &self.name, Conditions::of(&conditions))?;
        check_primary(&key)?;
        self.check_no_deny_bypass(kms, view, call, &key)?;
        Ok((permit, key))
    }

    /// Rejects a caller who could use a replica to get around a Deny on the primary key: the replica has the same
    /// material, but the caller writes its policy and tags. As on AWS, the uses of the key need no Allow.
    fn check_no_deny_bypass(&self, kms: &Kms, view: &dyn View, call: &Call, key: &Key) -> Result<(), KmsError> {
        let replica_call = call_in_region(call, &self.region)?;
        let replica = KeyPath::new(&replica_call.region, &key.account, &key.record.key_id);
        // A later request can have any value for these condition keys.
        let any_request = Conditions::withholding(&REQUEST_KEYS);

        for action in secret_key_actions(key) {
            // A Deny that also covers the replica without conditions cannot be bypassed, so it is no reason to reject.
            // Any lookup of a tag or condition key during the evaluation counts as a condition.
            let has_conditions = AtomicBool::new(false);
            let note_lookup = |_: &str| {
                has_conditions.store(true, Ordering::Relaxed);
                None
            };
            let is_denied_there = kms.host.denies(
                view,
                &replica_call,
                action,
                Resource { tag: &note_lookup, ..Resource::untagged(&replica.arn) },
                Conditions::of(&note_lookup),
            );

            if !is_denied_there || has_conditions.into_inner() {
                kms.check_not_denied(view, call, action, &self.name, any_request)?;
            }
        }
        Ok(())
    }

    /// The command, if the caller may create the replica in its Region.
    async fn command(
        &self,
        kms: &Kms,
        call: &Call,
        (permit, key): (Permit, Key),
    ) -> Result<(Permit, ReplicateKeyCommand, Call), KmsError> {
        let replica_call = call_in_region(call, &self.region)?;
        let examined = kms.examine(&replica_call, &key).await?;
        let settings = self.settings(kms, &replica_call, &*kms.host.read().await?, &key)?;
        if examined.key.is_some() {
            return Err(KmsError::ReplicaExists { arn: arn_in(&self.region, &key.account, &key.record.key_id) });
        }
        if examined.is_storage_full {
            return Err(ProposeError::StorageQuota.into());
        }
        if examined.is_full {
            return Err(KmsError::KeyQuota);
        }

        let account = key.account.to_string();
        let key_id = key.record.key_id;
        let region = self.region.clone();
        Ok((permit, ReplicateKeyCommand { account, key_id, region, settings: Some(settings) }, replica_call))
    }

    /// The initial settings of the replica, checked as CreateKey would in its Region. Users and roles are global.
    fn settings(
        &self,
        kms: &Kms,
        replica_call: &Call,
        view: &dyn View,
        key: &Key,
    ) -> Result<ReplicaSettings, KmsError> {
        let conditions = |condition: &str| self.condition(replica_call, key, condition);
        kms.permit_new_key(view, replica_call, &|_| None, &self.tags, Conditions::of(&conditions)).map(drop)?;

        let policy = self.policy.as_deref().map(|policy| kms.accept_policy(view, replica_call, policy)).transpose()?;
        let AcceptedPolicy { text: policy, principals: policy_principals } = policy.unwrap_or_default();
        let description = self.description.clone();
        let tags = self.tags.clone();
        let settings = ReplicaSettings { description, policy, policy_principals, tags };

        if !settings.policy.is_empty() && !self.bypass {
            let replica =
                Replica { region: self.region.clone(), settings: Some(settings.clone()), ..Replica::default() };
            let path = KeyPath::new(&replica_call.region, &key.account, &key.record.key_id);
            let record = replica_record(&key.record, &replica);
            kms.check_lockout(view, replica_call, &Key { account: path.account, arn: path.arn, record, store: None })?;
        }
        Ok(settings)
    }

    fn condition(&self, call: &Call, key: &Key, condition: &str) -> Option<Vec<String>> {
        match condition {
            "kms:KeyOrigin" => one(key.origin().aws_name()),
            "kms:MultiRegion" => one(true),
            "kms:MultiRegionKeyType" => one(MultiRegionKeyType::Replica.aws_name()),
            "kms:BypassPolicyLockoutSafetyCheck" => one(self.bypass),
            _ => key.kind().condition(condition).or_else(|| conditions::of_call(call, condition)),
        }
    }
}

/// The actions that need the secret part of a key.
fn secret_key_actions(key: &Key) -> &'static [&'static str] {
    match key.metadata().key_usage().aws_name() {
        "SIGN_VERIFY" => &["kms:Sign"],
        "GENERATE_VERIFY_MAC" => &["kms:GenerateMac", "kms:VerifyMac"],
        "KEY_AGREEMENT" => &["kms:DeriveSharedSecret"],
        "ENCAPSULATE_DECAPSULATE" => &["kms:Decapsulate"],
        _ => &["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey", "kms:ReEncryptFrom"],
    }
}

/// As in AWS, the response has the state `Creating`, although the replica may already be enabled.
fn response(kms: &Kms, replica_call: &Call, path: &KeyPath, record: KeyRecord) -> ReplicateKeyResponse {
    let KeyPath { account, arn, .. } = KeyPath::new(&replica_call.region, &path.account, &path.key_id);
    replica_call.details.add_resource(&arn);
    let key = Key { account, arn, record, store: None };
    let metadata = KeyMetadata { key_state: Some(KeyState::Creating.into()), enabled: Some(false), ..key.metadata() };
    ReplicateKeyResponse {
        replica_key_metadata: Some(metadata),
        replica_policy: Some(kms.shown_policy(&*kms.host.replica.local(), replica_call, &key)),
        replica_tags: tag::shown(&key.record.tags),
    }
}

impl Command for ReplicateKeyCommand {
    const KIND: u32 = kind::KMS + 30;
    type Reply = ReplicateKeyReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<ReplicateKeyReply>, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Use)?;
        let primary = multi_region::primary(&record, || key_state::arn(view, &account, &self.key_id))?;
        if self.region == primary.region || primary.replica(&self.region).is_some() {
            return Err(KmsError::ReplicaExists { arn: arn_in(&self.region, &account, &self.key_id) }.into());
        }

        let mut updated = with_next_revision(at, record.clone());
        let primary = updated.multi_region.as_mut().expect("a primary key is one");
        // Revision 0 marks the replica as outdated, so the synchronization creates it.
        let replica = Replica { region: self.region, since: primary.revision, revision: 0, settings: self.settings };
        primary.replicas.push(replica.clone());

        let mut writes = Writes::new();
        key_due::put_key(&mut writes, &account, Some(&record), &updated);
        Ok(Applied { writes, reply: ReplicateKeyReply { replica: Some(replica_record(&updated, &replica)) } })
    }
}
