//! Limits on connections and streams that stay open, in total and per network.

use crate::overload::network::Network;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The maximum number of open connections or streams.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Bounds {
    /// In total.
    pub total: usize,
    /// From one network.
    pub per_network: usize,
    /// Whether loopback is exempt from [`Bounds::per_network`].
    pub loopback_exempt: bool,
}

/// The open connections, health watches or reflection streams.
#[derive(Debug)]
pub(crate) struct NetworkLimit {
    /// The metric with their number.
    gauge: &'static str,
    open: Mutex<Open>,
}

#[derive(Debug)]
struct Open {
    bounds: Bounds,
    total: usize,
    per_network: HashMap<Network, usize>,
}

/// The bound that is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Full {
    /// [`Bounds::total`]
    Total,
    /// [`Bounds::per_network`]
    Network,
}

/// Permission for one open connection or stream. Dropping it returns it.
#[derive(Debug)]
pub(crate) struct NetworkPermit {
    limit: Arc<NetworkLimit>,
    /// `None` for a proxy.
    network: Option<Network>,
}

impl NetworkLimit {
    /// Creates the limit. Nothing is open yet.
    pub fn new(gauge: &'static str, bounds: Bounds) -> Arc<Self> {
        metrics::gauge!(gauge).set(0.0);
        Arc::new(Self { gauge, open: Mutex::new(Open { bounds, total: 0, per_network: HashMap::new() }) })
    }

    /// Changes the bounds. What is open stays.
    pub fn set_bounds(&self, bounds: Bounds) {
        self.lock().bounds = bounds;
    }

    /// Returns true if nothing is open.
    pub fn is_unused(&self) -> bool {
        self.lock().total == 0
    }

    /// Returns permission for one more from `network`.
    pub fn acquire(self: &Arc<Self>, network: Network) -> Result<NetworkPermit, Full> {
        let mut permit = self.acquire_for_proxy()?;
        permit.assign(network)?;
        Ok(permit)
    }

    /// Returns a permit that counts only in the total, until [`NetworkPermit::assign`] gives it a network.
    pub fn acquire_for_proxy(self: &Arc<Self>) -> Result<NetworkPermit, Full> {
        let mut open = self.lock();
        if open.total >= open.bounds.total {
            return Err(Full::Total);
        }
        open.total += 1;
        metrics::gauge!(self.gauge).set(open.total as f64);
        Ok(NetworkPermit { limit: self.clone(), network: None })
    }

    fn lock(&self) -> MutexGuard<'_, Open> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl NetworkPermit {
    /// Counts a proxy's permit for the network of its client.
    pub fn assign(&mut self, network: Network) -> Result<(), Full> {
        assert!(self.network.is_none(), "a permit has one network");
        let mut open = self.limit.lock();
        let is_exempt = open.bounds.loopback_exempt && network.is_loopback();
        if !is_exempt && open.per_network.get(&network).copied().unwrap_or(0) >= open.bounds.per_network {
            return Err(Full::Network);
        }

        *open.per_network.entry(network).or_default() += 1;
        self.network = Some(network);
        Ok(())
    }
}

impl Drop for NetworkPermit {
    fn drop(&mut self) {
        let mut open = self.limit.lock();
        open.total -= 1;
        metrics::gauge!(self.limit.gauge).set(open.total as f64);

        let Some(network) = self.network else { return };
        let from_network = open.per_network.get_mut(&network).expect("a permit is counted for its network");
        *from_network -= 1;
        if *from_network == 0 {
            open.per_network.remove(&network);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn permits_are_bounded_and_returned() {
        let limit =
            NetworkLimit::new("lockstep_connections", Bounds { total: 6, per_network: 2, loopback_exempt: true });
        let acquire = |ip: &str| limit.acquire(Network::of(ip.parse().unwrap()));
        let first = acquire("192.0.2.1").expect("empty");
        let _second = acquire("192.0.2.1").expect("two per address");
        assert_eq!(acquire("192.0.2.1").err(), Some(Full::Network), "three per address");
        drop(first);
        let _others = ["2001:db8::1", "2001:db8::2"].map(|ip| acquire(ip).expect("two per /64"));
        assert!(acquire("2001:db8::3").is_err(), "three per /64");
        let _loopback = [(); 3].map(|()| acquire("127.0.0.1").expect("loopback is exempt"));
        assert!(acquire("192.0.2.2").is_err(), "six in total");
        assert!(acquire("127.0.0.1").is_err(), "six in total, loopback too");
    }
}
