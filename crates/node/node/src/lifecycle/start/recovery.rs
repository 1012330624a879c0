//! Recovery: forms a cluster from one surviving node.
//!
//! The operator's decision is on disk before the node stops. The next start takes the steps below, and a start after a crash repeats them:
//! 1. The log gets a membership with this node alone.
//! 2. The database and the identity file name the new incarnation.
//! 3. The node elects itself, and applies its whole log.
//! 4. A command removes the other nodes. The decision is deleted then, and clients are served.

use crate::base::messages::v1::RecoverCluster;
use crate::lifecycle::start::abandoned_rejoin;
use crate::lifecycle::start::fork_position;
use crate::lifecycle::start::local_state::{LocalState, open_database, reject_other_cluster};
use crate::lifecycle::start::new_cluster::propose_fork;
use crate::state::member::{Member, raft_member};
use crate::{Config, DataDirectory, NodeError};
use node_disk::{database, quarantine};
use node_keys::identity::Identity;
use node_keys::seal::{self, GivenShares};
use raft::Incarnation;
use std::sync::Arc;
use store::Engine;

/// The operator's decision. Its file has one line for each incarnation.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Decision {
    /// The incarnation to begin.
    pub(crate) incarnation: Incarnation,
    /// The one that the node was rejoining, if the recovery continues `rejoin.snapshot` instead of the database.
    pub(crate) abandoned: Option<Incarnation>,
}

/// Records the decision to recover. Durable on return.
///
/// # Errors
/// [`NodeError::File`]
pub(crate) fn decide(directory: &DataDirectory, abandoned: Option<Incarnation>) -> Result<Incarnation, NodeError> {
    let incarnation = Incarnation::generated(crypto::random_bytes());
    fork_position::forget(directory)?;
    let text = abandoned.map_or_else(|| incarnation.to_string(), |abandoned| format!("{incarnation}\n{abandoned}"));
    DataDirectory::replace(&directory.recovery(), text.as_bytes())?;
    faults::point("node.recovery.decided");
    Ok(incarnation)
}

/// Returns `None` if no recovery was decided or it is complete.
///
/// # Errors
/// If the file is damaged.
pub(crate) fn decided(directory: &DataDirectory) -> Result<Option<Decision>, NodeError> {
    let path = directory.recovery();
    let text = match std::fs::read_to_string(&path) {
        Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        read => read.map_err(NodeError::file("cannot read", &path))?,
    };
    match text.lines().map(str::parse).collect::<Result<Vec<Incarnation>, _>>().as_deref() {
        Ok(&[incarnation]) => Ok(Some(Decision { incarnation, abandoned: None })),
        Ok(&[incarnation, abandoned]) => Ok(Some(Decision { incarnation, abandoned: Some(abandoned) })),
        _ => {
            let reason = "this is not an incarnation id: delete the file, and recover again".to_owned();
            Err(NodeError::DataDirectory { path, reason })
        }
    }
}

/// Prepares the disk for the new incarnation.
///
/// # Errors
/// As [`LocalState::from_disk`].
pub(crate) async fn prepare(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    Decision { incarnation, abandoned }: Decision,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    if abandoned == Some(identity.incarnation) {
        return abandoned_rejoin::load_file(config, directory, identity, incarnation, shares).await;
    }

    let own = raft_member(config, identity.node);
    let fatal = quarantine::fatal(directory.root());
    let has_previous_log = identity.incarnation != incarnation;
    change_incarnation(config, directory, identity, incarnation, shares, |engine| {
        if has_previous_log {
            fork_position::keep(directory, raft::log_end(engine, &fatal)?.into())?;
        }
        Ok(raft::continue_alone(engine, &fatal, &own, &[])?)
    })
    .await
}

/// Opens the data directory, runs `prepare_database` on its database, and names the new incarnation there.
pub(super) async fn change_incarnation(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    incarnation: Incarnation,
    shares: &GivenShares,
    prepare_database: impl FnOnce(&Arc<dyn Engine>) -> Result<(), NodeError>,
) -> Result<LocalState, NodeError> {
    reject_other_cluster(config, &identity)?;
    let seal = seal::open(config, directory, identity.dev, shares).await?;

    let recovered = Identity { incarnation, ..identity.clone() };
    // Accept both owners: a crash may have come between the new owner record and the new identity file.
    let engine = open_database(config, directory, &identity, &seal, &[identity.mark(), recovered.mark()])?;
    prepare_database(&engine)?;
    faults::point("node.recovery.alone");

    database::claim(&*engine, &recovered.mark())?;
    faults::point("node.recovery.claimed");

    recovered.write(&directory.identity())?;
    faults::point("node.recovery.identified");
    LocalState::with_engine(config, directory, recovered, seal, engine)
}

/// Removes the other nodes, and ends the recovery. `abandoned_id` is the incarnation of a promotion that it overrides.
///
/// # Errors
/// If the command fails for a minute.
pub(crate) async fn finish(
    config: &Config,
    directory: &DataDirectory,
    member: &Arc<Member>,
    abandoned_id: Option<Vec<u8>>,
) -> Result<(), NodeError> {
    let command = RecoverCluster {
        incarnation_id: member.identity.incarnation.to_wire(),
        node_id: member.identity.node.0,
        peer_address: config.peers_advertised(),
        client_address: config.listen.clients.to_string(),
        records_fork: true,
        log_end: fork_position::read(directory),
        abandoned_id,
    };
    propose_fork(member, command).await?;
    faults::point("node.recovery.agreed");

    tracing::warn!(incarnation = %member.identity.incarnation, "recovered the cluster with this node as its only member");
    DataDirectory::remove(&node_state::succession::path(directory.root()))?;
    fork_position::forget(directory)?;
    DataDirectory::remove(&directory.recovery())
}
