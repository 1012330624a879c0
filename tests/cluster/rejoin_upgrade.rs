//! A node that began to rejoin with the program of a release is upgraded, and recovers the cluster.

use crate::upgrade::released_program;
use anyhow::{Context as _, Result};
use serde_json::json;
use std::net::TcpListener;
use std::time::Duration;
use tests::{Cluster, Options, program, until};

const TIMEOUT: Duration = Duration::from_secs(90);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn a_rejoin_that_a_release_has_begun_is_recovered() -> Result<()> {
    let mut cluster =
        Cluster::start_with(Options { nodes: 1, program: Some(released_program()?), ..Options::default() })?;
    let key = cluster.client_at(0).call("kms", "CreateKey", &json!({})).await?;

    let status = cluster.document(0)?;
    let version = status["version"].as_str().context("a node has a version")?;
    if ["0.1.", "0.2."].iter().any(|release| version.starts_with(release)) {
        eprintln!("version {version} keeps no file for a rejoin");
        return Ok(());
    }

    let north = cluster.add_standby("north")?;
    cluster.wait_level()?;
    cluster.kill(0)?;
    until("the promotion", TIMEOUT, || cluster.operator(north, &["site", "promote", "-y"]).ok())?;

    // The node is admitted with an address at which nothing responds, so its database stays empty.
    let silent = TcpListener::bind("127.0.0.1:0")?;
    let path = cluster.zones()[0].config.clone();
    let config = std::fs::read_to_string(&path)?;
    let unreachable = format!("[listen]\npeers_advertised = \"{}\"", silent.local_addr()?);
    std::fs::write(&path, config.replace("[listen]", &unreachable))?;
    cluster.run(0)?;
    wait_for_new_id(&cluster)?;
    cluster.kill(north)?;
    cluster.kill(0)?;

    std::fs::write(&path, config)?;
    cluster.use_program(0, &program());
    cluster.run(0)?;
    wait_for_new_id(&cluster)?;
    cluster.operator(0, &["recover", "--yes"])?;
    let request = json!({"KeyId": key["KeyMetadata"]["KeyId"], "KeySpec": "AES_256"});
    cluster.client_at(0).call("kms", "GenerateDataKey", &request).await?;
    Ok(())
}

fn wait_for_new_id(cluster: &Cluster) -> Result<()> {
    until("the node has a new id", TIMEOUT, || (cluster.status(0).ok()?.id > 1).then_some(()))
}
