//! ReEncrypt: decrypts a ciphertext and encrypts the plaintext under another key or encryption context, without
//! returning the plaintext.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ReEncrypt.html>

use crate::alias::previous_keys::PreviousKey;
use crate::ciphertext;
use crate::encryption::Encryption;
use crate::key::UsableKey;
use crate::key_name::KeyName;
use crate::symmetric::{check_dry_run, ignores_ciphertext, missing_member};
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions, ResourceArn, one};
use proto::kms::v1::{ReEncryptRequest, ReEncryptResponse};
use state_machine::View;
use std::sync::Arc;

/// The permission to use the source key.
const FROM: &str = "kms:ReEncryptFrom";

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: ReEncryptRequest) -> Result<ReEncryptResponse, KmsError> {
    let view = kms.host.read().await?;
    re_encrypt(&kms, &*view, &call, &request).await
}

async fn re_encrypt(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    request: &ReEncryptRequest,
) -> Result<ReEncryptResponse, KmsError> {
    let (from, to) = encryptions(request)?;
    grant::check_tokens(&request.grant_tokens)?;
    if ignores_ciphertext(request.dry_run, &request.dry_run_modifiers) {
        // Only the keys and permissions are tested. A successful dry run ends with an error, too.
        authorized_keys(kms, view, call, request, None)?;
        return Err(KmsError::DryRun);
    }

    let blob = request.ciphertext_blob.as_deref().ok_or_else(|| missing_member("ciphertextBlob"))?;
    let (source, destination) = authorized_keys(kms, view, call, request, Some(blob))?;
    let (plaintext, source_key_material_id) = kms.open(view, call, &source, &from, blob).await?;
    to.check_length(&destination, plaintext.expose_secret())?;
    check_dry_run(request.dry_run)?;

    let blob = kms.seal(view, call, &destination, &to, plaintext.expose_secret()).await?;
    Ok(ReEncryptResponse {
        ciphertext_blob: Some(blob.into()),
        source_key_id: Some(kms.note_use(view, call, &source)),
        key_id: Some(kms.note_use(view, call, &destination)),
        source_encryption_algorithm: from.algorithm(),
        destination_encryption_algorithm: to.algorithm(),
        source_key_material_id,
        destination_key_material_id: destination.key().current_material_id(),
    })
}

/// The source and destination encryption of the request.
fn encryptions(request: &ReEncryptRequest) -> Result<(Encryption<'_>, Encryption<'_>), KmsError> {
    let from = Encryption::parse(request.source_encryption_algorithm, &request.source_encryption_context)?;
    let to = Encryption::parse(request.destination_encryption_algorithm, &request.destination_encryption_context)?;
    Ok((from, to))
}

/// The source and destination keys, if the caller may use them. If no ciphertext names the source key, the request must name it.
fn authorized_keys(
    kms: &Kms,
    view: &dyn View,
    call: &Call,
    request: &ReEncryptRequest,
    blob: Option<&[u8]>,
) -> Result<(UsableKey, UsableKey), KmsError> {
    let (from, to) = encryptions(request)?;
    let destination_name = KeyName::parse(request.destination_key_id.as_deref().unwrap_or_default(), call)?;
    let destination_arn = resolved(view, call, &destination_name);
    let condition = |encryption: &Encryption<'_>, source: &ResourceArn, key: &str| match key {
        "kms:ReEncryptOnSameKey" => one(*source == destination_arn),
        _ => encryption.condition(key),
    };

    let usable = |name: &KeyName| -> Result<UsableKey, KmsError> {
        let arn = resolved(view, call, name);
        let key =
            kms.usable_key(view, call, from.action(FROM), name, Conditions::of(&|key| condition(&from, &arn, key)))?;
        from.check(&key)?;
        Ok(key)
    };
    let source = match (request.source_key_id.as_deref(), blob) {
        (Some(key_id), Some(blob)) => match PreviousKey::find(view, call, key_id, blob) {
            Some(previous) => {
                let conditions = |key: &str| condition(&from, previous.name.arn(), key);
                previous.check_alias_not_denied(kms, view, call, FROM, Conditions::of(&conditions))?;
                usable(&previous.name)?
            }
            None => ciphertext::named_key(view, call, FROM, key_id, blob, &from, usable)?,
        },
        (Some(key_id), None) => usable(&KeyName::parse(key_id, call)?)?,
        (None, Some(blob)) => {
            from.check_unnamed_key("SourceKeyId")?;
            let name = KeyName::Key(ciphertext::key_path(view, call, FROM, &ciphertext::header(blob)?)?);
            usable(&name).map_err(|error| ciphertext::without_revealing_the_key(call, FROM, error))?
        }
        (None, None) => return Err(missing_member("sourceKeyId")),
    };

    let action = to.action("kms:ReEncryptTo");
    let source_arn = &source.key().arn;
    let destination =
        kms.usable_key(view, call, action, &destination_name, Conditions::of(&|key| condition(&to, source_arn, key)))?;
    to.check(&destination)?;
    Ok((source, destination))
}

/// The ARN of the key behind a name. An unknown alias gives its own ARN.
fn resolved(view: &dyn View, call: &Call, name: &KeyName) -> ResourceArn {
    name.target(view, &call.region).map_or_else(|| name.arn().clone(), |path| path.arn)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::decrypt;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestKms, context};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DecryptRequest, DryRunModifierType, EncryptionAlgorithmSpec};

    struct Fixture {
        test: TestKms,
        source: String,
        destination: String,
        request: ReEncryptRequest,
    }

    fn fixture() -> Fixture {
        let test = TestKms::new();
        let source = test.create_key();
        let destination = test.create_key();
        test.create_alias("alias/from", &source);
        test.create_alias("alias/to", &destination);
        let request = ReEncryptRequest {
            ciphertext_blob: Some(test.encrypt(&source, b"canary", &context(&[("a", "b")])).into()),
            source_encryption_context: context(&[("a", "b")]),
            destination_key_id: Some(destination.clone()),
            destination_encryption_context: context(&[("c", "d")]),
            ..ReEncryptRequest::default()
        };
        Fixture { test, source, destination, request }
    }

    fn check(test: &TestKms, request: ReEncryptRequest, expected: Expect) {
        expected.assert_eq(&test.response(run, request));
    }

    fn forms(test: &TestKms, key: &str, alias: &str) -> [String; 4] {
        let arn = test.describe(key).arn.expect("named");
        [key.to_owned(), arn, alias.to_owned(), format!("arn:aws:kms:us-east-1:{ACCOUNT}:{alias}")]
    }

    #[test]
    fn a_ciphertext_goes_over_to_another_key_by_every_form_of_its_name() {
        let Fixture { test, source, destination, request } = fixture();
        test.rotate_on_demand(&source);
        let sources: Vec<_> = forms(&test, &source, "alias/from").into_iter().map(Some).chain([None]).collect();
        for source_key_id in sources {
            for destination_key_id in forms(&test, &destination, "alias/to") {
                let destination_key_id = Some(destination_key_id);
                let request =
                    ReEncryptRequest { source_key_id: source_key_id.clone(), destination_key_id, ..request.clone() };
                let response = test.run(run, request).expect("encrypted again");
                assert_eq!(response.source_key_id, test.describe(&source).arn);
                assert_eq!(response.key_id, test.describe(&destination).arn);
                assert_ne!(response.source_key_material_id, test.describe(&source).current_key_material_id);
                let decrypt = DecryptRequest {
                    ciphertext_blob: response.ciphertext_blob,
                    encryption_context: context(&[("c", "d")]),
                    ..DecryptRequest::default()
                };
                let decrypted = test.run(decrypt::run, decrypt).expect("decrypted");
                assert_eq!(decrypted.plaintext.as_deref(), Some(&b"canary"[..]));
                assert_eq!(
                    (decrypted.key_id, decrypted.key_material_id),
                    (response.key_id, response.destination_key_material_id)
                );
            }
        }
    }

    #[test]
    fn a_key_may_take_its_own_ciphertext_under_another_context() {
        let Fixture { test, source, request, .. } = fixture();
        let response = test.run(run, ReEncryptRequest { destination_key_id: Some(source), ..request });
        let response = response.expect("encrypted again");
        assert_eq!(response.source_key_id, response.key_id);
    }

    #[test]
    fn the_plaintext_is_not_in_the_response() {
        let Fixture { test, request, .. } = fixture();
        let response = test.run(run, request).expect("encrypted again");
        let text = testkit::json(&response).to_string();
        assert!(!text.contains("Y2FuYXJ5"), "{text}");
        assert!(!response.ciphertext_blob.expect("given").windows(6).any(|window| window == b"canary"));
    }

    #[test]
    fn the_ciphertext_has_to_decrypt() {
        let Fixture { test, destination, request, .. } = fixture();
        let other_context = ReEncryptRequest { source_encryption_context: context(&[]), ..request.clone() };
        check(&test, other_context, expect!["InvalidCiphertextException: "]);
        let nonsense = ReEncryptRequest { ciphertext_blob: Some(b"x".to_vec().into()), ..request.clone() };
        check(&test, nonsense, expect!["InvalidCiphertextException: "]);
        check(
            &test,
            ReEncryptRequest { source_key_id: Some(destination), ..request },
            expect![
                "IncorrectKeyException: The key ID in the request does not identify a CMK that can perform this operation."
            ],
        );
    }

    #[test]
    fn both_keys_have_to_be_enabled() {
        for disable_source in [true, false] {
            let Fixture { test, source, destination, request } = fixture();
            let key = if disable_source { source } else { destination };
            test.disable(&key);
            let fault = test.run(run, request).expect_err("disabled");
            assert_eq!((fault.code, fault.message.contains(&key)), ("DisabledException", true));
        }
    }

    #[test]
    fn both_keys_have_to_be_permitted() {
        let Fixture { test, source, destination, request } = fixture();
        let stranger = test.call(OTHER_ACCOUNT);
        let source_key_id = test.describe(&source).arn;
        let destination_key_id = test.describe(&destination).arn;
        let foreign = ReEncryptRequest { source_key_id, destination_key_id: destination_key_id.clone(), ..request };
        let fault = test.run_as(&stranger, run, foreign.clone()).expect_err("a foreign source");
        assert!(fault.message.contains("kms:ReEncryptFrom"), "{fault:?}");
        let unnamed = ReEncryptRequest { source_key_id: None, ..foreign };
        let fault = test.run_as(&stranger, run, unnamed).expect_err("a foreign source");
        let text = "is not authorized to perform: kms:ReEncryptFrom on the resource associated with this ciphertext";
        assert!(fault.message.contains(text), "{fault:?}");

        let owner = test.call(OTHER_ACCOUNT);
        let own = test.create_key_as(&owner);
        let blob = test.encrypt_as(&test.call(OTHER_ACCOUNT), &own, b"x");
        let own_source =
            ReEncryptRequest { ciphertext_blob: Some(blob.into()), destination_key_id, ..ReEncryptRequest::default() };
        let fault = test.run_as(&stranger, run, own_source).expect_err("a foreign destination");
        assert_eq!((fault.code, fault.message.contains("kms:ReEncryptTo")), ("AccessDeniedException", true));
    }

    #[test]
    fn errors_match_aws() {
        let Fixture { test, source, request, .. } = fixture();
        let rsa = Some(EncryptionAlgorithmSpec::RsaesOaepSha256.into());
        for request in [
            ReEncryptRequest {
                source_key_id: Some(source.clone()),
                source_encryption_algorithm: rsa,
                ..request.clone()
            },
            ReEncryptRequest { destination_encryption_algorithm: rsa, ..request.clone() },
        ] {
            check(
                &test,
                request,
                expect![
                    "InvalidKeyUsageException: Algorithm RSAES_OAEP_SHA_256 is incompatible with key spec SYMMETRIC_DEFAULT."
                ],
            );
        }
        check(
            &test,
            ReEncryptRequest { destination_key_id: Some("alias/nobody".to_owned()), ..request.clone() },
            expect!["NotFoundException: Alias arn:aws:kms:us-east-1:111122223333:alias/nobody is not found."],
        );
        let dry_run = ReEncryptRequest { dry_run: Some(true), ..request.clone() };
        let dry_run_modifiers = vec![DryRunModifierType::IgnoreCiphertext as i32];
        let without_source = ReEncryptRequest { ciphertext_blob: None, dry_run_modifiers, ..dry_run.clone() };
        let without_ciphertext = ReEncryptRequest { source_key_id: Some(source), ..without_source.clone() };
        let damaged =
            ReEncryptRequest { ciphertext_blob: Some(b"damaged".to_vec().into()), ..without_ciphertext.clone() };
        for request in [dry_run, without_ciphertext, damaged] {
            check(
                &test,
                request,
                expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
            );
        }
        check(
            &test,
            without_source,
            expect![
                "ValidationException: 1 validation error detected: Value null at 'sourceKeyId' failed to satisfy constraint: Member must not be null"
            ],
        );
        check(
            &test,
            ReEncryptRequest { ciphertext_blob: None, ..request },
            expect![
                "ValidationException: 1 validation error detected: Value null at 'ciphertextBlob' failed to satisfy constraint: Member must not be null"
            ],
        );
    }
}
