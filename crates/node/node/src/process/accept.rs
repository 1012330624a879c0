//! Backoff for the accept loops of the metrics port and the admin socket.

use crate::base::limits;
use std::io;

/// Returns the result of an `accept`, after a pause if it failed.
///
/// Without a free file descriptor, the connection stays in the backlog. An immediate retry would spin.
pub(super) async fn pause_on_error<T>(accepted: io::Result<T>) -> io::Result<T> {
    if accepted.is_err() {
        tokio::time::sleep(limits::ACCEPT_RETRY).await;
    }
    accepted
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::Instant;

    #[tokio::test(start_paused = true)]
    async fn only_a_failed_accept_pauses() {
        let started_at = Instant::now();
        pause_on_error(Ok(())).await.unwrap();
        assert!(started_at.elapsed().is_zero());

        pause_on_error::<()>(Err(io::Error::other("too many open files"))).await.unwrap_err();
        assert!(started_at.elapsed() >= limits::ACCEPT_RETRY);
    }
}
