//! The program and its nodes report their version and commit.

use anyhow::{Result, ensure};
use std::process::Command;
use tests::{Cluster, Options, metrics, program};

const VERSION: &str = env!("CARGO_PKG_VERSION");

#[tokio::test(flavor = "multi_thread")]
async fn version_status_and_build_info_show_the_commit() -> Result<()> {
    // The program was built with the same variables. `cargo xtask` sets this one in a git checkout.
    let given = std::env::var("LOCKSTEP_COMMIT").ok().filter(|commit| !commit.is_empty());
    let commit = given.as_deref().unwrap_or("unknown");

    let printed = String::from_utf8(Command::new(program()).arg("--version").output()?.stdout)?;
    ensure!(printed == format!("lockstep {VERSION} (commit {commit})\n"), "{printed}");

    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let node = &cluster.zones()[0];
    let status = cluster.document(0)?;
    ensure!(status["version"] == VERSION && status["commit"].as_str() == given.as_deref(), "{status}");

    let table = String::from_utf8(Command::new(program()).args(["status", "--node"]).arg(&node.data).output()?.stdout)?;
    ensure!(table.contains(&format!("Version {VERSION} (commit {commit}): zone-a.")), "{table}");

    let page = metrics(&node.metrics).await?;
    ensure!(page.contains(&format!("lockstep_build_info{{version=\"{VERSION}\",commit=\"{commit}\"}} 1")), "{page}");
    Ok(())
}
