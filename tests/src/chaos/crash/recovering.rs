//! Crashes of a node that continues a cluster alone. The next start completes the recovery.

use super::arm::{Crash, STEP_TIMEOUT, disarm, start_armed};
use super::leading::operate_until_crashed;
use crate::chaos::ChaosRun;
use crate::{ACCOUNT, until};
use anyhow::{Context as _, Result};

/// Two spare nodes become a cluster of their own. One is lost, and the other one crashes while it recovers.
/// Returns `survivor`, the node that crashed.
pub(super) fn crash(run: &mut ChaosRun, crash: Crash, survivor: usize) -> Result<usize> {
    let lost = survivor + 1;
    run.start(survivor)?;
    run.cluster().operator(survivor, &["init", "--account", ACCOUNT])?;
    run.start(lost)?;
    run.cluster().join(lost, survivor)?;
    let both_vote = || run.cluster().status(survivor).is_ok_and(|status| status.voters == 2).then_some(());
    until("a cluster of two", STEP_TIMEOUT, both_vote)?;
    run.kill(lost)?;
    run.kill(survivor)?;

    start_armed(run, survivor, crash.point, 0)?;
    operate_until_crashed(run, survivor, crash, &["recover", "--yes"])?;

    // The next start must complete the recovery without a second command.
    disarm(run, survivor);
    run.start(survivor)?;
    run.wait_ready(survivor).with_context(|| format!("node {survivor} does not complete its recovery"))?;

    // Free both spare nodes. The lost one is stopped already.
    for node in [survivor, lost] {
        let data = run.cluster().zones()[node].data.clone();
        if node == survivor {
            run.kill(node)?;
        }
        run.cluster_mut().retire(node);
        std::fs::remove_dir_all(data)?;
    }
    Ok(survivor)
}
