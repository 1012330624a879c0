//! The messages of the admin socket, of the peers' calls and of the cluster's records.

use std::ops::AddAssign;

/// Generated from `proto/state/lockstep/node/v1`.
#[allow(missing_docs, clippy::all)]
pub mod v1 {
    pub use recovery::messages::*;

    tonic::include_proto!("lockstep.node.v1");
}

impl AddAssign for v1::CallCounts {
    fn add_assign(&mut self, other: Self) {
        self.calls = self.calls.saturating_add(other.calls);
        self.throttled = self.throttled.saturating_add(other.throttled);
    }
}
