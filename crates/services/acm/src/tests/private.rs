//! Certificates from a private CA.

use super::{ACCOUNT, TestAcm};
use crate::tables;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::executor::block_on;
use proto::acm::v1::RevocationReason;
use serde_json::{Value, json};

fn pca(test: &TestAcm, operation: &str, body: Value) -> Result<Value, &'static str> {
    testkit::one(operation, &test.service().pca, test.call(ACCOUNT), body).map_err(|fault| fault.code)
}

fn as_blob(text: &Value) -> String {
    BASE64_STANDARD.encode(text.as_str().expect("text"))
}

/// Returns the ARN of an active root CA that lets ACM renew.
fn root_authority(test: &TestAcm) -> Value {
    let call = |operation: &str, body: Value| pca(test, operation, body).expect(operation);

    let configuration = json!({
        "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "Root"},
    });
    let body = json!({"CertificateAuthorityType": "ROOT", "CertificateAuthorityConfiguration": configuration});
    let arn = call("CreateCertificateAuthority", body)["CertificateAuthorityArn"].take();

    let request = call("GetCertificateAuthorityCsr", json!({"CertificateAuthorityArn": arn}));
    let body = json!({
        "CertificateAuthorityArn": arn, "Csr": as_blob(&request["Csr"]), "SigningAlgorithm": "SHA256WITHECDSA",
        "TemplateArn": "arn:aws:acm-pca:::template/RootCACertificate/V1", "Validity": {"Type": "YEARS", "Value": 10},
    });
    let issued = call("IssueCertificate", body);
    let own =
        call("GetCertificate", json!({"CertificateAuthorityArn": arn, "CertificateArn": issued["CertificateArn"]}));
    let body = json!({"CertificateAuthorityArn": arn, "Certificate": as_blob(&own["Certificate"])});
    call("ImportCertificateAuthorityCertificate", body);

    let actions = ["IssueCertificate", "GetCertificate", "ListPermissions"];
    call(
        "CreatePermission",
        json!({"CertificateAuthorityArn": arn, "Principal": "acm.amazonaws.com", "Actions": actions}),
    );
    arn
}

#[test]
fn a_revocation_that_is_retried_after_a_renewal_revokes_the_new_certificate_at_its_authority() {
    let test = TestAcm::new();
    let authority = root_authority(&test);
    let body =
        json!({"DomainName": "example.com", "KeyAlgorithm": "EC_prime256v1", "CertificateAuthorityArn": authority});
    let requested = test.acm(ACCOUNT, "RequestCertificate", body).expect("requested");
    let arn = requested["CertificateArn"].as_str().expect("an ARN");
    test.pass_millis(1_000);
    let body = json!({"CertificateArn": arn, "Passphrase": "aHVudGVyMg=="});
    test.acm(ACCOUNT, "ExportCertificate", body).expect("exported");
    let first_serial = test.describe(arn).serial;

    // The first attempt ends after its call to the authority.
    let call = test.call(ACCOUNT);
    let id = arn.rsplit('/').next().expect("an id");
    let record = tables::certificate(&test.tables(), &call.caller.account, id).expect("a record");
    block_on(test.service().revoke_at_authority(&call, &record, RevocationReason::KeyCompromise)).expect("revoked");

    test.acm(ACCOUNT, "RenewCertificate", json!({"CertificateArn": arn})).expect("it begins");
    test.pass_millis(1_000);
    let second_serial = test.describe(arn).serial;
    assert_ne!(first_serial, second_serial);

    let body = json!({"CertificateArn": arn, "RevocationReason": "KEY_COMPROMISE"});
    testkit::one("RevokeCertificate", &test.service(), call, body).expect("revoked");

    let body = json!({
        "CertificateAuthorityArn": authority, "CertificateSerial": second_serial, "RevocationReason": "KEY_COMPROMISE",
    });
    assert_eq!(pca(&test, "RevokeCertificate", body), Err("RequestAlreadyProcessedException"));
}
