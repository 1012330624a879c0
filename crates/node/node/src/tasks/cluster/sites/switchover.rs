//! Planned changes of who votes. A command changes the table of nodes, and the reconciler makes the membership follow.

use super::standby;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, PromoteNode, SwitchOverResponse, SwitchSite};
use crate::state::member::Member;
use node_records::records::{self, command, node_key, refusal};
use node_records::roles;
use state_machine::{Applied, Command, NodeId, Refusal, Replica as _, Timestamp, View, Writes};
use std::collections::BTreeSet;
use tokio::time::timeout;

impl Command for PromoteNode {
    const KIND: u32 = command::PROMOTE_NODE;
    const LEVEL: u32 = state_machine::feature_level::READ_REPLICAS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let id = NodeId(self.node_id);
        let record = records::node(view, id).filter(NodeRecord::belongs);
        let record = record.ok_or_else(|| Refusal::new(refusal::NO_SUCH_NODE, [id.to_string()]))?;
        if record.site != roles::active_site(&records::nodes(view)) {
            return Err(Refusal::new(refusal::OTHER_SITE, [id.to_string()]));
        }

        let mut writes = Writes::new();
        writes.put_message(node_key(id), &NodeRecord { read_replica: false, ..record });
        Ok(writes.into())
    }
}

impl Command for SwitchSite {
    const KIND: u32 = command::SWITCH_SITE;
    const LEVEL: u32 = state_machine::feature_level::READ_REPLICAS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        activate(view, &self.site).map(Applied::from)
    }
}

/// The changes of the table of nodes that make `site` the active one.
pub(super) fn activate(view: &dyn View, site: &str) -> Result<Writes, Refusal> {
    let mut nodes = records::nodes(view);
    nodes.retain(|node| node.belongs() && !node.read_replica);
    if nodes.iter().all(|node| node.site != site) {
        return Err(Refusal::new(refusal::NO_SUCH_SITE, [roles::site_name(site).to_owned()]));
    }

    let mut writes = Writes::new();
    for node in nodes {
        writes.put_message(node_key(NodeId(node.node_id)), &NodeRecord { standby: node.site != site, ..node });
    }
    Ok(writes)
}

impl Member {
    /// Makes a read replica a voter, and waits until it votes.
    pub(crate) async fn promote(&self, node: NodeId) -> Result<(), NodeError> {
        let replica =
            records::node(&self.node.local(), node).filter(|record| record.read_replica && self.is_other(record));
        if let Some(replica) = replica
            && self.responding(&[&replica]).await.is_empty()
        {
            return Err(NodeError::Refused(format!("{} does not respond: start it first", replica.name)));
        }

        self.propose(PromoteNode { node_id: node.0 }).await?;
        let failure = format!("node {node} votes as soon as it has caught up; see `lockstep status`");
        self.wait_for_status(&failure, |status| status.voters.iter().any(|voter| voter.id() == node)).await.map(drop)
    }

    /// Makes `site` the active one, and waits until its nodes alone vote and one of them leads.
    pub(crate) async fn switch_over(&self, site: &str) -> Result<SwitchOverResponse, NodeError> {
        let site = roles::parse_site(site)?;

        // A node that has just rejoined is listed under its previous id, too. Wait until that id is removed.
        self.wait_for_status("a node is being replaced; see `lockstep status`", |_| {
            !has_pending_replacement(&records::nodes(&self.node.local()))
        })
        .await?;

        let nodes = records::nodes(&*self.node.read().await.map_err(state_machine::ProposeError::from)?);
        let is_standby_site = roles::standby(&nodes).any(|node| node.site == site);
        let warnings = if is_standby_site { self.check_standby_for_switchover(&nodes).await? } else { Vec::new() };
        self.propose(SwitchSite { site: site.clone() }).await?;

        let new_voters: BTreeSet<u64> = nodes
            .iter()
            .filter(|node| node.belongs() && !node.read_replica && node.site == site)
            .map(|node| node.node_id)
            .collect();
        let failure = "the switchover goes on; see `lockstep status`. A switchover to the other site takes it back";
        let status = self.wait_for_status(failure, |status| has_switched_to(status, &new_voters)).await?;
        Ok(SwitchOverResponse {
            warnings,
            voter_ids: new_voters.into_iter().collect(),
            leader_id: status.leader.map_or(0, |id| id.0),
        })
    }

    /// Rejects a switchover unless every standby node is ready to vote. Returns warnings for the operator.
    async fn check_standby_for_switchover(&self, nodes: &[NodeRecord]) -> Result<Vec<String>, NodeError> {
        let (responses, mut obstacles) = self.ask_standby(nodes).await;

        let mut warnings = Vec::new();
        let voters = nodes.iter().filter(|node| node.votes()).count();
        if responses.len() < voters {
            let survives = responses.len().saturating_sub(1) / 2;
            warnings.push(format!(
                "the cluster goes from {voters} voters to {}, and survives {survives} failures",
                responses.len()
            ));
        }

        for node in responses {
            warnings.extend(standby::hazards(&node));
            obstacles.extend(node.obstacles.iter().map(|obstacle| format!("{}: {obstacle}", node.name)));
            if !node.ready {
                obstacles.push(format!("{}: it is not ready", node.name));
            }
        }
        if !obstacles.is_empty() {
            return Err(NodeError::Refused(format!("{}. Mend or remove such nodes first", obstacles.join("; "))));
        }
        Ok(warnings)
    }

    async fn wait_for_status(
        &self,
        failure: &str,
        is_done: impl Fn(&raft::Status) -> bool,
    ) -> Result<raft::Status, NodeError> {
        let done = self.wait_for_membership(is_done);
        timeout(limits::SWITCHOVER_TIMEOUT, done).await.map_err(|_| NodeError::Refused(failure.to_owned()))
    }
}

/// True if a node and its replacement are both members.
fn has_pending_replacement(nodes: &[NodeRecord]) -> bool {
    let mut members = nodes.iter().filter(|node| node.belongs());
    members.any(|member| nodes.iter().any(|other| other.belongs() && other.replaces == member.node_id))
}

/// True if exactly these nodes vote, one of them leads, and this node is ready.
fn has_switched_to(status: &raft::Status, voter_ids: &BTreeSet<u64>) -> bool {
    let has_leader = status.leader.is_some_and(|leader| voter_ids.contains(&leader.0));
    has_leader && status.ready && status.voters.iter().map(|voter| voter.node_id).eq(voter_ids.iter().copied())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::messages::v1::{AdmitNode, MakeToken, RemoveNode};
    use node_records::admission::testing::admitted;
    use state_machine::testing::Tables;

    fn apply<C: Command>(tables: &mut Tables, command: C) -> Result<(), u32> {
        tables.apply(Timestamp::from_millis(1), command).map(drop).map_err(|refusal| refusal.kind)
    }

    fn admit(tables: &mut Tables, read_replica: bool, site: Option<&str>, replaces: u64) -> Result<(), u32> {
        let token_id = crypto::random_bytes::<16>().to_vec();
        let site = site.map(str::to_owned);
        apply(tables, MakeToken { token_id: token_id.clone(), expires_at: 9, replaces, read_replica, site })?;
        apply(tables, AdmitNode { name: hex::encode(&token_id), token_id, ..AdmitNode::default() })
    }

    fn roles(tables: &Tables) -> String {
        let role = |node: &NodeRecord| format!("{}{}", &node.role().unwrap_or("voter")[..1], node.site);
        records::nodes(tables).iter().map(role).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn sites_swap_their_roles_and_read_replicas_keep_theirs() {
        let tables = &mut Tables::default();
        admitted(tables, &["a"]);
        for (read_replica, site, replaces) in
            [(true, None, 0), (true, Some("b"), 0), (false, Some("b"), 0), (false, None, 4)]
        {
            admit(tables, read_replica, site, replaces).unwrap();
        }
        assert_eq!(roles(tables), "v r sb sb sb");
        assert_eq!(admit(tables, true, Some("c"), 0), Err(refusal::THIRD_SITE));
        assert_eq!(apply(tables, RemoveNode { node_id: 1 }), Err(refusal::LAST_NODE));
        assert_eq!(apply(tables, PromoteNode { node_id: 3 }), Err(refusal::OTHER_SITE));
        assert_eq!(apply(tables, SwitchSite { site: "c".to_owned() }), Err(refusal::NO_SUCH_SITE));
        apply(tables, SwitchSite { site: "b".to_owned() }).unwrap();
        admit(tables, false, None, 0).unwrap();
        assert_eq!(roles(tables), "s r vb vb vb vb");
        apply(tables, SwitchSite { site: String::new() }).unwrap();
        apply(tables, PromoteNode { node_id: 2 }).unwrap();
        for _ in 0..3 {
            admit(tables, true, Some("b"), 0).unwrap();
        }
        assert_eq!(roles(tables), "v v sb sb sb sb sb rb rb", "a site has at most five standby nodes");
    }
}
