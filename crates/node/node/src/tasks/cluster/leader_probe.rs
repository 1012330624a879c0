//! Calls the leader once a second, so that a node is ready only while it could serve a client.
//!
//! `docs/decisions/0202-a-node-observes-its-health.md` has the reasons.

use crate::base::limits;
use crate::state::member::Member;
use node_base::pace;
use raft::ProbeError;
use std::sync::{Arc, PoisonError};
use tokio::time::Instant;

/// Keeps `MemberState::probe_failure` current. Never returns.
pub(crate) async fn run(member: Arc<Member>) {
    let mut failing_since: Option<Instant> = None;
    loop {
        match member.node.probe_leader(limits::PROBE_TIMEOUT).await {
            Ok(()) => {
                failing_since = None;
                record(&member, None);
                pace::sleep(limits::PROBE_INTERVAL).await;
            }
            Err(failure) => {
                // Calls wait through an election, so a brief failure does not count. A node that hears no leader is not ready
                // anyway, and must stay so until a probe succeeds.
                let has_lasted = failing_since.get_or_insert_with(Instant::now).elapsed() >= limits::PROBE_GRACE;
                if has_lasted || !member.node.status().hears_quorum {
                    record(&member, Some(failure));
                }
                pace::sleep(limits::PROBE_RETRY).await;
            }
        }
    }
}

/// Logs when the leader becomes unreachable.
fn record(member: &Member, failure: Option<ProbeError>) {
    let mut recorded = member.probe_failure.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(cause @ ProbeError::Unreachable { .. }) = &failure
        && !matches!(*recorded, Some(ProbeError::Unreachable { .. }))
    {
        tracing::warn!(%cause, "the node is not ready");
    }
    *recorded = failure;
}
