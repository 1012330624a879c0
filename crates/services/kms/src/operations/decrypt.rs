//! Decrypt: decrypts a ciphertext of Encrypt, GenerateDataKey and similar operations. Ciphertexts of symmetric keys
//! contain the key id.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Decrypt.html>

use crate::alias::previous_keys::PreviousKey;
use crate::ciphertext;
use crate::encryption::Encryption;
use crate::key::UsableKey;
use crate::key_name::KeyName;
use crate::symmetric::{check_dry_run, check_recipient, ignores_ciphertext, missing_member};
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions};
use proto::kms::v1::{DecryptRequest, DecryptResponse};
use state_machine::View;
use std::sync::Arc;

const ACTION: &str = "kms:Decrypt";

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: DecryptRequest) -> Result<DecryptResponse, KmsError> {
    let view = kms.host.read().await?;
    decrypt(&kms, &*view, &call, &request).await
}

/// Decrypts with the keys and permissions in `view`.
pub(crate) async fn decrypt(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    request: &DecryptRequest,
) -> Result<DecryptResponse, KmsError> {
    check_recipient(request.recipient.as_ref())?;
    grant::check_tokens(&request.grant_tokens)?;

    let encryption = Encryption::parse(request.encryption_algorithm, &request.encryption_context)?;
    if ignores_ciphertext(request.dry_run, &request.dry_run_modifiers) {
        return Err(try_without_ciphertext(kms, view, call, request, &encryption));
    }

    let blob = request.ciphertext_blob.as_deref().ok_or_else(|| missing_member("ciphertextBlob"))?;
    let key = match request.key_id.as_deref() {
        Some(key_id) => {
            let usable = |name: &KeyName| kms.cipher_key(view, call, ACTION, name, &encryption);
            match PreviousKey::find(view, call, key_id, blob) {
                Some(previous) => {
                    previous.check_alias_not_denied(
                        kms,
                        view,
                        call,
                        ACTION,
                        Conditions::of(&|key| encryption.condition(key)),
                    )?;
                    usable(&previous.name)?
                }
                None => ciphertext::named_key(view, call, ACTION, key_id, blob, &encryption, usable)?,
            }
        }
        None => key_of_ciphertext(kms, view, call, &encryption, blob)?,
    };

    // A dry run decrypts too, so that it reports an invalid ciphertext.
    let (plaintext, key_material_id) = kms.open(view, call, &key, &encryption, blob).await?;
    check_dry_run(request.dry_run)?;
    Ok(DecryptResponse {
        key_id: Some(kms.note_use(view, call, &key)),
        plaintext: Some(plaintext.expose_secret().to_vec().into()),
        encryption_algorithm: encryption.algorithm(),
        key_material_id,
        ..DecryptResponse::default()
    })
}

/// The key named in the ciphertext. Ciphertexts of asymmetric keys name none.
fn key_of_ciphertext(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    encryption: &Encryption<'_>,
    blob: &[u8],
) -> Result<UsableKey, KmsError> {
    encryption.check_unnamed_key("KeyId")?;
    let name = KeyName::Key(ciphertext::key_path(view, call, ACTION, &ciphertext::header(blob)?)?);
    let key = kms.cipher_key(view, call, ACTION, &name, encryption);
    key.map_err(|error| ciphertext::without_revealing_the_key(call, ACTION, error))
}

/// A dry run that ignores the ciphertext tests only the permission to use the key.
fn try_without_ciphertext(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    request: &DecryptRequest,
    encryption: &Encryption<'_>,
) -> KmsError {
    let Some(key_id) = request.key_id.as_deref() else { return missing_member("keyId") };
    let key = KeyName::parse(key_id, call).and_then(|name| kms.cipher_key(view, call, ACTION, &name, encryption));
    match key {
        Ok(_) => KmsError::DryRun,
        Err(error) => error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{OTHER_ACCOUNT, TestKms, context};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DisableKeyRequest, DryRunModifierType, EncryptionAlgorithmSpec};

    fn request(blob: &[u8]) -> DecryptRequest {
        DecryptRequest {
            ciphertext_blob: Some(blob.to_vec().into()),
            encryption_context: context(&[("a", "bc")]),
            ..DecryptRequest::default()
        }
    }

    fn sealed(test: &TestKms, key: &str) -> Vec<u8> {
        test.encrypt(key, b"attack at dawn", &context(&[("a", "bc")]))
    }

    fn check(test: &TestKms, request: DecryptRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    #[test]
    fn a_ciphertext_is_decrypted_with_and_without_the_keys_name() {
        let test = TestKms::new();
        let key = test.create_key();
        let blob = sealed(&test, &key);
        let material = test.describe(&key).current_key_material_id;
        for key_id in [None, Some(key.clone()), test.describe(&key).arn] {
            let response = test.run(run, DecryptRequest { key_id, ..request(&blob) }).expect("decrypted");
            assert_eq!(response.plaintext.as_deref(), Some(&b"attack at dawn"[..]));
            assert_eq!((response.key_id, response.key_material_id), (test.describe(&key).arn, material.clone()));
        }
    }

    #[test]
    fn another_context_or_another_key_does_not_decrypt_it() {
        let test = TestKms::new();
        let key = test.create_key();
        let other = test.create_key();
        let blob = sealed(&test, &key);
        for pairs in [&[][..], &[("ab", "c")], &[("a", "bC")], &[("a", "bc"), ("d", "")]] {
            let fault = test.run(run, DecryptRequest { encryption_context: context(pairs), ..request(&blob) });
            let fault = fault.expect_err("another context");
            assert_eq!((fault.code, fault.message.as_str()), ("InvalidCiphertextException", ""), "{pairs:?}");
        }
        check(
            &test,
            DecryptRequest { key_id: Some(other), ..request(&blob) },
            expect![
                "IncorrectKeyException: The key ID in the request does not identify a CMK that can perform this operation."
            ],
        );
    }

    #[test]
    fn no_altered_or_truncated_ciphertext_decrypts() {
        let test = TestKms::new();
        let key = test.create_key();
        let blob = sealed(&test, &key);
        for at in 0..blob.len() {
            let mut altered = blob.clone();
            altered[at] ^= 1;
            for key_id in [None, Some(key.clone())] {
                let fault = test.run(run, DecryptRequest { key_id, ..request(&altered) }).expect_err("altered");
                let expected_codes = ["InvalidCiphertextException", "AccessDeniedException", "IncorrectKeyException"];
                assert!(expected_codes.contains(&fault.code), "byte {at}: {fault:?}");
            }
            let fault = test.run(run, request(&blob[..at])).expect_err("truncated");
            assert_eq!((fault.code, fault.message.as_str()), ("InvalidCiphertextException", ""), "{at} bytes");
        }
    }

    #[test]
    fn an_unknown_key_and_a_foreign_one_look_alike() {
        let test = TestKms::new();
        let key = test.create_key_as(&test.call(OTHER_ACCOUNT));
        let blob = test.encrypt_as(&test.call(OTHER_ACCOUNT), &key, b"x");
        let foreign = test.run(run, request(&blob)).expect_err("foreign");
        let unknown = TestKms::new().run(run, request(&blob)).expect_err("unknown");
        assert_eq!(foreign, unknown);
        expect!["AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Decrypt on the resource associated with this ciphertext because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly denies access"].assert_eq(&format!("{}: {}", foreign.code, foreign.message));
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key();
        let blob = sealed(&test, &key);
        check(
            &test,
            DecryptRequest { dry_run: Some(true), ..request(&blob) },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
        let rsa = Some(EncryptionAlgorithmSpec::RsaesOaepSha1.into());
        check(
            &test,
            DecryptRequest { key_id: Some(key.clone()), encryption_algorithm: rsa, ..request(&blob) },
            expect![
                "InvalidKeyUsageException: Algorithm RSAES_OAEP_SHA_1 is incompatible with key spec SYMMETRIC_DEFAULT."
            ],
        );
        check(
            &test,
            DecryptRequest { recipient: Some(Default::default()), ..request(&blob) },
            expect!["UnsupportedOperationException: Recipient is not supported by this cluster."],
        );
        check(
            &test,
            DecryptRequest::default(),
            expect![
                "ValidationException: 1 validation error detected: Value null at 'ciphertextBlob' failed to satisfy constraint: Member must not be null"
            ],
        );
        let modifiers = vec![DryRunModifierType::IgnoreCiphertext as i32];
        let dry = DecryptRequest { dry_run: Some(true), dry_run_modifiers: modifiers, ..DecryptRequest::default() };
        check(
            &test,
            dry.clone(),
            expect![
                "ValidationException: 1 validation error detected: Value null at 'keyId' failed to satisfy constraint: Member must not be null"
            ],
        );
        for ciphertext_blob in [None, Some(b"damaged".to_vec().into())] {
            check(
                &test,
                DecryptRequest { key_id: Some(key.clone()), ciphertext_blob, ..dry.clone() },
                expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
            );
        }
        test.run(crate::operations::disable_key::run, DisableKeyRequest { key_id: Some(key) }).expect("disabled");
        check(
            &test,
            request(&blob),
            expect!["DisabledException: arn:aws:kms:us-east-1:111122223333:key/<key id> is disabled."],
        );
    }

    #[test]
    fn a_ciphertext_of_a_managed_key_decrypts_through_its_service_alone() {
        let test = TestKms::new();
        let blob = test.encrypt_through("ssm", "alias/aws/ssm", b"value", &context(&[("a", "bc")]));
        check(
            &test,
            request(&blob),
            expect![
                "AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Decrypt on resource: arn:aws:kms:us-east-1:111122223333:key/<key id> because no resource-based policy allows the kms:Decrypt action"
            ],
        );
        let kms = test.service();
        let tables = test.tables();
        let call = test.call_through("ssm");
        let response = futures::executor::block_on(decrypt(&kms, &tables, &call, &request(&blob)));
        assert_eq!(response.expect("decrypted").plaintext.as_deref(), Some(&b"value"[..]));
    }
}
