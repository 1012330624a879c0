//! Counts the rows that an earlier release has stored, and compares the counters with the rows for the operator.

use crate::NodeError;
use crate::base::messages::v1::{RecountedBytes, ReportStoredBytesResponse};
use crate::state::member::Member;
use state_machine::stored_bytes::{self, CountStoredBytes};
use state_machine::{ProposeError, Replica as _, View, feature_level};
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::time::Instant;

/// Runs on every node and acts on the leader, until all rows are counted.
pub(crate) async fn count_existing_rows(member: Arc<Member>) {
    while !stored_bytes::is_known(&member.node.local()) {
        let has_level = feature_level::is_reached(&member.node.local(), feature_level::STORED_BYTES);
        let mut pause = node_base::limits::IDLE_INTERVAL;
        if has_level && member.leads() {
            let began = Instant::now();
            match member.propose(CountStoredBytes {}).await {
                // Leave at least half of apply's time to callers.
                Ok(()) => pause = began.elapsed(),
                Err(cause) => tracing::warn!(%cause, "failed to count the bytes of accounts"),
            }
        }
        tokio::time::sleep(pause).await;
    }
}

impl Member {
    /// The counter of each account, and the sum of its rows on this node.
    pub(crate) async fn report_stored_bytes(&self) -> Result<ReportStoredBytesResponse, NodeError> {
        drop(self.node.read().await.map_err(ProposeError::from)?);
        let node = self.node.clone();
        let recounted = tokio::task::spawn_blocking(move || recount(&node.local())).await;
        recounted.map_err(|cause| NodeError::Refused(format!("failed to recount: {cause}")))
    }
}

fn recount(view: &dyn View) -> ReportStoredBytesResponse {
    // An account with a counter and no rows is listed, too.
    let counters = stored_bytes::all(view).unwrap_or_default();
    let mut sums: BTreeMap<_, _> = counters.into_iter().map(|(account, _)| (account, 0)).collect();
    sums.extend(stored_bytes::recount(view));

    let accounts = sums.into_iter().map(|(account, recounted)| RecountedBytes {
        account: account.to_string(),
        counted: stored_bytes::of(view, &account),
        recounted,
    });
    ReportStoredBytesResponse { accounts: accounts.collect() }
}
