//! Crashes during the promotion of a standby site. The next start completes it.

use super::Step;
use super::arm::{Crash, STEP_TIMEOUT, disarm, start_armed};
use super::leading::{operate_until_crashed, until_crashed};
use crate::chaos::ChaosRun;
use crate::cluster::STANDBY_SITE;
use crate::{ACCOUNT, until};
use anyhow::{Context as _, Result, ensure};

/// Two spare nodes become the sites of a cluster of their own. The first site is lost with a write that the standby lacks, and returns
/// after the promotion.
/// Returns the node that crashed: the standby for `Step::Promote`, the returning node for `Step::Fence`.
pub(super) fn crash(run: &mut ChaosRun, crash: Crash, standby: usize) -> Result<usize> {
    let lost = standby + 1;
    run.start(lost)?;
    run.cluster().operator(lost, &["init", "--account", ACCOUNT])?;
    run.start(standby)?;
    run.cluster().join_by(standby, lost, &["token", "--site", STANDBY_SITE])?;
    run.cluster().wait_role(standby, "standby")?;

    // The credential is the write that the standby lacks.
    run.kill(standby)?;
    run.cluster().operator(lost, &["credential", "create", "--account", ACCOUNT])?;
    run.kill(lost)?;

    // After a crash, the next start must complete the promotion without a second command.
    let promote = ["site", "promote", "--yes"];
    if crash.step == Step::Promote {
        start_armed(run, standby, crash.point, 0)?;
        operate_until_crashed(run, standby, crash, &promote)?;
        disarm(run, standby);
    }
    run.start(standby)?;
    if crash.step == Step::Fence {
        until("the promotion", STEP_TIMEOUT, || run.cluster().operator(standby, &promote).ok())?;
    }
    run.cluster().wait_role(standby, "leader").context("the promotion is not completed")?;

    // The first site returns. It needs no command to reach its crash point, because it fences itself.
    if crash.step == Step::Fence {
        start_armed(run, lost, crash.point, 0)?;
        until_crashed(run, lost, crash, |_| ())?;
        disarm(run, lost);
    }
    run.start(lost)?;
    run.cluster().wait_role(lost, "standby").context("the first site does not rejoin")?;
    ensure!(run.cluster().zones()[lost].data.join("superseded.snapshot").exists(), "its last write is not saved");

    // Free both spare nodes.
    for node in [standby, lost] {
        let data = run.cluster().zones()[node].data.clone();
        run.kill(node)?;
        run.cluster_mut().retire(node);
        std::fs::remove_dir_all(data)?;
    }
    Ok(if crash.step == Step::Fence { lost } else { standby })
}
