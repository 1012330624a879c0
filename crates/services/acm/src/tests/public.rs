//! Public certificates whose domains are validated, from an issuer outside of the cluster.

use crate::RenewalInformation;
use crate::tests::{ACCOUNT, Issuer as Authority, TestAcm};
use crate::{AcmeIssuer, Issuer, Mailer, Order, PublicCertificates};
use acme::{Network, OrderError};
use async_trait::async_trait;
use crypto::Secret;
use futures::executor::block_on;
use proto::acm::v1::{FailureReason, RevocationReason};
use rcgen::{CertificateSigningRequestParams, date_time_ymd};
use serde_json::{Value, json};
use state_machine::event_log;
use std::collections::BTreeMap;
use std::sync::{Arc, Barrier, Mutex};

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;

/// Fakes of the servers outside of the cluster: DNS, mail and an ACME server.
#[derive(Default)]
struct FakeServers {
    /// CNAME records, from name to target.
    aliases: Mutex<BTreeMap<String, String>>,
    /// The recipients and bodies of e-mails.
    emails: Mutex<Vec<(Vec<String>, String)>>,
    /// If set, every order fails with this reason. `Unspecified` stands for an issuer that does not respond.
    order_failure: Mutex<Option<FailureReason>>,
    orders: Mutex<Vec<Order>>,
    registrations: Mutex<u32>,
    revocations: Mutex<u32>,
    /// If set, the next revocation waits here twice: to say that it has begun, and to go on.
    revocation_pause: Mutex<Option<Arc<Barrier>>>,
    blocked_reason: Mutex<Option<&'static str>>,
    /// The server's response, if it has renewal information.
    advice: Mutex<Option<Result<Option<RenewalInformation>, String>>>,
}

#[async_trait]
impl Network for FakeServers {
    async fn file(&self, _: &str, _: &str) -> Result<Vec<u8>, OrderError> {
        Ok(vec![])
    }

    async fn texts(&self, _: &str) -> Result<Vec<String>, OrderError> {
        Ok(vec![])
    }

    async fn alias(&self, name: &str) -> Result<Option<String>, OrderError> {
        Ok(self.aliases.lock().expect("a lock").get(name).cloned())
    }

    async fn certificate(&self, _: &str) -> Result<Vec<u8>, OrderError> {
        Ok(vec![])
    }
}

#[async_trait]
impl Mailer for FakeServers {
    async fn send(&self, to: &[String], _: &str, text: &str) -> Result<(), String> {
        self.emails.lock().expect("a lock").push((to.to_vec(), text.to_owned()));
        Ok(())
    }
}

#[async_trait]
impl AcmeIssuer for FakeServers {
    fn directory(&self) -> &str {
        "https://acme.example/directory"
    }

    fn zone(&self) -> &str {
        "acme.example.net"
    }

    fn blocked_reason(&self) -> Option<&'static str> {
        *self.blocked_reason.lock().expect("a lock")
    }

    async fn register(&self) -> Result<Secret, String> {
        *self.registrations.lock().expect("a lock") += 1;
        Ok(Secret::new(b"a private key of an account".to_vec()))
    }

    async fn issue(&self, account: &Secret, order: &Order) -> Result<String, FailureReason> {
        assert_eq!(account.expose_secret(), b"a private key of an account");
        self.orders.lock().expect("a lock").push(order.clone());
        if let Some(reason) = *self.order_failure.lock().expect("a lock") {
            return Err(reason);
        }
        let root = Authority::root();
        let mut request = CertificateSigningRequestParams::from_der(&order.request.clone().into()).expect("a request");
        request.params.not_before = date_time_ymd(2023, 11, 14);
        request.params.not_after = date_time_ymd(2024, 6, 1);
        let leaf = request.signed_by(&rcgen::Issuer::from_params(&root.params, &root.key)).expect("signed");
        Ok(leaf.pem() + &root.pem)
    }

    async fn renewal_information(&self, _: &[u8]) -> Result<Option<RenewalInformation>, String> {
        self.advice.lock().expect("a lock").clone().unwrap_or(Ok(None))
    }

    async fn revoke(&self, _: &Secret, _: &[u8], _: RevocationReason) -> Result<(), String> {
        *self.revocations.lock().expect("a lock") += 1;
        if let Some(pause) = self.revocation_pause.lock().expect("a lock").take() {
            pause.wait();
            pause.wait();
        }
        Ok(())
    }
}

/// The issuer is the fake ACME server. There is no mail server.
fn with_acme_issuer() -> (TestAcm, Arc<FakeServers>) {
    let servers = Arc::new(FakeServers::default());
    start(Issuer::Acme(servers.clone()), None, servers)
}

/// There is a mail server, and the issuer is a private CA that does not exist.
fn with_mail_server() -> (TestAcm, Arc<FakeServers>) {
    let servers = Arc::new(FakeServers::default());
    let mailer: Arc<dyn Mailer> = servers.clone();
    let authority = "arn:aws:acm-pca:us-east-1:111122223333:certificate-authority/11111111-2222-3333-4444-555555555555";
    start(Issuer::Authority(authority.parse().expect("an ARN")), Some(mailer), servers)
}

fn start(issuer: Issuer, mailer: Option<Arc<dyn Mailer>>, servers: Arc<FakeServers>) -> (TestAcm, Arc<FakeServers>) {
    let approval_url = "https://lockstep.example/certificate-approval/us-east-1/".to_owned();
    let public = PublicCertificates { issuer, mailer, approval_url };
    (TestAcm::with_public(public, servers.clone()), servers)
}

fn request(test: &TestAcm, method: &str) -> String {
    let body = json!({
        "DomainName": "example.com", "SubjectAlternativeNames": ["*.example.com"], "ValidationMethod": method,
        "KeyAlgorithm": "EC_prime256v1", "Options": {"Export": "ENABLED"},
    });
    let response = test.acm(ACCOUNT, "RequestCertificate", body).expect("requested");
    response["CertificateArn"].as_str().expect("an ARN").to_owned()
}

fn described(test: &TestAcm, arn: &str) -> Value {
    let mut response = test.acm(ACCOUNT, "DescribeCertificate", json!({"CertificateArn": arn})).expect("described");
    response["Certificate"].take()
}

// Exports the certificate, which makes it eligible for renewal.
fn export(test: &TestAcm, arn: &str) {
    let body = json!({"CertificateArn": arn, "Passphrase": "aHVudGVyMg=="});
    test.acm(ACCOUNT, "ExportCertificate", body).expect("exported");
}

/// Returns the ARN of a certificate that can be revoked and renewed.
fn issue_and_export(test: &TestAcm, servers: &FakeServers) -> String {
    let arn = request(test, "DNS");
    test.pass_millis(1_000);
    servers.add_record(&described(test, &arn));
    test.pass_millis(10_000);
    export(test, &arn);
    arn
}

impl FakeServers {
    /// Adds the DNS record that a certificate asks for.
    fn add_record(&self, detail: &Value) {
        let record = &detail["DomainValidationOptions"][0]["ResourceRecord"];
        let text = |member: &str| record[member].as_str().expect("text").trim_end_matches('.').to_owned();
        self.aliases.lock().expect("a lock").insert(text("Name"), text("Value"));
    }

    // The token in the approval link of the last e-mail.
    fn last_token(&self) -> String {
        let emails = self.emails.lock().expect("a lock");
        let (_, text) = emails.last().expect("an e-mail");
        let link = text.lines().find(|line| line.starts_with("https://")).expect("a link");
        link.rsplit('/').next().expect("a token").to_owned()
    }
}

#[test]
fn a_revocation_fails_while_the_issuer_is_blocked() {
    let (test, servers) = with_acme_issuer();
    let arn = issue_and_export(&test, &servers);

    *servers.blocked_reason.lock().expect("a lock") = Some("run connect-copy");
    let body = json!({"CertificateArn": arn, "RevocationReason": "KEY_COMPROMISE"});
    let error = test.acm(ACCOUNT, "RevokeCertificate", body.clone()).expect_err("blocked");
    assert_eq!(error, "ConflictException: The certificate was not revoked: run connect-copy");
    assert_eq!(described(&test, &arn)["Status"], "ISSUED");

    *servers.blocked_reason.lock().expect("a lock") = None;
    test.acm(ACCOUNT, "RevokeCertificate", body).expect("revoked");
    assert_eq!(described(&test, &arn)["Status"], "REVOKED");
}

#[test]
fn a_revocation_that_a_renewal_overtakes_fails_and_can_be_repeated() {
    let (test, servers) = with_acme_issuer();
    let arn = issue_and_export(&test, &servers);
    test.pass_millis(1_000);
    test.acm(ACCOUNT, "RenewCertificate", json!({"CertificateArn": arn})).expect("it begins");

    let pause = Arc::new(Barrier::new(2));
    *servers.revocation_pause.lock().expect("a lock") = Some(pause.clone());
    let body = json!({"CertificateArn": arn, "RevocationReason": "KEY_COMPROMISE"});
    let revoke = || test.acm(ACCOUNT, "RevokeCertificate", body.clone());
    let overtaken = std::thread::scope(|threads| {
        let revocation = threads.spawn(revoke);
        pause.wait();
        test.pass_millis(0);
        pause.wait();
        revocation.join().expect("no panic")
    });

    assert_eq!(described(&test, &arn)["Status"], "ISSUED");
    let error = overtaken.expect_err("the renewed certificate is valid");
    assert!(error.starts_with("ConflictException: The certificate was renewed meanwhile"), "{error}");

    export(&test, &arn);
    revoke().expect("revoked");
    assert_eq!(described(&test, &arn)["Status"], "REVOKED");
}

#[test]
fn a_lagging_node_calls_the_issuer_only_if_the_current_state_allows_it() {
    let (test, servers) = with_acme_issuer();
    let arn = issue_and_export(&test, &servers);

    test.freeze_local();
    let body = json!({"CertificateArn": arn, "RevocationReason": "KEY_COMPROMISE"});
    test.acm(ACCOUNT, "RevokeCertificate", body.clone()).expect("revoked");
    test.acm(ACCOUNT, "RevokeCertificate", body).expect_err("no longer issued");

    assert_eq!(*servers.revocations.lock().expect("a lock"), 1);
}

#[test]
fn a_certificate_waits_for_its_dns_record_and_so_does_its_renewal() {
    let (test, servers) = with_acme_issuer();
    let arn = request(&test, "DNS");
    test.pass_millis(1_000);
    let detail = described(&test, &arn);
    assert_eq!(detail["Status"], "PENDING_VALIDATION");
    let options = &detail["DomainValidationOptions"];
    assert_eq!(options[0]["ResourceRecord"], options[1]["ResourceRecord"]);
    assert_eq!(options[0]["ResourceRecord"]["Name"], "_acme-challenge.example.com.");
    assert_eq!(options[1]["ValidationDomain"], "*.example.com");
    assert_eq!(detail["Issuer"], "acme.example");

    // Once the CNAME record exists, the certificate is issued.
    servers.add_record(&detail);
    test.pass_millis(10_000);
    let issued = described(&test, &arn);
    assert_eq!(
        (&issued["Status"], &issued["DomainValidationOptions"][1]["ValidationStatus"]),
        (&json!("ISSUED"), &json!("SUCCESS"))
    );
    let order = servers.orders.lock().expect("a lock").pop().expect("an order");
    assert_eq!(order.names[0].1, order.names[1].1, "a domain and its wildcard answer at one place");
    assert!(!test.written_anywhere("a private key of an account"), "the account is sealed");

    // It ends on 1 June 2024, 200 days after the tests begin.
    // So its renewal begins around day 140, and has to wait because the record is gone.
    export(&test, &arn);
    servers.aliases.lock().expect("a lock").clear();
    test.pass_millis(139 * DAY);
    assert_eq!(described(&test, &arn)["RenewalSummary"], Value::Null);
    test.pass_millis(2 * DAY);
    let renewal = described(&test, &arn)["RenewalSummary"].take();
    assert_eq!(renewal["RenewalStatus"], "PENDING_VALIDATION");
    assert_eq!(renewal["DomainValidationOptions"][0]["ValidationStatus"], "PENDING_VALIDATION");
    assert_eq!(described(&test, &arn)["DomainValidationOptions"][0]["ValidationStatus"], "SUCCESS");
    let events = event_log::read(&test.tables(), 0, 1_000);
    let asked = events.iter().filter(|(_, event)| event.detail_type == "ACM Certificate Renewal Action Required");
    assert_eq!(asked.count(), 1);

    // With the record back, the renewal succeeds, and uses the same ACME account.
    servers.add_record(&detail);
    test.pass_millis(HOUR);
    assert_eq!(described(&test, &arn)["RenewalSummary"]["RenewalStatus"], "SUCCESS");
    assert_eq!(*servers.registrations.lock().expect("a lock"), 1);

    // A manual renewal needs another export.
    let renew = || test.acm(ACCOUNT, "RenewCertificate", json!({"CertificateArn": arn}));
    let rejected = renew().expect_err("nobody has exported the new one");
    assert!(rejected.contains("has not been exported so it is not eligible"), "{rejected}");
    export(&test, &arn);
    renew().expect("it begins");
    // Runs the due commands. The order of the first issuance was popped above.
    test.pass_millis(0);
    assert_eq!(servers.orders.lock().expect("a lock").len(), 2, "one for each renewal");
}

#[test]
fn a_certificate_is_renewed_when_its_server_advises_it() {
    let (test, servers) = with_acme_issuer();
    let advise = |response| *servers.advice.lock().expect("a lock") = Some(response);
    let renew_in = |millis| {
        Ok(Some(RenewalInformation { renew_in: std::time::Duration::from_millis(millis), ask_again_in: None }))
    };
    // Lets the hours pass, and returns the total number of orders.
    let orders_after = |hours| {
        (0..hours).for_each(|_| test.pass_millis(HOUR));
        servers.orders.lock().expect("a lock").len()
    };

    advise(renew_in(100 * DAY));
    let arn = request(&test, "DNS");
    test.pass_millis(1_000);
    servers.add_record(&described(&test, &arn));
    assert_eq!(orders_after(1), 1);

    // The server is asked every 6 hours. Neither a distant renewal time nor an error causes an order.
    export(&test, &arn);
    assert_eq!(orders_after(13), 1);
    advise(Err("down".to_owned()));
    assert_eq!(orders_after(13), 1);

    // The advice to renew now is followed after the next poll.
    advise(renew_in(0));
    assert_eq!(orders_after(7), 2);
    assert_eq!(described(&test, &arn)["RenewalSummary"]["RenewalStatus"], "SUCCESS");
}

/// <https://github.com/hashicorp/terraform-provider-aws/pull/6666>: users and AWS's support tried it.
#[test]
fn a_request_with_the_token_and_names_of_an_earlier_one_is_a_retry() {
    let (test, _) = with_acme_issuer();
    let request = |change: Value| {
        let mut body = json!({
            "DomainName": "a.example.com", "ValidationMethod": "DNS", "KeyAlgorithm": "EC_prime256v1",
            "IdempotencyToken": "t",
        });
        body.as_object_mut().expect("members").extend(change.as_object().expect("members").clone());
        test.acm(ACCOUNT, "RequestCertificate", body).expect("requested")
    };
    let first = request(json!({}));
    for (change, is_same) in [
        (json!({"Tags": [{"Key": "a", "Value": "b"}], "KeyAlgorithm": "EC_secp384r1"}), true),
        (json!({"SubjectAlternativeNames": ["A.example.com"]}), true),
        (json!({"SubjectAlternativeNames": ["b.example.com"]}), false),
        (json!({"DomainName": "b.example.com"}), false),
        (json!({"IdempotencyToken": "u"}), false),
        (json!({"IdempotencyToken": null}), false),
    ] {
        assert_eq!(request(change.clone()) == first, is_same, "{change}");
    }

    test.pass_millis(HOUR);
    assert_ne!(request(json!({})), first, "a token counts for an hour");
}

#[test]
fn deleting_a_certificate_keeps_the_token_of_a_newer_one() {
    for is_upgraded in [false, true] {
        let (test, _) = with_acme_issuer();
        if !is_upgraded {
            test.set_feature_level(state_machine::feature_level::FIRST);
        }
        let body = json!({"DomainName": "example.com", "ValidationMethod": "DNS", "IdempotencyToken": "t"});
        let request = || test.acm(ACCOUNT, "RequestCertificate", body.clone()).expect("requested");

        let older = request();
        test.pass_millis(HOUR);
        let newer = request();
        assert_ne!(newer, older, "the token has expired");

        test.acm(ACCOUNT, "DeleteCertificate", json!({"CertificateArn": older["CertificateArn"]})).expect("deleted");
        // During an upgrade, apply must delete the token as older nodes do.
        assert_eq!(request() == newer, is_upgraded);
    }
}

#[test]
fn a_certificate_that_is_not_issued_yet_is_in_progress() {
    let (test, _) = with_acme_issuer();
    let arn = request(&test, "DNS");
    for operation in ["GetCertificate", "RenewCertificate", "ExportCertificate"] {
        let mut body = json!({"CertificateArn": arn});
        if operation == "ExportCertificate" {
            body["Passphrase"] = json!("aHVudGVyMg==");
        }
        let rejected = test.acm(ACCOUNT, operation, body).expect_err("it waits for its validation");
        assert!(rejected.starts_with("RequestInProgressException"), "{operation}: {rejected}");
    }
}

#[test]
fn an_unvalidated_request_times_out_after_three_days() {
    let (test, _) = with_acme_issuer();
    let arn = request(&test, "DNS");
    test.pass_millis(72 * HOUR - 1);
    assert_eq!(described(&test, &arn)["Status"], "PENDING_VALIDATION");
    test.pass_millis(1);
    let detail = described(&test, &arn);
    assert_eq!(detail["Status"], "VALIDATION_TIMED_OUT");
    assert_eq!(detail["DomainValidationOptions"][0]["ValidationStatus"], "FAILED");
}

#[test]
fn a_certificate_with_an_rsa_key_names_its_signature_algorithm_before_it_is_issued() {
    let (test, _) = with_acme_issuer();
    let body = json!({"DomainName": "example.com", "ValidationMethod": "DNS"});
    let response = test.acm(ACCOUNT, "RequestCertificate", body).expect("requested");
    let detail = described(&test, response["CertificateArn"].as_str().expect("an ARN"));
    assert_eq!(detail["Status"], "PENDING_VALIDATION");
    assert_eq!(detail["SignatureAlgorithm"], "SHA256WITHRSA");
}

#[test]
fn a_rejection_is_final_and_an_unresponsive_issuer_is_retried() {
    for (reason, status, member) in [
        (FailureReason::CaaError, "FAILED", json!("CAA_ERROR")),
        (FailureReason::Unspecified, "PENDING_VALIDATION", Value::Null),
    ] {
        let (test, servers) = with_acme_issuer();
        *servers.order_failure.lock().expect("a lock") = Some(reason);
        let arn = request(&test, "DNS");
        servers.add_record(&described(&test, &arn));
        test.pass_millis(0);
        let detail = described(&test, &arn);
        assert_eq!((&detail["Status"], &detail["FailureReason"]), (&json!(status), &member));

        // The issuer recovers. Only the request that is still pending gets its certificate.
        *servers.order_failure.lock().expect("a lock") = None;
        test.pass_millis(HOUR);
        assert_eq!(described(&test, &arn)["Status"] == "ISSUED", reason == FailureReason::Unspecified);
    }
}

#[test]
fn an_issuer_that_fails_is_asked_again_soon_and_then_less_often() {
    let (test, servers) = with_acme_issuer();
    *servers.order_failure.lock().expect("a lock") = Some(FailureReason::Unspecified);
    let arn = request(&test, "DNS");
    // The age of the request does not matter.
    test.pass_millis(DAY);
    servers.add_record(&described(&test, &arn));
    test.pass_millis(HOUR);
    let orders = || servers.orders.lock().expect("a lock").len();
    assert_eq!(orders(), 1);

    // The backoff starts at 5 seconds, and grows by a factor of 4 up to an hour.
    for (failed, pause) in [5_000, 20_000, 80_000, 320_000, 1_280_000, HOUR, HOUR].into_iter().enumerate() {
        test.pass_millis(pause - 1);
        assert_eq!(orders(), failed + 1, "before {pause} ms");
        test.pass_millis(1);
        assert_eq!(orders(), failed + 2, "after {pause} ms");
    }

    *servers.order_failure.lock().expect("a lock") = None;
    test.pass_millis(HOUR);
    assert_eq!(described(&test, &arn)["Status"], "ISSUED");
}

#[test]
fn during_an_upgrade_the_validation_domain_is_no_wildcard() {
    let (test, _) = with_mail_server();
    test.set_feature_level(state_machine::feature_level::FIRST);

    // Option 1 is that of "*.example.com".
    let arn = request(&test, "EMAIL");
    assert_eq!(described(&test, &arn)["DomainValidationOptions"][1]["ValidationDomain"], "example.com");
}

#[test]
fn owners_of_domains_approve_by_e_mail() {
    let (test, servers) = with_mail_server();
    let arn = request(&test, "EMAIL");
    assert_eq!(described(&test, &arn)["DomainValidationOptions"][1]["ValidationDomain"], "*.example.com");
    test.pass_millis(0);
    let emails = std::mem::take(&mut *servers.emails.lock().expect("a lock"));
    assert_eq!(emails.len(), 2, "one for each name");
    assert!(emails[0].0.contains(&"hostmaster@example.com".to_owned()) && emails[0].0.len() == 5);
    assert_eq!(emails[0].0, emails[1].0, "a wildcard has the mailboxes of its parent");

    let resend = |domain: &str, validation_domain: &str| {
        let body = json!({"CertificateArn": arn, "Domain": domain, "ValidationDomain": validation_domain});
        test.acm(ACCOUNT, "ResendValidationEmail", body)
            .map(drop)
            .map_err(|text| text.split(':').next().expect("an error code").to_owned())
    };
    assert_eq!(resend("other.com", "other.com"), Err("InvalidDomainValidationOptionsException".to_owned()));
    assert_eq!(resend("example.com", "example.org"), Err("InvalidDomainValidationOptionsException".to_owned()));

    // The certificate is pending until both names are approved.
    for name in ["example.com", "*.example.com"] {
        resend(name, "example.com").expect("sent again");
        test.pass_millis(1_000);
        let token = servers.last_token();
        let approval = block_on(test.service().approval(&token)).expect("an approval");
        assert_eq!((approval.domain.as_str(), approval.account.as_str()), (name, ACCOUNT));
        assert_eq!(described(&test, &arn)["Status"], "PENDING_VALIDATION");
        block_on(test.service().approve(&token)).expect("approved");
    }

    // The CA of this test does not exist, so its error proves that the validation has passed.
    test.pass_millis(0);
    assert_eq!(described(&test, &arn)["FailureReason"], "PCA_RESOURCE_NOT_FOUND", "now the authority is asked");
    assert!(test.records_as_json().contains("template/EndEntityServerAuthCertificate/V1"), "it is for a server alone");

    let late = block_on(test.service().approve(&servers.last_token())).expect_err("it has ended");
    assert_eq!(late.code, "ResourceNotFoundException");
    assert_eq!(resend("example.com", "example.com"), Err("InvalidStateException".to_owned()));
}

#[test]
fn a_new_validation_method_is_in_the_update_summary() {
    let test = TestAcm::new();
    test.become_dev();
    let body = json!({"DomainName": "example.com", "ValidationMethod": "EMAIL"});
    let response = test.acm(ACCOUNT, "RequestCertificate", body).expect("requested");
    let arn = response["CertificateArn"].as_str().expect("an ARN");
    assert_eq!(described(&test, arn)["UpdateSummary"], Value::Null);

    let update = json!({"CertificateArn": arn, "Options": {"ValidationMethod": "DNS"}});
    test.acm(ACCOUNT, "UpdateCertificateOptions", update).expect("changed");
    let summary = described(&test, arn)["UpdateSummary"].take();
    assert_eq!((&summary["Status"], &summary["Type"]), (&json!("SUCCESS"), &json!("DOMAIN_VALIDATION_METHOD")));
    assert_eq!(summary["DomainValidationMethodUpdateSummary"], json!({"From": "EMAIL", "To": "DNS"}));
    assert!(summary["RequestedAt"].is_number() && summary["RequestedAt"] == summary["UpdatedAt"], "{summary}");
}

#[test]
fn without_a_mail_server_domains_are_validated_by_dns() {
    let (test, _) = with_acme_issuer();
    let body = json!({"DomainName": "example.com", "ValidationMethod": "EMAIL"});
    let rejected = test.acm(ACCOUNT, "RequestCertificate", body).expect_err("no mail server");
    assert!(rejected.starts_with("InvalidParameterException"), "{rejected}");
}

#[test]
fn only_a_request_for_a_public_certificate_has_an_export_option() {
    let authority = "arn:aws:acm-pca:us-east-1:111122223333:certificate-authority/11111111-2222-3333-4444-555555555555";
    for export in ["ENABLED", "DISABLED"] {
        let options = json!({"CertificateTransparencyLoggingPreference": "ENABLED", "Export": export});
        let body = json!({"DomainName": "example.com", "CertificateAuthorityArn": authority, "Options": options});
        let rejected = TestAcm::new().acm(ACCOUNT, "RequestCertificate", body).expect_err("a private one");
        assert_eq!(
            rejected,
            "ValidationException: One or more of the options specified in the request are not supported for PRIVATE \
             certificate types"
        );
    }
}
