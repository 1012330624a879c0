//! A closed loop: a number of callers, each with one call at a time, for a given time.

use anyhow::Result;
use std::future::Future;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tests::{Cluster, metrics};

/// Runs the callers for `time`, between two scrapes of the metrics. A failed call fails the load.
pub(crate) async fn closed_loop<C, F>(
    cluster: &Cluster,
    callers: Vec<C>,
    time: Duration,
    call: impl Fn(C) -> F + Send + Sync + 'static,
) -> Result<()>
where
    C: Clone + Send + Sync + 'static,
    F: Future<Output = Result<()>> + Send + 'static,
{
    scrape(cluster).await?;

    let call = Arc::new(call);
    let begun = Instant::now();
    let mut tasks = Vec::new();
    for caller in callers {
        let call = Arc::clone(&call);
        tasks.push(tokio::spawn(async move {
            while begun.elapsed() < time {
                call(caller.clone()).await?;
            }
            Ok::<(), anyhow::Error>(())
        }));
    }

    for task in tasks {
        task.await??;
    }
    scrape(cluster).await
}

/// Nodes in production are scraped, so the profile of the packaged build includes that.
async fn scrape(cluster: &Cluster) -> Result<()> {
    for zone in cluster.zones() {
        metrics(&zone.metrics).await?;
    }
    Ok(())
}
