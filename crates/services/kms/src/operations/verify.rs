//! Verify: checks a signature with the stored public key. As in AWS, an invalid signature is an error, never
//! `SignatureValid: false`.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Verify.html>

use crate::key_name::KeyName;
use crate::signing::Signing;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant, material};
use operation::{Call, Conditions};
use proto::kms::v1::{VerifyRequest, VerifyResponse};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: VerifyRequest) -> Result<VerifyResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let signing = Signing::parse(request.signing_algorithm, request.message_type, request.message.as_deref());
    grant::check_tokens(&request.grant_tokens)?;

    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:Verify", &name, Conditions::of(&|key| signing.condition(key)))?;
    // Rejects an algorithm or a message type that does not fit the key.
    let (spec, scheme, message) = signing.inputs_for(&key)?;

    let public_key = material::public_key(&*view, key.key());
    if !crypto::verify(spec, scheme, &public_key, message, request.signature.as_deref().unwrap_or_default()) {
        return Err(KmsError::InvalidSignature);
    }

    // This comes last, so that a dry run also reports an invalid signature.
    check_dry_run(request.dry_run)?;
    Ok(VerifyResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        signature_valid: Some(true),
        signing_algorithm: request.signing_algorithm,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::sign;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::{KeySpec, KeyUsageType, MessageType, SignRequest, SigningAlgorithmSpec};

    /// Signs the message, and returns the request that verifies the signature.
    fn signed(test: &TestKms, key: &str, message: &[u8]) -> VerifyRequest {
        let request = SignRequest {
            key_id: Some(key.to_owned()),
            signing_algorithm: Some(SigningAlgorithmSpec::EcdsaSha256.into()),
            message: Some(message.to_vec().into()),
            ..SignRequest::default()
        };
        let signature = test.run(sign::run, request.clone()).expect("signed").signature;
        let SignRequest { key_id, signing_algorithm, message, .. } = request;
        VerifyRequest { key_id, signing_algorithm, message, signature, ..VerifyRequest::default() }
    }

    #[test]
    fn a_signature_is_of_one_key_and_one_message() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        let other = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        let right = signed(&test, &key, b"message");
        assert_eq!(test.run(run, right.clone()).expect("verified").key_id, test.describe(&key).arn);

        let digest = VerifyRequest {
            message: Some(crypto::sha256(b"message").to_vec().into()),
            message_type: Some(MessageType::Digest.into()),
            ..right.clone()
        };
        assert!(test.run(run, digest).is_ok(), "a message and its digest have one signature");

        for wrong in [
            VerifyRequest { key_id: Some(other), ..right.clone() },
            VerifyRequest { message: Some(b"massage".to_vec().into()), ..right.clone() },
            VerifyRequest { signature: Some(b"x".to_vec().into()), ..right },
        ] {
            assert_eq!(test.response(run, wrong), "KMSInvalidSignatureException: ");
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let key = test.create_key_of(KeySpec::EccNistP256, KeyUsageType::SignVerify);
        let right = signed(&test, &key, b"message");
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        check(
            VerifyRequest { message_type: Some(MessageType::Digest.into()), ..right.clone() },
            expect!["ValidationException: Digest is invalid length for algorithm ECDSA_SHA_256."],
        );
        check(
            VerifyRequest { signing_algorithm: Some(SigningAlgorithmSpec::EcdsaSha512.into()), ..right.clone() },
            expect!["InvalidKeyUsageException: Algorithm ECDSA_SHA_512 is incompatible with key spec ECC_NIST_P256."],
        );
        check(
            VerifyRequest { dry_run: Some(true), ..right },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
    }
}
