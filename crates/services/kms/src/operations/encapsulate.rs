//! Encapsulate: generates a secret and encapsulates it for a key with ML-KEM (FIPS 203). This needs only the public key.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Encapsulate.html>

use crate::key_name::KeyName;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant, material};
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{EncapsulateRequest, EncapsulateResponse, EncapsulationAlgorithmSpec};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: EncapsulateRequest,
) -> Result<EncapsulateResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let algorithm = request.encapsulation_algorithm.and_then(EncapsulationAlgorithmSpec::name_of).unwrap_or_default();
    let conditions = |key: &str| if key == "kms:EncapsulationAlgorithm" { one(algorithm) } else { None };
    grant::check_tokens(&request.grant_tokens)?;

    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:Encapsulate", &name, Conditions::of(&conditions))?;
    key.key().kind().check_algorithm(algorithm)?;
    check_dry_run(request.dry_run)?;

    let (ciphertext, secret) = crypto::encapsulate(key.key_pair(), &material::public_key(&*view, key.key()))?;
    Ok(EncapsulateResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        shared_secret: Some(secret.expose_secret().to_vec().into()),
        shared_secret_ciphertext_blob: Some(ciphertext.into()),
        encapsulation_algorithm: request.encapsulation_algorithm,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::decapsulate;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::{DecapsulateRequest, KeySpec, KeyUsageType};

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let request = |key_id: String| EncapsulateRequest {
            key_id: Some(key_id),
            encapsulation_algorithm: Some(EncapsulationAlgorithmSpec::MlKem.into()),
            ..EncapsulateRequest::default()
        };
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let key = test.create_key_of(KeySpec::MlKem512, KeyUsageType::EncapsulateDecapsulate);
        check(
            EncapsulateRequest { dry_run: Some(true), ..request(key) },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
        check(
            request(test.create_key()),
            expect![
                "InvalidKeyUsageException: arn:aws:kms:us-east-1:111122223333:key/<key id> key usage is ENCRYPT_DECRYPT which is not valid for Encapsulate."
            ],
        );
    }

    #[test]
    fn a_policy_may_name_the_algorithm() {
        let test = TestKms::new();
        let key_id = Some(test.create_key_of(KeySpec::MlKem512, KeyUsageType::EncapsulateDecapsulate));
        let encapsulation_algorithm = Some(EncapsulationAlgorithmSpec::MlKem.into());
        let asked = test.asked(&["kms:EncapsulationAlgorithm"], || {
            let request = EncapsulateRequest { key_id: key_id.clone(), encapsulation_algorithm, ..Default::default() };
            let shared_secret_ciphertext_blob =
                test.run(run, request).expect("encapsulated").shared_secret_ciphertext_blob;
            let request = DecapsulateRequest {
                key_id,
                encapsulation_algorithm,
                shared_secret_ciphertext_blob,
                ..Default::default()
            };
            test.run(decapsulate::run, request).expect("recovered");
        });

        expect![[r#"
            kms:Encapsulate arn:aws:kms:us-east-1:111122223333:key/<key id> kms:EncapsulationAlgorithm=ML_KEM
            kms:Decapsulate arn:aws:kms:us-east-1:111122223333:key/<key id> kms:EncapsulationAlgorithm=ML_KEM"#]]
        .assert_eq(&asked.join("\n"));
    }
}
