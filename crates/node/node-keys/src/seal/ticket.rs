//! Tickets: with one, a sealed node gets its root key from another node of its cluster.
//!
//! A ticket is the node's root key, sealed under the cluster's keyring. It is on the node's disk, in a file of its own. The other nodes
//! decrypt it only if no other process runs as this node, and the request comes from the node's address.
//!
//! `docs/decisions/0110-peers-open-a-nodes-ticket.md` has the reasons.

use crate::identity::Identity;
use crate::peer_tls;
use crypto::{CryptoError, RootKey, RootSeal, TransferSecret, Vault};
use node_base::NodeError;
use node_config::{Config, SealConfig, Seals};
use node_disk::DataDirectory;
use node_peers::dial::dial_from;
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use node_records::v1::OpenTicketRequest;
use raft::PeerName;
use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;

/// Why no peer returned the root key. The messages are for the operator.
#[derive(Debug, thiserror::Error)]
pub(super) enum RedeemError {
    #[error("the node has no ticket")]
    NoTicket,
    #[error("the node knows no other node")]
    NoPeers,
    #[error(transparent)]
    Tls(NodeError),
    #[error(transparent)]
    Crypto(CryptoError),
    /// The reason of each peer.
    #[error("{}", .0.join(", and "))]
    AllPeersFailed(Vec<String>),
}

/// Asks the peers in turn for the root key of this node.
///
/// # Errors
/// The reason of each peer, for the operator.
pub(super) async fn redeem(config: &Config, identity: &Identity) -> Result<RootKey, RedeemError> {
    let data_dir = &config.data_dir;
    let source = own_address(config).await;
    let ticket = std::fs::read(DataDirectory::ticket_in(data_dir)).unwrap_or_default();
    if ticket.is_empty() {
        return Err(RedeemError::NoTicket);
    }

    let peers = KnownPeers::read(&DataDirectory::known_peers_in(data_dir));
    let addresses = peers.named(identity.cluster);
    let member_keys = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, peers);
    let tls = Arc::new(peer_tls::sealed(&member_keys).map_err(RedeemError::Tls)?);

    let mut reasons = Vec::new();
    for (address, name) in addresses {
        let (secret, transfer) = TransferSecret::new().map_err(RedeemError::Crypto)?;
        let request = OpenTicketRequest { node_id: identity.node.0, ticket: ticket.clone(), transfer };
        let response = match dial_from(source, &address, &name, tls.clone()).await {
            Ok(mut peer) => {
                peer.open_ticket(request).await.map_err(|status| NodeError::peer(&address, status.message()))
            }
            Err(cause) => Err(cause),
        };
        match response.map(|response| secret.open_root_key(&response.into_inner().transfer)) {
            Ok(Ok(root)) => return Ok(root),
            Ok(Err(cause)) => reasons.push(cause.to_string()),
            Err(cause) => reasons.push(cause.to_string()),
        }
    }
    Err(if reasons.is_empty() { RedeemError::NoPeers } else { RedeemError::AllPeersFailed(reasons) })
}

/// The IP address from which the peers expect the ticket. On a machine with several, the route may choose another.
async fn own_address(config: &Config) -> Option<IpAddr> {
    let listen_ip = config.listen.peers.ip();
    if !listen_ip.is_unspecified() {
        return Some(listen_ip);
    }
    let advertised = tokio::net::lookup_host(config.peers_advertised()).await.ok()?.next()?;
    Some(advertised.ip())
}

/// Replaces the ticket of this node. Removes it if the seals do not include the peers.
///
/// # Errors
/// [`NodeError::Crypto`] while the vault is locked, [`NodeError::File`].
pub fn renew(
    seals: &Seals,
    data_dir: &Path,
    name: PeerName,
    vault: &Vault,
    seal: &RootSeal,
    now_seconds: u64,
) -> Result<(), NodeError> {
    let path = DataDirectory::ticket_in(data_dir);
    if !seals.iter().any(|seal| *seal == SealConfig::Peers) {
        return DataDirectory::remove(&path);
    }
    let ticket = vault.make_ticket(&name.to_string(), &seal.root(), now_seconds);
    DataDirectory::replace(&path, &ticket.map_err(NodeError::crypto("making the node's ticket"))?)
}

/// Empties the ticket, if there is one. A missing file would be reported as deleted by another program.
///
/// # Errors
/// [`NodeError::File`]
pub fn withdraw(data_dir: &Path) -> Result<(), NodeError> {
    let path = DataDirectory::ticket_in(data_dir);
    if path.exists() { DataDirectory::replace(&path, &[]) } else { Ok(()) }
}

/// Whether the node has a ticket, and since when.
pub(super) fn describe(data_dir: &Path) -> (bool, String) {
    let metadata = std::fs::metadata(DataDirectory::ticket_in(data_dir));
    if metadata.as_ref().is_ok_and(|metadata| metadata.len() == 0) {
        return (false, "the node has a new root key, and no ticket until it has the new keyring".to_owned());
    }

    let written_at = metadata.and_then(|metadata| metadata.modified());
    match written_at.map(jiff::Timestamp::try_from) {
        Ok(Ok(written_at)) => (true, format!("with the ticket of {}", written_at.strftime("%F %H:%M UTC"))),
        _ => (false, "the node has no ticket".to_owned()),
    }
}
