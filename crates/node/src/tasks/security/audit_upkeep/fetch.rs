//! Copies all trails once, for `lockstep audit` at a node that lacks some. Its directory stays marked as partial.

use super::copy::{Copied, ask, connect, copy_to_end};
use super::search::Records;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::CopyAuditTrailRequest;
use crate::state::member::Member;
use audit_trail::TrailName;

/// Updates this node's copies from the nearest keeper that has all records.
///
/// # Errors
/// When no such keeper responds, or the copies cannot be written.
pub(crate) async fn all_trails(member: &Member) -> Result<(), NodeError> {
    let records = Records::of(member);
    let mut failures = Vec::new();
    for keeper in records.other_keepers() {
        match fetch_from(member, &keeper).await {
            Ok(()) => return Ok(()),
            Err(cause) => failures.push(cause.to_string()),
        }
    }

    // A new keeper may have caught up meanwhile.
    if records.check_complete().await.is_ok() {
        return Ok(());
    }
    Err(NodeError::Refused(format!("failed to copy audit trails from a keeper: {}", failures.join("; "))))
}

async fn fetch_from(member: &Member, keeper: &raft::Member) -> Result<(), NodeError> {
    let address = &keeper.peer_addr;
    let mut client = connect(member, keeper).await?;

    // A block can name a block that another trail got after its turn in the pass. Verification would miss that one.
    for _ in 0..limits::AUDIT_FETCH_PASSES_MAX {
        let listed = ask(&mut client, keeper, CopyAuditTrailRequest::default()).await?;
        if listed.partial {
            return Err(NodeError::peer(address, "it is still copying the audit trails"));
        }

        let mut has_new_blocks = false;
        for trail in listed.trails {
            let trail = trail.parse::<TrailName>().map_err(|cause| NodeError::peer(address, cause))?;
            if trail != *member.audit.archive.own() {
                has_new_blocks |= copy_to_end(member, &mut client, keeper, &trail).await? == Copied::Blocks;
            }
        }
        if !has_new_blocks {
            break;
        }
    }

    let records = Records::of(member);
    records.check_not_lagging().await.map_err(|cause| NodeError::peer(address, cause))
}
