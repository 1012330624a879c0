//! `cargo xtask boot-test`: the life of the Debian package under a real systemd, in an emulated machine without a network.
//!
//! `tests/boot/guest.sh` has the steps and their checks. This file makes the packages, and boots the machine once for each phase.

mod guest;
mod qemu;

use crate::builds::Build;
use crate::environment::{checkout, note, run, target};
use crate::version::VERSION;
use crate::{cargo_deb, notices, package, releases, upgrade};
use anyhow::{Context as _, Result, bail, ensure};
use guest::Guest;
use std::fs;
use std::path::Path;
use std::process::Command;

/// The functions of `guest.sh`, in their order. Each ends with a reboot, a power cut or a shutdown.
const PHASES: [&str; 3] = ["first_boot", "after_reboot", "after_power_cut"];

/// What a Debian package is made of.
struct Package<'a> {
    sources: &'a Path,
    version: &'a str,
    program: &'a Path,
}

/// Tests the program of `--binary`, or else the build of the tests.
pub fn boot_test(arguments: &[String]) -> Result<()> {
    match arguments {
        [] => {
            Build::Test.compile(&["lockstep"])?;
            check(&Build::Test.path("lockstep")?)
        }
        [option, binary] if option == "--binary" => check(Path::new(binary)),
        _ => bail!("unknown options {}: boot-test [--binary FILE]", arguments.join(" ")),
    }
}

/// Runs all phases, even after a failed check. A failure keeps the machine's disk and logs.
pub fn check(program: &Path) -> Result<()> {
    Guest::check_host()?;
    let directory = std::path::absolute(target()?.join("boot-test"))?;
    if directory.exists() {
        fs::remove_dir_all(&directory)?;
    }

    let files = directory.join("files");
    write_files(program, &files, &directory.join("parts"))?;
    let guest = Guest::create(&directory, &files)?;

    let mut failures = Vec::new();
    for phase in PHASES {
        note(&format!("booting for {phase}"));
        let console = guest.boot(phase)?;
        console.lines().filter(|line| is_result(line)).for_each(note);
        failures.extend(failures_in(&console, phase));
    }

    ensure!(failures.is_empty(), "{}\nThe consoles are in {}", failures.join("\n"), directory.display());
    Ok(fs::remove_dir_all(directory)?)
}

/// Writes what the machine finds in /mnt: its script, today's package, and that of the latest release.
fn write_files(program: &Path, files: &Path, parts: &Path) -> Result<()> {
    fs::create_dir_all(files)?;
    fs::copy(checkout().join("tests/boot/guest.sh"), files.join("guest.sh"))?;
    pack(&Package { sources: &checkout(), version: VERSION, program }, parts, &files.join("current.deb"))?;

    let release = releases::earlier()?.into_iter().next().context("tests/golden has no earlier release")?;
    let previous = Package {
        sources: &upgrade::extract(&release.commit, parts)?,
        version: &release.version,
        program: &upgrade::released_program(&release.commit)?,
    };
    pack(&previous, parts, &files.join("previous.deb"))?;
    Ok(fs::remove_dir_all(parts)?)
}

/// Makes a package that is quick to unpack in emulation: it has no symbols and no notices, and gzip in place of xz.
fn pack(package: &Package<'_>, parts: &Path, out: &Path) -> Result<()> {
    let built = parts.join("release");
    package::write(&built, &[(notices::FILE, "")])?;
    run(Command::new("strip").arg(package.program).arg("-o").arg(built.join("lockstep")))?;

    let mut deb = cargo_deb::command(package.sources, package.version, parts)?;
    run(deb.args(["--fast", "--compress-type", "gz", "--output"]).arg(out))
}

fn is_result(line: &str) -> bool {
    line.starts_with("ok: ") || line.starts_with("FAILED: ")
}

/// Returns the failed checks of a phase. A phase that stops before its last line has failed too.
fn failures_in(console: &str, phase: &str) -> Vec<String> {
    let mut failures: Vec<String> =
        console.lines().filter(|line| line.contains("FAILED: ")).map(str::to_owned).collect();
    if !console.contains(&format!("finished: {phase}")) {
        failures.push(format!("FAILED: {phase} did not finish"));
    }
    failures
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phase_passes_only_if_it_finishes_without_a_failed_check() {
        for (console, expected) in [
            ("ok: a\r\nfinished: first_boot\r\n", vec![]),
            ("FAILED: a\r\nok: b\r\nfinished: first_boot\r\n", vec!["FAILED: a"]),
            ("ok: a\r\n", vec!["FAILED: first_boot did not finish"]),
        ] {
            assert_eq!(failures_in(console, "first_boot"), expected, "{console}");
        }
    }
}
