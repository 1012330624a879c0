//! Decapsulate: recovers a secret that was encapsulated for a key with ML-KEM (FIPS 203).
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_Decapsulate.html>. An altered ciphertext, or that of
//! another key, is not an error: the returned secret is then pseudorandom.

use crate::key_name::KeyName;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{DecapsulateRequest, DecapsulateResponse, EncapsulationAlgorithmSpec};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: DecapsulateRequest,
) -> Result<DecapsulateResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let algorithm = request.encapsulation_algorithm.and_then(EncapsulationAlgorithmSpec::name_of).unwrap_or_default();
    let conditions = |key: &str| if key == "kms:EncapsulationAlgorithm" { one(algorithm) } else { None };
    grant::check_tokens(&request.grant_tokens)?;

    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:Decapsulate", &name, Conditions::of(&conditions))?;
    key.key().kind().check_algorithm(algorithm)?;

    let (sealed, identity) = kms.newest_material(&*view, &call, &key);
    let ciphertext = request.shared_secret_ciphertext_blob.as_deref().unwrap_or_default();
    let secret = kms.host.vault.decapsulate(&sealed, &identity, key.key_pair(), ciphertext)?;
    // This comes last, so that a dry run also reports a ciphertext of the wrong length.
    check_dry_run(request.dry_run)?;

    Ok(DecapsulateResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        shared_secret: Some(secret.expose_secret().to_vec().into()),
        encapsulation_algorithm: request.encapsulation_algorithm,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::encapsulate;
    use crate::tests::TestKms;
    use expect_test::expect;
    use proto::kms::v1::{EncapsulateRequest, KeySpec, KeyUsageType};

    #[test]
    fn the_secret_is_recovered_by_its_key_alone() {
        let test = TestKms::new();
        // The ciphertext lengths of FIPS 203, in bytes. The secret always has 32.
        for (spec, length) in [(KeySpec::MlKem512, 768), (KeySpec::MlKem768, 1088), (KeySpec::MlKem1024, 1568)] {
            let key = test.create_key_of(spec, KeyUsageType::EncapsulateDecapsulate);
            let other = test.create_key_of(spec, KeyUsageType::EncapsulateDecapsulate);
            let encapsulation_algorithm = Some(EncapsulationAlgorithmSpec::MlKem.into());
            let request =
                EncapsulateRequest { key_id: Some(key.clone()), encapsulation_algorithm, ..Default::default() };
            let created = test.run(encapsulate::run, request).expect("encapsulated");
            let ciphertext = created.shared_secret_ciphertext_blob.expect("given");
            assert_eq!((ciphertext.len(), created.key_id), (length, test.describe(&key).arn));

            let right = DecapsulateRequest {
                key_id: Some(key),
                encapsulation_algorithm,
                shared_secret_ciphertext_blob: Some(ciphertext),
                ..DecapsulateRequest::default()
            };
            let recovered = test.run(run, right.clone()).expect("recovered").shared_secret;
            assert_eq!((recovered.as_ref().map(|secret| secret.len()), &recovered), (Some(32), &created.shared_secret));

            // Implicit rejection: another key returns a different secret, not an error.
            let other = DecapsulateRequest { key_id: Some(other), ..right.clone() };
            assert_ne!(test.run(run, other).expect("something").shared_secret, recovered);

            let short = DecapsulateRequest { shared_secret_ciphertext_blob: Some(vec![0; 9].into()), ..right.clone() };
            assert_eq!(test.response(run, short), "InvalidCiphertextException: ");
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."]
                .assert_eq(&test.response(run, DecapsulateRequest { dry_run: Some(true), ..right }));
        }
    }
}
