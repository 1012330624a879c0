//! Raises the cluster's feature level at the end of an upgrade: when every node knows the next level.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, ReportRequest};
use crate::state::member::Member;
use futures::future::try_join_all;
use node_peers::dial::dial;
use node_records::records;
use raft::PeerName;
use state_machine::feature_level::{self, RaiseFeatureLevel};
use state_machine::{NodeId, Replica as _};
use std::sync::Arc;

/// Runs on every node and acts on the leader.
pub(crate) async fn run(member: Arc<Member>) {
    let mut trigger = member.trigger();
    while trigger.next(node_base::limits::IDLE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
        let next = feature_level::of(&member.node.local()) + 1;
        if next > feature_level::newest() || !member.leads() || !is_supported_by_all(&member, next).await {
            continue;
        }

        match member.propose(RaiseFeatureLevel { level: next }).await {
            Ok(()) => tracing::info!(level = next, "raised the feature level: every node has the new version"),
            Err(cause) => tracing::warn!(%cause, "failed to raise the feature level"),
        }
    }
}

/// Waits for the levels that the leader is about to raise, such as in the first seconds after an upgrade. Returns at once if a member
/// is older.
pub(crate) async fn wait_for_raises(member: &Member) {
    let raised = async {
        loop {
            let next = feature_level::of(&member.node.local()) + 1;
            if next > feature_level::newest() || !is_supported_by_all(member, next).await {
                return;
            }
            tokio::time::sleep(limits::LEVEL_POLL_INTERVAL).await;
        }
    };
    // The caller checks the level that it needs.
    let _ = tokio::time::timeout(limits::LEVEL_WAIT_MAX, raised).await;
}

/// True if every other member reports that it supports `level`. False if one does not respond, because it may come
/// back with an older version.
async fn is_supported_by_all(member: &Member, level: u32) -> bool {
    let others = |mut nodes: Vec<NodeRecord>| {
        nodes.retain(|node| node.belongs() && node.node_id != member.identity.node.0);
        nodes
    };
    let peers = others(records::nodes(&member.node.local()));
    let responses = try_join_all(peers.iter().map(|node| highest_level_of(member, node))).await;
    if !responses.is_ok_and(|levels| levels.into_iter().all(|highest| highest >= level)) {
        return false;
    }

    // A node may have joined while the responses were on their way, or under a successor of this leader.
    member.node.read().await.is_ok_and(|view| others(records::nodes(&*view)) == peers)
}

/// Asks `node` for the highest feature level that it supports.
async fn highest_level_of(member: &Member, node: &NodeRecord) -> Result<u32, NodeError> {
    let name = PeerName { node: NodeId(node.node_id), cluster: member.cluster() };
    let mut peer = dial(&node.peer_address, &name.to_string(), member.client_tls()).await?;
    let report = peer.report(ReportRequest {}).await.map_err(|status| NodeError::peer(&node.name, status.message()))?;
    Ok(report.into_inner().feature_level.max(feature_level::FIRST))
}
