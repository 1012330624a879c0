//! The report of a run: one line of JSON, and a table over many runs.

use anyhow::Result;
use consistency::checker::invariants::worst_gap;
use consistency::{Outcome, Record};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io::Write as _;
use std::path::Path;

/// Report of a run.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    /// Name of the scenario, such as `F1`.
    pub scenario: String,
    /// Seed of the random choices.
    pub seed: u64,
    /// True for a full run, false for a short one.
    pub full: bool,
    /// Duration in seconds, from the cluster's start to the last check.
    pub seconds: f64,
    /// Number of calls.
    pub operations: usize,
    /// Number of responses, including errors about the resource.
    pub acknowledged: usize,
    /// Number of calls with an unknown outcome.
    pub unknown: usize,
    /// The number of these calls from clients that know all nodes and retry elsewhere.
    #[serde(default)]
    pub unknown_with_failover: usize,
    /// Failed calls without an effect, by error code.
    pub failed: BTreeMap<String, usize>,
    /// Observed effects of the fault.
    pub faults: Vec<String>,
    /// Number of killed processes.
    pub kills: usize,
    /// Violated invariants.
    pub violations: Vec<String>,
    /// The longest time without a response, in milliseconds.
    pub worst_gap_ms: u64,
    /// Number of ciphertexts decrypted at the end.
    pub ciphertexts: usize,
    /// Number of resources whose histories were checked.
    pub resources: usize,
    /// Directory with logs and history, if there are violations.
    #[serde(rename = "folder")]
    pub directory: Option<String>,
}

impl Report {
    /// Adds the calls of a history.
    pub fn count(&mut self, records: &[Record]) {
        self.operations = records.len();
        for record in records {
            match &record.outcome {
                Some(Outcome::Answered(_)) => self.acknowledged += 1,
                Some(Outcome::Failed(code)) => *self.failed.entry(code.clone()).or_default() += 1,
                Some(Outcome::Unknown(_)) | None => {
                    self.unknown += 1;
                    self.unknown_with_failover += usize::from(record.node.is_none());
                }
            }
        }
        self.worst_gap_ms = worst_gap(records).0 / 1_000_000;
        let resources: std::collections::BTreeSet<_> = records.iter().map(|record| record.resource).collect();
        self.resources = resources.len();
    }

    /// Appends the report to a file as a line of JSON.
    pub fn append(&self, path: &Path) -> Result<()> {
        let mut line = serde_json::to_string(self)?;
        line.push('\n');
        std::fs::File::options().create(true).append(true).open(path)?.write_all(line.as_bytes())?;
        Ok(())
    }

    /// Returns the report as one line of text.
    pub fn line(&self) -> String {
        let verdict = if self.violations.is_empty() { "ok" } else { "VIOLATED" };
        format!(
            "{:<8} seed {:<20} {:6.1} s {:7} calls {:7} acknowledged {:5} unknown {:4} faults, worst gap {:5} ms  {verdict}",
            self.scenario,
            self.seed,
            self.seconds,
            self.operations,
            self.acknowledged,
            self.unknown,
            self.faults.len(),
            self.worst_gap_ms,
        )
    }
}

/// Returns a table with one row per scenario.
pub fn table(reports: &[Report]) -> String {
    let mut of_each: BTreeMap<&str, Vec<&Report>> = BTreeMap::new();
    for report in reports {
        of_each.entry(&report.scenario).or_default().push(report);
    }
    let mut text = String::from(
        "| scenario | runs | seconds | operations | acknowledged | unknown | with failover | kills | faults observed | violations | worst gap |\n\
         | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |\n",
    );
    for (scenario, runs) in of_each {
        let sum = |of: fn(&Report) -> usize| runs.iter().map(|run| of(run)).sum::<usize>();
        let _ = writeln!(
            text,
            "| {scenario} | {} | {:.0} | {} | {} | {} | {} | {} | {} | {} | {} ms |",
            runs.len(),
            runs.iter().map(|run| run.seconds).sum::<f64>(),
            sum(|run| run.operations),
            sum(|run| run.acknowledged),
            sum(|run| run.unknown),
            sum(|run| run.unknown_with_failover),
            sum(|run| run.kills),
            sum(|run| run.faults.len()),
            sum(|run| run.violations.len()),
            runs.iter().map(|run| run.worst_gap_ms).max().unwrap_or_default(),
        );
    }
    text
}
