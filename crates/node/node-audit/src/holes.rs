//! Looks for holes in the audit trails, reports those that no peer fills, and lets an operator accept their loss.

use crate::key::expected_blocks;
use crate::limits;
use crate::source::Source;
use audit_trail::Hole;
use futures::future::BoxFuture;
use node_base::problems::Problem;
use node_base::{NodeError, pace};
use node_state::MemberState;
use state_machine::Replica as _;
use std::sync::Arc;

/// Keeps [`Problem::AuditRecordsMissing`] current. Never returns.
pub fn watch(member: Arc<MemberState>) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let mut previous = Vec::new();
        loop {
            pace::sleep(limits::AUDIT_HOLE_INTERVAL).await;
            match open_holes(&member).await {
                Ok(holes) => {
                    // A hole that peers are filling does not begin at the same block twice.
                    let start = |hole: &Hole| (hole.trail.clone(), hole.blocks.0);
                    let lasting = holes.iter().find(|hole| previous.contains(&start(hole)));
                    member.problems.set(Problem::AuditRecordsMissing, lasting.map(advice));
                    previous = holes.iter().map(start).collect();
                }
                Err(cause) => tracing::warn!(%cause, "failed to check the audit trails for missing blocks"),
            }
        }
    })
}

fn advice(hole: &Hole) -> String {
    format!(
        "{hole}. Searches and deliveries of that time fail. Start the nodes that are down; if none has the records, run \
         `lockstep operator accept-audit-loss`"
    )
}

/// Reads all blocks, soon after a start and once a day, so that damage is repaired while other copies exist.
pub fn scrub(member: Arc<MemberState>) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let mut pause = node_disk::limits::SCRUB_DELAY;
        while member.stop.run_until_cancelled(tokio::time::sleep(pause)).await.is_some() {
            pause = node_disk::limits::SCRUB_INTERVAL;
            let stop = member.stop.clone();
            if let Err(cause) = member.audit.run(move |archive| archive.scrub(&|| stop.is_cancelled())).await {
                tracing::error!(%cause, "failed to scrub the audit trails");
            }
        }
    })
}

/// Describes the holes that no member can fill. Accepts their loss if `confirmed` is that very list.
///
/// # Errors
/// When this node is no keeper, a member does not respond, or `confirmed` is neither that list nor empty.
pub fn accept_loss<'a>(
    member: &'a MemberState,
    confirmed: &'a [String],
) -> BoxFuture<'a, Result<Vec<String>, NodeError>> {
    Box::pin(async move {
        if member.audit.archive.is_partial() {
            return Err(NodeError::Refused("this node does not have all audit trails: run this at a voter".to_owned()));
        }
        for peer in member.others() {
            let exchanged = async { Source::of(member, &peer).await?.exchange().await };
            exchanged.await.map_err(|cause| {
                let name = &peer.name;
                NodeError::Refused(format!(
                    "failed to ask {name}, which may have the records: {cause}. Start or remove it"
                ))
            })?;
        }

        let holes = open_holes(member).await?;
        let described: Vec<String> = holes.iter().map(Hole::to_string).collect();
        if confirmed.is_empty() {
            return Ok(described);
        }
        if confirmed != described {
            return Err(NodeError::Refused("other blocks are missing by now: run the command again".to_owned()));
        }

        let now = member.clock.now().as_secs().cast_signed();
        let accepted =
            member.audit.run(move |archive| holes.iter().try_for_each(|hole| archive.accept_loss(hole, now)));
        accepted.await.map_err(member.audit.failed())?;
        member.problems.set(Problem::AuditRecordsMissing, None);
        Ok(described)
    })
}

/// The holes whose loss is not accepted. A node with a partial directory reports none: it passes searches on.
async fn open_holes(member: &MemberState) -> Result<Vec<Hole>, NodeError> {
    let audit = &member.audit;
    if audit.archive.is_partial() || member.is_removed() {
        return Ok(Vec::new());
    }

    let expected = expected_blocks(&*member.node.local(), &audit.archive);
    let holes = audit.run(move |archive| {
        archive.drop_deleted_files();
        archive.expect_blocks(&expected)?;
        archive.settle()?;
        Ok(archive.holes().into_iter().filter(|hole| !hole.is_accepted).collect())
    });
    holes.await.map_err(audit.failed())
}
