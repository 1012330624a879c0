//! The snapshot files in which a node keeps the history of an incarnation that has ended. `lost_writes` merges them.

use crate::base::messages::v1::Succession;
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use membership::rejoin::Rejoin;
use node_backup::{snapshot_file, supersession};
use node_records::records;
use node_state::succession::{self, rejoin_file};
use recovery::snapshot_file::{Reader, lineage};
use state_machine::history::History;
use state_machine::{Replica as _, cluster};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Saves everything that the node has, as lost writes. Replaces an earlier file of the same incarnation.
pub(super) async fn keep(member: &Arc<Member>) -> Result<PathBuf, NodeError> {
    // A node that was still catching up can have the tables of an earlier incarnation. They must not replace a kept
    // file, which may have a later state.
    let is_current = succession::incarnation(&member.node.local()).id == member.identity.incarnation.to_wire();
    let mut kept = succession::kept_files(&member.data_dir).into_iter();
    // A rebuild may have kept another log of this incarnation.
    let history = History::of(&member.node.local());
    let has_parted =
        |file: &Path| lineage(file).is_ok_and(|file| file.history.is_some_and(|kept| kept.parts_from(&history)));
    let path = kept.find(|file| is_current && is_own(member, file) && !has_parted(file));
    let path = path.unwrap_or_else(|| succession::next_kept_file(&member.data_dir));

    snapshot_file::save_to(member.state.clone(), path.clone()).await?;
    tracing::warn!(file = %path.display(), "saved the changes that the next incarnation may lack");
    Ok(path)
}

/// Saves the node's data before a rejoin deletes its database.
pub(super) async fn keep_for_rejoin(member: &Arc<Member>, ended: &Succession) -> Result<(), NodeError> {
    let path = rejoin_file(&member.data_dir);
    if !is_own(member, &path) {
        // The last rejoin did not end, so its file may have more than the database.
        succession::keep_rejoin_file(&member.data_dir)?;
    }
    // Empty tables have nothing to save.
    if cluster::record(&member.node.local()).is_none() {
        return Ok(());
    }

    // If the promoted site has this whole log, no write is lost, and the file is needed only until the rejoin ends.
    let log_end = raft::log_end(&member.engine, &member.fatal)?;
    if ended.promotion().covers(&member.identity.incarnation.to_wire(), &log_end) {
        return snapshot_file::save_to(member.state.clone(), path).await;
    }

    // Otherwise one snapshot gets both names, and stays as lost writes after the rejoin.
    let kept = keep(member).await?;
    faults::point("node.succession.saved");
    DataDirectory::remove(&path)?;
    fs::hard_link(kept, &path).map_err(NodeError::file("cannot create", &path))
}

/// Saves what a rejoining node has received from the promoted site, before a recovery replaces its database.
pub(crate) async fn keep_partial_database(member: &Arc<Member>) -> Result<(), NodeError> {
    if cluster::record(&member.node.local()).is_none() {
        return Ok(());
    }
    keep(member).await.map(drop)
}

/// Reads the head of the file of a rejoin.
pub(crate) fn open_rejoin_file(data_dir: &Path) -> Result<Reader<File>, NodeError> {
    let path = rejoin_file(data_dir);
    let file = File::open(&path).map_err(NodeError::file("cannot read", &path))?;
    Reader::begin(file).map_err(|cause| NodeError::DataDirectory { path, reason: cause.to_string() })
}

/// Deletes the file of a rejoin once the node has the cluster's data.
pub(super) async fn end_rejoin(member: &Member) {
    let path = rejoin_file(&member.data_dir);
    // A recovery that was decided may need the file at the next start.
    let is_fenced = member.superseded.get().is_some() || supersession::holds_recovery_claim(member);
    if member.rejoin().is_some_and(|rejoin| rejoin.may_delete_file(is_fenced))
        && member.unready().is_none()
        && member.can_read().await
        && let Err(cause) = DataDirectory::remove(&path)
    {
        tracing::warn!(%cause, "failed to delete the file of a finished rejoin");
    }
}

/// True for a complete file of the node's incarnation.
fn is_own(member: &Member, path: &Path) -> bool {
    let reader = File::open(path).ok().and_then(|file| Reader::begin(file).ok());
    path.extension().is_some_and(|extension| extension == "snapshot")
        && reader.is_some_and(|reader| reader.incarnation == member.identity.incarnation)
}

impl Member {
    /// True if the node has begun to rejoin, and its database cannot continue the cluster yet.
    pub(crate) fn recovers_from_file(&self) -> bool {
        self.rejoin().is_some_and(Rejoin::recovers_from_file)
    }

    /// The members of the history that a recovery on this node continues.
    pub(crate) fn members_to_recover(&self) -> Result<Vec<raft::Member>, NodeError> {
        if !self.recovers_from_file() {
            return Ok(self.node.members());
        }
        Ok(open_rejoin_file(&self.data_dir)?.standing.members().into_iter().map(|(member, _)| member).collect())
    }

    /// Why a rejoining node cannot be promoted.
    pub(super) fn unfinished_rejoin(&self) -> Option<String> {
        let advice = "it has not caught up since it rejoined. If the other site is lost: lockstep operator recover";
        self.recovers_from_file().then(|| advice.to_owned())
    }

    /// How far the rejoin is; `None` without its file.
    fn rejoin(&self) -> Option<Rejoin> {
        let path = rejoin_file(&self.data_dir);
        if !path.exists() {
            return None;
        }
        let view = self.node.local();
        let has_caught_up = records::node(&view, self.identity.node).is_some() && self.keyring.is_current(&view);
        Some(Rejoin { has_left: !is_own(self, &path), has_caught_up })
    }
}
