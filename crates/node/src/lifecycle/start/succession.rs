//! The start of a node after the promotion of a standby site. A start after a crash repeats the steps.
//!
//! A standby node keeps its log, and takes the new incarnation. The founder first appends a membership in which it alone votes, and
//! then commits the command that switches the sites. Any other node applies its whole log, saves it, and is rebuilt from the promoted ones.

use crate::base::limits;
use crate::base::messages::v1::{ReportRequest, Succession, TakeOver};
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::new_cluster::propose_first;
use crate::lifecycle::start::recovery::change_incarnation;
use crate::state::disk::quarantine;
use crate::state::keys::identity::Identity;
use crate::state::keys::seal::GivenShares;
use crate::state::member::{Member, raft_member};
use crate::state::peers::dial::dial;
use crate::state::peers::records;
use crate::state::succession::{self, Next};
use crate::{Config, Folder, NodeError};
use futures::future::join_all;
use raft::{EngineView, Incarnation};
use rustls::ClientConfig;
use state_machine::{NodeId, Replica as _};
use std::sync::Arc;

/// What the file asks of a node with this identity. Deletes a file that has done its work.
///
/// # Errors
/// If the file is damaged.
pub(crate) fn pending(folder: &Folder, identity: &Identity) -> Result<Option<(Succession, Next)>, NodeError> {
    let Some((succession, next)) = succession::read(folder.root())? else { return Ok(None) };
    let is_unfinished = next == Next::Continue && succession.incarnation_id == identity.incarnation.to_wire();
    if is_unfinished || succession.ends(identity.incarnation) {
        return Ok(Some((succession, next)));
    }
    Folder::remove(&succession::path(folder.root())).map(|()| None)
}

/// Prepares the disk of a standby node for the new incarnation.
///
/// # Errors
/// As [`LocalState::from_disk`].
pub(crate) async fn prepare(
    config: &Config,
    folder: &Folder,
    identity: Identity,
    succession: &Succession,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    let incarnation = Incarnation::from_wire(&succession.incarnation_id);
    let incarnation = incarnation.map_err(|cause| NodeError::Refused(cause.to_string()))?;
    let (own, fatal) = (raft_member(config, identity.node), quarantine::fatal(folder.root()));
    // Once the identity has the incarnation, the founder may have shared its log.
    let founds = succession.founder_id == identity.node.0 && identity.incarnation != incarnation;
    change_incarnation(config, folder, identity, incarnation, shares, |engine| {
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

/// Lets a node of the former site commit the rest of its log alone, so that the file that it saves has every acknowledged write.
///
/// # Errors
/// As [`LocalState::from_disk`].
pub(crate) async fn prepare_save(
    config: &Config,
    folder: &Folder,
    identity: Identity,
    succession: &Succession,
    shares: &GivenShares,
) -> Result<LocalState, NodeError> {
    let (own, fatal) = (raft_member(config, identity.node), quarantine::fatal(folder.root()));
    let state = LocalState::from_disk(config, folder, identity, shares).await?;
    if raft::log_end(&state.engine, &fatal)? > succession.fork() {
        raft::continue_alone(&state.engine, &fatal, &own, &[])?;
    }
    Ok(state)
}

/// Waits for that commit. It runs no job and serves no client meanwhile.
pub(crate) async fn apply_rest(member: &Member, succession: &Succession) -> Result<(), NodeError> {
    let end = raft::log_end(&member.engine, &member.fatal)?;
    if end > succession.fork() && member.node.wait_applied(end.index, limits::FIRST_COMMAND_TIMEOUT).await {
        // The leader's own first entry follows.
        let _ = member.node.read().await;
    }
    Ok(())
}

/// Has the founder switch the sites. The file goes once the tables have the promotion: until then, a second one needs it.
///
/// # Errors
/// If the command fails for a minute.
pub(crate) async fn finish(folder: &Folder, member: &Member, succession: Succession) -> Result<(), NodeError> {
    let incarnation_id = succession.incarnation_id.clone();
    if succession.founder_id == member.identity.node.0 {
        faults::point("node.succession.proposing");
        propose_first(member, TakeOver { succession: Some(succession) }).await?;
        faults::point("node.succession.agreed");
        tracing::warn!(incarnation = %member.identity.incarnation, "promoted the standby site");
    }
    let is_applied = succession::last(&member.node.local()).is_some_and(|last| last.incarnation_id == incarnation_id);
    if is_applied { Folder::remove(&succession::path(folder.root())) } else { Ok(()) }
}

/// Those of `peers` (address and name) that answer from a later incarnation. The others would admit a node to the one that has ended.
pub(super) async fn successors(
    peers: Vec<(String, String)>,
    tls: &Arc<ClientConfig>,
    ended: &Succession,
) -> Vec<(String, String)> {
    let ask = |(address, name): (String, String)| async move {
        let report = dial(&address, &name, tls.clone()).await.ok()?.report(ReportRequest {}).await.ok()?;
        (!ended.former_ids.contains(&report.into_inner().incarnation_id?)).then_some((address, name))
    };
    join_all(peers.into_iter().map(ask)).await.into_iter().flatten().collect()
}
