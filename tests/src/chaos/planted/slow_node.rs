//! Slow nodes, whose data is outdated for so long that clients can read it.

use crate::chaos::chaos_run::RECOVERY_TIMEOUT;
use crate::chaos::scenarios::{add_replica, purges_past_replica};
use crate::chaos::{ChaosRun, Scenario, Setup, faulty};
use crate::{NodeOptions, until};
use anyhow::{Context as _, Result};

/// Number of responses to wait for meanwhile.
const CALLS: usize = 1_000;
/// Number of leadership transfers.
const TRANSFERS: usize = 8;

/// Node 2 applies entries late. Its read rounds are also slow, but less.
pub(super) struct SlowFollower;

/// Pauses before each applied batch and before each response to a read round. With longer pauses a node does not become ready.
const SLOW: &str = "raft.apply.begun=60,raft.read.asked=20";
/// Pause before each applied batch.
const SLOW_APPLY: &str = "raft.apply.begun=250";

impl Scenario for SlowFollower {
    fn name(&self) -> &'static str {
        "slow follower"
    }

    fn description(&self) -> &'static str {
        "a follower applies late and asks slowly"
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        slow_down(setup, 2..3, SLOW);
        Ok(())
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        if run.cluster().wait_leader()? == 2 {
            run.cluster().make_leader(0)?;
        }
        run.wait_responses(CALLS)?;

        // The follower is always behind. That is the fault.
        let behind = (0..20).filter(|_| is_behind(run).unwrap_or(false)).count();
        anyhow::ensure!(behind > 0, "the fault did nothing: the follower is never behind");
        run.observe(format!("the follower was behind in {behind} looks of 20"));
        heal(run, 2..3)
    }
}

fn is_behind(run: &ChaosRun) -> Result<bool> {
    Ok(run.cluster().status(2)?.applied < run.cluster().status(0)?.applied)
}

/// All nodes apply entries late, and the leadership moves.
pub(super) struct SlowLeaders;

impl Scenario for SlowLeaders {
    fn name(&self) -> &'static str {
        "slow leaders"
    }

    fn description(&self) -> &'static str {
        "all nodes apply late while the lead moves"
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        slow_down(setup, 0..3, SLOW_APPLY);
        Ok(())
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        let mut moved = 0;
        for _ in 0..TRANSFERS {
            run.wait_responses(40)?;
            let leader = run.cluster().wait_leader()?;
            let next = (leader + 1) % 3;
            // A node that is far behind may reject the call. Another one accepts it.
            // A node's id is its number plus one.
            if run.cluster().operator(leader, &["transfer", "--to", &(next + 1).to_string()]).is_ok() {
                moved += 1;
            }
        }

        (moved > 0).then_some(()).context("the fault did nothing: the lead never moved")?;
        run.observe(format!("the lead moved {moved} times"));
        heal(run, 0..3)
    }
}

/// A read replica appends far more slowly than the voters. It responds in time, so its stream of entries does not fail by itself.
pub(super) struct SlowReplica;

impl Scenario for SlowReplica {
    fn name(&self) -> &'static str {
        "slow replica"
    }

    fn description(&self) -> &'static str {
        "a read replica appends late"
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        add_replica(setup);
        Ok(())
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        // Node 3 is the replica. With much longer pauses, the leader purges its log even with the planted bug.
        run.kill(3)?;
        run.cluster_mut().environment(3).push((faulty::SLOW_VARIABLE.to_owned(), "store.append.begun=60".to_owned()));
        run.start(3)?;

        for _ in 0..3 {
            let held = until("the replica runs", RECOVERY_TIMEOUT, || run.cluster().status(3).ok())?.applied;
            if !purges_past_replica(run, held)? {
                run.abort("I16: the leader keeps its log for a slow replica".to_owned());
                return Ok(());
            }
            run.wait_responses(CALLS / 4)?;
        }
        run.observe("the leader purged its log past the replica three times");
        heal(run, 3..4)
    }
}

/// Makes the nodes pause at crash points. `points` is a list of `name=milliseconds`, separated by commas.
pub(super) fn slow_down(setup: &mut Setup, nodes: std::ops::Range<usize>, points: &str) {
    setup.options.each.resize_with(setup.options.nodes, NodeOptions::default);
    for node in nodes {
        setup.options.each[node].environment.push((faulty::SLOW_VARIABLE.to_owned(), points.to_owned()));
    }
}

/// Restarts the nodes without pauses, for the final checks.
fn heal(run: &mut ChaosRun, nodes: std::ops::Range<usize>) -> Result<()> {
    for node in nodes {
        run.kill(node)?;
        run.cluster_mut().environment(node).retain(|(name, _)| name != faulty::SLOW_VARIABLE);
        run.start(node)?;
        run.wait_ready(node)?;
    }
    Ok(())
}
