//! Collects the tables of one section, prints each row as it is added, and renders them as Markdown.

use std::time::Duration;

/// The results of a section. It also decides the number and the length of the rounds.
pub(crate) struct Report {
    tables: Vec<Table>,
    quick: bool,
}

struct Table {
    /// The names and the alignment of the columns.
    head: String,
    lines: Vec<String>,
}

impl Report {
    pub(crate) fn new(quick: bool) -> Self {
        Self { tables: Vec::new(), quick }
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

    /// Renders the tables, each after an empty line.
    pub(crate) fn markdown(&self) -> String {
        let mut text = String::new();
        for Table { head, lines } in &self.tables {
            text += &format!("\n{head}\n{}\n", lines.join("\n"));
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
