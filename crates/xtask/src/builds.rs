//! The builds of the workspace. Commands that use the same one share everything that it has compiled.
//!
//! `docs/decisions/0163-tests-share-one-build.md` has the reasons.

use crate::environment::{cargo, cargo_for_tests, note, run, target};
use anyhow::Result;
use std::path::PathBuf;
use std::process::Command;

/// Crash points and planted bugs, and the tests that plain `cargo test` leaves out because they need other programs.
pub const TEST_FEATURES: &str = "lockstep/inject,simulation/inject,tests/second-tier,keystore/softhsm";
/// The same, without the suites that have no test of the first tier.
const QUICK_FEATURES: &str = "lockstep/inject,tests/programs,keystore/softhsm";
/// The option with which a campaign reuses the build of the tests, instead of compiling an optimized one.
const UNOPTIMIZED: &str = "--unoptimized";

/// A profile with a set of features.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Build {
    /// For development clusters and the first tier. Its `lockstep` has no way to turn a fault on: only `lockstep-faulty` has.
    Quick,
    /// For all tests and clippy. It optimizes replication, and shares with `Quick` all crates that do not depend on that.
    Test,
    /// The same, optimized: for chaos and simulations.
    Campaign,
    /// Optimized, without faults: for benchmarks.
    Product,
}

impl Build {
    /// Returns the build that the arguments of a campaign select, and the other arguments.
    pub fn of_campaign(arguments: &[String]) -> (Self, Vec<String>) {
        let others: Vec<String> = arguments.iter().filter(|word| *word != UNOPTIMIZED).cloned().collect();
        let build = if others.len() < arguments.len() { Self::Test } else { Self::Campaign };
        (build, others)
    }

    /// Returns the options that select packages. With `--workspace`, dependencies have the same features whichever targets are built.
    pub fn packages(self) -> &'static [&'static str] {
        match self {
            Self::Quick => &["--workspace", "--features", QUICK_FEATURES],
            Self::Test | Self::Campaign => &["--workspace", "--features", TEST_FEATURES],
            Self::Product => &["--workspace"],
        }
    }

    /// Returns cargo's profile.
    pub fn profile(self) -> &'static str {
        match self {
            Self::Quick => "dev",
            Self::Test => "test",
            Self::Campaign | Self::Product => "release",
        }
    }

    fn is_optimized(self) -> bool {
        self.profile() == "release"
    }

    /// Returns `cargo <subcommand>` for this build.
    pub fn cargo(self, subcommand: &str) -> Result<Command> {
        let mut command = if self.is_optimized() { cargo(subcommand)? } else { cargo_for_tests(subcommand)? };
        command.args(self.packages()).args(["--profile", self.profile()]);
        Ok(command)
    }

    /// Builds programs of the workspace.
    pub fn compile(self, programs: &[&str]) -> Result<()> {
        if !self.is_optimized() && !self.path("lockstep")?.exists() {
            note("first build: about 15 minutes on two cores; later builds compile only what has changed");
        }
        run(self.cargo("build")?.args(programs.iter().flat_map(|name| ["--bin", name])))
    }

    /// Returns the path of a program.
    pub fn path(self, program: &str) -> Result<PathBuf> {
        let directory = if self.is_optimized() { "release" } else { "debug" };
        Ok(target()?.join(directory).join(program))
    }

    /// Returns the variables that name the programs under test.
    pub fn variables(self) -> Result<[(&'static str, PathBuf); 2]> {
        Ok([("LOCKSTEP_TEST_PROGRAM", self.path("lockstep")?), ("LOCKSTEP_TEST_FAULTY", self.path("lockstep-faulty")?)])
    }
}
