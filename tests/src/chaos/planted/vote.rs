//! A voter loses power right after its vote. It must not vote again in the same term.

use super::power::Disks;
use crate::chaos::shim::Faults;
use crate::chaos::{ChaosRun, Scenario, Setup};
use crate::until;
use anyhow::Result;
use std::time::Duration;

/// Delay of each sync. A vote that is sent before its sync is lost in the power cut.
const SLOW_SYNC: Duration = Duration::from_millis(100);
/// Timeout for an election with slow disks. On a busy machine it may fail.
const SLOW_ELECTION: Duration = Duration::from_secs(15);
/// Timeout for an election with normal disks.
const ELECTION: Duration = Duration::from_secs(60);
/// Number of attempts. Candidates and voters are random.
const ROUNDS: usize = 3;

/// A vote that was sent and lost.
#[derive(Default)]
pub(super) struct LostVote {
    disks: Disks,
}

impl Scenario for LostVote {
    fn name(&self) -> &'static str {
        "lost vote"
    }

    fn description(&self) -> &'static str {
        "a voter loses its power after an election, and votes again"
    }

    fn loses_records(&self) -> bool {
        true
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        self.disks.prepare(setup)
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        for _ in 0..ROUNDS {
            run.wait_responses(30)?;
            if let Some(violation) = self.vote_and_forget(run)? {
                run.abort(violation);
                break;
            }
        }
        Ok(())
    }
}

impl LostVote {
    /// Returns the violation, if there is one. The nodes have then diverged, and never become ready again.
    fn vote_and_forget(&self, run: &mut ChaosRun) -> Result<Option<String>> {
        let previous = run.cluster().wait_leader()?;
        let others = [(previous + 1) % 3, (previous + 2) % 3];
        others.iter().for_each(|other| self.disks.faults[*other].slow_syncs(SLOW_SYNC));
        run.kill(previous)?;
        let Ok((elected, term)) = until("another leader", SLOW_ELECTION, || leader_of(run, &others)) else {
            // No vote can be lost without an election, so this round is skipped.
            self.disks.faults.iter().for_each(Faults::heal);
            run.start(previous)?;
            return run.wait_ready(previous).map(|()| None);
        };

        // The voter is the one of the two that was not elected.
        let voter = if others[0] == elected { others[1] } else { others[0] };
        run.kill(voter)?;
        let lost = self.disks.faults[voter].cut_power()?;
        run.observe(format!("node {voter} voted in term {term} and lost {} writes", lost.writes));
        // The winner is paused, so that the restarted nodes cannot learn its term from it.
        run.pause(elected)?;
        self.disks.faults.iter().for_each(Faults::heal);

        run.start(voter)?;
        run.start(previous)?;
        let (second, second_term) =
            until("a leader without the paused one", ELECTION, || leader_of(run, &[voter, previous]))?;
        if second_term == term {
            return Ok(Some(format!("I18: nodes {elected} and {second} both lead term {term}")));
        }

        run.resume(elected)?;
        for node in 0..3 {
            run.wait_ready(node)?;
        }
        Ok(None)
    }
}

/// Returns the leader among the nodes, and its term.
fn leader_of(run: &ChaosRun, nodes: &[usize]) -> Option<(usize, u64)> {
    nodes.iter().find_map(|node| {
        let status = run.cluster().status(*node).ok()?;
        (status.role == "leader").then_some((*node, status.term))
    })
}
