//! Links to the clusters of other Regions. Two clusters are peers if each lists the other in its configuration.
//!
//! A link carries commands, identities and heartbeats. It uses mutual TLS. Each node's certificate must be signed
//! by the CA whose fingerprint is in the other cluster's configuration.

pub(crate) mod heartbeat;
pub(crate) mod link;
pub(crate) mod port;
pub(crate) mod standing;

use crate::Config;
use link::Link;
use state_machine::Region;
use std::collections::BTreeMap;

/// The links to the peer clusters of the configuration.
pub(crate) struct PeerClusters {
    links: BTreeMap<Region, Link>,
    own_region: Region,
    home: Option<Region>,
}

impl PeerClusters {
    /// Opens no connection yet.
    pub(crate) fn new(config: &Config) -> Self {
        let link = |cluster: &node_config::PeerCluster| (cluster.region(), Link::new(cluster.clone()));
        let links = config.peer_clusters.iter().map(link).collect();
        Self { links, own_region: config.region(), home: config.home_of_identities() }
    }

    /// The home of identities, if the configuration names one.
    pub(crate) fn home(&self) -> Option<&Region> {
        self.home.as_ref()
    }

    /// True if this cluster gives its identities to its peers.
    pub(crate) fn is_home(&self) -> bool {
        self.home() == Some(&self.own_region)
    }

    /// The home of identities, if it is another cluster.
    pub(crate) fn copied_from(&self) -> Option<&Region> {
        self.home().filter(|_| !self.is_home())
    }

    /// The Region of the peer cluster whose CA has this fingerprint.
    pub(crate) fn region_of(&self, ca: [u8; 32]) -> Option<&Region> {
        self.links().find(|(_, link)| link.ca_fingerprint() == ca).map(|(region, _)| region)
    }

    /// The link to the cluster that serves a Region.
    pub(crate) fn link(&self, region: &Region) -> Option<&Link> {
        self.links.get(region)
    }

    /// All links, by Region.
    pub(crate) fn links(&self) -> impl Iterator<Item = (&Region, &Link)> {
        self.links.iter()
    }
}
