//! Keeps a rebuild from deleting the last copy of a write.
//!
//! A node is also quarantined when the others are wrong: when their disks were rolled back, or their site was promoted without this
//! node's last writes. So a peer must prove that the cluster has all that this node has acknowledged. Without that proof, the
//! database is saved as a file of lost writes.
//!
//! `docs/decisions/0224-no-repair-destroys-the-last-copy.md` has the reasons.

use super::rebuild::Peers;
use crate::base::messages::v1::CompareHistoryRequest;
use crate::tasks::hosting::services;
use crate::{Config, DataDirectory, NodeError};
use futures::future::join_all;
use node_backup::snapshot_file::StoppedNode;
use node_keys::seal::GivenShares;
use node_state::succession;
use prost::Message as _;
use std::path::PathBuf;
use tonic::{Code, Status};

/// A file of lost writes.
pub(crate) struct KeptFile {
    pub(crate) path: PathBuf,
    /// What it lacks, for people.
    pub(crate) unreadable: Vec<String>,
}

/// Saves the database, unless it has nothing that the cluster lacks.
///
/// # Errors
/// [`NodeError::Unconfirmed`] if it cannot be saved, unless the operator `accepts_loss`. Others when no peer responds.
pub(super) async fn keep(
    config: &Config,
    directory: &DataDirectory,
    shares: &GivenShares,
    peers: &Peers,
    accepts_loss: bool,
) -> Result<Option<KeptFile>, NodeError> {
    if !directory.database().exists() {
        return Ok(None);
    }
    let stopped = StoppedNode::open(config, directory, shares, services::machine()).await;
    if stopped.as_ref().is_ok_and(StoppedNode::is_empty) {
        return Ok(None);
    }

    let request = CompareHistoryRequest {
        history: stopped.as_ref().ok().and_then(StoppedNode::history).map(|history| history.encode_to_vec()),
        synced_index: store::rocks::synced_index(&directory.database()),
    };
    if peers.retry(|| cluster_has_all(peers, &request)).await? {
        return Ok(None);
    }

    match save(stopped, succession::next_kept_file(directory.root())).await {
        Ok(kept) => Ok(Some(kept)),
        Err(cause) if accepts_loss => {
            tracing::warn!(%cause, "deleting a database that cannot be saved, as the operator has confirmed");
            Ok(None)
        }
        Err(cause) => Err(NodeError::Unconfirmed(format!(
            "no other node can prove that the cluster has all that this one has acknowledged, and its database cannot be saved: \
             {cause}. It can have the last copy of a key only if other nodes were reverted, restored or promoted"
        ))),
    }
}

/// Asks all peers, because only the leader remembers the disks of followers. One that has a majority must respond.
async fn cluster_has_all(peers: &Peers, request: &CompareHistoryRequest) -> Result<bool, Vec<(String, Status)>> {
    let ask = async |(address, name): &(String, String)| {
        match async { peers.dial(address, name).await?.compare_history(request.clone()).await }.await {
            Ok(response) => Ok(response.into_inner().has_all),
            // Releases up to 0.4.0 prove nothing.
            Err(status) if status.code() == Code::Unimplemented => Ok(false),
            Err(status) => Err((address.clone(), status)),
        }
    };
    let responses = join_all(peers.named.iter().map(ask)).await;
    if responses.iter().all(Result::is_err) {
        return Err(responses.into_iter().filter_map(Result::err).collect());
    }
    Ok(responses.iter().any(|response| matches!(response, Ok(true))))
}

async fn save(stopped: Result<StoppedNode, NodeError>, path: PathBuf) -> Result<KeptFile, NodeError> {
    let stopped = stopped?;
    super::restore::blocking(move || {
        let mut unreadable = Vec::new();
        DataDirectory::replace_by(&path, |file| stopped.write(file).map(|parts| unreadable = parts))?;
        tracing::warn!(file = %path.display(), ?unreadable, "saved the changes that the cluster may lack");
        Ok(KeptFile { path, unreadable })
    })
    .await
}
