//! A secret has a replica in another Region, whose cluster is down while the secret changes.

use crate::chaos::peer_cluster::PeerCluster;
use crate::chaos::{ChaosRun, Scenario};
use anyhow::Result;

/// How often the other cluster is down.
const ROUNDS: u32 = 2;

/// Checks that the replica has the secret's value once the nodes report that the other Region has all changes.
pub(super) struct OtherRegion;

impl Scenario for OtherRegion {
    fn name(&self) -> &'static str {
        "other region"
    }

    fn description(&self) -> &'static str {
        "a secret changes while its replica's cluster is down, and the leader is killed"
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        let mut other = PeerCluster::start(run)?;
        for round in 1..=ROUNDS {
            other.kill()?;
            other.put_secret(run, round)?;

            // The pending change must survive a change of the leader.
            let leader = run.cluster().wait_leader()?;
            run.kill(leader)?;
            run.wait_leader_other_than(leader)?;
            run.start(leader)?;
            run.wait_ready(leader)?;

            other.restart()?;
            let found = other.replicated_secret(run)?;
            let expected = round.to_string();
            if found != expected {
                run.violation(format!(
                    "I19: no change is missing in the other Region, but the secret is {found}, not {expected}"
                ));
            }
        }
        run.observe(format!("the other Region was down {ROUNDS} times while a secret changed"));
        Ok(())
    }
}
