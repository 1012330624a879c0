//! A node returns so late that it receives a snapshot. Rows that were deleted meanwhile must be gone there too.

use crate::chaos::scenarios::{delete_at, exists_at, write_at};
use crate::chaos::{ChaosRun, Scenario, Setup};
use crate::until;
use anyhow::{Result, ensure};
use std::time::Duration;

/// Number of log entries between snapshots. It is low, so that the log is purged early.
const SNAPSHOT_ENTRIES: u64 = 250;
/// Number of entries that are written while the follower is down. The log keeps fewer.
const AWAY_ENTRIES: u64 = 1_500;
/// Timeout for these writes.
const AWAY: Duration = Duration::from_secs(180);
/// The node's log message after it has installed a snapshot.
const INSTALLED: &str = "installed a snapshot";

/// Stops a follower until only a snapshot can bring it up to date, and deletes a parameter meanwhile.
pub(super) struct Away;

impl Scenario for Away {
    fn name(&self) -> &'static str {
        "away"
    }

    fn description(&self) -> &'static str {
        "a follower was away and gets a snapshot"
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        setup.options.snapshot_entries = Some(SNAPSHOT_ENTRIES);
        Ok(())
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        run.wait_responses(500)?;
        let node = run.follower()?;
        let written = write_at(run, node)?;
        ensure!(exists_at(run, node, &written)?, "node {node} lacks {written:?}");
        run.kill(node)?;

        let leader = run.cluster().wait_leader()?;
        delete_at(run, leader, &written)?;
        let goal = run.cluster().status(leader)?.applied + AWAY_ENTRIES;
        let far = || run.cluster().status(leader).is_ok_and(|status| status.applied >= goal);
        until("the others are far ahead", AWAY, || far().then_some(()))?;

        run.start(node)?;
        run.wait_ready(node)?;
        let log = std::fs::read_to_string(&run.cluster().zones()[node].log)?;
        ensure!(log.contains(INSTALLED), "the fault did nothing: node {node} got no snapshot");
        run.observe(format!("node {node} was away and got a snapshot"));
        if exists_at(run, node, &written)? {
            run.abort(format!("I1: node {node} lost the acknowledged deletion of {written:?}"));
            return Ok(());
        }
        run.wait_responses(300)
    }
}
