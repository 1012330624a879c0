//! `cargo xtask fuzz`: builds the program `fuzz` with coverage counters, and runs its targets one after the other.
//!
//! The inputs that reach new code stay in the cache directory, and the next run starts from them.

use crate::builds::Build;
use crate::environment::{WORKSPACE_WRAPPER, cache, checkout, note, run};
use anyhow::{Context, Result, bail};
use std::process::Command;

/// Memory limit of a target in MiB. It is ten times what all targets need together.
const MEMORY_MAX: u32 = 1024;
/// Longest time for one input, in seconds.
const INPUT_SECONDS_MAX: u32 = 5;
/// Longest input, in bytes. Longer ones reach no other code, and take more time.
const INPUT_BYTES_MAX: u32 = 4096;

/// Runs the named targets, or all: `fuzz [TARGET ...] [--seconds N]`.
pub fn fuzz(arguments: &[String]) -> Result<()> {
    let (build, arguments) = Build::of_campaign(arguments);
    let mut seconds = "60";
    let mut names = Vec::new();
    let mut words = arguments.iter().map(String::as_str);
    while let Some(word) = words.next() {
        match word {
            "--seconds" => seconds = words.next().context("--seconds needs a number")?,
            option if option.starts_with('-') => bail!("unknown option {option}: fuzz [TARGET ...] [--seconds N]"),
            name => names.push(name.to_owned()),
        }
    }
    let seconds: u32 = seconds.parse().context("--seconds needs a number")?;

    let mut lister = command(build)?;
    if names.is_empty() {
        let listed = lister.output().context("cannot start the program fuzz")?;
        names = String::from_utf8(listed.stdout)?.lines().map(str::to_owned).collect();
    }

    let failed: Vec<_> = names.iter().filter(|name| run_target(name, seconds, build).is_err()).collect();
    if !failed.is_empty() {
        bail!("failed: {failed:?}. Copy the input to tests/fuzz/corpus/TARGET/, under a name that says what is wrong");
    }
    Ok(())
}

/// Builds the program, and returns its command. Without a target, it lists them.
///
/// Only crates of the workspace are compiled apart from the other builds, because only they have counters.
pub fn command(build: Build) -> Result<Command> {
    let wrapper = checkout().join("tests/fuzz/instrument");
    let options = ["--features", "fuzz/engine", "--bin", "fuzz"];
    run(build.cargo("build")?.args(options).env(WORKSPACE_WRAPPER, wrapper))?;
    Ok(Command::new(build.path("fuzz")?))
}

/// Runs one target.
pub fn run_target(name: &str, seconds: u32, build: Build) -> Result<()> {
    note(&format!("fuzzing {name} for {seconds} s"));
    let directory = cache()?.join("fuzz").join(name);
    // An input that fails stays among the others, so that every run fails until the fault is fixed.
    let failure_prefix = directory.join("found-");
    let dictionary = directory.with_extension("dictionary");

    let mut fuzz = command(build)?;
    fuzz.env("LOCKSTEP_FUZZ_TARGET", name).env("LOCKSTEP_FUZZ_SEEDS", &directory);
    fuzz.arg(format!("-dict={}", dictionary.display())).arg(format!("-artifact_prefix={}", failure_prefix.display()));
    fuzz.arg(format!("-max_total_time={seconds}")).arg(format!("-timeout={INPUT_SECONDS_MAX}"));
    fuzz.arg(format!("-max_len={INPUT_BYTES_MAX}")).arg(format!("-rss_limit_mb={MEMORY_MAX}"));
    let corpus = checkout().join("tests/fuzz/corpus").join(name);
    run(fuzz.args(["-print_final_stats=1", "-verbosity=1"]).arg(&directory).args(corpus.exists().then_some(corpus)))
}
