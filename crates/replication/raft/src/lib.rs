//! Consensus: openraft and the network between nodes. Proposals, read barriers, membership, forwarding between nodes.
//!
//! The only crate that names openraft. Commands are opaque bytes that a [`state_machine::Machine`] applies. Log and tables are bytes in
//! a [`store::Engine`].
//!
//! To see why a read is never stale, read `read_barrier.rs`, then `consensus/read_index.rs`. A write starts in `propose.rs`.
//!
//! # Invariants
//!
//! - A node without a vote acknowledges a write only after it has applied and synced it.
//! - The proposing node first runs a command on its own view. A command that panics there, or that does not fit into a message between
//!   nodes, never enters the log.
//! - An incomplete snapshot never reaches the consensus.
//! - A command is rejected for lack of disk space before it is appended, never by apply. (Decision 205)
//! - A read replica or standby node counts for no quorum, and does not keep the log from being purged.
//! - Only the simulation has a transport between nodes without TLS.

mod admission;
mod arrivals;
mod authorize;
mod batching;
mod blocking;
mod caller;
mod changes;
mod clocks;
mod config;
mod connections;
mod consensus;
mod disk_space;
mod exchange;
mod fatal;
mod forward;
mod growth_limit;
mod hedge;
mod incarnation;
mod leader_wait;
mod learners;
mod limits;
mod member;
mod node;
mod probe;
mod propose;
mod read_barrier;
mod revisions;
mod rng;
mod rounds;
mod server;
mod service;
mod slow_disk;
mod status;
mod tls;
mod transport;
mod view;
mod wire;

pub use admission::Shortage;
pub use caller::{Caller, CallerStatus};
pub use changes::Changes;
pub use config::{Config, Eviction, Parts, Timing};
pub use consensus::{
    LogEnd, SavedState, StoredFormat, commands_after, continue_alone, log_end, read_entry, stored_formats,
};
pub use disk_space::DiskSpace;
pub use fatal::Fatal;
pub use growth_limit::Fill;
pub use incarnation::Incarnation;
pub use learners::Learner;
pub use limits::{LOG_TAIL_KEPT, SMALL_ACCOUNT_BYTES, SNAPSHOT_EVERY};
pub use member::{ClusterId, Member, PeerName};
pub use node::{ManageError, Node, StartError};
pub use probe::ProbeError;
pub use server::{ExtraRoutes, NodeSlot, serve_listener, serve_peers};
pub use status::{DeadVoter, PeerProgress, Role, Status, Voters};
pub use tls::{Identify, PeerTls, SharedTls};
pub use transport::{Connection, Duplex, Handshake, PeerListener, Transport};
pub use view::EngineView;
pub use wire::DiskBudget;
