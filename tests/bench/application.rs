//! The console's page of an application with many names, in Chromium. tests/python/application_timing.py drives the browser.

use crate::report::{Report, median, worst};
use anyhow::Result;
use serde::Deserialize;
use tests::{Cluster, Options, Pytest, pytest, scratch};

const HEAD: &str = "| step | median, ms | worst, ms |\n| --- | ---: | ---: |";

/// What the script has measured of one step, once in each round.
#[derive(Deserialize)]
struct Step {
    name: String,
    milliseconds: Vec<f64>,
}

/// Measures on one node, at the default request rates.
pub(crate) fn page(report: &mut Report) -> Result<()> {
    let names = if report.is_quick() { "200" } else { "1000" };
    let rounds = if report.is_quick() { "1" } else { "9" };
    let cluster = Cluster::start_with(Options { nodes: 1, request_rates: true, ..Options::default() })?;
    let directory = scratch();
    let output = directory.path().join("steps.json").display().to_string();

    let environment = [("LOCKSTEP_NAMES", names), ("LOCKSTEP_ROUNDS", rounds), ("LOCKSTEP_OUTPUT", output.as_str())];
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(&cluster, &Pytest { script: "application_timing.py", endpoint, arguments: &[], environment: &environment })?;

    let steps: Vec<Step> = serde_json::from_slice(&std::fs::read(output)?)?;
    for Step { name, milliseconds } in steps {
        let worst = worst(&milliseconds);
        report.line(HEAD, format!("| {name} | {:.0} | {worst:.0} |", median(milliseconds)));
    }
    Ok(())
}
