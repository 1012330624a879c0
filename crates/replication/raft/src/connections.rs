//! Connections to peers. They open on first use, stay open, and reopen after a pause when they break.

use crate::clocks::Clocks;
use crate::consensus::{CommitNotices, DiskHistory, Exposed, LateAcks, UncheckedPeers, Watchers};
use crate::disk_space::DiskSpaces;
use crate::exchange::Streams;
use crate::learners::CutOff;
use crate::limits::{
    BULK_PING_TIME_MAX, CONNECT_TIME_MAX, LATE_RESPONSES_MAX, MESSAGE_BYTES_MAX, PING_INTERVAL, PING_TIME_MAX,
    RECONNECT_PAUSE,
};
use crate::wire::raft_peer_client::RaftPeerClient;
use crate::{ClusterId, Config, Connection, Incarnation, Member, PeerName, Transport, wire};
use hyper_util::rt::TokioIo;
use state_machine::NodeId;
use std::collections::BTreeMap;
use std::error::Error;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout};
use tonic::transport::{Channel, Endpoint};

/// Each kind of traffic has its own connection, so that a snapshot never delays a heartbeat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ConnectionKind {
    /// Heartbeats, votes, read indexes.
    Control,
    /// Log entries and proposals.
    Log,
    /// A snapshot, or the entries for a peer that is far behind. Each transfer has a new connection, so that it never waits behind
    /// one that has stalled.
    Bulk,
}

/// A client of a peer.
pub(crate) type PeerClient = RaftPeerClient<Channel>;

/// The first error of this kind among the causes of a failed call.
pub(crate) fn cause<E: Error + 'static>(status: &tonic::Status) -> Option<&E> {
    let mut cause = status.source();
    while let Some(error) = cause {
        if let Some(found) = error.downcast_ref() {
            return Some(found);
        }
        cause = error.source();
    }
    None
}

/// Connections of this node to all peers.
pub(crate) struct PeerConnections {
    pub(crate) me: NodeId,
    cluster: ClusterId,
    incarnation: Incarnation,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) clocks: Arc<Clocks>,
    /// The known states of the peers' disks.
    pub(crate) disk_history: Arc<DiskHistory>,
    pub(crate) unchecked: UncheckedPeers,
    /// Free disk space of this node and its peers.
    pub(crate) disk_spaces: Arc<DiskSpaces>,
    /// What this node has let others see of its log.
    pub(crate) exposed: Arc<Exposed>,
    pub(crate) commit_notices: CommitNotices,
    pub(crate) watchers: Watchers,
    pub(crate) cut_off: CutOff,
    pub(crate) late_acks: LateAcks,
    pub(crate) streams: Streams,
    channels: Mutex<BTreeMap<(u64, String, ConnectionKind), Channel>>,
    /// Members that have moved to another address, by node id.
    moved: Mutex<BTreeMap<u64, Redirect>>,
    /// The runtime that drives all connections.
    runtime: Handle,
}

struct Redirect {
    /// The outdated address in the membership.
    from: String,
    to: String,
}

impl PeerConnections {
    /// Opens no connection yet. The current runtime drives them.
    pub(crate) fn new(config: &Config, transport: Arc<dyn Transport>, clocks: Arc<Clocks>) -> Self {
        let Config { cluster_id: cluster, incarnation, ref member, .. } = *config;
        Self {
            me: member.id(),
            cluster,
            incarnation,
            transport,
            clocks,
            disk_history: Arc::default(),
            unchecked: UncheckedPeers::default(),
            disk_spaces: Arc::default(),
            exposed: Arc::default(),
            commit_notices: CommitNotices::default(),
            watchers: Watchers::default(),
            cut_off: CutOff::default(),
            late_acks: LateAcks::default(),
            streams: Streams::default(),
            channels: Mutex::default(),
            moved: Mutex::default(),
            runtime: Handle::current(),
        }
    }

    /// The header of a call to `to`. Each call has one, so this counts them.
    pub(crate) fn header(&self, to: u64) -> wire::Header {
        metrics::counter!("lockstep_raft_peer_calls_total").increment(1);
        wire::Header {
            cluster_id: self.cluster.0.to_vec(),
            from: self.me.0,
            to,
            clock: self.clocks.now_millis(),
            incarnation: self.incarnation.to_wire(),
            is_unchecked: self.unchecked.holds_back(to),
        }
    }

    /// A client for `member`. It connects on the first call.
    pub(crate) fn client(&self, member: &Member, kind: ConnectionKind) -> PeerClient {
        let address = self.address_of(member);
        let channel = if kind == ConnectionKind::Bulk {
            self.open(member.id(), address, BULK_PING_TIME_MAX)
        } else {
            let key = (member.node_id, address.clone(), kind);
            let mut channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
            channels.entry(key).or_insert_with(|| self.open(member.id(), address, PING_TIME_MAX)).clone()
        };
        RaftPeerClient::new(channel)
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX)
    }

    /// The address at which a member is called.
    pub(crate) fn address_of(&self, member: &Member) -> String {
        let moved = self.moved.lock().unwrap_or_else(PoisonError::into_inner);
        match moved.get(&member.node_id) {
            Some(redirect) if redirect.from == member.peer_addr => redirect.to.clone(),
            _ => member.peer_addr.clone(),
        }
    }

    /// Calls `member` at `address` instead, until the membership records another address for it.
    pub(crate) fn redirect(&self, member: &Member, address: String) {
        self.moved
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(member.node_id, Redirect { from: member.peer_addr.clone(), to: address });
        self.streams.close();
    }

    /// Drops every connection. Each closes after its last call.
    pub(crate) fn forget(&self) {
        self.channels.lock().unwrap_or_else(PoisonError::into_inner).clear();
        self.streams.close();
    }

    /// Opens the connections that this node would need as the leader, so that a new leader does not wait for them.
    pub(crate) async fn connect(&self, member: &Member) {
        for kind in [ConnectionKind::Control, ConnectionKind::Log] {
            let probe = wire::ReadIndexRequest {
                header: Some(self.header(member.node_id)),
                voted_for: None,
                traceparent: String::new(),
            };
            let mut request = tonic::Request::new(probe);
            request.set_timeout(CONNECT_TIME_MAX);
            // Any response means that the connection is open.
            let _ = self.client(member, kind).read_index(request).await;
        }
    }

    fn open(&self, node: NodeId, address: String, ping_time_max: Duration) -> Channel {
        let dialer = Arc::new(Dialer {
            address,
            peer: PeerName { node, cluster: self.cluster },
            transport: Arc::clone(&self.transport),
            backoff: Mutex::new(Backoff { until: Instant::now(), next: RECONNECT_PAUSE.0 }),
        });

        // The channel spawns its task on the entered runtime, not on that of the caller.
        let _runtime_guard = self.runtime.enter();
        // The dialer has the address. This one only fills the authority header.
        Endpoint::from_static("http://peer.lockstep")
            .initial_stream_window_size(4 << 20)
            .initial_connection_window_size(8 << 20)
            .http2_max_concurrent_reset_streams(LATE_RESPONSES_MAX.0)
            .http2_reset_stream_duration(LATE_RESPONSES_MAX.1)
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(ping_time_max)
            // Idle connections are not pinged: the next call detects a broken one.
            .keep_alive_while_idle(false)
            .connect_with_connector_lazy(tower::service_fn(move |_| {
                let dialer = Arc::clone(&dialer);
                async move { dialer.dial().await.map(TokioIo::new) }
            }))
    }
}

struct Dialer {
    address: String,
    peer: PeerName,
    transport: Arc<dyn Transport>,
    backoff: Mutex<Backoff>,
}

/// The backoff after failed attempts. `next` doubles from the first value of `RECONNECT_PAUSE` to the second.
struct Backoff {
    until: Instant,
    next: Duration,
}

impl Dialer {
    async fn dial(&self) -> io::Result<Connection> {
        let until = self.backoff.lock().unwrap_or_else(PoisonError::into_inner).until;
        if Instant::now() < until {
            return Err(io::Error::other("the peer was out of reach a moment ago"));
        }

        let connecting = self.transport.connect(&self.address, self.peer);
        let dialed =
            timeout(CONNECT_TIME_MAX, connecting).await.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));

        let mut backoff = self.backoff.lock().unwrap_or_else(PoisonError::into_inner);
        match &dialed {
            Ok(_) => backoff.next = RECONNECT_PAUSE.0,
            Err(error) => {
                tracing::debug!(peer = %self.peer, address = self.address, %error, "cannot connect to a peer");
                metrics::counter!("lockstep_raft_connect_failures_total").increment(1);
                backoff.until = Instant::now() + backoff.next;
                backoff.next = (backoff.next * 2).min(RECONNECT_PAUSE.1);
            }
        }
        dialed
    }
}
