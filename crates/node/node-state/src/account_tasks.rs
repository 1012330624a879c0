//! Runs the leader's work for single accounts, in turns, and only while they are active.

use crate::limits;
use crate::member_state::MemberState;
use fair_share::Pool;
use operation::AccountTask;
use state_machine::{AccountId, Replica, account};
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;

/// The running and waiting tasks of one job.
pub struct AccountTasks(Pool<AccountId>);

impl Default for AccountTasks {
    fn default() -> Self {
        Self(Pool::new(limits::ACCOUNT_TASKS_MAX))
    }
}

impl AccountTasks {
    /// Starts a task, unless its account has one. A panic ends only that task.
    pub fn start(&self, member: &Arc<MemberState>, task: AccountTask) {
        if self.0.demand(&task.account) > 0 {
            return;
        }

        let place = self.0.acquire(task.account.clone());
        let leader = member.clone();
        let running = async move {
            let _place = place.await;
            if leader.leads() {
                while_active(&*leader.node, &task.account, task.run).await;
            }
        };
        member.tasks.spawn(member.stopping().clone().run_until_cancelled_owned(running));
    }
}

/// Runs `work`. Returns `None` and drops it, as a stop of the node would, if the account is not active.
///
/// The state is read whenever the work is about to go on. So work that has waited for a place or a server makes no further call.
pub async fn while_active<T>(replica: &dyn Replica, account: &AccountId, work: impl Future<Output = T>) -> Option<T> {
    let mut work = pin!(work);
    let gated = poll_fn(|context| {
        if !account::is_active(&*replica.local(), account.as_str()) {
            return Poll::Ready(None);
        }
        work.as_mut().poll(context).map(Some)
    });
    gated.await
}
