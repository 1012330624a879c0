//! The start of a node after the promotion of a standby site. A start after a crash repeats the steps.
//!
//! A standby node keeps its log, and takes the new incarnation. The founder first appends a membership in which it alone votes, and
//! then commits the command that switches the sites. Any other node saves its whole log, and is rebuilt from the promoted ones.

use crate::base::messages::v1::{Succession, TakeOver};
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::new_cluster::propose_first;
use crate::lifecycle::start::recovery::change_incarnation;
use crate::state::member::{Member, raft_member};
use crate::{Config, DataDirectory, NodeError};
use node_disk::quarantine;
use node_keys::identity::Identity;
use node_keys::seal::GivenShares;
use node_records::records;
use node_state::succession::{self, Next};
use raft::{EngineView, Incarnation};
use state_machine::{NodeId, Replica as _};

/// Returns the promotion in the succession file, and this node's next step. Deletes the file if it is obsolete.
///
/// # Errors
/// If the file is damaged.
pub(crate) fn pending(directory: &DataDirectory, identity: &Identity) -> Result<Option<(Succession, Next)>, NodeError> {
    let Some((succession, next)) = succession::read(directory.root())? else { return Ok(None) };
    let is_unfinished = next == Next::Continue && succession.incarnation_id == identity.incarnation.to_wire();
    if is_unfinished || succession.ends(identity.incarnation) {
        return Ok(Some((succession, next)));
    }
    DataDirectory::remove(&succession::path(directory.root())).map(|()| None)
}

/// Prepares the disk of a standby node for the new incarnation.
///
/// # Errors
/// As [`LocalState::from_disk`].
pub(crate) async fn prepare(
    config: &Config,
    directory: &DataDirectory,
    identity: Identity,
    succession: &Succession,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    let incarnation = Incarnation::from_wire(&succession.incarnation_id);
    let incarnation = incarnation.map_err(|cause| NodeError::Refused(cause.to_string()))?;
    let own = raft_member(config, identity.node);
    let fatal = quarantine::fatal(directory.root());

    // The founder rewrites its membership only before its identity names the new incarnation. After that, it may
    // have replicated its log.
    let founds = succession.founder_id == identity.node.0 && identity.incarnation != incarnation;
    change_incarnation(config, directory, identity, incarnation, shares, |engine| {
        if !founds {
            return Ok(());
        }
        let view = EngineView::new(engine.view(), &fatal);
        let followers = succession.follower_ids.iter().filter_map(|id| records::node(&view, NodeId(*id)));
        let followers: Vec<_> = followers.map(|record| records::to_member(&record)).collect();
        Ok(raft::continue_alone(engine, &fatal, &own, &followers)?)
    })
    .await
}

/// On the founder, commits the switch of sites. Deletes the succession file once the tables have the promotion.
/// Until then, a second promotion needs the file.
///
/// # Errors
/// If the command fails for a minute.
pub(crate) async fn finish(
    directory: &DataDirectory,
    member: &Member,
    succession: Succession,
) -> Result<(), NodeError> {
    let incarnation_id = succession.incarnation_id.clone();
    if succession.founder_id == member.identity.node.0 {
        faults::point("node.succession.proposing");
        propose_first(member, TakeOver { succession: Some(succession) }).await?;
        faults::point("node.succession.agreed");
        tracing::warn!(incarnation = %member.identity.incarnation, "promoted the standby site");
    }

    let is_applied = succession::last(&member.node.local()).is_some_and(|last| last.incarnation_id == incarnation_id);
    if is_applied { DataDirectory::remove(&succession::path(directory.root())) } else { Ok(()) }
}
