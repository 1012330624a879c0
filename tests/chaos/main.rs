//! `cargo xtask chaos`: runs fault scenarios against real processes for any length of time.
//!
//! Every run prints its seed, which reproduces its random choices. A run with a violation keeps its directory: logs, data of
//! every node, and the history of every call.

mod arguments;
mod batch_arguments;
mod crash_points;
mod isolated;
mod planted;

use anyhow::Result;
use arguments::Arguments;
use batch_arguments::BatchArguments;
use faults::Bug;
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Instant;
use tests::chaos::planted::{Proof, in_scenarios, proof};
use tests::chaos::scenarios::Make;
use tests::chaos::{Report, RunOptions, crash, net, scenarios, table};

fn main() -> Result<ExitCode> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match words.split_first() {
        Some((word, rest)) if word == "--crash-points" => return crash_points::run(&BatchArguments::parse(rest)?),
        Some((word, rest)) if word == "--planted" => return planted::run(&BatchArguments::parse(rest)?),
        Some((word, _)) if word == "--list-crash-points" => {
            return Ok(list(crash::plan().iter().map(|(point, _)| *point)));
        }
        Some((word, _)) if word == "--list-planted" => {
            return Ok(list(in_scenarios().iter().map(|planted| planted.bug.name())));
        }
        Some((word, _)) if word == "--list-simulated" => {
            let simulated = Bug::ALL.iter().filter(|bug| matches!(proof(**bug), Proof::Simulation));
            return Ok(list(simulated.map(|bug| bug.name())));
        }
        _ => {}
    }

    let arguments = Arguments::parse(std::env::args().skip(1))?;
    if arguments.inside {
        net::go_inside()?;
    }

    let constructors = arguments.scenarios()?;
    if arguments.list {
        for make in scenarios::all() {
            let scenario = make();
            print_line(&format!("{:<8} {}", scenario.name(), scenario.description()));
        }
        return Ok(ExitCode::SUCCESS);
    }

    let reports = run_all(&arguments, &constructors)?;
    // A child of `isolated::run` has written its report to a file, which its parent prints and judges.
    if arguments.inside {
        return Ok(ExitCode::SUCCESS);
    }

    print_line(&format!("\n{}", table(&reports)));
    let found = reports.iter().filter(|report| !report.violations.is_empty()).count();
    Ok(if found == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs the scenarios in turn, each at least once, until the time is over and enough faults took effect.
fn run_all(arguments: &Arguments, constructors: &[Make]) -> Result<Vec<Report>> {
    let begun = Instant::now();
    let mut reports = Vec::new();
    let mut seed = arguments.seed;
    for make in constructors.iter().cycle() {
        let report = run_one(arguments, *make, seed)?;
        if !arguments.inside {
            print_report(&report);
            // If only one scenario runs, also print its faults, whose descriptions include measurements.
            if constructors.len() == 1 && arguments.cycles == 0 {
                report.faults.iter().for_each(|fault| print_line(&format!("         {fault}")));
            }
        }
        if let Some(path) = &arguments.record {
            report.append(path)?;
        }
        reports.push(report);
        seed = seed.wrapping_add(1);

        let faults: usize = reports.iter().map(|report| report.faults.len()).sum();
        let time_is_over = arguments.minutes.is_none_or(|time| begun.elapsed() >= time);
        if reports.len() >= constructors.len() && time_is_over && faults >= arguments.cycles {
            break;
        }
    }
    Ok(reports)
}

fn run_one(arguments: &Arguments, make: Make, seed: u64) -> Result<Report> {
    let options = RunOptions {
        seed,
        length: arguments.length,
        program: arguments.program.clone(),
        environment: arguments.environment.clone(),
    };
    isolated::run(make, &options)
}

/// Prints each name once.
fn list(names: impl IntoIterator<Item = &'static str>) -> ExitCode {
    BTreeSet::from_iter(names).into_iter().for_each(print_line);
    ExitCode::SUCCESS
}

/// Prints a run's summary, its violations, and the directory that it has kept.
fn print_report(report: &Report) {
    print_line(&report.line());
    for violation in &report.violations {
        print_line(&format!("         {violation}"));
    }
    if let Some(directory) = &report.directory {
        print_line(&format!("         logs and history: {directory}"));
    }
}

#[allow(clippy::print_stdout, reason = "what was found is what the command is for")]
fn print_line(text: &str) {
    println!("{text}");
}
