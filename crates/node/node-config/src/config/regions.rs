//! Other Regions: those that the same process hosts, and those of peer clusters.

use super::value::{ConfigError, invalid_value, is_address, require_absolute, require_dns_label, require_range};
use super::{Config, SealConfig};
use crate::limits;
use serde::{Deserialize, Serialize};
use state_machine::{Partition, Region};
use std::net::SocketAddr;
use std::path::PathBuf;

/// A further Region of a process: a node of its own in a cluster of its own, which shares the ports of clients and of
/// metrics with the first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hosted {
    /// The Region.
    pub region: String,
    /// The name of its node.
    pub name: String,
    /// The availability zone of its node.
    pub zone: String,
    /// Its own data directory.
    pub data_dir: PathBuf,
    /// Its own address for peers.
    pub peers: SocketAddr,
}

/// A cluster that serves another Region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PeerCluster {
    /// Its Region.
    pub region: String,
    /// The addresses of its nodes for peers, `host:port`.
    pub addresses: Vec<String>,
    /// SHA-256 of the certificate of its CA, hexadecimal, as its `lockstep status --output json` shows it.
    pub ca_fingerprint: String,
}

impl PeerCluster {
    /// The Region, parsed.
    pub fn region(&self) -> Region {
        self.region.parse().expect("validate parsed the Region")
    }

    /// The fingerprint as bytes.
    pub fn ca_fingerprint(&self) -> [u8; 32] {
        fingerprint(&self.ca_fingerprint).expect("validate read the fingerprint")
    }
}

impl Config {
    pub(super) fn validate_regions(&self) -> Result<(), ConfigError> {
        if !self.regions.is_empty() && self.seal != SealConfig::Dev {
            let names: Vec<&str> = self.regions.iter().map(|hosted| hosted.region.as_str()).collect();
            let rule = "absent without [seal] kind = \"dev\": a node of a server cluster serves one Region";
            return Err(invalid_value("regions", &names.join(","), rule));
        }
        let mut taken = vec![self.listen.clients, self.listen.peers, self.listen.metrics];
        taken.extend(self.listen.revocation);
        let mut names = vec![&self.region];
        let mut directories = vec![&self.data_dir];
        for Hosted { region, name, zone, data_dir, peers } in &self.regions {
            require_dns_label("regions.name", name)?;
            require_dns_label("regions.zone", zone)?;
            require_absolute("regions.data_dir", data_dir)?;
            if region.parse::<Region>().is_err() || names.contains(&region) {
                return Err(invalid_value("regions.region", region, "a Region's name that no other entry has"));
            }
            if directories.iter().any(|directory| data_dir.starts_with(directory) || directory.starts_with(data_dir)) {
                let rule = "a directory that does not overlap another Region's";
                return Err(invalid_value("regions.data_dir", &data_dir.to_string_lossy(), rule));
            }
            if peers.port() == 0 || taken.contains(peers) {
                let rule = "an address with a port that is not 0 and that no other part of the process has";
                return Err(invalid_value("regions.peers", &peers.to_string(), rule));
            }
            names.push(region);
            directories.push(data_dir);
            taken.push(*peers);
        }
        Ok(())
    }

    pub(super) fn validate_peer_clusters(&self) -> Result<(), ConfigError> {
        let mut taken: Vec<&str> = self.regions.iter().map(|hosted| hosted.region.as_str()).collect();
        taken.push(&self.region);
        for PeerCluster { region, addresses, ca_fingerprint } in &self.peer_clusters {
            if region.parse::<Region>().is_err() || taken.contains(&region.as_str()) {
                return Err(invalid_value("peer_clusters.region", region, "a Region's name that no other entry has"));
            }
            require_range(
                "peer_clusters.addresses",
                addresses.len() as u64,
                1,
                limits::PEER_CLUSTER_ADDRESSES_MAX as u64,
            )?;
            if let Some(address) = addresses.iter().find(|address| !is_address(address)) {
                return Err(invalid_value("peer_clusters.addresses", address, "host:port"));
            }
            if fingerprint(ca_fingerprint).is_none() {
                return Err(invalid_value("peer_clusters.ca_fingerprint", ca_fingerprint, "64 hexadecimal digits"));
            }
            taken.push(region);
        }
        self.validate_home()
    }

    fn validate_home(&self) -> Result<(), ConfigError> {
        let Some(home) = &self.identities_from else { return Ok(()) };
        let mut known = self.peer_clusters.iter().map(|cluster| &cluster.region).chain([&self.region]);
        if !known.any(|region| region == home) {
            return Err(invalid_value("identities_from", home, "this cluster's Region, or that of a peer cluster"));
        }
        let partition = |region: &str| region.parse().map(|region| Partition::of(&region)).ok();
        if partition(home) != partition(&self.region) {
            return Err(invalid_value(
                "identities_from",
                home,
                "a Region of the same partition: ARNs of identities begin with it",
            ));
        }
        Ok(())
    }
}

fn fingerprint(text: &str) -> Option<[u8; 32]> {
    hex::decode(text).ok()?.try_into().ok()
}
