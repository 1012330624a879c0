//! VerifyMac: checks an HMAC. As in AWS, an invalid one is an error, never `MacValid: false`.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_VerifyMac.html>

use crate::key_name::KeyName;
use crate::symmetric::check_dry_run;
use crate::{Kms, KmsError, grant};
use operation::{Call, Conditions, one};
use proto::Enumeration;
use proto::kms::v1::{MacAlgorithmSpec, VerifyMacRequest, VerifyMacResponse};
use std::sync::Arc;

pub(crate) async fn run(kms: Arc<Kms>, call: Call, request: VerifyMacRequest) -> Result<VerifyMacResponse, KmsError> {
    let name = KeyName::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let algorithm = request.mac_algorithm.and_then(MacAlgorithmSpec::name_of).unwrap_or_default();
    let conditions = |key: &str| if key == "kms:MacAlgorithm" { one(algorithm) } else { None };

    grant::check_tokens(&request.grant_tokens)?;
    let view = kms.host.read().await?;
    let key = kms.usable_key(&*view, &call, "kms:VerifyMac", &name, Conditions::of(&conditions))?;
    key.key().kind().check_algorithm(algorithm)?;

    let (sealed, identity) = kms.newest_material(&*view, &call, &key);
    let message = request.message.as_deref().unwrap_or_default();
    let mac = request.mac.as_deref().unwrap_or_default();
    if !kms.host.vault.verify_mac(&sealed, &identity, key.mac_hash(), message, mac)? {
        return Err(KmsError::InvalidMac);
    }

    // This comes last, so that a dry run also reports an invalid MAC.
    check_dry_run(request.dry_run)?;
    Ok(VerifyMacResponse {
        key_id: Some(kms.note_use(&*view, &call, &key)),
        mac_valid: Some(true),
        mac_algorithm: request.mac_algorithm,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::generate_mac;
    use crate::tests::TestKms;
    use expect_test::expect;
    use proto::kms::v1::{GenerateMacRequest, KeySpec};

    #[test]
    fn a_mac_is_of_one_key_and_one_message() {
        let test = TestKms::new();
        let key = test.create_mac_key(KeySpec::Hmac256);
        let other = test.create_mac_key(KeySpec::Hmac256);
        let generate = GenerateMacRequest {
            key_id: Some(key.clone()),
            mac_algorithm: Some(MacAlgorithmSpec::HmacSha256.into()),
            message: Some(b"message".to_vec().into()),
            ..GenerateMacRequest::default()
        };
        let mac = test.run(generate_mac::run, generate.clone()).expect("created").mac;

        let GenerateMacRequest { key_id, mac_algorithm, message, .. } = generate;
        let right = VerifyMacRequest { key_id, mac_algorithm, message, mac, ..VerifyMacRequest::default() };
        let verified = test.run(run, right.clone()).expect("verified");
        assert_eq!((verified.mac_valid, verified.key_id), (Some(true), test.describe(&key).arn));

        for wrong in [
            VerifyMacRequest { key_id: Some(other), ..right.clone() },
            VerifyMacRequest { message: Some(b"massage".to_vec().into()), ..right.clone() },
            VerifyMacRequest { mac: Some(b"x".to_vec().into()), ..right.clone() },
        ] {
            assert_eq!(test.response(run, wrong), "KMSInvalidMacException: ");
        }

        let other_algorithm = Some(MacAlgorithmSpec::HmacSha384.into());
        expect!["InvalidKeyUsageException: Algorithm HMAC_SHA_384 is incompatible with key spec HMAC_256."]
            .assert_eq(&test.response(run, VerifyMacRequest { mac_algorithm: other_algorithm, ..right.clone() }));
        expect!["DryRunOperationException: The request would have succeeded, but the DryRun option is set."]
            .assert_eq(&test.response(run, VerifyMacRequest { dry_run: Some(true), ..right }));
    }
}
