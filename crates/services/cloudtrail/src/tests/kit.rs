//! The test environment: the service on a one-node cluster, with audit trails on disk and buckets in memory.

use crate::{BucketKind, Buckets, CloudTrail, Trails, Undelivered};
use async_trait::async_trait;
use audit_trail::{Archive, Links, Page, Place, Query, Signed, TrailName};
use futures::executor::block_on;
use kms::Kms;
use operation::Service as _;
use serde_json::{Value, json};
use state_machine::AccountId;
use std::collections::BTreeMap;
use std::io;
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use tempfile::TempDir;
use testkit::{ACCOUNT, TestCluster, TestService};

/// The records of one node.
pub(super) struct Records(Archive);

#[async_trait]
impl Trails for Arc<Records> {
    async fn search(&self, query: Query, from: Option<Place>, limit: usize) -> io::Result<Page> {
        self.0.search(&query, from, limit)
    }

    async fn signed(
        &self,
        account: String,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        bytes_max: usize,
    ) -> io::Result<Signed> {
        self.0.signed(&account, after, since, bytes_max)
    }
}

/// An object with its metadata.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Object {
    pub(super) body: Vec<u8>,
    pub(super) metadata: BTreeMap<&'static str, String>,
}

/// Two buckets: `logs` stores log files in `objects`, and `siem` gets single records in `sent`, like a syslog server.
#[derive(Default)]
pub(super) struct TestBuckets {
    pub(super) objects: Mutex<BTreeMap<String, Object>>,
    pub(super) sent: Mutex<Vec<String>>,
    pub(super) is_down: AtomicBool,
    /// The buckets admit no account.
    pub(super) denies_all_accounts: AtomicBool,
    /// Objects of this account cause a panic.
    pub(super) panics_for_account: Mutex<Option<&'static str>>,
}

impl TestBuckets {
    fn check(&self) -> Result<(), String> {
        if self.is_down.load(Ordering::Relaxed) { Err("down".to_owned()) } else { Ok(()) }
    }
}

#[async_trait]
impl Buckets for TestBuckets {
    fn kind(&self, bucket: &str) -> Option<BucketKind> {
        match bucket {
            "logs" => Some(BucketKind::Objects),
            "siem" => Some(BucketKind::Records),
            _ => None,
        }
    }

    fn admits(&self, _bucket: &str, _account: &AccountId) -> bool {
        !self.denies_all_accounts.load(Ordering::Relaxed)
    }

    async fn put(
        &self,
        _bucket: &str,
        key: &str,
        body: Vec<u8>,
        metadata: &[(&'static str, String)],
    ) -> Result<(), String> {
        self.check()?;
        let defect = *self.panics_for_account.lock().unwrap();
        assert!(defect.is_none_or(|account| !key.contains(account)), "a defect");
        let metadata = metadata.iter().cloned().collect();
        self.objects.lock().unwrap().insert(key.to_owned(), Object { body, metadata });
        Ok(())
    }

    async fn send(&self, _bucket: &str, records: Vec<String>) -> Result<(), String> {
        self.check()?;
        self.sent.lock().unwrap().extend(records);
        Ok(())
    }
}

/// The service under test.
pub(super) struct TestCloudTrail {
    test: TestService<CloudTrail>,
    records: Arc<Records>,
    pub(super) buckets: Arc<TestBuckets>,
    pub(super) kms: Arc<Kms>,
    _directory: TempDir,
}

impl Deref for TestCloudTrail {
    type Target = TestService<CloudTrail>;

    fn deref(&self) -> &Self::Target {
        &self.test
    }
}

impl TestCloudTrail {
    pub(super) fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let records = Arc::new(Records(Archive::open(directory.path(), "c", 1, [0; 4]).unwrap()));
        let cluster = TestCluster::new(&[CloudTrail::register, Kms::register]);
        let buckets = Arc::new(TestBuckets::default());
        let kms = Arc::new(Kms::new(cluster.host(), cluster.recorder(), cluster.regions()));
        let service = Arc::new(CloudTrail::new(cluster.host(), records.clone(), buckets.clone()));
        Self { test: TestService::new(cluster, service), records, buckets, kms, _directory: directory }
    }

    /// Records a call of Decrypt.
    pub(super) fn record(&self, id: &str, time: &str, account: &str) {
        let arn = format!("arn:aws:kms:us-east-1:{account}:key/k");
        let record = json!({
            "userIdentity": {"type": "Root", "accessKeyId": "AK"}, "eventTime": time, "eventSource": "kms.amazonaws.com",
            "eventName": "Decrypt", "eventID": id, "readOnly": true, "recipientAccountId": account,
            "resources": [{"accountId": account, "type": "AWS::KMS::Key", "ARN": arn}],
        });
        self.records.0.append(format!("{record}\n").as_bytes()).unwrap();
    }

    /// Signs the records so far. Only signed records are delivered.
    pub(super) fn seal(&self) {
        self.records.0.seal(&Links::new(), &|_| Ok(vec![1])).unwrap();
    }

    /// Signs the records so far, and deletes all earlier blocks for lack of space.
    pub(super) fn seal_and_evict(&self) {
        self.records.0.set_capacity(0);
        self.seal();
        self.records.0.retain(0, 0).unwrap();
    }

    /// Runs the leader's delivery job once. Returns the deliveries that failed.
    pub(super) fn deliver(&self) -> Vec<Undelivered> {
        let region = self.call(ACCOUNT).region;
        let service = self.service();
        let due = service.due_trails(self.now());
        due.iter().flat_map(|trails| block_on(service.deliver(&region, trails, self.now()))).collect()
    }

    /// Calls an operation as the account's root user.
    pub(super) fn run_json(&self, operation: &str, body: Value) -> Result<Value, &'static str> {
        testkit::one(operation, &self.service(), self.call(ACCOUNT), body).map_err(|fault| fault.code)
    }
}
