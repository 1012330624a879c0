//! The caller of a connection on the peers' port.

use crate::PeerName;
use std::sync::Arc;

/// The status of a caller in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallerStatus {
    /// A member with this name.
    Member(PeerName),
    /// It was a member, and was removed from the cluster.
    Removed,
    /// It shows a key that this member has replaced: a disk that was rolled back, or a stolen one.
    RetiredKey(PeerName),
    /// A node of a cluster that serves another Region, and that the configuration names.
    OtherCluster,
    /// It sent no certificate, or one whose key is not the key of a member.
    Unknown,
}

/// The caller of a connection, as an extension of every request. Its status is looked up for each request: a member may be
/// removed while its connection is open.
#[derive(Clone)]
pub struct Caller {
    look_up: Arc<dyn Fn() -> CallerStatus + Send + Sync>,
    other_ca: Option<[u8; 32]>,
}

impl Caller {
    /// A caller whose status `look_up` returns.
    pub fn new(look_up: impl Fn() -> CallerStatus + Send + Sync + 'static) -> Self {
        Self { look_up: Arc::new(look_up), other_ca: None }
    }

    /// A caller whose status does not change.
    pub fn fixed(status: CallerStatus) -> Self {
        Self::new(move || status)
    }

    /// A node of the other cluster whose CA has this fingerprint.
    pub fn of_other_cluster(ca: [u8; 32]) -> Self {
        Self { other_ca: Some(ca), ..Self::fixed(CallerStatus::OtherCluster) }
    }

    /// The fingerprint of the caller's CA, if it is a node of another cluster.
    pub fn other_ca(&self) -> Option<[u8; 32]> {
        self.other_ca
    }

    /// The current status.
    pub fn status(&self) -> CallerStatus {
        (self.look_up)()
    }
}
