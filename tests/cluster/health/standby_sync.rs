//! A write that a standby has acknowledged is on its own disk.

use anyhow::{Result, ensure};
use serde_json::json;
use std::time::Duration;
use tests::chaos::shim::{Counter, Faults};
use tests::{Cluster, Options, until};

const TIMEOUT: Duration = Duration::from_secs(120);
const ACTIVE: usize = 0;
const STANDBY: usize = 1;

#[tokio::test(flavor = "multi_thread")]
async fn a_write_at_a_standby_survives_its_power_cut_and_the_loss_of_the_active_site() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, standby: 1, ..Options::default() })?;
    let disk = Faults::new(&cluster.directory().join("disk"), &cluster.zones()[STANDBY].data)?;
    disk.track_writes();
    ensure!(cluster.terminate(STANDBY)?, "the node did not exit cleanly");
    cluster.environment(STANDBY).extend(disk.environment());
    cluster.run(STANDBY)?;
    cluster.wait_ready(STANDBY)?;

    let [active, standby] = [ACTIVE, STANDBY].map(|node| cluster.client_at(node));
    let parameter = |name: &str| json!({ "Name": name, "Value": "kept", "Type": "String" });
    standby.call("ssm", "PutParameter", &parameter("first")).await?;

    // While the standby syncs one entry, the next is committed. It can then be applied as soon as it arrives.
    disk.slow_syncs(Duration::from_millis(300));
    active.call("ssm", "PutParameter", &parameter("second")).await?;
    standby.call("ssm", "PutParameter", &parameter("last")).await?;
    cluster.kill(STANDBY)?;
    cluster.kill(ACTIVE)?;
    ensure!(disk.count(Counter::SyncsDelayed) > 0, "the standby has not synced");
    disk.cut_power()?;
    disk.heal();

    cluster.run(STANDBY)?;
    until("the standby takes over", TIMEOUT, || cluster.operator(STANDBY, &["site", "promote", "--yes"]).ok())?;
    cluster.wait_ready(STANDBY)?;
    let read = cluster.client_at(STANDBY).call("ssm", "GetParameter", &json!({ "Name": "last" })).await?;
    ensure!(read["Parameter"]["Value"] == "kept", "{read}");
    Ok(())
}
