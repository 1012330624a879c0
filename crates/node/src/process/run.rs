//! The life of a process: ports and folders are opened, members started, and everything is drained in the end.

use super::{hardening, logging, metrics};
use crate::base::limits;
use crate::lifecycle::host::Host;
use crate::lifecycle::ports;
use crate::process::admin;
use crate::state::audit::AuditRecorder;
use crate::{Config, NodeError, SystemClock};
use std::sync::Arc;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

/// Runs a node until `stop`, and drains it then. A node that recovers its cluster starts anew in between. `started` is called once the
/// data folder's content runs: a member, or an empty node that waits for init or join. A member may not be ready yet, since it may have no
/// leader.
///
/// # Errors
/// [`NodeError`] when it cannot start. A failure of a running node is logged, and ends the process where the node must not go
/// on.
pub async fn serve(
    mut config: Config,
    stop: CancellationToken,
    started: impl FnOnce() + Send,
) -> Result<(), NodeError> {
    metrics::recorder();
    hardening::guard_memory(&config)?;
    let (mut started, mut ended_at) = (Some(started), None::<Instant>);
    loop {
        let life = stop.child_token();
        let outcome = run(&mut config, &life, || started.take().into_iter().for_each(|started| started())).await;
        if stop.is_cancelled() {
            return outcome;
        }
        match outcome {
            Ok(()) => ended_at = Some(Instant::now()),
            // The last reads of the former start may hold the database a moment longer.
            Err(_) if ended_at.is_some_and(|at| at.elapsed() < limits::BOOTSTRAP_TIMEOUT) => {
                sleep(limits::ADMISSION_RETRY).await;
            }
            failed => return failed,
        }
        tracing::info!("starting anew");
    }
}

async fn run(config: &mut Config, stop: &CancellationToken, started: impl FnOnce() + Send) -> Result<(), NodeError> {
    let listener = ports::listen("metrics", config.listen.metrics).await?;
    let clock = Arc::new(SystemClock);
    let recorder = Arc::new(AuditRecorder::new(logging::audit(&config.log, clock.clone())));
    let host = Arc::new(Host::open(config.clone(), clock, recorder, stop)?);
    // Ends the host's tasks however this function returns.
    let _guard = host.ended.clone().drop_guard();
    for supervisor in host.supervisors() {
        admin::serve(&host, supervisor)?;
    }
    host.tasks.spawn(metrics::serve(host.clone(), listener, host.ended.clone()));
    let outcome = host.restart().await;
    if outcome.is_ok() {
        started();
        stop.cancelled().await;
        tracing::info!("stopping");
        // An operator may have migrated the seals: the next start needs the present ones.
        if let Some(member) = host.supervisors().first().and_then(|first| first.member()) {
            config.seal = member.seals();
        }
    }
    host.end().await;
    outcome
}
