//! Crashes during membership changes, of the joining node and of the node that admits or removes it.

use super::arm::{Crash, STEP_TIMEOUT, recover, restart_armed, start_armed, wait_crash};
use super::leading::{make_leader, until_crashed};
use crate::chaos::ChaosRun;
use crate::until;
use anyhow::{Context as _, Result};

/// The member that the joining node contacts first.
const MEMBER: usize = 0;

/// The joining node crashes, and keeps its identity when it retries.
pub(super) fn join(run: &mut ChaosRun, crash: Crash, passes: u64, spare: usize) -> Result<usize> {
    let voters = run.cluster().status(MEMBER)?.voters;
    start_armed(run, spare, crash.point, passes)?;
    let token = token(run)?;
    // The command fails because the node crashes.
    let _ = ask_to_join(run, spare, &token);
    wait_crash(run, spare, crash.point)?;

    super::arm::disarm(run, spare);
    run.start(spare)?;
    finish(run, spare, &token, voters + 1)?;
    Ok(spare)
}

/// The leader crashes while it admits a node. The node still becomes a member.
pub(super) fn admit(run: &mut ChaosRun, crash: Crash, spare: usize) -> Result<usize> {
    let voters = run.cluster().status(MEMBER)?.voters;
    let token = token(run)?;
    restart_armed(run, MEMBER, crash.point, 0)?;
    lead(run)?;

    run.start(spare)?;
    // The join may succeed or fail, depending on where the leader crashes.
    let _ = ask_to_join(run, spare, &token);
    wait_crash(run, MEMBER, crash.point)?;

    recover(run, MEMBER)?;
    finish(run, spare, &token, voters + 1)?;
    Ok(MEMBER)
}

/// The leader crashes while one node replaces another. The replaced node is removed in the end.
pub(super) fn replace(run: &mut ChaosRun, crash: Crash, spare: usize) -> Result<usize> {
    // The replaced node is one that this scenario added.
    let voters = run.cluster().status(MEMBER)?.voters;
    run.start(spare)?;
    let token = token(run)?;
    let joined = ask_to_join(run, spare, &token)?;
    let old = joined["node_id"].as_u64().context("a joined node has a number")?.to_string();
    finish(run, spare, &token, voters + 1)?;

    restart_armed(run, MEMBER, crash.point, 0)?;
    lead(run)?;
    let token = run.cluster().operator(MEMBER, &["replace", "--id", &old])?;
    let token = token["token"].as_str().context("replace gives a token")?.to_owned();

    let replacement = run.cluster().zones().len() - 1;
    run.start(replacement)?;
    let _ = ask_to_join(run, replacement, &token);
    wait_crash(run, MEMBER, crash.point)?;

    recover(run, MEMBER)?;
    finish(run, replacement, &token, voters + 1)?;
    run.kill(spare)?;
    run.cluster_mut().retire(spare);
    Ok(MEMBER)
}

/// The leader crashes while it removes another node. The other one is removed in the end.
pub(super) fn remove(run: &mut ChaosRun, crash: Crash, spare: usize) -> Result<usize> {
    let voters = run.cluster().status(MEMBER)?.voters;
    run.start(spare)?;
    let token = token(run)?;
    let joined = ask_to_join(run, spare, &token)?;
    let id = joined["node_id"].as_u64().context("a joined node has a number")?.to_string();
    finish(run, spare, &token, voters + 1)?;

    restart_armed(run, MEMBER, crash.point, 0)?;
    lead(run)?;
    until_crashed(run, MEMBER, crash, |run| drop(run.cluster().operator(MEMBER, &["remove", &id])))?;

    recover(run, MEMBER)?;
    until("the removal", STEP_TIMEOUT, || {
        run.cluster().operator(MEMBER, &["remove", &id]).ok()?;
        run.cluster().status(MEMBER).is_ok_and(|status| status.voters == voters).then_some(())
    })?;
    run.kill(spare)?;
    run.cluster_mut().retire(spare);
    Ok(MEMBER)
}

/// Makes `MEMBER` the leader.
fn lead(run: &ChaosRun) -> Result<()> {
    until("the lead of the node that admits", STEP_TIMEOUT, || {
        let leads = run.cluster().leader() == Some(MEMBER);
        if !leads {
            make_leader(run, MEMBER);
        }
        leads.then_some(())
    })
}

fn token(run: &ChaosRun) -> Result<String> {
    let token = run.cluster().operator(MEMBER, &["token"])?;
    Ok(token["token"].as_str().context("token gives a token")?.to_owned())
}

fn ask_to_join(run: &ChaosRun, spare: usize, token: &str) -> Result<serde_json::Value> {
    run.cluster().operator(spare, &["join", "--token", token])
}

/// Retries with the same token until the node is a voter. A member rightly refuses to join again.
fn finish(run: &mut ChaosRun, spare: usize, token: &str, voters: u64) -> Result<()> {
    until("the node votes", STEP_TIMEOUT, || {
        let status = run.cluster().status(spare);
        // A node has no status until it is a member.
        if status.is_err() {
            let _ = ask_to_join(run, spare, token);
        }
        // A replacement does not change the number of voters, so only the role shows that it has happened.
        status.is_ok_and(|status| status.ready && status.voters == voters && status.role != "learner").then_some(())
    })
    .with_context(|| format!("node {spare} does not become a member"))?;
    run.wait_responses(20)
}
