//! Each mutating operation and operator command, as the only lost write, is repeated or named by `lost-writes merge`.
//!
//! A case saves a snapshot, makes one write, and saves another. A second cluster restores the first file and merges the
//! second. Unless the merge names the write as `manual`, read operations must then show it there. So the verdict does not
//! depend on the merge's own comparison. Conversely, a merge names nothing if the lost side has only read.
//!
//! `lost_writes/cases.toml` has the cases, and the exemptions with their reasons. The requests are those of the other sweeps.

mod cases;
mod coverage;
mod facts;
mod histories;
mod inputs;
mod player;
mod provider;
mod report;
mod run;
mod verdict;

use anyhow::Result;
use cases::Cases;
use run::Run;

/// Each script has its own account, and a fork loses one write of each account.
#[tokio::test(flavor = "multi_thread")]
async fn a_merge_repeats_or_names_each_operation() -> Result<()> {
    let cases = Cases::read()?;
    let mut run = Run::start(&cases, &cases.together).await?;
    run.check_coverage()?;
    run.play().await
}

/// The scripts have a valid call of every mutating operation, so they also serve the sweep of the quota `storage-bytes`.
#[tokio::test(flavor = "multi_thread")]
async fn storage_bytes_rejects_every_creation_and_no_revocation() -> Result<()> {
    let cases = Cases::read()?;
    Run::start(&cases, &cases.together).await?.play_without_room().await
}

/// Commands change what belongs to no account, so each has a fork of its own. So has signing in, which needs another cluster.
#[tokio::test(flavor = "multi_thread")]
async fn a_merge_repeats_or_names_each_operator_command() -> Result<()> {
    let cases = Cases::read()?;
    play_alone(&cases, &cases.alone).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "runs in the soak"]
async fn a_merge_repeats_or_names_each_operation_in_its_own_fork() -> Result<()> {
    let cases = Cases::read()?;
    play_alone(&cases, &cases.together).await
}

/// Plays each script on a cluster of its own.
async fn play_alone(cases: &Cases, scripts: &[cases::Script]) -> Result<()> {
    let mut failures = Vec::new();
    for script in scripts.chunks(1) {
        let run = Run::start(cases, script).await?;
        failures.extend(run.play().await.err().map(|error| format!("{error:#}")));
    }
    anyhow::ensure!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}
