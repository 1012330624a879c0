//! The lifecycle of certificate authorities: creation, activation, issuance, revocation, expiry and deletion.

use super::kit::{ACCOUNT, TestPca, csr, parsed};
use crate::authority::RevocationStatus;
use crate::limits::CHAIN_CERTIFICATES_MAX;
use expect_test::expect;
use serde_json::json;
use state_machine::DAY_MILLIS;

#[test]
fn every_key_of_kms_signs_a_chain() {
    for (key, algorithm) in [
        ("EC_prime256v1", "SHA512WITHECDSA"),
        ("EC_secp384r1", "SHA256WITHECDSA"),
        ("EC_secp521r1", "SHA512WITHECDSA"),
        ("RSA_2048", "SHA256WITHRSA"),
        ("RSA_2048", "SHA384WITHRSA_PSS"),
        ("ML_DSA_44", "ML_DSA_44"),
        ("ML_DSA_87", "ML_DSA_87"),
    ] {
        let test = TestPca::new();
        let root = test.create("ROOT", key, algorithm);
        test.activate(&root, &root, "RootCACertificate");
        let subordinate = test.create("SUBORDINATE", key, algorithm);
        test.activate(&subordinate, &root, "SubordinateCACertificate_PathLen0");

        let response =
            test.issue(&subordinate, &csr("a.example.com"), "EndEntityCertificate", json!({})).expect("issued");
        let (certificate, chain) = parsed(&response);
        assert_eq!(chain.len(), 2, "{key}");
        assert!(certificate.is_issued_by(&chain[0]) && chain[0].is_issued_by(&chain[1]), "{key} {algorithm}");
        assert!(chain[1].is_self_signed() && !chain[0].is_self_signed());
        assert_eq!(certificate.subject().to_string(), "CN=a.example.com");
        assert_eq!(certificate.key_identifier().len(), 20);
    }
}

#[test]
fn an_authority_issues_only_while_it_is_active() {
    let test = TestPca::new();
    let root = test.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA");
    let issue = |template| test.issue(&root, &csr("a"), template, json!({})).map(drop);

    // Pending its certificate: it issues none for other keys and cannot be disabled, but can be configured.
    assert_eq!(issue("EndEntityCertificate"), Err("InvalidStateException"));
    assert_eq!(issue("RootCACertificate"), Err("InvalidArgsException"), "of another key");
    let update = |status| test.run_on(&root, "UpdateCertificateAuthority", json!({"Status": status})).map(drop);
    assert_eq!(update("DISABLED"), Err("InvalidStateException"));
    let responder = json!({"RevocationConfiguration": {"OcspConfiguration": {"Enabled": true}}});
    test.run_on(&root, "UpdateCertificateAuthority", responder).expect("a pending authority is configured");
    assert_eq!(test.describe(&root)["RevocationConfiguration"]["OcspConfiguration"]["Enabled"], true);

    // Active: it issues, and cannot be deleted.
    test.activate(&root, &root, "RootCACertificate");
    assert_eq!(issue("EndEntityCertificate"), Ok(()));
    assert_eq!(test.run_on(&root, "DeleteCertificateAuthority", json!({})), Err("InvalidStateException"));

    // Disabled, and enabled again.
    assert_eq!(update("DISABLED"), Ok(()));
    assert_eq!(issue("EndEntityCertificate"), Err("InvalidStateException"));
    assert_eq!(update("ACTIVE"), Ok(()));
    assert_eq!(issue("EndEntityCertificate"), Ok(()));

    // Roots are valid for a year. Then they expire, whether active or disabled.
    let disabled = test.root();
    test.run_on(&disabled, "UpdateCertificateAuthority", json!({"Status": "DISABLED"})).expect("disabled");
    test.pass_millis(367 * DAY_MILLIS);
    assert_eq!(test.describe(&root)["Status"], "EXPIRED");
    assert_eq!(test.describe(&disabled)["Status"], "EXPIRED");
    assert_eq!(issue("EndEntityCertificate"), Err("InvalidStateException"));
}

#[test]
fn an_authority_has_audit_reports_from_its_first_certificate_to_its_end() {
    let test = TestPca::new();
    let root = test.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA");
    let members = json!({"S3BucketName": "reports", "AuditReportResponseFormat": "JSON"});
    let report = || test.run_on(&root, "CreateCertificateAuthorityAuditReport", members.clone());
    assert_eq!(report(), Err("InvalidStateException"));

    // From here on, the error about the missing bucket shows that the check of the state has passed.
    test.activate(&root, &root, "RootCACertificate");
    assert_eq!(report(), Err("ResourceNotFoundException"), "there is no bucket");
    test.run_on(&root, "UpdateCertificateAuthority", json!({"Status": "DISABLED"})).expect("disabled");
    assert_eq!(report(), Err("ResourceNotFoundException"));
    test.pass_millis(367 * DAY_MILLIS);
    assert_eq!(report(), Err("InvalidStateException"), "it has expired");
}

#[test]
fn apply_rejects_a_certificate_of_an_authority_that_was_disabled_in_between() {
    let test = TestPca::new();
    let root = test.root();
    // The node's own view keeps showing the authority as active, as on a follower that lags behind.
    test.freeze_local();
    test.run_on(&root, "UpdateCertificateAuthority", json!({"Status": "DISABLED"})).expect("disabled");
    let request = json!({
        "Csr": csr("a"), "SigningAlgorithm": "SHA256WITHECDSA", "Validity": {"Value": 1, "Type": "DAYS"},
    });
    assert_eq!(test.run_on(&root, "IssueCertificate", request), Err("InvalidStateException"));
}

#[test]
fn a_deleted_authority_can_be_restored_and_leaves_nothing_behind() {
    let test = TestPca::new();
    let before = test.state();
    let root = test.root();
    test.issue(&root, &csr("a"), "EndEntityCertificate", json!({"IdempotencyToken": "t"})).expect("issued");
    test.run_on(&root, "UpdateCertificateAuthority", json!({"Status": "DISABLED"})).expect("disabled");

    // While its deletion is pending, it cannot be changed but can be restored.
    let delete = || test.run_on(&root, "DeleteCertificateAuthority", json!({"PermanentDeletionTimeInDays": 7}));
    delete().expect("deleted");
    assert_eq!(test.describe(&root)["Status"], "DELETED");
    assert_eq!(
        test.run_on(&root, "TagCertificateAuthority", json!({"Tags": [{"Key": "a"}]})),
        Err("InvalidStateException")
    );
    test.run_on(&root, "RestoreCertificateAuthority", json!({})).expect("restored");
    assert_eq!(test.describe(&root)["Status"], "DISABLED");

    // After the waiting period, all its rows and its KMS key are gone.
    delete().expect("deleted");
    test.pass_millis(7 * DAY_MILLIS);
    assert_eq!(test.run_on(&root, "DescribeCertificateAuthority", json!({})), Err("ResourceNotFoundException"));
    let mut after = test.state();
    after.retain(|(key, _)| key != crate::expiry_index::progress_row().as_bytes());
    assert_eq!(after, before);
    assert!(test.kms("ListKeys", json!({})).expect("listed")["Keys"].as_array().is_some_and(Vec::is_empty));
}

#[test]
fn a_token_makes_one_authority_and_one_certificate_in_five_minutes() {
    let test = TestPca::new();
    let root = test.root();
    let issue = |token: &str| {
        let request = json!({
            "Csr": csr("a"), "SigningAlgorithm": "SHA256WITHECDSA", "Validity": {"Value": 1, "Type": "DAYS"},
            "IdempotencyToken": token,
        });
        test.run_on(&root, "IssueCertificate", request).expect("issued")["CertificateArn"].clone()
    };

    let first = issue("a");
    assert_eq!(issue("a"), first);
    assert_ne!(issue("b"), first);

    test.pass_millis(5 * 60 * 1_000);
    assert_ne!(issue("a"), first);
}

#[test]
fn limits_of_the_authority_bound_its_certificates() {
    let test = TestPca::new();
    let root = test.root();
    let subordinate = test.create("SUBORDINATE", "EC_prime256v1", "SHA256WITHECDSA");
    test.activate(&subordinate, &root, "SubordinateCACertificate_PathLen1");
    let issue = |template: &str, more| test.issue(&subordinate, &csr("a"), template, more).map(drop);

    // The path length must be less than the issuer's, and the validity must end within the issuer's.
    assert_eq!(issue("SubordinateCACertificate_PathLen0", json!({})), Ok(()));
    assert_eq!(issue("SubordinateCACertificate_PathLen1", json!({})), Err("ValidationException"));
    let years = json!({"Validity": {"Value": 2, "Type": "YEARS"}});
    assert_eq!(issue("EndEntityCertificate", years), Err("ValidationException"));

    // An RSA algorithm for an EC key, an unknown template, and a malformed CSR.
    assert_eq!(
        issue("EndEntityCertificate", json!({"SigningAlgorithm": "SHA256WITHRSA"})),
        Err("InvalidArgsException")
    );
    assert_eq!(issue("NoSuchCertificate", json!({})), Err("InvalidArgsException"));
    assert_eq!(issue("EndEntityCertificate", json!({"Csr": "YQ=="})), Err("MalformedCSRException"));
}

#[test]
fn a_revocation_is_published() {
    let test = TestPca::new();
    let root = test.root();
    let (certificate, _) = parsed(&test.issue(&root, &csr("a"), "EndEntityCertificate", json!({})).expect("issued"));
    let serial = crate::authority::hex_with_colons(certificate.serial());
    let revoke = |serial: &str| {
        let members = json!({"CertificateSerial": serial, "RevocationReason": "KEY_COMPROMISE"});
        test.run_on(&root, "RevokeCertificate", members).map(drop)
    };

    assert_eq!(revoke("0102"), Err("ResourceNotFoundException"));
    assert_eq!(revoke(&serial), Ok(()));
    assert_eq!(revoke(&serial), Err("RequestAlreadyProcessedException"));

    // A root's self-signed certificate cannot be revoked, whether the root is active or still pending.
    let own: u128 = test.describe(&root)["Serial"].as_str().expect("a text").parse().expect("a decimal number");
    assert_eq!(revoke(&format!("{own:x}")), Err("InvalidRequestException"));
    let pending = test.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA");
    let issued = test.issue(&pending, &test.csr_of(&pending), "RootCACertificate", json!({})).expect("issued");
    let serial = crate::authority::hex_with_colons(parsed(&issued).0.serial());
    let members = json!({"CertificateSerial": serial, "RevocationReason": "UNSPECIFIED"});
    assert_eq!(test.run_on(&pending, "RevokeCertificate", members), Err("InvalidRequestException"));

    // Only the leaf is listed. Reason 1 is keyCompromise (RFC 5280).
    let tables = test.tables();
    let region = "us-east-1".parse().expect("a Region");
    let authority = test.service().authority(&tables, &region, &root).expect("there");
    let [revocation] = &authority.revocations(&tables).collect::<Vec<_>>()[..] else { panic!("one") };
    assert_eq!((revocation.serial.as_slice(), revocation.reason), (certificate.serial(), 1));
    assert_eq!(
        authority.revocation_status(&tables, certificate.serial()),
        RevocationStatus::Revoked(revocation.clone())
    );
    assert_eq!(authority.revocation_status(&tables, &[1]), RevocationStatus::Unknown);
}

#[test]
fn the_certificate_of_an_authority_must_follow_aws_rules() {
    let test = TestPca::new();
    let root = test.root();
    let other = test.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA");
    let subordinate = test.create("SUBORDINATE", "EC_prime256v1", "SHA256WITHECDSA");
    let encode = |text: &str| base64::Engine::encode(&base64::engine::general_purpose::STANDARD, text);
    let import = |arn: &str, (certificate, chain): (String, String)| {
        let mut members = json!({"Certificate": encode(&certificate)});
        if !chain.is_empty() {
            members["CertificateChain"] = encode(&chain).into();
        }
        test.run_on(arn, "ImportCertificateAuthorityCertificate", members).map(drop)
    };
    let issue = |csr: &str, template| test.issue(&root, csr, template, json!({})).expect("issued");

    let malformed = Err("MalformedCertificateException");
    assert_eq!(import(&subordinate, ("-".to_owned(), String::new())), malformed);
    assert_eq!(import(&subordinate, issue(&csr("a"), "SubordinateCACertificate_PathLen0")), malformed, "another key");

    let own = test.csr_of(&subordinate);
    assert_eq!(import(&subordinate, issue(&own, "EndEntityCertificate")), malformed, "no authority's");
    let (certificate, chain) = issue(&own, "SubordinateCACertificate_PathLen0");
    assert_eq!(import(&subordinate, (certificate.clone(), String::new())), malformed, "no chain");
    let unrelated_root = test.issue(&other, &test.csr_of(&other), "RootCACertificate", json!({})).expect("issued").0;
    assert_eq!(import(&subordinate, (certificate.clone(), unrelated_root)), Err("CertificateMismatchException"));
    assert_eq!(import(&other, issue(&test.csr_of(&other), "SubordinateCACertificate_PathLen0")), malformed, "a root");

    let long = vec![chain.as_str(); CHAIN_CERTIFICATES_MAX + 1].join("\n");
    assert_eq!(import(&subordinate, (certificate.clone(), long)), malformed, "a long chain");
    assert_eq!(import(&subordinate, (certificate, chain)), Ok(()));
}

#[test]
fn records_of_authorities_and_certificates_have_a_largest_size() {
    let test = TestPca::new();
    // `CHAIN_BYTES_MAX`: with the longest keys, ten certificates have 70 KB.
    let root = test.create("ROOT", "ML_DSA_87", "ML_DSA_87");
    test.activate(&root, &root, "RootCACertificate");
    let subordinate = test.create("SUBORDINATE", "EC_prime256v1", "SHA256WITHECDSA");
    let own = test.csr_of(&subordinate);
    let (certificate, chain) = test.issue(&root, &own, "SubordinateCACertificate_PathLen0", json!({})).expect("issued");
    let import = |length: usize| {
        let encode = |text: &str| base64::Engine::encode(&base64::engine::general_purpose::STANDARD, text);
        let chain = vec![chain.as_str(); length].join("\n");
        let members = json!({"Certificate": encode(&certificate), "CertificateChain": encode(&chain)});
        test.run_on(&subordinate, "ImportCertificateAuthorityCertificate", members).map(drop)
    };
    assert_eq!((import(10), import(2)), (Err("MalformedCertificateException"), Ok(())));

    // `CERTIFICATE_BYTES_MAX`: each value decodes to 3,000 bytes, so 24 extensions have 72 KB.
    let issue = |extensions: usize| {
        let extension =
            |number: usize| json!({"ObjectIdentifier": format!("1.2.3.{number}"), "Value": "A".repeat(4_000)});
        let extensions: Vec<_> = (0..extensions).map(extension).collect();
        let more = json!({"ApiPassthrough": {"Extensions": {"CustomExtensions": extensions}}});
        test.issue(&root, &csr("a"), "EndEntityCertificate_APIPassthrough", more).map(drop)
    };
    assert_eq!((issue(24), issue(2)), (Err("InvalidArgsException"), Ok(())));

    // `CONFIGURATION_BYTES_MAX`: this subject has 25 KB.
    let units = vec![json!({"ObjectIdentifier": "1.2.3", "Value": "x".repeat(250)}); 100];
    let configuration = json!({
        "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CustomAttributes": units},
    });
    let body = json!({"CertificateAuthorityType": "ROOT", "CertificateAuthorityConfiguration": configuration});
    let created = test.pca(&test.call(ACCOUNT), "CreateCertificateAuthority", body);
    assert_eq!(created, Err("InvalidArgsException"));
}

#[test]
fn an_authority_has_a_security_standard_of_its_region() {
    let test = TestPca::new();
    let configuration = json!({
        "KeyAlgorithm": "EC_prime256v1", "SigningAlgorithm": "SHA256WITHECDSA", "Subject": {"CommonName": "a"},
    });
    // CCPC is the standard of the Regions in China, and this test runs in us-east-1.
    for (standard, is_known) in [("FIPS_140_2_LEVEL_2_OR_HIGHER", true), ("CCPC_LEVEL_1_OR_HIGHER", false)] {
        let body = json!({
            "CertificateAuthorityType": "ROOT", "CertificateAuthorityConfiguration": configuration,
            "KeyStorageSecurityStandard": standard,
        });
        let created = test.pca(&test.call(ACCOUNT), "CreateCertificateAuthority", body).map(drop);
        assert_eq!(created, if is_known { Ok(()) } else { Err("InvalidArgsException") }, "{standard}");
    }
}

#[test]
fn a_description_matches_aws() {
    let test = TestPca::new();
    let mut shown = test.describe(&test.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA"));
    // The ARN has a random id, so it is taken out and checked separately.
    let arn = shown["Arn"].take();
    assert!(
        arn.as_str()
            .is_some_and(|arn| arn.starts_with("arn:aws:acm-pca:us-east-1:111122223333:certificate-authority/"))
    );
    expect![[r#"{"Arn":null,"OwnerAccount":"111122223333","CreatedAt":1700000000.123,"LastStateChangeAt":1700000000.123,"Type":"ROOT","Status":"PENDING_CERTIFICATE","CertificateAuthorityConfiguration":{"KeyAlgorithm":"EC_prime256v1","SigningAlgorithm":"SHA256WITHECDSA","Subject":{"Country":"DE","CommonName":"ROOT"}},"RevocationConfiguration":{"CrlConfiguration":{"Enabled":false},"OcspConfiguration":{"Enabled":false}},"KeyStorageSecurityStandard":"FIPS_140_2_LEVEL_3_OR_HIGHER","UsageMode":"GENERAL_PURPOSE"}"#]].assert_eq(&shown.to_string());
}
