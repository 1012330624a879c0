//! The Raft node, and its only command.

use anyhow::Result;
use raft::{ClusterId, Config, ExtraRoutes, Fatal, Member, Node, NodeSlot, Parts, PeerName, SharedTls, serve_peers};
use state_machine::{
    Applied, Clock, Command, Machine, Outcome, Proposal, Refusal, Replica as _, RequestId, Timestamp, Unavailable,
    View, Writes,
};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use store::rocks::{RocksEngine, RocksOptions};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

const CLUSTER: ClusterId = ClusterId([0xf1; 16]);
const JOIN_TIMEOUT: Duration = Duration::from_secs(20);

/// Writes no row of its own. The state machine still stores its outcome for retries, as for every command.
#[derive(Clone, PartialEq, prost::Message)]
struct Empty {}

impl Command for Empty {
    const KIND: u32 = 9_001;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        Ok(Writes::new().into())
    }
}

/// Returns a member on loopback for each port.
pub(crate) fn members(peer_ports: &[String]) -> Result<Vec<Member>> {
    let mut members = Vec::new();
    for (node_id, port) in (1..).zip(peer_ports) {
        members.push(Member {
            node_id,
            name: format!("node-{node_id}"),
            zone: format!("zone-{node_id}"),
            peer_addr: format!("127.0.0.1:{}", port.parse::<u16>()?),
            client_addr: String::new(),
        });
    }
    Ok(members)
}

/// Starts a node with the default settings. `directory` has the key of the authority, and gets the node's database.
pub(crate) async fn start(directory: &Path, member: &Member) -> Result<Arc<Node>> {
    let authority_key = std::fs::read_to_string(directory.join("authority.key"))?;
    let name = PeerName { node: member.id(), cluster: CLUSTER };
    let tls = Arc::new(SharedTls::new(crate::tls::of_node(&authority_key, name)?));

    let slot = NodeSlot::new();
    let listener = TcpListener::bind(&member.peer_addr).await?;
    tokio::spawn(serve_peers(
        listener,
        Arc::clone(&tls),
        slot.clone(),
        ExtraRoutes::default(),
        CancellationToken::new(),
    ));

    let mut machine = Machine::new();
    machine.register::<Empty>();
    let parts = Parts {
        engine: Arc::new(RocksEngine::open(&directory.join(&member.name), &RocksOptions::default())?),
        machine: Arc::new(machine),
        clock: Arc::new(WallClock),
        transport: tls,
        evict: Arc::new(|_| {}),
        fatal: Fatal::abort(),
    };
    let node = Node::start(Config::new(CLUSTER, member.clone()), parts).await?;
    assert!(slot.attach(Arc::clone(&node)), "the slot is new");
    Ok(node)
}

/// Creates the cluster, and makes the other nodes voters.
pub(crate) async fn bootstrap(node: &Node, others: &[Member]) -> Result<()> {
    node.initialize().await?;
    // A proposal waits for the election.
    propose_empty(node).await?;

    for member in others {
        node.add_learner(member.clone()).await?;
        node.wait_caught_up(member.id(), JOIN_TIMEOUT).await?;
        node.promote(member.id()).await?;
    }
    Ok(())
}

/// Commits an empty command under a new id.
pub(crate) async fn propose_empty(node: &Node) -> Result<Outcome, Unavailable> {
    let id = RequestId(uuid::Uuid::new_v4().into_bytes());
    node.propose(Proposal { id, is_retry: false, access: Vec::new(), kind: Empty::KIND, body: Vec::new() }).await
}

struct WallClock;

impl Clock for WallClock {
    #[allow(clippy::disallowed_methods, reason = "this is a node's clock")]
    fn now(&self) -> Timestamp {
        let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).expect("the clock is after 1970");
        Timestamp::from_millis(since_epoch.as_millis() as u64)
    }
}
