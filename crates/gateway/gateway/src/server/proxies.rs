//! The trusted proxies: load balancers that may report the address of a client.

use ipnet::IpNet;
use std::net::IpAddr;

/// Trusted proxies. By default there are none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Proxies {
    /// Their networks. `X-Forwarded-For` of other addresses is ignored.
    pub trusted: Vec<IpNet>,
    /// Whether their connections begin with a PROXY header.
    pub proxy_protocol: bool,
}

impl Proxies {
    /// `address` must be canonical.
    pub(crate) fn trusts(&self, address: IpAddr) -> bool {
        self.trusted.iter().any(|network| network.contains(&address))
    }
}
