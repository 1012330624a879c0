//! Sign: the signature of a message of up to 4096 bytes, or of its digest.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Sign.html>

use crate::key_name::KeyName;
use crate::signing::Signing;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions};
use proto::kms::v1::{SignRequest, SignResponse};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: SignRequest) -> Result<SignResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let signing = Signing::parse(request.signing_algorithm, request.message_type, request.message.as_deref());
    grant::check_tokens(&request.grant_tokens)?;

    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:Sign", &name, Conditions::of(&|key| signing.condition(key)))?;
    // Rejects an algorithm or a message type that does not fit the key.
    let (spec, scheme, message) = signing.inputs_for(&key)?;
    check_dry_run(request.dry_run)?;

    let (sealed, identity) = kms.newest_material(&*view, &call, &key);
    let signature = kms.host.vault.sign(&sealed, &identity, spec, scheme, message)?;
    Ok(SignResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        signature: Some(signature.into()),
        signing_algorithm: request.signing_algorithm,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::verify;
    use crate::tests::TestKms;
    use crypto::{Message, Sha, SignatureScheme};
    use expect_test::{Expect, expect};
    use proto::kms::v1::SigningAlgorithmSpec::{self as Algorithm, *};
    use proto::kms::v1::{KeySpec, KeyUsageType, MessageType, VerifyRequest};

    fn request(key_id: &str, algorithm: Algorithm, message_type: Option<MessageType>, message: &[u8]) -> SignRequest {
        SignRequest {
            key_id: Some(key_id.to_owned()),
            signing_algorithm: Some(algorithm.into()),
            message_type: message_type.map(Into::into),
            message: Some(message.to_vec().into()),
            ..SignRequest::default()
        }
    }

    /// The key verifies its own signatures by each of its algorithms, of a message and, where AWS allows it, of a digest.
    #[test]
    fn every_algorithm_of_every_spec_signs_and_verifies() {
        let test = TestKms::new();
        let digest = Some(MessageType::Digest);
        // Each algorithm has the length of its digest in bytes, or 0 if it accepts no digest.
        for (spec, rows) in [
            (KeySpec::Rsa2048, &[(RsassaPssSha256, 32), (RsassaPssSha384, 48), (RsassaPkcs1V15Sha512, 64)][..]),
            (KeySpec::EccNistP256, &[(EcdsaSha256, 32)]),
            (KeySpec::EccNistP384, &[(EcdsaSha384, 48)]),
            (KeySpec::EccNistP521, &[(EcdsaSha512, 64)]),
            (KeySpec::EccSecgP256K1, &[(EcdsaSha256, 32)]),
            (KeySpec::EccNistEdwards25519, &[(Ed25519Sha512, 0), (Ed25519PhSha512, 64)]),
            (KeySpec::MlDsa44, &[(MlDsaShake256, 0)]),
            (KeySpec::MlDsa65, &[(MlDsaShake256, 0)]),
            (KeySpec::MlDsa87, &[(MlDsaShake256, 0)]),
        ] {
            let key = test.create_key_of(spec, KeyUsageType::SignVerify);
            for (algorithm, digest_bytes) in rows.iter().copied() {
                let raw = Some(request(&key, algorithm, None, b"message"));
                let of_digest = (digest_bytes > 0).then(|| request(&key, algorithm, digest, &vec![7; digest_bytes]));
                // ML-DSA accepts mu instead, the 64-byte message representative of FIPS 204.
                let mu = (algorithm == MlDsaShake256)
                    .then(|| request(&key, algorithm, Some(MessageType::ExternalMu), &[7; 64]));

                for request in [raw, of_digest, mu].into_iter().flatten() {
                    let signed = test.run(run, request.clone()).expect("signed");
                    assert_eq!(
                        (&signed.key_id, signed.signing_algorithm),
                        (&test.describe(&key).arn, Some(algorithm.into()))
                    );

                    let SignRequest { key_id, signing_algorithm, message_type, message, .. } = request;
                    let signature = signed.signature;
                    let verify = VerifyRequest {
                        key_id,
                        signing_algorithm,
                        message_type,
                        message,
                        signature,
                        ..Default::default()
                    };
                    let verified = test.run(verify::run, verify).expect("verified");
                    assert_eq!(verified.signature_valid, Some(true), "{spec:?} {algorithm:?}");
                }
            }
        }
    }

    #[test]
    fn a_digest_is_signed_as_it_is() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        let digest = crypto::sha256(b"message");
        let signed = test.run(run, request(&key, EcdsaSha256, Some(MessageType::Digest), &digest)).expect("signed");

        // The signature is valid for the original message, so the digest was not hashed again.
        let public = test.public_key(&key);
        let scheme = SignatureScheme::Ecdsa(Sha::Sha256);
        let signature = signed.signature.expect("given");
        assert!(crypto::verify(crypto::KeyPairSpec::P256, scheme, &public, Message::Raw(b"message"), &signature));
    }

    #[test]
    fn ed25519ph_hashes_a_digest_again_but_not_a_pre_hash() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistEdwards25519, KeyUsageType::SignVerify);
        let bytes = [7; 64];
        // The message type in the request, and how the verifier must treat the bytes. It hashes `Message::Raw` first.
        for (message_type, signed) in [
            (MessageType::Raw, Message::Raw(&bytes)),
            (MessageType::Digest, Message::Raw(&bytes)),
            (MessageType::PreHash, Message::Digest(&bytes)),
        ] {
            let response = test.run(run, request(&key, Ed25519PhSha512, Some(message_type), &bytes)).expect("signed");
            let spec = crypto::KeyPairSpec::Ed25519;
            let scheme = SignatureScheme::Ed25519Ph;
            let signature = response.signature.expect("given");
            assert!(crypto::verify(spec, scheme, &test.public_key(&key), signed, &signature), "{message_type:?}");
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let [p256, ed25519, ml_dsa] = [KeySpec::EccNistP256, KeySpec::EccNistEdwards25519, KeySpec::MlDsa44]
            .map(|spec| test.create_key_of(spec, KeyUsageType::SignVerify));
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let [raw, digest, mu] = [MessageType::Raw, MessageType::Digest, MessageType::ExternalMu].map(Some);
        check(
            request(&p256, EcdsaSha384, raw, b"m"),
            expect!["InvalidKeyUsageException: Algorithm ECDSA_SHA_384 is incompatible with key spec ECC_NIST_P256."],
        );
        check(
            request(&p256, EcdsaSha256, digest, &[0; 31]),
            expect!["ValidationException: Digest is invalid length for algorithm ECDSA_SHA_256."],
        );
        check(
            request(&ed25519, Ed25519PhSha512, digest, &[0; 32]),
            expect!["ValidationException: Digest is invalid length for algorithm ED25519_PH_SHA_512."],
        );
        check(
            request(&ed25519, Ed25519Sha512, digest, &[0; 64]),
            expect!["ValidationException: Message type DIGEST is incompatible with algorithm ED25519_SHA_512."],
        );
        check(
            request(&ed25519, Ed25519PhSha512, Some(MessageType::PreHash), &[0; 63]),
            expect!["ValidationException: Digest is invalid length for algorithm ED25519_PH_SHA_512."],
        );
        check(
            request(&ed25519, Ed25519Sha512, Some(MessageType::PreHash), &[0; 64]),
            expect!["ValidationException: Message type PRE_HASH is incompatible with algorithm ED25519_SHA_512."],
        );
        check(
            request(&p256, EcdsaSha256, Some(MessageType::PreHash), &[0; 64]),
            expect!["ValidationException: Message type PRE_HASH is incompatible with key spec ECC_NIST_P256."],
        );
        check(
            request(&ml_dsa, MlDsaShake256, digest, &[0; 64]),
            expect!["ValidationException: Message type DIGEST is incompatible with key spec ML_DSA_44."],
        );
        check(
            request(&ml_dsa, MlDsaShake256, mu, &[0; 63]),
            expect!["ValidationException: Digest is invalid length for algorithm ML_DSA_SHAKE_256."],
        );
        check(
            request(&p256, EcdsaSha256, mu, &[0; 64]),
            expect!["ValidationException: Message type EXTERNAL_MU is incompatible with key spec ECC_NIST_P256."],
        );
        check(
            request(&test.create_key(), EcdsaSha256, raw, b"m"),
            expect![
                "InvalidKeyUsageException: arn:aws:kms:us-east-1:111122223333:key/<key id> key usage is ENCRYPT_DECRYPT which is not valid for Sign."
            ],
        );
        check(
            SignRequest { dry_run: Some(true), ..request(&p256, EcdsaSha256, raw, b"m") },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
    }

    #[test]
    fn a_policy_may_name_the_algorithm_and_the_type_of_the_message() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        let asked = test.asked(&["kms:SigningAlgorithm", "kms:MessageType"], || {
            test.run(run, request(&key, EcdsaSha256, None, b"m")).expect("signed");
            test.run(run, request(&key, EcdsaSha256, Some(MessageType::Digest), &[0; 32])).expect("signed");
        });
        expect![[r#"
            kms:Sign arn:aws:kms:us-east-1:111122223333:key/<key id> kms:SigningAlgorithm=ECDSA_SHA_256 kms:MessageType=RAW
            kms:Sign arn:aws:kms:us-east-1:111122223333:key/<key id> kms:SigningAlgorithm=ECDSA_SHA_256 kms:MessageType=DIGEST"#]].assert_eq(&asked.join("\n"));
    }
}
