//! Stops the nodes of a cluster that a restore, a recovery or a promotion has replaced. Otherwise they would acknowledge writes that
//! the new cluster never gets, and honour credentials that it has revoked.
//!
//! The two clusters may share nothing but the bucket. The successor leaves an object in the directory of the previous incarnation.
//! A node looks for it before it serves clients, and while it runs. It serves if the bucket does not respond, unless it has seen
//! the object before.
//!
//! `docs/decisions/0145-the-bucket-stops-a-superseded-cluster.md` has the reasons.

use crate::notice::Notice;
use crate::{limits, sign_of_life, storage};
use futures::future::BoxFuture;
use node_base::problems::Problem;
use node_base::{NodeError, pace};
use node_config::{Config, LiveConfig};
use node_disk::DataDirectory;
use node_records::{records, roles};
use node_state::MemberState;
use recovery::backup::objects::{BucketError, Objects, directory_of, split_directory};
use state_machine::{NodeId, Replica as _, feature_level};
use std::sync::Arc;
use tokio::time::{sleep, timeout};

/// The object, in the directory of the previous incarnation.
const MARKER: &str = "superseded";

/// Why the bucket does not settle whether an incarnation has a successor.
#[derive(Debug, thiserror::Error)]
enum NoticeError {
    #[error("the bucket did not respond")]
    Timeout,
    #[error(transparent)]
    Bucket(BucketError),
    #[error(
        "the bucket says, without a proof, that another cluster has replaced this one, which goes on. If that is true, stop one of \
         the two. If not, find out who wrote {marker} or {index}, and delete them"
    )]
    Unproven { marker: String, index: String },
}

/// Marks the incarnation in the directory of `objects` as replaced by that of `member`.
pub(crate) async fn mark(objects: &Objects, member: &MemberState) -> Result<(), NodeError> {
    let notice = Notice::of(member, &objects.folder).await?;
    objects.put(MARKER, serde_json::to_vec(&notice).expect("strings and a number serialize")).await?;
    Ok(())
}

fn own_objects(member: &MemberState, config: &Config) -> Option<Objects> {
    storage::backup_objects(config, directory_of(member.cluster(), member.identity.incarnation))
}

/// The successor of the incarnation in the directory of `objects`, if it has one. A notice without a proof is an error.
async fn successor(member: &MemberState, objects: &Objects) -> Result<Option<Notice>, NoticeError> {
    let read = timeout(limits::SUPERSESSION_TIMEOUT, read_notice(objects)).await;
    let notice = read.map_err(|_| NoticeError::Timeout)?.map_err(NoticeError::Bucket)?;

    // Until an upgrade is complete, the successor may be of a release that proves nothing.
    let needs_proof = member.require_level(feature_level::FORKS).is_ok();
    if needs_proof && notice.as_ref().is_some_and(|notice| !notice.is_authentic(member, &objects.folder)) {
        let error = NoticeError::Unproven { marker: objects.path(MARKER), index: objects.index_path() };
        member.problems.set(Problem::UnprovenNotice, Some(error.to_string()));
        return Err(error);
    }

    member.problems.set(Problem::UnprovenNotice, None);
    Ok(notice)
}

/// Reads the notice without verifying it. A malformed one counts as a notice without a proof.
async fn read_notice(objects: &Objects) -> Result<Option<Notice>, BucketError> {
    if let Some(marker) = objects.find(MARKER).await? {
        return Ok(Some(serde_json::from_slice(&marker).unwrap_or_default()));
    }

    // A successor of version 0.1.0 leaves no marker. It only lists this directory as a previous one in the index.
    let Some(index) = objects.index().await? else { return Ok(None) };
    let is_replaced = index.former.iter().any(|previous| previous.folder == objects.folder)
        && split_directory(&index.folder).0 != objects.folder;
    Ok(is_replaced.then(|| Notice::unproven(index.nodes.join(", "))))
}

fn reason(member: &MemberState, objects: &Objects, successor: &Notice) -> String {
    // The bucket does not say whether it was a promotion. After one, this data directory may have the only copy of the lost writes.
    let advice = match roles::standby(&records::nodes(&member.node.local())).next() {
        Some(_) => {
            ". If the standby site was promoted, keep the data directory: the node rejoins when it reaches that site. Otherwise"
        }
        None => ":",
    };
    format!(
        "another cluster was restored or recovered from this one (by {}), and uses the bucket. This node neither votes nor serves \
         clients{advice} merge its superseded.snapshot there, move its data aside as in the runbook, and join that cluster. If a \
         promoted site is lost, run `lockstep operator recover` here. To go on with this cluster instead, stop the other, delete {} and {} \
         from the bucket, and restart",
        successor.name,
        objects.path(MARKER),
        objects.index_path()
    )
}

/// Returns true if another incarnation has replaced this node's. The node is not ready from then on, and the caller stops Raft.
pub fn is_superseded<'a>(member: &'a MemberState, config: &'a Config) -> BoxFuture<'a, bool> {
    Box::pin(async move {
        let Some(objects) = own_objects(member, config) else { return false };
        // A local copy of a valid notice: the incarnation's directory on the first line, then the reason.
        let note_path = DataDirectory::supersession_in(&member.data_dir);
        let message = match successor(member, &objects).await {
            Ok(None) => {
                if note_path.exists() {
                    let _ = DataDirectory::remove(&note_path);
                }
                return false;
            }
            // This node has announced its own recovery, and is about to restart as the successor.
            Ok(Some(successor)) if successor.is_of(member) && holds_recovery_claim(member) => return false,
            Ok(Some(successor)) => {
                let reason = reason(member, &objects, &successor);
                if let Err(cause) =
                    DataDirectory::replace(&note_path, format!("{}\n{reason}", objects.folder).as_bytes())
                {
                    tracing::error!(%cause, "failed to record that the cluster was superseded");
                }
                reason
            }
            // A node that has recorded a valid notice stays stopped while the bucket settles nothing.
            Err(_) => match std::fs::read_to_string(&note_path).unwrap_or_default().split_once('\n') {
                Some((folder, reason)) if folder == objects.folder => reason.to_owned(),
                _ => return false,
            },
        };

        tracing::error!("{message}");
        let _ = member.superseded.set(message);
        true
    })
}

/// True if this node has begun to recover the cluster.
pub fn holds_recovery_claim(member: &MemberState) -> bool {
    // Node ids begin at 1, so any holder is other than node 0.
    member.recovery.other_than(NodeId(0)) == Some(member.identity.node)
}

/// Rejects a recovery if the bucket knows of another one, or of a restore. A bucket that does not respond prevents nothing.
///
/// # Errors
/// [`NodeError::Refused`]
pub fn reject_second_recovery<'a>(member: &'a MemberState, config: &'a Config) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        let Some(objects) = own_objects(member, config) else { return Ok(()) };
        match successor(member, &objects).await {
            Ok(Some(other)) if !other.is_of(member) => {
                if !is_of_promoted_site(member, &other) {
                    return Err(NodeError::Refused(reason(member, &objects, &other)));
                }
                if sign_of_life::is_alive(config, member.cluster()).await {
                    let text = "the standby site was promoted, and its leader has just written to the bucket. This node rejoins when it \
                                reaches that site";
                    return Err(NodeError::Refused(text.to_owned()));
                }

                // The wait for a sign of life is long enough for another recovery to replace the notice.
                match successor(member, &objects).await {
                    Ok(Some(latest)) if latest.node_id != other.node_id && !latest.is_of(member) => {
                        Err(NodeError::Refused(reason(member, &objects, &latest)))
                    }
                    _ => Ok(()),
                }
            }
            Ok(_) => Ok(()),
            Err(cause) => {
                // What this node knows already still counts, except a promotion: the promoted site may be lost, too.
                if let Some(reason) = member.superseded.get()
                    && !member.succession.initialized()
                {
                    return Err(NodeError::Refused(reason.clone()));
                }
                tracing::warn!(cause = cause.to_string(), "failed to check the bucket for another recovery");
                Ok(())
            }
        }
    })
}

/// True if this node's site was active, and a promoted standby has written the notice.
fn is_of_promoted_site(member: &MemberState, notice: &Notice) -> bool {
    let nodes = records::nodes(&member.node.local());
    let is_promotion = roles::standby(&nodes).any(|node| node.node_id == notice.node_id && node.name == notice.name);
    let was_active = nodes.iter().any(|node| node.node_id == member.identity.node.0 && !node.standby);
    is_promotion && was_active
}

/// Announces this node's recovery in the bucket. Of two nodes that do so at once, the later one goes on.
///
/// # Errors
/// As [`reject_second_recovery`].
pub fn announce_recovery<'a>(member: &'a MemberState, config: &'a Config) -> BoxFuture<'a, Result<(), NodeError>> {
    Box::pin(async move {
        let Some(objects) = own_objects(member, config) else { return Ok(()) };
        announce(|| reject_second_recovery(member, config), mark(&objects, member)).await
    })
}

/// Mutual exclusion without compare-and-swap (Fischer's protocol): checks for a rival's notice, writes its own, waits,
/// and checks again. It holds while the bucket responds within the timeouts.
async fn announce<Check: Future<Output = Result<(), NodeError>>>(
    reject_rival: impl Fn() -> Check,
    write_notice: impl Future<Output = Result<(), NodeError>>,
) -> Result<(), NodeError> {
    reject_rival().await?;
    if !matches!(timeout(limits::SUPERSESSION_TIMEOUT, write_notice).await, Ok(Ok(()))) {
        tracing::warn!("failed to announce the recovery in the bucket: the next backup does");
    }

    // A rival that has just missed this notice has one timeout to finish its read, and another for its write.
    sleep(2 * limits::SUPERSESSION_TIMEOUT + limits::RECOVERY_SETTLE_TIME).await;
    reject_rival().await
}

/// Stops Raft once the cluster is superseded.
pub fn watch(member: Arc<MemberState>, config: LiveConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let superseded = async {
            while member.superseded.get().is_none() {
                pace::sleep(limits::BUCKET_CHECK_INTERVAL).await;
                is_superseded(&member, &config.get()).await;
            }
        };
        if member.stopping().run_until_cancelled(superseded).await.is_some() {
            member.node.shutdown().await;
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;
    use std::time::Duration;

    /// True if `node` may recover. Its reads are stale by `latency`, and its write takes effect after `latency`.
    async fn may_recover(notice: &Cell<Option<NodeId>>, node: NodeId, latency: Duration) -> bool {
        let reject_rival = move || async move {
            let has_rival = notice.get().is_some_and(|author| author != node);
            sleep(latency).await;
            if has_rival { Err(NodeError::Refused("a rival".to_owned())) } else { Ok(()) }
        };
        let write_notice = async {
            sleep(latency).await;
            notice.set(Some(node));
            Ok(())
        };
        announce(reject_rival, write_notice).await.is_ok()
    }

    #[tokio::test(start_paused = true)]
    async fn only_one_of_two_recoveries_passes_with_a_slow_bucket() {
        let notice = Cell::new(None);
        let instant = Duration::from_millis(10);
        let (fast_passes, slow_passes) = tokio::join!(
            may_recover(&notice, NodeId(1), instant),
            may_recover(&notice, NodeId(2), limits::SUPERSESSION_TIMEOUT - instant),
        );
        assert!(!fast_passes, "its notice was overwritten");
        assert!(slow_passes);
    }
}
