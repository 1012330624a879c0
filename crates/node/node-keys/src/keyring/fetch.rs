//! Fetches a version of the keyring from a peer, and checks it against the replicated state.

use super::Keyring;
use crypto::{Expected, KeyringStatus, TransferSecret};
use futures::future::BoxFuture;
use node_base::NodeError;
use node_peers::dial::dial;
use node_records::v1::{AdmitResponse, FetchKeyringRequest};
use raft::{Member, PeerName};
use rustls::ClientConfig;
use std::sync::Arc;

impl Keyring {
    /// Asks the peers in turn for the version `needed`. `lack` says why this node's own file is of no use.
    pub(super) async fn fetch(
        &self,
        needed: &Expected,
        lack: &str,
        peers: &[Member],
        tls: &Arc<ClientConfig>,
    ) -> Result<(), NodeError> {
        let mut last_error = NodeError::Refused(format!("{lack}, and there is no other node to fetch it from"));
        for peer in peers {
            let name = PeerName { node: peer.id(), cluster: self.cluster }.to_string();
            match self.fetch_from(needed, &peer.peer_addr, &name, tls).await {
                Ok(()) => {
                    let version = needed.status.version;
                    tracing::warn!(version, peer = peer.name, lack, "fetched the keyring from a peer");
                    return Ok(());
                }
                Err(cause) => last_error = cause,
            }
        }
        Err(last_error)
    }

    /// Fetches the keyring for a node that was just admitted, from the first of `peers` (address and name) that has it. Durable
    /// on return.
    ///
    /// # Errors
    /// The last peer's error, after [`node_base::limits::ADMISSION_TIMEOUT`].
    pub fn fetch_admitted<'a>(
        &'a self,
        needed: &'a Expected,
        peers: &'a [(String, String)],
        tls: &'a Arc<ClientConfig>,
    ) -> BoxFuture<'a, Result<(), NodeError>> {
        Box::pin(async move {
            let deadline = tokio::time::Instant::now() + node_base::limits::ADMISSION_TIMEOUT;
            loop {
                let mut last_error = NodeError::Refused("there is no peer to ask for the keyring".to_owned());
                for (address, name) in peers {
                    match self.fetch_from(needed, address, name, tls).await {
                        Ok(()) => return Ok(()),
                        Err(cause) => last_error = cause,
                    }
                }

                if tokio::time::Instant::now() >= deadline {
                    return Err(last_error);
                }
                tokio::time::sleep(node_base::limits::ADMISSION_RETRY).await;
            }
        })
    }

    /// Fetches the committed keyring from a peer. Durable on return.
    async fn fetch_from(
        &self,
        needed: &Expected,
        address: &str,
        name: &str,
        tls: &Arc<ClientConfig>,
    ) -> Result<(), NodeError> {
        let (secret, reply) = request_keyring(needed, address, name, tls).await?;
        let accepted = self.vault.accept_transfer(secret, &reply, needed, &*self.seal, &self.file);
        accepted.map_err(NodeError::crypto("taking over the keyring"))?;
        faults::point("node.keyring.fetched");
        self.remember(self.mark());
        Ok(())
    }

    /// Fetches the next version from the peer that made it, and stores it beside the committed one. Durable on return.
    pub async fn fetch_next(
        &self,
        next: &Expected,
        address: &str,
        name: &str,
        tls: &Arc<ClientConfig>,
        is_announced: impl FnOnce() -> bool,
    ) -> Result<(), NodeError> {
        let (secret, reply) = request_keyring(next, address, name, tls).await?;
        let store = || self.vault.accept_next(secret, &reply, next, &*self.seal, &self.file);
        if !self.store_announced(is_announced, store)? {
            return Err(NodeError::Refused("another version was announced meanwhile".to_owned()));
        }
        faults::point("node.keyring.taken");
        Ok(())
    }
}

/// Asks a peer for one version of the keyring. Returns the secret that decrypts the response, and the response.
async fn request_keyring(
    wanted: &Expected,
    address: &str,
    name: &str,
    tls: &Arc<ClientConfig>,
) -> Result<(TransferSecret, Vec<u8>), NodeError> {
    let mut client = dial(address, name, tls.clone()).await?;
    let (secret, transfer) = TransferSecret::new().map_err(NodeError::crypto("asking for the keyring"))?;
    let reply = client.fetch_keyring(FetchKeyringRequest { transfer, version: wanted.status.version }).await;
    let reply = reply.map_err(|status| NodeError::peer(address, status.message()))?;
    Ok((secret, reply.into_inner().transfer))
}

/// The keyring that an admitted node must hold; `None` when the response names none.
pub fn needed_to_join(admitted: &AdmitResponse) -> Option<Expected> {
    let hash = admitted.keyring_hash.as_slice().try_into().ok()?;
    let status = KeyringStatus { version: admitted.keyring_version, hash };
    Some(Expected { status, oldest_epoch: admitted.keyring_oldest_epoch })
}
