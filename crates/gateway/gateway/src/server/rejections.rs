//! Connections that end before their first request. Each is counted, and they are logged at a bounded rate.

use crate::limits::{REJECTIONS_LOG_INTERVAL, SATURATED_TIME};
use std::fmt::Display;
use std::net::IpAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::time::Instant;

const METRIC: &str = "lockstep_connection_failures_total";

/// Why a connection was not served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rejection {
    /// The node has as many connections as it may.
    Total,
    /// The client's address has as many connections as it may.
    PerAddress,
    /// The system did not accept it.
    Accept,
    /// A trusted proxy sent no valid PROXY header.
    ProxyHeader,
    /// The TLS handshake failed.
    Handshake,
}

impl Rejection {
    const ALL: [Self; 5] = [Self::Total, Self::PerAddress, Self::Accept, Self::ProxyHeader, Self::Handshake];

    /// The label of the metric, and the log line.
    fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::Total => ("limit", "rejected a connection: raise [limits] connections"),
            Self::PerAddress => (
                "address_limit",
                "rejected a connection: raise [limits] connections_per_address, or add a load balancer to [listen] trusted_proxies",
            ),
            Self::Accept => ("accept", "failed to accept a connection"),
            Self::ProxyHeader => (
                "proxy_header",
                "rejected a connection: with [listen] proxy_protocol, trusted proxies must send PROXY headers",
            ),
            Self::Handshake => ("tls_handshake", "TLS handshake with a client failed"),
        }
    }
}

/// The history of each kind of rejection.
#[derive(Debug, Default)]
pub(crate) struct Rejections(Mutex<[History; Rejection::ALL.len()]>);

#[derive(Debug, Default)]
struct History {
    last_at: Option<Instant>,
    logged_at: Option<Instant>,
    /// Rejections since the last log line.
    count: u64,
}

impl Rejections {
    /// Creates the history, and its counters with the value 0.
    pub fn new() -> Self {
        for rejection in Rejection::ALL {
            metrics::counter!(METRIC, "reason" => rejection.describe().0).increment(0);
        }
        Self::default()
    }

    /// Counts a rejection, and logs it unless one of its kind was logged a moment ago.
    pub fn add(&self, rejection: Rejection, from: Option<IpAddr>, cause: Option<&dyn Display>) {
        let (reason, line) = rejection.describe();
        metrics::counter!(METRIC, "reason" => reason).increment(1);
        if matches!(rejection, Rejection::Total | Rejection::PerAddress) {
            crate::metrics::connection_refused();
        }
        if let Some(count) = self.count(rejection, Instant::now()) {
            let from = from.map(tracing::field::display);
            let cause = cause.map(tracing::field::display);
            tracing::warn!(from, cause, count, "{line}");
        }
    }

    /// True if a connection was recently rejected because the node had no room for it.
    pub fn is_saturated(&self) -> bool {
        let histories = self.lock();
        let last = [Rejection::Total, Rejection::Accept].map(|rejection| histories[rejection as usize].last_at);
        last.into_iter().flatten().any(|at| at.elapsed() < SATURATED_TIME)
    }

    /// Returns the number of rejections since the last log line, if the next one is due.
    fn count(&self, rejection: Rejection, now: Instant) -> Option<u64> {
        let history = &mut self.lock()[rejection as usize];
        history.last_at = Some(now);
        history.count += 1;
        if history.logged_at.is_some_and(|at| now - at < REJECTIONS_LOG_INTERVAL) {
            return None;
        }
        history.logged_at = Some(now);
        Some(std::mem::take(&mut history.count))
    }

    fn lock(&self) -> MutexGuard<'_, [History; Rejection::ALL.len()]> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_is_logged_once_per_interval_with_its_count() {
        let rejections = Rejections::new();
        let now = Instant::now();
        assert_eq!([(); 3].map(|()| rejections.count(Rejection::Handshake, now)), [Some(1), None, None]);
        assert!(!rejections.is_saturated());
        assert_eq!(rejections.count(Rejection::Total, now), Some(1));
        assert!(rejections.is_saturated());
        assert_eq!(rejections.count(Rejection::Handshake, now + REJECTIONS_LOG_INTERVAL), Some(3));
    }
}
