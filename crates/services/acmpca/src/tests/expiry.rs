//! Expired certificates: the quota, their deletion, wrong clocks, upgrades and forks.

use super::kit::{ACCOUNT, TestPca, csr, parsed};
use crate::authority::RevocationStatus;
use crate::limits::{CERTIFICATES_MAX, EXPIRY_BATCH, TOKEN_MILLIS};
use crate::tables::state::{CertificateCountRecord, ExpireCertificatesCommand, ForgetTokenCommand};
use crate::{AcmPca, Authority, PcaError, expiry, expiry_index, merge, tables, trust_anchors};
use access::CertificateRejection;
use futures::executor::block_on;
use pki::Certificate;
use serde_json::json;
use state_machine::account::AccountState;
use state_machine::trusted_time::{ConfirmTime, ResetTime, TickTime};
use state_machine::{Command, DAY_MILLIS, Table, cluster, scan_all};
use std::sync::Arc;

/// A cluster with a root authority. The root's own certificate is valid for a year, and counts.
struct Fixture {
    test: TestPca,
    root: Authority,
}

impl Fixture {
    fn before_upgrade() -> Self {
        let test = TestPca::new();
        test.set_feature_level(state_machine::feature_level::CERTIFICATE_EXPIRY - 1);
        let arn = test.root();
        let root = test.service().authority(&test.tables(), &cluster::region(&test.tables()), &arn).expect("created");
        Self { test, root }
    }

    fn new() -> Self {
        let fixture = Self::before_upgrade();
        fixture.test.finish_upgrade();
        fixture.pass_days(0);
        fixture.run_job(None);
        fixture
    }

    fn issue(&self, days: u64) -> Result<Certificate, &'static str> {
        let validity = json!({"Validity": {"Value": days, "Type": "DAYS"}});
        self.test.issue(self.root.arn(), &csr("a"), "EndEntityCertificate", validity).map(|pem| parsed(&pem).0)
    }

    fn revoke(&self, certificate: &Certificate) {
        let members = json!({"CertificateSerial": hex::encode(certificate.serial()), "RevocationReason": "SUPERSEDED"});
        self.test.run_on(self.root.arn(), "RevokeCertificate", members).expect("revoked");
    }

    fn propose(&self, command: impl Command) {
        block_on(self.test.service().host.propose_without_call::<_, PcaError>(command)).expect("applied");
    }

    fn pass_days(&self, days: u64) {
        self.test.pass_millis(days * DAY_MILLIS);
        self.propose(ConfirmTime::default());
    }

    fn run_job(&self, retention_days: Option<u64>) {
        let pca = AcmPca::clone(&self.test.service()).with_retention_days(move || retention_days);
        block_on(expiry::run(Arc::new(pca)));
    }

    fn valid(&self) -> u64 {
        expiry_index::count(&self.test.tables(), self.root.account(), self.root.id()).valid
    }

    fn rows(&self, table: Table) -> usize {
        scan_all(&self.test.tables(), &[table as u8]).len()
    }

    fn status(&self, certificate: &Certificate) -> RevocationStatus {
        self.root.revocation_status(&self.test.tables(), certificate.serial())
    }

    fn rejection_by_anchor(&self, certificate: Certificate) -> Option<CertificateRejection> {
        let view = self.test.tables();
        let path = [certificate, self.root.certificate().expect("active")];
        trust_anchors::check_path(&view, &cluster::region(&view), self.test.now(), &path).err()
    }
}

#[test]
fn expired_certificates_of_a_suspended_account_are_deleted_after_it_has_resumed() {
    let ca = Fixture::new();
    ca.issue(1).expect("issued");
    let stored = ca.rows(Table::IssuedCertificates);

    ca.test.set_account_state(ACCOUNT, AccountState::Suspended);
    ca.pass_days(100);
    ca.run_job(Some(30));
    assert_eq!((ca.valid(), ca.rows(Table::IssuedCertificates)), (1, stored));

    ca.test.set_account_state(ACCOUNT, AccountState::Active);
    ca.run_job(Some(30));
    assert_eq!(ca.rows(Table::IssuedCertificates), stored - 1);
}

#[test]
fn a_full_authority_issues_again_when_a_certificate_expires() {
    let ca = Fixture::new();
    let count = CertificateCountRecord { valid: CERTIFICATES_MAX - 1, ..Default::default() };
    ca.test.commit(|writes| writes.put_message(expiry_index::count_row(ca.root.account(), ca.root.id()), &count));
    let last = ca.issue(1).expect("the last one");
    assert_eq!(ca.issue(1).err(), Some("LimitExceededException"));

    ca.pass_days(100);
    ca.run_job(None);
    ca.issue(1).expect("one has expired");
    assert_eq!(ca.issue(1).err(), Some("LimitExceededException"));
    assert_eq!(ca.status(&last), RevocationStatus::Good, "nothing is deleted by default");
}

#[test]
fn certificates_of_earlier_releases_are_counted_once_and_in_batches() {
    let ca = Fixture::before_upgrade();
    let account = ca.root.account();
    let old = ca.issue(1).expect("issued");
    let record = tables::issued(&ca.test.tables(), account, ca.root.id(), old.serial()).expect("stored");
    ca.test.commit(|writes| {
        for serial in 0..2 * EXPIRY_BATCH {
            writes.put_message(tables::issued_rows(account, ca.root.id()).bytes(&serial.to_be_bytes()), &record);
        }
        let full = tables::AuthorityRecord { issued: CERTIFICATES_MAX, ..ca.root.record.clone() };
        tables::put_authority(writes, account, &full);
    });

    // Next to nodes of an earlier release, apply does what they do.
    ca.run_job(Some(1));
    assert_eq!(ca.issue(1).err(), Some("LimitExceededException"));
    assert_eq!(ca.rows(Table::CertificateExpiries) + ca.rows(Table::CertificateCounts), 0);

    ca.test.finish_upgrade();
    ca.propose(ExpireCertificatesCommand::default());
    assert_eq!(ca.valid(), EXPIRY_BATCH as u64);
    ca.issue(30).expect("issued during the backfill");
    ca.run_job(None);
    assert_eq!(ca.valid(), 2 * EXPIRY_BATCH as u64 + 3);

    ca.pass_days(3);
    ca.run_job(Some(5));
    assert_eq!((ca.valid(), ca.rows(Table::IssuedCertificates)), (2, 2 * EXPIRY_BATCH + 3));
    ca.run_job(Some(1));
    assert_eq!((ca.valid(), ca.rows(Table::IssuedCertificates)), (2, 2));
}

#[test]
fn wrong_clocks_make_no_certificate_valid() {
    let ca = Fixture::new();
    let right_time = ca.test.now();
    let revoked = ca.issue(10).expect("issued");
    let other = ca.issue(10).expect("issued");
    ca.revoke(&revoked);

    ca.test.set_time(right_time.plus_millis(100 * DAY_MILLIS));
    ca.propose(TickTime::default());
    ca.run_job(Some(1));
    assert_eq!(ca.rows(Table::IssuedCertificates), 3, "deletions wait after a jump");

    // An operator confirms the wrong time, and later corrects it.
    ca.propose(ConfirmTime::default());
    ca.run_job(Some(1));
    assert_eq!(ca.rows(Table::IssuedCertificates), 1);
    ca.test.set_time(right_time);
    ca.propose(ResetTime::default());

    assert!(matches!(ca.status(&revoked), RevocationStatus::Revoked(_)));
    assert_eq!(ca.root.revocations(&ca.test.tables()).count(), 1);
    assert_eq!(ca.status(&other), RevocationStatus::Unknown);
    assert!(matches!(ca.rejection_by_anchor(revoked), Some(CertificateRejection::Revoked { .. })));
    assert!(matches!(ca.rejection_by_anchor(other), Some(CertificateRejection::DeletedAsExpired { .. })));

    // A new certificate that expires before the deleted ones is accepted, and expires in its turn.
    assert!(ca.rejection_by_anchor(ca.issue(1).expect("issued")).is_none());
    ca.pass_days(3);
    ca.run_job(Some(1));
    assert_eq!((ca.valid(), ca.rows(Table::IssuedCertificates)), (1, 1));
}

#[test]
fn a_merge_brings_back_revocations_but_no_deleted_certificates() {
    let ca = Fixture::new();
    let mut before_issue = ca.test.tables();
    let short = ca.issue(1).expect("issued");
    ca.issue(30).expect("issued");
    ca.revoke(&short);
    let before_deletion = ca.test.tables();
    ca.pass_days(3);
    ca.run_job(Some(1));
    let after_deletion = ca.test.tables();
    assert!(merge::lost(&before_deletion, &after_deletion).is_empty());

    let commands = merge::lost(&after_deletion, &before_issue)[0].commands();
    for command in commands.iter().chain(&commands) {
        before_issue.apply(ca.test.now(), command.clone()).expect("merged");
    }
    assert!(matches!(ca.root.revocation_status(&before_issue, short.serial()), RevocationStatus::Revoked(_)));
    let count = expiry_index::count(&before_issue, ca.root.account(), ca.root.id());
    assert_eq!((count.valid, count.deleted_until), (2, short.not_after()));
}

#[test]
fn a_deleted_authority_leaves_the_index() {
    let ca = Fixture::new();
    ca.issue(1).expect("issued");
    ca.pass_days(2);
    ca.run_job(None);

    ca.test.run_on(ca.root.arn(), "UpdateCertificateAuthority", json!({"Status": "DISABLED"})).expect("disabled");
    ca.test.run_on(ca.root.arn(), "DeleteCertificateAuthority", json!({})).expect("deleted");
    ca.pass_days(31);
    assert_eq!(ca.rows(Table::CertificateCounts), 0);
    assert_eq!(ca.rows(Table::CertificateExpiries), 1, "only the row with the progress");
}

#[test]
fn a_repeated_forget_token_command_keeps_a_reused_token() {
    let ca = Fixture::new();
    let request = csr("a");
    let issue = || {
        ca.test
            .issue(ca.root.arn(), &request, "EndEntityCertificate", json!({"IdempotencyToken": "t"}))
            .expect("issued")
    };
    let first = issue();
    ca.test.pass_millis(TOKEN_MILLIS);
    let second = issue();
    assert_ne!(first, second);

    // A new leader has read the due queue before it applied its predecessor's command.
    ca.propose(ForgetTokenCommand {
        account: ACCOUNT.to_owned(),
        authority_id: ca.root.id().to_owned(),
        token: "t".to_owned(),
        due_at: ca.test.now().as_millis(),
    });
    assert_eq!(issue(), second);
}
