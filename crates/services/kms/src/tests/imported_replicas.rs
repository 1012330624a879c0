//! Multi-Region keys with imported material. It must be imported into each Region.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/importing-keys-conceptual.html>

use super::multi_region::{EU, US, can_decrypt, promote_request, related, replicate_request};
use super::{TestKms, context};
use crate::KmsError;
use crate::operations::{
    create_key, import_key_material, list_key_rotations, replicate_key, rotate_key_on_demand, update_primary_region,
};
use crate::tables::state::RotateKeyOnDemandCommand;
use expect_test::expect;
use proto::kms::v1::{
    CreateKeyRequest, DeleteImportedKeyMaterialRequest, ImportKeyMaterialRequest, ImportType, IncludeKeyMaterial,
    KeyMaterialState, KeySpec, KeyState, KeyUsageType, ListKeyRotationsRequest, OriginType, RotateKeyOnDemandRequest,
};
use state_machine::Command as _;

fn external_key(test: &TestKms, spec: KeySpec, usage: KeyUsageType) -> String {
    let request = CreateKeyRequest {
        key_spec: Some(spec.into()),
        key_usage: Some(usage.into()),
        origin: Some(OriginType::External.into()),
        multi_region: Some(true),
        ..CreateKeyRequest::default()
    };
    test.run(create_key::run, request).expect("created").key_metadata.and_then(|key| key.key_id).expect("named")
}

/// A primary key in [`US`] with the material `[1; 32]`, and its replica in [`EU`] without material.
fn replicated() -> (TestKms, TestKms, String) {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = external_key(&us, KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
    us.import(&key, &[1; 32]);
    us.replicate(&key, EU);
    (us, eu, key)
}

fn state(test: &TestKms, key: &str) -> KeyState {
    test.describe(key).key_state()
}

/// Imports new material; returns its id.
fn import_new(test: &TestKms, key: &str, material: &[u8]) -> Result<Option<String>, &'static str> {
    let new = Some(ImportType::NewKeyMaterial.into());
    let request = ImportKeyMaterialRequest { import_type: new, ..test.import_request(key, material) };
    test.run(import_key_material::run, request).map(|response| response.key_material_id).map_err(|fault| fault.code)
}

fn rotate(test: &TestKms, key: &str) -> String {
    test.response(rotate_key_on_demand::run, RotateKeyOnDemandRequest { key_id: Some(key.to_owned()) })
}

/// The states of all materials, oldest first.
fn materials(test: &TestKms, key: &str) -> Vec<KeyMaterialState> {
    let all = Some(IncludeKeyMaterial::AllKeyMaterial.into());
    let request = ListKeyRotationsRequest {
        key_id: Some(key.to_owned()),
        include_key_material: all,
        ..ListKeyRotationsRequest::default()
    };
    let rotations = test.run(list_key_rotations::run, request).expect("listed").rotations;
    rotations.iter().map(|entry| entry.key_material_state()).collect()
}

#[test]
fn a_replica_needs_the_material_of_the_primary_key() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = external_key(&us, KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
    expect!["KMSInvalidStateException: arn:aws:kms:us-east-1:111122223333:key/<key id> is pending import."]
        .assert_eq(&us.response(replicate_key::run, replicate_request(&key, EU)));

    // The replica knows the id of the material, but has to get it by an import of existing material.
    let id = us.import(&key, &[1; 32]);
    us.replicate(&key, EU);
    let replica = eu.describe(&key);
    assert_eq!((replica.key_state(), replica.expiration_model), (KeyState::PendingImport, None));
    assert_eq!((replica.origin(), replica.current_key_material_id), (OriginType::External, id.clone()));
    assert_eq!(import_new(&eu, &key, &[1; 32]), Err("UnsupportedOperationException"));

    let other = eu.run(import_key_material::run, eu.import_request(&key, &[2; 32])).expect_err("other material");
    assert_eq!(other.code, "IncorrectKeyMaterialException");
    assert_eq!(eu.import(&key, &[1; 32]), id);
    assert_eq!(state(&eu, &key), KeyState::Enabled);
    for (from, to) in [(&us, &eu), (&eu, &us)] {
        assert!(can_decrypt(to, &from.encrypt(&key, b"x", &context(&[]))));
    }

    // Deleting the material affects only one Region.
    eu.delete_material(&key);
    assert_eq!((state(&us, &key), state(&eu, &key)), (KeyState::Enabled, KeyState::PendingImport));
    eu.import(&key, &[1; 32]);
    assert_eq!(state(&eu, &key), KeyState::Enabled);
}

#[test]
fn no_imported_material_is_sent_to_another_region() {
    let (us, eu, key) = replicated();
    let sealed = super::multi_region::record(&us, &key);
    assert_eq!(sealed.material_version, 1);

    let account = super::ACCOUNT.parse().expect("an account");
    let [here, there] =
        [&us, &eu].map(|test| crate::tables::material(&test.tables(), &account, &key, 1).expect("a row"));
    assert!(!here.sealed.is_empty() && there.sealed.is_empty());
    assert!(us.sent().iter().all(|sent| sent.windows(here.sealed.len()).all(|window| window != here.sealed)));
}

#[test]
fn a_key_rotates_when_every_region_has_the_new_material() {
    use KeyMaterialState::{Current, NonCurrent, PendingMultiRegionImportAndRotation, PendingRotation};
    let (us, eu, key) = replicated();
    eu.import(&key, &[1; 32]);
    let old = us.encrypt(&key, b"x", &context(&[]));

    // New material that only the primary key has cannot be rotated to.
    let second = import_new(&us, &key, &[2; 32]).expect("imported");
    for test in [&us, &eu] {
        assert_eq!(materials(test, &key), [Current, PendingMultiRegionImportAndRotation]);
        assert_eq!(state(test, &key), KeyState::Enabled);
    }
    expect!["KMSInvalidStateException: No available key material pending rotation for the key: arn:aws:kms:us-east-1:111122223333:key/<key id>."]
        .assert_eq(&rotate(&us, &key));

    // With the material in both Regions, the rotation must still start at the primary key.
    assert_eq!(eu.import(&key, &[2; 32]), second);
    assert_eq!([&us, &eu].map(|test| materials(test, &key)), [[Current, PendingRotation], [Current, PendingRotation]]);
    expect!["UnsupportedOperationException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is not a multi-region primary key."]
        .assert_eq(&rotate(&eu, &key));

    // Both Regions switch to the new material, and still decrypt old ciphertexts.
    us.rotate_on_demand(&key);
    for (from, to) in [(&us, &eu), (&eu, &us)] {
        assert_eq!(
            (from.describe(&key).current_key_material_id, state(from, &key)),
            (second.clone(), KeyState::Enabled)
        );
        assert_eq!(materials(from, &key), [NonCurrent, Current]);
        assert!(can_decrypt(to, &from.encrypt(&key, b"x", &context(&[]))) && can_decrypt(to, &old));
    }
}

#[test]
fn a_key_does_not_rotate_to_material_that_was_imported_after_the_check() {
    let (us, _eu, key) = replicated();
    let pending = import_new(&us, &key, &[2; 32]).expect("imported").expect("a symmetric key");
    // The command carries the id of the material that the call found in all Regions.
    let rotate_to = |shared_material_id: Vec<u8>| {
        let account = super::ACCOUNT.to_owned();
        let key_id = key.clone();
        let command = RotateKeyOnDemandCommand { account, key_id, material: None, shared_material_id };
        command.apply(us.now(), &us.tables()).map(drop)
    };

    // Another id means that the pending material was replaced between that check and apply.
    assert_eq!(rotate_to(vec![1; 32]), Err(KmsError::Moved.into()));
    assert_eq!(rotate_to(hex::decode(pending).expect("digits")), Ok(()));
}

#[test]
fn a_replica_forgets_material_that_the_primary_key_gave_up() {
    let (us, eu, key) = replicated();
    eu.import(&key, &[1; 32]);
    let before = (us.versions_of(&key), eu.versions_of(&key));
    let pending = import_new(&us, &key, &[2; 32]).expect("imported");
    eu.import(&key, &[2; 32]);

    // Deleting the pending material at the primary key removes its version in both Regions.
    let request = DeleteImportedKeyMaterialRequest { key_id: Some(key.clone()), key_material_id: pending };
    us.run(crate::operations::delete_imported_key_material::run, request).expect("deleted");
    assert_eq!((us.versions_of(&key), eu.versions_of(&key)), before);

    import_new(&us, &key, &[3; 32]).expect("other material in its place");
    eu.import(&key, &[3; 32]);
    us.rotate_on_demand(&key);
    assert!(can_decrypt(&eu, &us.encrypt(&key, b"x", &context(&[]))));
}

#[test]
fn a_replica_with_its_material_can_become_the_primary_key() {
    let (us, eu, key) = replicated();
    expect!["KMSInvalidStateException: arn:aws:kms:eu-west-1:111122223333:key/<key id> is pending import."]
        .assert_eq(&us.response(update_primary_region::run, promote_request(&key, EU)));

    eu.import(&key, &[1; 32]);
    us.run(update_primary_region::run, promote_request(&key, EU)).expect("changed");
    assert_eq!((related(&eu, &key), state(&us, &key)), (format!("primary: {EU} {US}"), KeyState::Enabled));

    // New material now has to be imported into the EU key first.
    assert_eq!(import_new(&us, &key, &[2; 32]), Err("UnsupportedOperationException"));
    import_new(&eu, &key, &[2; 32]).expect("the new primary key takes new material");
    us.import(&key, &[2; 32]);
    eu.rotate_on_demand(&key);
    assert!(can_decrypt(&us, &eu.encrypt(&key, b"x", &context(&[]))));
}

#[test]
fn long_hmac_material_needs_the_feature_level_of_each_region() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    us.set_feature_level(state_machine::feature_level::LONG_MAC_KEYS - 1);
    eu.set_feature_level(state_machine::feature_level::LONG_MAC_KEYS - 1);
    let key = external_key(&us, KeySpec::Hmac256, KeyUsageType::GenerateVerifyMac);
    // 0.3.0 would take material of this length for that of HMAC_512.
    let material = [1; 64];
    let import_after_upgrade = |region: &TestKms| {
        let early = region.run(import_key_material::run, region.import_request(&key, &material));
        assert_eq!(early.expect_err("not upgraded").code, "ValidationException");
        assert_eq!(state(region, &key), KeyState::PendingImport);

        region.finish_upgrade();
        region.import(&key, &material);
        assert_eq!(state(region, &key), KeyState::Enabled);
    };

    import_after_upgrade(&us);
    us.replicate(&key, EU);
    import_after_upgrade(&eu);
}

#[test]
fn a_replica_of_another_kind_takes_the_same_material_only() {
    let us = TestKms::new();
    let eu = us.in_region(EU);
    let key = external_key(&us, KeySpec::Hmac256, KeyUsageType::GenerateVerifyMac);
    us.import(&key, &[1; 32]);
    us.replicate(&key, EU);

    let other = eu.run(import_key_material::run, eu.import_request(&key, &[2; 32])).expect_err("other material");
    assert_eq!(other.code, "IncorrectKeyMaterialException");
    eu.import(&key, &[1; 32]);
    assert_eq!(state(&eu, &key), KeyState::Enabled);
}
