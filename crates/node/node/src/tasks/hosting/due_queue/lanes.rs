//! Runs due commands. Each lane has a pool, which the accounts share.

use super::parking::Waiting;
use super::proposal::{JobError, propose};
use crate::base::limits;
use crate::state::member::Member;
use fair_share::{Place, Pool};
use futures::FutureExt as _;
use node_records::isolation;
use operation::{Jobs, Lane};
use state_machine::due::Due;
use state_machine::{AccountId, Replica as _, Timestamp, View};
use std::collections::{BTreeMap, VecDeque};
use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex, PoisonError};

/// The account of a command. The cluster's own commands have a share like an account's.
type Owner = Option<AccountId>;

/// The commands of one account in one lane.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Group {
    pub(super) lane: Lane,
    pub(super) account: Owner,
}

impl Group {
    pub(super) fn of(jobs: &Jobs, row: &Due) -> Self {
        Self { lane: jobs.lane(row.kind), account: row.account() }
    }
}

/// The commands that run or wait on this node.
pub(super) struct Lanes {
    member: Arc<Member>,
    pools: Mutex<BTreeMap<Lane, Pool<Owner>>>,
    queues: Queues,
    failures: Failures,
}

impl Lanes {
    pub(super) fn new(member: Arc<Member>) -> Self {
        Self { member, pools: Mutex::default(), queues: Queues::default(), failures: Failures::default() }
    }

    /// How many more commands of a group may be started.
    pub(super) fn room(&self, group: &Group) -> usize {
        limits::DUE_PER_ACCOUNT_MAX.saturating_sub(self.pool(group.lane).demand(&group.account))
    }

    /// Queues a row. The first row of a queue spawns the task that drains it, and returns true.
    pub(super) fn start(self: &Arc<Self>, row: Due) -> bool {
        let Group { lane, account } = Group::of(self.jobs(), &row);
        // An isolated copy of a cluster must not call other systems.
        if lane != Lane::Quick && isolation::holds_back(&self.member.node.local(), row.kind) {
            return false;
        }

        let key = QueueKey::of(self.jobs(), &row);
        if !self.queues.push(key.clone(), row.clone()) {
            return false;
        }

        // Requested here, because tasks begin in any order, and an account's commands run in the order of their times.
        let pool = self.pool(lane);
        let first_place = pool.acquire(account.clone());
        let lanes = self.clone();
        let draining = async move {
            lanes.run(row, first_place.await).await;
            while let Some(row) = lanes.queues.pop(&key) {
                lanes.run(row, pool.acquire(account.clone()).await).await;
            }
        };
        self.member.tasks.spawn(self.member.stopping().clone().run_until_cancelled_owned(draining));
        true
    }

    /// Proposes a command. Pauses without its place if it has failed.
    async fn run(&self, row: Due, place: Place<Owner>) {
        // Boxed, so that the many tasks that wait for a place are small. A panic would leave the row in its queue for ever.
        let has_failed = AssertUnwindSafe(Box::pin(self.attempt(&row))).catch_unwind().await.unwrap_or(true);
        drop(place);

        // Quick commands call nobody, and the links to other Regions have pauses of their own.
        if has_failed && matches!(self.jobs().lane(row.kind), Lane::Messages | Lane::Slow(_)) {
            tokio::time::sleep(limits::SLOW_COMMAND_PAUSE).await;
        }
    }

    /// Returns true if the command has failed.
    async fn attempt(&self, row: &Due) -> bool {
        // While it has waited, the row may have been cancelled or parked. Without leadership, it stays for the next leader.
        let is_queued = View::get(&*self.member.node.local(), row.key().as_bytes()).is_some();
        if !is_queued || !self.member.leads() {
            return false;
        }

        match propose(&*self.member.node, self.jobs(), row.clone()).await {
            Ok(()) => self.failures.forget(row.kind),
            Err(JobError::Waits(account)) => {
                let mut waiting = Waiting::default();
                waiting.add(account, row);
                waiting.park(&*self.member.node).await;
            }
            Err(JobError::Unavailable(cause) | JobError::Failed(cause)) => {
                self.failures.log_once(row.kind, row.at, cause);
                return true;
            }
        }
        false
    }

    fn pool(&self, lane: Lane) -> Pool<Owner> {
        let create = || match lane {
            Lane::Quick => Pool::new(1),
            Lane::Messages | Lane::Changes => Pool::elastic(limits::DELIVERIES_MAX),
            Lane::Slow(_) => Pool::elastic(limits::SLOW_COMMANDS_MAX),
        };
        self.pools.lock().unwrap_or_else(PoisonError::into_inner).entry(lane).or_insert_with(create).clone()
    }

    fn jobs(&self) -> &Jobs {
        self.member.jobs.get().expect("the services run")
    }
}

/// Commands with the same key run one after the other.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum QueueKey {
    /// All commands that send the changes of one resource.
    Resource { account: Owner, resource: String },
    /// Any other command has a queue of its own.
    Command { kind: u32, body: Vec<u8> },
}

impl QueueKey {
    fn of(jobs: &Jobs, row: &Due) -> Self {
        match jobs.resource(row) {
            Some(resource) => Self::Resource { account: row.account(), resource },
            None => Self::Command { kind: row.kind, body: row.body.clone() },
        }
    }
}

/// The rows that run or wait, oldest first. Other Regions get the changes of a resource one after the other. A change that fails is sent
/// again after the later ones, because its Region may be down while others are not. So a Region can get them in another order.
#[derive(Default)]
struct Queues(Mutex<BTreeMap<QueueKey, VecDeque<Due>>>);

impl Queues {
    /// Adds a row, unless its command is in the queue. Returns true if it is the first one.
    fn push(&self, key: QueueKey, row: Due) -> bool {
        let mut queues = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let queue = queues.entry(key).or_default();
        if queue.iter().any(|other| (other.kind, &other.body) == (row.kind, &row.body)) {
            return false;
        }
        queue.push_back(row);
        queue.len() == 1
    }

    /// Removes the first row of a queue. Returns the next one.
    fn pop(&self, key: &QueueKey) -> Option<Due> {
        let mut queues = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let queue = queues.get_mut(key)?;
        queue.pop_front();
        let next = queue.front().cloned();
        if next.is_none() {
            queues.remove(key);
        }
        next
    }
}

/// The last failure logged for each kind of command.
#[derive(Default)]
struct Failures(Mutex<BTreeMap<u32, String>>);

impl Failures {
    /// Logs a failure once: the row is tried again every second.
    fn log_once(&self, kind: u32, at: Timestamp, cause: String) {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if last.get(&kind) != Some(&cause) {
            tracing::warn!(kind, due_at = at.as_millis(), cause, "failed to run a scheduled command");
            last.insert(kind, cause);
        }
    }

    fn forget(&self, kind: u32) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&kind);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use prost::Message as _;
    use state_machine::Command as _;
    use state_machine::cluster::{Birth, ClusterRecord};

    const NOW: Timestamp = Timestamp::from_millis(10_000);

    fn command(number: u64) -> Birth {
        let cluster = ClusterRecord { incarnation: number, ..ClusterRecord::default() };
        Birth { cluster: Some(cluster), keyring: None }
    }

    fn number(command: &Birth) -> u64 {
        command.cluster.as_ref().unwrap().incarnation
    }

    #[test]
    fn changes_of_a_resource_are_sent_in_their_order() {
        let mut jobs = Jobs::new();
        let resource = |command: Birth| format!("resource {}", number(&command) / 10);
        jobs.add_replication(Arc::new(()), resource, |_, command: Birth| async { Ok(command) });
        let row = |revision: u64| Due { at: NOW, kind: Birth::KIND, body: command(revision).encode_to_vec() };
        let key = |row: &Due| QueueKey::of(&jobs, row);
        let queues = Queues::default();
        let begun = [11, 12, 11, 21, 13].map(|revision| queues.push(key(&row(revision)), row(revision)));
        assert_eq!(begun, [true, false, false, true, false]);
        let key = key(&row(11));
        assert_eq!([(); 3].map(|()| queues.pop(&key)), [Some(row(12)), Some(row(13)), None]);
        assert!(queues.push(key, row(11)), "it failed, and is tried again");
    }
}
