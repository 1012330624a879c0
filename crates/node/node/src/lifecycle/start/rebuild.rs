//! Rebuild: replaces a quarantined node's data by its peers'.
//!
//! The node authenticates with its old certificate and gets a new id. Once it has caught up, one change of the membership replaces
//! the old id by the new one. The old database is removed only after the new identity is on disk. A rebuild that a crash interrupts
//! continues at the next start, or can be retried: the node keeps the key that it asked with, and the same key gets the same id.

use crate::base::messages::v1::{AdmitResponse, ReadmitRequest};
use crate::lifecycle::start::join::own_key;
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::succession;
use crate::{Config, DataDirectory, NodeError};
use crypto::{Expected, RootSeal};
use node_disk::database;
use node_disk::quarantine::{self, Finding};
use node_keys::disk_keys::{self, WrappedDiskKeys};
use node_keys::identity::{Identity, wrap_key};
use node_keys::keyring::{Keyring, needed_to_join};
use node_keys::peer_tls;
use node_keys::seal::{self, GivenShares, NextRootKey};
use node_peers::dial::dial;
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use node_state::succession::{keep_rejoin_file, successors};
use raft::{ClusterId, Incarnation};
use rustls::ClientConfig;
use state_machine::{NodeId, feature_level};
use std::sync::Arc;
use tokio::time::{Instant, sleep};
use tonic::Code;

/// Prepares the disk: new identity, current keyring, empty database.
///
/// # Errors
/// When no peer admits the node, or the disk fails. The rebuild can then be retried.
pub(crate) async fn rebuild(
    config: &Config,
    directory: &DataDirectory,
    finding: Finding,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    let mut old = Identity::read(&directory.identity())?.ok_or_else(identity_lost)?;
    let peers = KnownPeers::read(&directory.known_peers());
    if peers.peers.is_empty() {
        return Err(NodeError::Refused("this node knows no peer's address any longer. ".to_owned() + REPLACE_INSTEAD));
    }

    // The node authenticates with its old key, and requests a certificate for a new one.
    let seal = seal::open(config, directory, old.dev, shares).await?;
    let old_keys = old.key_pair(&*seal)?;
    let old_member_keys = MemberKeys::without_tables(old.cluster, &old.ca_certificate, peers.clone());
    let old_tls = peer_tls::member(&old, &old_keys, &old_member_keys)?.client;

    let keys = own_key(&directory.joining_key(), &*seal)?;
    let request = ReadmitRequest {
        certificate_request: keys.certificate_request().map_err(NodeError::crypto("asking for a certificate"))?,
        name: config.name.clone(),
        zone: config.zone.clone(),
        peer_address: config.peers_advertised(),
        client_address: config.listen.clients.to_string(),
        feature_level: feature_level::newest(),
    };

    // After a promotion, the other peers would admit the node to the incarnation that has ended: ask only its successors.
    let ended = succession::pending(directory, &old)?.map(|(succession, _)| succession);
    let candidates = match &ended {
        Some(ended) => successors(peers.named(old.cluster), &old_tls, ended).await,
        None => peers.named(old.cluster),
    };
    if candidates.is_empty() {
        return Err(NodeError::NoSuccessor);
    }

    let admitted = request_readmission(&candidates, &old_tls, &request).await?;
    if let Some(ended) = &ended {
        if !ended.promotion().speaks_for(&admitted.incarnation) {
            keep_rejoin_file(directory.root())?;
        }
        // The previous site may have generated keyring versions that the cluster never had.
        DataDirectory::remove(&directory.keyring().with_extension("next"))?;
        DataDirectory::remove(&directory.keyring())?;
    }

    let keyring = Arc::new(Keyring::new(config, directory, old.cluster, old.dev, seal.clone())?);
    if admitted.needs_new_root_key {
        let next = NextRootKey::generate(&seal, &config.seal, directory.root()).await?;
        next.install(&seal, &mut old, &keyring, directory.root())?;
    }

    let members = KnownPeers::of_admission(&admitted);
    let encrypts = !old.disk_keys.is_empty() || admitted.feature_level >= feature_level::DISK_KEYS;
    let (mut identity, needed_keyring) = identity(&old, admitted, wrap_key(&*seal, &keys)?)?;
    if encrypts {
        identity = identity.with_disk_keys(&*seal, &disk_keys::generate())?;
    }

    let member_keys = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, members.clone());
    let new_tls = peer_tls::member(&identity, &keys, &member_keys)?.client;
    keyring.fetch_admitted(&needed_keyring, &members.named(identity.cluster), &new_tls).await?;
    members.write(&directory.known_peers())?;

    // A start after this line continues with the new id. Before it, a start finds the old id and the quarantine.
    quarantine::write(directory.root(), &finding.rebuilt_as(identity.node))?;
    faults::point("node.rebuild.announced");
    identity.write(&directory.identity())?;
    faults::point("node.rebuild.identified");

    tracing::warn!(old = %old.node, new = %identity.node, "rebuilding the node under a new id");
    finish(config, directory, identity, seal, keyring)
}

/// The last step, which is idempotent: creates the new identity's database and ends the quarantine.
///
/// # Errors
/// When the disk fails.
pub(crate) fn finish(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    seal: Arc<RootSeal>,
    keyring: Arc<Keyring>,
) -> Result<LocalState, NodeError> {
    DataDirectory::remove_directory(&directory.database())?;
    faults::point("node.rebuild.emptied");

    let engine = database::open(config, directory, &identity.open_disk_keys(&*seal)?)?;
    database::claim(&*engine, &identity.mark())?;

    DataDirectory::remove(&directory.quarantine())?;
    DataDirectory::remove(&directory.joining_key())?;
    Ok(LocalState { identity, engine, seal, keyring })
}

/// Continues a rebuild that a crash interrupted.
///
/// # Errors
/// As [`finish`].
pub(crate) async fn resume(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    tracing::warn!(node = %identity.node, "continuing an interrupted rebuild");
    let seal = seal::open(config, directory, identity.dev, shares).await?;
    let keyring = Arc::new(Keyring::new(config, directory, identity.cluster, identity.dev, seal.clone())?);
    finish(config, directory, identity, seal, keyring)
}

/// Advice for an operator whose node is quarantined.
pub(crate) const REBUILD: &str = "Rebuild the node from its peers: lockstep operator rebuild";

/// Advice for an operator whose node cannot be rebuilt.
pub(crate) const REPLACE_INSTEAD: &str = "Stop the node, move its data aside as in the runbook, and start it. Then join with a \
     token that lockstep operator replace prints on another node. Delete nothing before: this may be the last copy";

fn identity_lost() -> NodeError {
    NodeError::Refused(format!("the node has lost its identity. {REPLACE_INSTEAD}"))
}

/// Asks the peers in turn until one admits the node, or one rejects it permanently.
async fn request_readmission(
    peers: &[(String, String)],
    tls: &Arc<ClientConfig>,
    request: &ReadmitRequest,
) -> Result<AdmitResponse, NodeError> {
    let deadline = Instant::now() + node_base::limits::ADMISSION_TIMEOUT;
    loop {
        let mut last_error = identity_lost();
        for (address, name) in peers {
            let admitted = match dial(address, name, tls.clone()).await {
                Ok(mut client) => client.readmit(request.clone()).await,
                Err(cause) => {
                    last_error = cause;
                    continue;
                }
            };
            match admitted {
                Ok(response) => return Ok(response.into_inner()),
                Err(status) if status.code() == Code::PermissionDenied => {
                    return Err(NodeError::peer(address, status.message()));
                }
                Err(status) => last_error = NodeError::peer(address, status.message()),
            }
        }

        if Instant::now() >= deadline {
            return Err(last_error);
        }
        sleep(node_base::limits::ADMISSION_RETRY).await;
    }
}

/// This node's identity with its new id and certificate, and the keyring that it must hold.
fn identity(old: &Identity, admitted: AdmitResponse, key_wrapped: Vec<u8>) -> Result<(Identity, Expected), NodeError> {
    let unexpected = || NodeError::Refused("the response does not come from this node's cluster".to_owned());
    let needed = needed_to_join(&admitted).ok_or_else(unexpected)?;
    let cluster = ClusterId(admitted.cluster_id.try_into().map_err(|_| unexpected())?);
    if cluster != old.cluster || admitted.dev != old.dev {
        return Err(unexpected());
    }

    let identity = Identity {
        node: NodeId(admitted.node_id),
        incarnation: Incarnation::from_wire(&admitted.incarnation).map_err(|_| unexpected())?,
        ca_certificate: admitted.ca_certificate,
        certificate: admitted.certificate,
        vouchers: admitted.vouchers,
        key_wrapped,
        disk_keys: WrappedDiskKeys::default(),
        ..old.clone()
    };
    Ok((identity, needed))
}
