//! Imported certificates: rejected requests, and the stored certificates.

use crate::certificate::Certificate;
use crate::limits::{CHAIN_CERTIFICATES_MAX, LISTED_NAMES_MAX, OCSP_URL_CHARS_MAX};
use crate::operations::import_certificate;
use crate::tests::{ACCOUNT, Issuer, OTHER_ACCOUNT, TestAcm};
use expect_test::{Expect, expect};
use futures::executor::block_on;
use operation::Call;
use proto::acm::v1::{
    CertificateStatus, CertificateType, ImportCertificateRequest, ImportCertificateResponse, KeyAlgorithm, Tag,
};
use rcgen::CustomExtension;
use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, CodeSigning, ServerAuth};
use rcgen::KeyUsagePurpose::{DigitalSignature, KeyAgreement, KeyEncipherment};
use serde_json::json;
use state_machine::{Arn, Timestamp};

const NAME: &str = "www.example.com";

#[test]
fn a_certificate_is_imported_and_read_again() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let subordinate = root.subordinate();
    let server = subordinate.server(NAME, &[DigitalSignature]);
    let arn = test.import(server.import(&[&subordinate, &root])).expect("imported");

    let detail = test.describe(&arn);
    assert_eq!(
        (detail.domain_name(), detail.subject(), detail.issuer()),
        (NAME, "CN=www.example.com", "Test Subordinate")
    );
    assert_eq!((detail.status(), detail.r#type()), (CertificateStatus::Issued, CertificateType::Imported));
    assert_eq!((detail.key_algorithm(), detail.signature_algorithm()), (KeyAlgorithm::EcPrime256v1, "SHA256WITHECDSA"));
    assert!(detail.imported_at.is_some() && detail.issued_at.is_none());

    let got = test.acm(ACCOUNT, "GetCertificate", json!({"CertificateArn": arn})).expect("got");
    assert_eq!(got["Certificate"].as_str().map(str::trim), Some(server.pem.replace("\r\n", "\n").trim()));
    assert_eq!(got["CertificateChain"].as_str().expect("a chain").matches("BEGIN").count(), 2);
}

#[test]
fn a_node_presents_the_certificate_of_a_full_chain_once() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let server = root.server(NAME, &[DigitalSignature]);
    let arn: Arn = test.import(server.import(&[&server, &root])).expect("imported").parse().expect("an ARN");

    let presented = block_on(test.service().node_certificate(&arn, 0, test.now())).expect("found");
    let expected = crate::pem::read([server.pem.as_str(), root.pem.as_str()].concat().as_bytes());
    assert_eq!(presented.map(|certificate| certificate.chain), expected);
}

#[test]
fn a_private_key_is_written_nowhere() {
    let test = TestAcm::new();
    let root = Issuer::root();
    test.import(root.import(&[])).expect("imported");
    let pem = root.key.serialize_pem();
    let der = root.key.serialize_der();
    let line = pem.lines().nth(1).expect("a line of Base64");
    assert!(!test.written_anywhere(line) && !test.records_as_json().contains(line));
    // The public key is also in the certificate, so search only for the private scalar: bytes 36 to 68 of PKCS#8.
    assert!(!test.holds(&der[36..68]), "the private number is in a row or a command");
    assert!(test.written_anywhere("Test Root"), "the search would find it");

    // The only audit record is that of the KMS call for the data key. Its error code, after the space, is empty.
    assert_eq!(test.events(), ["GenerateDataKey "]);
}

fn check(test: &TestAcm, request: ImportCertificateRequest, expected: Expect) {
    expected.assert_eq(&test.import(request).unwrap_or_else(|error| error));
}

#[test]
fn a_certificate_with_another_key_or_chain_is_rejected() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let subordinate = root.subordinate();
    let other = Issuer::root();
    let server = subordinate.server(NAME, &[DigitalSignature]);

    // The chain is in the wrong order.
    check(
        &test,
        server.import(&[&root, &subordinate]),
        expect![[
            r#"ValidationException: Could not validate the certificate with the certificate chain. The issuer of "CN=www.example.com" is "CN=Test Subordinate", but "CN=Test Root" follows it."#
        ]],
    );

    // The chain ends with the certificate itself.
    check(
        &test,
        server.import(&[&subordinate, &server]),
        expect![
            "ValidationException: Unable to validate certificate chain. The certificate chain must start with the immediate signing certificate, followed by any intermediaries in order. The index within the chain of the invalid certificate is: 1. The chain may start with the certificate itself, but must have no other certificate for its key."
        ],
    );

    // The chain ends with a root that has the right name but another key.
    check(
        &test,
        server.import(&[&subordinate, &other]),
        expect![[
            r#"ValidationException: Unable to validate certificate chain. The certificate chain must start with the immediate signing certificate, followed by any intermediaries in order. The index within the chain of the invalid certificate is: 1. The key of "CN=Test Root" has not signed "CN=Test Subordinate"."#
        ]],
    );

    let foreign_key = ImportCertificateRequest { private_key: other.import(&[]).private_key, ..root.import(&[]) };
    check(
        &test,
        foreign_key,
        expect!["ValidationException: The private key does not match the public key of the certificate."],
    );

    let two = [root.pem.as_str(), other.pem.as_str()].concat();
    check(
        &test,
        ImportCertificateRequest { certificate: Some(two.into_bytes().into()), ..root.import(&[]) },
        expect![
            "ValidationException: The certificate field contains more than one certificate. You can specify only one certificate in this field."
        ],
    );

    // Private keys that cannot be read.
    for (text, expected) in [
        (
            "no PEM",
            expect![
                "ValidationException: The private key is not supported. It must be PEM with a section PRIVATE KEY, RSA PRIVATE KEY or EC PRIVATE KEY."
            ],
        ),
        (
            "-----BEGIN ENCRYPTED PRIVATE KEY-----",
            expect!["ValidationException: Your private key should not be encrypted."],
        ),
        (
            "a".repeat(5_121).as_str(),
            expect!["ValidationException: The private key must be no larger than 5120 bytes."],
        ),
    ] {
        let request =
            ImportCertificateRequest { private_key: Some(text.as_bytes().to_vec().into()), ..root.import(&[]) };
        check(&test, request, expected);
    }

    // The certificate expires at the end of 2023, and this call is in March 2024.
    let call = Call { received_at: Timestamp::from_millis(1_710_000_000_000), ..test.call(ACCOUNT) };
    let expired: Result<ImportCertificateResponse, _> = test.run_as(&call, import_certificate::run, root.import(&[]));
    expect!["The certificate is not valid at the present time. It expired at 2024-01-01T00:00:00Z."]
        .assert_eq(&expired.expect_err("expired").message);

    // None of the requests has stored anything.
    assert_eq!(crate::tables::certificates(&test.tables(), &ACCOUNT.parse().expect("an account")).count(), 0);
}

#[test]
fn a_certificate_with_any_wrong_byte_is_not_valid() {
    let root = Issuer::root();
    let mut der = root.params.self_signed(&root.key).expect("a certificate").der().to_vec();
    let is_valid =
        |der: &[u8]| Certificate::read(der).is_some_and(|certificate| certificate.verify(&certificate).is_ok());
    assert!(is_valid(&der));
    for index in 0..der.len() {
        der[index] ^= 1;
        assert!(!is_valid(&der), "byte {index} of {}", hex::encode(&der));
        der[index] ^= 1;
    }
}

#[test]
fn a_certificate_is_replaced_by_one_that_can_do_the_same() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let issue = |usages: &[_]| root.server(NAME, usages);
    let tag = Tag { key: Some("k".to_owned()), value: Some("v".to_owned()) };
    let first = ImportCertificateRequest { tags: vec![tag.clone()], ..issue(&[DigitalSignature]).import(&[&root]) };
    let arn = test.import(first).expect("imported");
    let as_reimport =
        |server: Issuer| ImportCertificateRequest { certificate_arn: Some(arn.clone()), ..server.import(&[&root]) };

    // A re-import may add key usages. It keeps the ARN and the tags.
    let serial = test.describe(&arn).serial;
    assert_eq!(test.import(as_reimport(issue(&[DigitalSignature, KeyAgreement]))), Ok(arn.clone()));
    let described = test.describe(&arn);
    assert_ne!(described.serial, serial);

    let tags = test.acm(ACCOUNT, "ListTagsForCertificate", json!({"CertificateArn": arn})).expect("listed");
    assert_eq!(tags, json!({"Tags": [{"Key": "k", "Value": "v"}]}));

    // It may neither drop a key usage nor set tags. A rejected one changes nothing.
    check(
        &test,
        as_reimport(issue(&[DigitalSignature])),
        expect![
            "ValidationException: New certificate is missing one or more Key Usages supported by the currently imported certificate"
        ],
    );
    let tagged = ImportCertificateRequest { tags: vec![tag], ..as_reimport(issue(&[DigitalSignature, KeyAgreement])) };
    check(&test, tagged, expect!["ValidationException: Tagging is not permitted on re-import."]);
    assert_eq!(test.describe(&arn), described);
}

#[test]
fn a_deny_on_a_request_tag_matches_its_removal() {
    let test = TestAcm::new();
    let arn = test.import(Issuer::root().import(&[])).expect("imported");
    let policy = json!({"Version": "2012-10-17", "Statement": [
        {"Effect": "Allow", "Action": "acm:*", "Resource": "*"},
        {"Effect": "Deny", "Action": "acm:*", "Resource": "*", "Condition": {"StringEquals": {"aws:RequestTag/k": "v"}}},
    ]});
    let ann = test.create_principal(ACCOUNT, "user/ann", &[&policy.to_string()]);

    let request = json!({"CertificateArn": arn, "Tags": [{"Key": "k", "Value": "v"}]});
    let response = testkit::one("RemoveTagsFromCertificate", &test.service(), test.call_by(&ann), request);
    assert_eq!(response.map_err(|fault| fault.code), Err("AccessDeniedException"));
}

#[test]
fn tags_with_reserved_keys_are_neither_added_nor_removed() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let arn = test.import(root.import(&[])).expect("imported");
    for operation in ["AddTagsToCertificate", "RemoveTagsFromCertificate"] {
        let rejected = test.acm(ACCOUNT, operation, json!({"CertificateArn": arn, "Tags": [{"Key": "aws:x"}]}));
        let rejected = rejected.expect_err("a reserved key");
        assert_eq!(rejected, "InvalidTagException: Tag keys can't begin with aws:, which is reserved.", "{operation}");
    }

    // The operation for all other resources checks the keys first.
    let rejected = test.acm(ACCOUNT, "UntagResource", json!({"ResourceArn": arn, "TagKeys": ["aws:x"]}));
    let expected = "ValidationException: Tag keys can't begin with aws:, which is reserved.";
    assert_eq!(rejected.expect_err("a reserved key"), expected);
}

#[test]
fn a_new_certificate_need_not_authenticate_clients_or_encipher_keys() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let issue = |usages: &[_], extended: &[_]| root.server_for(&[NAME.to_owned()], usages, extended).import(&[&root]);
    let first = issue(&[DigitalSignature, KeyEncipherment], &[ServerAuth, ClientAuth, CodeSigning]);
    let arn = test.import(first).expect("imported");
    let as_reimport =
        |request: ImportCertificateRequest| ImportCertificateRequest { certificate_arn: Some(arn.clone()), ..request };

    // A re-import may drop KeyEncipherment and ClientAuth, but not CodeSigning.
    check(
        &test,
        as_reimport(issue(&[DigitalSignature], &[ServerAuth])),
        expect![
            "ValidationException: New certificate is missing one or more Extended Key Usages supported by the currently imported certificate"
        ],
    );
    assert_eq!(test.import(as_reimport(issue(&[DigitalSignature], &[ServerAuth, CodeSigning]))), Ok(arn.clone()));
}

#[test]
fn an_imported_certificate_stays_until_it_is_deleted_by_its_account() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let arn = test.import(root.import(&[])).expect("imported");
    let run = |account: &str, operation: &str| {
        let body = match operation {
            "ExportCertificate" => json!({"CertificateArn": arn, "Passphrase": "aHVudGVyMg=="}),
            _ => json!({"CertificateArn": arn}),
        };
        test.acm(account, operation, body).map_err(|error| error.split(':').next().unwrap_or_default().to_owned())
    };

    for operation in ["DescribeCertificate", "GetCertificate", "DeleteCertificate", "ExportCertificate"] {
        assert_eq!(run(OTHER_ACCOUNT, operation), Err("AccessDeniedException".to_owned()), "{operation}");
    }

    // Even its owner cannot export an imported certificate.
    assert_eq!(run(ACCOUNT, "ExportCertificate"), Err("ValidationException".to_owned()));
    assert_eq!(run(ACCOUNT, "DeleteCertificate"), Ok(json!({})));
    assert_eq!(run(ACCOUNT, "DescribeCertificate"), Err("ResourceNotFoundException".to_owned()));

    // A row's first byte is its table. 112 to 115 are `Table::AcmCertificates` to `Table::AcmAccounts`.
    let left = test.state().into_iter().filter(|(row, _)| (112..=115).contains(&row[0])).count();
    assert_eq!(left, 0, "nothing is left of it");
}

#[test]
fn a_record_has_the_first_names_of_a_certificate() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let names: Vec<String> = (0..300).map(|number| format!("n{number}.example.com")).collect();
    let arn = test.import(root.server_of(&names, &[DigitalSignature]).import(&[&root])).expect("imported");
    assert_eq!(test.describe(&arn).subject_alternative_names, names);

    // The stored record has one name more than a listing shows, which marks the list as truncated.
    let record = crate::tables::certificates(&test.tables(), &ACCOUNT.parse().expect("an account")).next();
    assert_eq!(record.expect("a certificate").names, names[..=LISTED_NAMES_MAX]);
}

#[test]
fn the_url_of_an_ocsp_responder_has_a_limit() {
    // The object identifier of the extension Authority Information Access.
    const ACCESS: [u64; 9] = [1, 3, 6, 1, 5, 5, 7, 1, 1];
    let test = TestAcm::new();
    let root = Issuer::root();

    let import = |chars: usize| {
        // Pads the URL with "a" to `chars` characters.
        let url = format!("{:a<chars$}", "http://");
        let access = pki::ocsp_responder(&url).expect("an extension").extn_value.as_bytes().to_vec();
        let mut params = root.server(NAME, &[DigitalSignature]).params;
        params.custom_extensions = vec![CustomExtension::from_oid_content(&ACCESS, access)];
        test.import(root.issue(params).import(&[&root])).map(drop)
    };
    assert_eq!(import(OCSP_URL_CHARS_MAX), Ok(()));
    let rejected = "ValidationException: The OCSP authority URL of the certificate must not exceed 1000 characters.";
    assert_eq!(import(OCSP_URL_CHARS_MAX + 1), Err(rejected.to_owned()));
}

#[test]
fn a_chain_has_a_limit() {
    let test = TestAcm::new();
    let root = Issuer::root();
    let server = root.server(NAME, &[DigitalSignature]);
    assert!(test.import(server.import(&[&root; CHAIN_CERTIFICATES_MAX])).is_ok());
    check(
        &test,
        server.import(&[&root; CHAIN_CERTIFICATES_MAX + 1]),
        expect!["ValidationException: The certificate chain has more than 100 certificates."],
    );
}
