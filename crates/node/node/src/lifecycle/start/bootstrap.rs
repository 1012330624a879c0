//! Bootstrap: creates a new cluster from one empty node.
//!
//! The last step writes the identity file; the node is a member from then on. A failed bootstrap leaves an empty directory. A crash
//! leaves the bootstrap marker, and the node does not start on that directory: nothing was acknowledged, and an incomplete cluster
//! must not be used.

use crate::base::messages::v1::{AdmitNode, Credential};
use crate::lifecycle::start::local_state::{LocalState, require_loopback};
use crate::lifecycle::start::member;
use crate::lifecycle::start::new_cluster::{all_or_nothing, end_on_failure, propose_first};
use crate::state::member::Member;
use crate::{Config, DataDirectory, NodeError};
use crypto::{CertificateAuthority, KeyHash, NodeKeyPair, RootSeal, Seal, Vault};
use node_backup::shares_mac;
use node_disk::database;
use node_keys::disk_keys::{self, WrappedDiskKeys};
use node_keys::identity::{Identity, wrap_key};
use node_keys::keyring::Keyring;
use node_keys::seal;
use raft::{ClusterId, Incarnation, PeerName};
use state_machine::cluster::{Birth, ClusterRecord, KeyringRecord};
use state_machine::{AccountId, Clock, NodeId, Partition, feature_level};
use std::sync::Arc;
use tokio::net::TcpListener;

/// The epoch of a new keyring.
const FIRST_EPOCH: u32 = 1;
/// The id of the first node.
const FIRST: NodeId = NodeId(1);

/// The operator's choices.
pub(crate) struct BootstrapOptions {
    pub(crate) dev: bool,
    pub(crate) account: AccountId,
    pub(crate) without_credential: bool,
    /// The MAC keys of shares, which the first backup needs.
    pub(crate) mac_keys: Vec<crypto::SharesMacKey>,
}

/// The first member of a new cluster, not serving clients yet, and the credential to show once.
pub(crate) struct NewCluster {
    pub(crate) member: Arc<Member>,
    pub(crate) root_credential: Option<Credential>,
}

/// Bootstraps a cluster from the node that owns this directory.
///
/// # Errors
/// [`NodeError`]. The directory is empty again then.
pub(crate) async fn bootstrap(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    options: BootstrapOptions,
) -> Result<NewCluster, NodeError> {
    if options.dev {
        require_loopback(config)?;
    }
    let seal = seal::new(config, options.dev).await?;
    all_or_nothing(directory, create(config, directory, peers, clock, options, seal)).await
}

async fn create(
    config: &Config,
    directory: &DataDirectory,
    peers: TcpListener,
    clock: Arc<dyn Clock>,
    options: BootstrapOptions,
    seal: Arc<RootSeal>,
) -> Result<NewCluster, NodeError> {
    faults::point("node.bootstrap.begun");

    let cluster = ClusterId(crypto::random_bytes());
    let keyring = Arc::new(Keyring::new(config, directory, cluster, options.dev, seal.clone())?);
    let held = keyring.generate()?;
    faults::point("node.bootstrap.keyring");

    let keys = NodeKeyPair::generate().map_err(NodeError::crypto("making the node's key"))?;
    let (record, identity) =
        certify(config, &keyring.vault(), &*seal, &keys, cluster, &options, clock.now().as_secs())?;
    let identity = identity.with_disk_keys(&*seal, &disk_keys::generate())?;

    // A failed join leaves an empty database under a key that was never stored.
    DataDirectory::remove_directory(&directory.database())?;
    let engine = database::open(config, directory, &identity.open_disk_keys(&*seal)?)?;
    // Record this node as the database's owner. This must precede the identity file.
    database::claim(&*engine, &identity.mark())?;
    faults::point("node.bootstrap.claimed");

    let state = LocalState { identity: identity.clone(), engine, seal, keyring };
    let member = member::start(config, state, peers, clock).await?;

    let keyring = KeyringRecord {
        version: held.version,
        hash: held.hash.to_vec(),
        newest_epoch: FIRST_EPOCH,
        oldest_epoch: FIRST_EPOCH,
        ..KeyringRecord::default()
    };
    let birth = Birth { cluster: Some(record), keyring: Some(keyring) };
    let steps = first_steps(config, directory, &options, member.clone(), birth);
    let (member, root_credential) = end_on_failure(member, steps).await?;

    tracing::info!(%cluster, region = config.region, dev = options.dev, "bootstrapped a new cluster");
    Ok(NewCluster { member, root_credential })
}

/// Initializes Raft, commits the cluster's first commands, and writes the identity file.
async fn first_steps(
    config: &Config,
    directory: &DataDirectory,
    options: &BootstrapOptions,
    member: Arc<Member>,
    birth: Birth,
) -> Result<Option<Credential>, NodeError> {
    member.node.initialize().await?;
    faults::point("node.bootstrap.initialized");

    propose_first(&member, birth).await?;
    faults::point("node.bootstrap.agreed");

    propose_first(&member, first_node(config, &member.identity.key_hash()?)).await?;
    for key in &options.mac_keys {
        propose_first(&member, shares_mac::record_of(&member.vault, key)?).await?;
    }
    let root_credential = root_credential(&member, options).await?;
    faults::point("node.bootstrap.credential");

    // A failed join leaves this file. With it, a node that lost its identity would look empty.
    DataDirectory::remove(&directory.joining_key())?;
    member.identity.write(&directory.identity())?;
    faults::point("node.bootstrap.identity");
    DataDirectory::remove(&directory.bootstrap_marker())?;
    Ok(root_credential)
}

/// The cluster's CA, and the first certificate that it signs.
fn certify(
    config: &Config,
    vault: &Vault,
    seal: &dyn Seal,
    keys: &NodeKeyPair,
    cluster: ClusterId,
    options: &BootstrapOptions,
    now_seconds: u64,
) -> Result<(ClusterRecord, Identity), NodeError> {
    let (ca, certificate) = new_authority(vault, PeerName { node: FIRST, cluster }, keys, now_seconds)?;
    let identity = Identity {
        cluster,
        node: FIRST,
        incarnation: Incarnation::default(),
        region: config.region.clone(),
        dev: options.dev,
        ca_certificate: ca.certificate_der.clone(),
        certificate,
        vouchers: Vec::new(),
        key_wrapped: wrap_key(seal, keys)?,
        disk_keys: WrappedDiskKeys::default(),
    };
    let record = ClusterRecord {
        cluster_id: cluster.0.to_vec(),
        incarnation: 1,
        partition: Partition::of(&config.region()).as_str().to_owned(),
        region: config.region.clone(),
        dev: options.dev,
        feature_level: feature_level::newest(),
        default_account: options.account.to_string(),
        ca_certificate: ca.certificate_der,
        ca_key_sealed: ca.sealed_key,
        ..ClusterRecord::default()
    };
    Ok((record, identity))
}

/// A new CA for a cluster, and the first certificate that it signs.
pub(crate) fn new_authority(
    vault: &Vault,
    first: PeerName,
    keys: &NodeKeyPair,
    now_seconds: u64,
) -> Result<(CertificateAuthority, Vec<u8>), NodeError> {
    let cluster = first.cluster.to_string();
    let ca = vault.new_ca(&cluster, now_seconds).map_err(NodeError::crypto("making the cluster's CA"))?;
    let request = keys.certificate_request().map_err(NodeError::crypto("asking for a certificate"))?;
    let certificate = vault
        .sign_node_certificate(&ca, &cluster, &request, &[first.to_string()], now_seconds)
        .map_err(NodeError::crypto("signing the node's certificate"))?;
    Ok((ca, certificate))
}

fn first_node(config: &Config, key: &KeyHash) -> AdmitNode {
    AdmitNode {
        name: config.name.clone(),
        zone: config.zone.clone(),
        peer_address: config.peers_advertised(),
        client_address: config.listen.clients.to_string(),
        public_key_hash: key.to_vec(),
        ..AdmitNode::default()
    }
}

/// `None` if none was asked for, and in a dev cluster, which accepts unknown credentials as an account's root.
async fn root_credential(member: &Member, options: &BootstrapOptions) -> Result<Option<Credential>, NodeError> {
    if options.dev || options.without_credential {
        return Ok(None);
    }
    member.root_credential(&options.account).await.map(Some)
}
