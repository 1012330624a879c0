//! Other people's libraries in a node's process keep libc's allocator: see `tests/shim/own_allocator.c`.

use super::{configure, token};
use crate::failover::all_nodes_hold;
use anyhow::{Result, ensure};
use tests::chaos::shim::own_allocator;
use tests::{Cluster, Load, Options};

/// Creates a cluster on the prepared node, writes to it, and reads everything after a restart.
async fn keeps_writes_across_a_restart(mut cluster: Cluster) -> Result<()> {
    cluster.run(0)?;
    cluster.operator(0, &["init", "--account", tests::ACCOUNT])?;
    cluster.wait_ready(0)?;
    let (access_key_id, secret) = cluster.credential_of(tests::ACCOUNT)?;
    cluster.use_credentials(&access_key_id, &secret);

    let load = Load::start(&cluster, 1);
    load.progress(10).await?;
    let (acknowledged, _) = load.stop().await?;

    ensure!(cluster.terminate(0)?, "the node did not exit cleanly");
    cluster.run(0)?;
    cluster.wait_ready(0)?;
    all_nodes_hold(&cluster, &acknowledged).await?;

    let log = std::fs::read_to_string(&cluster.zones()[0].log)?;
    ensure!(log.contains("own_allocator: exchanged blocks"), "the library was not loaded");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preloaded_library_may_use_libcs_allocator() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, ..Options::default() })?;
    cluster.environment(0).push(("LD_PRELOAD".to_owned(), own_allocator()?.display().to_string()));
    keeps_writes_across_a_restart(cluster).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pkcs11_module_may_use_libcs_allocator() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, ..Options::default() })?;
    let (_, configuration) = token(cluster.directory())?;
    cluster.environment(0).push(("SOFTHSM2_CONF".to_owned(), configuration.display().to_string()));

    let library = own_allocator()?;
    let pin = cluster.directory().join("pin");
    std::fs::write(&pin, "seal-pin\n")?;
    let seal = format!("[seal]\nkind = \"pkcs11\"\nlibrary = {library:?}\ntoken = \"lockstep-seal\"\npin = {pin:?}\n");
    configure(&cluster.zones()[0].config, &seal)?;
    keeps_writes_across_a_restart(cluster).await
}
