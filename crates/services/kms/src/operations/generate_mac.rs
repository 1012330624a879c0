//! GenerateMac: the HMAC of a message of up to 4096 bytes.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_GenerateMac.html>

use crate::key_name::KeyName;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{GenerateMacRequest, GenerateMacResponse, MacAlgorithmSpec};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: GenerateMacRequest,
) -> Result<GenerateMacResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let algorithm = request.mac_algorithm.and_then(MacAlgorithmSpec::name_of).unwrap_or_default();
    let conditions = |key: &str| if key == "kms:MacAlgorithm" { one(algorithm) } else { None };

    grant::check_tokens(&request.grant_tokens)?;
    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:GenerateMac", &name, Conditions::of(&conditions))?;
    key.key().kind().check_algorithm(algorithm)?;
    check_dry_run(request.dry_run)?;

    let (sealed, identity) = kms.newest_material(&*view, &call, &key);
    let mac = kms.host.vault.mac(&sealed, &identity, key.mac_hash(), request.message.as_deref().unwrap_or_default())?;
    Ok(GenerateMacResponse {
        mac: Some(mac.into()),
        mac_algorithm: request.mac_algorithm,
        key_id: Some(kms.note_use(&*view, &call, &key)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::{Expect, expect};
    use proto::kms::v1::KeySpec;

    fn request(key_id: &str, algorithm: MacAlgorithmSpec, message: &[u8]) -> GenerateMacRequest {
        GenerateMacRequest {
            key_id: Some(key_id.to_owned()),
            mac_algorithm: Some(algorithm.into()),
            message: Some(message.to_vec().into()),
            ..GenerateMacRequest::default()
        }
    }

    #[test]
    fn a_mac_is_as_long_as_its_hash_and_depends_on_key_and_message() {
        let test = TestKms::new();
        for (spec, algorithm, length) in [
            (KeySpec::Hmac224, MacAlgorithmSpec::HmacSha224, 28),
            (KeySpec::Hmac256, MacAlgorithmSpec::HmacSha256, 32),
            (KeySpec::Hmac384, MacAlgorithmSpec::HmacSha384, 48),
            (KeySpec::Hmac512, MacAlgorithmSpec::HmacSha512, 64),
        ] {
            let key = test.create_mac_key(spec);
            let other = test.create_mac_key(spec);
            let response = test.run(run, request(&key, algorithm, b"message")).expect("created");
            assert_eq!(response.mac.as_ref().map(|mac| mac.len()), Some(length));
            assert_eq!((response.mac_algorithm, &response.key_id), (Some(algorithm.into()), &test.describe(&key).arn));

            let mac = |key: &str, message: &[u8]| test.run(run, request(key, algorithm, message)).expect("created").mac;
            assert_eq!(mac(&key, b"message"), response.mac);
            assert_ne!(mac(&key, b"massage"), response.mac);
            assert_ne!(mac(&other, b"message"), response.mac);
        }
    }

    #[test]
    fn errors_match_aws() {
        let test = TestKms::new();
        let check = |request, expected: Expect| expected.assert_eq(&test.response(run, request));
        let key = test.create_mac_key(KeySpec::Hmac256);
        check(
            request(&key, MacAlgorithmSpec::HmacSha512, b"m"),
            expect!["InvalidKeyUsageException: Algorithm HMAC_SHA_512 is incompatible with key spec HMAC_256."],
        );
        check(
            request(&test.create_key(), MacAlgorithmSpec::HmacSha256, b"m"),
            expect![
                "InvalidKeyUsageException: arn:aws:kms:us-east-1:111122223333:key/<key id> key usage is ENCRYPT_DECRYPT which is not valid for GenerateMac."
            ],
        );

        // A dry run reports the errors of the real call first.
        let dry_run = Some(true);
        check(
            GenerateMacRequest { dry_run, ..request(&key, MacAlgorithmSpec::HmacSha256, b"m") },
            expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."],
        );
        check(
            GenerateMacRequest { dry_run, ..request(&key, MacAlgorithmSpec::HmacSha512, b"m") },
            expect!["InvalidKeyUsageException: Algorithm HMAC_SHA_512 is incompatible with key spec HMAC_256."],
        );
    }

    #[test]
    fn a_policy_may_name_the_algorithm() {
        let test = TestKms::new();
        let key = test.create_mac_key(KeySpec::Hmac256);
        let asked = test.asked(&["kms:MacAlgorithm"], || {
            test.run(run, request(&key, MacAlgorithmSpec::HmacSha256, b"m")).expect("created");
        });
        expect!["kms:GenerateMac arn:aws:kms:us-east-1:111122223333:key/<key id> kms:MacAlgorithm=HMAC_SHA_256"]
            .assert_eq(&asked.join("\n"));
    }
}
