//! Delivery of the accounts' trails to their buckets, by the leader.

use crate::base::{limits, pace};
use crate::state::member::Member;
use crate::tasks::hosting::account_tasks::AccountTasks;
use cloudtrail::{CloudTrail, Undelivered};
use operation::AccountTask;
use state_machine::{AccountId, Region};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

/// Runs until the node stops.
pub(crate) async fn run(member: Arc<Member>, cloudtrail: Arc<CloudTrail>, region: Region) {
    let tasks = AccountTasks::default();
    let delivering = async {
        loop {
            pace::sleep(limits::JOB_INTERVAL).await;
            if !member.leads() || member.is_isolated() {
                continue;
            }

            // A panic must not end this task. The process's panic hook counts and logs it.
            let accounts = catch_unwind(AssertUnwindSafe(|| cloudtrail.accounts_to_deliver(member.clock.now())));
            for account in accounts.unwrap_or_default() {
                let run = Box::pin(deliver(member.clone(), cloudtrail.clone(), region.clone(), account.clone()));
                tasks.start(&member, AccountTask { account, run });
            }
        }
    };
    member.stopping().run_until_cancelled(delivering).await;
}

async fn deliver(member: Arc<Member>, cloudtrail: Arc<CloudTrail>, region: Region, account: AccountId) {
    for Undelivered { account, trail, cause } in cloudtrail.deliver(&region, &account, member.clock.now()).await {
        tracing::warn!(%account, trail, cause, "failed to deliver a trail");
    }
}
