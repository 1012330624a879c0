//! `cargo xtask emulate`: runs the arm64 program under qemu-user. The tests themselves run on the host, and start it through a script.
//!
//! No binfmt handler is needed, so the program cannot start itself, as `lockstep dev` does.

use crate::environment::{cargo_for, checkout, run, target};
use crate::install_test::check_version;
use crate::nextest::run_tests;
use crate::platform::Platform;
use crate::selection::Selection;
use crate::summary::Summary;
use anyhow::{Context as _, Result, bail};
use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;

const PLATFORM: Platform = Platform::Arm64;
/// The main job, and the golden archives.
const TESTS: &str = "test(/^(smoke|recorded|legacy)::/)";

/// Tests shift a node's clock with a preloaded library. The program gets its own build of it, and the emulator none.
const LAUNCHER: &str = r#"#!/bin/sh
here="${0%/*}"
# Emulated nodes can be too slow to keep a leader with the default heartbeats.
if [ "$1 $2" = "server --config" ] && ! grep -q heartbeat_ms "$3"; then
    grep -q '^\[limits\]' "$3" || printf '\n[limits]\n' >> "$3"
    sed -i '/^\[limits\]/a heartbeat_ms = 400' "$3"
fi
set -- "$here/program" "$@"
if [ -n "$LD_PRELOAD" ]; then
    unset LD_PRELOAD
    set -- -E "LD_PRELOAD=$here/faults.so" "$@"
fi
# The processor of Graviton2. qemu's default has pointer authentication, which is slow to emulate.
exec qemu-aarch64 -cpu neoverse-n1 -L "$here/sysroot" -0 lockstep "$@"
"#;

/// Checks the program of `--binary`, or else an unoptimized build. `--no-run` only builds that.
pub fn emulate(arguments: &[String]) -> Result<()> {
    match arguments {
        [] => check(&build()?),
        [option] if option == "--no-run" => build().map(drop),
        [option, binary] if option == "--binary" => check(Path::new(binary)),
        _ => bail!("unknown options {}: emulate [--binary FILE | --no-run]", arguments.join(" ")),
    }
}

fn build() -> Result<PathBuf> {
    run(cargo_for(PLATFORM, "build")?.args(["--locked", "--package", "lockstep", "--bin", "lockstep"]))?;
    Ok(target()?.join(PLATFORM.tuple()).join("debug/lockstep"))
}

/// Runs the tests with an arm64 program.
pub fn check(binary: &Path) -> Result<()> {
    PLATFORM.check_program(binary)?;
    let launcher = write_launcher(binary)?;
    run(Command::new(&launcher).arg("--version"))
        .context("cannot emulate the program: this needs Debian's qemu-user")?;
    check_version(&launcher)?;

    let mut selection = Selection::default().in_targets(&["cluster"]).matching(TESTS);
    // Emulated nodes are slow enough without other clusters beside them.
    selection.run_options.push("--test-threads=1".to_owned());
    Summary::of(|summary| run_tests(&selection, &[("LOCKSTEP_TEST_PROGRAM", &launcher)], summary))
}

/// Writes [`LAUNCHER`] and the files that it names. Returns its path.
fn write_launcher(binary: &Path) -> Result<PathBuf> {
    let directory = std::path::absolute(target()?.join("emulation"))?;
    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }
    fs::create_dir_all(&directory)?;
    symlink(binary.canonicalize()?, directory.join("program"))?;
    symlink(PLATFORM.sysroot()?, directory.join("sysroot"))?;

    let mut compiler = Command::new(PLATFORM.tool("gcc"));
    compiler.args(["-O2", "-shared", "-fPIC", "-o"]).arg(directory.join("faults.so"));
    run(compiler.arg(checkout().join("tests/shim/faults.c")))?;

    let launcher = directory.join("lockstep");
    fs::write(&launcher, LAUNCHER)?;
    fs::set_permissions(&launcher, fs::Permissions::from_mode(0o755))?;
    Ok(launcher)
}
