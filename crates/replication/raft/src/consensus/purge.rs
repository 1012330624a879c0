//! Purges the whole log on request, to free its space. Regular snapshots come after a number of entries, whatever their size.

use super::core::Consensus;
use crate::limits::PURGE_WAIT_MAX;
use std::time::Duration;
use tokio::time::{sleep, timeout};

const POLL_INTERVAL: Duration = Duration::from_millis(50);

impl Consensus {
    /// See [`crate::Node::purge_log`].
    pub(crate) async fn purge_log(&self) -> bool {
        let Some(applied) = self.applied() else { return true };
        let _purging = self.connections.disk_spaces.begin_purge();

        // openraft ignores the trigger while it builds a snapshot, which may be an older one.
        while self.status().snapshot < Some(applied) {
            if !self.connections.disk_spaces.is_purging() || self.raft.trigger().snapshot().await.is_err() {
                return false;
            }
            sleep(POLL_INTERVAL).await;
        }

        wait_until(|| self.live_peers_hold(applied)).await;
        if self.raft.trigger().purge_log(applied).await.is_err() {
            return false;
        }
        wait_until(|| self.status().purged >= Some(applied)).await
    }

    fn live_peers_hold(&self, index: u64) -> bool {
        let clocks = &self.connections.clocks;
        self.status().peers.iter().all(|peer| peer.matched >= Some(index) || !clocks.hears(peer.node.0))
    }
}

/// Returns false after [`PURGE_WAIT_MAX`].
async fn wait_until(condition: impl Fn() -> bool + Send + Sync) -> bool {
    let polling = async {
        while !condition() {
            sleep(POLL_INTERVAL).await;
        }
    };
    timeout(PURGE_WAIT_MAX, polling).await.is_ok()
}
