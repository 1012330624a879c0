//! The service on a cluster of one node, with targets that keep their events.

use crate::EventBridge;
use crate::targets::{Message, Targets};
use access::Denied;
use async_trait::async_trait;
use audit_trail::{FoundRecord, Page, Place, Query, Signed, TrailName};
use cloudtrail::Trails;
use futures::executor::block_on;
use operation::{Call, Host, Permit, Service as _};
use serde_json::{Value, json};
use state_machine::delivery::{Failure, Sent, UndeliveredRecord};
use state_machine::event_log::EventRecord;
use state_machine::{Arn, Timestamp, View};
use std::collections::BTreeMap;
use std::io;
use std::ops::Deref;
use std::sync::{Arc, Mutex, PoisonError};
pub(crate) use testkit::{ACCOUNT, OTHER_ACCOUNT};
use testkit::{TestCluster, TestRegions, TestService};

/// The webhook, which is the target of most tests.
pub(crate) const TARGET: &str = "arn:aws:events:us-east-1:111122223333:api-destination/w";
/// The only other target.
pub(crate) const FUNCTION: &str = "arn:aws:lambda:us-east-1:111122223333:function:f";

/// A webhook and a function.
pub(crate) struct Webhook {
    host: Host,
    received: Mutex<Vec<Message>>,
    /// Its response; without a failure it accepts everything.
    failure: Mutex<Option<Failure>>,
}

#[async_trait]
impl Targets for Webhook {
    fn knows(&self, arn: &str, _account: &str) -> bool {
        [TARGET, FUNCTION].contains(&arn)
    }

    fn permit(&self, view: &dyn View, call: &Call, arn: &Arn) -> Result<Option<Permit>, Denied> {
        if arn.as_str() != FUNCTION {
            return Ok(None);
        }
        self.host.permit_function(view, call, arn).map(Some)
    }

    async fn send(&self, _arn: &str, messages: &[Message]) -> Sent {
        let failure = self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let delivered = if failure.is_some() { 0 } else { messages.len() };
        self.received.lock().unwrap_or_else(PoisonError::into_inner).extend_from_slice(&messages[..delivered]);
        Sent { delivered, failure }
    }
}

/// The audit records of one node, all in one block.
#[derive(Clone, Default)]
struct Records(Arc<Mutex<Vec<FoundRecord>>>);

#[async_trait]
impl Trails for Records {
    async fn search(&self, _query: Query, _from: Option<Place>, _limit: usize) -> io::Result<Page> {
        Ok(Page { records: Vec::new(), next: None, oldest: None, losses: Vec::new(), deleted_until: None })
    }

    async fn signed(
        &self,
        _account: String,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        _bytes_max: usize,
    ) -> io::Result<Signed> {
        let records = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        // The only block has the number 1. A reader that has seen it gets no more records.
        let block = u64::from(!records.is_empty());
        let is_new = after.values().all(|known| *known < block);
        let records = records.iter().filter(|record| is_new && record.event_time >= since).cloned().collect();
        let name = "1-00000000".parse().map_err(|_| io::ErrorKind::InvalidData)?;
        Ok(Signed { records, blocks: BTreeMap::from([(name, block)]), is_all: true, loss: None })
    }
}

/// The service under test.
pub(crate) struct TestEvents {
    test: TestService<EventBridge>,
    webhook: Arc<Webhook>,
    records: Records,
}

impl Deref for TestEvents {
    type Target = TestService<EventBridge>;

    fn deref(&self) -> &Self::Target {
        &self.test
    }
}

impl TestEvents {
    pub(crate) fn new() -> Self {
        Self::in_region("us-east-1", &Arc::default())
    }

    /// In another Region. Clusters that are created with the same `regions` can reach each other.
    pub(crate) fn in_region(region: &str, regions: &Arc<TestRegions>) -> Self {
        let cluster = TestCluster::in_region(region, regions, &[EventBridge::register]);
        let webhook = Webhook { host: cluster.host(), received: Mutex::default(), failure: Mutex::default() };
        let webhook = Arc::new(webhook);
        let records = Records::default();
        let service = Arc::new(EventBridge::new(cluster.host(), cluster.regions(), webhook.clone(), records.clone()));
        Self { test: TestService::new(cluster, service), webhook, records }
    }

    /// With a rule `r` for events of the source `s`, and its target `t`.
    pub(crate) fn with_rule() -> Self {
        let test = Self::new();
        test.run_by_root("PutRule", json!({"Name": "r", "EventPattern": r#"{"source": ["s"]}"#})).expect("put");
        test.put_target(json!({}));
        test
    }

    /// Sets the target `t` of the rule `r`, with further members.
    pub(crate) fn put_target(&self, further: Value) {
        let mut target = json!({"Id": "t", "Arn": TARGET});
        let members = further.as_object().expect("members").clone();
        target.as_object_mut().expect("an object").extend(members);
        self.run_by_root("PutTargets", json!({"Rule": "r", "Targets": [target]})).expect("put");
    }

    /// Runs an operation by name; the error is its code and text.
    pub(crate) fn run_as_call(&self, call: &Call, operation: &str, body: Value) -> Result<Value, String> {
        let response = testkit::one(operation, &self.service(), call.clone(), body);
        response.map_err(|fault| format!("{}: {}", fault.code, fault.message))
    }

    /// Runs an operation as the account's root user.
    pub(crate) fn run_by_root(&self, operation: &str, body: Value) -> Result<Value, String> {
        self.run_as_call(&self.call(ACCOUNT), operation, body)
    }

    /// Puts an event on the default bus. `name` goes into its detail, and is what `run_and_receive` returns.
    pub(crate) fn emit(&self, source: &str, name: &str) {
        let arn: Arn = format!("arn:aws:ssm:us-east-1:{ACCOUNT}:parameter/{name}").parse().expect("an ARN");
        let event = json!({"Source": source, "DetailType": "t", "Resources": [arn.as_str()], "Detail": format!("{{\"name\":\"{name}\"}}")});
        let response = self.run_by_root("PutEvents", json!({"Entries": [event]})).expect("put");
        assert_eq!(response["FailedEntryCount"], 0);
    }

    /// Adds the audit record of a call of KMS, with the operation as the detail's name.
    pub(crate) fn record(&self, operation: &str, read_only: bool) {
        let record = json!({"eventType": "AwsApiCall", "readOnly": read_only, "name": operation});
        self.records.0.lock().unwrap_or_else(PoisonError::into_inner).push(FoundRecord {
            event_id: operation.to_owned(),
            event_name: operation.to_owned(),
            event_source: "kms.amazonaws.com".to_owned(),
            event_time: self.now().as_secs().cast_signed(),
            read_only,
            access_key_id: None,
            username: None,
            source_identity: None,
            resources: Vec::new(),
            json: record.to_string(),
        });
    }

    /// Makes the webhook fail, so that deliveries are retried.
    pub(crate) fn fail_deliveries_retryably(&self, cause: &str) {
        self.set_failure(Some(Failure { cause: cause.to_owned(), is_refused: false }));
    }

    /// Makes the webhook reject events, which are then not retried.
    pub(crate) fn fail_deliveries_permanently(&self, cause: &str) {
        self.set_failure(Some(Failure { cause: cause.to_owned(), is_refused: true }));
    }

    /// Makes the webhook succeed again.
    pub(crate) fn accept_deliveries(&self) {
        self.set_failure(None);
    }

    fn set_failure(&self, failure: Option<Failure>) {
        *self.webhook.failure.lock().unwrap_or_else(PoisonError::into_inner) = failure;
    }

    /// Runs the leader for `seconds`. Returns the events that the webhook has received since the last call: the name
    /// in each detail, or the whole event if it has none.
    pub(crate) fn run_and_receive(&self, seconds: u64) -> Vec<String> {
        for _ in 0..seconds {
            run_leader_for_a_second(self);
        }
        let received = std::mem::take(&mut *self.webhook.received.lock().unwrap_or_else(PoisonError::into_inner));
        let name = |message: Message| {
            let event: Value = serde_json::from_str(&message.body).expect("JSON");
            event["detail"]["name"].as_str().map_or_else(|| event.to_string(), str::to_owned)
        };
        received.into_iter().map(name).collect()
    }

    /// The undelivered events: cause, attempts, and the name in the detail.
    pub(crate) fn undelivered(&self) -> Vec<String> {
        let shown = |record: UndeliveredRecord| {
            let event: Value = serde_json::from_str(&record.event).expect("JSON");
            assert_eq!((record.receiver["TARGET_ID"].as_str(), record.receiver["TARGET_ARN"].as_str()), ("t", TARGET));
            format!("{} {} {}", record.cause, record.attempts, event["detail"]["name"])
        };
        state_machine::delivery::undelivered(&self.tables()).into_iter().map(shown).collect()
    }

    /// The event at a position of the event log. The first position is 1.
    pub(crate) fn logged(&self, position: u64) -> Option<EventRecord> {
        state_machine::event_log::read(&self.tables(), position - 1, 1).into_iter().next().map(|(_, event)| event)
    }
}

/// Advances the clock by a second, and runs the leader's jobs once.
fn run_leader_for_a_second(test: &TestEvents) {
    let now: Timestamp = test.now().plus_millis(1_000);
    test.set_time(now);
    test.service().plan_call_events().into_iter().for_each(|task| block_on(task.run));
    block_on(test.service().route());
    test.run_due(now);
}
