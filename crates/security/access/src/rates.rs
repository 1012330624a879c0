//! Request rates: the number of calls that an account may make per second.
//!
//! Every node has a bucket with the whole rate, and takes from it both its own calls and those that the other nodes report. So a
//! client of one node gets the whole rate, and no call waits for another node.
//!
//! `docs/decisions/0010-nodes-share-a-rate-by-demand.md` has the reasons.

mod bucket;

use crate::limits::{RATED_ACCOUNTS_MAX, RATES_SWEEP_MILLIS};
use bucket::{Bucket, Pace};
use state_machine::{AccountId, Region, Timestamp};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

const NANOS_PER_MILLI: u64 = 1_000_000;

/// The rate of a bucket: a number of calls in a number of seconds. Several operations can share a bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rate {
    /// The bucket's name, unique in the service.
    pub bucket: &'static str,
    /// Number of calls. Never 0.
    pub calls: u64,
    /// Length of the period in seconds. Never 0.
    pub seconds: u64,
    /// The message for callers that exceed the rate.
    pub refusal: &'static str,
    /// The most that one request counts, in calls. It is 1, unless the rate counts the values in a request.
    pub cost_max: u64,
}

impl Rate {
    /// A number of calls per second.
    pub const fn per_second(bucket: &'static str, calls: u64) -> Self {
        Self { bucket, calls, seconds: 1, refusal: "Rate exceeded", cost_max: 1 }
    }
}

/// Returns the rate of an operation from the Region and the operation's name. `None` means no limit.
pub type RateOf = fn(&Region, &'static str) -> Option<Rate>;

/// A rate with its service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NamedRate {
    /// The service's signing name.
    pub service: &'static str,
    /// The default.
    pub rate: Rate,
}

impl NamedRate {
    /// The name for operators, such as `kms:symmetric`.
    pub fn name(&self) -> String {
        format!("{}:{}", self.service, self.rate.bucket)
    }
}

/// Calls that one node has admitted, for the others.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RateUse {
    /// The account.
    pub account: AccountId,
    /// [`NamedRate::name`]
    pub name: String,
    /// The resource that has the limit. Empty for a limit of the account.
    pub resource: String,
    /// Number of calls.
    pub calls: u64,
}

/// Enforces the request rates of one Region on one node.
pub struct Rates {
    region: Region,
    services: Vec<(&'static str, RateOf)>,
    /// By name.
    known: BTreeMap<String, NamedRate>,
    is_enabled: AtomicBool,
    /// The number of nodes that share the limits. Never 0.
    nodes: AtomicU64,
    accounts: Mutex<Accounts>,
    /// Called when [`Rates::take_uses`] has something to return.
    on_use: Box<dyn Fn() + Send + Sync>,
}

/// An account exceeds its rate: ThrottlingException with [`Rate::refusal`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Exceeded(&'static str);

impl Rates {
    /// The rates of `services` in `region`, for a single node until [`Rates::share_among`] is called.
    pub fn new(region: Region, services: impl IntoIterator<Item = (&'static str, RateOf)>) -> Self {
        let services = services.into_iter().collect();
        Self {
            region,
            services,
            known: BTreeMap::new(),
            is_enabled: AtomicBool::new(true),
            nodes: AtomicU64::new(1),
            accounts: Mutex::default(),
            on_use: Box::new(|| {}),
        }
    }

    /// Adds the list of all rates, for operators and other nodes. `on_use` is called when there are calls to report to
    /// the other nodes.
    #[must_use]
    pub fn shared(self, all: impl IntoIterator<Item = NamedRate>, on_use: impl Fn() + Send + Sync + 'static) -> Self {
        Self { known: all.into_iter().map(|named| (named.name(), named)).collect(), on_use: Box::new(on_use), ..self }
    }

    /// All rates with their defaults, by name.
    pub fn known(&self) -> &BTreeMap<String, NamedRate> {
        &self.known
    }

    /// Switches all rates on or off.
    pub fn set_enabled(&self, is_enabled: bool) {
        self.is_enabled.store(is_enabled, Ordering::Relaxed);
    }

    /// False if all rates are switched off.
    pub fn is_enabled(&self) -> bool {
        self.is_enabled.load(Ordering::Relaxed)
    }

    /// Replaces the rates that operators have set: the account, the rate's name, and calls per second.
    pub fn set_own_rates(&self, own: impl IntoIterator<Item = (AccountId, String, u64)>) {
        let mut rates: BTreeMap<AccountId, BTreeMap<_, _>> = BTreeMap::new();
        for (account, name, calls) in own {
            // Another version may know other rates.
            if let Some(NamedRate { service, rate }) = self.known.get(&name) {
                rates.entry(account).or_default().insert((*service, rate.bucket), calls.max(1));
            }
        }
        self.accounts().overrides = rates;
    }

    /// Returns the calls that the other nodes have not been told of.
    pub fn take_uses(&self) -> Vec<RateUse> {
        let Accounts { buckets, to_report, .. } = &mut *self.accounts();
        let take = |(account, key): (AccountId, BucketKey)| {
            let calls = buckets.get_mut(&account)?.get_mut(&key)?.take_unreported();
            Some(RateUse { account, name: format!("{}:{}", key.service, key.bucket), resource: key.resource, calls })
        };
        to_report.drain(..).filter_map(take).collect()
    }

    /// Counts calls that another node has admitted.
    pub fn add_use(&self, used: RateUse, now: Timestamp) {
        let Some(NamedRate { service, rate }) = self.known.get(&used.name) else { return };
        let mut accounts = self.accounts();
        let now = nanos(now);
        let pace = Pace::of(accounts.rate(&used.account, service, *rate), self.nodes.load(Ordering::Relaxed));
        let key = BucketKey { service, bucket: rate.bucket, resource: used.resource };
        if let Some(bucket) = accounts.bucket(&used.account, key, now) {
            bucket.add_use(pace, used.calls, now);
        }
    }

    /// Sets the number of nodes that share the limits, including this one.
    pub fn share_among(&self, nodes: usize) {
        self.nodes.store(u64::try_from(nodes).unwrap_or(u64::MAX).max(1), Ordering::Relaxed);
    }

    /// Counts a call of `account` at `now`. A call that is rejected is not counted.
    ///
    /// # Errors
    /// [`Exceeded`], also for a new account while [`RATED_ACCOUNTS_MAX`] others make calls.
    pub fn admit(
        &self,
        account: &AccountId,
        service: &'static str,
        operation: &'static str,
        now: Timestamp,
    ) -> Result<(), Exceeded> {
        let rate_of = self.services.iter().find(|(name, _)| *name == service).map(|(_, rate_of)| rate_of);
        let rate = rate_of.and_then(|rate_of| rate_of(&self.region, operation));
        rate.map_or(Ok(()), |rate| self.admit_by(account, service, rate, now))
    }

    /// Counts a call by a rate that only the service knows, such as that of a key's spec.
    ///
    /// # Errors
    /// As [`Rates::admit`]
    pub fn admit_by(
        &self,
        account: &AccountId,
        service: &'static str,
        rate: Rate,
        now: Timestamp,
    ) -> Result<(), Exceeded> {
        self.admit_use_of("", account, service, rate, now)
    }

    /// Counts a call that uses a resource with its own limit, such as a custom key store. All callers share the limit. An owner
    /// must have few such resources, because each has a bucket.
    ///
    /// # Errors
    /// As [`Rates::admit`]
    pub fn admit_use_of(
        &self,
        resource: &str,
        owner: &AccountId,
        service: &'static str,
        rate: Rate,
        now: Timestamp,
    ) -> Result<(), Exceeded> {
        self.take(owner, NamedRate { service, rate }, resource, Cost::IfAdmitted(1), now)
    }

    /// Counts a request as `cost` calls. It is admitted if one call would be, and later requests wait until its debt is paid.
    ///
    /// # Errors
    /// As [`Rates::admit`]
    pub fn admit_costing(
        &self,
        account: &AccountId,
        rate: NamedRate,
        cost: u64,
        now: Timestamp,
    ) -> Result<(), Exceeded> {
        self.take(account, rate, "", Cost::IfAdmitted(cost), now)
    }

    /// Adds to the cost of a request that was admitted.
    pub fn charge(&self, account: &AccountId, rate: NamedRate, cost: u64, now: Timestamp) {
        // It fails only if the account has no bucket.
        let _ = self.take(account, rate, "", Cost::Owed(cost), now);
    }

    /// Takes from a bucket. `resource` is empty for a limit of the account's calls.
    fn take(
        &self,
        account: &AccountId,
        NamedRate { service, rate }: NamedRate,
        resource: &str,
        cost: Cost,
        now: Timestamp,
    ) -> Result<(), Exceeded> {
        if !self.is_enabled() {
            return Ok(());
        }

        let mut accounts = self.accounts();
        let now = nanos(now);
        let rate = accounts.rate(account, service, rate);
        let pace = Pace::of(rate, self.nodes.load(Ordering::Relaxed));
        let key = || BucketKey { service, bucket: rate.bucket, resource: resource.to_owned() };
        let bucket = accounts.bucket(account, key(), now).ok_or(Exceeded(rate.refusal))?;

        match cost {
            Cost::IfAdmitted(_) if !bucket.has_room(pace, now) => {
                if bucket.is_log_due(now) {
                    drop(accounts);
                    log_throttled(account, NamedRate { service, rate });
                }
                return Err(Exceeded(rate.refusal));
            }
            Cost::IfAdmitted(calls) | Cost::Owed(calls) => bucket.take(pace, calls, now),
        }

        if bucket.is_report_due(pace) {
            accounts.to_report.push((account.clone(), key()));
            (self.on_use)();
        }
        Ok(())
    }

    fn accounts(&self) -> MutexGuard<'_, Accounts> {
        self.accounts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// What a request takes from a bucket, in calls.
#[derive(Clone, Copy)]
enum Cost {
    IfAdmitted(u64),
    Owed(u64),
}

fn nanos(at: Timestamp) -> u64 {
    at.as_millis().saturating_mul(NANOS_PER_MILLI)
}

fn log_throttled(account: &AccountId, named: NamedRate) {
    let name = named.name();
    let Rate { calls, seconds, .. } = named.rate;
    tracing::warn!(
        "throttled account {account} at {calls} calls in {seconds} s. To raise the rate: lockstep operator rate set --account {account} \
         {name} CALLS_PER_SECOND"
    );
}

/// Identifies one of an account's token buckets.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct BucketKey {
    service: &'static str,
    /// See [`Rate::bucket`].
    bucket: &'static str,
    /// The resource that the bucket limits. Empty for a limit of the account, which allocates no memory.
    resource: String,
}

/// The buckets of recent callers.
#[derive(Default)]
struct Accounts {
    buckets: BTreeMap<AccountId, BTreeMap<BucketKey, Bucket>>,
    /// Calls per second that operators have set, by service and bucket.
    overrides: BTreeMap<AccountId, BTreeMap<(&'static str, &'static str), u64>>,
    /// The buckets whose calls the other nodes should learn of.
    to_report: Vec<(AccountId, BucketKey)>,
    swept_at: u64,
}

impl Accounts {
    /// The account's own rate, or else the `default`.
    fn rate(&self, account: &AccountId, service: &'static str, default: Rate) -> Rate {
        let own = self.overrides.get(account).and_then(|own| own.get(&(service, default.bucket)));
        own.map_or(default, |&calls| Rate { calls, seconds: 1, ..default })
    }

    /// The account's bucket. `None` if there are too many accounts.
    fn bucket(&mut self, account: &AccountId, key: BucketKey, now: u64) -> Option<&mut Bucket> {
        if !self.buckets.contains_key(account) {
            self.make_room(now);
            if self.buckets.len() >= RATED_ACCOUNTS_MAX {
                return None;
            }
        }

        // Clones the id for new accounts only, not for each call.
        let of_account = match self.buckets.contains_key(account) {
            true => self.buckets.get_mut(account)?,
            false => self.buckets.entry(account.clone()).or_default(),
        };
        Some(of_account.entry(key).or_default())
    }

    /// Drops accounts whose buckets are all full again: a new bucket has the same state. Not on every call, because it takes
    /// time.
    fn make_room(&mut self, now: u64) {
        let since = now.abs_diff(self.swept_at);
        if self.buckets.len() >= RATED_ACCOUNTS_MAX && since >= RATES_SWEEP_MILLIS * NANOS_PER_MILLI {
            self.swept_at = now;
            self.buckets.retain(|_, buckets| buckets.values().any(|bucket| !bucket.is_full(now)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn account(number: usize) -> AccountId {
        format!("{number:012}").parse().expect("an account")
    }

    fn rate_of(_: &Region, operation: &'static str) -> Option<Rate> {
        match operation {
            "Read" | "Write" => Some(Rate::per_second("data", 40)),
            "Often" => Some(Rate::per_second(operation, 2_000)),
            "Seldom" => Some(Rate { seconds: 4, refusal: "Not so fast", ..Rate::per_second(operation, 1) }),
            "Freely" => None,
            _ => Some(Rate::per_second(operation, 5)),
        }
    }

    fn rates(nodes: usize) -> Rates {
        let services: [(_, RateOf); 2] = [("one", rate_of), ("other", rate_of)];
        let rates = Rates::new("us-west-1".parse().expect("a Region"), services);
        rates.share_among(nodes);
        let all = ["Read", "Often", "Create"].map(|operation| rate_of(&rates.region, operation).expect("a rate"));
        rates.shared(all.map(|rate| NamedRate { service: "one", rate }), || {})
    }

    /// The number of admitted calls out of `calls` at `millis`.
    fn admitted(rates: &Rates, operation: &'static str, millis: u64, calls: usize) -> usize {
        let now = Timestamp::from_millis(1_700_000_000_000 + millis);
        let admit = |_: &usize| rates.admit(&account(1), "one", operation, now).is_ok();
        (0..calls).filter(admit).count()
    }

    /// Checks an operation on one of `nodes` nodes: the calls admitted at once, and in each of the following seconds.
    fn check(nodes: usize, operation: &'static str, at_once: usize, per_second: &[usize]) {
        let rates = rates(nodes);
        let ten_times = |at: u64, calls: usize| (0..10).map(|n| admitted(&rates, operation, at + n * 100, calls)).sum();
        assert_eq!(admitted(&rates, operation, 0, 20_000), at_once, "{operation:?} at once");
        let found: Vec<usize> = (0..per_second.len() as u64).map(|n| ten_times(100 + n * 1000, 2_000)).collect();
        assert_eq!(found, per_second, "{operation:?} of {nodes}");
    }

    #[test]
    fn an_account_is_served_at_its_rate() {
        check(1, "Create", 5, &[5, 5, 5]);
        check(1, "Often", 2_000, &[2_000, 2_000]);
        check(1, "Write", 40, &[40, 40]);
        // One call in four seconds: one at once, and the next after four seconds.
        check(1, "Seldom", 1, &[0, 0, 0, 1, 0]);
        check(1, "Freely", 20_000, &[20_000]);
    }

    #[test]
    fn a_client_of_one_node_gets_the_whole_rate() {
        check(3, "Write", 40, &[40, 40]);
        check(9, "Create", 5, &[5, 5, 5]);
    }

    /// Offers each of `nodes` nodes as many calls as `demand` says, every 10 ms for a minute. Nodes report every 50 ms. Returns the
    /// calls admitted in each step.
    fn simulate(nodes: usize, operation: &'static str, demand: impl Fn(usize, u64) -> usize) -> Vec<usize> {
        let cluster: Vec<Rates> = (0..nodes).map(|_| rates(nodes)).collect();
        let mut admitted_by_step = Vec::new();
        for millis in (0..60_000).step_by(10) {
            let mut count = 0;
            for (node, rates) in cluster.iter().enumerate() {
                count += admitted(rates, operation, millis, demand(node, millis));
            }
            admitted_by_step.push(count);

            if millis % 50 == 40 {
                exchange_reports(&cluster, Timestamp::from_millis(1_700_000_000_000 + millis));
            }
        }
        admitted_by_step
    }

    /// Reports each node's admitted calls to all other nodes.
    fn exchange_reports(cluster: &[Rates], now: Timestamp) {
        for (sender_index, sender) in cluster.iter().enumerate() {
            for used in sender.take_uses() {
                for (_, receiver) in cluster.iter().enumerate().filter(|(index, _)| *index != sender_index) {
                    receiver.add_use(used.clone(), now);
                }
            }
        }
    }

    #[test]
    fn all_nodes_together_stay_within_a_fifth_above_the_rate() {
        type Demand = fn(usize, u64) -> bool;
        let demands: [(&str, Demand); 4] = [
            ("everywhere", |_, _| true),
            ("moving", |node, millis| millis / 1_700 % 3 == node as u64),
            ("in bursts", |_, millis| millis % 3_000 < 100),
            ("a pause, then everywhere", |node, millis| {
                (node == 0 && millis % 15_000 < 8_900) || millis % 15_000 >= 9_900
            }),
        ];
        for (nodes, operation, rate) in [(3, "Create", 5), (3, "Read", 40), (5, "Read", 40), (7, "Read", 40)] {
            for (name, demand) in demands {
                let steps = simulate(nodes, operation, |node, millis| if demand(node, millis) { rate } else { 0 });
                let most = steps.windows(1_000).map(|window| window.iter().sum::<usize>()).max().expect("a minute");
                assert!(most <= 12 * rate, "{nodes} nodes, {name}: {most} calls in 10 s at {rate} per second");
                let total: usize = steps.iter().sum();
                assert!(name == "in bursts" || total >= 55 * rate, "{nodes} nodes, {name}: {total} calls in a minute");
            }
        }
    }

    #[test]
    fn calls_far_below_the_rate_are_not_reported() {
        let rates = rates(3);
        assert_eq!((admitted(&rates, "Often", 0, 99), rates.take_uses()), (99, vec![]));
        admitted(&rates, "Often", 0, 2);
        let used = RateUse { account: account(1), name: "one:Often".to_owned(), resource: String::new(), calls: 101 };
        assert_eq!((rates.take_uses(), rates.take_uses()), (vec![used], vec![]));
    }

    #[test]
    fn only_operations_of_one_bucket_share_it() {
        let rates = rates(1);
        assert_eq!(admitted(&rates, "Read", 0, 100), 40);
        assert_eq!(admitted(&rates, "Write", 0, 1), 0, "of the same bucket");
        assert_eq!(admitted(&rates, "Create", 0, 10), 5);
        assert_eq!(admitted(&rates, "Delete", 0, 10), 5, "of its own");
        let now = Timestamp::from_millis(1_700_000_000_000);
        assert_eq!(rates.admit(&account(2), "one", "Read", now), Ok(()), "another account");
        assert_eq!(rates.admit(&account(1), "other", "Read", now), Ok(()), "another service");
        assert_eq!(rates.admit(&account(1), "third", "Read", now), Ok(()), "a service without rates");
        let admitted = |resource| {
            let admit =
                |_: &usize| rates.admit_use_of(resource, &account(1), "one", Rate::per_second("data", 40), now).is_ok();
            (0..100).filter(admit).count()
        };
        assert_eq!([admitted("a"), admitted("a"), admitted("b")], [40, 0, 40], "each resource has its own");
    }

    #[test]
    fn an_operators_rate_holds_for_one_account() {
        let rates = rates(1);
        let own = |number, name: &str, calls| (account(number), name.to_owned(), calls);
        rates.set_own_rates([own(1, "one:data", 1_000), own(2, "one:Create", 1), own(1, "one:unknown", 1)]);
        assert_eq!([admitted(&rates, "Read", 0, 2_000), admitted(&rates, "Create", 0, 2_000)], [1_000, 5]);
        rates.set_own_rates([]);
        assert_eq!(admitted(&rates, "Read", 1_000, 2_000), 40);
        rates.set_enabled(false);
        assert_eq!(admitted(&rates, "Read", 1_000, 2_000), 2_000);
    }

    #[test]
    fn a_clock_that_is_set_back_blocks_no_caller() {
        let rates = rates(1);
        assert_eq!(admitted(&rates, "Create", 3_600_000, 10), 5);
        assert_eq!(admitted(&rates, "Create", 0, 10), 0);
        assert_eq!(admitted(&rates, "Create", 1_000, 10), 5);
    }

    #[test]
    fn memory_is_bounded_and_given_back() {
        let rates = rates(1);
        let call = |number: usize, millis: u64| {
            rates.admit(&account(number), "one", "Create", Timestamp::from_millis(1_700_000_000_000 + millis))
        };
        for number in 0..RATED_ACCOUNTS_MAX {
            assert_eq!(call(number, 0), Ok(()));
        }
        assert_eq!(call(RATED_ACCOUNTS_MAX, 10), Err(Exceeded("Rate exceeded")), "all others call");
        assert_eq!(call(0, 10), Ok(()), "who is known goes on");
        assert_eq!(call(RATED_ACCOUNTS_MAX, 1_000), Ok(()), "the others' buckets are full again");
        assert!(rates.accounts.lock().expect("sound").buckets.len() <= 2);
    }

    #[test]
    fn a_costly_request_is_admitted_and_later_ones_wait_for_its_debt() {
        let rate = NamedRate { service: "lockstep", rate: Rate { cost_max: 1_000, ..Rate::per_second("values", 10) } };
        let rates = Rates::new("us-east-1".parse().unwrap(), []);
        let account: AccountId = "111122223333".parse().unwrap();
        let at = |seconds: u64| Timestamp::from_millis(1_000_000 + seconds * 1_000);
        let is_admitted = |cost, seconds| rates.admit_costing(&account, rate, cost, at(seconds)).is_ok();

        assert_eq!([is_admitted(1_000, 0), is_admitted(1, 99), is_admitted(1, 100)], [true, false, true]);
        rates.charge(&account, rate, 500, at(200));
        assert_eq!([is_admitted(1, 249), is_admitted(1, 250)], [false, true]);
    }
}
