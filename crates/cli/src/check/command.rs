//! The steps of a check: create the keys, run the load, and publish the report.

use super::report::{Report, Run};
use super::statistics::Statistics;
use super::{html, text};
use crate::args::Check;
use crate::output::{self, Output};
use crate::sandbox::{self, Endpoint, Sandbox, Tool};
use crate::{files, progress};
use anyhow::{Result, ensure};
use consistency::{Findings, Options, Record, Verdict};
use jiff::Timestamp;
use std::cell::RefCell;
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::{Instant, sleep};

const TOOL: Tool = Tool {
    command: "check",
    parameter_actions: consistency::PARAMETER_ACTIONS,
    secret_actions: consistency::SECRET_ACTIONS,
    key_actions: consistency::KEY_ACTIONS,
};

/// A node waits 3 seconds for a leader, so its own error still arrives.
const CALL_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the last reads wait for the end of an outage.
const PATIENCE: Duration = Duration::from_secs(30);
/// A longer run writes a fifth of the events that a Region keeps.
const EVENT_WARNING_SECONDS: u64 = 600;
const PROGRESS_INTERVAL: Duration = Duration::from_millis(100);
const EXIT_VIOLATION: u8 = 3;

/// Runs the command. The exit code is 0 for a consistent history, 3 for a violation, and 1 otherwise.
///
/// # Errors
/// If the arguments are invalid, or the run's resources cannot be created.
pub fn run(arguments: &Check) -> Result<ExitCode> {
    if let Some(path) = &arguments.report {
        ensure!(path != Path::new("-"), "--report needs a file, because standard output has the verdict");
        // A wrong path should fail now, and not after an hour.
        if !files::is_stream(path)? {
            drop(files::Replacement::new(path)?);
        }
    }

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let work = async |sandbox: &Sandbox| -> Result<ExitCode> {
        let report = check(sandbox, arguments).await?;
        Ok(publish(&report, arguments))
    };
    runtime.block_on(sandbox::run(&TOOL, &arguments.sandboxed, work))
}

async fn check(sandbox: &Sandbox, arguments: &Check) -> Result<Report> {
    let endpoints = arguments.sandboxed.endpoints()?;
    let options = set_up(sandbox, &endpoints, arguments.rate).await?;
    ensure!(!sandbox.stop().is_requested(), "interrupted before the load began");
    output::note(&format!("Checking for {} s. Ctrl-C ends the load early.", arguments.seconds));
    if arguments.seconds > EVENT_WARNING_SECONDS {
        output::warn(
            "the load writes up to 38 events a second, and a Region keeps 100,000. Undelivered events of this account can be \
             dropped after 44 minutes, or earlier on a busy cluster. Use an account of its own for a long run.",
        );
    }

    let urls: Vec<String> = endpoints.into_iter().map(|endpoint| endpoint.url).collect();
    let statistics = RefCell::new(Statistics::new(&urls, arguments.outage_ms));
    let started_at = Timestamp::from_millisecond(Timestamp::now().as_millisecond())?;
    let mut findings = run_load(sandbox, options.clone(), arguments.seconds, &statistics).await;

    if sandbox.has_lapsed().await {
        let reason = "the run was cut off for so long that another one may have deleted its resources";
        findings.undecided.push(reason.to_owned());
        for violation in findings.violations.drain(..) {
            findings.undecided.push(format!("that could be why {}", violation.summary));
        }
    }
    let run = Run {
        id: sandbox.id().to_owned(),
        region: sandbox.client().region().to_owned(),
        endpoints: urls,
        started_at,
        interrupted: sandbox.stop().is_requested(),
    };
    Ok(Report::new(run, &options, findings, statistics.into_inner().finish()))
}

async fn set_up(sandbox: &Sandbox, endpoints: &[Endpoint], rate: u32) -> Result<Options> {
    let _progress = progress::waiting("Creating keys");
    let value_key = sandbox.create_key().await?;
    let keys = vec![sandbox.create_key().await?, sandbox.create_key().await?];
    sandbox.reserve_secrets(consistency::SECRETS).await?;

    Ok(Options {
        endpoints: endpoints.iter().map(|endpoint| endpoint.client.clone()).collect(),
        prefix: sandbox.secret_prefix(),
        keys,
        value_key,
        rate,
        timeout: CALL_TIMEOUT,
        patience: PATIENCE,
        seed: u64::from_str_radix(sandbox.id(), 16)?,
    })
}

async fn run_load(sandbox: &Sandbox, options: Options, seconds: u64, statistics: &RefCell<Statistics>) -> Findings {
    let bar = progress::seconds("Checking", seconds);
    let stop = sandbox.stop();
    let started = Instant::now();

    let end_of_load = async {
        while started.elapsed().as_secs() < seconds && !stop.is_requested() {
            sleep(PROGRESS_INTERVAL).await;
            bar.set_position(started.elapsed().as_secs());
            bar.set_message(statistics.borrow().progress());
        }
        bar.set_message("Reading everything back");
    };
    consistency::run(options, end_of_load, |record: &Record| statistics.borrow_mut().add(record)).await
}

/// Prints and saves the report. A failure of one does not prevent the other, and hides no violation.
fn publish(report: &Report, arguments: &Check) -> ExitCode {
    let printed = match arguments.sandboxed.output {
        Output::Table => output::print(&text::render(report)),
        Output::Json => output::print_json_line(report),
    };
    let save = |path: &Path| files::replace(path, html::render(report).as_bytes());
    let saved = arguments.report.as_deref().map_or(Ok(()), save);

    let published = saved.and(printed.map_err(anyhow::Error::from));
    if let Err(cause) = &published {
        output::complain(&format!("failed to write the result: {cause:#}"));
    }
    match report.verdict {
        Verdict::Violation => ExitCode::from(EXIT_VIOLATION),
        Verdict::Ok if published.is_ok() => ExitCode::SUCCESS,
        Verdict::Ok | Verdict::Undecided => ExitCode::FAILURE,
    }
}
