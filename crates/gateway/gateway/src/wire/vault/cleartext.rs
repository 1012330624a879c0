//! Warns of tokens that cross a network without TLS. Unlike bearer tokens they are accepted, because released programs may rely on it.

use crate::limits::CLEARTEXT_TOKENS_LOG_INTERVAL;
use crate::server::request::RawRequest;
use std::sync::{Mutex, PoisonError};
use tokio::time::Instant;

/// The requests with such a token. Anybody can send one, so they are logged at a bounded rate.
#[derive(Debug, Default)]
pub(crate) struct CleartextTokens(Mutex<History>);

#[derive(Debug, Default)]
struct History {
    logged_at: Option<Instant>,
    /// Requests since the last log line.
    count: u64,
}

impl CleartextTokens {
    /// Logs a request whose token was exposed, unless another was logged a moment ago. The line has no part of the token.
    pub(super) fn observe(&self, raw: &RawRequest) {
        if raw.peer.tls || raw.peer.ip.is_loopback() || super::token(&raw.head).is_none() {
            return;
        }
        if let Some(count) = self.count(Instant::now()) {
            let from = raw.peer.ip;
            tracing::warn!(%from, count, "received a Vault token without TLS: whoever reads it on the network can use it");
        }
    }

    /// Returns the number of requests since the last log line, if the next one is due.
    fn count(&self, now: Instant) -> Option<u64> {
        let mut history = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        history.count += 1;
        if history.logged_at.is_some_and(|at| now - at < CLEARTEXT_TOKENS_LOG_INTERVAL) {
            return None;
        }
        history.logged_at = Some(now);
        Some(std::mem::take(&mut history.count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cleartext_tokens_are_logged_once_per_interval_with_their_count() {
        let tokens = CleartextTokens::default();
        let now = Instant::now();
        assert_eq!([(); 3].map(|()| tokens.count(now)), [Some(1), None, None]);
        assert_eq!(tokens.count(now + CLEARTEXT_TOKENS_LOG_INTERVAL), Some(3));
    }
}
