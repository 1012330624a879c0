//! GenerateDataKeyPair: generates a key pair for use outside KMS, and returns its private key in plaintext and
//! encrypted under a symmetric key. It is not stored.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GenerateDataKeyPair.html>

use crate::encryption::Encryption;
use crate::key_name::KeyName;
use crate::key_spec::Spec;
use crate::symmetric::{Context, check_dry_run, check_recipient};
use crate::{Kms, KmsError, grant, record_details};
use crypto::Secret;
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{DataKeyPairSpec, GenerateDataKeyPairRequest, GenerateDataKeyPairResponse, KeySpec};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: GenerateDataKeyPairRequest,
) -> Result<GenerateDataKeyPairResponse, KmsError> {
    check_recipient(request.recipient.as_ref())?;
    grant::check_tokens(&request.grant_tokens)?;
    let parameters = KeyPairParameters {
        action: "kms:GenerateDataKeyPair",
        key_id: request.key_id.as_deref(),
        spec: request.key_pair_spec,
        context: &request.encryption_context,
        dry_run: request.dry_run,
    };
    let generated = generate(&kms, &call, &parameters).await?;
    Ok(GenerateDataKeyPairResponse {
        private_key_ciphertext_blob: Some(generated.blob.into()),
        private_key_plaintext: Some(generated.private_key.expose_secret().to_vec().into()),
        public_key: Some(generated.public_key.into()),
        key_id: Some(generated.key_arn),
        key_pair_spec: request.key_pair_spec,
        key_material_id: generated.key_material_id,
        ..GenerateDataKeyPairResponse::default()
    })
}

/// The request members that both operations for data key pairs share.
pub(crate) struct KeyPairParameters<'a> {
    pub(crate) action: &'static str,
    /// The symmetric key.
    pub(crate) key_id: Option<&'a str>,
    /// A [`DataKeyPairSpec`].
    pub(crate) spec: Option<i32>,
    pub(crate) context: &'a Context,
    pub(crate) dry_run: Option<bool>,
}

/// A key pair, and the key that encrypted it.
pub(crate) struct DataKeyPair {
    /// PKCS#8, DER.
    private_key: Secret,
    /// The private key, encrypted.
    pub(crate) blob: Vec<u8>,
    /// SubjectPublicKeyInfo, DER.
    pub(crate) public_key: Vec<u8>,
    pub(crate) key_arn: String,
    pub(crate) key_material_id: Option<String>,
}

/// Generates a key pair, if the caller may.
pub(crate) async fn generate(
    kms: &Kms,
    call: &Call,
    parameters: &KeyPairParameters<'_>,
) -> Result<DataKeyPair, KmsError> {
    let spec = parameters.spec.and_then(DataKeyPairSpec::name_of).unwrap_or_default();
    let name = KeyName::parse(parameters.key_id.unwrap_or_default(), call)?;
    let encryption = Encryption::symmetric(parameters.context);
    let conditions = |key: &str| if key == "kms:DataKeyPairSpec" { one(spec) } else { encryption.condition(key) };

    // The view is released before the key pair is generated, which can take seconds.
    let (key, (sealed, identity)) = {
        let view = kms.host.read().await?;
        let key =
            kms.usable_key(&*view, call, encryption.action(parameters.action), &name, Conditions::of(&conditions))?;
        // Keys in custom key stores do not support data key pairs.
        key.key().check_not_in_key_store()?;
        encryption.check(&key)?;
        let material = kms.newest_material(&*view, call, &key);
        (key, material)
    };

    let pair_spec = KeySpec::from_aws_name(spec).and_then(Spec::of).and_then(Spec::key_pair);
    let pair_spec = pair_spec.ok_or(KmsError::UnsupportedSpec { spec })?;
    kms.admit_data_key_pair(call, pair_spec)?;
    check_dry_run(parameters.dry_run)?;

    let (private_key, public_key) =
        kms.host.vault.prepared_data_key_pair(call.caller.account.as_str(), pair_spec).await?;
    let blob = kms.host.vault.encrypt(&sealed, &identity, parameters.context, private_key.expose_secret())?;

    record_details::note_encryption(call, &key);
    let key_arn = kms.note_use(&*kms.host.replica.local(), call, &key);
    let key_material_id = key.key().current_material_id();
    Ok(DataKeyPair { private_key, blob, public_key, key_arn, key_material_id })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::decrypt;
    use crate::tests::{TestKms, context};
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DecryptRequest, KeyUsageType};

    fn request(key_id: &str, spec: DataKeyPairSpec) -> GenerateDataKeyPairRequest {
        GenerateDataKeyPairRequest {
            key_id: Some(key_id.to_owned()),
            key_pair_spec: Some(spec.into()),
            encryption_context: context(&[("a", "b")]),
            ..GenerateDataKeyPairRequest::default()
        }
    }

    #[test]
    fn the_encrypted_private_key_decrypts_to_the_plain_one() {
        let test = TestKms::new();
        let key = test.create_key();
        for spec in DataKeyPairSpec::NAMES.iter().filter_map(|name| DataKeyPairSpec::from_aws_name(name)) {
            if matches!(spec, DataKeyPairSpec::Sm2 | DataKeyPairSpec::Rsa3072 | DataKeyPairSpec::Rsa4096) {
                continue; // unsupported, and slow to generate
            }
            let generated = test.run(run, request(&key, spec)).expect("generated");
            let decrypt = DecryptRequest {
                ciphertext_blob: generated.private_key_ciphertext_blob,
                encryption_context: context(&[("a", "b")]),
                ..DecryptRequest::default()
            };
            let decrypted = test.run(decrypt::run, decrypt).expect("decrypted");
            assert_eq!(decrypted.plaintext, generated.private_key_plaintext, "{spec:?}");
            assert_eq!((decrypted.key_id, decrypted.key_material_id), (generated.key_id, generated.key_material_id));
            assert_eq!(generated.key_pair_spec, Some(spec.into()));
            assert!(generated.public_key.is_some_and(|key| key.len() > 40));
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let p256 = DataKeyPairSpec::EccNistP256;
        check(
            request(&test.create_key(), DataKeyPairSpec::Sm2),
            expect!["UnsupportedOperationException: The KeySpec SM2 is not supported by this cluster."],
        );
        check(
            GenerateDataKeyPairRequest { dry_run: Some(true), ..request(&test.create_key(), p256) },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
        check(
            request(&test.create_key_of(KeySpec::Rsa2048, KeyUsageType::EncryptDecrypt), p256),
            expect!["InvalidKeyUsageException: Algorithm SYMMETRIC_DEFAULT is incompatible with key spec RSA_2048."],
        );
    }

    #[test]
    fn a_policy_may_name_the_spec() {
        let test = TestKms::new();
        let key = test.create_key();
        let asked = test.asked(&["kms:DataKeyPairSpec", "kms:EncryptionContext:a"], || {
            test.run(run, request(&key, DataKeyPairSpec::EccNistP256)).expect("generated");
        });
        expect!["kms:GenerateDataKeyPair arn:aws:kms:us-east-1:111122223333:key/<key id> kms:DataKeyPairSpec=ECC_NIST_P256 kms:EncryptionContext:a=b"].assert_eq(&asked.join("\n"));
    }
}
