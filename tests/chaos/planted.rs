//! `cargo xtask chaos --planted`: plants known bugs. A scenario has to detect each by its invariant, and to pass without it.

use crate::batch_arguments::BatchArguments;
use crate::{isolated, print_line, print_report};
use anyhow::{Result, ensure};
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use tests::chaos::planted::{Planted, in_scenarios, run_planted_with};

/// Timeout for detecting a bug.
const NOTICED_WITHIN: Duration = Duration::from_secs(600);

/// Maximum length of a printed violation, in characters. The report has the whole text.
const VIOLATION_CHARS_MAX: usize = 160;

/// Plants each named bug, or all, and prints the time until it was detected. Before that, the scenario runs without the
/// bug, because a check that always fails proves nothing.
pub(crate) fn run(arguments: &BatchArguments) -> Result<ExitCode> {
    let all = in_scenarios();
    let has_scenario = |name: &str| all.iter().any(|planted| planted.bug.name() == name);
    let unknown: Vec<_> = arguments.names.iter().filter(|name| !has_scenario(name)).collect();
    ensure!(unknown.is_empty(), "no scenario detects these bugs: {unknown:?}");

    let is_wanted = |planted: &&Planted| {
        arguments.names.is_empty() || arguments.names.iter().any(|name| name == planted.bug.name())
    };
    let mut control_runs = BTreeSet::new();
    let mut failed = 0;
    for planted in all.iter().filter(is_wanted) {
        let Planted { bug, invariant, make } = planted;

        // The control run without a bug. `control_runs` has the scenarios that already had theirs.
        if control_runs.insert(make().name()) {
            let mut report = run_planted_with(isolated::run, *make, None, arguments.seed)?;
            report.scenario = format!("planted: nothing, {}", make().name());
            print_report(&report);
            failed += usize::from(!report.violations.is_empty());
            if let Some(path) = &arguments.record {
                report.append(path)?;
            }
        }

        // Try one seed after another, until a run detects the bug or the time is over.
        let begun = Instant::now();
        let mut seed = arguments.seed;
        let mut report = run_planted_with(isolated::run, *make, Some(*bug), seed)?;
        while planted.detection(&report).is_none() && begun.elapsed() < NOTICED_WITHIN {
            let instead = report.violations.first().map_or("no violation".to_owned(), |violation| brief(violation));
            print_line(&format!("{:<28} seed {seed} does not violate {invariant}: {instead}", bug.name()));
            seed += 1;
            report = run_planted_with(isolated::run, *make, Some(*bug), seed)?;
        }
        let detection = planted.detection(&report);
        failed += usize::from(detection.is_none());

        let seconds = begun.elapsed().as_secs_f64();
        let verdict = if detection.is_some() { "noticed" } else { "NOT NOTICED" };
        let what = detection.map_or_else(|| format!("no violation of {invariant}"), brief);
        print_line(&format!("{:<28} {verdict} after {seconds:6.1} s by {:<14} {what}", bug.name(), make().name()));

        report.scenario = format!("planted: {bug}, {}", make().name());
        report.seconds = seconds;
        if let Some(path) = &arguments.record {
            report.append(path)?;
        }
    }
    Ok(if failed == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Returns the beginning of a violation's first line.
fn brief(violation: &str) -> String {
    violation.lines().next().unwrap_or_default().chars().take(VIOLATION_CHARS_MAX).collect()
}
