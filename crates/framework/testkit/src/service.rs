//! A service under test: calls, time, tables and records.

use crate::caller::INACTIVE;
use crate::cluster::BEGINNING;
use crate::operations::json;
use crate::{ACCOUNT, TestCluster, call_of};
use access::quota::{self, Quota};
use audit_record::StoredRecord;
use futures::executor::block_on;
use operation::{Call, Fault, Jobs, Service, Unsent};
use proto::Model;
use state_machine::cluster::{self, ClusterRecord};
use state_machine::testing::Tables;
use state_machine::{Arn, Outcome, Proposal, Replica, RequestId, Row, Table, Timestamp, Writes, access_version, due};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

/// A service on a one-node cluster.
pub struct TestService<S> {
    service: Arc<S>,
    jobs: Arc<Jobs>,
    cluster: TestCluster,
    /// Replaces the random values in a response: see [`Self::hiding`].
    hide: fn(&str) -> String,
    /// A counter for unique ids of calls and principals.
    calls: AtomicU64,
    now_millis: AtomicU64,
}

impl<S: Service> TestService<S> {
    /// Tests `service`, which runs on `cluster`.
    pub fn new(cluster: TestCluster, service: Arc<S>) -> Self {
        let now_millis = AtomicU64::new(BEGINNING.as_millis());
        let mut jobs = Jobs::new();
        service.jobs(&mut jobs);
        let jobs = Arc::new(jobs);
        cluster.regions.add(&cluster.region, cluster.host(), jobs.clone());
        Self { service, jobs, cluster, hide: str::to_owned, calls: AtomicU64::new(0), now_millis }
    }
}

impl<S> TestService<S> {
    /// Sets the function that replaces random values in responses shown as text.
    #[must_use]
    pub fn hiding(self, hide: fn(&str) -> String) -> Self {
        Self { hide, ..self }
    }

    /// The tested service.
    pub fn service(&self) -> Arc<S> {
        Arc::clone(&self.service)
    }
}

/// Calls.
impl<S> TestService<S> {
    /// A new call by the root user of `account`.
    pub fn call(&self, account: &str) -> Call {
        // The counter is in the high half, because `Call::through` changes the last byte for inner calls.
        let id = u128::from(self.calls.fetch_add(1, Ordering::SeqCst)) << 64;
        Call { attempt: RequestId(id.to_be_bytes()).into(), region: self.cluster.region.clone(), ..call_of(account) }
    }

    /// A call by a root user with a disabled credential.
    pub fn call_by_inactive(&self) -> Call {
        let mut call = self.call(ACCOUNT);
        Arc::make_mut(&mut call.caller).access_key_id = INACTIVE.to_owned();
        call
    }

    /// Creates a user or role of `account`, such as `user/ann`, with these identity-based policies. Replaces one of the
    /// same name, which had another unique id. Returns the ARN.
    pub fn create_principal(&self, account: &str, name: &str, policies: &[&str]) -> String {
        let arn: Arn = format!("arn:aws:iam::{account}:{name}").parse().expect("an ARN");
        self.cluster.identities.create(&arn, self.calls.fetch_add(1, Ordering::SeqCst), policies);
        self.raise_access_version(&arn);
        arn.to_string()
    }

    /// Deletes a user or role.
    pub fn delete_principal(&self, arn: &str) {
        let arn: Arn = arn.parse().expect("an ARN");
        self.cluster.identities.delete(&arn);
        self.raise_access_version(&arn);
    }

    fn raise_access_version(&self, arn: &Arn) {
        let tables = self.tables();
        let account = arn.account().parse().expect("an account");
        self.commit(|writes| access_version::raise(&tables, writes, &account));
    }

    /// A new call by the user with this ARN, or by a session `s` of the role.
    pub fn call_by(&self, arn: &str) -> Call {
        let caller = self.cluster.identities.caller(&arn.parse().expect("an ARN"));
        Call { caller: Arc::new(caller), ..self.call(ACCOUNT) }
    }

    /// Runs an operation as `call`.
    ///
    /// # Errors
    /// Those of the operation.
    pub fn run_as<Rq, Rs, E, Fut>(
        &self,
        call: &Call,
        run: impl Fn(Arc<S>, Call, Rq) -> Fut,
        request: Rq,
    ) -> Result<Rs, Fault>
    where
        Fut: Future<Output = Result<Rs, E>>,
        E: Into<Fault>,
    {
        block_on(run(self.service(), call.clone(), request)).map_err(Into::into)
    }

    /// Runs an operation as the account's root user.
    ///
    /// # Errors
    /// Those of the operation.
    pub fn run<Rq, Rs, E, Fut>(&self, run: impl Fn(Arc<S>, Call, Rq) -> Fut, request: Rq) -> Result<Rs, Fault>
    where
        Fut: Future<Output = Result<Rs, E>>,
        E: Into<Fault>,
    {
        self.run_as(&self.call(ACCOUNT), run, request)
    }

    /// The response as text: JSON or `code: message`, with random values replaced.
    pub fn response<Rq, Rs, E, Fut>(&self, run: impl Fn(Arc<S>, Call, Rq) -> Fut, request: Rq) -> String
    where
        Fut: Future<Output = Result<Rs, E>>,
        E: Into<Fault>,
        Rs: Model,
    {
        (self.hide)(&match self.run(run, request) {
            Ok(response) => serde_json::to_string_pretty(&json(&response)).expect("values have text keys"),
            Err(fault) => format!("{}: {}", fault.code, fault.message),
        })
    }
}

/// Time.
impl<S> TestService<S> {
    /// The leader's clock.
    pub fn now(&self) -> Timestamp {
        Timestamp::from_millis(self.now_millis.load(Ordering::SeqCst))
    }

    /// Sets the leader's clock, without running due commands.
    pub fn set_time(&self, at: Timestamp) {
        self.now_millis.store(at.as_millis(), Ordering::SeqCst);
        self.cluster.replica.local.set_time(at);
    }

    /// Advances the clock, and runs the due commands.
    pub fn pass_millis(&self, millis: u64) {
        const ROUNDS_MAX: usize = 10;
        let now = self.now().plus_millis(millis);
        // A command can schedule others that are due at once, so repeat until none has run.
        for _ in 0..ROUNDS_MAX {
            if self.run_due(now) == 0 {
                break;
            }
        }
        assert_eq!(due::until(&self.tables(), now, usize::MAX), [], "what is due was done");
    }

    /// The changes that other Regions have not received yet.
    pub fn unsent(&self) -> Vec<Unsent> {
        self.jobs.unsent(&self.tables(), self.now())
    }

    /// Proposes the commands due at `at`, like the leader's timer. Returns their number. Commands whose preparation
    /// fails stay due.
    pub fn run_due(&self, at: Timestamp) -> usize {
        self.set_time(at);
        let mut commands = 0;
        for due in due::until(&self.tables(), at, usize::MAX) {
            let kind = due.kind;
            let names_account = due.account().is_some() || !due::needs_active_account(kind);
            assert!(names_account, "the command {kind} has no account in the field that due/terms.rs declares");
            let id = self.call(ACCOUNT).attempt.id;
            let Ok(body) = block_on(self.jobs.prepare(due)) else { continue };
            let outcome =
                block_on(self.cluster.replica.propose(Proposal { id, is_retry: false, access: vec![], kind, body }));
            assert!(matches!(outcome, Ok(Outcome::Reply(_))), "{outcome:?}");
            commands += 1;
        }
        commands
    }
}

/// Tables.
impl<S> TestService<S> {
    /// Suspends or resumes an account. It has an effect after [`Self::finish_upgrade`].
    pub fn set_account_state(&self, id: &str, state: state_machine::account::AccountState) {
        let tables = self.tables();
        let record = state_machine::account::record(&tables, id).with_state(state, self.now().as_millis());
        let id = id.parse().expect("an account");
        self.commit(|writes| state_machine::account::put(&tables, writes, self.now(), &id, record));
    }

    /// A copy of the cluster's tables.
    pub fn tables(&self) -> Tables {
        self.cluster.replica.local.tables()
    }

    /// All rows except those about commands, events, time and deleted keys.
    pub fn state(&self) -> Vec<Row> {
        let bookkeeping = [Table::Settings, Table::Requests, Table::Events, Table::EventShares, Table::DeletedKeys];
        let bookkeeping = bookkeeping.map(|table| table as u8);
        let rows = state_machine::scan_all(&self.tables(), &[]);
        // The first byte of a key is its table.
        rows.into_iter().filter(|(row, _)| !bookkeeping.contains(&row[0])).collect()
    }

    /// Whether a command or row contains the text.
    pub fn written_anywhere(&self, text: &str) -> bool {
        self.holds(text.as_bytes())
    }

    /// Whether a command or row contains these bytes.
    pub fn holds(&self, wanted: &[u8]) -> bool {
        self.cluster.replica.any(|bytes| bytes.windows(wanted.len()).any(|window| window == wanted))
    }

    /// Freezes the node's own tables, so that the node lags behind the cluster.
    pub fn freeze_local(&self) {
        self.cluster.replica.freeze();
    }

    /// Ends the freeze.
    pub fn thaw_local(&self) {
        self.cluster.replica.thaw();
    }

    /// The time up to which a call has waited for writes to reach the standby site.
    pub fn standby_awaited_at(&self) -> Option<Timestamp> {
        *self.cluster.replica.standby_awaited_at.lock().expect("no test panics here")
    }

    /// Makes read barriers and proposals fail from now on, as without a quorum.
    pub fn lose_quorum(&self) {
        self.cluster.replica.lose_quorum();
    }

    /// From now on the dry run rejects commands without the log. Such rejections are not stored.
    pub fn reject_in_dry_run(&self) {
        self.cluster.replica.local.reject_in_dry_run();
    }

    /// Changes rows directly, without a command.
    pub fn commit(&self, change: impl FnOnce(&mut Writes)) {
        let mut writes = Writes::new();
        change(&mut writes);
        self.cluster.replica.local.commit(&writes);
    }

    /// Makes it a development cluster.
    pub fn become_dev(&self) {
        let record =
            ClusterRecord { dev: true, ..cluster::record(&self.tables()).expect("the cluster is bootstrapped") };
        self.commit(|writes| writes.put_message(cluster::record_row(), &record));
    }

    /// Puts the cluster at an older feature level, like one whose upgrade is not finished. It starts at the newest.
    pub fn set_feature_level(&self, feature_level: u32) {
        let bootstrapped = cluster::record(&self.tables()).expect("the cluster is bootstrapped");
        let record = ClusterRecord { feature_level, ..bootstrapped };
        self.commit(|writes| writes.put_message(cluster::record_row(), &record));
    }

    /// Returns the cluster to the newest feature level.
    pub fn finish_upgrade(&self) {
        self.set_feature_level(state_machine::feature_level::newest());
    }

    /// Sets a quota of the calling account.
    pub fn set_limit(&self, quota: Quota, limit: u64) {
        let account = ACCOUNT.parse().expect("an account");
        self.commit(|writes| quota::set_limit(writes, &account, quota, Some(limit)));
    }
}

/// Authorization requests.
impl<S> TestService<S> {
    /// The authorization requests made by `run`: action and resource, with the values of those `conditions` that the request has.
    pub fn asked(&self, conditions: &[&'static str], run: impl FnOnce()) -> Vec<String> {
        self.cluster.policies.look_up(conditions);
        // Discard the requests from before `run`.
        self.cluster.policies.take();
        run();
        self.cluster.policies.take().iter().map(|asked| (self.hide)(&hide_key(asked))).collect()
    }
}

/// Replaces the random key id in an authorization request.
fn hide_key(asked: &str) -> String {
    const ID_CHARS: usize = 36;
    match asked.split_once(":key/") {
        Some((before, rest)) => format!("{before}:key/<key id>{}", rest.get(ID_CHARS..).unwrap_or_default()),
        None => asked.to_owned(),
    }
}

/// Records: those that the service wrote itself, and those of the services behind it.
impl<S> TestService<S> {
    /// All records, oldest first.
    pub fn records(&self) -> Vec<StoredRecord> {
        self.cluster.recorder.records()
    }

    /// All records as JSON, with all details.
    pub fn records_as_json(&self) -> String {
        serde_json::to_string(&self.records()).expect("JSON")
    }

    /// The operation and error code of each record.
    pub fn events(&self) -> Vec<String> {
        let event = |record: StoredRecord| format!("{} {}", record.event_name, record.error_code.unwrap_or_default());
        self.records().into_iter().map(event).collect()
    }

    /// Makes recording fail from now on.
    pub fn fail_to_record(&self) {
        self.cluster.recorder.set_failing(true);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use operation::{Handlers, Operations};
    use state_machine::cluster::Birth;

    struct Nothing;

    impl Service for Nothing {
        const NAME: &'static str = "nothing";

        fn register(_: &mut state_machine::Machine) {}

        fn operations(_: &mut impl Operations<Self>) {}

        fn handlers(self: &Arc<Self>) -> Handlers {
            Handlers::new()
        }
    }

    #[test]
    fn strings_in_rows_and_commands_are_found() {
        let test = TestService::new(TestCluster::new(&[]), Arc::new(Nothing));
        assert!(!test.written_anywhere("canary"));
        // A cluster can only be created once, so the command is rejected and writes no row.
        let cluster = ClusterRecord { region: "canary of a command".to_owned(), ..ClusterRecord::default() };
        let birth = Birth { cluster: Some(cluster), keyring: None };
        let id = test.call(ACCOUNT).attempt;
        let rejected =
            block_on(state_machine::propose(&*test.cluster.host().replica, id, vec![], birth)).expect("decided");
        assert!(rejected.is_err());
        test.commit(|writes| writes.put(state_machine::Key::cluster(Table::Due), b"canary of a row".to_vec()));
        assert!(test.written_anywhere("canary of a command") && test.written_anywhere("canary of a row"));
    }

    #[test]
    fn a_dry_run_rejection_leaves_no_trace() {
        let test = TestService::new(TestCluster::new(&[]), Arc::new(Nothing));
        let rejection_changes_tables = || {
            let before = test.tables();
            let id = test.call(ACCOUNT).attempt;
            let second_bootstrap = state_machine::propose(&*test.cluster.replica, id, vec![], Birth::default());
            assert!(block_on(second_bootstrap).expect("decided").is_err());
            test.tables() != before
        };
        assert!(rejection_changes_tables());
        test.reject_in_dry_run();
        assert!(!rejection_changes_tables());
    }

    #[test]
    fn a_frozen_node_lags_behind_the_cluster() {
        let test = TestService::new(TestCluster::new(&[]), Arc::new(Nothing));
        let key = state_machine::Key::cluster(Table::Due);
        let replica = test.cluster.host().replica;
        test.freeze_local();
        test.commit(|writes| writes.put(key.clone(), vec![1]));
        let behind_barrier = block_on(replica.read()).expect("a replica of one").get(key.as_bytes());
        assert_eq!((replica.local().get(key.as_bytes()), behind_barrier), (None, Some(vec![1])));
        test.thaw_local();
        assert_eq!(replica.local().get(key.as_bytes()), Some(vec![1]));
    }
}
