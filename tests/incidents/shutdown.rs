//! A node stops while a load balancer still sends it clients.

use crate::node::{SOON, client, get, logs, page, put, single};
use anyhow::{Result, ensure};
use rustix::process::Signal;
use std::time::{Duration, Instant};
use tests::{Cluster, NodeOptions, Options, until};

/// Starts a node with a shutdown delay, set as the Helm chart sets it.
fn with_delay(seconds: u64) -> Result<Cluster> {
    let node = NodeOptions {
        environment: vec![("LOCKSTEP_SHUTDOWN_DELAY".to_owned(), seconds.to_string())],
        ..NodeOptions::default()
    };
    Cluster::start_with(Options { each: vec![node], ..single() })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stopping_node_is_unready_and_serves_new_connections() -> Result<()> {
    let mut cluster = with_delay(60)?;
    cluster.signal(0, Signal::TERM)?;
    let (status, reason) =
        until("the node is unready", SOON, || page(&cluster, 0, "/readyz").ok().filter(|(status, _)| *status != 200))?;
    ensure!(status == 503 && reason.contains("the node is stopping"), "{status} {reason}");

    put(&client(&cluster, 0), "/late").await?;
    get(&client(&cluster, 0), "/late").await?;
    ensure!(page(&cluster, 0, "/healthz")?.0 == 200);
    cluster.kill(0)
}

#[test]
fn a_node_exits_after_its_shutdown_delay() -> Result<()> {
    let mut cluster = with_delay(1)?;
    let signalled_at = Instant::now();
    ensure!(cluster.terminate(0)?, "the node exited with an error");
    ensure!(signalled_at.elapsed() >= Duration::from_secs(1));
    logs(&cluster, 0, "serving until the shutdown delay ends")
}
