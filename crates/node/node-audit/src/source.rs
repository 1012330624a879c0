//! A peer from which this node copies. An exchange asks what the peer has of each trail, and fetches what is missing here.

use crate::limits;
use audit_trail::{Archive, Holding, Inventory, Ledger, Piece, TrailName};
use node_base::NodeError;
use node_peers::dial::{Peer, dial};
use node_records::v1::{AuditKeyRecord, CopyAuditTrailRequest, CopyAuditTrailResponse};
use node_state::MemberState;
use node_state::audit::{Audit, SourceGuard};
use raft::PeerName;
use rustls::ClientConfig;
use std::fmt::Display;
use std::io;
use std::sync::Arc;

/// A connection to a peer.
pub(crate) struct Source {
    audit: Arc<Audit>,
    client: Peer,
    address: String,
    guard: SourceGuard,
}

/// What a peer has.
pub(crate) struct Listing {
    /// The trail that it writes.
    pub own: TrailName,
    pub trails: Vec<TrailName>,
    pub is_partial: bool,
    /// `None` up to release 0.3.0.
    pub inventory: Option<Inventory>,
    pub public_keys: Option<AuditKeyRecord>,
}

/// What a peer has sent, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Copied {
    Nothing,
    Lines,
    Blocks,
}

impl Source {
    pub(crate) async fn of(member: &MemberState, peer: &raft::Member) -> Result<Self, NodeError> {
        let name = PeerName { node: peer.id(), cluster: member.cluster() };
        Self::connect(&member.audit, &peer.peer_addr, name, member.client_tls()).await
    }

    pub(crate) async fn connect(
        audit: &Arc<Audit>,
        address: &str,
        name: PeerName,
        tls: Arc<ClientConfig>,
    ) -> Result<Self, NodeError> {
        let guard = audit.add_source(name.node);
        let client = dial(address, &name.to_string(), tls).await?;
        let client = client.max_decoding_message_size(limits::AUDIT_MESSAGE_BYTES_MAX);
        Ok(Self { audit: audit.clone(), client, address: address.to_owned(), guard })
    }

    /// Fetches all that the peer has now.
    pub(crate) async fn exchange(&mut self) -> Result<(Listing, Copied), NodeError> {
        let listing = self.list().await?;
        let mut most = Copied::Nothing;
        for trail in &listing.trails {
            most = most.max(self.fetch(&listing, trail).await?);
        }
        Ok((listing, most))
    }

    pub(crate) async fn list(&mut self) -> Result<Listing, NodeError> {
        self.request_listing(false).await
    }

    /// As [`Self::list`], but with the peer's latest records, and all that it lists is on its disk.
    pub(crate) async fn list_synced(&mut self) -> Result<Listing, NodeError> {
        self.request_listing(true).await
    }

    async fn request_listing(&mut self, sync: bool) -> Result<Listing, NodeError> {
        let response = self.ask(CopyAuditTrailRequest { sync, ..CopyAuditTrailRequest::default() }).await?;
        let parse_name = |text: &String| text.parse::<TrailName>().map_err(|cause| self.failed(cause));
        let inventory = response.inventory.map(|json| serde_json::from_slice(&json)).transpose();
        Ok(Listing {
            own: parse_name(&response.own)?,
            trails: response.trails.iter().map(parse_name).collect::<Result<_, _>>()?,
            is_partial: response.partial,
            inventory: inventory.map_err(|cause| self.failed(cause))?,
            public_keys: response.public_keys,
        })
    }

    /// Fetches what the peer has listed of one trail.
    pub(crate) async fn fetch(&mut self, listing: &Listing, trail: &TrailName) -> Result<Copied, NodeError> {
        let Some(inventory) = &listing.inventory else { return self.fetch_blindly(listing, trail).await };
        let Some(theirs) = inventory.trails.get(trail).cloned() else { return Ok(Copied::Nothing) };
        let fetched = self.fetch_each(trail, |own, from, _| own.next_wanted(&theirs, from)).await;

        // Afterwards, so that a block on its way is no hole. Also after a failure, so that one that never came is.
        self.learn(listing, trail, theirs).await?;
        fetched
    }

    /// Asks a peer without an inventory for everything that this node lacks.
    async fn fetch_blindly(&mut self, listing: &Listing, trail: &TrailName) -> Result<Copied, NodeError> {
        // A busy writer always has more, so reaching its journal has to be enough.
        let is_done = |last: Copied| last == Copied::Lines && *trail == listing.own;
        let copied = self.fetch_each(trail, |own, from, last| own.next_lacked(from).filter(|_| !is_done(last))).await?;
        if copied < Copied::Blocks {
            return Ok(copied);
        }

        // Such a peer takes all blocks before its first one for expired. Up to 0.2.0, it does not name that one.
        let stated = self.ask(request(trail, (1, 0))).await?.first_block;
        let first = if stated > 0 { stated } else { self.audit.archive.first_block(trail).unwrap_or(1) };
        let ledger = Ledger { deleted: first - 1, ..Ledger::default() };
        self.learn(listing, trail, Holding { ledger, ..Holding::default() }).await?;
        Ok(copied)
    }

    /// Fetches the pieces that `next` chooses, from what this node has, the lowest block to consider, and the last response.
    async fn fetch_each(
        &mut self,
        trail: &TrailName,
        next: impl Fn(&Holding, u64, Copied) -> Option<(u64, u64)>,
    ) -> Result<Copied, NodeError> {
        let mut from = 0;
        let mut asked = None;
        let mut last = Copied::Nothing;
        let mut most = Copied::Nothing;
        loop {
            let own = self.on_disk(trail, Archive::holding).await?;
            let Some(position) = next(&own, from, last) else { return Ok(most) };
            if asked.replace(position) == Some(position) {
                // This peer cannot supply the piece, but may have later ones.
                from = position.0 + 1;
                continue;
            }

            last = match self.copy(trail, request(trail, position)).await {
                Err(NodeError::File { cause, .. }) if cause.kind() == io::ErrorKind::InvalidData => Copied::Blocks,
                copied => copied?,
            };
            most = most.max(last);
        }
    }

    async fn learn(&self, listing: &Listing, trail: &TrailName, theirs: Holding) -> Result<(), NodeError> {
        let is_from_keeper = !listing.is_partial;
        let learned = self.on_disk(trail, move |archive, trail| {
            archive.learn(trail, &theirs)?;
            if is_from_keeper && archive.is_partial() {
                archive.remove_stale_copy(trail, theirs.ledger.excused(&theirs.blocks) + 1)?;
            }
            Ok(())
        });
        learned.await
    }

    /// Copies the next piece of the trail that the peer writes. The peer holds the request for a while if it has none.
    pub(crate) async fn follow(&mut self, trail: &TrailName) -> Result<(), NodeError> {
        let end = self.on_disk(trail, Archive::copied).await?;
        self.copy(trail, CopyAuditTrailRequest { no_wait: false, ..request(trail, end) }).await.map(drop)
    }

    async fn copy(&mut self, trail: &TrailName, request: CopyAuditTrailRequest) -> Result<Copied, NodeError> {
        let CopyAuditTrailRequest { block: number, offset, .. } = request;
        let CopyAuditTrailResponse { blocks, lines, .. } = self.ask(request).await?;
        if blocks.is_empty() && lines.is_empty() {
            return Ok(Copied::Nothing);
        }

        let copied = if blocks.is_empty() { Copied::Lines } else { Copied::Blocks };
        let piece = if blocks.is_empty() { Piece::Lines { number, offset, lines } } else { Piece::Blocks(blocks) };
        self.on_disk(trail, move |archive, trail| archive.copy(trail, &piece)).await?;
        Ok(copied)
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        trail: &TrailName,
        work: impl FnOnce(&Archive, &TrailName) -> io::Result<T> + Send + 'static,
    ) -> Result<T, NodeError> {
        let trail = trail.clone();
        let guard = self.guard.clone();
        let done = self.audit.run(move |archive| {
            // The work goes on if its caller is cancelled.
            let _guard = guard;
            work(archive, &trail)
        });
        done.await.map_err(NodeError::file("cannot copy an audit trail to", self.audit.archive.directory()))
    }

    async fn ask(&mut self, request: CopyAuditTrailRequest) -> Result<CopyAuditTrailResponse, NodeError> {
        let response = self.client.copy_audit_trail(request).await;
        Ok(response.map_err(|status| self.failed(status.message()))?.into_inner())
    }

    pub(crate) fn failed(&self, cause: impl Display) -> NodeError {
        NodeError::peer(&self.address, cause)
    }
}

fn request(trail: &TrailName, (block, offset): (u64, u64)) -> CopyAuditTrailRequest {
    CopyAuditTrailRequest { trail: trail.to_string(), block, offset, no_wait: true, sync: false }
}
