//! Reads the audit records of all nodes. A keeper first catches up with the voters. A node that still lacks records
//! asks another keeper, and fails if none has them all.

use crate::keepers::keepers;
use crate::key::{expected_blocks, named_blocks};
use crate::limits;
use crate::source::{Listing, Source};
use async_trait::async_trait;
use audit_trail::{Hole, Page, Place, Query, Search, Signed, TrailName, has_heard_enough};
use cloudtrail::Trails;
use fair_share::Pool;
use futures::StreamExt as _;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use node_base::NodeError;
use node_peers::dial::dial;
use node_records::records;
use node_records::v1::{SearchAuditTrailsRequest, SearchAuditTrailsResponse};
use node_state::MemberState;
use node_state::audit::Audit;
use raft::{ClusterId, Node, PeerName, SharedTls};
use state_machine::{NodeId, Replica as _};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use tokio::time::Instant;
use tonic::{Code, Status};

/// The records that CloudTrail and EventBridge read.
pub struct Records {
    audit: Arc<Audit>,
    node: Arc<Node>,
    id: NodeId,
    cluster: ClusterId,
    tls: Arc<SharedTls>,
    /// By account. The trails of any number of buckets can be due at once.
    signed_reads: Pool<String>,
}

#[async_trait]
impl Trails for Records {
    async fn search(&self, query: Query, from: Option<Place>, limit: usize) -> io::Result<Page> {
        let search = Search { query, from, limit };
        let local_failure = match self.search_locally(&search).await {
            Ok(page) => return Ok(page),
            Err(cause) => cause,
        };

        let request = self.request_for(&search).await?;
        let mut failures = vec![local_failure.to_string()];
        let mut keepers_hole = None;
        for keeper in self.other_keepers() {
            match self.search_at(&keeper, request.clone()).await {
                Ok(response) if response.checked_for_holes || !Hole::is_cause_of(&local_failure) => {
                    return Ok(serde_json::from_slice(&response.page)?);
                }
                Ok(_) => failures.push(format!("{}: its version does not notice missing blocks", keeper.name)),
                Err(cause) if Hole::is_cause_of(&cause) => keepers_hole = Some(cause),
                Err(cause) => failures.push(format!("{}: {cause}", keeper.name)),
            }
        }

        // This node may have caught up meanwhile, or can now fetch a block that the first attempt found damaged.
        let failure = || io::Error::other(format!("failed to search all audit trails: {}", failures.join("; ")));
        match self.search_locally(&search).await {
            Err(cause) if !Hole::is_cause_of(&cause) => Err(keepers_hole.unwrap_or_else(failure)),
            searched => searched,
        }
    }

    async fn signed(
        &self,
        account: String,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        bytes_max: usize,
    ) -> io::Result<Signed> {
        let _place = self.signed_reads.acquire(account.clone()).await;
        // Only the leader reads these. It is a keeper, but may be a new one. Blocks that it gets later come with a later call.
        self.check_not_partial()?;
        self.audit.run(move |archive| archive.signed(&account, after, since, bytes_max)).await
    }
}

impl Records {
    /// Reads the trails on this member's disk, and asks other keepers for what it lacks.
    pub fn of(member: &MemberState) -> Self {
        Self {
            audit: member.audit.clone(),
            node: member.node.clone(),
            id: member.identity.node,
            cluster: member.cluster(),
            tls: member.tls.clone(),
            signed_reads: Pool::new(limits::SIGNED_READS_MAX),
        }
    }

    /// Searches for a peer, and never asks a third node.
    ///
    /// # Errors
    /// When this node lacks records, or cannot read them.
    pub fn respond(&self, request: SearchAuditTrailsRequest) -> BoxFuture<'_, io::Result<SearchAuditTrailsResponse>> {
        Box::pin(async move {
            let search: Search = serde_json::from_slice(&request.search)?;
            let trail = request.trail.parse::<TrailName>().map_err(io::Error::other)?;

            self.check_not_partial()?;
            self.wait_for_copy(trail, (request.block, request.offset)).await?;
            let page = self.search_locally(&search).await?;
            Ok(SearchAuditTrailsResponse { page: serde_json::to_vec(&page)?, checked_for_holes: true })
        })
    }

    async fn search_locally(&self, search: &Search) -> io::Result<Page> {
        self.check_not_partial()?;
        let expected = expected_blocks(&*self.node.local(), &self.audit.archive);
        let caught_up = tokio::time::timeout(limits::AUDIT_CATCH_UP_TIMEOUT, self.catch_up()).await;
        caught_up.map_err(|_| io::Error::other("timed out copying audit records from the voters"))??;

        let Search { query, from, limit } = search.clone();
        let searched = self.audit.run(move |archive| {
            archive.expect_blocks(&expected)?;
            archive.search(&query, from, limit)
        });
        let mut page = searched.await?;
        page.losses.extend(self.absent_trails(search.query.times.0));
        Ok(page)
    }

    /// Fetches what the voters have now. Only they can tell this node what it missed while it was paused or cut off.
    async fn catch_up(&self) -> io::Result<()> {
        for (mut source, listing) in self.ask_voters().await? {
            for trail in &listing.trails {
                // Releases up to 0.2.0 hold every request for the end of their own trail.
                if listing.inventory.is_some() || *trail != listing.own {
                    source.fetch(&listing, trail).await.map_err(|cause| io::Error::other(cause.to_string()))?;
                }
            }
        }
        Ok(())
    }

    /// Returns the listings of enough other voters, and of all that are not much slower.
    async fn ask_voters(&self) -> io::Result<Vec<(Source, Listing)>> {
        let voters = self.node.status().voters;
        let others = voters.iter().filter(|voter| voter.id() != self.id);
        let mut pending: FuturesUnordered<_> = others.map(|voter| self.list_at(voter)).collect();
        let own_count = voters.len() - pending.len();

        let mut listings = Vec::new();
        while !has_heard_enough(own_count + listings.len(), voters.len()) {
            let listed = pending.next().await.ok_or_else(|| io::Error::other("no majority of the voters responds"))?;
            listings.extend(listed.ok());
        }

        let deadline = Instant::now() + limits::AUDIT_CATCH_UP_GRACE;
        while let Ok(Some(listed)) = tokio::time::timeout_at(deadline, pending.next()).await {
            listings.extend(listed.ok());
        }
        Ok(listings)
    }

    async fn list_at(&self, voter: &raft::Member) -> Result<(Source, Listing), NodeError> {
        let name = PeerName { node: voter.id(), cluster: self.cluster };
        let tls = self.tls.get().client.clone();
        let mut source = Source::connect(&self.audit, &voter.peer_addr, name, tls).await?;
        let listing = source.list().await?;
        Ok((source, listing))
    }

    /// Describes the trails that a restore or recovery has left behind since `from`, in seconds since 1970.
    fn absent_trails(&self, from: i64) -> Vec<String> {
        let view = self.node.local();
        let known = self.audit.archive.names();
        let named = named_blocks(&*view);
        let nodes = records::nodes(&*view);
        let writers = nodes.iter().filter(|node| known.iter().any(|trail| trail.node() == node.node_id));
        let known_since = writers.map(|node| node.admitted_at).min().unwrap_or(0);

        let mut losses = Vec::new();
        for node in nodes.iter().filter(|node| !node.belongs() && (node.removed_at / 1_000).cast_signed() >= from) {
            // A restore leaves all trails behind, also those of which the backup names no block.
            let precedes_restore = node.removed_at <= known_since;
            let lacks_named = named.keys().any(|trail| trail.node() == node.node_id && !known.contains(trail));
            if precedes_restore || lacks_named {
                losses.push(format!("the audit trail of the removed node {} is not in this cluster", node.node_id));
            }
        }
        losses
    }

    pub(crate) fn check_not_partial(&self) -> io::Result<()> {
        // A new cluster's only node serves calls before it has cleared the mark.
        if self.audit.archive.is_partial() && keepers(&*self.node.local()).len() != 1 {
            return Err(io::Error::other("the node lacks the audit trails of other nodes"));
        }
        Ok(())
    }

    /// Names the end of this node's trail, so that the keeper finds every call that this node has served.
    async fn request_for(&self, search: &Search) -> io::Result<SearchAuditTrailsRequest> {
        let (block, offset) = self.audit.archive.written();
        self.audit.sync().await?;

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

    async fn search_at(
        &self,
        keeper: &raft::Member,
        request: SearchAuditTrailsRequest,
    ) -> io::Result<SearchAuditTrailsResponse> {
        let name = PeerName { node: keeper.id(), cluster: self.cluster }.to_string();
        let tls = self.tls.get().client.clone();
        let client = dial(&keeper.peer_addr, &name, tls).await.map_err(|cause| io::Error::other(cause.to_string()))?;
        let mut client = client.max_decoding_message_size(limits::AUDIT_MESSAGE_BYTES_MAX);

        let response = client.search_audit_trails(request).await;
        Ok(response.map_err(|status| failure_of(&status))?.into_inner())
    }

    /// The keepers except this node, the nearest first.
    pub(crate) fn other_keepers(&self) -> Vec<raft::Member> {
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

/// Tells a peer why [`Records::respond`] has failed. The details have the hole, if that is the cause.
pub fn status_of(failure: &io::Error) -> Status {
    let hole = Hole::of(failure).map(|hole| serde_json::to_vec(hole).expect("strings and numbers serialize"));
    Status::with_details(Code::Unavailable, failure.to_string(), hole.unwrap_or_default().into())
}

fn failure_of(status: &Status) -> io::Error {
    match serde_json::from_slice::<Hole>(status.details()) {
        Ok(hole) => io::Error::other(hole),
        Err(_) => io::Error::other(status.message().to_owned()),
    }
}
