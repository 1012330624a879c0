//! The upgrade from each release: builds its program once, and runs the upgrade tests of `tests/cluster` with it.

use crate::builds::Build;
use crate::environment::{WORKSPACE_WRAPPER, cache, cargo_for_tests, checkout, note, run, scratch, target};
use crate::releases;
use crate::version::COMMIT_VARIABLE;
use anyhow::{Context, Result, ensure};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The tests in the target `cluster`.
const TESTS: &[&str] = &[
    "upgrade::a_rolling_upgrade_loses_no_write",
    "upgrade::either_version_leads_a_mixed_cluster",
    "upgrade::a_leader_of_a_release_completes_a_stack",
    "audit::an_upgrade_keeps_all_trails",
    "audit::holes::an_upgrade_repairs_the_trails_of_a_release",
    "health::links::an_upgraded_cluster_notices_bad_links_and_deleted_files",
    "removal::a_removal_asks_the_voters_of_a_release",
    "rejoin_upgrade::a_rejoin_that_a_release_has_begun_is_recovered",
    "stored_key_policy::an_incomplete_statement_locks_no_key_and_blocks_no_rollback",
    "region_disasters::replicas_of_a_release_survive_restores",
    "region_disasters::upgraded_regions_are_restored_removed_and_merged",
    "merges::upgrade::an_upgraded_cluster_drops_nothing",
    "merges::upgrade::a_fork_of_a_release_drops_nothing",
    "identities::disasters::an_upgraded_copy_keeps_what_the_backup_of_a_release_lacks",
    "identities::disasters::upgraded_regions_lose_no_identity",
    "restored_values::a_mixed_cluster_restores_only_into_an_existing_resource",
    "restored_values::a_version_that_a_release_has_destroyed_stays_destroyed",
    "canary::plain_values::the_files_of_an_upgraded_cluster_show_no_value",
];

/// The tests of what 0.4.0 has introduced. They need a release without it.
const TESTS_BEFORE_0_4: &[&str] = &[
    "disk_encryption::an_upgraded_cluster_encrypts_one_node_at_a_time",
    "encrypted_files::files_are_encrypted_only_after_the_upgrade",
    "identities::suspension::a_copy_of_a_release_confirms_no_suspension",
    "low_space::an_upgrade_above_the_capacity_alerts_before_it_rejects",
    "offboard_upgrade::offboard_names_the_sessions_of_a_release",
    "stack_upgrade::stacks_of_a_release_need_their_password_once",
    "stored_bytes::the_rows_of_a_release_are_counted_while_they_change",
    "zone::the_directory_of_a_release_gets_faults",
];

/// Tests the checkout's program with that of each named release, or of all.
pub fn upgrade_test(versions: &[String]) -> Result<()> {
    if versions.is_empty() {
        return releases::earlier()?.iter().try_for_each(|release| test_from(&release.version));
    }
    versions.iter().try_for_each(|version| test_from(version))
}

/// Tests the checkout's program with that of one release.
pub fn test_from(version: &str) -> Result<()> {
    let commit = &releases::named(version)?.commit;
    Build::Test.compile(&["lockstep"])?;
    let is_before_0_4 = ["0.1.", "0.2.", "0.3."].iter().any(|minor| version.starts_with(minor));
    let tests = [TESTS, if is_before_0_4 { TESTS_BEFORE_0_4 } else { &[] }].concat();
    run_ignored(&tests, &released_program(commit)?).with_context(|| format!("the upgrade from {version} failed"))?;
    note(&format!("the upgrade from {version} passed"));
    Ok(())
}

/// Runs ignored tests of the target `cluster` with a program from a release.
pub fn run_ignored(tests: &[&str], released: &Path) -> Result<()> {
    let mut test = Build::Test.cargo("test")?;
    test.args(["--test", "cluster", "--"]);
    test.args(["--ignored", "--nocapture", "--test-threads=1", "--exact"]).args(tests);
    test.envs(Build::Test.variables()?).env("LOCKSTEP_TEST_PREVIOUS", released);
    test.envs(scratch().map(|directory| ("TMPDIR", directory)));
    let output = test.stderr(Stdio::inherit()).output().context("cannot start cargo")?;

    // Cargo also succeeds if no test has such a name.
    let report = String::from_utf8_lossy(&output.stdout);
    ensure!(output.status.success() && report.contains(&format!("ok. {} passed", tests.len())), "{report}");
    Ok(())
}

/// Returns the cached program of a release. Builds it if it is missing.
pub fn released_program(commit: &str) -> Result<PathBuf> {
    let directory = cache()?.join("releases").join(commit);
    let cached = directory.join("lockstep");
    if cached.exists() {
        return Ok(cached);
    }

    note(&format!("building commit {commit}, once"));
    let sources = extract(commit, &directory)?;
    let built = build(&sources, commit)?;

    // The rename is last, so that an interrupted build leaves no program.
    let copy = directory.join("lockstep.new");
    fs::copy(built, &copy)?;
    fs::rename(copy, &cached)?;
    fs::remove_dir_all(sources)?;
    Ok(cached)
}

/// Extracts the sources of a commit below a directory. Returns their path.
pub fn extract(commit: &str, directory: &Path) -> Result<PathBuf> {
    let archive = directory.join("sources.tar");
    let sources = directory.join("sources");
    fs::create_dir_all(&sources)?;
    run(Command::new("git").current_dir(checkout()).arg("archive").arg("--output").arg(&archive).arg(commit))
        .context("the checkout lacks that commit: git fetch --unshallow")?;
    // `--touch` gives the files the current time. Otherwise cargo would reuse another release's crates of this version.
    run(Command::new("tar").args(["--extract", "--touch", "--file"]).arg(&archive).arg("--directory").arg(&sources))?;
    fs::remove_file(archive)?;
    Ok(sources)
}

/// Builds the program of another checkout, unoptimized. Returns its path.
///
/// It shares RocksDB and most dependencies with the tests' build. Its own crates have another version, so their artifacts get other
/// names and replace none of this checkout's.
fn build(sources: &Path, commit: &str) -> Result<PathBuf> {
    let output = sources.join("target");
    let mut command = cargo_for_tests("build")?;
    command.current_dir(sources).env("CARGO_BUILD_BUILD_DIR", target()?).env("CARGO_TARGET_DIR", &output);
    command.env(COMMIT_VARIABLE, commit).env_remove(WORKSPACE_WRAPPER);
    command.env("CARGO_INCREMENTAL", "0").env("CARGO_PROFILE_DEV_DEBUG", "false");

    // With `--workspace`, the dependencies have the same features as in this checkout's build.
    run(command.args(["--locked", "--workspace", "--bin", "lockstep"]))?;
    Ok(output.join("debug/lockstep"))
}
