//! Replaces this node's root key when an operator shreds. A thief of the keyring gets it from any old ticket of this node.
//!
//! The root key wraps the keyring, and the keyring wraps the root key in the ticket. So neither new one may be stored under an old one:
//! 1. The node withdraws its ticket, and writes its files under a new root key.
//! 2. It renews the key of its links, with which the thief could fetch the keyring. It reports when the old one is invalid.
//! 3. When all running nodes have reported, the shred run adds an epoch. A node that was down takes step 1 before it fetches that.
//! 4. The node writes a ticket under the new epoch.
//! 5. When all nodes have reported, the shred run replaces the disk keys.
//!
//! `docs/decisions/0220-an-operators-shred-replaces-the-root-keys.md` has the reasons.

use super::shredding::node_name;
use crate::NodeError;
use crate::base::messages::v1::{EndRootKeyReplacement, NodeRecord, NoteRootKey, TrySealsRequest};
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use futures::future::join_all;
use node_base::problems::Problem;
use node_keys::seal::{FailingSeal, NextRootKey};
use node_records::{records, root_keys};
use state_machine::Replica as _;
use std::sync::Arc;
use tokio::time::sleep;
use tonic::Code;

/// The engine's record with the last request for which this node has replaced its root key.
const REPLACED_RECORD: &str = "root-key";
const SEAL_REMEDY: &str = "Repair that seal, or drop it by lockstep operator seal migrate";

/// Does this node's part of each replacement, until the node stops.
pub(crate) async fn run(member: Arc<Member>) {
    let mut trigger = member.trigger();
    let mut renewed_for = None;
    let mut last_failure = String::new();
    while trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
        let failure = step(&member, &mut renewed_for).await.err().map_or_else(String::new, |cause| cause.to_string());
        if !failure.is_empty() {
            if failure != last_failure {
                tracing::warn!(cause = failure, "failed to replace the node's keys; retrying");
            }
            sleep(node_base::limits::UNSEAL_RETRY).await;
        }
        last_failure = failure;
    }
}

/// `renewed_for` is the last request for which this process has renewed the key of its links.
async fn step(member: &Member, renewed_for: &mut Option<u64>) -> Result<(), NodeError> {
    let node = member.identity.node;
    let Some(requested_at) = root_keys::request_for(&member.node.local(), node) else { return Ok(()) };
    member.replace_root_key_if_due(FailingSeal::IsAnError).await?;

    // The CA's key is sealed under the keyring.
    if !member.keyring.is_current(&member.node.local()) {
        return Ok(());
    }
    if *renewed_for != Some(requested_at) {
        // A node that catches up may have reported already.
        let view = member.node.read().await.map_err(state_machine::ProposeError::from)?;
        if root_keys::request_for(&*view, node) != Some(requested_at) {
            return Ok(());
        }
        drop(view);
        member.renew_certificate().await?;
        *renewed_for = Some(requested_at);
    }

    // `node_certificate::keep_valid` drops the previous key, after the calls that still use it.
    let own_key = member.own_identity.lock().await.key_hash()?.to_vec();
    let has_one_key = records::node(&member.node.local(), node).is_some_and(|record| record.key_hashes() == [own_key]);
    if has_one_key {
        faults::point("node.root_key.renewed");
        member.propose(NoteRootKey { requested_at, node_id: node.0 }).await?;
    }
    Ok(())
}

impl Member {
    /// Tries the seals of all running nodes. A replacement cannot be cancelled, and would wait for a broken one.
    ///
    /// # Errors
    /// [`NodeError::Refused`], with each node's cause.
    pub(super) async fn reject_broken_seals(&self) -> Result<(), NodeError> {
        let nodes = records::nodes(&self.node.local());
        let tries = nodes.iter().filter(|node| node.belongs()).map(|node| async move {
            self.seal_failure_of(node).await.map(|cause| format!("{}: {cause}", node_name(node)))
        });
        let failures: Vec<_> = join_all(tries).await.into_iter().flatten().collect();
        if failures.is_empty() {
            return Ok(());
        }
        Err(NodeError::Refused(format!(
            "cannot replace the root key of {}. Nothing was changed. {SEAL_REMEDY}",
            failures.join("; ")
        )))
    }

    /// `None` also for a node that is down, which the run waits for.
    async fn seal_failure_of(&self, node: &NodeRecord) -> Option<String> {
        if node.node_id == self.identity.node.0 {
            return self.next_root_key(FailingSeal::IsAnError).await.err().map(|cause| cause.to_string());
        }
        let mut peer = self.dial_node(node).await.ok()?;
        let status = peer.try_seals(TrySealsRequest {}).await.err()?;
        match status.code() {
            Code::FailedPrecondition => Some(status.message().to_owned()),
            Code::Cancelled | Code::DeadlineExceeded => Some("a seal does not respond in time".to_owned()),
            _ => None,
        }
    }

    /// Generates a root key under this node's seals. Changes nothing.
    pub(crate) async fn next_root_key(&self, failing: FailingSeal) -> Result<NextRootKey, NodeError> {
        NextRootKey::generate(&self.seal, &self.seals(), &self.data_dir, failing).await
    }

    /// Replaces the root key if this node's tables request it. Precedes every write of a new keyring version.
    ///
    /// # Errors
    /// When one of the seals does not work. Nothing has changed then. When the disk fails.
    pub(crate) async fn replace_root_key_if_due(&self, failing: FailingSeal) -> Result<(), NodeError> {
        let Some(requested_at) = self.due_root_key_request()? else { return Ok(()) };

        // Without the lock, because a seal may take seconds to fail.
        let next = self.next_root_key(failing).await;
        let mut identity = self.own_identity.lock().await;
        if self.has_replaced_root_key(requested_at)? {
            return Ok(());
        }
        let problem = match &next {
            Ok(next) => next.left_out.as_deref().map(describe_left_out),
            Err(cause) => Some(describe_failure(cause)),
        };
        self.problems.set(Problem::Seal, problem);
        next?.install(&self.seal, &mut identity, &self.keyring, &self.data_dir)?;

        // The sync covers the tables, so the node knows the exposed epoch after any crash. Before it, a crash repeats the replacement.
        self.engine.put_record(REPLACED_RECORD, &requested_at.to_be_bytes(), true)?;
        faults::point("node.root_key.recorded");
        tracing::info!("replaced the node's root key");
        self.renew_ticket(&identity)
    }

    /// The request for which this node still has to replace its root key.
    pub(super) fn due_root_key_request(&self) -> Result<Option<u64>, NodeError> {
        let Some(requested_at) = root_keys::request_for(&self.node.local(), self.identity.node) else {
            return Ok(None);
        };
        Ok((!self.has_replaced_root_key(requested_at)?).then_some(requested_at))
    }

    /// True while the node has no epoch under which its root key may be stored.
    pub(super) fn withholds_ticket(&self) -> Result<bool, NodeError> {
        let Some(epoch) = self.vault.newest_epoch() else { return Ok(true) };
        let is_exposed = root_keys::is_exposed(&self.node.local(), epoch);
        Ok(is_exposed && self.due_root_key_request()?.is_none())
    }

    fn has_replaced_root_key(&self, requested_at: u64) -> Result<bool, NodeError> {
        let record = self.engine.record(REPLACED_RECORD).inspect_err(|error| self.fatal.if_damaged(error))?;
        Ok(record.is_some_and(|record| record == requested_at.to_be_bytes()))
    }

    /// Fails while the first new epoch waits for a running node. That node could not store it, and would stop serving.
    ///
    /// # Errors
    /// [`NodeError::Refused`], with the nodes' names.
    pub(crate) async fn reject_unreplaced_root_keys(&self) -> Result<(), NodeError> {
        let mut pending = root_keys::pending_nodes(&self.node.local());
        if pending.is_empty() || !root_keys::awaits_epoch(&self.node.local()) {
            return Ok(());
        }

        let peers = status::of_peers(self).await;
        let responds = |node_id| peers.iter().any(|peer| peer.node_id == node_id && peer.status.is_some());
        pending.retain(|node| node.node_id == self.identity.node.0 || responds(node.node_id));
        if pending.is_empty() { Ok(()) } else { Err(unreplaced(&pending)) }
    }

    /// Ends the replacement if every node has done its part. Returns true if none is under way then.
    ///
    /// # Errors
    /// When the command fails.
    pub(crate) async fn end_root_key_replacement(&self) -> Result<bool, NodeError> {
        let is_under_way = || root_keys::under_way(&self.node.local()).is_some();
        if is_under_way() && root_keys::pending_nodes(&self.node.local()).is_empty() {
            self.propose(EndRootKeyReplacement {}).await?;
        }
        Ok(!is_under_way())
    }
}

/// The error of a command that has waited for these nodes.
pub(super) fn unreplaced(nodes: &[NodeRecord]) -> NodeError {
    let names: Vec<_> = nodes.iter().map(node_name).collect();
    NodeError::Refused(format!(
        "{} may still have the previous root key. `lockstep status` names a seal that fails. Repair it, or remove the node",
        names.join(", ")
    ))
}

fn describe_left_out(cause: &str) -> String {
    format!(
        "the node's new root key lacks {cause}. Repair that seal, and add it again by lockstep operator seal migrate"
    )
}

fn describe_failure(cause: &NodeError) -> String {
    format!("failed to replace the node's root key: {cause}. {SEAL_REMEDY}")
}
