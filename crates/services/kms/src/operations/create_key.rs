//! CreateKey: creates a customer managed key.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_CreateKey.html>. [`crate::key_spec`] lists the supported
//! keys. The material is generated here, imported later, or protected by a custom key store as well.

use crate::key::Key;
use crate::key_name::KeyPath;
use crate::key_policy::AcceptedPolicy;
use crate::key_spec::{KeyKind, Material};
use crate::limits::FIRST_MATERIAL;
use crate::managed_key::new_record;
use crate::material::put_new_key;
use crate::stored_key::{self, TargetKeyStore};
use crate::symmetric::key_identity;
use crate::tables::state::{CreateKeyCommand, CreateKeyReply, NewKey};
use crate::tables::{self, KeyOrigin, KeyRecord, KeyState, MultiRegion};
use crate::{Kms, KmsError, conditions, record_details, tags};
use access::quota::{self, Quota};
use crypto::{MULTI_REGION_PREFIX, SealedKeyPair};
use operation::{Call, Conditions, Permit, one, tag};
use proto::Enumeration;
use proto::kms::v1::{
    CreateKeyRequest, CreateKeyResponse, CustomerMasterKeySpec, KeySpec, KeyUsageType, MultiRegionKeyType, OriginType,
};
use state_machine::{Applied, Command, Refusal, Region, Timestamp, View, Writes, cluster, kind};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: CreateKeyRequest) -> Result<CreateKeyResponse, KmsError> {
    let origin = origin(&request);
    let kind = kind(&request)?;
    let place = TargetKeyStore::parse(&request, kind)?;
    let skips_lockout_check = request.bypass_policy_lockout_safety_check.unwrap_or_default();
    let is_multi_region = request.multi_region.unwrap_or_default();
    let tags = tags::parse(request.tags)?;

    // The new key has the tags of the request.
    let tag = |tag_key: &str| tag::values(&tags, tag_key);
    let conditions = |key: &str| condition(&call, kind, origin, is_multi_region, skips_lockout_check, key);

    let key_id = new_key_id(is_multi_region);
    let decide = |view: &dyn View| -> Result<_, KmsError> {
        let permit = kms.permit_new_key(view, &call, &tag, &tags, Conditions::of(&conditions))?;
        let (key_spec, key_usage) = kind.stored();
        let ids = place.as_ref().map(|place| place.ids(view, &call, &key_id)).transpose()?;
        let (key_store_id, stored_key_id) = ids.unwrap_or_default();

        let policy = request.policy.as_deref().map(|policy| kms.accept_policy(view, &call, policy)).transpose()?;
        let AcceptedPolicy { text: policy, principals: policy_principals } = policy.unwrap_or_default();
        if !policy.is_empty() && !skips_lockout_check {
            // The lockout check evaluates the policy on the key as it will be, so it needs a preview of the record.
            let policy = policy.clone();
            let tags = tags.clone();
            let key_spec = key_spec.clone();
            let key_usage = key_usage.clone();
            let multi_region = multi_region(&key_id, || call.region.clone(), call.time(view));
            let mut preview = new_record(&key_id, &[], call.time(view));
            preview.set_origin(final_origin(origin));
            let preview = KeyRecord { policy, tags, key_spec, key_usage, multi_region, ..preview };
            kms.check_lockout(view, &call, &callers_key(view, &call, preview))?;
        }

        let command = CreateKeyCommand {
            account: call.caller.account.to_string(),
            key: None,
            description: request.description.clone().unwrap_or_default(),
            policy,
            tags: tags.clone(),
            key_spec,
            key_usage,
            policy_principals,
            key_store_id,
            stored_key_id,
            origin: stored_origin(origin).into(),
        };
        Ok((permit, command))
    };

    let (permit, command) = if request.custom_key_store_id.is_some() {
        decide(&*kms.host.read().await?)?
    } else {
        kms.host.decide(&decide).await?
    };
    // For a key in a custom key store, the store's own key has to be ready before the command is proposed.
    kms.add_stored_key(&call, &command).await?;

    // Generate the key only once: RSA takes up to several seconds, during which the account's permissions can change.
    let new = match origin {
        // The material is imported later. This only rejects a key spec that is not supported.
        OriginType::External => kind.material().map(|_| NewKey { key_id: key_id.clone(), ..NewKey::default() })?,
        _ => kms.generate_key(&call, key_id.clone(), kind).await?,
    };

    let with_key = |(permit, command): (Permit, CreateKeyCommand)| {
        (permit, CreateKeyCommand { key: Some(new.clone()), ..command })
    };
    let first_attempt = with_key((permit, command));
    let reply = kms.host.change_reauthorized(&call, first_attempt, |view| decide(view).map(with_key)).await?;
    kms.host.wait_for_standby().await;

    // A retry by an SDK returns the key of the first attempt, not the one just generated.
    let record = reply.key.expect("a created key is in the reply");
    record_details::note_new_key(&call, &record);
    let key = callers_key(&*kms.host.replica.local(), &call, record);
    call.details.set_created(&key.arn);
    Ok(CreateKeyResponse { key_metadata: Some(key.metadata()) })
}

/// The key with this record, in the caller's account and Region.
fn callers_key(view: &dyn View, call: &Call, record: KeyRecord) -> Key {
    Key::of(view, KeyPath::new(&call.region, &call.caller.account, &record.key_id), record)
}

impl Kms {
    /// Generates the material of a new key in the caller's account.
    pub(crate) async fn generate_key(&self, call: &Call, key_id: String, kind: KeyKind) -> Result<NewKey, KmsError> {
        let identity = key_identity(&call.region, call.caller.account.as_str(), &key_id, FIRST_MATERIAL);
        let vault = &self.host.vault;
        let SealedKeyPair { sealed, public_key } = match kind.material()? {
            Material::Aes256 => symmetric(vault.new_key_material(&identity)?),
            Material::Mac(hash) => symmetric(vault.new_mac_material(&identity, hash)?),
            Material::KeyPair(spec) => vault.prepared_key_pair(&identity, spec).await?,
        };
        Ok(NewKey { key_id, sealed, material_id: crypto::random_bytes::<32>().to_vec(), public_key })
    }
}

/// A random id for a new key. Ids of multi-Region keys have a prefix.
pub(crate) fn new_key_id(is_multi_region: bool) -> String {
    let uuid = operation::random_uuid();
    if is_multi_region { format!("{MULTI_REGION_PREFIX}{}", uuid.simple()) } else { uuid.to_string() }
}

/// Material without a public key.
fn symmetric(sealed: Vec<u8>) -> SealedKeyPair {
    SealedKeyPair { sealed, public_key: Vec::new() }
}

impl Command for CreateKeyCommand {
    const KIND: u32 = kind::KMS;
    type Reply = CreateKeyReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreateKeyReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let origin = self.origin();
        let new = self.key.expect("a command carries its key");

        let mut writes = Writes::new();
        quota::take(view, &mut writes, &account, Quota::KmsKeys).map_err(|_| KmsError::KeyQuota)?;
        if tables::owner(view, &new.key_id).is_some() {
            return Err(KmsError::KeyIdTaken.into());
        }

        let initial = new_record(&new.key_id, &new.material_id, at);
        let initial = match origin {
            // Material version 0 means that nothing has been imported yet.
            KeyOrigin::External => KeyRecord { state: KeyState::PendingImport.into(), material_version: 0, ..initial },
            _ => initial,
        };
        let record = KeyRecord {
            description: self.description,
            policy: self.policy,
            policy_principals: self.policy_principals,
            tags: self.tags,
            key_spec: self.key_spec,
            key_usage: self.key_usage,
            multi_region: multi_region(&new.key_id, || cluster::region(view), at),
            origin: origin.into(),
            ..initial
        };

        let record = stored_key::place(view, &mut writes, &account, record, (self.key_store_id, self.stored_key_id))?;
        put_new_key(&mut writes, &account, &record, new);
        Ok(Applied { writes, reply: CreateKeyReply { key: Some(record) } })
    }
}

/// The multi-Region record of a new primary key. `None` for a single-Region key.
fn multi_region(key_id: &str, region: impl FnOnce() -> Region, at: Timestamp) -> Option<MultiRegion> {
    key_id.starts_with(MULTI_REGION_PREFIX).then(|| MultiRegion::new(&region(), at))
}

fn condition(
    call: &Call,
    kind: KeyKind,
    origin: OriginType,
    is_multi_region: bool,
    skips_lockout_check: bool,
    key: &str,
) -> Option<Vec<String>> {
    match key {
        "kms:KeyOrigin" => one(origin.aws_name()),
        "kms:MultiRegion" => one(is_multi_region),
        "kms:MultiRegionKeyType" if is_multi_region => one(MultiRegionKeyType::Primary.aws_name()),
        "kms:BypassPolicyLockoutSafetyCheck" => one(skips_lockout_check),
        _ => kind.condition(key).or_else(|| conditions::of_call(call, key)),
    }
}

/// The key spec, by its current or its deprecated member, and the usage.
fn kind(request: &CreateKeyRequest) -> Result<KeyKind, KmsError> {
    if request.key_spec.is_some() && request.customer_master_key_spec.is_some() {
        let message = "You cannot specify KeySpec and CustomerMasterKeySpec in the same request. \
                       CustomerMasterKeySpec is deprecated.";
        return Err(KmsError::Validation { message: message.to_owned() });
    }
    let deprecated_spec = request.customer_master_key_spec.and_then(CustomerMasterKeySpec::name_of);
    let spec = request.key_spec.and_then(KeySpec::name_of).or(deprecated_spec).and_then(KeySpec::from_aws_name);
    KeyKind::parse(spec, request.key_usage.and_then(|usage| KeyUsageType::try_from(usage).ok()))
}

/// The origin of the material.
fn origin(request: &CreateKeyRequest) -> OriginType {
    request.origin.and_then(|origin| OriginType::try_from(origin).ok()).unwrap_or(OriginType::AwsKms)
}

/// The origin that the key's record will have, also in a custom key store.
fn final_origin(origin: OriginType) -> KeyOrigin {
    match origin {
        OriginType::AwsCloudhsm => KeyOrigin::AwsCloudhsm,
        OriginType::ExternalKeyStore => KeyOrigin::ExternalKeyStore,
        _ => stored_origin(origin),
    }
}

/// The stored origin of a key outside custom key stores.
fn stored_origin(origin: OriginType) -> KeyOrigin {
    match origin {
        OriginType::External => KeyOrigin::External,
        _ => KeyOrigin::AwsKms,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestKms};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{KeyAgreementAlgorithmSpec, SigningAlgorithmSpec};
    use state_machine::testing::Tables;

    fn command(key_id: &str) -> CreateKeyCommand {
        let key = NewKey { key_id: key_id.to_owned(), sealed: vec![1], material_id: vec![2; 32], ..NewKey::default() };
        CreateKeyCommand { account: ACCOUNT.to_owned(), key: Some(key), ..CreateKeyCommand::default() }
    }

    fn check(request: CreateKeyRequest, expected: Expect) {
        expected.assert_eq(&TestKms::new().response(run, request));
    }

    #[test]
    fn a_lagging_node_waits_until_the_standby_has_the_new_key() {
        let test = TestKms::new();
        test.freeze_local();
        test.pass_millis(1_000);

        test.create_key();

        assert_eq!(test.standby_awaited_at(), Some(test.tables().applied_at()));
    }

    #[test]
    fn apply_makes_a_key_and_counts_it() {
        let mut tables = Tables::default();
        let account = ACCOUNT.parse().expect("account");
        let reply = tables.apply(Timestamp::from_millis(5), command("k1"));
        let record = tables::key(&tables, &account, "k1").expect("created");
        assert_eq!((record.created_at, record.state()), (5, tables::KeyState::Enabled));
        assert_eq!(tables::material(&tables, &account, "k1", 1).expect("created").sealed, [1]);
        assert_eq!(tables::owner(&tables, "k1"), Some(account.clone()));
        assert_eq!(quota::used(&tables, &account, Quota::KmsKeys), 1);
        assert_eq!(reply, Ok(CreateKeyReply { key: Some(record) }));
    }

    #[test]
    fn apply_rejects_a_taken_id_and_one_key_above_the_quota() {
        let mut tables = Tables::default();
        let account = ACCOUNT.parse().expect("account");
        let create = |tables: &mut Tables, id| tables.apply(Timestamp::default(), command(id)).map(drop);
        assert_eq!(create(&mut tables, "k1"), Ok(()));
        assert_eq!(create(&mut tables, "k1"), Err(KmsError::KeyIdTaken.into()));

        let mut writes = Writes::new();
        quota::set_limit(&mut writes, &account, Quota::KmsKeys, Some(2));
        tables.commit(&writes);
        assert_eq!(create(&mut tables, "k2"), Ok(()));
        assert_eq!(create(&mut tables, "k3"), Err(KmsError::KeyQuota.into()));
    }

    #[test]
    fn a_new_key_is_described_as_aws_does() {
        let tags = vec![proto::kms::v1::Tag { tag_key: Some("a".to_owned()), tag_value: None }];
        let description = Some("demo".to_owned());
        check(
            CreateKeyRequest { description, tags, ..CreateKeyRequest::default() },
            expect![[r#"
            {
              "KeyMetadata": {
                "AWSAccountId": "111122223333",
                "KeyId": "<key id>",
                "Arn": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                "CreationDate": 1700000000.123,
                "Enabled": true,
                "Description": "demo",
                "KeyUsage": "ENCRYPT_DECRYPT",
                "KeyState": "Enabled",
                "Origin": "AWS_KMS",
                "KeyManager": "CUSTOMER",
                "CustomerMasterKeySpec": "SYMMETRIC_DEFAULT",
                "KeySpec": "SYMMETRIC_DEFAULT",
                "EncryptionAlgorithms": [
                  "SYMMETRIC_DEFAULT"
                ],
                "MultiRegion": false,
                "CurrentKeyMaterialId": "<material id>"
              }
            }"#]],
        );
    }

    #[test]
    fn a_denial_names_no_key() {
        let test = TestKms::new();
        let tags = vec![proto::kms::v1::Tag { tag_key: Some("a".to_owned()), tag_value: None }];
        let request = CreateKeyRequest { tags, ..CreateKeyRequest::default() };
        let create = r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "kms:CreateKey", "Resource": "*"}}"#;
        let denied = [("user/ann", vec![]), ("user/bob", vec![create])].map(|(name, policies)| {
            let user = test.create_principal(ACCOUNT, name, &policies);
            test.run_as(&test.call_by(&user), run, request.clone()).expect_err("denied").message
        });
        expect![[r#"
            User: arn:aws:iam::111122223333:user/ann is not authorized to perform: kms:CreateKey on resource: * because no identity-based policy allows the kms:CreateKey action
            User: arn:aws:iam::111122223333:user/bob is not authorized to perform: kms:TagResource because no identity-based policy allows the kms:TagResource action"#]]
        .assert_eq(&denied.join("\n"));
    }

    #[test]
    fn a_key_for_macs_has_no_material_that_rotates() {
        let key_spec = Some(KeySpec::Hmac384.into());
        let key_usage = Some(KeyUsageType::GenerateVerifyMac.into());
        let test = TestKms::new();
        let created = test.response(run, CreateKeyRequest { key_spec, key_usage, ..CreateKeyRequest::default() });
        expect![[r#"
            {
              "KeyMetadata": {
                "AWSAccountId": "111122223333",
                "KeyId": "<key id>",
                "Arn": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                "CreationDate": 1700000000.123,
                "Enabled": true,
                "Description": "",
                "KeyUsage": "GENERATE_VERIFY_MAC",
                "KeyState": "Enabled",
                "Origin": "AWS_KMS",
                "KeyManager": "CUSTOMER",
                "CustomerMasterKeySpec": "HMAC_384",
                "KeySpec": "HMAC_384",
                "MultiRegion": false,
                "MacAlgorithms": [
                  "HMAC_SHA_384"
                ]
              }
            }"#]]
        .assert_eq(&created);
    }

    #[test]
    fn a_key_pair_is_described_with_its_algorithms() {
        let test = TestKms::new();
        let deprecated_spec = Some(CustomerMasterKeySpec::EccNistP256.into());
        for (usage, signing, agreement) in [
            (KeyUsageType::SignVerify, vec![SigningAlgorithmSpec::EcdsaSha256.into()], vec![]),
            (KeyUsageType::KeyAgreement, vec![], vec![KeyAgreementAlgorithmSpec::Ecdh.into()]),
        ] {
            let key_usage = Some(usage.into());
            let request =
                CreateKeyRequest { customer_master_key_spec: deprecated_spec, key_usage, ..Default::default() };
            let created = test.run(run, request).expect("created").key_metadata.expect("given");
            assert_eq!((created.key_spec, created.key_usage), (Some(KeySpec::EccNistP256.into()), key_usage));
            assert_eq!((created.signing_algorithms, created.key_agreement_algorithms), (signing, agreement));
            assert_eq!(created.current_key_material_id, None, "AWS has none of key pairs");
        }
    }

    #[test]
    fn a_key_for_imported_material_waits_for_it() {
        let test = TestKms::new();
        let created =
            test.response(run, CreateKeyRequest { origin: Some(OriginType::External.into()), ..Default::default() });
        expect![[r#"
            {
              "KeyMetadata": {
                "AWSAccountId": "111122223333",
                "KeyId": "<key id>",
                "Arn": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                "CreationDate": 1700000000.123,
                "Enabled": false,
                "Description": "",
                "KeyUsage": "ENCRYPT_DECRYPT",
                "KeyState": "PendingImport",
                "Origin": "EXTERNAL",
                "KeyManager": "CUSTOMER",
                "CustomerMasterKeySpec": "SYMMETRIC_DEFAULT",
                "KeySpec": "SYMMETRIC_DEFAULT",
                "EncryptionAlgorithms": [
                  "SYMMETRIC_DEFAULT"
                ],
                "MultiRegion": false
              }
            }"#]]
        .assert_eq(&created);
    }

    #[test]
    fn other_kinds_of_keys_are_rejected() {
        let spec = |spec: KeySpec, usage: Option<KeyUsageType>| CreateKeyRequest {
            key_spec: Some(spec.into()),
            key_usage: usage.map(Into::into),
            ..CreateKeyRequest::default()
        };
        check(
            spec(KeySpec::Rsa2048, None),
            expect![
                "ValidationException: You must specify a KeyUsage value for all KMS keys except for symmetric encryption keys."
            ],
        );
        check(
            spec(KeySpec::Rsa2048, Some(KeyUsageType::KeyAgreement)),
            expect!["ValidationException: KeyUsage KEY_AGREEMENT is not compatible with KeySpec RSA_2048"],
        );
        check(
            spec(KeySpec::Sm2, Some(KeyUsageType::SignVerify)),
            expect!["UnsupportedOperationException: The KeySpec SM2 is not supported by this cluster."],
        );
        check(
            spec(KeySpec::SymmetricDefault, Some(KeyUsageType::SignVerify)),
            expect!["ValidationException: KeyUsage SIGN_VERIFY is not compatible with KeySpec SYMMETRIC_DEFAULT"],
        );
        let deprecated_spec = Some(CustomerMasterKeySpec::EccNistP256.into());
        check(
            CreateKeyRequest { customer_master_key_spec: deprecated_spec, ..spec(KeySpec::Rsa2048, None) },
            expect![
                "ValidationException: You cannot specify KeySpec and CustomerMasterKeySpec in the same request. CustomerMasterKeySpec is deprecated."
            ],
        );
        let custom_key_store_id = Some("cks-1".to_owned());
        check(
            CreateKeyRequest { custom_key_store_id, ..CreateKeyRequest::default() },
            expect![
                "ValidationException: CustomKeyStoreId is required with the Origin AWS_CLOUDHSM or EXTERNAL_KEY_STORE, and not valid with another one."
            ],
        );
        check(
            CreateKeyRequest { policy: Some("{}".to_owned()), ..CreateKeyRequest::default() },
            expect!["MalformedPolicyDocumentException: "],
        );
    }

    #[test]
    fn the_lockout_check_sees_the_origin_of_the_new_key() {
        for (allowed_origin, expected) in [("EXTERNAL", Ok(())), ("AWS_KMS", Err("MalformedPolicyDocumentException"))] {
            let policy = serde_json::json!({"Statement": {
                "Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "kms:*", "Resource": "*",
                "Condition": {"StringEquals": {"kms:KeyOrigin": allowed_origin}},
            }});
            let request = CreateKeyRequest {
                origin: Some(OriginType::External.into()),
                policy: Some(policy.to_string()),
                ..CreateKeyRequest::default()
            };
            let response = TestKms::new().run(run, request);
            assert_eq!(response.map(drop).map_err(|fault| fault.code), expected, "{allowed_origin}");
        }
    }

    #[test]
    fn a_retry_makes_no_second_key() {
        let test = TestKms::new();
        let call = test.call(ACCOUNT);
        let first = test.run_as(&call, run, CreateKeyRequest::default()).expect("created");
        let again = test.run_as(&call, run, CreateKeyRequest::default()).expect("created");
        assert_eq!(first, again);
        assert_eq!(quota::used(&test.tables(), &call.caller.account, Quota::KmsKeys), 1);
    }

    #[test]
    fn a_key_is_generated_once_if_permissions_change_meanwhile() {
        let test = TestKms::new();
        // This node lags, so the first proposal relies on stale permissions.
        test.freeze_local();
        test.create_principal(ACCOUNT, "user/ann", &[]);
        test.run(run, CreateKeyRequest::default()).expect("made, without another run of the operation");
    }

    #[test]
    fn the_command_is_pinned() {
        expect!["0a0c31313131323232323333333312280a016b1201011a200202020202020202020202020202020202020202020202020202020202020202"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command("k"))));
    }
}
