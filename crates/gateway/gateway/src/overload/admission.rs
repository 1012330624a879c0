//! Admission control: decides which calls run, wait or are throttled. Every account has its share of the node.
//!
//! An account may run as many calls as there are free slots beside its own: one account alone takes half of the slots,
//! and two take a third each. It never runs more than its configured limit. Further calls of the account wait in its
//! own queue, which is bounded in the same way. The queues are served round-robin, so an account with few calls never
//! waits behind one with many. If its account's queue is full, a call is throttled.
//!
//! Only a flood beside a quiet account ([`crate::overload::flood`]) lowers the limit ([`crate::overload::concurrency_limit`]).
//! The flood then waits here, and not in the queues that the quiet account's calls pass, too. The response of one call starts the next.
//!
//! A slow call does not count for a lowered limit. If it only waits for its client to read, it also gives up its slot.
//!
//! The bound by free slots is the dynamic threshold of shared buffers (Choudhury and Hahne, 1998).
//!
//! `docs/decisions/0017-each-account-has-its-share-of-a-node.md` has the reasons.

mod running_calls;
mod unread_responses;

use crate::limits::{self, Limits};
use crate::overload::concurrency_limit::ConcurrencyLimit;
use crate::overload::flood::FloodDetector;
use foldhash::fast::RandomState;
use running_calls::{RunningCalls, Ticket};
use state_machine::AccountId;
use std::collections::{HashMap, VecDeque};
use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::{Notify, oneshot};
use tokio::time::Instant;
use unread_responses::UnreadResponses;

/// The callers that have one share of the slots, and one queue.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Tenant {
    /// An account: the signature was valid.
    Account(AccountId),
    /// All callers unknown to this node, together. They wait for a read barrier.
    Unauthenticated,
}

/// The account makes more calls than the node can accept from it now.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Throttled;

/// The running and waiting calls of a gateway.
#[derive(Debug)]
pub(crate) struct Admission {
    state: Mutex<State>,
    /// Notified of every call.
    called: Notify,
    /// Notified of every call that has to wait.
    queued: Notify,
}

/// The slot of a running call. Dropping it releases it.
#[derive(Debug)]
pub(crate) struct Slot {
    admission: Arc<Admission>,
    tenant: Tenant,
    ticket: Ticket,
}

/// A slot for a waiting call, before it is sent.
struct Grant {
    receiver: oneshot::Sender<Slot>,
    tenant: Tenant,
    ticket: Ticket,
}

/// The state of a new call that was not throttled.
enum Arrival {
    Running(Ticket),
    Waiting(oneshot::Receiver<Slot>),
}

/// The slots and queues. It reads no clock.
#[derive(Debug)]
struct State {
    /// Maximum number of running calls.
    running_max: usize,
    /// Maximum number of waiting calls.
    waiting_max: usize,
    /// Maximum number of running calls per tenant.
    tenant_max: usize,
    flood: FloodDetector,
    /// The limit per tenant during a flood beside a quiet account.
    lowered_limit: Option<ConcurrencyLimit>,
    /// False if the lowered limit applies only to unauthenticated callers, because the flood is theirs.
    limits_accounts: bool,
    /// When a flooded node next looks for a quiet account.
    next_review_at: Instant,
    running: usize,
    waiting: usize,
    last_ticket: Ticket,
    unread: UnreadResponses,
    /// Tenants with running or waiting calls.
    tenants: HashMap<Tenant, TenantCalls, RandomState>,
    /// Tenants with waiting calls, each once. The first one is next.
    round_robin: VecDeque<Tenant>,
    /// Access keys of accounts that were throttled recently.
    throttled: HashMap<String, Tenant>,
}

#[derive(Debug, Default)]
struct TenantCalls {
    running: RunningCalls,
    waiting: VecDeque<oneshot::Sender<Slot>>,
}

impl Admission {
    /// Creates the state without any calls.
    pub fn new(limits: &Limits) -> Arc<Self> {
        let now = Instant::now();
        let state = State {
            running_max: limits.calls_max,
            waiting_max: limits.waiting_max,
            tenant_max: limits.calls_per_account_max,
            flood: FloodDetector::new(now),
            lowered_limit: None,
            limits_accounts: false,
            next_review_at: now,
            running: 0,
            waiting: 0,
            last_ticket: 0,
            // Their requests keep memory, too. At least half of that stays free.
            unread: UnreadResponses::new(limits.requests_bytes_max / 2),
            tenants: HashMap::default(),
            round_robin: VecDeque::new(),
            throttled: HashMap::new(),
        };
        Arc::new(Self { state: Mutex::new(state), called: Notify::new(), queued: Notify::new() })
    }

    /// Waits for the next call. Returns at once if there was one since the last wait.
    pub async fn next_call(&self) {
        self.called.notified().await;
    }

    /// Waits for a slot for a call of `tenant`.
    ///
    /// # Errors
    /// [`Throttled`], at once if too many calls of the tenant wait, or else after [`limits::WAIT_MAX`].
    pub async fn enter(self: &Arc<Self>, tenant: Tenant) -> Result<Slot, Throttled> {
        self.called.notify_one();
        let now = Instant::now();
        let arrival = self.lock().arrive(&tenant, now)?;
        let slot = match arrival {
            Arrival::Running(ticket) => return Ok(Slot { admission: self.clone(), tenant, ticket }),
            Arrival::Waiting(slot) => slot,
        };

        self.queued.notify_one();
        let slot = tokio::time::timeout(limits::WAIT_MAX, slot).await;
        slot.ok().and_then(Result::ok).ok_or(Throttled)
    }

    /// Starts the calls that wait behind slow ones, for as long as the gateway serves.
    pub async fn review_slow_calls(self: &Arc<Self>) -> Infallible {
        loop {
            self.queued.notified().await;
            while self.lock().waiting > 0 {
                tokio::time::sleep(limits::SLOW_CALL_REVIEW_INTERVAL).await;
                let granted = self.lock().pass_slow_calls(Instant::now());
                self.hand_over(granted);
            }
        }
    }

    /// Remembers that the calls with this access key are throttled. Their signature was valid.
    pub fn remember_throttled(&self, access_key_id: &str, tenant: Tenant) {
        let mut state = self.lock();
        if state.throttled.len() >= limits::THROTTLED_KEYS_MAX {
            state.throttled.clear();
        }
        state.throttled.insert(access_key_id.to_owned(), tenant);
    }

    /// Returns true if a call that claims this access key would be throttled if the claim were true. Its body and its signature
    /// then need no check. A caller with another's access key can see that the other is throttled, but does not use its rate.
    pub fn would_throttle(&self, access_key_id: &str) -> bool {
        let mut state = self.lock();
        let Some(tenant) = state.throttled.get(access_key_id) else { return false };
        if !state.may_run(tenant) && !state.may_wait(tenant) {
            return true;
        }
        state.throttled.remove(access_key_id);
        false
    }

    /// Returns true if the node has a standing backlog of calls.
    pub fn is_flooded(&self) -> bool {
        self.lock().flood.is_flooded(Instant::now())
    }

    /// Returns the number of calls that a busy tenant may run now.
    pub fn tenant_limit(&self) -> usize {
        let state = self.lock();
        if state.flood.is_flooded(Instant::now()) { state.tenant_limit() } else { state.tenant_max }
    }

    /// Returns the numbers of running and of waiting calls.
    pub fn counts(&self) -> (usize, usize) {
        let state = self.lock();
        (state.running, state.waiting)
    }

    /// Sends slots to waiting calls. The lock must not be held: if a call has stopped waiting, its slot is dropped
    /// here, which takes the lock.
    fn hand_over(self: &Arc<Self>, granted: Vec<Grant>) {
        for Grant { receiver, tenant, ticket } in granted {
            drop(receiver.send(Slot { admission: self.clone(), tenant, ticket }));
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Slot {
    /// Records that the call has a response of this length, and only waits for its client to read it. Call it once.
    pub fn respond(&self, bytes: usize) {
        let now = Instant::now();
        let granted = self.admission.lock().respond(&self.tenant, self.ticket, bytes, now);
        self.admission.hand_over(granted);
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let now = Instant::now();
        let granted = self.admission.lock().end(&self.tenant, self.ticket, now);
        self.admission.hand_over(granted);
    }
}

impl State {
    /// Starts a new call, or queues it.
    fn arrive(&mut self, tenant: &Tenant, now: Instant) -> Result<Arrival, Throttled> {
        let earlier_calls = self.tenants.get(tenant).map_or(0, TenantCalls::count);
        self.flood.record_arrival(tenant, earlier_calls + 1, now);
        // While calls wait, the limit changes only where they are also started.
        if self.waiting == 0 {
            self.review_limit(now);
        }

        if !self.may_run(tenant) {
            return self.wait(tenant.clone()).map(Arrival::Waiting);
        }
        Ok(Arrival::Running(self.start(tenant, now)))
    }

    /// Lowers the limit during a flood beside a quiet account, and restores it afterwards.
    fn review_limit(&mut self, now: Instant) {
        if !self.flood.is_flooded(now) {
            self.lowered_limit = None;
            return;
        }
        if now < self.next_review_at {
            return;
        }

        self.next_review_at = now + limits::QUIET_REVIEW_INTERVAL;
        self.limits_accounts = self.flood.is_caused_by_accounts();
        if !self.flood.has_quiet_account() {
            self.lowered_limit = None;
        } else if self.lowered_limit.is_none() {
            self.lowered_limit = Some(ConcurrencyLimit::new(self.tenant_max, now));
        }
    }

    fn tenant_limit(&self) -> usize {
        self.lowered_limit.as_ref().map_or(self.tenant_max, ConcurrencyLimit::get)
    }

    fn waiting_of(&self, tenant: &Tenant) -> usize {
        self.tenants.get(tenant).map_or(0, |calls| calls.waiting.len())
    }

    /// Returns true if a lowered limit applies to the tenant while it is busy.
    fn may_limit(&self, tenant: &Tenant) -> bool {
        self.limits_accounts || *tenant == Tenant::Unauthenticated
    }

    /// Returns true if the tenant's share has a free slot for the next of `calls`.
    fn has_slot(&self, tenant: &Tenant, calls: Option<&TenantCalls>) -> bool {
        let free = self.running_max - self.running;
        let running = calls.map_or(0, |calls| calls.running.count());
        if running >= free.min(self.tenant_max) {
            return false;
        }

        let Some(limit) = self.lowered_limit.as_ref().filter(|_| self.may_limit(tenant)) else { return true };
        calls.is_none_or(|calls| !calls.is_busy() || calls.running.count_working() < limit.get())
    }

    /// Returns true if a new call may start at once. It never overtakes its tenant's waiting calls.
    fn may_run(&self, tenant: &Tenant) -> bool {
        let calls = self.tenants.get(tenant);
        calls.is_none_or(|calls| calls.waiting.is_empty()) && self.has_slot(tenant, calls)
    }

    /// Returns true if the tenant has fewer waiting calls than there are free places in all queues.
    fn may_wait(&self, tenant: &Tenant) -> bool {
        self.waiting_of(tenant) < self.waiting_max - self.waiting
    }

    fn start(&mut self, tenant: &Tenant, now: Instant) -> Ticket {
        self.running += 1;
        self.last_ticket += 1;
        self.tenants.entry(tenant.clone()).or_default().running.add(self.last_ticket, now);
        self.last_ticket
    }

    fn wait(&mut self, tenant: Tenant) -> Result<oneshot::Receiver<Slot>, Throttled> {
        if !self.may_wait(&tenant) {
            return Err(Throttled);
        }

        let (sender, receiver) = oneshot::channel();
        if self.waiting_of(&tenant) == 0 {
            self.round_robin.push_back(tenant.clone());
        }
        self.tenants.entry(tenant).or_default().waiting.push_back(sender);
        self.waiting += 1;
        Ok(receiver)
    }

    /// Records that a call has its response, and returns the waiting calls that may start now.
    fn respond(&mut self, tenant: &Tenant, ticket: Ticket, bytes: usize, now: Instant) -> Vec<Grant> {
        let call = self.calls_of(tenant).running.get_mut(ticket);
        call.response_bytes = Some(limits::REQUEST_BYTES_RESERVED + bytes);
        let started_at = call.started_at;
        self.record_latency(tenant, started_at, now);
        self.grant(now)
    }

    /// Releases a slot, and returns the waiting calls that may start now.
    fn end(&mut self, tenant: &Tenant, ticket: Ticket, now: Instant) -> Vec<Grant> {
        if self.unread.remove(tenant, ticket) {
            return Vec::new(); // it has already given up its slot
        }

        self.running -= 1;
        let call = self.calls_of(tenant).running.remove(ticket);
        if call.response_bytes.is_none() {
            self.record_latency(tenant, call.started_at, now);
        }
        if self.calls_of(tenant).count() == 0 {
            self.tenants.remove(tenant);
        }

        self.flood.record_completion(self.running + self.waiting, now);
        self.review_limit(now);
        self.grant(now)
    }

    fn record_latency(&mut self, tenant: &Tenant, started_at: Instant, now: Instant) {
        if self.may_limit(tenant)
            && let Some(limit) = &mut self.lowered_limit
            && self.tenants[tenant].is_busy()
        {
            limit.record(started_at, now);
        }
    }

    /// Finds the slow calls, and frees the slots of unread responses. Returns the waiting calls that may start now.
    fn pass_slow_calls(&mut self, now: Instant) -> Vec<Grant> {
        for (tenant, calls) in &mut self.tenants {
            for call in calls.running.mark_slow(now) {
                if let Some(bytes) = call.response_bytes
                    && self.unread.try_add(tenant, call.ticket, bytes)
                {
                    calls.running.remove(call.ticket);
                    self.running -= 1;
                }
            }
        }
        self.tenants.retain(|_, calls| calls.count() > 0);

        self.review_limit(now);
        self.grant(now)
    }

    fn calls_of(&mut self, tenant: &Tenant) -> &mut TenantCalls {
        self.tenants.get_mut(tenant).expect("a tenant with running or waiting calls is counted")
    }

    /// Starts the waiting calls that may run now, tenant by tenant.
    fn grant(&mut self, now: Instant) -> Vec<Grant> {
        let mut granted = Vec::new();
        let mut passed_over = 0;
        // Stop after a full round in which no tenant had a slot.
        while passed_over < self.round_robin.len() {
            let tenant = self.round_robin.pop_front().expect("the loop's condition says that there is one");
            if !self.has_slot(&tenant, self.tenants.get(&tenant)) {
                self.round_robin.push_back(tenant);
                passed_over += 1;
                continue;
            }

            let calls = self.calls_of(&tenant);
            let receiver = calls.waiting.pop_front().expect("a tenant in the queue has a waiting call");
            self.waiting -= 1;
            passed_over = 0;
            // A closed channel belongs to a call that has timed out or was cancelled.
            if !receiver.is_closed() {
                let ticket = self.start(&tenant, now);
                granted.push(Grant { receiver, tenant: tenant.clone(), ticket });
            }

            let calls = &self.tenants[&tenant];
            if !calls.waiting.is_empty() {
                self.round_robin.push_back(tenant);
            } else if calls.count() == 0 {
                self.tenants.remove(&tenant);
            }
        }
        granted
    }
}

impl TenantCalls {
    fn count(&self) -> usize {
        self.running.count() + self.waiting.len()
    }

    /// Returns true if the tenant has too many calls to be exempt from a lowered limit.
    fn is_busy(&self) -> bool {
        self.count() >= limits::EXEMPT_CALLS_MAX
    }
}

#[cfg(test)]
mod properties;

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt as _;
    use std::pin::Pin;

    pub(super) type Entering = Pin<Box<dyn Future<Output = Result<Slot, Throttled>>>>;

    pub(super) fn admission(running_max: usize, tenant_max: usize, waiting_max: usize) -> Arc<Admission> {
        let limits =
            Limits { calls_max: running_max, calls_per_account_max: tenant_max, waiting_max, ..Limits::default() };
        Admission::new(&limits)
    }

    pub(super) fn account(number: usize) -> Tenant {
        Tenant::Account(format!("{number:012}").parse().expect("an account"))
    }

    /// What became of the calls of one account.
    struct Calls {
        running: Vec<Slot>,
        waiting: Vec<Entering>,
        throttled: usize,
    }

    /// Starts calls of the account with this number.
    fn enter(admission: &Arc<Admission>, number: usize, calls: usize) -> Calls {
        let mut running = Vec::new();
        let mut waiting = Vec::new();
        let mut throttled = 0;
        for _ in 0..calls {
            let own = admission.clone();
            let mut entering: Entering = Box::pin(async move { own.enter(account(number)).await });
            match entering.as_mut().now_or_never() {
                Some(Ok(slot)) => running.push(slot),
                Some(Err(Throttled)) => throttled += 1,
                None => waiting.push(entering),
            }
        }
        Calls { running, waiting, throttled }
    }

    #[tokio::test]
    async fn each_account_has_its_share_of_slots_and_of_the_queue() {
        // Slots, limit per tenant and queue. Then for each account: the number of its calls, and how many run, wait and
        // are throttled.
        type Row<'a> = ((usize, usize, usize), &'a [(usize, usize, usize, usize)]);
        let rows: [Row<'_>; 6] = [
            ((1, 8, 0), &[(3, 1, 0, 2), (1, 0, 0, 1)]),
            ((64, 8, 4), &[(20, 8, 2, 10), (20, 8, 1, 11), (1, 1, 0, 0)]),
            // The first account takes half of the slots, the next one half of the rest.
            ((64, 100, 0), &[(100, 32, 0, 68), (100, 16, 0, 84), (100, 8, 0, 92)]),
            ((64, 100, 64), &[(100, 32, 32, 36), (100, 16, 16, 68), (3, 3, 0, 0)]),
            ((64, 100, 64), &[(5, 5, 0, 0), (60, 30, 30, 0)]),
            ((64, 1, 64), &[(5, 1, 4, 0), (5, 1, 4, 0)]),
        ];
        for ((running_max, tenant_max, waiting_max), accounts) in rows {
            let admission = admission(running_max, tenant_max, waiting_max);
            let mut held = Vec::new();
            for (number, (calls, running, waiting, throttled)) in accounts.iter().enumerate() {
                let found = enter(&admission, number, *calls);
                let counts = (found.running.len(), found.waiting.len(), found.throttled);
                assert_eq!(counts, (*running, *waiting, *throttled), "account {number} of {accounts:?}");
                held.push(found);
            }
            drop(held);
            assert!(admission.lock().tenants.is_empty() || admission.counts().0 == 0);
        }
    }

    #[tokio::test]
    async fn queues_are_served_round_robin_and_in_order() {
        let admission = admission(1, 1, 64);
        let Calls { running, waiting: mut many, .. } = enter(&admission, 1, 10);
        let Calls { waiting: mut few, .. } = enter(&admission, 2, 3);
        drop(running);
        for _ in 0..3 {
            let slot = many.remove(0).now_or_never().expect("it is next").expect("a slot");
            assert!(few[0].as_mut().now_or_never().is_none(), "one at a time");
            drop(slot);
            assert!(few.remove(0).now_or_never().expect("it is next").is_ok());
        }
    }

    #[tokio::test]
    async fn a_call_that_gave_up_waiting_is_passed_over() {
        let admission = admission(64, 1, 64);
        let Calls { running, mut waiting, .. } = enter(&admission, 1, 4);
        drop(waiting.drain(..2));
        drop(running);
        assert!(waiting.remove(0).now_or_never().expect("it is next").is_ok());
        assert_eq!(admission.counts(), (0, 0), "the slot was released");
        assert!(admission.lock().tenants.is_empty() && admission.lock().round_robin.is_empty());
    }

    #[tokio::test]
    async fn a_lowered_limit_counts_neither_slow_calls_nor_responses() {
        let admission = admission(64, 32, 64);
        let now = Instant::now();
        {
            let mut state = admission.lock();
            state.flood.record_arrival(&account(1), 2 * limits::FLOOD_CALLS, now);
            state.flood.record_arrival(&account(2), 1, now);
            // The flood lasts for longer than a slow machine needs for this test.
            for step in 0..200 {
                state.flood.record_completion(2 * limits::FLOOD_CALLS, now + limits::FLOOD_ONSET / 2 * step);
            }
        }
        let Calls { running, mut waiting, .. } = enter(&admission, 1, 20);
        assert_eq!(running.len(), limits::EXEMPT_CALLS_MAX);

        let granted = admission.lock().pass_slow_calls(Instant::now() + limits::SLOW_CALL_TIME);
        assert_eq!(granted.len(), limits::TENANT_LIMIT_MIN);
        admission.hand_over(granted);

        let unread = waiting.remove(0).now_or_never().expect("it is next").expect("a slot");
        unread.respond(100);
        assert_eq!(admission.counts().0, running.len() + 2);
    }

    #[tokio::test]
    async fn unread_responses_give_up_their_slots_within_their_memory() {
        let admission = admission(64, 8, 64);
        for _ in 0..2 {
            let Calls { running, .. } = enter(&admission, 1, 8);
            // One account's unread responses get a quarter of that memory.
            running.iter().for_each(|slot| slot.respond(Limits::default().requests_bytes_max / 16));
            admission.lock().pass_slow_calls(Instant::now() + limits::SLOW_CALL_TIME);
            assert_eq!(admission.counts(), (4, 0));
        }
        assert!(admission.lock().tenants.is_empty());
    }

    #[tokio::test]
    async fn waiting_has_a_timeout() {
        let admission = admission(64, 1, 64);
        let begun = tokio::time::Instant::now();
        let Calls { running, waiting, .. } = enter(&admission, 1, 2);
        for entering in waiting {
            assert_eq!(entering.await.map(drop), Err(Throttled));
        }
        assert!(begun.elapsed() >= limits::WAIT_MAX && begun.elapsed() < 3 * limits::WAIT_MAX);
        drop(running);
        assert_eq!(admission.counts(), (0, 0));
    }

    #[tokio::test]
    async fn a_throttled_key_is_remembered_until_its_account_has_a_slot() {
        let admission = admission(64, 1, 2);
        let held = enter(&admission, 1, 3);
        assert!(!admission.would_throttle("AKID"), "it was not throttled yet");
        admission.remember_throttled("AKID", account(1));
        assert!(admission.would_throttle("AKID") && !admission.would_throttle("OTHER"));
        drop(held);
        assert!(!admission.would_throttle("AKID"));
        for number in 0..=limits::THROTTLED_KEYS_MAX {
            admission.remember_throttled(&number.to_string(), account(1));
        }
        assert!(admission.lock().throttled.len() <= limits::THROTTLED_KEYS_MAX);
    }
}
