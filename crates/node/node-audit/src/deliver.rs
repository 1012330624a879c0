//! Delivery of the accounts' trails to their buckets, by the leader.
//!
//! `docs/decisions/0093-trails-are-delivered-by-the-leader.md` has the reasons.

use cloudtrail::{CloudTrail, DueTrails, Undelivered};
use futures::future::BoxFuture;
use node_base::pace;
use node_state::MemberState;
use node_state::account_tasks::AccountTasks;
use operation::AccountTask;
use state_machine::Region;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// Runs until the node stops.
pub fn run(member: Arc<MemberState>, cloudtrail: Arc<CloudTrail>, region: Region) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        // Each bucket has its own places, so that one that hangs delays only the trails that write to it.
        let mut tasks_by_bucket: BTreeMap<String, AccountTasks> = BTreeMap::new();
        let delivering = async {
            loop {
                pace::sleep(node_base::limits::JOB_INTERVAL).await;
                if !member.leads() || member.is_isolated() {
                    continue;
                }

                // A panic must not end this task. The process's panic hook counts and logs it.
                let due = catch_unwind(AssertUnwindSafe(|| cloudtrail.due_trails(member.clock.now())));
                for trails in due.unwrap_or_default() {
                    let tasks = tasks_by_bucket.entry(trails.bucket.clone()).or_default();
                    let account = trails.account.clone();
                    let run = Box::pin(deliver(member.clone(), cloudtrail.clone(), region.clone(), trails));
                    tasks.start(&member, AccountTask { account, run });
                }
            }
        };
        member.stopping().run_until_cancelled(delivering).await;
    })
}

async fn deliver(member: Arc<MemberState>, cloudtrail: Arc<CloudTrail>, region: Region, trails: DueTrails) {
    for Undelivered { account, trail, cause } in cloudtrail.deliver(&region, &trails, member.clock.now()).await {
        tracing::warn!(%account, trail, cause, "failed to deliver a trail");
    }
}
