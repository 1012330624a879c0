//! The output: a row after each trial and a conclusion, or one JSON document.

use super::bottleneck::Limit;
use super::trial::Trial;
use crate::args::Bench;
use crate::output::{self, Output};
use serde::Serialize;
use std::io;
use std::process::ExitCode;

const NO_RATE_HELD: u8 = 3;
const HEADING: [&str; 7] = ["CALLS/S", "SECONDS", "CALLS", "P50 MS", "P99 MS", "MAX MS", "CLIENT %"];

#[derive(Serialize)]
pub struct Report {
    run: String,
    endpoints: Vec<String>,
    p99_ms_max: u32,
    /// The slower trial of the highest rate that has held.
    pub held: Option<Trial>,
    /// The last trial of the lowest rate that was missed, or the one that has ended the run.
    pub missed: Option<Trial>,
    trials: Vec<Trial>,
    #[serde(skip)]
    form: Output,
}

impl Report {
    pub fn new(run: &str, endpoints: &[String], arguments: &Bench) -> Self {
        Self {
            run: run.to_owned(),
            endpoints: endpoints.to_vec(),
            p99_ms_max: arguments.p99_ms,
            held: None,
            missed: None,
            trials: Vec::new(),
            form: arguments.sandboxed.output,
        }
    }

    /// Adds a trial, and prints its row.
    pub fn add(&mut self, trial: &Trial) -> io::Result<()> {
        self.trials.push(trial.clone());
        if self.form == Output::Json {
            return Ok(());
        }

        if self.trials.len() == 1 {
            print_row(HEADING.map(str::to_owned), "RESULT")?;
        }
        let millis = |figure: Option<f64>| figure.map_or("-".to_owned(), |millis| format!("{millis:.1}"));
        let cells = [
            trial.rate.to_string(),
            format!("{:.1}", trial.seconds),
            trial.calls.to_string(),
            millis(trial.p50_ms),
            millis(trial.p99_ms),
            millis(trial.max_ms),
            trial.client_busy_percent.to_string(),
        ];
        print_row(cells, trial.limit.as_ref().map_or("held", label))
    }

    pub fn print_conclusion(&self) -> io::Result<()> {
        if self.form == Output::Json {
            return output::print_json_line(self);
        }

        output::print("")?;
        if let Some(Trial { rate, .. }) = &self.held {
            let limit = self.p99_ms_max;
            output::print(&format!("{rate} calls a second held, with a p99 under {limit} ms and no failed call."))?;
        }
        match &self.missed {
            Some(Trial { rate, limit: Some(limit), .. }) => {
                output::print(&format!("At {rate} calls a second, {}", explain(limit)))
            }
            _ => output::print("No higher rate was tried."),
        }
    }

    pub fn exit_code(&self) -> ExitCode {
        match self.missed.as_ref().and_then(|trial| trial.limit.as_ref()) {
            Some(Limit::FailedCall { .. } | Limit::Interrupted) => ExitCode::FAILURE,
            _ if self.held.is_some() => ExitCode::SUCCESS,
            _ => ExitCode::from(NO_RATE_HELD),
        }
    }
}

/// The columns have a fixed width, because later rows are not known yet.
fn print_row(figures: [String; HEADING.len()], result: &str) -> io::Result<()> {
    let figures = figures.map(|figure| format!("{figure:>8}"));
    output::print(&format!("{}  {result}", figures.join(" ")))
}

fn label(limit: &Limit) -> &'static str {
    match limit {
        Limit::Cluster => "slow",
        Limit::ClientProcessor | Limit::ClientConnections => "slow client",
        Limit::RequestRate { .. } => "throttled",
        Limit::FailedCall { .. } => "failed",
        Limit::Interrupted => "interrupted",
    }
}

fn explain(limit: &Limit) -> String {
    match limit {
        Limit::Cluster => "the limit is the cluster or the network: the responses were too slow.".to_owned(),
        Limit::ClientProcessor => "the limit is this client: it lacked processor time.\n\
             The cluster may serve more. Use an idle machine, or run several clients at once and add their rates."
            .to_owned(),
        Limit::ClientConnections => "the limit is this client: calls waited for a free connection.\n\
             The cluster may serve more. Raise --connections."
            .to_owned(),
        Limit::RequestRate { name } => format!(
            "the limit is the account's request rate {name}.\n\
             The cluster may serve more. An operator can run: lockstep operator rate set --account ACCOUNT {name} CALLS\n\
             If no node's log names this rate, a node was overloaded, which gives the same error."
        ),
        Limit::FailedCall { error } => format!("an error ended the run: {error}"),
        Limit::Interrupted => "the run was interrupted.".to_owned(),
    }
}
