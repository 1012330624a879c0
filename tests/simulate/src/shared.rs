//! The shared state of a simulated run: the history, the nodes' statuses and the violations.

use crate::history::History;
use crate::invariant::Invariant;
use crate::keys::Keys;
use crate::remote_calls::RemoteCall;
use crate::shape::Shape;
use crate::stalls::Stalls;
use crate::streams::Workload;
use crate::switchover::Plan;
use crate::watchers;
use crate::workload::Rotated;
use raft::{Role, Status};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Write as _;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use store::simulated::SimulatedDisk;

/// The result of an order. `None` until it is done.
pub(crate) type Reply = Arc<Mutex<Option<Result<(), String>>>>;

/// An order from the driver to a node.
pub(crate) enum Order {
    /// Creates the cluster.
    Bootstrap,
    /// Adds a node as a learner, and promotes it to a voter when it has caught up.
    Admit(raft::Member),
    /// Adds nodes as read replicas, which are learners.
    AddReplicas(Vec<raft::Member>),
    /// Removes a node.
    Remove(u64),
    /// Transfers leadership to a node.
    HandOver(u64),
    /// Executes the remaining steps of a switchover.
    SwitchOver(Plan),
    /// Shuts the node down cleanly.
    Stop,
    /// Creates the resources of the workload.
    Prepare,
    /// Reads all resources, and stores the hash of the node's tables.
    Finalize,
}

/// The last status of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NodeStatus {
    pub(crate) role: Role,
    pub(crate) term: u64,
    pub(crate) leader: Option<u64>,
    pub(crate) applied: u64,
    pub(crate) chain: [u8; 32],
    pub(crate) ready: bool,
    pub(crate) snapshot: Option<u64>,
}

impl From<&Status> for NodeStatus {
    fn from(status: &Status) -> Self {
        Self {
            role: status.role,
            term: status.term,
            leader: status.leader.map(|node| node.0),
            applied: status.applied.unwrap_or(0),
            chain: status.chain,
            ready: status.ready,
            snapshot: status.snapshot,
        }
    }
}

/// The machine of one node: its disk, its clock and its connections to the driver.
pub(crate) struct Host {
    pub(crate) id: u64,
    pub(crate) disk: SimulatedDisk,
    /// Error of its clock, in milliseconds.
    pub(crate) skew_millis: AtomicI64,
    /// While true, its disk does not sync appends.
    pub(crate) slow: AtomicBool,
    /// True while there is a leader of a later term than its own.
    pub(crate) is_outdated: AtomicBool,
    /// The reasons with which the process has ended.
    pub(crate) ended: Mutex<Vec<String>>,
    pub(crate) orders: Mutex<VecDeque<(Order, Reply)>>,
    /// Calls from clients beside other nodes.
    pub(crate) remote_calls: Mutex<VecDeque<RemoteCall>>,
    pub(crate) last_status: Mutex<Option<NodeStatus>>,
    /// The members that it knows.
    pub(crate) members: Mutex<Vec<u64>>,
    /// True if the driver wants it to be a read replica.
    pub(crate) replica: AtomicBool,
    /// Number of reads that it served as a read replica, under load.
    pub(crate) replica_reads: AtomicU64,
    /// Number of installed snapshots.
    pub(crate) installs: AtomicU64,
    /// Number of starts. It is part of the seed for random numbers, so that they differ after a restart.
    pub(crate) start_count: AtomicU64,
}

impl Host {
    pub(crate) fn new(id: u64) -> Self {
        Self {
            id,
            disk: SimulatedDisk::new(),
            skew_millis: AtomicI64::new(0),
            slow: AtomicBool::new(false),
            is_outdated: AtomicBool::new(false),
            ended: Mutex::default(),
            orders: Mutex::default(),
            remote_calls: Mutex::default(),
            last_status: Mutex::default(),
            members: Mutex::default(),
            replica: AtomicBool::new(false),
            replica_reads: AtomicU64::new(0),
            installs: AtomicU64::new(0),
            start_count: AtomicU64::new(0),
        }
    }

    /// Returns the name of its host.
    pub(crate) fn name(&self) -> String {
        format!("node-{}", self.id)
    }

    /// Gives an order to the node.
    pub(crate) fn order(&self, order: Order) -> Reply {
        let response = Reply::default();
        lock(&self.orders).push_back((order, Arc::clone(&response)));
        response
    }

    pub(crate) fn last_status(&self) -> Option<NodeStatus> {
        *lock(&self.last_status)
    }

    /// True if the node runs, and last had this role.
    pub(crate) fn has_role(&self, role: Role) -> bool {
        self.last_status().is_some_and(|status| status.role == role)
    }

    /// True if the driver wants it to be a read replica.
    pub(crate) fn is_replica(&self) -> bool {
        self.replica.load(Ordering::Relaxed)
    }

    /// True if it is meant to be a read replica, and runs as a learner.
    pub(crate) fn runs_as_replica(&self) -> bool {
        self.is_replica() && self.has_role(Role::Learner)
    }

    /// True if the process has ended.
    pub(crate) fn has_ended(&self) -> bool {
        !lock(&self.ended).is_empty()
    }
}

/// The state that all parts of a run share.
pub(crate) struct SharedState {
    pub(crate) seed: u64,
    pub(crate) shape: Shape,
    pub(crate) keys: Keys,
    pub(crate) stalls: Arc<Stalls>,
    /// All machines since the start, for clients that switch to another node.
    pub(crate) hosts: Mutex<Vec<Arc<Host>>>,
    pub(crate) snapshot_every: u64,
    pub(crate) log_tail_kept: u64,
    /// True while workers send calls.
    pub(crate) loading: AtomicBool,
    pub(crate) history: Mutex<History>,
    /// The clients of streams, with a history of their own.
    pub(crate) streams: Workload,
    pub(crate) resources: Mutex<Resources>,
    /// The end of the burst, in simulated milliseconds, and its kind.
    burst: Mutex<(u64, Burst)>,
    /// Number of running operations, including attempts that clients have given up.
    pub(crate) busy: AtomicU64,
    /// Duration of the slowest operation since the last reset, in simulated milliseconds.
    pub(crate) slowest_millis: AtomicU64,
    /// The first chain hash that any node reported, by applied index.
    chains: Mutex<BTreeMap<u64, [u8; 32]>>,
    violations: Mutex<Vec<String>>,
    trace: Mutex<Trace>,
    /// Hash of each node's tables at the end.
    pub(crate) tables: Mutex<BTreeMap<u64, [u8; 32]>>,
}

/// The resources of the workload, with their expected state.
#[derive(Default)]
pub(crate) struct Resources {
    /// Keys whose descriptions are registers, by number.
    pub(crate) keys: Vec<String>,
    /// Keys that are enabled and disabled, by the node whose worker does so.
    pub(crate) switches: BTreeMap<u64, Vec<String>>,
    /// The grants of those keys that are switched by a grant, by key.
    pub(crate) grants: BTreeMap<String, String>,
    /// For each key whose grant is revoked, the version that the guest's parameter had after the revocation.
    pub(crate) revoked: BTreeMap<String, u64>,
    /// Keys whose last switch is still running, or has an unknown result.
    pub(crate) switching: BTreeSet<String>,
    /// The secrets that nodes rotate, by node.
    pub(crate) rotated: BTreeMap<u64, Rotated>,
    /// Ciphertexts with their plaintexts.
    pub(crate) sealed: Vec<(String, String)>,
    /// Keys that are scheduled for deletion.
    pub(crate) pending_deletion: Vec<String>,
    /// Names that can be created only once, with the number of acknowledged creations.
    pub(crate) created: BTreeMap<u64, u32>,
    /// The known facts about each value of short-lived parameters.
    pub(crate) short_lived: BTreeMap<u64, ShortLived>,
    /// For each folder, the value that responses have shown in each version.
    pub(crate) folder_values: BTreeMap<u64, BTreeMap<u64, u64>>,
    /// The writes of each parameter.
    pub(crate) puts: BTreeMap<String, WriteCounts>,
    /// The version of each parameter at the end, as all nodes returned it.
    pub(crate) versions: BTreeMap<String, BTreeSet<u64>>,
}

/// How often a parameter was written.
#[derive(Clone, Copy, Default)]
pub(crate) struct WriteCounts {
    pub(crate) attempted: u64,
    pub(crate) acknowledged: u64,
}

/// A phase in which all workers send similar calls with short pauses, so that the calls overlap.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Burst {
    /// All workers read and write one resource.
    OneRegister,
    /// All workers create, delete and read short-lived parameters, on any node.
    ShortLived,
}

/// The known facts about a value of a short-lived parameter.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ShortLived {
    /// Its write was rejected.
    pub(crate) rejected: bool,
    /// A client has read it.
    pub(crate) was_read: bool,
}

/// The hash of all events. With `shown`, the events are also printed.
struct Trace {
    hash: [u8; 32],
    shown: bool,
}

impl SharedState {
    pub(crate) fn new(
        seed: u64,
        shape: Shape,
        snapshot_every: u64,
        log_tail_kept: u64,
        shown: bool,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            seed,
            shape,
            keys: Keys::new()?,
            stalls: Arc::default(),
            hosts: Mutex::default(),
            snapshot_every,
            log_tail_kept,
            loading: AtomicBool::new(false),
            history: Mutex::default(),
            streams: Workload::new(watchers::BEAT, u32::try_from(shape.voters + shape.replicas)?),
            resources: Mutex::default(),
            burst: Mutex::new((0, Burst::OneRegister)),
            busy: AtomicU64::new(0),
            slowest_millis: AtomicU64::new(0),
            chains: Mutex::default(),
            violations: Mutex::default(),
            trace: Mutex::new(Trace { hash: [0; 32], shown }),
            tables: Mutex::default(),
        })
    }

    /// Adds an event to the trace.
    #[allow(clippy::print_stderr, reason = "the caller asked for the trace")]
    pub(crate) fn trace_event(&self, event: &str) {
        let mut trace = lock(&self.trace);
        let mut bytes = trace.hash.to_vec();
        bytes.extend_from_slice(event.as_bytes());
        trace.hash = crypto::sha256(&bytes);
        if trace.shown {
            let at = turmoil::sim_elapsed().map_or(String::new(), |at| format!("{:9.3} ", at.as_secs_f64()));
            eprintln!("{at}{event}");
        }
    }

    /// Returns the hash of all events.
    pub(crate) fn trace(&self) -> [u8; 32] {
        lock(&self.trace).hash
    }

    /// Records a violation of a guarantee.
    pub(crate) fn violation(&self, what: impl Into<String>) {
        let what = what.into();
        self.trace_event(&format!("VIOLATION {what}"));
        lock(&self.violations).push(what);
    }

    pub(crate) fn violations(&self) -> Vec<String> {
        lock(&self.violations).clone()
    }

    /// Compares a node's chain hash with the first hash at the same position. All nodes must have the same one.
    /// Also publishes `status` as the node's status, and traces it if it has changed.
    pub(crate) fn invariant_one_chain(&self, host: &Host, status: NodeStatus) {
        let mut chains = lock(&self.chains);
        let first = *chains.entry(status.applied).or_insert(status.chain);
        drop(chains);
        if first != status.chain {
            self.violation(
                Invariant::SameState
                    .violation(&format!("node {} has another chain hash at entry {}", host.id, status.applied)),
            );
        }

        let previous = lock(&host.last_status).replace(status);
        if previous != Some(status) {
            let mut event =
                format!("node {} {} term {} applied {}", host.id, status.role.as_str(), status.term, status.applied);
            let _ = write!(
                event,
                " leader {:?} ready {} chain {}",
                status.leader,
                status.ready,
                hex::encode(&status.chain[..4])
            );
            self.trace_event(&event);
        }
    }

    /// Sets the error of a node's clock.
    pub(crate) fn skew_clock(&self, host: &Host, millis: i64) {
        host.skew_millis.store(millis, Ordering::Relaxed);
        self.streams.set_wrong_clock(host.id, millis != 0);
    }

    pub(crate) fn is_loading(&self) -> bool {
        self.loading.load(Ordering::Relaxed)
    }

    /// Starts a burst that lasts until `moment`, in simulated time.
    pub(crate) fn burst_until(&self, moment: Duration, kind: Burst) {
        let moment = u64::try_from(moment.as_millis()).unwrap_or(u64::MAX);
        *lock(&self.burst) = (moment, kind);
    }

    /// Returns the current kind of burst. Only works on a simulated host.
    pub(crate) fn burst(&self) -> Option<Burst> {
        let now = turmoil::sim_elapsed().unwrap_or_default().as_millis();
        let (until, kind) = *lock(&self.burst);
        (now < u128::from(until)).then_some(kind)
    }
}

/// Locks a mutex. A poisoned lock is ignored, because a panic already fails the run.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}

/// Counts an operation as running until it ends or its node crashes.
pub(crate) struct InFlight(Arc<SharedState>);

impl InFlight {
    pub(crate) fn new(shared: &Arc<SharedState>) -> Self {
        shared.busy.fetch_add(1, Ordering::Relaxed);
        Self(Arc::clone(shared))
    }
}

impl Drop for InFlight {
    fn drop(&mut self) {
        self.0.busy.fetch_sub(1, Ordering::Relaxed);
    }
}
