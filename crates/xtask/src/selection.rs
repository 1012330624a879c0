//! A selection of tests, in the options of nextest.

use crate::builds::Build;
use anyhow::{Context as _, Result};

/// Packages whose tests need features or programs of the whole workspace.
const NEED_WORKSPACE: [&str; 2] = ["simulation", "tests"];
/// The package that gives all others the features of the whole workspace, so that they share its compiled dependencies.
const WORKSPACE_FEATURES: &str = "workspace-features";

/// Which tests run, and how.
#[derive(Debug, Default)]
pub struct Selection {
    /// Packages that are named. Only they are built.
    packages: Vec<String>,
    /// Filtersets, all of which a test must match.
    filters: Vec<String>,
    /// Options of cargo that select nothing.
    build_options: Vec<String>,
    /// Other options of cargo, and parts of names.
    cargo_options: Vec<String>,
    /// Options after `--` that select tests.
    harness_options: Vec<String>,
    /// Options that only `nextest run` takes.
    pub run_options: Vec<String>,
    /// True if [`Build::Quick`] has all of the tests.
    is_quick: bool,
    /// True if the tests are only built and listed.
    pub only_lists: bool,
}

impl Selection {
    /// Reads the arguments of `cargo test`, and nextest's `-E`.
    pub fn parse(arguments: &[String]) -> Result<Self> {
        let mut selection = Self::default();
        let mut is_for_harness = false;
        let mut words = arguments.iter().map(String::as_str);
        while let Some(word) = words.next() {
            let (option, attached) = word.split_once('=').map_or((word, None), |(option, value)| (option, Some(value)));
            let mut value = || attached.or_else(|| words.next()).with_context(|| format!("{option} needs a value"));
            match option {
                "--" => is_for_harness = true,
                // These are ignored: all tests share one build, and a failure stops no other test.
                "--no-faulty" | "--workspace" | "--no-fail-fast" => {}
                "--list" | "--no-run" => selection.only_lists = true,
                "-p" | "--package" => selection.packages.push(value()?.to_owned()),
                "-E" => selection.filters.push(value()?.to_owned()),
                "-j" | "--jobs" => selection.build_options.push(format!("--build-jobs={}", value()?)),
                "--locked" | "--offline" | "--frozen" | "--timings" | "-v" | "--verbose" => {
                    selection.build_options.push(word.to_owned())
                }
                "--test-threads" | "--color" => selection.run_options.push(format!("{option}={}", value()?)),
                "--nocapture" | "--no-capture" => selection.run_options.push("--no-capture".to_owned()),
                "--show-output" => selection.run_options.push("--success-output=final".to_owned()),
                "-q" | "--quiet" => selection.run_options.push("--status-level=fail".to_owned()),
                "--skip" => selection.harness_options.extend([option, value()?].map(str::to_owned)),
                _ if is_for_harness => selection.harness_options.push(word.to_owned()),
                _ => selection.cargo_options.push(word.to_owned()),
            }
        }
        Ok(selection)
    }

    /// Returns true if no argument narrows it.
    pub fn is_everything(&self) -> bool {
        [&self.cargo_options, &self.packages, &self.filters, &self.harness_options].iter().all(|list| list.is_empty())
    }

    /// Returns true if it names packages, and they can be built without the others.
    pub fn is_of_single_packages(&self) -> bool {
        !self.packages.is_empty() && !self.packages.iter().any(|name| NEED_WORKSPACE.contains(&name.as_str()))
    }

    /// Uses the build of development clusters, which lacks the suites of the second tier.
    pub fn quick(mut self) -> Self {
        self.is_quick = true;
        self
    }

    /// Returns the build of the tests, and of the programs that they start.
    pub fn build(&self) -> Build {
        if self.is_quick { Build::Quick } else { Build::Test }
    }

    /// Returns true if an option `--test` names this target.
    pub fn names_target(&self, target: &str) -> bool {
        let words: Vec<&str> = self.cargo_options.iter().flat_map(|option| option.split('=')).collect();
        words.windows(2).any(|pair| pair == ["--test", target])
    }

    /// Keeps only the tests that match a filterset. `default()` is the first tier.
    pub fn matching(mut self, filter: &str) -> Self {
        self.filters.push(filter.to_owned());
        self
    }

    /// Builds only these test targets.
    pub fn in_targets(mut self, targets: &[&str]) -> Self {
        self.cargo_options.extend(targets.iter().map(|target| format!("--test={target}")));
        self
    }

    /// Returns nextest's arguments for those of the tests that also match `filter`.
    pub fn arguments(&self, filter: &str) -> Vec<String> {
        let mut filters = self.filters.clone();
        filters.push(filter.to_owned());

        // Named packages are built alone. If one needs the whole workspace, a filter selects their tests instead.
        let mut arguments: Vec<String> = self.build().packages().iter().map(ToString::to_string).collect();
        if self.is_of_single_packages() {
            let packages = self.packages.iter().map(String::as_str).chain([WORKSPACE_FEATURES]);
            arguments = packages.map(|name| format!("--package={name}")).collect();
            arguments.push(format!("--features={WORKSPACE_FEATURES}/xtask"));
        } else if !self.packages.is_empty() {
            filters.push(format!("package({})", self.packages.join(") | package(")));
        }

        arguments.push(format!("--cargo-profile={}", self.build().profile()));
        arguments.push(format!("--filterset=({})", filters.join(") & (")));
        arguments.extend(self.build_options.iter().chain(&self.cargo_options).cloned());
        arguments.push("--".to_owned());
        arguments.extend(self.harness_options.iter().cloned());
        arguments
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn options_of_cargo_test_become_those_of_nextest() {
        for (given, selecting, running) in [
            ("--no-faulty --lib stages", "BUILD --filterset=(x) --lib stages --", ""),
            (
                "-p kms -- a --skip=b",
                "--package=kms --package=workspace-features --features=workspace-features/xtask --cargo-profile=test --filterset=(x) -- a --skip b",
                "",
            ),
            ("-p kms --package=tests", "BUILD --filterset=(x) & (package(kms) | package(tests)) --", ""),
            ("-E a|b -- --test-threads 1", "BUILD --filterset=(a|b) & (x) --", "--test-threads=1"),
            ("--test a -- b --ignored --nocapture", "BUILD --filterset=(x) --test a -- b --ignored", "--no-capture"),
        ] {
            let words: Vec<String> = given.split(' ').map(str::to_owned).collect();
            let selection = Selection::parse(&words).unwrap();
            let build = format!("{} --cargo-profile=test", Build::Test.packages().join(" "));
            assert_eq!(selection.arguments("x").join(" "), selecting.replace("BUILD", &build));
            assert_eq!(selection.run_options.join(" "), running);
        }
        assert!(Selection::parse(&["--locked".to_owned()]).unwrap().is_everything());
        assert!(Selection::parse(&["-p".to_owned()]).is_err());
    }
}
