//! Runs each job on a thread of its own, with an API that calls as the job's caller.

use super::{change, export, history, import, rollback};
use crate::caller_api::{CallerApi, OuterOperation};
use crate::limits::{IMPORT_THREADS_MAX, IMPORT_TIME_MAX};
use crate::runtime::{Runtime, on_thread};
use fair_share::Pool;
use operation::{Call, Fault, Handlers, Operations as _};
use proto::Operation;
use proto::import_values::v1::{
    ChangeValuesRequest, ExportValuesRequest, ImportValuesRequest, ListValueChangesRequest, RollBackValuesRequest,
};
use state_machine::{AccountId, Unavailable};
use std::sync::Arc;

/// The gateway has checked a bearer token for these.
const CALLED_SERVICES: &[&str] = &["lockstep", "secretsmanager", "ssm"];

/// The jobs of one Region.
struct Runner {
    runtime: Arc<dyn Runtime>,
    /// An account runs one job at a time, so that it cannot take all threads.
    threads: Pool<AccountId>,
}

/// What a job has besides its request.
pub(super) struct Context {
    pub api: CallerApi,
    /// True if an earlier attempt of this call may have taken effect.
    pub is_retry: bool,
}

/// The operations for the gateway.
pub(crate) fn handlers(runtime: Arc<dyn Runtime>) -> Handlers {
    let runner = Arc::new(Runner { runtime, threads: Pool::one_each(IMPORT_THREADS_MAX) });
    operation::handlers(runner, |list| {
        list.add::<ChangeValuesRequest, _, _, _>(|runner, call, request| run(runner, call, request, change::run));
        list.add::<ExportValuesRequest, _, _, _>(|runner, call, request| run(runner, call, request, export::run));
        list.add::<ImportValuesRequest, _, _, _>(|runner, call, request| run(runner, call, request, import::run));
        list.add::<ListValueChangesRequest, _, _, _>(|runner, call, request| run(runner, call, request, history::run));
        list.add::<RollBackValuesRequest, _, _, _>(|runner, call, request| run(runner, call, request, rollback::run));
    })
}

async fn run<Request, Response, Job>(
    runner: Arc<Runner>,
    call: Call,
    request: Request,
    job: fn(Context, Request) -> Job,
) -> Result<Response, Fault>
where
    Request: Operation + Send + 'static,
    Response: Send + 'static,
    Job: Future<Output = Result<Response, Fault>> + 'static,
{
    let deadline = runner.runtime.elapsed() + IMPORT_TIME_MAX;
    let thread = runner.threads.acquire(call.caller.account.clone()).await;

    let is_retry = call.attempt.is_retry;
    let operation = OuterOperation { name: Request::NAME, services: CALLED_SERVICES };
    let api = CallerApi::new(runner.runtime.clone(), call, operation, deadline)?;

    // Parsing and planning take a core. On their own thread, the inner calls also get their records if this future is dropped.
    let running = on_thread(&*runner.runtime, thread, async move || job(Context { api, is_retry }, request).await);
    // The process's hook has logged a panic.
    running.await.map_err(|_| Unavailable::Poison)?
}
