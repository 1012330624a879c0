//! Lets a caller wait for this node's disk. openraft applies a committed entry without waiting for its sync on this node.

use std::sync::atomic::{AtomicU64, Ordering};
use tokio::sync::watch;

/// Numbers the appends, which are synced in their order. Unlike an index, such a number is not reused after a truncation.
#[derive(Default)]
pub(super) struct OwnSync {
    begun: AtomicU64,
    synced: watch::Sender<u64>,
}

impl OwnSync {
    /// Returns the number of a new append. Called before its entries are readable.
    pub(super) fn begin(&self) -> u64 {
        self.begun.fetch_add(1, Ordering::SeqCst) + 1
    }

    /// Records that an append is on disk.
    pub(super) fn record_synced(&self, number: u64) {
        self.synced.send_replace(number);
    }

    /// Waits until every append that has begun is on disk.
    pub(super) async fn wait(&self) {
        let begun = self.begun.load(Ordering::SeqCst);
        // This fails only without a sender, and `self` has it.
        let _ = self.synced.subscribe().wait_for(|synced| *synced >= begun).await;
    }
}
