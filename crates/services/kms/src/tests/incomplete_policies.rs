//! Key policies with a statement that names no action or no resource. New ones are rejected, but releases up to 0.3.0 stored them.

use super::multi_region::{EU, can_decrypt, record, replicate_request};
use super::{ACCOUNT, TestKms, context};
use crate::key_restore::saved_key;
use crate::operations::{create_key, encrypt, get_key_policy, put_key_policy, replicate_key};
use crate::tables::state::{PutKeyPolicyCommand, ReplicaSettings, ReplicateKeyCommand};
use crate::{KmsError, row_permissions};
use futures::executor::block_on;
use operation::Terms;
use prost::Message as _;
use proto::kms::v1::{CreateKeyRequest, EncryptRequest, GetKeyPolicyRequest, PutKeyPolicyRequest, ReplicateKeyRequest};
use serde_json::{Value, json};
use state_machine::Command;

/// A policy that allows the account everything. Each item adds a statement with these elements, which denies by default.
fn policy_with(statements: &[Value]) -> Value {
    let mut all = vec![json!({"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "kms:*", "Resource": "*"})];
    for elements in statements {
        let mut statement = json!({"Effect": "Deny", "Principal": "*"});
        statement.as_object_mut().expect("an object").extend(elements.as_object().expect("an object").clone());
        all.push(statement);
    }
    json!({"Version": "2012-10-17", "Statement": all})
}

fn deny_encrypt() -> Value {
    json!({"Action": "kms:Encrypt", "Resource": "*"})
}

/// A policy of an older release. Only its Deny of Encrypt has an effect.
fn stored_policy() -> Value {
    policy_with(&[json!({"Action": "kms:Decrypt"}), deny_encrypt(), json!({"Resource": "*"})])
}

/// Applies a log entry that a node of an older release has proposed.
fn commit<C: Command>(test: &TestKms, command: C) {
    block_on(test.service().host.propose_without_call::<_, KmsError>(command)).expect("applied");
}

/// Gives a key the stored policy. Returns a ciphertext from before.
fn store_policy(test: &TestKms, key: &str) -> Vec<u8> {
    let blob = test.encrypt(key, b"x", &context(&[]));
    let policy = stored_policy().to_string();
    let key_id = key.to_owned();
    commit(test, PutKeyPolicyCommand { account: ACCOUNT.to_owned(), key_id, policy, policy_principals: vec![] });
    blob
}

/// Checks that the key shows the `expected` policy, and that it permits Decrypt and denies Encrypt.
fn check_works(test: &TestKms, key: &str, blob: &[u8], expected: &Value) {
    let key_id = Some(key.to_owned());
    let shown = test.run(get_key_policy::run, GetKeyPolicyRequest { key_id: key_id.clone(), policy_name: None });
    assert_eq!(&serde_json::from_str::<Value>(shown.expect("read").policy()).expect("JSON"), expected);

    assert!(can_decrypt(test, blob));
    let request = EncryptRequest { key_id, plaintext: Some(b"x".to_vec().into()), ..EncryptRequest::default() };
    assert_eq!(test.run(encrypt::run, request).expect_err("denied").code, "AccessDeniedException");
}

#[test]
fn a_new_policy_needs_an_action_and_a_resource_in_every_statement() {
    const NO_ACTIONS: &str = "Policy statement must contain actions.";
    const NO_RESOURCES: &str = "Policy statement must contain resources.";
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = us.create_multi_region_key();
    let before = (us.state(), eu.state());

    for (elements, message) in [
        (json!({"Action": "kms:ScheduleKeyDeletion"}), NO_RESOURCES),
        (json!({"NotAction": "kms:Put*"}), NO_RESOURCES),
        (json!({"Action": "kms:Encrypt", "Resource": []}), NO_RESOURCES),
        (json!({"Effect": "Allow", "Action": "kms:Encrypt"}), NO_RESOURCES),
        (json!({"Resource": "*"}), NO_ACTIONS),
        (json!({"Action": [], "Resource": "*"}), NO_ACTIONS),
        (json!({}), NO_ACTIONS),
    ] {
        for bypass_policy_lockout_safety_check in [None, Some(true)] {
            let policy = Some(policy_with(std::slice::from_ref(&elements)).to_string());
            let create =
                CreateKeyRequest { policy: policy.clone(), bypass_policy_lockout_safety_check, ..Default::default() };
            let put = PutKeyPolicyRequest {
                key_id: Some(key.clone()),
                policy: policy.clone(),
                bypass_policy_lockout_safety_check,
                ..Default::default()
            };
            let replicate =
                ReplicateKeyRequest { policy, bypass_policy_lockout_safety_check, ..replicate_request(&key, EU) };

            let expected = format!("MalformedPolicyDocumentException: {message}");
            assert_eq!(us.response(create_key::run, create), expected, "{elements}");
            assert_eq!(us.response(put_key_policy::run, put), expected, "{elements}");
            assert_eq!(us.response(replicate_key::run, replicate), expected, "{elements}");
        }
    }
    assert!((us.state(), eu.state()) == before, "a rejected call has changed the tables");
}

#[test]
fn not_action_and_not_resource_count_as_present() {
    let test = TestKms::new();
    let key = test.create_key();
    let blob = test.encrypt(&key, b"x", &context(&[]));
    let elements = json!({"NotAction": ["kms:Decrypt", "kms:*Policy"], "NotResource": "arn:aws:kms:*:*:key/other"});
    let policy = policy_with(&[elements]);
    test.put_policy(&key, &policy.to_string());
    check_works(&test, &key, &blob, &policy);
}

#[test]
fn a_stored_policy_works_and_can_be_corrected() {
    let test = TestKms::new();
    let key = test.create_key();
    let blob = store_policy(&test, &key);
    check_works(&test, &key, &blob, &stored_policy());

    test.put_policy(&key, &policy_with(&[json!({"Action": "kms:Decrypt", "Resource": "*"})]).to_string());
    assert!(!can_decrypt(&test, &blob));
}

#[test]
fn a_stored_policy_reaches_another_region() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = us.create_multi_region_key();
    let blob = store_policy(&us, &key);

    let settings = Some(ReplicaSettings { policy: stored_policy().to_string(), ..ReplicaSettings::default() });
    let account = ACCOUNT.to_owned();
    commit(&us, ReplicateKeyCommand { account, key_id: key.clone(), region: EU.to_owned(), settings });
    us.pass_millis(10);
    check_works(&eu, &key, &blob, &stored_policy());
}

#[test]
fn a_stored_policy_is_restored_with_its_key() {
    let test = TestKms::new();
    let key = test.create_key();
    let blob = store_policy(&test, &key);
    let account = ACCOUNT.parse().expect("an account");
    let saved = saved_key(&test.tables(), &account, &key).expect("the key exists");
    test.schedule_deletion(&key, 7);
    test.pass_days(7);
    assert!(saved_key(&test.tables(), &account, &key).is_none());

    let region = "us-east-1".parse().expect("a Region");
    for command in saved.sealed_for(&region, |_, record| Some(record.to_vec())).expect("sealed") {
        commit(&test, command);
    }
    test.enable(&key);
    check_works(&test, &key, &blob, &stored_policy());
}

#[test]
fn a_merge_of_lost_writes_can_reapply_a_stored_policy() {
    let test = TestKms::new();
    let key = test.create_key();
    let blob = store_policy(&test, &key);
    let row = (Vec::new(), record(&test, &key).encode_to_vec());
    let permission = row_permissions::of_key(&test.tables(), &ACCOUNT.parse().expect("an account"), &row).remove(0);

    let call = permission.put.expect("a policy can be put");
    let (_, document) = call.members.into_iter().find(|(name, _)| name == "Policy").expect("the call has a policy");
    test.put_policy(&key, &document);
    check_works(&test, &key, &blob, &policy_with(&[deny_encrypt()]));
    // Otherwise the next merge would find the same revocation again.
    assert_eq!(permission.terms, Terms::Policies(vec![record(&test, &key).policy]));
}
