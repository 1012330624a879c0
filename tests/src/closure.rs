//! For tests that close accounts: a wall clock that skips the wait, and the operator's commands.

use crate::chaos::shim::Faults;
use crate::{Cluster, NodeOptions, Options, program, until};
use anyhow::{Context as _, Result};
use serde_json::Value;
use std::process::Command;
use std::time::Duration;
use tempfile::TempDir;

/// Timeout for each stage, on a busy machine.
pub const STAGE_TIMEOUT: Duration = Duration::from_secs(120);

const DAY_MILLIS: i64 = 86_400_000;

/// One wall clock for all nodes of a cluster.
pub struct SharedClock {
    faults: Faults,
    _directory: TempDir,
}

impl SharedClock {
    /// Starts a cluster whose clock is `days` ahead.
    pub fn start(options: Options, days: i64) -> Result<(Self, Cluster)> {
        let directory = tempfile::tempdir()?;
        let faults = Faults::new(&directory.path().join("clock"), &directory.path().join("unused"))?;
        let node = |_| NodeOptions { environment: faults.environment(), ..NodeOptions::default() };
        let each = (0..options.nodes).map(node).collect();

        let clock = Self { faults, _directory: directory };
        clock.shift(days);
        Ok((clock, Cluster::start_with(Options { each, ..options })?))
    }

    /// Sets the clock this many days ahead of the real time. Clients can only call at 0.
    pub fn shift(&self, days: i64) {
        self.faults.shift_clock(days * DAY_MILLIS);
    }

    /// Shifts the clock forward, and confirms the new time.
    pub fn advance(&self, cluster: &Cluster, days: i64) -> Result<()> {
        self.shift(days);
        end_hold(cluster, "confirm")
    }

    /// Shifts the clock back, and the cluster's time with it.
    pub fn set_back(&self, cluster: &Cluster, days: i64) -> Result<()> {
        self.shift(days);
        end_hold(cluster, "reset")
    }
}

/// Repeats a command of `operator time`. After a jump, a node rejects it until it has heard its peers' clocks again.
fn end_hold(cluster: &Cluster, command: &str) -> Result<()> {
    let mut outcome = Ok(Value::Null);
    let ended = until("the end of the hold", STAGE_TIMEOUT, || {
        outcome = cluster.operator(0, &["time", command]);
        cluster.operator(0, &["time"]).ok().filter(|time| time["held"] == false).map(drop)
    });
    ended.with_context(|| format!("{outcome:?}"))
}

/// Closes an account, with further flags.
pub fn close(cluster: &Cluster, account: &str, flags: &[&str]) -> Result<Value> {
    cluster.operator(0, &[&["account", "close", account, "--confirm", account], flags].concat())
}

/// Waits until the closure is at one of these stages. Returns its report.
pub fn wait_stage(cluster: &Cluster, account: &str, stages: &[&str]) -> Result<Value> {
    let mut command = Command::new(program());
    command.args(["operator", "account", "closure", account, "--output", "json", "--node"]);
    command.arg(&cluster.zones()[0].data);

    let mut report = Value::Null;
    let reached = until("the stage of a closure", STAGE_TIMEOUT, || {
        report = serde_json::from_slice(&command.output().ok()?.stdout).ok()?;
        stages.contains(&report["stage"].as_str()?).then_some(())
    });
    reached.with_context(|| format!("not {stages:?}: {report}"))?;
    Ok(report)
}

/// The message of a command that has to fail.
pub fn rejection(outcome: Result<Value>) -> Result<String> {
    Ok(outcome.err().context("the command has succeeded")?.root_cause().to_string())
}
