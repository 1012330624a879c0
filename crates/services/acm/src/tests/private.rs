//! Certificates from a private CA.

use super::{ACCOUNT, TestAcm};
use crate::AcmError;
use crate::tables::state::RevokeCertificateCommand;
use crate::tables::{self, CertificateRecord};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use futures::executor::block_on;
use operation::{Call, Conditions};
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

/// A revocation whose first attempt has reached the authority, after which the certificate was renewed.
struct OvertakenRevocation {
    test: TestAcm,
    authority: Value,
    arn: String,
    call: Call,
    /// The certificate as the first attempt read it.
    previous: CertificateRecord,
}

impl OvertakenRevocation {
    fn new() -> Self {
        let test = TestAcm::new();
        let authority = root_authority(&test);
        let body =
            json!({"DomainName": "example.com", "KeyAlgorithm": "EC_prime256v1", "CertificateAuthorityArn": authority});
        let requested = test.acm(ACCOUNT, "RequestCertificate", body).expect("requested");
        let arn = requested["CertificateArn"].as_str().expect("an ARN").to_owned();
        test.pass_millis(1_000);
        let body = json!({"CertificateArn": arn, "Passphrase": "aHVudGVyMg=="});
        test.acm(ACCOUNT, "ExportCertificate", body).expect("exported");
        let first_serial = test.describe(&arn).serial;

        let call = test.call(ACCOUNT);
        let id = arn.rsplit('/').next().expect("an id");
        let previous = tables::certificate(&test.tables(), &call.caller.account, id).expect("a record");
        block_on(test.service().revoke_at_authority(&call, &previous, RevocationReason::KeyCompromise))
            .expect("revoked");

        test.acm(ACCOUNT, "RenewCertificate", json!({"CertificateArn": arn})).expect("it begins");
        test.pass_millis(1_000);
        assert_ne!(test.describe(&arn).serial, first_serial);
        Self { test, authority, arn, call, previous }
    }

    /// Commits the command of the first attempt, which has no effect after the renewal.
    fn commit_first_attempt(&self) {
        let acm = self.test.service();
        let found =
            acm.permitted(&self.test.tables(), &self.call, "acm:RevokeCertificate", Some(&self.arn), Conditions::NONE);
        let command = RevokeCertificateCommand {
            account: ACCOUNT.to_owned(),
            id: self.previous.id.clone(),
            reason: RevocationReason::KeyCompromise.into(),
            issued_at: self.previous.issued_at,
        };
        block_on(acm.host.propose::<_, AcmError>(&self.call, found.expect("allowed").permit, command))
            .expect("committed");
    }

    fn retry(&self) -> Result<(), &'static str> {
        let body = json!({"CertificateArn": self.arn, "RevocationReason": "KEY_COMPROMISE"});
        let response = testkit::one("RevokeCertificate", &self.test.service(), self.call.clone(), body);
        response.map(drop).map_err(|fault| fault.code)
    }

    /// Revokes the new certificate at the authority, which fails if it is revoked already.
    fn revoke_renewed_at_authority(&self) -> Result<(), &'static str> {
        let body = json!({
            "CertificateAuthorityArn": self.authority,
            "CertificateSerial": self.test.describe(&self.arn).serial,
            "RevocationReason": "KEY_COMPROMISE",
        });
        pca(&self.test, "RevokeCertificate", body).map(drop)
    }
}

#[test]
fn a_revocation_that_is_retried_after_a_renewal_revokes_the_new_certificate_at_its_authority() {
    let revocation = OvertakenRevocation::new();

    assert_eq!(revocation.retry(), Ok(()));
    assert_eq!(revocation.revoke_renewed_at_authority(), Err("RequestAlreadyProcessedException"));
}

#[test]
fn a_retry_that_reports_the_renewal_leaves_the_new_certificate_valid() {
    let revocation = OvertakenRevocation::new();
    revocation.commit_first_attempt();

    assert_eq!(revocation.retry(), Err("ConflictException"));
    assert_eq!(revocation.revoke_renewed_at_authority(), Ok(()));
}
