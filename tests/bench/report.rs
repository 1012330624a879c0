//! Collects the results of one section, prints each as it is added, and renders them as Markdown.

use crate::cost::Cost;
use std::time::Duration;

/// The results of a section. It also decides the number and the length of the rounds.
pub(crate) struct Report {
    tables: Vec<Table>,
    notes: Vec<String>,
    quick: bool,
}

struct Table {
    /// The names and the alignment of the columns.
    head: String,
    lines: Vec<String>,
}

/// One operation and the baseline with which it is compared, such as a put of etcd.
pub(crate) struct Row {
    /// The operation.
    pub(crate) what: String,
    /// The number of nodes, and the number of cores that they share with their load.
    pub(crate) nodes: &'static str,
    /// The median of its rounds.
    pub(crate) cost: Cost,
    /// The name of the baseline.
    pub(crate) baseline: &'static str,
    /// The median of the baseline's rounds.
    pub(crate) baseline_cost: Cost,
}

/// The cost of a decision by the policy engine.
pub(crate) struct Decision {
    /// The policy.
    pub(crate) what: String,
    pub(crate) instructions: f64,
    pub(crate) nanoseconds: f64,
}

/// A task of an operator.
pub(crate) struct Task {
    pub(crate) what: &'static str,
    /// The number of commands.
    pub(crate) commands: usize,
    /// The time in each round.
    pub(crate) seconds: Vec<f64>,
}

impl Report {
    pub(crate) fn new(quick: bool) -> Self {
        Self { tables: Vec::new(), notes: Vec::new(), quick }
    }

    /// Returns true for a quick run, whose results are not kept.
    pub(crate) fn is_quick(&self) -> bool {
        self.quick
    }

    /// Returns the number of rounds per figure.
    pub(crate) fn rounds(&self) -> usize {
        if self.quick { 1 } else { 5 }
    }

    /// Returns the length of a round.
    pub(crate) fn round_duration(&self) -> Duration {
        if self.quick { Duration::from_secs(1) } else { Duration::from_secs(3) }
    }

    /// Returns the number of trials of a failover.
    pub(crate) fn trials(&self) -> usize {
        if self.quick { 3 } else { 50 }
    }

    /// Adds the instructions per call of a row or of a baseline, in thousands.
    pub(crate) fn instructions(&mut self, what: &'static str, thousands: f64) {
        // The names of rows end with the number of callers, which does not apply here.
        let what = what.trim_end_matches(", 64 callers");
        self.line("| call | instructions, thousands |\n| --- | ---: |", format!("| {what} | {thousands:.0} |"));
    }

    /// Adds a row to the table of its setup. The counters that explain it are only printed.
    pub(crate) fn row(&mut self, Row { what, nodes, cost, baseline, baseline_cost }: Row) {
        let columns = "calls/s | CPU, µs | baseline | its calls/s | CPU ratio";
        let head = format!("| {nodes} | {columns} |\n| --- | ---: | ---: | --- | ---: | ---: |");
        let Cost { rate, cpu_us, .. } = cost;
        let its_rate = baseline_cost.rate;
        let ratio = cpu_us / baseline_cost.cpu_us;
        self.line(&head, format!("| {what} | {rate:.0} | {cpu_us:.0} | {baseline} | {its_rate:.0} | {ratio:.2} |"));
        progress(&cost.counts());
    }

    pub(crate) fn decision(&mut self, Decision { what, instructions, nanoseconds }: Decision) {
        let head = "| key policy | instructions | nanoseconds |\n| --- | ---: | ---: |";
        self.line(head, format!("| {what} | {instructions:.0} | {nanoseconds:.0} |"));
    }

    pub(crate) fn task(&mut self, Task { what, commands, seconds }: Task) {
        let head = "| task | commands | median | worst |\n| --- | ---: | ---: | ---: |";
        let worst = worst(&seconds);
        self.line(head, format!("| {what} | {commands} | {:.2} s | {worst:.2} s |", median(seconds)));
    }

    /// Adds a line to the table with this head. The first such line begins the table.
    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn line(&mut self, head: &str, line: String) {
        if let Some(table) = self.tables.iter_mut().find(|table| table.head == head) {
            println!("{line}");
            table.lines.push(line);
        } else {
            println!("\n{head}\n{line}");
            self.tables.push(Table { head: head.to_owned(), lines: vec![line] });
        }
    }

    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn note(&mut self, note: String) {
        println!("{note}");
        self.notes.push(note);
    }

    /// Renders the tables and then the list of notes, each after an empty line.
    pub(crate) fn markdown(&self) -> String {
        let mut text = String::new();
        for Table { head, lines } in &self.tables {
            text += &format!("\n{head}\n{}\n", lines.join("\n"));
        }
        if !self.notes.is_empty() {
            text += &format!("\n- {}\n", self.notes.join("\n- "));
        }
        text
    }
}

/// Prints a detail that does not belong on the page.
#[allow(clippy::print_stderr, reason = "standard output has the results")]
pub(crate) fn progress(detail: &str) {
    eprintln!("  {detail}");
}

/// Returns the median.
pub(crate) fn median(figures: Vec<f64>) -> f64 {
    percentile(figures, 50)
}

/// Returns a percentile below the 100th.
pub(crate) fn percentile(mut figures: Vec<f64>, percent: usize) -> f64 {
    assert!(!figures.is_empty(), "a percentile of nothing");
    figures.sort_by(f64::total_cmp);
    figures[figures.len() * percent / 100]
}

/// Returns the largest figure. For fifty figures it is also the 99th percentile.
pub(crate) fn worst(figures: &[f64]) -> f64 {
    figures.iter().copied().fold(0.0, f64::max)
}
