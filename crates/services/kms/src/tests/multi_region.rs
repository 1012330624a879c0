//! Multi-Region keys in two or three Regions, including failures of a Region between two steps of a change.
//!
//! Each Region has its own clock. `pass_millis(10)` runs its due commands, which send changes to the other Regions.

use super::{ACCOUNT, Schedule, TestKms, context};
use crate::operations::{
    create_key, decrypt, disable_key, enable_key_rotation, generate_mac, get_key_rotation_status, replicate_key,
    rotate_key_on_demand, schedule_key_deletion, update_primary_region,
};
use crate::tables::state::{ForgetReplicaCommand, ReplicaSettings, ReplicateKeyCommand, UpdatePrimaryRegionCommand};
use crate::tables::{self, KeyRecord};
use expect_test::{Expect, expect};
use futures::executor::block_on;
use proto::kms::v1::{
    CreateKeyRequest, DecryptRequest, DisableKeyRequest, EnableKeyRotationRequest, GenerateMacRequest,
    GetKeyRotationStatusRequest, KeySpec, KeyState, KeyUsageType, MacAlgorithmSpec, MultiRegionKeyType,
    ReplicateKeyRequest, RotateKeyOnDemandRequest, ScheduleKeyDeletionRequest, Tag, UpdatePrimaryRegionRequest,
};
use state_machine::Command;

pub(super) const US: &str = "us-east-1";
pub(super) const EU: &str = "eu-west-1";
const AP: &str = "ap-south-1";

/// A primary key in [`US`] with a replica in [`EU`].
pub(super) fn replicated() -> (TestKms, TestKms, String) {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = us.create_multi_region_key();
    us.replicate(&key, EU);
    (us, eu, key)
}

pub(super) fn replicate_request(key: &str, region: &str) -> ReplicateKeyRequest {
    let key_id = Some(key.to_owned());
    let replica_region = Some(region.to_owned());
    ReplicateKeyRequest { key_id, replica_region, ..ReplicateKeyRequest::default() }
}

pub(super) fn promote_request(key: &str, region: &str) -> UpdatePrimaryRegionRequest {
    UpdatePrimaryRegionRequest { key_id: Some(key.to_owned()), primary_region: Some(region.to_owned()) }
}

pub(super) fn record(test: &TestKms, key: &str) -> KeyRecord {
    tables::key(&test.tables(), &ACCOUNT.parse().expect("an account"), key).expect("there")
}

/// Commits one step of a change, like a node that dies after it.
fn commit<C: Command>(test: &TestKms, command: C) {
    block_on(test.service().host.propose_without_call::<_, crate::KmsError>(command)).expect("applied");
}

/// Whether the ciphertext decrypts to `x`, the plaintext of all these tests.
pub(super) fn can_decrypt(test: &TestKms, blob: &[u8]) -> bool {
    let request = DecryptRequest { ciphertext_blob: Some(blob.to_vec().into()), ..DecryptRequest::default() };
    test.run(decrypt::run, request).is_ok_and(|response| response.plaintext.as_deref() == Some(&b"x"[..]))
}

fn state(test: &TestKms, key: &str) -> KeyState {
    test.describe(key).key_state()
}

/// The type of the key, the primary Region and the replica Regions.
pub(super) fn related(test: &TestKms, key: &str) -> String {
    let related = test.describe(key).multi_region_configuration.expect("a multi-Region key");
    let name = if related.multi_region_key_type() == MultiRegionKeyType::Primary { "primary" } else { "replica" };
    let mut replicas: Vec<_> = related.replica_keys.iter().map(|key| key.region().to_owned()).collect();
    replicas.sort();
    format!("{name}: {} {}", related.primary_key.expect("named").region(), replicas.join(" "))
}

#[test]
fn related_keys_decrypt_each_others_ciphertexts_and_verify_their_macs() {
    let (us, eu, key) = replicated();
    for (from, to) in [(&us, &eu), (&eu, &us)] {
        assert!(can_decrypt(to, &from.encrypt(&key, b"x", &context(&[]))));
    }

    let request = CreateKeyRequest {
        key_spec: Some(KeySpec::Hmac256.into()),
        key_usage: Some(KeyUsageType::GenerateVerifyMac.into()),
        multi_region: Some(true),
        ..CreateKeyRequest::default()
    };
    let key_id = us.run(create_key::run, request).expect("created").key_metadata.expect("given").key_id;
    us.replicate(key_id.as_deref().expect("named"), EU);
    let mac = |test: &TestKms| {
        let message = Some(b"m".to_vec().into());
        let mac_algorithm = Some(MacAlgorithmSpec::HmacSha256.into());
        let request = GenerateMacRequest { key_id: key_id.clone(), message, mac_algorithm, ..Default::default() };
        test.run(generate_mac::run, request).expect("created").mac
    };
    assert_eq!(mac(&us), mac(&eu));
}

#[test]
fn a_replica_has_its_own_policy_tags_and_description() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = us.create_multi_region_key();
    let tags = vec![Tag { tag_key: Some("a".to_owned()), tag_value: Some("b".to_owned()) }];
    let request = ReplicateKeyRequest { description: Some("replica".to_owned()), tags, ..replicate_request(&key, EU) };
    expect![[r#"
        {
          "ReplicaKeyMetadata": {
            "AWSAccountId": "111122223333",
            "KeyId": "<key id>",
            "Arn": "arn:aws:kms:eu-west-1:111122223333:key/<key id>",
            "CreationDate": 1700000000.124,
            "Enabled": false,
            "Description": "replica",
            "KeyUsage": "ENCRYPT_DECRYPT",
            "KeyState": "Creating",
            "Origin": "AWS_KMS",
            "KeyManager": "CUSTOMER",
            "CustomerMasterKeySpec": "SYMMETRIC_DEFAULT",
            "KeySpec": "SYMMETRIC_DEFAULT",
            "EncryptionAlgorithms": [
              "SYMMETRIC_DEFAULT"
            ],
            "MultiRegion": true,
            "MultiRegionConfiguration": {
              "MultiRegionKeyType": "REPLICA",
              "PrimaryKey": {
                "Arn": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
                "Region": "us-east-1"
              },
              "ReplicaKeys": [
                {
                  "Arn": "arn:aws:kms:eu-west-1:111122223333:key/<key id>",
                  "Region": "eu-west-1"
                }
              ]
            },
            "CurrentKeyMaterialId": "<material id>"
          },
          "ReplicaPolicy": "{\n  \"Version\" : \"2012-10-17\",\n  \"Id\" : \"key-default-1\",\n  \"Statement\" : [ {\n    \"Sid\" : \"Enable IAM User Permissions\",\n    \"Effect\" : \"Allow\",\n    \"Principal\" : {\n      \"AWS\" : \"arn:aws:iam::111122223333:root\"\n    },\n    \"Action\" : \"kms:*\",\n    \"Resource\" : \"*\"\n  } ]\n}",
          "ReplicaTags": [
            {
              "TagKey": "a",
              "TagValue": "b"
            }
          ]
        }"#]].assert_eq(&us.response(replicate_key::run, request));

    assert_eq!(eu.describe(&key).description.as_deref(), Some("replica"));
    assert_eq!(eu.describe(&key).current_key_material_id, us.describe(&key).current_key_material_id);
    assert_eq!((state(&eu, &key), related(&eu, &key)), (KeyState::Enabled, format!("replica: {US} {EU}")));
    assert_eq!(related(&us, &key), format!("primary: {US} {EU}"));
    assert_eq!(record(&us, &key).multi_region.expect("one").replicas[0].settings, None, "nothing is kept twice");

    // The state is not shared either.
    us.run(disable_key::run, DisableKeyRequest { key_id: Some(key.clone()) }).expect("disabled");
    assert_eq!(state(&eu, &key), KeyState::Enabled);
}

#[test]
fn errors_name_the_key_or_the_region() {
    let (us, eu, key) = replicated();
    let single = us.create_key();

    // Errors of ReplicateKey.
    let check = |test: &TestKms, key: &str, region: &str, expected: Expect| {
        let before = (us.state(), eu.state());
        expected.assert_eq(&test.response(replicate_key::run, replicate_request(key, region)));
        assert!((us.state(), eu.state()) == before, "a refusal changes nothing");
    };
    check(
        &us,
        &key,
        EU,
        expect!["AlreadyExistsException: You can create only one replica of each primary key in each AWS Region."],
    );
    check(
        &us,
        &key,
        US,
        expect!["AlreadyExistsException: You can create only one replica of each primary key in each AWS Region."],
    );
    check(
        &eu,
        &key,
        US,
        expect![
            "UnsupportedOperationException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is not a multi-region primary key."
        ],
    );
    check(
        &us,
        &single,
        EU,
        expect![
            "UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> is not a multi-region primary key."
        ],
    );
    check(&us, &key, AP, expect!["UnsupportedOperationException: The Region ap-south-1 is not enabled."]);
    check(&us, &key, "nowhere", expect!["ValidationException: The Region nowhere does not exist in this partition."]);
    check(
        &us,
        &key,
        "cn-north-1",
        expect!["ValidationException: The Region cn-north-1 does not exist in this partition."],
    );
    us.disable(&key);
    check(&us, &key, EU, expect!["DisabledException: arn:aws:kms:us-east-1:111122223333:key/<key id> is disabled."]);
    us.enable(&key);

    // Errors of UpdatePrimaryRegion.
    let check = |test: &TestKms, key: &str, region: &str, expected: Expect| {
        expected.assert_eq(&test.response(update_primary_region::run, promote_request(key, region)));
    };
    let _ap = us.in_region(AP);
    check(
        &us,
        &key,
        US,
        expect![
            "UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> is already the primary key."
        ],
    );
    check(
        &us,
        &key,
        AP,
        expect!["NotFoundException: Key 'arn:aws:kms:ap-south-1:111122223333:key/<key id>' does not exist"],
    );
    check(
        &eu,
        &key,
        US,
        expect![
            "KMSInvalidStateException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is not a multi-Region primary key."
        ],
    );
    check(
        &us,
        &single,
        EU,
        expect![
            "UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> is not a multi-region primary key."
        ],
    );
    eu.disable(&key);
    check(&us, &key, EU, expect!["DisabledException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is disabled."]);
}

#[test]
fn the_primary_key_changes_and_only_the_new_one_is_replicated() {
    let (us, eu, key) = replicated();
    let ap = us.in_region(AP);
    us.replicate(&key, AP);
    us.enable_rotation(&key, 90);

    us.run(update_primary_region::run, promote_request(&key, EU)).expect("changed");
    // The new primary key updates the other replicas.
    eu.pass_millis(10);
    for (test, name) in [(&us, "replica"), (&eu, "primary"), (&ap, "replica")] {
        assert_eq!(related(test, &key), format!("{name}: {EU} {AP} {US}"));
        assert_eq!(state(test, &key), KeyState::Enabled);
    }

    // Rotation continues in the new primary Region.
    for test in [&us, &ap, &eu] {
        test.pass_days(90);
    }
    eu.pass_millis(10);
    let material = eu.describe(&key).current_key_material_id;
    assert_eq!((us.versions_of(&key), eu.versions_of(&key), ap.versions_of(&key)), (2, 2, 2));
    assert!([&us, &ap].iter().all(|test| test.describe(&key).current_key_material_id == material));

    eu.run(update_primary_region::run, promote_request(&key, US)).expect("and back");
    assert_eq!(related(&us, &key), format!("primary: {US} {AP} {EU}"));
}

#[test]
fn new_material_is_used_when_every_replica_has_it() {
    let (us, eu, key) = replicated();
    let material = |test: &TestKms| test.describe(&key).current_key_material_id;
    let is_rotating = || {
        let status = us.run(get_key_rotation_status::run, GetKeyRotationStatusRequest { key_id: Some(key.clone()) });
        status.expect("a status").on_demand_rotation_start_date.is_some()
    };

    // With both Regions up, the rotation is complete when the call returns.
    us.rotate_on_demand(&key);
    assert_eq!((material(&us), us.versions_of(&key), is_rotating()), (material(&eu), 2, false));
    assert!(can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[]))));

    // While the replica is unreachable, the rotation stays in progress and the old material stays in use.
    let old = material(&us);
    us.set_down(EU, true);
    us.rotate_on_demand(&key);
    assert_eq!((material(&us), us.versions_of(&key), is_rotating()), (old.clone(), 2, true));
    let again = us.run(rotate_key_on_demand::run, RotateKeyOnDemandRequest { key_id: Some(key.clone()) });
    assert_eq!(again.expect_err("one at a time").code, "ConflictException");
    let blob = us.encrypt(&key, b"x", &context(&[]));

    // The replica decrypts what was encrypted meanwhile. Then the due queue completes the rotation.
    us.set_down(EU, false);
    assert!(can_decrypt(&eu, &blob));
    us.pass_millis(10);
    us.pass_millis(10);
    assert_ne!(material(&us), old);
    assert_eq!((material(&us), us.versions_of(&key), is_rotating()), (material(&eu), 3, false));
    assert!(can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[]))));
}

#[test]
fn rotation_is_set_at_the_primary_key_and_shown_everywhere() {
    let (us, eu, key) = replicated();
    let request = EnableKeyRotationRequest { key_id: Some(key.clone()), rotation_period_in_days: Some(90) };
    expect!["UnsupportedOperationException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is not a multi-region primary key."].assert_eq(&eu.response(enable_key_rotation::run, request));

    us.enable_rotation(&key, 90);
    assert_eq!(eu.rotation_of(&key), Some(Schedule { period_days: 90, days_left: 90 }));
    eu.pass_days(91);
    assert_eq!(eu.versions_of(&key), 1, "a replica does not rotate by itself");
}

#[test]
fn a_primary_key_outlives_its_replicas() {
    let (us, eu, key) = replicated();
    let request = ScheduleKeyDeletionRequest { key_id: Some(key.clone()), pending_window_in_days: Some(8) };
    expect![[r#"
        {
          "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>",
          "KeyState": "PendingReplicaDeletion",
          "PendingWindowInDays": 8
        }"#]]
    .assert_eq(&us.response(schedule_key_deletion::run, request));

    // The waiting period does not begin while a replica exists.
    us.pass_days(100);
    let waiting = us.describe(&key);
    assert_eq!(
        (waiting.key_state(), waiting.pending_deletion_window_in_days),
        (KeyState::PendingReplicaDeletion, Some(8))
    );
    assert_eq!(waiting.deletion_date, None);

    eu.set_time(us.now());
    eu.schedule_deletion(&key, 7);
    us.set_down(US, true);
    let deleted_at = eu.now().plus_millis(7 * state_machine::DAY_MILLIS);
    // The first run deletes the replica. The second one applies no command, because the report cannot reach US.
    assert_eq!([0; 2].map(|_| eu.run_due(deleted_at)), [1, 0]);
    assert_eq!(
        (state(&us, &key), eu.describe_error_code(&key)),
        (KeyState::PendingReplicaDeletion, "NotFoundException")
    );

    // The report arrives, and starts the primary key's waiting period of eight days.
    us.set_down(US, false);
    eu.pass_millis(10);
    assert_eq!((state(&us, &key), related(&us, &key)), (KeyState::PendingDeletion, format!("primary: {US} ")));

    us.pass_days(7);
    assert_eq!(state(&us, &key), KeyState::PendingDeletion);
    us.pass_days(1);
    assert_eq!(us.describe_error_code(&key), "NotFoundException");
}

#[test]
fn a_cancelled_deletion_of_a_primary_key_leaves_nothing_behind() {
    let (us, _eu, key) = replicated();
    let before = record(&us, &key);
    us.schedule_deletion(&key, 7);
    us.cancel_deletion(&key);
    us.enable(&key);
    assert_eq!(record(&us, &key), before);
}

#[test]
fn a_late_report_of_a_deletion_does_not_hit_the_next_replica() {
    let (us, eu, key) = replicated();
    // `since` tells this replica from a later one in the same Region.
    let since = record(&us, &key).multi_region.expect("one").replicas[0].since;

    eu.schedule_deletion(&key, 7);
    eu.pass_days(7);
    eu.pass_millis(10);
    assert_eq!(related(&us, &key), format!("primary: {US} "));

    // The Region gets a new replica, and then the report about the old one arrives again.
    us.replicate(&key, EU);
    let account = ACCOUNT.to_owned();
    let key_id = key.clone();
    let region = EU.to_owned();
    commit(&us, ForgetReplicaCommand { account, key_id, region, since });
    assert_eq!(related(&us, &key), format!("primary: {US} {EU}"));
    assert!(can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[]))));
}

#[test]
fn the_due_queue_creates_a_replica_after_its_node_died() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = us.create_multi_region_key();
    let settings = Some(ReplicaSettings { description: "d".to_owned(), ..ReplicaSettings::default() });
    let account = ACCOUNT.to_owned();
    let key_id = key.clone();
    let region = EU.to_owned();
    commit(&us, ReplicateKeyCommand { account, key_id, region, settings });
    assert_eq!(eu.describe_error_code(&key), "NotFoundException");

    us.pass_millis(10);
    assert_eq!(eu.describe(&key).description.as_deref(), Some("d"));
    assert!(can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[]))));
}

#[test]
fn a_change_of_the_primary_key_ends_after_its_node_died() {
    let (us, eu, key) = replicated();
    let account = ACCOUNT.to_owned();
    let key_id = key.clone();
    let region = EU.to_owned();
    commit(&us, UpdatePrimaryRegionCommand { account, key_id, region });

    // Neither key is primary, and both work.
    assert_eq!(state(&us, &key), KeyState::Updating);
    assert!(related(&us, &key).starts_with("replica") && related(&eu, &key).starts_with("replica"));
    assert!(
        can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[])))
            && can_decrypt(&us, &eu.encrypt(&key, b"x", &context(&[])))
    );

    let disable = DisableKeyRequest { key_id: Some(key.clone()) };
    expect!["KMSInvalidStateException: arn:aws:kms:us-east-1:111122223333:key/<key id> is updating."]
        .assert_eq(&us.response(disable_key::run, disable));
    let delete = ScheduleKeyDeletionRequest { key_id: Some(key.clone()), pending_window_in_days: None };
    expect!["KMSInvalidStateException: arn:aws:kms:us-east-1:111122223333:key/<key id> is updating."]
        .assert_eq(&us.response(schedule_key_deletion::run, delete));
    expect!["KMSInvalidStateException: arn:aws:kms:us-east-1:111122223333:key/<key id> is updating."]
        .assert_eq(&us.response(replicate_key::run, replicate_request(&key, EU)));

    // The due queue completes the change.
    us.pass_millis(10);
    assert_eq!((state(&us, &key), state(&eu, &key)), (KeyState::Enabled, KeyState::Enabled));
    assert!(related(&us, &key).starts_with("replica") && related(&eu, &key).starts_with("primary"));
}

#[test]
fn commands_are_pinned() {
    let account = "a".to_owned();
    let key_id = "k".to_owned();
    let region = "r".to_owned();
    let check = |bytes: Vec<u8>, expected: Expect| expected.assert_eq(&hex::encode(bytes));
    let settings = Some(ReplicaSettings { description: "d".to_owned(), ..ReplicaSettings::default() });
    check(
        prost::Message::encode_to_vec(&ReplicateKeyCommand {
            account: account.clone(),
            key_id: key_id.clone(),
            region: region.clone(),
            settings,
        }),
        expect!["0a016112016b1a017222030a0164"],
    );
    check(
        prost::Message::encode_to_vec(&UpdatePrimaryRegionCommand {
            account: account.clone(),
            key_id: key_id.clone(),
            region: region.clone(),
        }),
        expect!["0a016112016b1a0172"],
    );
    check(
        prost::Message::encode_to_vec(&ForgetReplicaCommand { account, key_id, region, since: 5 }),
        expect!["0a016112016b1a01722005"],
    );
}
