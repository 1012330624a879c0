//! What accounts store and call: all of them for the operator, and one for its own users.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{AccountDetails, CallCounts, CountRecentCallsRequest, ListAccountDetailsResponse};
use crate::state::member::Member;
use access::quota::{self, Quota};
use futures::future::join_all;
use node_peers::dial::dial;
use raft::PeerName;
use state_machine::{AccountId, ProposeError, Replica as _, View, account, stored_bytes};
use std::collections::{BTreeMap, BTreeSet};
use tonic::Code;

/// The recent calls of all nodes that have responded.
pub(crate) struct ClusterCalls {
    /// As [`crate::state::recent_calls::RecentCalls::count`].
    pub(crate) counts: BTreeMap<String, CallCounts>,
    /// The names of the other nodes, each with the cause.
    pub(crate) silent_nodes: BTreeMap<String, String>,
}

impl Member {
    /// Every account that is known, stores something, or has called recently.
    pub(crate) async fn list_account_details(&self) -> Result<ListAccountDetailsResponse, NodeError> {
        let known = self.list_accounts().await?;
        let ClusterCalls { counts, silent_nodes } = self.cluster_calls(None).await;
        let view = self.node.read().await.map_err(ProposeError::from)?;

        // The accounts of a development cluster need no access key, so they may be unknown.
        let mut ids: BTreeSet<AccountId> =
            known.accounts.iter().chain(counts.keys()).filter_map(|id| id.parse().ok()).collect();
        ids.extend(stored_bytes::all(&*view).into_iter().flatten().map(|(id, _)| id));

        let describe = |id: &AccountId| details(&*view, id, counts.get(id.as_str()).copied().unwrap_or_default());
        Ok(ListAccountDetailsResponse {
            first: known.first,
            accounts: ids.iter().map(describe).collect(),
            recent_minutes: limits::RECENT_CALLS_MINUTES,
            silent_nodes,
        })
    }

    /// Asks all nodes, also those without a vote, for the calls of one account or of all.
    pub(crate) async fn cluster_calls(&self, account: Option<&AccountId>) -> ClusterCalls {
        let peers = self.others();
        let responses = join_all(peers.iter().map(|peer| self.calls_at(peer, account))).await;

        let mut counts = self.recent_calls.count(account, self.clock.now());
        let mut silent_nodes = BTreeMap::new();
        for (peer, response) in peers.into_iter().zip(responses) {
            match response {
                Ok(of_peer) => of_peer.into_iter().for_each(|(name, more)| *counts.entry(name).or_default() += more),
                Err(cause) => {
                    silent_nodes.insert(peer.name, cause.to_string());
                }
            }
        }
        ClusterCalls { counts, silent_nodes }
    }

    async fn calls_at(
        &self,
        peer: &raft::Member,
        account: Option<&AccountId>,
    ) -> Result<BTreeMap<String, CallCounts>, NodeError> {
        let failed = |cause: &str| NodeError::peer(&peer.peer_addr, cause);
        let ask = async {
            let name = PeerName { node: peer.id(), cluster: self.cluster() };
            let mut client = dial(&peer.peer_addr, &name.to_string(), self.client_tls()).await?;
            let request = CountRecentCallsRequest { account: account.map(ToString::to_string).unwrap_or_default() };
            match client.count_recent_calls(request).await {
                Ok(response) => Ok(response.into_inner().counts),
                Err(status) if status.code() == Code::Unimplemented => Err(failed("its version does not count calls")),
                Err(status) => Err(failed(status.message())),
            }
        };
        tokio::time::timeout(limits::PEER_STATUS_TIMEOUT, ask).await.map_err(|_| failed("timed out"))?
    }
}

fn details(view: &dyn View, id: &AccountId, recent: CallCounts) -> AccountDetails {
    let record = account::record(view, id.as_str());
    let resources = quota::standings(view, id).into_iter().filter(|usage| usage.quota != Quota::StorageBytes);
    AccountDetails {
        account: id.to_string(),
        state: account::state(view, id.as_str()).to_string(),
        name: record.name,
        organization: record.organization,
        stored_bytes: stored_bytes::of(view, id),
        counts: resources.filter_map(|usage| Some((usage.quota.name().to_owned(), usage.used?))).collect(),
        recent: Some(recent),
    }
}
