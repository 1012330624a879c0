//! Crashes of a leader that saves a backup or shreds deleted keys, and of a node that changes its seals or its disk key.

use super::arm::{Crash, STEP_TIMEOUT, recover, restart_armed};
use super::leading::{make_leader, operate_until_crashed, until_crashed};
use crate::chaos::ChaosRun;
use crate::{lockstep, until};
use anyhow::{Context as _, Result};

/// Arms a crash point on a follower, makes it the leader, and crashes it in the operator's command `task`. After its
/// restart, the same command succeeds. Returns the node's number.
pub(super) fn lead_task(run: &mut ChaosRun, crash: Crash, task: &[&str]) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    until_crashed(run, node, crash, |run| match run.cluster().leader() == Some(node) {
        // The command fails because the node crashes.
        true => drop(run.cluster().operator(node, task)),
        false => make_leader(run, node),
    })?;

    recover(run, node)?;
    // On a busy machine, an election may get in its way.
    until(&format!("{task:?} after a crash"), STEP_TIMEOUT, || run.cluster().operator(node, task).ok())?;
    Ok(node)
}

/// A follower crashes in the rekey of a shred run. After its restart, a run succeeds, which needs every node's rekey.
pub(super) fn rekey(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    operate_until_crashed(run, node, crash, &["shred"])?;

    recover(run, node)?;
    until("a shred run after a crash", STEP_TIMEOUT, || run.cluster().operator(node, &["shred"]).ok())?;
    Ok(node)
}

/// The node crashes while it gets another seal. The new one unseals it, and the change can be retried.
pub(super) fn migrate(run: &mut ChaosRun, crash: Crash, passes: u64) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, passes)?;
    run.wait_ready(node)?;

    // Generate a new seal key, and name it in the node's configuration.
    let key = run.cluster().directory().join(format!("{}.key", crash.point));
    let key = key.to_str().context("a path in UTF-8")?;
    let config = run.cluster().zones()[node].config.clone();
    lockstep(&["operator", "seal-key", key, "--output", "json"])?;
    let seal = |line: &str| if line.starts_with("path = ") { format!("path = {key:?}\n") } else { format!("{line}\n") };
    std::fs::write(&config, std::fs::read_to_string(&config)?.lines().map(seal).collect::<String>())?;
    let config = config.to_str().context("a path in UTF-8")?.to_owned();
    let task = ["seal", "migrate", "--config", &config];

    until_crashed(run, node, crash, |run| drop(run.cluster().operator(node, &task)))?;
    recover(run, node)?;
    run.cluster().operator(node, &task).context("a change of seals after a crash")?;
    Ok(node)
}
