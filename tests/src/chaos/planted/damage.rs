//! The middle of a node's log is damaged while all nodes are down. The node restarts with a shorter log.

use crate::chaos::scenarios::{exists_at, write_at};
use crate::chaos::{ChaosRun, Scenario, Setup};
use crate::until;
use anyhow::{Context as _, Result, ensure};
use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::time::Duration;

/// Timeout for an election between two nodes.
const ELECTION: Duration = Duration::from_secs(15);

/// Damage in the middle of the synced log.
pub(super) struct DamagedLog;

impl Scenario for DamagedLog {
    fn name(&self) -> &'static str {
        "damaged log"
    }

    fn description(&self) -> &'static str {
        "a log is damaged in its middle, and the others know less or are away"
    }

    /// The damaged node does not come back, and its last records may not have reached another node.
    fn loses_records(&self) -> bool {
        true
    }

    fn prepare(&mut self, _: &mut Setup) -> Result<()> {
        Ok(())
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        run.wait_responses(300)?;
        let leader = run.cluster().wait_leader()?;
        let damaged = (leader + 1) % 3;
        let behind = (leader + 2) % 3;

        // The following writes reach only the leader and the node whose log is then damaged.
        run.kill(behind)?;
        let from = log_bytes(run, damaged)?;
        run.wait_responses(500)?;
        let written = write_at(run, leader)?;

        run.kill(damaged)?;
        run.kill(leader)?;
        let at = flip(run, damaged, from)?;
        run.observe(format!("byte {at} of the log of node {damaged} was flipped"));

        run.start(damaged)?;
        // The node may refuse to start, and must not serve.
        run.expect_end(damaged);
        run.start(behind)?;
        let both = [damaged, behind];
        let leads = |run: &ChaosRun| {
            both.iter().any(|node| run.cluster().status(*node).is_ok_and(|status| status.role == "leader"))
        };
        if until("a leader without the rest of the log", ELECTION, || leads(run).then_some(())).is_ok() {
            // With the bug, the two elect a leader that lacks acknowledged writes.
            if !exists_at(run, behind, &written)? {
                run.abort(format!("I1: the damage lost an acknowledged write: {written:?}"));
                return Ok(());
            }
            run.start(leader)?;
            return run.wait_responses(300);
        }

        // Without the bug, the damaged node does not vote, so there is no quorum without the complete node.
        run.start(leader)?;
        run.wait_ready(leader)?;
        run.cluster_mut().retire(damaged);
        run.wait_responses(300)
    }
}

/// The current write-ahead log of a node, and its length.
fn log_bytes(run: &ChaosRun, node: usize) -> Result<(PathBuf, u64)> {
    let directory = run.cluster().zones()[node].data.join("db");
    let mut logs = Vec::new();
    for entry in walk(&directory)? {
        if entry.extension().is_some_and(|extension| extension == "log") {
            logs.push((entry.clone(), std::fs::metadata(&entry)?.len()));
        }
    }
    logs.sort();
    logs.pop().context("a node has a write-ahead log")
}

fn walk(directory: &PathBuf) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() { found.extend(walk(&path)?) } else { found.push(path) }
    }
    Ok(found)
}

/// Flips a byte between the previous and the current end of the log.
fn flip(run: &ChaosRun, node: usize, (path, from): (PathBuf, u64)) -> Result<u64> {
    let (current_path, length) = log_bytes(run, node)?;
    // A file that was started meanwhile has only new entries.
    let from = if current_path == path { from } else { 0 };
    ensure!(length > from + 1_000, "the log has hardly grown");
    let at = from + (length - from) / 3;
    let file = File::options().read(true).write(true).open(&current_path)?;
    let mut byte = [0];
    file.read_exact_at(&mut byte, at)?;
    file.write_all_at(&[byte[0] ^ 0xff], at)?;
    Ok(at)
}
