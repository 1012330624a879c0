//! Crashes of a running node: as follower, as leader, in an election, in a transfer of leadership, and in a keyring
//! rotation.

use super::arm::{Crash, STEP_TIMEOUT, has_crashed, id, recover, restart_armed, wait_crash};
use crate::chaos::ChaosRun;
use crate::{Process, program, until};
use anyhow::{Result, bail, ensure};
use std::time::{Duration, Instant};

/// Maximum number of passes before the crash at a frequent point.
const PASSES_MAX: usize = 40;
/// The same for a point of atomic writes, which are few in the load.
const ATOMIC_PASSES_MAX: usize = 4;
/// Maximum number of killed leaders until the armed node votes.
const ELECTIONS_MAX: usize = 8;

/// A serving follower crashes.
pub(super) fn follow(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    crash_follower(run, crash, PASSES_MAX)
}

/// A follower crashes in an atomic write.
pub(super) fn write_values(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    crash_follower(run, crash, ATOMIC_PASSES_MAX)
}

fn crash_follower(run: &mut ChaosRun, crash: Crash, passes_max: usize) -> Result<usize> {
    let node = run.follower()?;
    let passes = run.pick(passes_max) as u64;
    restart_armed(run, node, crash.point, passes)?;
    wait_crash(run, node, crash.point)?;
    Ok(node)
}

/// An armed follower becomes leader and crashes. It may crash earlier if followers pass the point as well.
pub(super) fn lead(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    let passes = run.pick(PASSES_MAX) as u64;
    restart_armed(run, node, crash.point, passes)?;
    until_crashed(run, node, crash, |run| {
        if run.cluster().leader() != Some(node) {
            make_leader(run, node);
        }
    })?;
    Ok(node)
}

/// The leader is killed, and a voter crashes.
pub(super) fn vote(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;

    // The node may have voted already if its start took long.
    for _ in 0..ELECTIONS_MAX {
        if has_crashed(run, node, crash.point)? {
            recover(run, node)?;
            return Ok(node);
        }

        let leader = run.cluster().wait_leader()?;
        if leader == node {
            // A candidate sends vote requests and does not respond to any.
            let other = (node + 1) % 3;
            make_leader(run, other);
            continue;
        }

        run.kill(leader)?;
        // A new leader needs the votes of both remaining nodes, so the election is over when there is one.
        let begun = Instant::now();
        while !has_crashed(run, node, crash.point)? && run.cluster().leader().is_none() {
            ensure!(begun.elapsed() < STEP_TIMEOUT, "two nodes of three elect no leader in {STEP_TIMEOUT:?}");
            run.run_for(Duration::from_millis(20));
        }
        run.start(leader)?;
    }
    bail!("{ELECTIONS_MAX} elections passed")
}

/// The armed node receives the leadership and transfers it, in turn. It may also win an election, which passes neither point.
pub(super) fn hand_over(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    let other = (node + 1) % 3;
    until_crashed(run, node, crash, |run| {
        let next = if run.cluster().leader() == Some(node) { other } else { node };
        make_leader(run, next);
    })?;
    Ok(node)
}

/// The armed node crashes in a keyring rotation. After its restart the rotation succeeds.
pub(super) fn rotate(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    until_crashed(run, node, crash, |run| rotate_at(run, node))?;

    recover(run, node)?;
    let rotated = || run.cluster().operator(node, &["rotate-keyring"]).ok();
    until("a rotation after the crash", STEP_TIMEOUT, rotated)?;
    run.wait_responses(30)?;
    Ok(node)
}

/// Another node rotates the keyring, and the armed node crashes while it stores the new version.
pub(super) fn take_keyring(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    let other = (node + 1) % 3;
    until_crashed(run, node, crash, |run| rotate_at(run, other))?;
    Ok(node)
}

/// The armed node leads during repeated keyring rotations.
pub(super) fn retire(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    until_crashed(run, node, crash, |run| {
        if run.cluster().leader() != Some(node) {
            make_leader(run, node);
        }
        rotate_at(run, (node + 1) % 3);
    })?;
    Ok(node)
}

/// The armed node crashes while it renews its certificate. After its restart the renewal succeeds.
pub(super) fn renew(run: &mut ChaosRun, crash: Crash) -> Result<usize> {
    let node = run.follower()?;
    restart_armed(run, node, crash.point, 0)?;
    until_crashed(run, node, crash, |run| drop(run.cluster().operator(node, &["renew-certificate"])))?;
    Ok(node)
}

/// Repeats a step until the node has crashed.
pub(super) fn until_crashed(
    run: &mut ChaosRun,
    node: usize,
    crash: Crash,
    mut step: impl FnMut(&mut ChaosRun),
) -> Result<()> {
    let begun = Instant::now();
    while !has_crashed(run, node, crash.point)? {
        if begun.elapsed() > STEP_TIMEOUT {
            bail!("waited {STEP_TIMEOUT:?} in vain: the crash of node {node}");
        }
        step(run);
        run.run_for(Duration::from_millis(50));
    }
    Ok(())
}

/// Repeats a command of `lockstep operator` until the node has crashed. The command would then wait minutes for the node, so it is killed.
pub(super) fn operate_until_crashed(run: &mut ChaosRun, node: usize, crash: Crash, arguments: &[&str]) -> Result<()> {
    let mut argv = vec![program().display().to_string(), "operator".to_owned()];
    argv.extend(arguments.iter().map(ToString::to_string));
    argv.push(format!("--node={}", run.cluster().zones()[node].data.display()));
    let log = run.cluster().directory().join("operator.log");

    let mut command = Process::start(&argv, &[], &log)?;
    until_crashed(run, node, crash, |_| {
        // The node rejects the command until it has noticed that it has no leader.
        if !command.is_running() {
            command = Process::start(&argv, &[], &log).expect("it has started before");
        }
    })
}

/// Asks for a transfer of leadership. Ignores errors, because the node may still be starting, or crash meanwhile.
pub(super) fn make_leader(run: &ChaosRun, node: usize) {
    let asked = run.cluster().leader().unwrap_or(node);
    let _ = run.cluster().operator(asked, &["transfer", "--to", &id(node)]);
}

fn rotate_at(run: &ChaosRun, node: usize) {
    let _ = run.cluster().operator(node, &["rotate-keyring"]);
}
