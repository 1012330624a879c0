//! Builds programs with the Rust client of a release, and runs `tests/cluster/released_clients.rs` with them.

use crate::builds::Build;
use crate::environment::{cache, checkout, note, plain_cargo, run};
use crate::releases;
use crate::upgrade::{extract, run_ignored};
use anyhow::{Context as _, Result};
use std::fs;
use std::path::PathBuf;

/// The test in the target `cluster`.
const TEST: &str = "released_clients::programs_of_a_release_work_through_a_leader_kill";
/// The directory of the programs' sources.
const SOURCES: &str = "tests/cluster/released_clients";
/// The directory of the crate `client`: since 0.5.0, and before.
const CLIENT_DIRECTORIES: [&str; 2] = ["crates/tools/client", "crates/client"];

/// Tests the checkout's server with the client of one release.
pub fn test(version: &str) -> Result<()> {
    let commit = &releases::named(version)?.commit;
    let names: &[&str] = if version == "0.1.0" { &["since_0_1"] } else { &["since_0_1", "since_0_2"] };
    let programs = programs(commit, names)?;

    Build::Test.compile(&["lockstep"])?;
    for name in names {
        run_ignored(&[TEST], &programs.join(name))
            .with_context(|| format!("{name} failed with the client of {version}"))?;
    }
    note(&format!("the client of {version} passed"));
    Ok(())
}

/// Returns the directory with the cached programs of a release. Builds them if their source has changed.
fn programs(commit: &str, names: &[&str]) -> Result<PathBuf> {
    let directory = cache()?.join("releases").join(commit).join("clients");
    let source_of = |name: &&str| fs::read_to_string(checkout().join(format!("{SOURCES}/{name}.rs")));
    let sources = names.iter().map(source_of).collect::<Result<Vec<_>, _>>()?;
    let stamp = directory.join("sources.built");
    if fs::read_to_string(&stamp).is_ok_and(|built| built == sources.concat()) {
        return Ok(directory);
    }

    // As examples of the release's crate, the programs get the dependencies of its Cargo.lock.
    note(&format!("building the client of commit {commit}, once"));
    let release = extract(commit, &directory)?;
    fs::write(&stamp, "")?;
    let package = CLIENT_DIRECTORIES.iter().map(|directory| release.join(directory)).find(|path| path.exists());
    let examples = package.with_context(|| format!("commit {commit} has no crate `client`"))?.join("examples");
    fs::create_dir_all(&examples)?;
    for (name, source) in names.iter().zip(&sources) {
        fs::write(examples.join(format!("{name}.rs")), source)?;
    }

    // The releases share their compiled dependencies. The checkout's have other features and profiles.
    let target = cache()?.join("releases/clients-target");
    let mut build = plain_cargo("build")?;
    build.current_dir(&release).env("CARGO_TARGET_DIR", &target).env("CARGO_BUILD_BUILD_DIR", &target);
    build.env("CARGO_INCREMENTAL", "0").env("CARGO_PROFILE_DEV_DEBUG", "false");
    run(build.args(["--locked", "--package=client", "--examples"]))?;

    for name in names {
        fs::copy(target.join("debug/examples").join(name), directory.join(name))?;
    }
    fs::remove_dir_all(release)?;
    fs::write(stamp, sources.concat())?;
    Ok(directory)
}
