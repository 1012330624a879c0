//! DeriveSharedSecret: derives a shared secret by ECDH from a key and a peer's public key on the same curve.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_DeriveSharedSecret.html>

use crate::key_name::KeyName;
use crate::symmetric::{check_dry_run, check_recipient};
use crate::{Kms, KmsError, grant};
use crypto::CryptoError;
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{DeriveSharedSecretRequest, DeriveSharedSecretResponse, KeyAgreementAlgorithmSpec};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: DeriveSharedSecretRequest,
) -> Result<DeriveSharedSecretResponse, KmsError> {
    check_recipient(request.recipient.as_ref())?;
    grant::check_tokens(&request.grant_tokens)?;
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let algorithm = request.key_agreement_algorithm.and_then(KeyAgreementAlgorithmSpec::name_of).unwrap_or_default();
    let conditions = |key: &str| if key == "kms:KeyAgreementAlgorithm" { one(algorithm) } else { None };

    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:DeriveSharedSecret", &name, Conditions::of(&conditions))?;
    key.key().kind().check_algorithm(algorithm)?;

    let (sealed, identity) = kms.newest_material(&*view, &call, &key);
    let peer = request.public_key.as_deref().unwrap_or_default();
    let secret = kms.host.vault.agree(&sealed, &identity, key.key_pair(), peer).map_err(invalid_peer)?;
    // This comes last, so that a dry run also reports an invalid public key.
    check_dry_run(request.dry_run)?;

    Ok(DeriveSharedSecretResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        shared_secret: Some(secret.expose_secret().to_vec().into()),
        key_agreement_algorithm: request.key_agreement_algorithm,
        key_origin: Some(key.key().origin().into()),
        ..DeriveSharedSecretResponse::default()
    })
}

fn invalid_peer(cause: CryptoError) -> KmsError {
    match cause {
        CryptoError::Malformed => KmsError::Validation {
            message: "The public key is not a valid key of the curve of the KMS key.".to_owned(),
        },
        cause => cause.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::{KeySpec, KeyUsageType};

    fn request(key_id: &str, peer: Vec<u8>) -> DeriveSharedSecretRequest {
        DeriveSharedSecretRequest {
            key_id: Some(key_id.to_owned()),
            key_agreement_algorithm: Some(KeyAgreementAlgorithmSpec::Ecdh.into()),
            public_key: Some(peer.into()),
            ..DeriveSharedSecretRequest::default()
        }
    }

    #[test]
    fn two_keys_of_a_curve_derive_one_secret() {
        let test = TestKms::new();
        // The secret is a coordinate on the curve, of this length in bytes.
        for (spec, length) in [(KeySpec::EccNistP256, 32), (KeySpec::EccNistP384, 48), (KeySpec::EccNistP521, 66)] {
            let one = test.create_key_of(spec, KeyUsageType::KeyAgreement);
            let other = test.create_key_of(spec, KeyUsageType::KeyAgreement);
            let derived = test.run(run, request(&one, test.public_key(&other))).expect("derived");
            assert_eq!(derived.shared_secret.as_ref().map(|secret| secret.len()), Some(length));
            let again = test.run(run, request(&other, test.public_key(&one))).expect("derived");
            assert_eq!(derived.shared_secret, again.shared_secret);
            assert_eq!(derived.key_id, test.describe(&one).arn);
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let [key, other_curve] = [KeySpec::EccNistP256, KeySpec::EccNistP384]
            .map(|spec| test.create_key_of(spec, KeyUsageType::KeyAgreement));
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        for peer in [test.public_key(&other_curve), b"x".to_vec()] {
            check(
                request(&key, peer),
                expect!["ValidationException: The public key is not a valid key of the curve of the KMS key."],
            );
        }
        let signs = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        check(
            request(&signs, test.public_key(&key)),
            expect![
                "InvalidKeyUsageException: arn:aws:kms:us-east-1:111122223333:key/<key id> key usage is SIGN_VERIFY which is not valid for DeriveSharedSecret."
            ],
        );
        check(
            DeriveSharedSecretRequest { dry_run: Some(true), ..request(&key, test.public_key(&key)) },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
    }

    #[test]
    fn a_policy_may_name_the_algorithm() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::KeyAgreement);
        let peer = test.public_key(&key);
        let asked = test.asked(&["kms:KeyAgreementAlgorithm"], || {
            test.run(run, request(&key, peer)).expect("derived");
        });
        expect![
            "kms:DeriveSharedSecret arn:aws:kms:us-east-1:111122223333:key/<key id> kms:KeyAgreementAlgorithm=ECDH"
        ]
        .assert_eq(&asked.join("\n"));
    }
}
