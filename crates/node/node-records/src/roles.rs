//! Which nodes vote: those of the active site, unless they are read replicas. A cluster has at most two sites.

use crate::limits;
use crate::v1::{Member, NodeRecord};
use node_base::NodeError;

/// The name of the site that the tables store as an empty string.
const MAIN: &str = "main";

impl NodeRecord {
    /// True if the node votes, or is about to.
    pub fn votes(&self) -> bool {
        self.belongs() && !self.read_replica && !self.standby
    }

    /// The role of a node that is not meant to vote.
    pub fn role(&self) -> Option<&'static str> {
        self.standby.then_some("standby").or(self.read_replica.then_some("replica"))
    }

    /// The node as a status lists it.
    pub fn listed(&self, voter: bool) -> Member {
        Member {
            node_id: self.node_id,
            name: self.name.clone(),
            zone: self.zone.clone(),
            peer_address: self.peer_address.clone(),
            voter,
            site: site_name(&self.site).to_owned(),
            role: self.role().filter(|_| !voter).unwrap_or_default().to_owned(),
        }
    }
}

/// The site whose nodes vote.
pub fn active_site(nodes: &[NodeRecord]) -> &str {
    nodes.iter().find(|node| node.votes()).map_or("", |node| &node.site)
}

/// The nodes that would vote after a switch of the sites.
pub fn standby(nodes: &[NodeRecord]) -> impl Iterator<Item = &NodeRecord> {
    nodes.iter().filter(|node| node.belongs() && node.standby)
}

/// The name of a site, for people.
pub fn site_name(stored: &str) -> &str {
    if stored.is_empty() { MAIN } else { stored }
}

/// The stored form of a site's name.
///
/// # Errors
/// [`NodeError::Refused`]
pub fn parse_site(name: &str) -> Result<String, NodeError> {
    let is_of_name = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if !(1..=limits::SITE_NAME_BYTES_MAX).contains(&name.len()) || !name.bytes().all(is_of_name) {
        let max = limits::SITE_NAME_BYTES_MAX;
        return Err(NodeError::Refused(format!(
            "the name of a site has 1 to {max} lower-case letters, digits and hyphens"
        )));
    }
    Ok(if name == MAIN { String::new() } else { name.to_owned() })
}
