//! `succession.json`: a node's durable record of a failover to the standby site.
//!
//! The promotion of that site ends the cluster's incarnation (its identity between two failovers) and begins a new one.
//! The founder is the standby node whose log continues, and the fork is the last entry that both incarnations share.
//! A node writes the file when it learns of the promotion, and deletes it once a start finds that in its tables.

use futures::future::{BoxFuture, join_all};
use node_base::NodeError;
use node_disk::DataDirectory;
use node_peers::dial::dial;
use node_records::records;
use node_records::v1::{IncarnationRecord, ReportRequest, StatusRequest, Succession};
use prost::Message as _;
use raft::Incarnation;
use rustls::ClientConfig;
use serde::{Deserialize, Serialize};
use state_machine::{Key, NodeId, Table, View};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The format of the file.
pub const FORMAT: u32 = 1;

/// The file name prefix of the snapshots that a node of the previous site keeps.
const KEPT: &str = "superseded";

/// What a node does at its next start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Next {
    /// Continues with its log and id.
    Continue,
    /// Saves what the new incarnation lacks. It neither votes nor serves.
    Save,
    /// Joins again, with an empty database and a new id.
    Rejoin,
    /// Recovers the cluster, because the promoted site is lost, too.
    Recover,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    format: u32,
    /// A [`Succession`], hexadecimal.
    succession: String,
    next: Next,
}

/// The row of the present incarnation.
pub fn incarnation_key() -> Key {
    Key::cluster(Table::Settings).text("incarnation")
}

/// The promotion that began the incarnation of these tables.
pub fn last(view: &(impl View + ?Sized)) -> Option<Succession> {
    incarnation(view).succession
}

/// The incarnation of these tables.
pub fn incarnation(view: &(impl View + ?Sized)) -> IncarnationRecord {
    state_machine::get_message(view, incarnation_key().as_bytes()).unwrap_or_default()
}

/// The ids of the incarnations that the one of these tables has replaced.
pub fn ended_ids(view: &(impl View + ?Sized)) -> Vec<Vec<u8>> {
    let ancestors = state_machine::forks::all(view).into_iter().map(|fork| fork.ended_id);
    ancestors.chain(incarnation(view).abandoned_id).collect()
}

/// The nodes that have no part in the promotion which began `incarnation`, while the tables are still from before it. They can only rejoin
/// with new ids.
///
/// # Errors
/// As [`read`].
pub fn left_behind(data_dir: &Path, view: &dyn View, incarnation: Incarnation) -> Result<Vec<NodeId>, NodeError> {
    let is_own = |promotion: &Succession| promotion.incarnation_id == incarnation.to_wire();
    let Some((promotion, _)) = read(data_dir)? else { return Ok(Vec::new()) };
    let is_pending = is_own(&promotion) && !last(view).as_ref().is_some_and(is_own);
    if !is_pending {
        return Ok(Vec::new());
    }

    let ids = records::nodes(view).into_iter().map(|node| node.node_id);
    Ok(ids.filter(|id| *id != promotion.founder_id && !promotion.follower_ids.contains(id)).map(NodeId).collect())
}

/// The file in a data directory.
pub fn path(data_dir: &Path) -> PathBuf {
    data_dir.join("succession.json")
}

/// Replaces the file. Durable on return.
///
/// # Errors
/// [`NodeError::File`]
pub fn write(data_dir: &Path, succession: &Succession, next: Next) -> Result<(), NodeError> {
    let stored = Stored { format: FORMAT, succession: hex::encode(succession.encode_to_vec()), next };
    DataDirectory::replace(&path(data_dir), &serde_json::to_vec(&stored).expect("strings and numbers serialize"))
}

/// Reads the file; `None` if there is none.
///
/// # Errors
/// If it is damaged: the node must not go on in an incarnation that may have ended.
pub fn read(data_dir: &Path) -> Result<Option<(Succession, Next)>, NodeError> {
    let path = path(data_dir);
    let bytes = match std::fs::read(&path) {
        Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        read => read.map_err(NodeError::file("cannot read", &path))?,
    };

    let decode = |stored: Stored| Some((Succession::decode(&*hex::decode(stored.succession).ok()?).ok()?, stored.next));
    let found = serde_json::from_slice(&bytes).ok().and_then(decode);
    let reason = "the file is damaged. Delete it, and start the node where it reaches the promoted site".to_owned();
    found.map(Some).ok_or(NodeError::DataDirectory { path, reason })
}

/// The snapshot files that this node has kept of previous incarnations. They have old keyrings.
pub fn kept_files(data_dir: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(data_dir).into_iter().flatten().flatten();
    let is_kept = |name: &str| name.starts_with(KEPT) && name.contains(".snapshot");
    entries.filter(|entry| entry.file_name().to_str().is_some_and(is_kept)).map(|entry| entry.path()).collect()
}

/// An unused name for such a file.
pub fn next_kept_file(data_dir: &Path) -> PathBuf {
    let names =
        std::iter::once(format!("{KEPT}.snapshot")).chain((2..).map(|number| format!("{KEPT}-{number}.snapshot")));
    names.map(|name| data_dir.join(name)).find(|path| !path.exists()).expect("the numbers do not end")
}

/// The copy of a kept file while it is being encrypted. Its name differs from theirs, so that no merge reads it.
pub fn kept_file_copy(data_dir: &Path) -> PathBuf {
    data_dir.join("encrypting.partial")
}

/// The snapshot file that a rejoining node keeps until it has caught up. The promoted site may be lost before that.
pub fn rejoin_file(data_dir: &Path) -> PathBuf {
    data_dir.join("rejoin.snapshot")
}

/// Gives the file of a rejoin a second name, so that it stays as lost writes. Durable on return.
///
/// # Errors
/// [`NodeError::File`]
pub fn keep_rejoin_file(data_dir: &Path) -> Result<(), NodeError> {
    let path = rejoin_file(data_dir);
    let inode = |file: &Path| file.metadata().ok().map(|metadata| metadata.ino());
    if !path.exists() || kept_files(data_dir).iter().any(|kept| inode(kept) == inode(&path)) {
        return Ok(());
    }

    let kept = next_kept_file(data_dir);
    std::fs::hard_link(&path, &kept).map_err(NodeError::file("cannot create", &kept))?;
    std::fs::File::open(data_dir)
        .and_then(|directory| directory.sync_all())
        .map_err(NodeError::file("cannot sync", data_dir))
}

/// Those of `peers` (address and name) that respond from a later incarnation. The others would admit a node to the one that has ended.
pub fn successors<'a>(
    peers: Vec<(String, String)>,
    tls: &'a Arc<ClientConfig>,
    ended: &'a Succession,
) -> BoxFuture<'a, Vec<(String, String)>> {
    Box::pin(async move {
        let ask = |(address, name): (String, String)| async move {
            let mut peer = dial(&address, &name, tls.clone()).await.ok()?;
            let incarnation_id = peer.report(ReportRequest {}).await.ok()?.into_inner().incarnation_id?;
            // A peer that is rejoining has the new incarnation before its data. It is no sign that the promoted site still exists.
            let theirs = peer.status(StatusRequest {}).await.ok()?.into_inner().membership?;
            let has_caught_up = theirs.members.iter().any(|member| member.node_id == theirs.node_id);
            (has_caught_up && !ended.former_ids.contains(&incarnation_id)).then_some((address, name))
        };
        join_all(peers.into_iter().map(ask)).await.into_iter().flatten().collect()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft::LogEnd;

    fn end(term: u64, index: u64) -> LogEnd {
        LogEnd { term, leader: 1, index }
    }

    fn succession() -> Succession {
        let former_ids = vec![Vec::new(), vec![7; 16]];
        let fork = Some(end(3, 10).into());
        Succession { incarnation_id: vec![8; 16], former_ids, founder_id: 4, fork, follower_ids: vec![5] }
    }

    #[test]
    fn only_followers_whose_log_the_founder_covers_keep_it() {
        let first = Incarnation::default();
        let last = Incarnation::generated([7; 16]);
        let keeps = |node, incarnation: Incarnation, end| {
            succession().promotion().keeps(NodeId(node), &incarnation.to_wire(), &end)
        };
        assert!(keeps(4, last, end(3, 11)) && keeps(5, last, end(3, 10)) && keeps(5, last, end(2, 99)));
        assert!(!keeps(5, last, end(3, 11)) && !keeps(5, first, end(1, 1)) && !keeps(1, last, end(1, 1)));
        assert!(
            succession().ends(first) && succession().ends(last) && !succession().ends(Incarnation::generated([8; 16]))
        );
    }

    #[test]
    fn format_1_is_pinned_and_damage_is_an_error() {
        let directory = tempfile::tempdir().unwrap();
        assert!(read(directory.path()).unwrap().is_none());
        write(directory.path(), &succession(), Next::Rejoin).unwrap();
        let bytes = format!("0a10{}12001210{}1804220608031001180a2a0105", "08".repeat(16), "07".repeat(16));
        let golden = format!(r#"{{"format":1,"succession":"{bytes}","next":"rejoin"}}"#);
        assert_eq!(std::fs::read_to_string(path(directory.path())).unwrap(), golden);
        assert_eq!(read(directory.path()).unwrap(), Some((succession(), Next::Rejoin)));
        std::fs::write(path(directory.path()), &golden[..20]).unwrap();
        assert!(read(directory.path()).is_err());
    }
}
