//! The way back for a fenced node that has begun to rejoin when the promoted site is lost.
//!
//! A rejoin replaces the node's keyring, then its identity, then its database. `rejoin.snapshot` has the previous keyring and data.
//! While the node has its old identity, it only needs its keyring back. Afterwards a recovery loads the file. The node keeps its new
//! id and key for that: the promoted site knows them, so it believes the node and stops if it returns.

use super::local_state::{LocalState, reject_other_cluster};
use super::restore::{blocking, load};
use crate::base::messages::v1::{KnownSuccession, NodeRecord, RecoveryPlan};
use crate::state::member::{Member, raft_member};
use crate::tasks::cluster::sites::kept_history::open_rejoin_file;
use crate::{Config, DataDirectory, NodeError};
use crypto::{RootSeal, Vault};
use futures::future::join_all;
use node_backup::sign_of_life;
use node_backup::snapshot_file::{Liveness, probe_member};
use node_disk::{database, quarantine};
use node_keys::identity::Identity;
use node_keys::keyring::Keyring;
use node_keys::peer_tls;
use node_keys::seal::{self, GivenShares};
use node_peers::dial::{ANY_MEMBER, dial};
use node_peers::known_peers::KnownPeers;
use node_records::records::node_key;
use node_state::recovery_claim::begun_by;
use prost::Message as _;
use raft::{ClusterId, Incarnation};
use state_machine::{Key, Replica as _, Table};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The finding under which a rejoin rebuilds the node.
pub(crate) const FINDING: &str = "the standby site was promoted";

/// Why the file of a rejoin does not continue the cluster.
#[derive(Debug, thiserror::Error)]
enum RejoinError {
    #[error("the promoted site works: this node rejoins it by itself")]
    PromotedSiteWorks,
    #[error(
        "the node at {address} has data from after the promotion: the cluster continues there, or can be recovered there. To \
         recover here nevertheless, stop that node first"
    )]
    NewerNode { address: String },
    #[error("rejoin.snapshot lacks the last keyring. Recover another node, or restore a backup")]
    OldKeyring,
    #[error(
        "this node's seal has changed since it saved rejoin.snapshot. Run `lockstep operator snapshot restore` with that file on an \
         empty node with the previous seal"
    )]
    OtherSeal,
}

impl From<RejoinError> for NodeError {
    fn from(error: RejoinError) -> Self {
        Self::Refused(error.to_string())
    }
}

/// A file that was read to its end, and whose proof is valid.
struct VerifiedFile {
    vault: Vault,
    last_change_at: u64,
    /// The site of the node that saved it.
    site: String,
}

/// Opens the data directory of a node that still has its old identity. Undoes what an interrupted rejoin has changed.
///
/// # Errors
/// As [`LocalState::from_disk`].
pub(crate) async fn open_previous(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    let state = LocalState::from_disk(config, directory, identity, shares).await?;

    // The promoted site's keyring may lack epochs of this database.
    if let Ok(file) = open_rejoin_file(directory.root())
        && file.incarnation == state.identity.incarnation
        && (file.head.keyring_held >= file.head.keyring_needed || !directory.keyring().exists())
        && Keyring::open_saved(config, directory, file.cluster, &*state.seal, &file.keyring)?.is_some()
    {
        DataDirectory::replace(&directory.keyring(), &file.keyring)?;
    }

    if quarantine::read(directory)?.is_some_and(|finding| finding.what == FINDING) {
        DataDirectory::remove(&directory.quarantine())?;
    }
    Ok(state)
}

/// Reports what a recovery from the file keeps and loses.
///
/// # Errors
/// [`NodeError::Refused`] if the cluster can continue elsewhere, or if the file cannot be used.
pub(crate) async fn plan(
    config: &Config,
    directory: &DataDirectory,
    member: &Member,
) -> Result<RecoveryPlan, NodeError> {
    if let Some(other) = member.recovery.other_than(member.identity.node) {
        return Err(NodeError::Refused(begun_by(&member.node.local(), other)));
    }

    let file = open_rejoin_file(directory.root())?;
    let mut others = member.members_to_recover()?;
    others.retain(|other| other.name != config.name);

    // The promoted site may have nodes that the file does not know.
    let admitted_with = KnownPeers::read(&directory.known_peers()).peers.into_iter().map(|peer| peer.address);
    let mut addresses: BTreeSet<String> =
        others.iter().map(|other| other.peer_addr.clone()).chain(admitted_with).collect();
    addresses.remove(&config.peers_advertised());
    let probes = addresses.iter().map(|address| probe(address, member.cluster(), file.incarnation));
    let states = join_all(probes).await.into_iter().collect::<Result<Vec<_>, _>>()?;
    sign_of_life::reject_if_alive(config, member.cluster()).await.map_err(|_| RejoinError::PromotedSiteWorks)?;

    let name_at = |address: &String| {
        others.iter().find(|other| other.peer_addr == *address).map_or(address, |other| &other.name).clone()
    };
    let names_in_state = |wanted: Liveness| -> Vec<String> {
        addresses
            .iter()
            .zip(&states)
            .filter(|(_, state)| **state == wanted)
            .map(|(address, _)| name_at(address))
            .collect()
    };
    let verified = verify(config, directory, &member.seal).await?;
    Ok(RecoveryPlan {
        name: config.name.clone(),
        node_id: member.identity.node.0,
        last_change_at: verified.last_change_at,
        applied: file.standing.applied(),
        lost: others.iter().map(|other| format!("node {} {} in {}", other.node_id, other.name, other.zone)).collect(),
        answering: names_in_state(Liveness::Living),
        silent: names_in_state(Liveness::Silent),
        ..RecoveryPlan::default()
    })
}

/// Replaces the database and the keyring by those of the file, and names the new incarnation. Can be repeated until it has succeeded.
///
/// # Errors
/// If the file cannot be used, or the disk fails.
pub(crate) async fn load_file(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    incarnation: Incarnation,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    reject_other_cluster(config, &identity)?;
    let seal = seal::open(config, directory, identity.dev, shares).await?;
    let VerifiedFile { vault, last_change_at, site } = verify(config, directory, &seal).await?;
    let file = open_rejoin_file(directory.root())?;
    if let Some(log_end) = file.head.log_end {
        super::fork_position::keep(directory, log_end)?;
    }

    DataDirectory::remove_directory(&directory.database())?;
    DataDirectory::remove(&directory.known_peers())?;
    DataDirectory::remove(&directory.keyring().with_extension("next"))?;
    DataDirectory::replace(&directory.keyring(), &file.keyring)?;

    // The file is older than this node's id. Later members get the row with the snapshot from which the log begins.
    let own = raft_member(config, identity.node);
    let record = NodeRecord {
        node_id: own.node_id,
        name: own.name.clone(),
        zone: own.zone.clone(),
        peer_address: own.peer_addr.clone(),
        client_address: own.client_addr.clone(),
        public_key_hash: identity.key_hash()?.to_vec(),
        admitted_at: last_change_at,
        site,
        ..NodeRecord::default()
    };
    let own_row = (node_key(identity.node).into(), record.encode_to_vec());
    let standing = file.standing.clone();
    let engine = database::open(config, directory, &identity.open_disk_keys(&*seal)?)?;
    let (engine, _) = load(engine, file, vault, standing, own, None, Some(own_row)).await?;

    let recovered = Identity { incarnation, ..identity };
    database::claim(&*engine, &recovered.mark())?;
    recovered.write(&directory.identity())?;
    LocalState::with_engine(config, directory, recovered, seal, engine)
}

/// Fails for a node that has gone beyond the incarnation of the file. It is asked without a certificate, which it may not know.
async fn probe(address: &str, cluster: ClusterId, saved: Incarnation) -> Result<Liveness, NodeError> {
    let liveness = probe_member(address, cluster).await;
    if liveness == Liveness::Living {
        let mut peer = dial(address, ANY_MEMBER, Arc::new(peer_tls::looking()?)).await?;
        let response = peer.exchange_succession(KnownSuccession::default()).await;
        let theirs = response.map_err(|status| NodeError::peer(address, status.message()))?.into_inner();
        if theirs.serves || theirs.ended_ids.contains(&saved.to_wire()) {
            return Err(RejoinError::NewerNode { address: address.to_owned() }.into());
        }
    }
    Ok(liveness)
}

async fn verify(config: &Config, directory: &DataDirectory, seal: &RootSeal) -> Result<VerifiedFile, NodeError> {
    let mut file = open_rejoin_file(directory.root())?;
    if file.head.keyring_held < file.head.keyring_needed {
        return Err(RejoinError::OldKeyring.into());
    }
    let vault =
        Keyring::open_saved(config, directory, file.cluster, seal, &file.keyring)?.ok_or(RejoinError::OtherSeal)?;

    blocking(move || {
        let time_row = Key::cluster(Table::Settings).text("applied_at");
        let node_rows = Key::cluster(Table::Nodes);
        let mut verified = VerifiedFile { vault, last_change_at: 0, site: String::new() };
        while let Some(rows) = file.rows(&verified.vault)? {
            for (key, value) in rows {
                if key == time_row.as_bytes() {
                    verified.last_change_at = value.try_into().map_or(0, u64::from_be_bytes);
                } else if key.starts_with(node_rows.as_bytes())
                    && let Ok(node) = NodeRecord::decode(value.as_slice())
                    && node.name == file.head.saved_by
                {
                    verified.site = node.site;
                }
            }
        }
        file.verify(&verified.vault)?;
        Ok(verified)
    })
    .await
}
