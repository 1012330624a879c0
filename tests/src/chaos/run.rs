//! Runs one scenario with one seed and returns its report.

use super::chaos_run::low_priority_runtime;
use super::report::Report;
use super::scenarios::Make;
use super::{ChaosRun, Length, LoadOptions, Scenario, Setup};
use crate::cluster::NODES_MAX;
use crate::{NodeOptions, Options};
use anyhow::Result;
use rand::SeedableRng as _;
use rand::rngs::StdRng;
use std::path::PathBuf;
use std::time::Instant;

/// Maximum length of each cause in the report.
const CAUSE_CHARS_MAX: usize = 400;

/// Options of a run.
#[derive(Debug, Clone)]
pub struct RunOptions {
    /// Seed of the random choices.
    pub seed: u64,
    /// Length of the run.
    pub length: Length,
    /// Replaces the binary under test.
    pub program: Option<PathBuf>,
    /// Environment variables, as node, name and value. `None` stands for all nodes.
    pub environment: Vec<(Option<usize>, String, String)>,
}

impl RunOptions {
    /// Returns the options of a short run of the binary under test.
    pub fn short(seed: u64) -> Self {
        Self { seed, length: Length::Short, program: None, environment: Vec::new() }
    }

    fn options(&self) -> Options {
        let own = |number| {
            let mine = self.environment.iter().filter(|(node, ..)| node.is_none_or(|node| node == number));
            let environment = mine.map(|(_, name, value)| (name.clone(), value.clone())).collect();
            NodeOptions { environment, ..NodeOptions::default() }
        };
        Options { program: self.program.clone(), each: (0..NODES_MAX).map(own).collect(), ..Options::default() }
    }
}

/// Runs a scenario once. The report contains violations and errors.
pub fn run(make: Make, options: &RunOptions) -> Report {
    run_scenario(&mut *make(), options)
}

/// Like [`run`], with an existing scenario.
pub fn run_scenario(scenario: &mut dyn Scenario, options: &RunOptions) -> Report {
    let begun = Instant::now();
    // Clients can only be created inside a runtime.
    let _entered = low_priority_runtime().enter();

    let mut report = Report {
        scenario: scenario.name().to_owned(),
        seed: options.seed,
        full: options.length == Length::Full,
        ..Report::default()
    };
    let mut setup = Setup {
        options: options.options(),
        load: LoadOptions::default(),
        length: options.length,
        rng: StdRng::seed_from_u64(options.seed),
    };

    let run = scenario.prepare(&mut setup).and_then(|()| ChaosRun::open(setup));
    match run {
        Ok(mut run) => {
            let outcome = scenario.run(&mut run);
            if run.is_aborted {
                report.count(&run.history().records());
            } else {
                finish(&mut run, outcome, &mut report);
                run.check_trails(scenario.loses_records());
            }
            run.finalize(&mut report);
        }
        Err(cause) => report.violations.push(format!("the cluster did not come up: {}", brief(&cause))),
    }

    report.seconds = begun.elapsed().as_secs_f64();
    report
}

fn finish(run: &mut ChaosRun, outcome: Result<()>, report: &mut Report) {
    if let Err(cause) = outcome {
        run.violation(format!("the scenario: {}", brief(&cause)));
    } else if run.observed().is_empty() {
        run.violation("the fault was not seen to do anything");
    }
    if let Err(cause) = run.settle(report) {
        run.violation(format!("the end: {}", brief(&cause)));
        // The checks have not come to the logs, and a panic may be the cause.
        match run.logged_panics() {
            Ok(panics) => run.violations.extend(panics),
            Err(cause) => run.violation(format!("the end: {}", brief(&cause))),
        }
        report.count(&run.history().records());
    }
}

/// Returns the causes of an error, shortened, because quoted logs are also in the directory.
fn brief(error: &anyhow::Error) -> String {
    let causes: Vec<String> =
        error.chain().map(|cause| cause.to_string().chars().take(CAUSE_CHARS_MAX).collect()).collect();
    causes.into_iter().rev().collect::<Vec<_>>().join("; ")
}
