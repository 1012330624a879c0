//! DescribeCluster, DescribeAccount, ListQuotas and ListIdentityRegions: facts about the cluster for clients.

mod describe_account;

use crate::base::messages::v1::{Member as MemberRecord, StatusResponse};
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::identities::other_regions;
use operation::{Call, Conditions, Fault, FaultKind, Handlers, Operations, Resource, ResourceType};
use proto::cluster::v1::{
    ClusterNode, DescribeClusterRequest, DescribeClusterResponse, IdentityRegion, ListIdentityRegionsRequest,
    ListIdentityRegionsResponse, ListQuotasRequest, ListQuotasResponse, QuotaUse, RegionLag,
};
use state_machine::{Replica as _, View, cluster};
use std::sync::{Arc, Weak};

/// The operations on a Region's cluster. They refer weakly to its member, which outlives the gateway.
struct ClusterApi {
    member: Weak<Member>,
    /// The member with the identities, which authorizes.
    home: Weak<Member>,
}

/// The operations for the gateway.
pub(crate) fn handlers(member: &Arc<Member>, home: &Arc<Member>) -> Handlers {
    let api = Arc::new(ClusterApi { member: Arc::downgrade(member), home: Arc::downgrade(home) });
    operation::handlers(api, |list| {
        list.add::<DescribeClusterRequest, _, _, _>(describe);
        list.add::<ListQuotasRequest, _, _, _>(quotas);
        list.add::<ListIdentityRegionsRequest, _, _, _>(identity_regions);
        list.add(describe_account::run);
    })
}

fn stopping() -> Fault {
    Fault::from(state_machine::Unavailable::NotReady)
}

impl ClusterApi {
    /// Rejects a caller without the permission. Decides by this node's own view first, so that the status can also be read
    /// without a leader. Only a denial waits for a read barrier.
    async fn check(&self, call: &Call, action: &'static str) -> Result<(), Fault> {
        let home = self.home.upgrade().ok_or_else(stopping)?;
        let host = home.iam.host();
        let arn = call.own_resource(ResourceType::Cluster, "");
        let check = |view: &dyn View| host.check(view, call, action, Resource::untagged(&arn), Conditions::NONE);
        if check(&*host.replica.local()).is_ok() {
            return Ok(());
        }
        Ok(check(&*host.read().await?)?)
    }
}

async fn describe(
    api: Arc<ClusterApi>,
    call: Call,
    _: DescribeClusterRequest,
) -> Result<DescribeClusterResponse, Fault> {
    api.check(&call, "lockstep:DescribeCluster").await?;
    let member = api.member.upgrade().ok_or_else(stopping)?;
    let owner = cluster::record(&member.node.local()).map(|cluster| cluster.default_account).unwrap_or_default();
    if call.caller.account.as_str() != owner {
        let text = format!("Only account {owner}, for which the cluster was created, can see its nodes.");
        return Err(Fault::new(FaultKind::Denied, "AccessDeniedException", text));
    }

    let own = member.status.get().and_then(|status| status()).ok_or_else(stopping)?;
    let (voters, peers) = futures::join!(member.voters(), status::of_peers(&member));
    let members = own.membership.as_ref().map(|membership| membership.members.clone()).unwrap_or_default();
    let own_id = member.identity.node.0;
    let mut nodes: Vec<ClusterNode> = members
        .into_iter()
        .map(|record| match peers.iter().find(|peer| peer.node_id == record.node_id) {
            _ if record.node_id == own_id => reachable_node(&record, &own),
            Some(peer) => match &peer.status {
                Some(status) => reachable_node(&record, status),
                None => unreachable_node(record, peer.failure.clone()),
            },
            None => unreachable_node(record, "It is not known any longer.".to_owned()),
        })
        .collect();

    for replica in voters.iter().flat_map(|voters| &voters.replicas) {
        let id = replica.member.as_ref().map(|member| to_i64(member.node_id));
        // Use the lag that the leader sees: a replica does not know of the entries that it lacks.
        nodes.iter_mut().filter(|node| node.node_id == id).for_each(|node| node.lag = Some(to_i64(replica.lag)));
    }
    nodes.sort_by(|a, b| (&a.zone, a.node_id).cmp(&(&b.zone, b.node_id)));

    let other_regions = own.other_regions.into_iter().map(|other| RegionLag {
        region: Some(other.region),
        changes: Some(to_i64(other.changes)),
        behind_millis: Some(to_i64(other.behind_ms)),
        failure: Some(other.failure).filter(|failure| !failure.is_empty()),
    });
    Ok(DescribeClusterResponse {
        region: Some(own.region),
        failures_survivable: voters.map(|voters| to_i64(voters.failures_survivable)),
        nodes,
        other_regions: other_regions.collect(),
    })
}

fn reachable_node(record: &MemberRecord, status: &StatusResponse) -> ClusterNode {
    let raft = status.membership.clone().unwrap_or_default();
    ClusterNode {
        node_id: Some(to_i64(record.node_id)),
        name: Some(record.name.clone()),
        zone: Some(record.zone.clone()),
        health: Some(if status.ready { "READY" } else { "NOT_READY" }.to_owned()),
        reason: Some(status.reason.clone()).filter(|reason| !reason.is_empty()),
        role: Some(raft.role),
        term: Some(to_i64(raft.term)),
        applied: Some(to_i64(raft.applied)),
        lag: Some(to_i64(raft.lag)),
        disk_full: Some(status.disk_full),
        endpoint: Some(status.endpoint.clone()),
        version: Some(status.version.clone()),
        disk_bytes: non_zero(status.disk_bytes),
        disk_free_bytes: non_zero(status.disk_bytes).and(Some(to_i64(status.disk_free_bytes))),
        certificate_ends_at: non_zero(status.certificate_ends_at),
    }
}

fn unreachable_node(record: MemberRecord, reason: String) -> ClusterNode {
    ClusterNode {
        node_id: Some(to_i64(record.node_id)),
        name: Some(record.name),
        zone: Some(record.zone),
        health: Some("NO_ANSWER".to_owned()),
        role: Some(record.role).filter(|role| !role.is_empty()),
        reason: Some(reason),
        ..ClusterNode::default()
    }
}

async fn quotas(api: Arc<ClusterApi>, call: Call, _: ListQuotasRequest) -> Result<ListQuotasResponse, Fault> {
    api.check(&call, "lockstep:ListQuotas").await?;
    // The check may have seen a stale view. Unlike the status, quotas need a leader anyway.
    api.home.upgrade().ok_or_else(stopping)?.iam.check_credential(&call).await?;
    let member = api.member.upgrade().ok_or_else(stopping)?;
    let listed = member.list_quotas(&call.caller.account).await.map_err(|cause| {
        tracing::warn!(%cause, "failed to read quotas");
        stopping()
    })?;
    let quotas = listed.quotas.into_iter().map(|quota| QuotaUse {
        name: Some(quota.name),
        used: quota.used.map(to_i64),
        limit: Some(to_i64(quota.limit)),
    });
    Ok(ListQuotasResponse { quotas: quotas.collect() })
}

/// Needs no permission, so that whoever may revoke anything learns where it has arrived. It names no node.
async fn identity_regions(
    api: Arc<ClusterApi>,
    call: Call,
    _: ListIdentityRegionsRequest,
) -> Result<ListIdentityRegionsResponse, Fault> {
    let home = api.home.upgrade().ok_or_else(stopping)?;
    home.iam.check_credential(&call).await?;

    let mut response = ListIdentityRegionsResponse::default();
    for other in other_regions::confirm(&home, &call.caller.account).await? {
        let mut region = IdentityRegion::default().with_region(other.region);
        region.doubt = Some(other.doubt).filter(|doubt| !doubt.is_empty());
        response.regions.push(region);
    }
    Ok(response)
}

/// A number of a status that is 0 if it is unknown.
fn non_zero(value: u64) -> Option<i64> {
    Some(to_i64(value)).filter(|value| *value != 0)
}

fn to_i64(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}
