//! Shares the streams of changes among accounts: those of the node, and those of each network, because a proxy has many accounts
//! behind one address.

use crate::overload::network::Network;
use crate::overload::network_limit::Bounds;
use fair_share::{Place, Pool};
use state_machine::AccountId;
use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

const GAUGE: &str = "lockstep_change_streams";

/// The open streams of a gateway.
#[derive(Debug)]
pub(crate) struct StreamLimit {
    bounds: Bounds,
    node: Pool<AccountId>,
    networks: Mutex<HashMap<Network, Pool<AccountId>>>,
}

/// Permission for one open stream. Dropping it returns it.
#[derive(Debug)]
pub(crate) struct StreamPermit {
    in_node: Place<AccountId>,
    /// `None` if the network is exempt.
    in_network: Option<Place<AccountId>>,
}

impl StreamLimit {
    /// Creates the limit. Nothing is open yet.
    pub fn new(bounds: Bounds) -> Self {
        metrics::gauge!(GAUGE).increment(0.0);
        Self { bounds, node: Pool::elastic(bounds.total), networks: Mutex::default() }
    }

    /// `None` if the node or the network has no room, and the account has its share of it.
    pub fn acquire(&self, account: &AccountId, network: Network) -> Option<StreamPermit> {
        let is_exempt = self.bounds.loopback_exempt && network.is_loopback();
        let in_network = if is_exempt { None } else { Some(self.pool_of(network).try_acquire(account.clone())?) };
        let in_node = self.node.try_acquire(account.clone())?;
        metrics::gauge!(GAUGE).increment(1.0);
        Some(StreamPermit { in_node, in_network })
    }

    fn pool_of(&self, network: Network) -> Pool<AccountId> {
        let mut networks = self.networks.lock().unwrap_or_else(PoisonError::into_inner);
        networks.retain(|_, pool| !pool.is_unused());
        networks.entry(network).or_insert_with(|| Pool::elastic(self.bounds.per_network)).clone()
    }
}

impl StreamPermit {
    /// True if the stream has to end, because another account has claimed its share.
    pub fn is_excess(&self) -> bool {
        self.in_node.is_excess() || self.in_network.as_ref().is_some_and(Place::is_excess)
    }
}

impl Drop for StreamPermit {
    fn drop(&mut self) {
        metrics::gauge!(GAUGE).decrement(1.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_behind_one_address_share_its_streams() {
        let limit = StreamLimit::new(Bounds { total: 16, per_network: 4, loopback_exempt: true });
        let open_all = |account: &str, address: &str| -> Vec<StreamPermit> {
            let network = Network::of(address.parse().unwrap());
            std::iter::from_fn(|| limit.acquire(&account.parse().unwrap(), network)).collect()
        };

        let first = open_all("111122223333", "192.0.2.1");
        let second = open_all("444455556666", "192.0.2.1");
        assert_eq!((first.len(), second.len()), (4, 2));
        assert!(first[0].is_excess() && !second[0].is_excess());
        assert_eq!(open_all("111122223333", "127.0.0.1").len(), 10);
    }
}
