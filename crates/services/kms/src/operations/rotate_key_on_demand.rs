//! RotateKeyOnDemand: switches a key to new material at once, generated or imported before. The automatic schedule
//! stays unchanged.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_RotateKeyOnDemand.html>

use crate::imported_key::ImportedKey;
use crate::key::Key;
use crate::key_state::Needs;
use crate::limits::ROTATION_CONFLICT_MILLIS;
use crate::multi_region::check_can_change_shared;
use crate::tables::state::RotateKeyOnDemandCommand;
use crate::tables::{self, KeyRecord, MaterialCause};
use crate::{Kms, KmsError, key_due, key_event, key_state, material};
use access::quota::{self, Quota};
use crypto::MULTI_REGION_PREFIX;
use operation::{Call, Conditions};
use proto::kms::v1::{RotateKeyOnDemandRequest, RotateKeyOnDemandResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: RotateKeyOnDemandRequest,
) -> Result<RotateKeyOnDemandResponse, KmsError> {
    let shared_material_id = kms.check_replicas(&call, request.key_id.as_deref()).await?;
    let command = |key: Key| {
        key.check_rotates_now()?;
        let is_imported = key.check_imported().is_ok();
        let generate = || kms.generate_next(&call.region, &key.account, &key.record);
        let material = if is_imported { None } else { Some(generate()?) };
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        Ok(RotateKeyOnDemandCommand { account, key_id, material, shared_material_id: shared_material_id.clone() })
    };

    let (key_id, ()) =
        kms.change_key(&call, "kms:RotateKeyOnDemand", request.key_id.as_deref(), Conditions::NONE, command).await?;
    Ok(RotateKeyOnDemandResponse { key_id: Some(key_id) })
}

impl Kms {
    /// Rejects to rotate a multi-Region key to imported material that a replica does not have. Returns the id of the
    /// material, which is empty for other keys.
    async fn check_replicas(&self, call: &Call, key_id: Option<&str>) -> Result<Vec<u8>, KmsError> {
        if !key_id.is_some_and(|key_id| key_id.contains(MULTI_REGION_PREFIX)) {
            return Ok(Vec::new());
        }

        let (key, pending) = {
            let view = self.host.read().await?;
            let key = self.readable_key(&*view, call, "kms:RotateKeyOnDemand", key_id)?;
            let id = &key.record.key_id;
            let next = key.record.material_version + 1;
            let pending = tables::material(&*view, &key.account, id, next).map(|material| material.material_id);
            (key, pending)
        };

        // Apply rejects all other keys that cannot rotate now.
        let Some(pending) = pending else { return Ok(Vec::new()) };
        let is_imported = key.check_imported().is_ok();
        if !is_imported || key.record.is_replica() {
            return Ok(Vec::new());
        }
        let is_everywhere = self.is_imported_elsewhere(call, &key, &pending).await;
        if is_everywhere { Ok(pending) } else { Err(KmsError::NoPendingMaterial { arn: key.arn.to_string() }) }
    }
}

impl Command for RotateKeyOnDemandCommand {
    const KIND: u32 = kind::KMS + 15;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Use)?;
        check_can_change_shared(&record, || key_state::arn(view, &account, &self.key_id))?;
        if u64::from(record.on_demand_rotations) >= quota::limit(view, &account, Quota::KmsRotationsPerKey) {
            return Err(KmsError::RotationLimitExceeded { arn: key_state::arn(view, &account, &self.key_id) }.into());
        }

        let conflict_until = at.plus_millis(ROTATION_CONFLICT_MILLIS).as_millis();
        // New material of a multi-Region key waits in `next_material` until all replicas have it.
        let is_rotating = record.multi_region.as_ref().is_some_and(|own| own.next_material.is_some());
        if is_rotating || record.rotation.is_some_and(|rotation| rotation.next_at <= conflict_until) {
            return Err(KmsError::RotationConflict.into());
        }

        // A command without material rotates to the material that was imported before.
        let Some(next) = self.material else {
            let arn = key_state::arn(view, &account, &self.key_id);
            let mut key = ImportedKey::load(view, account, record);
            // `check_replicas` found `shared_material_id` in every Region. If other material is pending now, start over.
            let is_other = key.pending().is_some_and(|pending| pending.material_id != self.shared_material_id);
            if is_other && key.record.multi_region.is_some() {
                return Err(KmsError::Moved.into());
            }

            if !key.rotate(at) {
                return Err(KmsError::NoPendingMaterial { arn }.into());
            }
            key.record.on_demand_rotations += 1;
            return Ok(key.finish(at).into());
        };

        let mut writes = Writes::new();
        let rotated = material::rotate(view, at, &mut writes, &account, &record, next, MaterialCause::OnDemand);
        let rotated = rotated.ok_or(KmsError::Moved)?;
        let rotated = KeyRecord { on_demand_rotations: record.on_demand_rotations + 1, ..rotated };
        key_event::rotated(view, &mut writes, at, &account, Some(&record), &rotated, MaterialCause::OnDemand);
        key_due::put_key(&mut writes, &account, Some(&record), &rotated);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{decrypt, generate_data_key};
    use crate::tables::state::NewMaterial;
    use crate::tests::{ACCOUNT, Schedule, TestKms, context};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DataKeySpec, DecryptRequest, GenerateDataKeyRequest};
    use state_machine::DAY_MILLIS;

    fn request(key_id: &str) -> RotateKeyOnDemandRequest {
        RotateKeyOnDemandRequest { key_id: Some(key_id.to_owned()) }
    }

    fn check(test: &TestKms, key_id: &str, expected: Expect) {
        expected.assert_eq(&test.response(run, request(key_id)));
    }

    fn set_limit(test: &TestKms, limit: u64) {
        let account = ACCOUNT.parse().expect("an account");
        test.commit(|writes| quota::set_limit(writes, &account, Quota::KmsRotationsPerKey, Some(limit)));
    }

    #[test]
    fn new_material_encrypts_and_every_version_still_decrypts() {
        let test = TestKms::new();
        let key = test.create_key();
        let context = context(&[("a", "b")]);
        let mut ciphertexts = Vec::new();
        for version in 0_u8..4 {
            ciphertexts.push((test.describe(&key).current_key_material_id, test.encrypt(&key, &[version], &context)));
            check(
                &test,
                &key,
                expect![[r#"
                    {
                      "KeyId": "arn:aws:kms:us-east-1:111122223333:key/<key id>"
                    }"#]],
            );
        }
        let mut ids: Vec<_> = ciphertexts.iter().map(|(id, _)| id.clone()).collect();
        ids.dedup();
        assert_eq!(ids.len(), 4, "each rotation draws anew");
        for (version, (material_id, blob)) in ciphertexts.into_iter().enumerate() {
            let request = DecryptRequest {
                ciphertext_blob: Some(blob.into()),
                encryption_context: context.clone(),
                ..DecryptRequest::default()
            };
            let decrypted = test.run(decrypt::run, request).expect("decrypted");
            assert_eq!(decrypted.plaintext.as_deref().map(|plain| usize::from(plain[0])), Some(version));
            assert_eq!(decrypted.key_material_id, material_id);
        }
        let key_spec = Some(DataKeySpec::Aes256.into());
        let request = GenerateDataKeyRequest { key_id: Some(key.clone()), key_spec, ..Default::default() };
        let generated = test.run(generate_data_key::run, request).expect("generated");
        assert_eq!(generated.key_material_id, test.describe(&key).current_key_material_id);
    }

    #[test]
    fn a_retry_rotates_once() {
        let test = TestKms::new();
        let key = test.create_key();
        let call = test.call(ACCOUNT);
        for _ in 0..2 {
            test.run_as(&call, run, request(&key)).expect("rotated");
        }
        assert_eq!(test.versions_of(&key), 2);
    }

    #[test]
    fn a_key_is_rotated_as_often_as_its_quota() {
        let test = TestKms::new();
        let key = test.create_key();
        set_limit(&test, 2);
        test.rotate_on_demand(&key);
        test.rotate_on_demand(&key);
        check(
            &test,
            &key,
            expect![
                "LimitExceededException: The on-demand rotations limit has been reached for the given keyId. No more on-demand rotations can be performed for this key: arn:aws:kms:us-east-1:111122223333:key/<key id>"
            ],
        );
        set_limit(&test, 3);
        test.rotate_on_demand(&key);
    }

    #[test]
    fn twenty_minutes_before_an_automatic_rotation_there_is_none_on_demand() {
        let test = TestKms::new();
        let key = test.create_key();
        test.enable_rotation(&key, 90);
        test.pass_millis(90 * DAY_MILLIS - ROTATION_CONFLICT_MILLIS - 1);
        test.rotate_on_demand(&key);
        test.pass_millis(1);
        check(
            &test,
            &key,
            expect![
                "ConflictException: The request was rejected because an automatic rotation of this key is currently in progress or scheduled to begin within the next 20 minutes."
            ],
        );
        test.pass_millis(ROTATION_CONFLICT_MILLIS);
        assert_eq!(test.versions_of(&key), 3, "the schedule stayed as it was");
        assert_eq!(test.rotation_of(&key), Some(Schedule { period_days: 90, days_left: 90 }));
    }

    #[test]
    fn material_that_was_generated_for_another_version_is_generated_again() {
        let test = TestKms::new();
        let key = test.create_key();
        let material = |version| Some(NewMaterial { version, sealed: vec![1], material_id: vec![2] });
        for (version, expected) in [(1, Err(KmsError::Moved.into())), (2, Ok(())), (3, Err(KmsError::Moved.into()))] {
            let account = ACCOUNT.to_owned();
            let key_id = key.clone();
            let material = material(version);
            let command = RotateKeyOnDemandCommand { account, key_id, material, shared_material_id: Vec::new() };
            assert_eq!(command.apply(test.now(), &test.tables()).map(drop), expected, "{version}");
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        check(
            &test,
            &test.describe("alias/aws/ssm").key_id.expect("named"),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:RotateKeyOnDemand on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:RotateKeyOnDemand action"
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let material = Some(NewMaterial { version: 2, sealed: vec![3], material_id: vec![4] });
        let account = "a".to_owned();
        let key_id = "k".to_owned();
        let command = RotateKeyOnDemandCommand { account, key_id, material, shared_material_id: Vec::new() };
        expect!["0a016112016b1a0808021201031a0104"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
