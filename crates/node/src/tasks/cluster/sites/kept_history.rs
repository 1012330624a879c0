//! The snapshot files in which a node keeps the history of an incarnation that has ended. `lost_writes` merges them.

use crate::base::messages::v1::Succession;
use crate::state::member::Member;
use crate::state::succession::{self, rejoin_file};
use crate::tasks::disaster_recovery::snapshot_file;
use crate::{DataDirectory, NodeError};
use recovery::snapshot_file::Reader;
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
    let path = kept.find(|file| is_current && is_own(member, file));
    let path = path.unwrap_or_else(|| succession::next_kept_file(&member.data_dir));

    snapshot_file::save_to(member.clone(), path.clone()).await?;
    tracing::warn!(file = %path.display(), "saved the changes that the next incarnation may lack");
    Ok(path)
}

/// Saves the node's data before a rejoin deletes its database.
pub(super) async fn keep_for_rejoin(member: &Arc<Member>, promotion: &Succession) -> Result<(), NodeError> {
    let path = rejoin_file(&member.data_dir);
    // Empty tables have nothing to save.
    if cluster::record(&member.node.local()).is_none() {
        return Ok(());
    }
    if path.exists() && !is_own(member, &path) {
        // The last rejoin did not end, so this file may have more than the database.
        fs::rename(&path, succession::next_kept_file(&member.data_dir))
            .map_err(NodeError::file("cannot rename", &path))?;
    }

    // If the promoted site has this whole log, no write is lost, and the file is needed only until the rejoin ends.
    if promotion.covers(member.identity.incarnation, raft::log_end(&member.engine, &member.fatal)?) {
        return snapshot_file::save_to(member.clone(), path).await;
    }

    // Otherwise one snapshot gets both names, and stays as lost writes after the rejoin.
    let kept = keep(member).await?;
    faults::point("node.succession.saved");
    DataDirectory::remove(&path)?;
    fs::hard_link(kept, &path).map_err(NodeError::file("cannot create", &path))
}

/// Deletes the file of a rejoin once the node has the cluster's data.
pub(super) async fn end_rejoin(member: &Member) {
    let path = rejoin_file(&member.data_dir);
    if path.exists()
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
    /// Why the database of a rejoining node must not continue the cluster.
    pub(crate) fn unfinished_rejoin(&self) -> Option<String> {
        let path = rejoin_file(&self.data_dir);
        (path.exists() && self.unready().is_some()).then(|| {
            format!(
                "the node has not caught up since it rejoined. If the other site is lost, run on an empty node with the same seal: \
                 lockstep operator snapshot restore {}",
                path.display()
            )
        })
    }
}
