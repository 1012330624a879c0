//! Tells peers what this node has of the audit trails, and sends them the pieces that they ask for.

use crate::key::key_row;
use crate::limits;
use audit_trail::{Archive, Inventory, Piece, TrailName};
use futures::future::BoxFuture;
use node_records::records;
use node_records::v1::{AuditKeyRecord, CopyAuditTrailRequest, CopyAuditTrailResponse};
use node_state::MemberState;
use state_machine::{NodeId, Replica as _, get_message};
use std::collections::BTreeMap;
use std::io;
use std::time::Duration;
use tonic::Status;

/// Responds to CopyAuditTrail.
pub fn respond(
    member: &MemberState,
    request: CopyAuditTrailRequest,
) -> BoxFuture<'_, Result<CopyAuditTrailResponse, Status>> {
    Box::pin(async move {
        let failed = |cause: io::Error| Status::internal(cause.to_string());
        let archive = &member.audit.archive;
        // Before the trails: once the mark is cleared, they are all there.
        let partial = archive.is_partial();
        let mut response = CopyAuditTrailResponse { own: archive.own().to_string(), partial, ..Default::default() };

        if request.trail.is_empty() {
            let listed = if request.sync { synced_inventory(member).await } else { inventory(member).await };
            let listed = listed.map_err(failed)?;
            response.trails = listed.trails.keys().map(TrailName::to_string).collect();
            response.inventory = Some(serde_json::to_vec(&listed).expect("strings and numbers serialize"));

            let key: Option<AuditKeyRecord> = get_message(&*member.node.local(), key_row().as_bytes());
            response.public_keys = key.map(|key| AuditKeyRecord { sealed: Vec::new(), ..key });
            return Ok(response);
        }

        let trail: TrailName = request.trail.parse().map_err(Status::invalid_argument)?;
        let wait = if request.no_wait { Duration::ZERO } else { limits::AUDIT_COPY_WAIT };
        match member.audit.read(trail.clone(), request.block, request.offset, wait).await.map_err(failed)? {
            Some(Piece::Blocks(blocks)) => response.blocks = blocks,
            Some(Piece::Lines { lines, .. }) => response.lines = lines,
            None => {}
        }
        response.first_block = archive.first_block(&trail).unwrap_or(0);
        Ok(response)
    })
}

/// What this node has.
pub(crate) async fn inventory(member: &MemberState) -> io::Result<Inventory> {
    // Before the trails, so that they have everything that came from these nodes.
    let removed = records::nodes(&*member.node.local()).into_iter().filter(|node| !node.belongs());
    let dismissed = removed.map(|node| node.node_id).filter(|id| !member.audit.has_source(NodeId(*id))).collect();

    let trails = member.audit.run(|archive| {
        let mut trails = BTreeMap::new();
        for trail in archive.offered() {
            trails.insert(trail.clone(), archive.holding(&trail)?);
        }
        Ok(trails)
    });
    Ok(Inventory { node: member.identity.node.0, trails: trails.await?, dismissed })
}

/// As [`inventory`], but with this node's latest records, and all of it is on disk.
pub(crate) async fn synced_inventory(member: &MemberState) -> io::Result<Inventory> {
    member.audit.sync().await?;
    let listed = inventory(member).await?;
    member.audit.run(Archive::sync_copies).await?;
    Ok(listed)
}
