//! The commands that run tests. CONTRIBUTING.md describes the tiers; the third one is [`crate::soak`].

use crate::builds::Build;
use crate::environment::{checkout, note, plain_cargo, run};
use crate::nextest::{FIRST_TIER, SECOND_TIER, run_tests};
use crate::prerequisites::Prerequisite::{self, Clients, Networks, Program};
use crate::selection::Selection;
use crate::summary::Summary;
use crate::version::{DEVELOPMENT, VERSION};
use crate::{coverage, tasks};
use anyhow::{Context as _, Result, bail, ensure};
use std::path::{Path, PathBuf};

const VERIFY: &str = "`cargo xtask verify`: linters, conformance, golden data, cluster and chaos tests, simulations, other people's clients and servers";
const SOAK: &str = "`cargo xtask soak`: full chaos, every crash point and planted bug, many seeds, fuzzing, upgrades";
/// The test targets of `cargo xtask interop`.
const INTEROP: [&str; 2] = ["interop", "incidents"];

/// Runs the first tier, or the tests of both tiers that the arguments select.
pub fn test(arguments: &[String], summary: &mut Summary) -> Result<()> {
    if arguments.iter().any(|word| word == "--doc") {
        return run(Build::Test.cargo("test")?.args(arguments.iter().filter(|word| *word != "--no-faulty")));
    }

    let mut selection = Selection::parse(arguments)?;
    if selection.is_everything() {
        summary.omit(VERIFY);
        summary.omit(SOAK);
        selection = selection.matching(FIRST_TIER).quick();
    } else if selection.is_of_single_packages() {
        summary.omit("the tests of other packages");
        selection = selection.quick();
    } else if !INTEROP.iter().any(|target| selection.names_target(target)) {
        // A name filter that happens to match an interop test must not fetch that suite's servers.
        summary.omit("tests that the arguments do not select, and those of `cargo xtask interop`");
        selection = selection.matching(&format!("not (binary({}))", INTEROP.join(") | binary(")));
    }
    with_notes(|variables| run_tests(&selection, variables, summary)).map(drop)
}

/// Runs the linters and the first two tiers.
pub fn verify(summary: &mut Summary) -> Result<()> {
    let downloads = Prerequisite::SMALL_DOWNLOADS.into_iter().chain(Prerequisite::LARGE_DOWNLOADS);
    let notes = with_notes(|variables| {
        lint_and_first_tier(downloads.collect(), variables, summary)?;
        run_tests(&Selection::default().matching(SECOND_TIER), variables, summary)
    })?;

    outside_of_nextest(summary)?;
    summary.step("table of operations", || coverage::report(&notes, false))
}

/// Runs the linters, and then what `cargo xtask test` runs. Stops at the first failure.
pub fn lint_and_first_tier(
    downloads: Vec<Prerequisite>,
    variables: &[(&str, &Path)],
    summary: &mut Summary,
) -> Result<()> {
    summary.omit(SOAK);
    let mut run = || {
        tasks::lint_without_compiling(summary)?;

        // Downloads mostly wait, so they run beside the compiler. They end before any test begins.
        std::thread::scope(|scope| {
            scope.spawn(|| Prerequisite::prefetch(downloads.iter().copied()));
            tasks::build_and_lint(summary)
        })?;

        // The first tier runs on its own, so that it fails if it needs one of the second tier's programs.
        run_tests(&Selection::default().matching(FIRST_TIER), variables, summary)
    };
    run().inspect_err(|_| summary.omit("everything after the step that failed"))
}

/// Runs the tests that nextest cannot run with the others.
pub fn outside_of_nextest(summary: &mut Summary) -> Result<()> {
    summary.step("examples in doc comments", || run(Build::Test.cargo("test")?.args(["--doc", "--quiet"])))?;
    // No other crate has code that depends on the feature `inject`.
    summary.step("faults without injection", || run(plain_cargo("test")?.args(["--package=faults", "--lib"])))
}

/// Runs the tests with other people's servers, and those of incidents.
pub fn interop(arguments: &[String], summary: &mut Summary) -> Result<()> {
    run_tests(&Selection::parse(arguments)?.in_targets(&INTEROP), &[], summary)
}

/// Prints the table of operations, from a conformance run or from its saved notes.
pub fn coverage(arguments: &[String], summary: &mut Summary) -> Result<()> {
    let mut from = None;
    let mut write = false;
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        match word.as_str() {
            "--write" => write = true,
            "--from" => from = Some(PathBuf::from(words.next().context("--from needs a file")?)),
            other => bail!("unknown option {other}: coverage [--write] [--from FILE]"),
        }
    }

    let conformance = Selection::default().in_targets(&["conformance"]);
    let notes = match from {
        Some(notes) => notes,
        None => with_notes(|variables| run_tests(&conformance, variables, summary))?,
    };
    coverage::report(&notes, write)
}

/// Records what this version writes: see `tests/cluster/recorded.rs`.
pub fn record(summary: &mut Summary) -> Result<()> {
    ensure!(!VERSION.ends_with(DEVELOPMENT), "{VERSION} is not a release: set the version in Cargo.toml first");
    let archive = checkout().join(format!("tests/golden/{VERSION}.tar.gz"));
    ensure!(!archive.exists(), "{} exists. If this version is not published yet, remove it first", archive.display());

    summary.step("API of the Rust client", crate::public_api::record)?;
    summary.step("protos", crate::proto_linter::record)?;

    let mut recorder = Build::Test.cargo("test")?;
    for needed in [Program, Networks, Clients] {
        needed.provide(&mut recorder)?;
    }
    recorder.args(["--test", "cluster", "--", "--ignored", "--exact", "recorded::record"]);
    recorder.envs(Build::Test.variables()?).env("LOCKSTEP_TEST_RECORDING", &archive);
    summary.step("recording", || run(&mut recorder))?;
    note(&format!("recorded {}", archive.display()));
    Ok(())
}

/// Calls `tests` with the variable that makes conformance tests note their operations. Returns the file with the notes.
pub fn with_notes(tests: impl FnOnce(&[(&str, &Path)]) -> Result<()>) -> Result<PathBuf> {
    let notes = coverage::fresh_notes()?;
    let outcome = tests(&[(coverage::NOTES_VARIABLE, &notes)]);
    outcome.and(coverage::keep(&notes))
}
