//! Revocation lists and OCSP, which anybody can ask for.

use super::kit::{ACCOUNT, TestPca, csr, parsed};
use crate::tables::state::ImportAuthorityCertificateCommand;
use crate::{Authority, ListAddress, PcaError};
use operation::ServiceError as _;
use pki::ocsp::Refusal;
use serde_json::json;
use state_machine::{Command as _, Key, Region, Table};

/// A DER-encoded OCSP request (RFC 6960) for a certificate of an unknown CA.
fn unknown_certificate() -> Vec<u8> {
    let der = |tag: u8, parts: &[&[u8]]| {
        let content = parts.concat();
        [[tag, u8::try_from(content.len()).expect("a short one")].as_slice(), &content].concat()
    };

    // DER tags: 0x02 INTEGER, 0x04 OCTET STRING, 0x05 NULL, 0x06 OBJECT IDENTIFIER, 0x30 SEQUENCE.
    let sha1 = der(0x30, &[&der(0x06, &[&[0x2b, 0x0e, 0x03, 0x02, 0x1a]]), &der(0x05, &[])]);
    let hash = der(0x04, &[&[7; 20]]);
    // CertID: the hash algorithm, the hashes of the issuer's name and key, and the serial number.
    let name = der(0x30, &[&sha1, &hash, &hash, &der(0x02, &[&[1]])]);
    // From the outside in: OCSPRequest, TBSRequest, requestList, Request.
    der(0x30, &[&der(0x30, &[&der(0x30, &[&der(0x30, &[&name])])])])
}

#[test]
fn a_request_reads_no_authority_but_the_one_that_it_names() {
    let test = TestPca::new();
    let root = test.root();
    let lists = json!({"Enabled": true, "ExpirationInDays": 7, "S3BucketName": "lists"});
    let settings = json!({"CrlConfiguration": lists, "OcspConfiguration": {"Enabled": true}});
    let settings = json!({"RevocationConfiguration": settings});
    test.run_on(&root, "UpdateCertificateAuthority", settings).expect("configured");

    // Decoding this row panics, so the test fails if a lookup below scans all CAs.
    let other = Key::of(Table::Authorities, &"000000000001".parse().expect("an account")).text("a");
    test.commit(|writes| writes.put(other, [0xff]));

    let pca = test.service();
    let tables = test.tables();
    let region = "us-east-1".parse::<Region>().expect("a Region");
    let id = root.rsplit('/').next().expect("an id");

    // A CRL is found by the CA's id in its path.
    let address = |path: &str| ListAddress::parse(&format!("http://lists/{path}")).expect("the URL of a list");
    for (path, is_there) in [(format!("crl/{id}.crl"), true), (format!("{id}/0a.crl"), true), ("a.crl".into(), false)] {
        let list = pca.revocation_list(&tables, &region, test.now(), &address(&path)).expect("answered");
        assert_eq!(list.is_some(), is_there, "{path}");
    }
    let owner = pca.owner_of_revocation_list(&tables, &address(&format!("crl/{id}.crl")));
    assert_eq!(owner, ACCOUNT.parse().ok());
    assert_eq!(pca.owner_of_revocation_list(&tables, &address("crl/a.crl")), None);

    // OCSP finds a CA by a hash of its public key.
    let response = pca.certificate_status(&tables, &region, test.now(), &unknown_certificate());
    assert_eq!(response, Refusal::Unauthorized.to_der());
    let certificate = pca.authority(&tables, &region, &root).and_then(|authority| authority.certificate());
    for hash in certificate.expect("an active authority").public_key().hashes() {
        assert_eq!(Authority::find_by_id_or_key_hash(&tables, &region, &hash).expect("named").arn(), root);
    }
}

/// Applies the import of a root's certificate with another subject, without committing it.
fn apply_renaming(test: &TestPca, root: &str) -> Result<(), PcaError> {
    let other_subject = json!({"ApiPassthrough": {"Subject": {"CommonName": "renamed"}}});
    let renamed = test.issue(root, &test.csr_of(root), "RootCACertificate_APIPassthrough", other_subject);
    let (renamed, _) = parsed(&renamed.expect("issued"));
    let command = ImportAuthorityCertificateCommand {
        account: ACCOUNT.to_owned(),
        authority_id: root.rsplit('/').next().expect("an id").to_owned(),
        certificate: renamed.der().to_vec(),
        chain: Vec::new(),
    };
    command.apply(test.now(), &test.tables()).map(drop).map_err(|refusal| PcaError::of_refusal(&refusal))
}

#[test]
fn from_the_feature_level_on_apply_rejects_another_subject_after_an_issue() {
    let test = TestPca::new();
    test.set_feature_level(3);
    let root = root_with_ocsp(&test);
    test.issue(&root, &csr("a"), "EndEntityCertificate", json!({})).expect("issued");
    assert_eq!(apply_renaming(&test, &root), Ok(()), "as on a node of 0.3.0");

    test.finish_upgrade();
    assert_eq!(apply_renaming(&test, &root), Err(PcaError::Changed));
    assert_eq!(apply_renaming(&test, &root_with_ocsp(&test)), Ok(()), "this root has issued only its own certificates");
}

#[test]
fn an_authority_without_lists_and_ocsp_can_change_its_subject() {
    let test = TestPca::new();
    let root = test.root();
    test.issue(&root, &csr("a"), "EndEntityCertificate", json!({})).expect("issued");
    assert_eq!(apply_renaming(&test, &root), Ok(()));
}

fn root_with_ocsp(test: &TestPca) -> String {
    let root = test.root();
    let settings = json!({"RevocationConfiguration": {"OcspConfiguration": {"Enabled": true}}});
    test.run_on(&root, "UpdateCertificateAuthority", settings).expect("configured");
    root
}
