//! A removal right after another node has failed, while the leader still counts that one as alive.

use crate::upgrade::released_cluster;
use anyhow::{Context as _, Result, ensure};
use proto::kms::v1::CreateKeyRequest;
use tests::{Cluster, Options, program};

#[tokio::test(flavor = "multi_thread")]
async fn a_removal_asks_the_remaining_voters() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let leader = cluster.wait_leader()?;
    // A node that removes itself cannot see that the cluster has stopped.
    let leaving = (leader + 1) % 3;
    remove_beside_a_failure(&mut cluster, leaving, (leader + 2) % 3).await
}

#[test]
fn a_removal_asks_the_standby_site() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let north = cluster.add_standby("north")?;
    let id = cluster.status(north)?.id.to_string();
    cluster.kill(north)?;

    let rejected = cluster.operator(0, &["remove", &id]).err().context("the node was removed")?;
    ensure!(format!("{rejected:#}").contains("no node of the standby site responds"), "{rejected:#}");
    cluster.operator(0, &["remove", &id, "--force"]).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_removal_asks_the_voters_of_a_release() -> Result<()> {
    let mut cluster = released_cluster()?;
    let upgraded = 1;
    ensure!(cluster.terminate(upgraded)?, "the node did not exit cleanly");
    cluster.use_program(upgraded, &program());
    cluster.run(upgraded)?;
    cluster.wait_ready(upgraded)?;
    cluster.make_leader(0)?;
    remove_beside_a_failure(&mut cluster, upgraded, 2).await
}

/// Of three voters, `failing` dies. Then `healthy` cannot remove itself, but can remove the dead node.
async fn remove_beside_a_failure(cluster: &mut Cluster, healthy: usize, failing: usize) -> Result<()> {
    let healthy_id = cluster.status(healthy)?.id.to_string();
    let failing_id = cluster.status(failing)?.id.to_string();
    cluster.kill(failing)?;

    let rejected = cluster.operator(healthy, &["remove", &healthy_id]).err().context("the majority was given up")?;
    let reason = format!("{rejected:#}");
    ensure!(reason.contains("not a majority") && reason.contains(&format!("node {failing_id}")), "{reason}");
    cluster.client_at(healthy).kms().create_key(CreateKeyRequest::default()).await?;

    cluster.operator(healthy, &["remove", &failing_id])?;
    ensure!(cluster.status(healthy)?.voters == 2, "the command has returned before the change");
    Ok(())
}
