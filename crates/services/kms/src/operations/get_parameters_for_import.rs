//! GetParametersForImport: a wrapping key for key material, and an import token. Neither is stored.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GetParametersForImport.html>

use crate::key_name::{KeyName, KeyPath};
use crate::key_spec::KeyKind;
use crate::key_state::Needs;
use crate::limits::IMPORT_TOKEN_MILLIS;
use crate::symmetric::key_identity;
use crate::{Kms, KmsError};
use crypto::{ImportParameters, KeyPairSpec, WrappingAlgorithm};
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{
    AlgorithmSpec, GetParametersForImportRequest, GetParametersForImportResponse, KeySpec, WrappingKeySpec,
};
use proto::timestamp;
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: GetParametersForImportRequest,
) -> Result<GetParametersForImportResponse, KmsError> {
    let algorithm_name = request.wrapping_algorithm.and_then(AlgorithmSpec::name_of).unwrap_or_default();
    let spec_name = request.wrapping_key_spec.and_then(WrappingKeySpec::name_of).unwrap_or_default();
    let conditions = |key: &str| match key {
        "kms:WrappingAlgorithm" => one(algorithm_name),
        "kms:WrappingKeySpec" => one(spec_name),
        _ => None,
    };

    let name = KeyName::Key(KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?);
    let (key, now) = {
        let view = kms.host.read().await?;
        let key = kms.checked_key(&*view, &call, "kms:GetParametersForImport", &name, Conditions::of(&conditions))?;
        (key, call.time(&*view))
    };

    key.check_imported()?;
    key.check_state(Needs::Settled)?;
    let (spec, algorithm) = wrapping(spec_name, algorithm_name, key.kind()).ok_or_else(|| {
        let key = key.kind().spec.name.aws_name();
        KmsError::UnsupportedWrapping { algorithm: algorithm_name, spec: spec_name, key }
    })?;

    // The token is bound to the key, not to a version of its material. ImportKeyMaterial opens it with version 0, too.
    let identity = key_identity(&call.region, key.account.as_str(), &key.record.key_id, 0);
    let valid_to = now.plus_millis(IMPORT_TOKEN_MILLIS).as_millis();
    let parameters = kms.host.vault.new_import_parameters(&identity, spec, algorithm, valid_to).await?;
    let ImportParameters { token, public_key } = parameters;
    Ok(GetParametersForImportResponse {
        key_id: Some(key.arn.to_string()),
        import_token: Some(token.into()),
        public_key: Some(public_key.into()),
        parameters_valid_to: Some(timestamp(valid_to)),
    })
}

/// The wrapping key spec and algorithm. `None` if AWS does not offer them for keys of this kind.
fn wrapping(spec: &str, algorithm: &str, kind: KeyKind) -> Option<(KeyPairSpec, WrappingAlgorithm)> {
    let spec = match spec {
        "RSA_2048" => KeyPairSpec::Rsa2048,
        "RSA_3072" => KeyPairSpec::Rsa3072,
        "RSA_4096" => KeyPairSpec::Rsa4096,
        _ => return None,
    };
    let algorithm = match algorithm {
        "RSAES_OAEP_SHA_1" => WrappingAlgorithm::OaepSha1,
        "RSAES_OAEP_SHA_256" => WrappingAlgorithm::OaepSha256,
        "RSA_AES_KEY_WRAP_SHA_1" => WrappingAlgorithm::AesKeyWrapSha1,
        "RSA_AES_KEY_WRAP_SHA_256" => WrappingAlgorithm::AesKeyWrapSha256,
        _ => return None,
    };

    // Material that is too long for the wrapping key must be wrapped with an additional AES key. AWS offers this for private keys
    // only.
    let is_direct = matches!(algorithm, WrappingAlgorithm::OaepSha1 | WrappingAlgorithm::OaepSha256);
    let is_offered = match kind.spec.name {
        KeySpec::Rsa2048 | KeySpec::Rsa3072 | KeySpec::Rsa4096 => !is_direct,
        KeySpec::EccNistP521 => !is_direct || spec != KeyPairSpec::Rsa2048,
        _ => is_direct || kind.spec.key_pair().is_some(),
    };
    is_offered.then_some((spec, algorithm))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::KeyUsageType;

    fn request(key_id: &str, algorithm: AlgorithmSpec, spec: WrappingKeySpec) -> GetParametersForImportRequest {
        GetParametersForImportRequest {
            key_id: Some(key_id.to_owned()),
            wrapping_algorithm: Some(algorithm.into()),
            wrapping_key_spec: Some(spec.into()),
        }
    }

    #[test]
    fn parameters_are_valid_for_a_day_and_change_nothing() {
        let test = TestKms::new();
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        let before = test.state();
        let response = test.run(run, request(&key, AlgorithmSpec::RsaesOaepSha1, WrappingKeySpec::Rsa2048));
        let response = response.expect("given");
        assert_eq!(response.key_id, test.describe(&key).arn);
        let received_at = test.call(crate::tests::ACCOUNT).received_at;
        let valid_to = received_at.plus_millis(IMPORT_TOKEN_MILLIS).as_millis();
        assert_eq!(response.parameters_valid_to, Some(timestamp(valid_to)));
        assert_eq!(test.state(), before);
    }

    #[test]
    fn long_keys_need_an_aes_key_in_between_and_secret_keys_have_none() {
        use AlgorithmSpec::{RsaAesKeyWrapSha256 as Aes, RsaesOaepSha256 as Direct, RsaesPkcs1V15 as Old, Sm2Pke};
        use WrappingKeySpec::{Rsa2048, Rsa4096, Sm2};
        let kind = |spec, usage| KeyKind::parse(Some(spec), Some(usage)).expect("a kind of key");
        let symmetric = kind(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        let mac = kind(KeySpec::Hmac256, KeyUsageType::GenerateVerifyMac);
        let [rsa, p384, p521] = [KeySpec::Rsa2048, KeySpec::EccNistP384, KeySpec::EccNistP521]
            .map(|spec| kind(spec, KeyUsageType::SignVerify));
        for (kind, algorithm, spec, expected) in [
            (symmetric, Direct, Rsa2048, true),
            (symmetric, Aes, Rsa2048, false),
            (symmetric, Old, Rsa2048, false),
            (symmetric, Sm2Pke, Sm2, false),
            (mac, Direct, Rsa2048, true),
            (mac, Aes, Rsa2048, false),
            (rsa, Direct, Rsa4096, false),
            (rsa, Aes, Rsa2048, true),
            (p384, Direct, Rsa2048, true),
            (p384, Aes, Rsa2048, true),
            (p521, Direct, Rsa2048, false),
            (p521, Direct, Rsa4096, true),
        ] {
            let found = wrapping(spec.aws_name(), algorithm.aws_name(), kind);
            assert_eq!(found.is_some(), expected, "{kind:?} {algorithm:?} {spec:?}");
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let check = |key: &str, algorithm, expected: Expect| {
            expected.assert_eq(&test.response(run, request(key, algorithm, WrappingKeySpec::Rsa2048)));
        };
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        check(
            &test.create_key(),
            AlgorithmSpec::RsaesOaepSha1,
            expect![
                "UnsupportedOperationException: arn:aws:kms:us-east-1:111122223333:key/<key id> origin is AWS_KMS which is not valid for this operation."
            ],
        );
        check(
            &key,
            AlgorithmSpec::RsaAesKeyWrapSha256,
            expect![
                "ValidationException: Wrapping algorithm RSA_AES_KEY_WRAP_SHA_256 and wrapping key spec RSA_2048 cannot be used to import a SYMMETRIC_DEFAULT key."
            ],
        );
    }

    #[test]
    fn a_policy_may_name_algorithm_and_spec() {
        let test = TestKms::new();
        let key = test.create_external_key(KeySpec::SymmetricDefault, KeyUsageType::EncryptDecrypt);
        let asked = test.asked(&["kms:WrappingAlgorithm", "kms:WrappingKeySpec", "kms:KeyOrigin"], || {
            test.run(run, request(&key, AlgorithmSpec::RsaesOaepSha1, WrappingKeySpec::Rsa2048)).expect("given");
        });
        expect!["kms:GetParametersForImport arn:aws:kms:us-east-1:111122223333:key/<key id> kms:WrappingAlgorithm=RSAES_OAEP_SHA_1 kms:WrappingKeySpec=RSA_2048 kms:KeyOrigin=EXTERNAL"].assert_eq(&asked.join("\n"));
    }
}
