//! A cluster in one process: loopback TCP with mutual TLS, disks in memory, and clocks that a test sets.

mod command;
mod far;
mod tls;

pub use command::{
    Boom, Claim, Put, PutReply, Release, has, machine, propose, propose_again, propose_as_caller, value,
};
pub use tls::Authority;

use far::Far;
use raft::{
    ClusterId, Config, Eviction, ExtraRoutes, Fatal, Member, Node, NodeSlot, Parts, Role, SharedTls, StartError,
    Status, Timing, serve_peers,
};
use state_machine::{Clock, NodeId, Timestamp};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use store::Engine;
use store::rocks::{RocksEngine, RocksOptions};
use store::simulated::SimulatedDisk;
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// Maximum time of any wait, even on a busy machine.
pub const SOON: Duration = Duration::from_secs(60);

/// Time that a request waits for a leader.
pub const LEADER_WAIT: Duration = Duration::from_secs(10);

pub const CLUSTER: ClusterId = ClusterId([0xc1; 16]);

/// Sets the production timeouts, for tests of timing. All other tests use [`set_long_timeouts`].
pub fn usual(config: &mut Config) {
    let usual = Config::new(CLUSTER, config.member.clone());
    config.timing = usual.timing;
    config.leader_wait_max = usual.leader_wait_max;
    config.propose_time_max = usual.propose_time_max;
}

/// Sets long timeouts, so that a busy machine causes no election, and a call outlasts an intended one.
fn set_long_timeouts(config: &mut Config) {
    config.timing = Timing::of_heartbeat(Duration::from_millis(250));
    config.leader_wait_max = LEADER_WAIT;
    config.propose_time_max = LEADER_WAIT * 3 / 2;
}

/// The machine's clock plus an offset in milliseconds.
#[derive(Default)]
pub struct TestClock(AtomicI64);

impl TestClock {
    pub fn set_ahead_millis(&self, millis: i64) {
        self.0.store(millis, Ordering::SeqCst);
    }
}

impl Clock for TestClock {
    #[allow(clippy::disallowed_methods, reason = "this is a node's clock")]
    fn now(&self) -> Timestamp {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_millis() as u64;
        Timestamp::from_millis(now.saturating_add_signed(self.0.load(Ordering::SeqCst)))
    }
}

/// The machine of a node. It outlives the node's process.
pub struct Host {
    pub member: Member,
    pub disk: SimulatedDisk,
    pub clock: Arc<TestClock>,
    /// The keys that apply has evicted from the cache.
    pub evicted: Arc<Mutex<Vec<Vec<u8>>>>,
    /// The fatal errors, each of which would have ended a real process.
    pub fatal: Arc<Mutex<Vec<String>>>,
    /// Number of installed snapshots.
    pub installs: Arc<AtomicU32>,
    /// One-way network delay to the other nodes.
    pub one_way_millis: Arc<AtomicU64>,
    pub running: Option<Running>,
    /// The directory of RocksDB. `None` with a simulated disk.
    directory: Option<TempDir>,
}

/// A running node.
pub struct Running {
    pub node: Arc<Node>,
    /// Cancelling it closes the peers' port.
    close_port: CancellationToken,
    /// True after a kill. Errors of a killed node are ignored.
    killed: Arc<AtomicBool>,
}

/// The machines, and the certificate authority that all trust.
pub struct Cluster {
    pub authority: Authority,
    pub hosts: Vec<Host>,
    /// Changes the configuration of each node before it starts.
    pub adjust: fn(&mut Config),
    on_rocks: bool,
}

impl Cluster {
    /// Initializes one node. The other `size - 1` nodes join and are promoted.
    pub async fn start(size: u64) -> Self {
        Self::start_with(size, |_| {}).await
    }

    pub async fn start_with(size: u64, adjust: fn(&mut Config)) -> Self {
        let cluster = Self { authority: Authority::new(CLUSTER), hosts: Vec::new(), adjust, on_rocks: false };
        cluster.grow(size).await
    }

    /// Like [`Cluster::start_with`], on RocksDB. There, a kill is a regular shutdown.
    pub async fn start_on_rocks(size: u64, adjust: fn(&mut Config)) -> Self {
        let cluster = Self { authority: Authority::new(CLUSTER), hosts: Vec::new(), adjust, on_rocks: true };
        cluster.grow(size).await
    }

    async fn grow(self, size: u64) -> Self {
        let mut cluster = self;
        cluster.add_host(1).await;
        cluster.node(1).initialize().await.expect("the first node makes the cluster");
        cluster.leader().await;
        for id in 2..=size {
            cluster.add_host(id).await;
            cluster.join(id).await;
        }
        cluster
    }

    /// Adds a machine with a node that is not a member yet.
    pub async fn add_host(&mut self, id: u64) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let member = Member {
            node_id: id,
            name: format!("node-{id}"),
            zone: format!("zone-{id}"),
            peer_addr: listener.local_addr().expect("bound").to_string(),
            client_addr: String::new(),
        };
        let mut host = Host {
            member,
            disk: SimulatedDisk::new(),
            clock: Arc::default(),
            evicted: Arc::default(),
            fatal: Arc::default(),
            installs: Arc::default(),
            one_way_millis: Arc::default(),
            running: None,
            directory: self.on_rocks.then(|| TempDir::new().expect("a folder")),
        };
        host.running = Some(run(&host, listener, &self.authority, self.adjust).await);
        self.hosts.push(host);
    }

    /// Makes a running node a voter.
    pub async fn join(&self, id: u64) {
        let leader = self.leader().await;
        leader.add_learner(self.host(id).member.clone()).await.expect("added");
        leader.wait_caught_up(NodeId(id), SOON).await.expect("caught up");
        leader.promote(NodeId(id)).await.expect("promoted");
        until("the new voter knows it", || self.node(id).status().role == Role::Follower).await;
    }

    pub fn host(&self, id: u64) -> &Host {
        self.hosts.iter().find(|host| host.member.node_id == id).expect("a host of that number")
    }

    fn host_mut(&mut self, id: u64) -> &mut Host {
        self.hosts.iter_mut().find(|host| host.member.node_id == id).expect("a host of that number")
    }

    pub fn node(&self, id: u64) -> Arc<Node> {
        Arc::clone(&self.host(id).running.as_ref().expect("it runs").node)
    }

    pub fn running(&self) -> Vec<Arc<Node>> {
        self.hosts.iter().filter_map(|host| Some(Arc::clone(&host.running.as_ref()?.node))).collect()
    }

    /// Waits until all running nodes follow one leader. Returns the leader.
    pub async fn leader(&self) -> Arc<Node> {
        loop {
            until("there is a leader that all follow", || self.agreed_leader().is_some()).await;
            // It may have lost the lead since.
            if let Some(leader) = self.agreed_leader() {
                return leader;
            }
        }
    }

    /// Makes a node the leader. On a busy machine, another one may win the election.
    pub async fn hand_over(&self, to: NodeId) {
        const ATTEMPTS: usize = 5;
        for _ in 0..ATTEMPTS {
            let leader = self.leader().await;
            if leader.id() == to {
                return;
            }
            let _ = leader.transfer_leader(to).await;
        }
        assert_eq!(self.leader().await.id(), to, "it does not take the lead");
    }

    fn agreed_leader(&self) -> Option<Arc<Node>> {
        let running = self.running();
        let leads = |node: &Arc<Node>| node.status().role == Role::Leader;
        let leader = running.iter().find(|node| leads(node))?;
        let members: Vec<_> = running.iter().filter(|node| node.is_initialized()).collect();
        members.iter().all(|node| node.leader() == Some(leader.id())).then(|| Arc::clone(leader))
    }

    /// A running node that does not lead.
    pub async fn follower(&self) -> Arc<Node> {
        let leader = self.leader().await.id();
        self.running().into_iter().find(|node| node.id() != leader).expect("more than one node runs")
    }

    /// Simulates a power cut: connections break, and unsynced writes are lost.
    pub async fn kill(&mut self, id: u64) {
        self.kill_keeping(id, 0).await;
    }

    /// Simulates a power cut that keeps the first `kept` unsynced writes.
    pub async fn kill_keeping(&mut self, id: u64, kept: usize) {
        let host = self.host_mut(id);
        let running = host.running.take().expect("it runs");
        running.close_port.cancel();
        running.killed.store(true, Ordering::SeqCst);
        host.disk.crash(kept);
        running.node.shutdown().await;
    }

    /// Restarts a node with the same disk and address.
    pub async fn restart(&mut self, id: u64) {
        let authority = self.authority.clone();
        let adjust = self.adjust;
        let host = self.host_mut(id);
        let address = host.member.peer_addr.clone();

        // The killed node may not have released its port yet.
        let deadline = Instant::now() + SOON;
        let listener = loop {
            match TcpListener::bind(&address).await {
                Ok(listener) => break listener,
                Err(error) => assert!(Instant::now() < deadline, "{address}: {error}"),
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        };
        host.running = Some(run(host, listener, &authority, adjust).await);
    }

    /// Restarts a node that must fail to start. Returns the error.
    pub async fn restart_rejected(&mut self, id: u64) -> StartError {
        let authority = self.authority.clone();
        let adjust = self.adjust;
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let started = try_run(self.host_mut(id), listener, &authority, adjust).await;
        started.err().expect("it refuses to start")
    }

    /// Copies the disk of a stopped node on RocksDB.
    pub async fn copy_disk(&self, id: u64) -> TempDir {
        let copy = TempDir::new().expect("a folder");
        let disk = self.host(id).directory.as_ref().expect("it runs on RocksDB");
        // The database closes after the node, and deletes files until then.
        until("the database is closed", || !has_open_file(disk.path())).await;
        copy_directory(disk.path(), copy.path());
        copy
    }

    /// Replaces the disk of a stopped node.
    pub fn swap_disk(&mut self, id: u64, disk: TempDir) {
        self.host_mut(id).directory = Some(disk);
    }

    /// Waits until all running nodes have applied the same entries, and compares their chain hashes.
    pub async fn invariant_chains_are_equal(&self) -> Status {
        let deadline = Instant::now() + SOON;
        let statuses = loop {
            let statuses: Vec<_> = self.running().iter().map(|node| node.status()).collect();
            if statuses.iter().all(|status| status.applied == statuses[0].applied) {
                break statuses;
            }
            assert!(Instant::now() < deadline, "all have applied the same: not within {SOON:?}");
            tokio::time::sleep(Duration::from_millis(5)).await;
        };

        let first = statuses[0].clone();
        assert_ne!(first.chain, [0; 32]);
        for status in &statuses {
            assert_eq!((status.applied, status.chain), (first.applied, first.chain), "{}", status.member.name);
        }
        first
    }
}

/// Returns true if this process has a file below the directory open.
fn has_open_file(directory: &Path) -> bool {
    let directory = directory.canonicalize().expect("the directory exists");
    let descriptors = std::fs::read_dir("/proc/self/fd").expect("Linux lists them").flatten();
    descriptors.filter_map(|descriptor| descriptor.path().read_link().ok()).any(|file| file.starts_with(&directory))
}

fn copy_directory(from: &Path, to: &Path) {
    for entry in std::fs::read_dir(from).expect("a folder") {
        let (path, target) = entry.map(|entry| (entry.path(), to.join(entry.file_name()))).expect("an entry");
        if path.is_dir() {
            std::fs::create_dir(&target).expect("made");
            copy_directory(&path, &target);
        } else {
            std::fs::copy(&path, &target).expect("copied");
        }
    }
}

async fn run(host: &Host, listener: TcpListener, authority: &Authority, adjust: fn(&mut Config)) -> Running {
    try_run(host, listener, authority, adjust).await.expect("it starts")
}

async fn try_run(
    host: &Host,
    listener: TcpListener,
    authority: &Authority,
    adjust: fn(&mut Config),
) -> Result<Running, StartError> {
    let mut config = Config::new(CLUSTER, host.member.clone());
    set_long_timeouts(&mut config);
    adjust(&mut config);

    let tls = Arc::new(SharedTls::new(authority.tls(host.member.id(), CLUSTER)));
    let evicted = Arc::clone(&host.evicted);
    let fatal = Arc::clone(&host.fatal);
    let installs = Arc::clone(&host.installs);
    let killed = Arc::new(AtomicBool::new(false));
    let dead = Arc::clone(&killed);
    let parts = Parts {
        engine: open(host).await,
        machine: Arc::new(machine()),
        clock: Arc::clone(&host.clock) as Arc<dyn Clock>,
        transport: Arc::new(Far { tls: Arc::clone(&tls), one_way_millis: Arc::clone(&host.one_way_millis) }),
        evict: Arc::new(move |eviction| match eviction {
            Eviction::One(sealed) => evicted.lock().expect("no panic").push(sealed.to_vec()),
            Eviction::All => drop(installs.fetch_add(1, Ordering::SeqCst)),
        }),
        fatal: Fatal::hook(move |reason| {
            if !dead.load(Ordering::SeqCst) {
                fatal.lock().expect("no panic").push(reason.to_owned());
            }
        }),
    };

    let slot = NodeSlot::new();
    let close_port = CancellationToken::new();
    let serving = serve_peers(listener, tls, slot.clone(), ExtraRoutes::default(), close_port.clone());
    tokio::spawn(async move { serving.await.expect("the listener works") });
    let node = Node::start(config, parts).await.inspect_err(|_| close_port.cancel())?;
    assert!(slot.attach(Arc::clone(&node)));
    Ok(Running { node, close_port, killed })
}

/// Opens the node's disk. RocksDB stays locked until the last task of the stopped node ends.
async fn open(host: &Host) -> Arc<dyn Engine> {
    let Some(directory) = &host.directory else { return Arc::new(host.disk.open()) };
    let deadline = Instant::now() + SOON;
    loop {
        match RocksEngine::open(directory.path(), &RocksOptions::default()) {
            Ok(engine) => return Arc::new(engine),
            Err(error) => assert!(Instant::now() < deadline, "{error}"),
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Waits for a condition.
pub async fn until(what: &str, condition: impl Fn() -> bool) {
    let deadline = Instant::now() + SOON;
    while !condition() {
        assert!(Instant::now() < deadline, "{what}: not within {SOON:?}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}
