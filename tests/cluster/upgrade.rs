//! A cluster of version 0.1.0 is upgraded under load, node by node. No call fails, and no acknowledged write is lost.

use crate::failover::{all_nodes_hold, without_refusals};
use anyhow::{Context as _, Result, ensure};
use tests::{Cluster, Load, Options, program};

/// Number of writers.
const WRITERS: usize = 8;
/// Acknowledged writes between two steps.
const WRITES_PER_STEP: usize = 50;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of the previous release: cargo xtask upgrade-test"]
async fn a_rolling_upgrade_loses_no_write() -> Result<()> {
    let previous = std::env::var_os("LOCKSTEP_TEST_PREVIOUS").context("run `cargo xtask upgrade-test`")?;
    // Frequent snapshots, so that the versions also send them to each other.
    let options = Options { program: Some(previous.into()), snapshot_entries: Some(100), ..Options::default() };
    let mut cluster = Cluster::start_with(options)?;
    let load = Load::start(&cluster, WRITERS);
    load.progress(WRITES_PER_STEP).await?;
    for number in 0..cluster.zones().len() {
        ensure!(cluster.terminate(number)?, "node {number} did not exit cleanly");
        load.progress(3 * WRITES_PER_STEP).await?;
        cluster.use_program(number, &program());
        cluster.run(number)?;
        cluster.wait_ready(number)?;
        // Each version leads the other one. The last node has the previous version until the last step.
        for leader in [cluster.zones().len() - 1, number] {
            cluster.make_leader(leader)?;
            load.progress(WRITES_PER_STEP).await?;
        }
    }
    let acknowledged = without_refusals(load).await?;
    all_nodes_hold(&cluster, &acknowledged).await?;
    eprintln!("all nodes have all {} acknowledged writes", acknowledged.len());
    Ok(())
}
