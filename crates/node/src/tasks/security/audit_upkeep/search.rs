//! Reads the audit records of all nodes. A node that lacks some asks a keeper, and fails if none has them all.

use super::keepers::keepers;
use super::key::named_blocks;
use crate::base::limits;
use crate::base::messages::v1::{SearchAuditTrailsRequest, SearchAuditTrailsResponse};
use crate::state::audit::Audit;
use crate::state::member::Member;
use crate::state::peers::dial::dial;
use crate::state::peers::records;
use async_trait::async_trait;
use audit_trail::{Page, Place, Query, Search, Signed, TrailName};
use cloudtrail::Trails;
use raft::{ClusterId, Node, PeerName, SharedTls};
use state_machine::{NodeId, Replica as _};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use tokio::time::Instant;

/// The records that CloudTrail and EventBridge read.
pub(crate) struct Records {
    audit: Arc<Audit>,
    node: Arc<Node>,
    id: NodeId,
    cluster: ClusterId,
    tls: Arc<SharedTls>,
}

#[async_trait]
impl Trails for Records {
    async fn search(&self, query: Query, from: Option<Place>, limit: usize) -> io::Result<Page> {
        let search = Search { query, from, limit };
        let Err(local_failure) = self.check_complete().await else {
            return self.search_locally(search).await;
        };

        let request = self.request_for(&search).await?;
        let mut failures = vec![local_failure.to_string()];
        for keeper in self.other_keepers() {
            match self.search_at(&keeper, request.clone()).await {
                Ok(page) => return Ok(page),
                Err(cause) => failures.push(format!("{}: {cause}", keeper.name)),
            }
        }

        // This node may have caught up meanwhile.
        if self.check_complete().await.is_ok() {
            return self.search_locally(search).await;
        }
        Err(io::Error::other(format!("failed to search all audit trails: {}", failures.join("; "))))
    }

    async fn signed(
        &self,
        account: String,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        bytes_max: usize,
    ) -> io::Result<Signed> {
        // Only the leader reads these. It is a keeper, but may be a new one.
        self.check_not_partial()?;
        self.audit.run(move |archive| archive.signed(&account, after, since, bytes_max)).await
    }
}

impl Records {
    pub(crate) fn of(member: &Member) -> Self {
        Self {
            audit: member.audit.clone(),
            node: member.node.clone(),
            id: member.identity.node,
            cluster: member.cluster(),
            tls: member.tls.clone(),
        }
    }

    /// Searches for a peer, and never asks a third node.
    ///
    /// # Errors
    /// When this node lacks records, or cannot read them.
    pub(crate) async fn respond(&self, request: SearchAuditTrailsRequest) -> io::Result<SearchAuditTrailsResponse> {
        let search: Search = serde_json::from_slice(&request.search)?;
        let trail = request.trail.parse::<TrailName>().map_err(io::Error::other)?;

        self.check_complete().await?;
        self.wait_for_copy(trail, (request.block, request.offset)).await?;
        let page = self.search_locally(search).await?;
        Ok(SearchAuditTrailsResponse { page: serde_json::to_vec(&page)? })
    }

    async fn search_locally(&self, search: Search) -> io::Result<Page> {
        self.audit.run(move |archive| archive.search(&search.query, search.from, search.limit)).await
    }

    fn check_not_partial(&self) -> io::Result<()> {
        // A new cluster's only node serves calls before it has cleared the mark.
        if self.audit.archive.is_partial() && keepers(&*self.node.local()).len() != 1 {
            return Err(io::Error::other("the node lacks the audit trails of other nodes"));
        }
        Ok(())
    }

    pub(super) async fn check_complete(&self) -> io::Result<()> {
        self.check_not_partial()?;
        self.check_not_lagging().await
    }

    /// Fails at a keeper that was away, and has not copied the blocks of that time yet.
    pub(super) async fn check_not_lagging(&self) -> io::Result<()> {
        // Blocks that were lost with a removed node never come. Verification reports those.
        let peers = self.peers();
        let mut named = named_blocks(&*self.node.local());
        named.retain(|trail, _| peers.iter().any(|peer| peer.node_id == trail.node()));

        match self.audit.run(move |archive| Ok(archive.lagging_copy(&named))).await? {
            Some(trail) => Err(io::Error::other(format!("the node's copy of audit trail {trail} is behind"))),
            None => Ok(()),
        }
    }

    /// Names the end of this node's trail, so that the keeper finds every call that this node has served.
    async fn request_for(&self, search: &Search) -> io::Result<SearchAuditTrailsRequest> {
        let (block, offset) = self.audit.archive.written();
        if self.audit.run(|archive| archive.sync()).await? {
            self.audit.set_grown();
        }

        let trail = self.audit.archive.own().to_string();
        Ok(SearchAuditTrailsRequest { search: serde_json::to_vec(search)?, trail, block, offset })
    }

    async fn wait_for_copy(&self, trail: TrailName, position: (u64, u64)) -> io::Result<()> {
        let deadline = Instant::now() + limits::AUDIT_SEARCH_COPY_TIMEOUT;
        loop {
            let name = trail.clone();
            if self.audit.run(move |archive| archive.copied(&name)).await? >= position {
                return Ok(());
            }
            if Instant::now() >= deadline {
                return Err(io::Error::other(format!("timed out copying audit trail {trail}")));
            }
            tokio::time::sleep(limits::AUDIT_SEARCH_COPY_POLL).await;
        }
    }

    async fn search_at(&self, keeper: &raft::Member, request: SearchAuditTrailsRequest) -> io::Result<Page> {
        let name = PeerName { node: keeper.id(), cluster: self.cluster }.to_string();
        let tls = self.tls.get().client.clone();
        let client = dial(&keeper.peer_addr, &name, tls).await.map_err(|cause| io::Error::other(cause.to_string()))?;
        let mut client = client.max_decoding_message_size(limits::AUDIT_MESSAGE_BYTES_MAX);

        let response = client.search_audit_trails(request).await;
        let response = response.map_err(|status| io::Error::other(status.message().to_owned()))?.into_inner();
        Ok(serde_json::from_slice(&response.page)?)
    }

    /// The keepers except this node, the nearest first.
    pub(super) fn other_keepers(&self) -> Vec<raft::Member> {
        let view = self.node.local();
        let own = records::node(&*view, self.id).unwrap_or_default();
        let mut keepers = keepers(&*view);
        keepers.sort_by_key(|keeper| (keeper.site != own.site, keeper.zone != own.zone));

        let peers = self.peers();
        keepers.iter().filter_map(|keeper| peers.iter().find(|peer| peer.node_id == keeper.node_id)).cloned().collect()
    }

    fn peers(&self) -> Vec<raft::Member> {
        self.node.members().into_iter().filter(|member| member.id() != self.id).collect()
    }
}
