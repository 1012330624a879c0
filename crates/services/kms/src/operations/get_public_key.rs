//! GetPublicKey: the public key of an asymmetric key, with its usage and algorithms.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GetPublicKey.html>

use crate::key_name::KeyName;
use crate::key_state::Needs;
use crate::{Kms, KmsError, grant, material};
use operation::{Call, Conditions};
use proto::kms::v1::{GetPublicKeyRequest, GetPublicKeyResponse};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: GetPublicKeyRequest,
) -> Result<GetPublicKeyResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    grant::check_tokens(&request.grant_tokens)?;

    let view = kms.host.read().await?;
    let key = kms.checked_key(&*view, &call, "kms:GetPublicKey", &name, Conditions::NONE)?;
    // AWS returns the public key of a disabled key, although its table of key states denies it.
    key.check_state(Needs::Material)?;
    if key.kind().spec.key_pair().is_none() {
        return Err(KmsError::NoPublicKey);
    }

    let metadata = key.metadata();
    Ok(GetPublicKeyResponse {
        key_id: metadata.arn,
        public_key: Some(material::public_key(&*view, &key).into()),
        customer_master_key_spec: metadata.customer_master_key_spec,
        key_spec: metadata.key_spec,
        key_usage: metadata.key_usage,
        encryption_algorithms: metadata.encryption_algorithms,
        signing_algorithms: metadata.signing_algorithms,
        key_agreement_algorithms: metadata.key_agreement_algorithms,
        encapsulation_algorithms: metadata.encapsulation_algorithms,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::{KeySpec, KeyUsageType};

    fn request(key_id: &str) -> GetPublicKeyRequest {
        GetPublicKeyRequest { key_id: Some(key_id.to_owned()), grant_tokens: vec![] }
    }

    /// Compares the response without its random parts: the public key and the key's id.
    fn check(spec: KeySpec, usage: KeyUsageType, expected: Expect) {
        let test = TestKms::new();
        let mut response = test.run(run, request(&test.create_key_of(spec, usage))).expect("given");
        assert!(response.public_key.take().is_some_and(|key| key.len() > 40), "{spec:?}");
        response.key_id = None;
        expected.assert_eq(&testkit::json(&response).to_string());
    }

    #[test]
    fn a_public_key_comes_with_its_usage_and_algorithms() {
        check(
            KeySpec::Rsa2048,
            KeyUsageType::EncryptDecrypt,
            expect![[
                r#"{"CustomerMasterKeySpec":"RSA_2048","KeySpec":"RSA_2048","KeyUsage":"ENCRYPT_DECRYPT","EncryptionAlgorithms":["RSAES_OAEP_SHA_1","RSAES_OAEP_SHA_256"]}"#
            ]],
        );
        check(
            KeySpec::EccNistP521,
            KeyUsageType::SignVerify,
            expect![[
                r#"{"CustomerMasterKeySpec":"ECC_NIST_P521","KeySpec":"ECC_NIST_P521","KeyUsage":"SIGN_VERIFY","SigningAlgorithms":["ECDSA_SHA_512"]}"#
            ]],
        );
        check(
            KeySpec::EccNistP384,
            KeyUsageType::KeyAgreement,
            expect![[
                r#"{"CustomerMasterKeySpec":"ECC_NIST_P384","KeySpec":"ECC_NIST_P384","KeyUsage":"KEY_AGREEMENT","KeyAgreementAlgorithms":["ECDH"]}"#
            ]],
        );
        check(
            KeySpec::MlKem768,
            KeyUsageType::EncapsulateDecapsulate,
            expect![[
                r#"{"KeySpec":"ML_KEM_768","KeyUsage":"ENCAPSULATE_DECAPSULATE","EncapsulationAlgorithms":["ML_KEM"]}"#
            ]],
        );
    }

    #[test]
    fn keys_without_a_public_key_are_rejected_as_aws_does() {
        let test = TestKms::new();
        for key in [test.create_key(), test.create_mac_key(KeySpec::Hmac256)] {
            assert_eq!(test.response(run, request(&key)), "UnsupportedOperationException: ");
        }
    }
}
