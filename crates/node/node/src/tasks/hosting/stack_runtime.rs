//! What the stacks of CloudFormation get from their node: the gateway for their calls, and threads.

use crate::base::limits;
use crate::state::member::Member;
use cloudformation::{Protection, Runtime, StoredVersion, Work};
use fair_share::Pool;
use futures::future::BoxFuture;
use gateway::Gateway;
use operation::{Call, Fault};
use state_machine::{AccountId, Clock, Region, RequestId, Timestamp, Unavailable, View};
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::SetOnce;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// The gateway of the clients' port, once that is open. It owns the services, so they refer to it weakly.
pub(crate) type LateGateway = Arc<SetOnce<Weak<Gateway>>>;

/// The runtime of one Region.
pub(crate) struct StackRuntime {
    gateway: LateGateway,
    region: Region,
    clock: Arc<dyn Clock>,
    tasks: TaskTracker,
    stopping: CancellationToken,
    evaluation_threads: Pool<AccountId>,
    run_threads: Pool<AccountId>,
}

impl StackRuntime {
    pub(crate) fn new(member: &Member, region: Region, gateway: LateGateway) -> Self {
        let clock = member.clock.clone();
        let tasks = member.tasks.clone();
        let stopping = member.stopping().clone();
        let evaluation_threads = Pool::elastic(limits::STACK_THREADS_MAX);
        let run_threads = Pool::elastic(limits::STACK_THREADS_MAX);
        Self { gateway, region, clock, tasks, stopping, evaluation_threads, run_threads }
    }

    fn gateway(&self) -> Result<Arc<Gateway>, Fault> {
        Ok(self.gateway.get().and_then(Weak::upgrade).ok_or(Unavailable::NotReady)?)
    }

    /// The error for a Region that the gateway does not serve. For this runtime's own Region, that means it is starting.
    fn unserved(&self, region: &Region) -> Fault {
        match *region == self.region {
            true => Unavailable::NotReady.into(),
            false => Fault::validation(format!("This cluster does not serve the Region {region}.")),
        }
    }
}

#[async_trait::async_trait]
impl Runtime for StackRuntime {
    async fn call(&self, call: Call, service: &str, operation: &str, request: Vec<u8>) -> Result<Vec<u8>, Fault> {
        let gateway = self.gateway()?;
        let region = call.region.clone();
        let service = service.to_owned();
        let operation = operation.to_owned();
        // In its own task, the call completes and gets its audit record even if this future is dropped.
        let calling = self.tasks.spawn(async move { gateway.call(call, &service, &operation, request).await });
        calling.await.map_err(|_| Unavailable::Poison)?.unwrap_or_else(|| Err(self.unserved(&region)))
    }

    async fn has_taken_effect(&self, call: &Call, service: &str, id: RequestId) -> Result<bool, Fault> {
        self.gateway()?
            .has_taken_effect(&call.region, service, id)
            .await
            .unwrap_or_else(|| Err(self.unserved(&call.region)))
    }

    fn protection(
        &self,
        view: &dyn View,
        call: &Call,
        service: &str,
        name: &str,
        key_name: Option<&str>,
    ) -> Protection {
        let read = if service == "ssm" { ssm::protection } else { secretsmanager::protection };
        let stored = read(view, call, name, key_name);
        Protection {
            token: stored.token(key_name),
            current: StoredVersion { id: stored.version, written_at: stored.written_at, key: stored.key },
            previous_id: stored.previous_version,
            key_name: stored.key_name,
            next_key: stored.next_key,
            is_covered: stored.is_covered,
        }
    }

    fn spawn(&self, account: &AccountId, work: Work, task: BoxFuture<'static, ()>) {
        let threads = match work {
            Work::Evaluation => &self.evaluation_threads,
            Work::Run => &self.run_threads,
        };
        let thread = threads.acquire(account.clone());

        let stopping = self.stopping.clone();
        self.tasks.spawn(async move {
            let Some(_thread) = stopping.run_until_cancelled(thread).await else { return };
            // The process's hook has logged a panic.
            let _ = tokio::task::spawn_blocking(move || Handle::current().block_on(stopping.run_until_cancelled(task)))
                .await;
        });
    }

    async fn pause(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    fn now(&self) -> Timestamp {
        self.clock.now()
    }
}
