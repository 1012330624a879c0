//! Runs a process: opens ports and directories, starts members, and drains them at shutdown.

use super::{hardening, metrics, reload};
use crate::base::limits;
use crate::base::resources;
use crate::lifecycle::host::Host;
use crate::lifecycle::ports;
use crate::process::admin;
use crate::{Config, NodeError, SystemClock};
use crypto::RootSeal;
use futures::future::BoxFuture;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

/// Runs a node until `stop`, and drains it then. A node that recovers its cluster starts anew in between. `started` is called once the
/// data directory's content runs: a member, or an empty node that waits for init or join. A member may not be ready yet, since it may have no
/// leader. `path` is the file of `config`, which SIGHUP reloads. After `stop`, the node is not ready, but serves for `shutdown_delay`.
///
/// The future is boxed and the function is not generic, or each calling crate would compile most of a node again.
///
/// # Errors
/// [`NodeError`] when it cannot start. A failure of a running node is logged, and ends the process where the node must not go
/// on.
pub fn serve(
    mut config: Config,
    path: Option<&Path>,
    stop: CancellationToken,
    shutdown_delay: Duration,
    started: fn(),
) -> BoxFuture<'_, Result<(), NodeError>> {
    Box::pin(async move {
        metrics::recorder();
        hardening::guard_memory(&config)?;
        resources::adapt();

        let hang_up = signal(SignalKind::hangup());
        let mut hang_up = hang_up.map_err(|cause| NodeError::Refused(format!("failed to handle SIGHUP: {cause}")))?;

        let mut started = Some(started);
        let mut ended_at = None::<Instant>;
        let mut open_seals = OpenSeals::new();
        loop {
            // The host cancels this child token to restart. Only `stop` itself ends the loop.
            let this_start = stop.child_token();
            let notify_once = || {
                if let Some(started) = started.take() {
                    started();
                }
            };
            // A restart has no delay: the node is needed again at once.
            let delay = || if stop.is_cancelled() { shutdown_delay } else { Duration::ZERO };
            let outcome = run(&mut config, &mut open_seals, path, &mut hang_up, &this_start, delay, notify_once).await;
            if stop.is_cancelled() {
                return outcome;
            }

            match outcome {
                Ok(()) => ended_at = Some(Instant::now()),
                // The last reads of the previous start may hold the database a moment longer.
                Err(_) if ended_at.is_some_and(|at| at.elapsed() < limits::BOOTSTRAP_TIMEOUT) => {
                    sleep(node_base::limits::ADMISSION_RETRY).await;
                }
                failed => return failed,
            }
            tracing::info!("restarting");
        }
    })
}

/// The seals that stay open from one start to the next, by data directory.
type OpenSeals = BTreeMap<PathBuf, Arc<RootSeal>>;

/// Starts the host, and serves until `stop`. Leaves in `config` and `open_seals` what the next start needs.
async fn run(
    config: &mut Config,
    open_seals: &mut OpenSeals,
    path: Option<&Path>,
    hang_up: &mut Signal,
    stop: &CancellationToken,
    shutdown_delay: impl FnOnce() -> Duration + Send,
    started: impl FnOnce() + Send,
) -> Result<(), NodeError> {
    let listener = ports::listen("metrics", config.listen.metrics).await?;
    let host = Arc::new(Host::open(config.clone(), path, Arc::new(SystemClock), stop)?);
    // Ends the host's tasks however this function returns.
    let _guard = host.ended.clone().drop_guard();

    for supervisor in host.supervisors() {
        if let Some(seal) = open_seals.get(supervisor.directory.root()) {
            supervisor.shares.keep_open(seal.clone());
        }
        admin::serve(&host, supervisor)?;
    }
    host.tasks.spawn(metrics::serve(host.clone(), listener, host.ended.clone()));

    let outcome = host.restart().await;
    if outcome.is_ok() {
        open_seals.clear();
        if let Some(path) = path {
            host.supervisors().iter().for_each(|supervisor| supervisor.directory.set_config_path(path));
        }
        started();
        while stop.run_until_cancelled(hang_up.recv()).await.is_some() {
            admin::record_hang_up(&host, &reload::reload(&host)).await;
        }

        tracing::info!("stopping");
        host.serve_unready(shutdown_delay()).await;

        // The next start needs the options that were reloaded, and the seals that were migrated.
        *config = host.config();
        // A restart within the process, such as that of a recovery, must not need the shares again.
        for supervisor in host.supervisors() {
            if let Some(member) = supervisor.member() {
                open_seals.insert(supervisor.directory.root().to_owned(), member.seal.clone());
            }
        }
    }

    host.end().await;
    outcome
}
