//! The rolling upgrade from the previous release: builds its program once, and runs `tests/cluster/upgrade.rs` with it.

use crate::environment::{build_product, cache, cargo, cargo_for_tests, checkout, note, program, run, scratch, target};
use anyhow::{Context, Result, ensure};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The commit of version 0.1.0.
const PREVIOUS: &str = "0aa6d2a153cb1fa670631651caa48691235dc47d";
/// The test in the target `cluster`.
const TEST: &str = "upgrade::a_rolling_upgrade_loses_no_write";

/// Upgrades a cluster of the previous release to the checkout's program.
pub fn upgrade_test() -> Result<()> {
    let previous = previous_program()?;
    build_product()?;
    let mut test = cargo_for_tests("test")?;
    test.args(["--release", "--workspace", "--test", "cluster", "--", "--ignored", "--nocapture", "--exact", TEST]);
    test.env("LOCKSTEP_TEST_PROGRAM", program("lockstep")?).env("LOCKSTEP_TEST_PREVIOUS", previous);
    test.envs(scratch().map(|directory| ("TMPDIR", directory)));
    let output = test.stderr(Stdio::inherit()).output().context("cannot start cargo")?;
    let report = String::from_utf8_lossy(&output.stdout);
    // Cargo also succeeds if no test has that name.
    ensure!(output.status.success() && report.contains("ok. 1 passed"), "the upgrade test failed:{report}");
    note("the upgrade test passed");
    Ok(())
}

/// Returns the cached program of the previous release. Builds it if it is missing.
fn previous_program() -> Result<PathBuf> {
    let directory = cache()?.join("releases").join(PREVIOUS);
    let cached = directory.join("lockstep");
    if cached.exists() {
        return Ok(cached);
    }
    note(&format!("building commit {PREVIOUS}, once"));
    let (archive, sources) = (directory.join("sources.tar"), directory.join("sources"));
    fs::create_dir_all(&sources)?;
    run(Command::new("git").current_dir(checkout()).arg("archive").arg("--output").arg(&archive).arg(PREVIOUS))
        .context("the checkout lacks that commit: git fetch --unshallow")?;
    run(Command::new("tar").arg("--extract").arg("--file").arg(&archive).arg("--directory").arg(&sources))?;
    let built = build(&sources)?;
    // The rename is last, so that an interrupted build leaves no program.
    let copy = directory.join("lockstep.new");
    fs::copy(built, &copy)?;
    fs::rename(copy, &cached)?;
    fs::remove_file(archive)?;
    fs::remove_dir_all(sources)?;
    Ok(cached)
}

/// Builds the program of another checkout, unoptimized. Returns its path.
///
/// It shares RocksDB and the compiled dependencies with this checkout. Its own crates have another profile, so their artifacts get
/// other names and replace none of this checkout's.
fn build(sources: &Path) -> Result<PathBuf> {
    let output = sources.join("target");
    let mut command = cargo("build")?;
    command.current_dir(sources).env("CARGO_BUILD_BUILD_DIR", target()?).env("CARGO_TARGET_DIR", &output);
    for entry in fs::read_dir(sources.join("crates"))? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        for setting in ["opt-level=0", "debug=false", "incremental=false", "codegen-units=4"] {
            command.arg("--config").arg(format!("profile.release.package.{name}.{setting}"));
        }
    }
    // With `--workspace`, the dependencies have the same features as in this checkout's build.
    run(command.args(["--release", "--locked", "--workspace", "--bin", "lockstep"]))?;
    Ok(output.join("release/lockstep"))
}
