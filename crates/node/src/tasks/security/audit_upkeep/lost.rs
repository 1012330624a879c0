//! Closes the audit trails of removed nodes, which can no longer sign their last records themselves.

use super::copy::{connect, copy_to_end};
use super::key::{named_blocks, sign};
use crate::NodeError;
use crate::state::member::Member;
use crate::state::peers::records::is_removed;
use audit_trail::TrailName;
use state_machine::{NodeId, Region, Replica as _};
use std::sync::Arc;

/// Signs the last records of each removed node, once every other member has sent its copy of them.
pub(super) async fn end_trails(member: &Arc<Member>, region: &Region) -> Result<(), NodeError> {
    let archive = &member.audit.archive;
    if member.is_removed() {
        return Ok(());
    }

    for trail in archive.names() {
        let is_lost = trail != *archive.own() && is_removed(&*member.node.local(), NodeId(trail.node()));
        if is_lost && !archive.has_ended(&trail) {
            end(member, region.clone(), trail).await?;
        }
    }
    Ok(())
}

async fn end(member: &Arc<Member>, region: Region, trail: TrailName) -> Result<(), NodeError> {
    // A peer may have more of the trail than this node.
    for peer in member.others() {
        let mut client = connect(member, &peer).await?;
        copy_to_end(member, &mut client, &peer, &trail).await?;
    }

    let key = member.audit_key(&region).await?;
    // The last block of each trail, as recorded in the tables.
    let others = named_blocks(&*member.node.local());
    let vault = member.vault.clone();
    let ended = member.audit.run(move |archive| {
        let sign = |header: &[u8]| sign(&vault, &region, &key, header);
        archive.end(&trail, &others, &sign)
    });
    ended.await.map_err(NodeError::file("cannot write an audit trail to", member.audit.archive.directory()))
}
