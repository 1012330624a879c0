//! Compares the tables after each start, after each received snapshot and once a day, and acts on the verdict.

use super::attempt::{Attempt, NoVerdict};
use super::verdict::{Difference, Verdict};
use crate::base::limits;
use crate::base::messages::v1::TableComparison;
use crate::state::member::Member;
use node_base::problems::Problem;
use std::sync::{Arc, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

const EQUAL: &str = "equal";
const DISPUTED: &str = "disputed";
const UNKNOWN: &str = "unknown";
const ALONE: &str = "alone";

/// Runs until the node stops. The first comparison has no delay, because a disk is easiest to edit while its node is stopped.
pub(crate) async fn run(member: Arc<Member>) {
    // Planted bugs test the checkers. A quarantine would hide a diverged node from them.
    if faults::Bug::ALL.iter().copied().any(faults::planted) {
        return;
    }

    let mut trigger = member.trigger();
    loop {
        let equal_at = compare_until_decided(&member).await;
        member.problems.set(Problem::TablesDisputed, None);
        member.problems.set(Problem::TablesUncompared, None);
        match equal_at {
            Some(index) => tokio::select! {
                () = sleep(node_disk::limits::SCRUB_INTERVAL) => {}
                () = snapshot_installed_after(&member, index) => {}
            },
            None => *last_result(&member) = None,
        }

        if !trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            return;
        }
    }
}

/// The result for `status`.
pub(crate) fn status(member: &Member) -> TableComparison {
    let is_alone = member.node.is_initialized() && member.others().is_empty();
    let result = if is_alone { ALONE } else { UNKNOWN };
    let last = last_result(member).clone().filter(|_| !is_alone);
    last.unwrap_or_else(|| TableComparison { result: result.to_owned(), index: None, compared_at: None })
}

/// Retries until a majority decides, or the node has no peers. Returns the index at which the tables are equal.
async fn compare_until_decided(member: &Arc<Member>) -> Option<u64> {
    let began = Instant::now();
    let mut attempts = 0;
    let mut pause = Duration::ZERO;
    while has_peers(member) {
        let lead = limits::COMPARISON_LEADS[attempts % limits::COMPARISON_LEADS.len()];
        let mut attempt = Attempt::plan(member, lead).await;
        let index = attempt.index;

        match timeout(limits::COMPARISON_TIMEOUT, attempt.run(member)).await.unwrap_or(Err(NoVerdict::TimedOut)) {
            Ok(Verdict::Equal) => {
                record(member, EQUAL, index);
                return Some(index);
            }
            Ok(Verdict::Outvoted(difference)) => {
                member.fatal.distrust(describe(&difference, index));
                return None;
            }
            Ok(Verdict::Disputed(difference)) => {
                let advice = "No majority decides which are right: start all voters, and see the runbook";
                member
                    .problems
                    .set(Problem::TablesDisputed, Some(format!("{}. {advice}", describe(&difference, index))));
                record(member, DISPUTED, index);
            }
            // Without a backoff, so that the comparison begins as soon as the node serves.
            Err(cause @ NoVerdict::NotReady) => {
                report_if_overdue(member, &cause, began);
                attempts = 0;
                continue;
            }
            Err(cause) => {
                tracing::debug!(%cause, index, "failed to compare the tables");
                count(UNKNOWN);
                report_if_overdue(member, &cause, began);
            }
        }

        attempts += 1;
        pause = (pause + limits::COMPARISON_RETRY_STEP).min(limits::COMPARISON_RETRY_MAX);
        sleep(pause.max(attempt.scan_time * limits::COMPARISON_PAUSE_FACTOR)).await;
    }
    None
}

/// Waits until a snapshot may have replaced the tables that were compared at `index`.
async fn snapshot_installed_after(member: &Member, index: u64) {
    loop {
        member.all_evicted.notified().await;
        // Raft reports errors of the disk.
        let snapshot = member.engine.current_snapshot().ok().flatten();
        let state = snapshot.and_then(|snapshot| raft::SavedState::read(&snapshot.meta));
        if state.is_some_and(|state| state.applied() > index) {
            return;
        }
    }
}

/// A removed or superseded node only remembers its peers.
fn has_peers(member: &Member) -> bool {
    !member.others().is_empty() && !member.is_removed() && member.superseded.get().is_none()
}

fn describe(Difference { peers, tables }: &Difference, index: u64) -> String {
    format!("the tables differ from those of {peers} at entry {index} ({tables})")
}

fn record(member: &Member, result: &'static str, index: u64) {
    tracing::debug!(result, index, "compared the tables");
    count(result);
    let compared_at = Some(member.clock.now().as_millis());
    *last_result(member) = Some(TableComparison { result: result.to_owned(), index: Some(index), compared_at });
}

fn report_if_overdue(member: &Member, cause: &NoVerdict, due_since: Instant) {
    if due_since.elapsed() >= limits::COMPARISON_TIMEOUT {
        last_result(member).take_if(|last| last.result == EQUAL);
        member.problems.set(Problem::TablesUncompared, Some(format!("cannot compare the tables with peers: {cause}")));
    }
}

fn count(result: &'static str) {
    metrics::counter!("lockstep_table_comparisons_total", "result" => result).increment(1);
}

fn last_result(member: &Member) -> MutexGuard<'_, Option<TableComparison>> {
    member.table_comparison.lock().unwrap_or_else(PoisonError::into_inner)
}
