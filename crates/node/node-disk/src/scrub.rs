//! Reads the whole database, soon after a start and once a day, to find silent disk corruption.

use crate::limits;
use futures::future::BoxFuture;
use raft::Fatal;
use std::sync::Arc;
use store::Engine;
use tokio_util::sync::CancellationToken;

/// Runs until `stop`. Damage ends the process, and the next start is in quarantine.
pub fn run(engine: Arc<dyn Engine>, fatal: Fatal, stop: CancellationToken) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let mut pause = limits::SCRUB_DELAY;
        loop {
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = stop.cancelled() => return,
            }
            pause = limits::SCRUB_INTERVAL;

            let engine = engine.clone();
            let stopping = stop.clone();
            let began = std::time::Instant::now();
            let scrubbed = tokio::task::spawn_blocking(move || engine.scrub(&|| stopping.is_cancelled())).await;

            match scrubbed {
                Ok(Ok(())) => {
                    let took_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
                    tracing::debug!(took_ms, "the disk was read from end to end");
                    metrics::counter!("lockstep_scrubs_total").increment(1);
                }
                Ok(Err(cause)) => drop(fatal.disk(&cause)),
                Err(cause) => tracing::error!(%cause, "failed to scrub the database"),
            }
        }
    })
}
