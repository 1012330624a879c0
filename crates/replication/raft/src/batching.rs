//! Holds a batch back for the requests that have already reached this node.

use tokio::time::Instant;

/// Lets the other tasks of this thread run until two turns leave `batch_size` unchanged. The first caller of a batch waits here.
pub(crate) async fn let_others_join(until: Instant, batch_size: impl Fn() -> usize) {
    let mut size = 1;
    let mut quiet_turns = 0;
    while quiet_turns < 2 && Instant::now() < until {
        tokio::task::yield_now().await;
        let size_now = batch_size();
        quiet_turns = if size_now == size { quiet_turns + 1 } else { 0 };
        size = size_now;
    }
}
