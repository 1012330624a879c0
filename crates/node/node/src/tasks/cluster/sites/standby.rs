//! Finds out whether the standby site could continue the cluster. A drill and a promotion run the same checks.

use crate::base::limits;
use crate::base::messages::v1::{DescribeStandbyRequest, NodeRecord, PromotionPlan, StandbyNode};
use crate::state::member::Member;
use crate::{DataDirectory, NodeError};
use futures::future::join_all;
use node_config::SealConfig;
use node_keys::{keyring, seal};
use node_peers::dial::is_reachable;
use node_records::{records, roles};
use raft::{DiskSpace, LogEnd, PeerName};
use recovery::backup_catalogue;
use rustls::ClientConfig;
use state_machine::{NodeId, Replica as _, cluster};
use std::cmp::Reverse;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::time::timeout;

impl Member {
    /// Tries on this node what a promotion needs of it.
    pub(crate) async fn describe_standby(&self) -> Result<StandbyNode, NodeError> {
        let (nodes, last_change_at, keyring_needed) = {
            let view = self.node.local();
            let needed = keyring::committed(&view).map_or(0, |needed| needed.status.version);
            (records::nodes(&view), cluster::last_applied_at(&view).as_millis(), needed)
        };
        let mut obstacles = Vec::from_iter(self.unfinished_rejoin());

        // Half of the others, rounded up, are a majority together with this node.
        let others: Vec<_> = roles::standby(&nodes).filter(|node| node.node_id != self.identity.node.0).collect();
        let (reached, seal_failure) = tokio::join!(self.responding(&others), self.seal_failure());
        let reached = reached.len();
        if reached < others.len().div_ceil(2) {
            obstacles.push(format!("it reaches {reached} of the {} other standby nodes", others.len()));
        }

        let probe = self.data_dir.join("drill.probe");
        match DataDirectory::replace(&probe, b"probe").and_then(|()| DataDirectory::remove(&probe)) {
            Err(cause) => obstacles.push(cause.to_string()),
            Ok(()) if self.node.disk_space() != DiskSpace::Enough => obstacles.push("its disk is full".to_owned()),
            Ok(()) => {}
        }

        // `read_version` decrypts the file again, so a keyring that is only in memory does not count.
        let held = self.keyring.held().filter(|held| self.keyring.read_version(held.version).is_ok());
        let status = self.status.get().and_then(|status| status()).unwrap_or_default();
        let saves_backups = !backup_catalogue::backups(&self.node.local()).is_empty();
        Ok(StandbyNode {
            seal_failure,
            lacks_backup: saves_backups && !self.has_backup_schedule.load(Ordering::Relaxed),
            node_id: self.identity.node.0,
            name: status.name,
            incarnation_id: self.identity.incarnation.to_wire(),
            log_end: Some(raft::log_end(&self.engine, &self.fatal)?.into()),
            last_change_at,
            keyring_held: held.map_or(0, |held| held.version),
            keyring_needed,
            ready: status.ready,
            obstacles,
            warning: with_audit_warning(status.warning, self.audit.archive.is_partial()),
        })
    }

    /// Why this node would stay sealed after a restart of its whole site; empty if it would not.
    async fn seal_failure(&self) -> String {
        let seals = self.seals();
        let stanzas = self.seal.stanzas();
        let Ok(mut standing) =
            timeout(node_peers::limits::CONNECT_TIMEOUT, seal::standing(&seals, &self.data_dir, &stanzas)).await
        else {
            return "no response in time".to_owned();
        };

        // After a restart of the whole site, no peer runs that could unseal this node.
        standing.retain(|seal| seal.kind != SealConfig::Peers.kind());
        if standing.iter().any(|seal| seal.opens) {
            return String::new();
        }
        standing.into_iter().map(|seal| seal.detail).collect::<Vec<_>>().join("; ")
    }

    /// The names of those of `nodes` that run and that this node reaches in time.
    pub(super) async fn responding(&self, nodes: &[&NodeRecord]) -> Vec<String> {
        let tls = self.client_tls();
        let mut probes = Vec::new();
        for node in nodes {
            probes.push(self.probe(node, &tls));
        }
        join_all(probes).await.into_iter().flatten().collect()
    }

    /// Returns the node's name if it responds in time.
    async fn probe(&self, node: &NodeRecord, tls: &Arc<ClientConfig>) -> Option<String> {
        let address = self.address_of(node);
        let peer = PeerName { node: NodeId(node.node_id), cluster: self.cluster() };
        let responds = timeout(limits::SITE_PROBE_TIMEOUT, is_reachable(&address, peer, tls)).await == Ok(true);
        responds.then(|| node.name.clone())
    }

    /// Asks every standby node. Returns the responses, and why the others gave none.
    pub(super) async fn ask_standby(&self, nodes: &[NodeRecord]) -> (Vec<StandbyNode>, Vec<String>) {
        let mut responses = Vec::new();
        let mut failures = Vec::new();
        for response in join_all(roles::standby(nodes).map(|node| self.ask_standby_node(node))).await {
            match response {
                Ok(node) if node.incarnation_id == self.identity.incarnation.to_wire() => responses.push(node),
                Ok(node) => failures.push(format!("{} is of another incarnation of the cluster", node.name)),
                Err(cause) => failures.push(cause.to_string()),
            }
        }
        (responses, failures)
    }

    async fn ask_standby_node(&self, node: &NodeRecord) -> Result<StandbyNode, NodeError> {
        if node.node_id == self.identity.node.0 {
            return self.describe_standby().await;
        }
        let call = async {
            let mut peer = self.dial_node(node).await.map_err(|cause| NodeError::peer(&node.name, cause))?;
            let response = peer.describe_standby(DescribeStandbyRequest {}).await;
            response.map(tonic::Response::into_inner).map_err(|status| NodeError::peer(&node.name, status.message()))
        };
        let response = timeout(limits::STANDBY_RESPONSE_TIMEOUT, call).await;
        response.unwrap_or_else(|_| Err(NodeError::peer(&node.name, "no response in time")))
    }

    /// Chooses the node whose log would continue, and lists what is in the way.
    pub(super) async fn plan(&self) -> Result<PromotionPlan, NodeError> {
        let nodes = records::nodes(&self.node.local());
        let Some(first) = roles::standby(&nodes).next() else {
            let text = "the cluster has no standby site: `lockstep operator token --site NAME` admits a node to one";
            return Err(NodeError::Refused(text.to_owned()));
        };

        let (responses, failures) = self.ask_standby(&nodes).await;
        let mut plan = plan_from_responses(responses, failures, roles::standby(&nodes).count());
        if faults::planted(faults::Bug::PromoteAskedNode) {
            plan.nodes.sort_by_key(|node| node.node_id != self.identity.node.0);
        }
        Ok(PromotionPlan { site: roles::site_name(&first.site).to_owned(), ..plan })
    }

    /// Plans a promotion without running it. Hazards count as obstacles, and nodes that are not ready as warnings.
    pub(crate) async fn drill_site(&self) -> Result<PromotionPlan, NodeError> {
        let mut plan = self.plan().await?;
        plan.obstacles.extend(plan.nodes.iter().flat_map(hazards));
        let unready = plan.nodes.iter().filter(|node| !node.ready);
        plan.warnings.extend(unready.map(|node| format!("{} is not ready, and may lack changes", node.name)));
        Ok(plan)
    }
}

/// What endangers the data once its site is the only one. That fails a drill, but must not stop a promotion.
pub(super) fn hazards(node: &StandbyNode) -> Vec<String> {
    let mut hazards = Vec::new();
    if !node.seal_failure.is_empty() {
        hazards.push(format!("{}: its seal would not open it after a restart: {}", node.name, node.seal_failure));
    }
    if node.lacks_backup {
        hazards.push(format!("{}: it has no [backup] in its configuration, so backups would end", node.name));
    }
    hazards
}

/// Extends the warning of a standby node that has not copied all audit trails yet.
fn with_audit_warning(mut warning: String, lacks_trails: bool) -> String {
    if lacks_trails {
        if !warning.is_empty() {
            warning.push_str("; ");
        }
        warning.push_str("it lacks audit records of other nodes, which searches may omit after a promotion");
    }
    warning
}

/// Orders the nodes that responded, newest log first, and checks that they can continue the cluster. `total` counts all standby nodes.
fn plan_from_responses(mut nodes: Vec<StandbyNode>, mut warnings: Vec<String>, total: usize) -> PromotionPlan {
    nodes.sort_by_key(|node| (Reverse(node.log_end.map(LogEnd::from)), node.obstacles.len(), node.node_id));

    // Of two promotions, only one can have a majority of the standby nodes.
    let mut obstacles = Vec::new();
    if nodes.len() <= total / 2 {
        obstacles.push(format!("{} of {total} standby nodes respond, and a majority is needed", nodes.len()));
    }

    let needed = nodes.iter().map(|node| node.keyring_needed).max().unwrap_or(0);
    if !nodes.is_empty() && nodes.iter().all(|node| node.keyring_held < needed) {
        obstacles.push(format!("no standby node has version {needed} of the keyring"));
    }

    for (position, node) in nodes.iter().enumerate() {
        // The first node would be the founder. Only its obstacles prevent the promotion.
        let list = if position == 0 { &mut obstacles } else { &mut warnings };
        list.extend(node.obstacles.iter().map(|obstacle| format!("{}: {obstacle}", node.name)));
        if !node.warning.is_empty() {
            warnings.push(format!("{}: {}", node.name, node.warning));
        }
    }
    PromotionPlan { nodes, obstacles, warnings, ..PromotionPlan::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(node_id: u64, term: u64, index: u64) -> StandbyNode {
        let log_end = Some(LogEnd { term, leader: 1, index }.into());
        StandbyNode {
            node_id,
            name: format!("n{node_id}"),
            log_end,
            keyring_held: 2,
            keyring_needed: 2,
            ..StandbyNode::default()
        }
    }

    #[test]
    fn a_plan_warns_of_missing_audit_records() {
        let plan = |warning: &str, lacks_trails| {
            let warning = with_audit_warning(warning.to_owned(), lacks_trails);
            plan_from_responses(vec![StandbyNode { warning, ..node(4, 1, 1) }], Vec::new(), 1)
        };
        assert!(plan("", false).warnings.is_empty());
        assert!(plan("", true).warnings[0].starts_with("n4: it lacks audit records"));
        assert!(plan("slow", true).warnings[0].starts_with("n4: slow; it lacks audit records"));
    }

    #[test]
    fn the_newest_log_continues_if_a_majority_responds_and_one_has_the_keyring() {
        let plan = plan_from_responses(vec![node(4, 2, 90), node(5, 3, 8), node(6, 3, 7)], Vec::new(), 3);
        assert_eq!((plan.nodes[0].node_id, plan.obstacles.len()), (5, 0));
        assert_eq!(
            plan_from_responses(vec![node(4, 1, 1)], Vec::new(), 2).obstacles,
            ["1 of 2 standby nodes respond, and a majority is needed"]
        );
        let newer = StandbyNode { keyring_needed: 3, ..node(4, 1, 2) };
        assert_eq!(
            plan_from_responses(vec![newer, node(5, 1, 1)], Vec::new(), 3).obstacles,
            ["no standby node has version 3 of the keyring"]
        );
        let full = |node| StandbyNode { obstacles: vec!["full".to_owned()], ..node };
        let plan = plan_from_responses(vec![full(node(4, 1, 2)), full(node(5, 1, 1))], Vec::new(), 3);
        assert_eq!((plan.obstacles, plan.warnings), (vec!["n4: full".to_owned()], vec!["n5: full".to_owned()]));
    }
}
