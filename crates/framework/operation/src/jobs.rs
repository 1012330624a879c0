//! Background jobs of a service: preparing due commands, accepting commands from other Regions, and tasks that run once
//! per second on every node or on the leader.
//!
//! Work for one account is a due command or an [`AccountTask`]. The node shares its capacity among the accounts, and stops their work
//! while they are suspended. The other tasks are the cluster's own, and always run.

use crate::replicated::Replicated;
use crate::{Call, Fault, FaultKind};
use access::{Caller, CallerKind};
use futures::FutureExt as _;
use state_machine::due::Due;
use state_machine::{AccountId, Command, Partition, Region, Timestamp, View};
use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::sync::Arc;

type JobFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;
/// Turns an encoded command into the body to propose.
type Prepare = dyn Fn(Vec<u8>) -> JobFuture<Result<Vec<u8>, Fault>> + Send + Sync;
type PeriodicTask = dyn Fn() -> JobFuture<()> + Send + Sync;
type ResourceOf = dyn Fn(&[u8]) -> Option<String> + Send + Sync;
type PlanTasks = dyn Fn() -> Vec<AccountTask> + Send + Sync;
type ListUnsent = fn(&dyn View, Timestamp) -> Vec<Unsent>;

/// A change that another Region has not received yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unsent {
    /// The Region that has not received it.
    pub region: Region,
    /// The time of the change.
    pub since: Timestamp,
}

/// The pool in which a due command runs. Commands do not wait for those of other lanes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lane {
    /// Commands that wait for nothing but the log.
    Quick,
    /// Messages to receivers outside of the clusters.
    Messages,
    /// Changes of resources, to other Regions.
    Changes,
    /// Any other slow command has a lane of its own, with its number.
    Slow(u32),
}

/// Work of the leader for one account. It is dropped if the account is not active, or if its previous task of this job still runs.
pub struct AccountTask {
    /// The account.
    pub account: AccountId,
    /// The work.
    pub run: JobFuture<()>,
}

/// The code of [`Fault::until_active`]. No client sees it.
const UNTIL_ACTIVE: &str = "AccountNotActive";

impl Fault {
    /// The result of a preparation that cannot go on until `account` is active. The leader parks the command for that time.
    pub fn until_active(account: &AccountId) -> Self {
        Self::new(FaultKind::State, UNTIL_ACTIVE, account.as_str())
    }

    /// The account of [`Fault::until_active`].
    pub fn awaited_account(&self) -> Option<AccountId> {
        self.message.parse().ok().filter(|_| self.code == UNTIL_ACTIVE)
    }
}

impl Call {
    /// The call of a service with the rights of its account; see [`Caller::delegate`]. The call of a user stays as it is.
    #[must_use]
    pub fn delegated(self) -> Self {
        if self.caller.kind != CallerKind::Service {
            return self;
        }
        let caller = Caller::delegate(&self.caller.user_id, self.caller.account.clone(), &Partition::of(&self.region));
        Self { caller, ..self }
    }
}

/// A function of a service `S` that completes a `C` before it is proposed.
pub trait Preparation<S, C> {
    /// Returns the function for encoded commands.
    fn with(self, service: Arc<S>) -> Box<Prepare>;
}

impl<S, C, F, Fut> Preparation<S, C> for F
where
    S: Send + Sync + 'static,
    C: Command,
    F: Fn(Arc<S>, C) -> Fut + Send + Sync + 'static,
    Fut: Future<Output = Result<C, Fault>> + Send + 'static,
{
    fn with(self, service: Arc<S>) -> Box<Prepare> {
        Box::new(move |body| {
            let Ok(command) = C::decode(body.as_slice()) else {
                return Box::pin(async { Err(Fault::validation("The command does not decode.")) });
            };
            let prepared = self(service.clone(), command);
            Box::pin(async move { Ok(prepared.await?.encode_to_vec()) })
        })
    }
}

/// The jobs of the services of a node.
#[derive(Default)]
pub struct Jobs {
    /// Functions that prepare due commands, by command number. Other due commands are proposed as stored.
    due: BTreeMap<u32, Box<Prepare>>,
    /// Functions that check commands from other Regions, by command number.
    accepted: BTreeMap<u32, Box<Prepare>>,
    unsent: Vec<ListUnsent>,
    /// The services with resources in several Regions, by [`Replicated::kind`].
    replicated: BTreeMap<&'static str, Arc<dyn Replicated>>,
    /// The lanes of slow commands, by command number.
    lanes: BTreeMap<u32, Lane>,
    /// Functions that return the resource whose change a command sends, by command number.
    resources: BTreeMap<u32, Box<ResourceOf>>,
    /// The numbers of commands that make up for all missed times at once.
    catching_up: BTreeSet<u32>,
    /// The numbers of commands that destroy data.
    irreversible: BTreeSet<u32>,
    /// The tasks that every node runs.
    node_tasks: Vec<Box<PeriodicTask>>,
    /// The tasks that the leader runs before it reads the due queue.
    leader_tasks: Vec<Box<PeriodicTask>>,
    /// The leader's tasks that run beside the due queue.
    slow_leader_tasks: Vec<Box<PeriodicTask>>,
    /// Functions that list the leader's tasks for accounts.
    account_jobs: Vec<Box<PlanTasks>>,
}

impl Jobs {
    /// Creates an empty set of jobs.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a function that completes a due `C` before each proposal. It runs on the leader.
    ///
    /// # Panics
    /// If the command was already added.
    pub fn add<S, C: Command>(&mut self, service: Arc<S>, prepare: impl Preparation<S, C>) {
        let previous = self.due.insert(C::KIND, prepare.with(service));
        assert!(previous.is_none(), "two jobs for the command {}", C::KIND);
    }

    /// Like [`Jobs::add`], for a `prepare` that can take minutes. Later commands do not wait for it.
    ///
    /// # Panics
    /// Like [`Jobs::add`].
    pub fn add_slow<S, C: Command>(&mut self, service: Arc<S>, prepare: impl Preparation<S, C>) {
        self.add(service, prepare);
        self.lanes.insert(C::KIND, Lane::Slow(C::KIND));
    }

    /// Like [`Jobs::add_slow`], for a `prepare` that sends messages, which it holds in memory.
    ///
    /// # Panics
    /// Like [`Jobs::add`].
    pub fn add_delivery<S, C: Command>(&mut self, service: Arc<S>, prepare: impl Preparation<S, C>) {
        self.add(service, prepare);
        self.lanes.insert(C::KIND, Lane::Messages);
    }

    /// Like [`Jobs::add_slow`], for a `prepare` that sends a change to other Regions. `resource` returns the name of the changed
    /// resource. Its changes are sent one after the other, also those of different commands.
    ///
    /// # Panics
    /// Like [`Jobs::add`].
    pub fn add_replication<S, C: Command>(
        &mut self,
        service: Arc<S>,
        resource: fn(C) -> String,
        prepare: impl Preparation<S, C>,
    ) {
        self.add(service, prepare);
        self.lanes.insert(C::KIND, Lane::Changes);
        self.resources.insert(C::KIND, Box::new(move |body: &[u8]| C::decode(body).ok().map(resource)));
    }

    /// The resource whose change a command sends to other Regions. `None` if it sends none.
    pub fn resource(&self, due: &Due) -> Option<String> {
        self.resources.get(&due.kind)?(&due.body)
    }

    /// The lane of this kind of command.
    pub fn lane(&self, kind: u32) -> Lane {
        self.lanes.get(&kind).copied().unwrap_or(Lane::Quick)
    }

    /// Adds a due `C` that recurs on a schedule. Hundreds can be due at a time, so later commands do not wait for it. One run
    /// makes up for all missed times.
    ///
    /// # Panics
    /// Like [`Jobs::add`].
    pub fn add_scheduled<C: Command>(&mut self) {
        self.add_slow(Arc::new(()), |_, command: C| async move { Ok(command) });
        self.catching_up.insert(C::KIND);
    }

    /// Whether one run of this kind of command makes up for all missed times.
    pub fn catches_up(&self, kind: u32) -> bool {
        self.catching_up.contains(&kind)
    }

    /// Marks a due `C` as one that destroys data. It waits while the cluster's time is in doubt: see [`state_machine::trusted_time`].
    pub fn mark_irreversible<C: Command>(&mut self) {
        self.irreversible.insert(C::KIND);
    }

    /// Whether this kind of command destroys data.
    pub fn is_irreversible(&self, kind: u32) -> bool {
        self.irreversible.contains(&kind)
    }

    /// Accepts `C` from other Regions. `prepare` checks it, and seals its secrets with this Region's keyring.
    ///
    /// # Panics
    /// If the command was already added.
    pub fn accept<S: Replicated, C: Command>(&mut self, service: Arc<S>, prepare: impl Preparation<S, C>) {
        self.replicated.insert(service.kind(), service.clone());
        self.accept_without_replicas(service, prepare);
    }

    /// The services whose resources are compared with other Regions after a fork.
    pub fn replicated(&self) -> Vec<Arc<dyn Replicated>> {
        self.replicated.values().cloned().collect()
    }

    /// Like [`Jobs::accept`], for a command that leaves nothing to compare after a fork, such as the delivery of an event.
    ///
    /// # Panics
    /// If the command was already added.
    pub fn accept_without_replicas<S, C: Command>(&mut self, service: Arc<S>, prepare: impl Preparation<S, C>) {
        let previous = self.accepted.insert(C::KIND, prepare.with(service));
        assert!(previous.is_none(), "the command {} is accepted twice", C::KIND);
    }

    /// Adds a function that lists the changes that other Regions have not received, oldest first.
    pub fn count_unsent(&mut self, list: ListUnsent) {
        self.unsent.push(list);
    }

    /// The changes that other Regions have not received at `now`.
    pub fn unsent(&self, view: &dyn View, now: Timestamp) -> Vec<Unsent> {
        self.unsent.iter().flat_map(|list| list(view, now)).collect()
    }

    /// Adds a task that every node runs once per second, leader or not.
    pub fn repeat<S, F, Fut>(&mut self, service: Arc<S>, run: F)
    where
        S: Send + Sync + 'static,
        F: Fn(Arc<S>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = ()> + Send + 'static,
    {
        let run = move || -> JobFuture<()> { Box::pin(run(service.clone())) };
        self.node_tasks.push(Box::new(run));
    }

    /// Registers a task that the leader runs once per second, before it reads the due queue. Two nodes may run it at the same time for
    /// a moment after an election.
    pub fn lead<S, F, Fut>(&mut self, service: Arc<S>, run: F)
    where
        S: Send + Sync + 'static,
        F: Fn(Arc<S>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = ()> + Send + 'static,
    {
        let run = move || -> JobFuture<()> { Box::pin(run(service.clone())) };
        self.leader_tasks.push(Box::new(run));
    }

    /// Like [`Jobs::lead`], for a task that can take many seconds. The due queue and the other tasks do not wait for it. It runs again a
    /// second after its end.
    pub fn lead_slow<S, F, Fut>(&mut self, service: Arc<S>, run: F)
    where
        S: Send + Sync + 'static,
        F: Fn(Arc<S>) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = ()> + Send + 'static,
    {
        let run = move || -> JobFuture<()> { Box::pin(run(service.clone())) };
        self.slow_leader_tasks.push(Box::new(run));
    }

    /// Registers a job with tasks for single accounts. The leader calls `plan` once per second.
    pub fn lead_accounts<S: Send + Sync + 'static>(&mut self, service: Arc<S>, plan: fn(&Arc<S>) -> Vec<AccountTask>) {
        self.account_jobs.push(Box::new(move || plan(&service)));
    }

    /// The present tasks of each job of [`Jobs::lead_accounts`]. A job that panics has none.
    pub fn plan_account_tasks(&self) -> Vec<Vec<AccountTask>> {
        self.account_jobs
            .iter()
            .map(|plan| std::panic::catch_unwind(AssertUnwindSafe(plan)).unwrap_or_default())
            .collect()
    }

    /// Runs all tasks of the leader once, in sequence, except the slow ones. A panic ends only one of them.
    pub async fn run_leader_tasks(&self) {
        run_each(&self.leader_tasks).await;
    }

    /// Runs the slow tasks of the leader once, in sequence. A panic ends only one of them.
    pub async fn run_slow_leader_tasks(&self) {
        run_each(&self.slow_leader_tasks).await;
    }

    /// Runs all repeated tasks once, in sequence. A panic ends only one of them.
    pub async fn run_repeated(&self) {
        run_each(&self.node_tasks).await;
    }

    /// The body to propose for `due`.
    ///
    /// # Errors
    /// The error of its service. The command stays due.
    pub async fn prepare(&self, due: Due) -> Result<Vec<u8>, Fault> {
        match self.due.get(&due.kind) {
            Some(prepare) => prepare(due.body).await,
            None => Ok(due.body),
        }
    }

    /// The body to propose for a command that another Region sent.
    ///
    /// # Errors
    /// The reason why it is not accepted, for operators.
    pub async fn prepare_accepted(&self, kind: u32, body: Vec<u8>) -> Result<Vec<u8>, String> {
        let prepare = self.accepted.get(&kind).ok_or_else(|| format!("no Region may send the command {kind}"))?;
        prepare(body).await.map_err(|fault| format!("the command {kind}: {}: {}", fault.code, fault.message))
    }
}

/// Runs tasks in sequence. The process's hook counts a panic and logs its place.
async fn run_each(tasks: &[Box<PeriodicTask>]) {
    for run in tasks {
        let _ = AssertUnwindSafe(run()).catch_unwind().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::executor::block_on;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[test]
    fn a_task_that_panics_stops_no_other() {
        let mut jobs = Jobs::new();
        let runs = Arc::new(AtomicUsize::new(0));
        let task = |runs: Arc<AtomicUsize>| async move {
            let previous = runs.fetch_add(1, Ordering::Relaxed);
            assert!(previous > 0, "a defect");
        };
        for _ in 0..3 {
            jobs.lead(runs.clone(), task);
        }
        block_on(jobs.run_leader_tasks());
        assert_eq!(runs.load(Ordering::Relaxed), 3);
    }

    #[test]
    fn the_leaders_other_tasks_do_not_wait_for_slow_ones() {
        let mut jobs = Jobs::new();
        let runs = Arc::new(AtomicUsize::new(0));
        jobs.lead_slow(runs.clone(), |_| std::future::pending());
        jobs.lead(runs.clone(), |runs| async move {
            runs.fetch_add(1, Ordering::Relaxed);
        });
        assert!(
            jobs.run_leader_tasks().now_or_never().is_some() && jobs.run_slow_leader_tasks().now_or_never().is_none()
        );
        assert_eq!(runs.load(Ordering::Relaxed), 1);
    }
}
