//! The table, for the screen and for docs/benchmarks.md.

use crate::cost::Cost;
use anyhow::Result;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

/// Targets for the instructions per call, in thousands. GetParameter and PutParameter are measured on one node.
const INSTRUCTIONS_MAX: [(&str, f64); 4] = [
    (crate::encrypt::GRPC, 170.0),
    (crate::encrypt::JSON, 130.0),
    (crate::parameters::GET, 160.0),
    (crate::parameters::PUT, 300.0),
];

/// The results, and the duration of each round.
pub(crate) struct Report {
    /// Thousands of instructions per call, by the name of the row.
    instructions: BTreeMap<&'static str, f64>,
    decisions: Vec<Decision>,
    rows: Vec<Row>,
    notes: Vec<String>,
    tasks: Vec<Task>,
    quick: bool,
}

/// One operation and its yardstick.
pub(crate) struct Row {
    /// The operation.
    pub(crate) what: String,
    /// The number of nodes, and the number of cores that they share with their load.
    pub(crate) nodes: &'static str,
    /// The median of its rounds.
    pub(crate) cost: Cost,
    /// The name of the yardstick.
    pub(crate) yardstick: &'static str,
    /// The median of the yardstick's rounds.
    pub(crate) yardstick_cost: Cost,
    /// The target for the ratio of processor times; `None` if there is none.
    pub(crate) target: Option<f64>,
}

/// The cost of a decision by the policy engine.
pub(crate) struct Decision {
    /// The policy.
    pub(crate) what: String,
    pub(crate) instructions: f64,
    pub(crate) nanoseconds: f64,
    /// The target for the time, in nanoseconds; `None` if there is none.
    pub(crate) most: Option<f64>,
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
        let instructions = BTreeMap::new();
        Self { instructions, decisions: Vec::new(), rows: Vec::new(), notes: Vec::new(), tasks: Vec::new(), quick }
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
    pub(crate) fn round(&self) -> Duration {
        if self.quick { Duration::from_secs(1) } else { Duration::from_secs(3) }
    }

    /// Returns the number of trials of a failover.
    pub(crate) fn trials(&self) -> usize {
        if self.quick { 3 } else { 50 }
    }

    /// Adds the instructions per call of a row or of a yardstick, in thousands.
    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn instructions(&mut self, what: &'static str, thousands: f64) {
        println!("{what}: {thousands:.1} thousand instructions per call");
        self.instructions.insert(what, thousands);
    }

    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn row(&mut self, row: Row) {
        println!("{}", self.line(&row));
        self.rows.push(row);
    }

    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn decision(&mut self, decision: Decision) {
        println!("{}", decision.line());
        self.decisions.push(decision);
    }

    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn note(&mut self, note: String) {
        println!("{note}");
        self.notes.push(note);
    }

    #[allow(clippy::print_stdout, reason = "the figures are what the command is for")]
    pub(crate) fn task(&mut self, task: Task) {
        println!("{}", task.line());
        self.tasks.push(task);
    }

    /// Writes the document. Its last section stays as it is.
    pub(crate) fn write(&self, path: &Path) -> Result<()> {
        let mut text = format!("# Figures\n\nWritten by one run of `cargo xtask bench`, on {}.\n{HEAD}", machine()?);
        for row in &self.rows {
            writeln!(text, "{}", self.line(row))?;
        }
        text.push_str(DECISIONS_HEAD);
        for decision in &self.decisions {
            writeln!(text, "{}", decision.line())?;
        }
        text.push('\n');
        for (yardstick, thousands) in self.instructions.iter().filter(|(what, _)| what.ends_with("echo")) {
            writeln!(text, "- {yardstick}: {thousands:.0} thousand instructions per call")?;
        }
        for note in &self.notes {
            writeln!(text, "- {note}")?;
        }
        text.push_str(TASKS_HEAD);
        for task in &self.tasks {
            writeln!(text, "{}", task.line())?;
        }
        let former = std::fs::read_to_string(path).unwrap_or_default();
        text.extend(former.find(KEPT_HEAD).map(|start| &former[start..]));
        Ok(std::fs::write(path, text)?)
    }

    fn line(&self, row: &Row) -> String {
        let Row { what, nodes, cost, yardstick, yardstick_cost, target } = row;
        let instructions = self.instructions.get(what.as_str()).map_or_else(String::new, |thousands| {
            let most = INSTRUCTIONS_MAX.iter().find(|(name, _)| name == what).map(|(_, most)| *most);
            format!("{thousands:.0}{}", aim(*thousands, most))
        });
        let ratio = cost.processor_us / yardstick_cost.processor_us;
        let (processor, of_yardstick) = (cost.processor_us, yardstick_cost.processor_us);
        let ratio = format!("{ratio:.2}{}", aim(ratio, *target));
        let (rate, yardstick_rate, counts) = (cost.rate, yardstick_cost.rate, cost.counts());
        format!(
            "| {what} | {instructions} | {processor:.0} | {yardstick} | {of_yardstick:.1} | {ratio} | {rate:.0} | \
             {yardstick_rate:.0} | {nodes} | {counts} |"
        )
    }
}

impl Decision {
    fn line(&self) -> String {
        let Self { what, instructions, nanoseconds, most } = self;
        format!("| {what} | {instructions:.0} | {nanoseconds:.0}{} |", aim(*nanoseconds, *most))
    }
}

impl Task {
    fn line(&self) -> String {
        let Self { what, commands, seconds } = self;
        format!("| {what} | {commands} | {:.2} s | {:.2} s |", median(seconds.clone()), worst(seconds))
    }
}

const HEAD: &str = "\
The same machine runs the load. The first columns depend least on it:

1. Thousands of instructions that one node executes per call, counted by callgrind. They repeat to about two percent on any machine, and
   to five for writes. They do not include what a node does without calls, nor the blocks of the audit trail, which it makes once a minute.
   `cargo xtask bench --only audit` measures these.
2. Processor time of all servers per call in microseconds, and its ratio to the yardstick's in the same run. The median of five
   rounds of three seconds that alternate with the yardstick's.
3. Calls per second in the same rounds. They move with the machine, its disk and its load.

Every answer comes from behind a read barrier, and a majority has fsynced every write. [profiles.md](profiles.md) says where the
time goes in rows that miss their aim.

| operation | instructions, thousands | processor time, µs | yardstick | its time, µs | ratio | per second | yardstick's | nodes | counts |
| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
";

const DECISIONS_HEAD: &str = "
The policy engine decides whether a user with one statement may encrypt:

| decided by | instructions | nanoseconds |
| --- | --- | --- |
";

const TASKS_HEAD: &str = "
## Cluster lifecycle

The time of an operator's commands, from the start of the first one until the new or repaired nodes have acknowledged a write. The
machines are network namespaces on one computer, and the cluster is almost empty. Five rounds:

| task | commands | median | worst |
| --- | ---: | ---: | ---: |
";

/// The heading of the figures that other commands measure.
const KEPT_HEAD: &str = "\n## Build and tests\n";

/// Describes this machine's processor.
fn machine() -> Result<String> {
    let processors = std::fs::read_to_string("/proc/cpuinfo")?;
    let model = processors.lines().find_map(|line| line.strip_prefix("model name")?.split_once(": "));
    let cores = std::thread::available_parallelism()?;
    Ok(format!("{cores} cores of {}", model.map_or(std::env::consts::ARCH, |(_, model)| model)))
}

/// Returns the target of a figure, and whether it was missed.
fn aim(figure: f64, most: Option<f64>) -> String {
    match most {
        Some(most) if figure <= most => format!(" (aim {most})"),
        Some(most) => format!(" (aim {most}, missed)"),
        None => String::new(),
    }
}

/// Returns the median.
pub(crate) fn median(mut figures: Vec<f64>) -> f64 {
    assert!(!figures.is_empty(), "a median of nothing");
    figures.sort_by(f64::total_cmp);
    figures[figures.len() / 2]
}

/// Returns the largest figure. For fifty figures it is also the 99th percentile.
pub(crate) fn worst(figures: &[f64]) -> f64 {
    figures.iter().copied().fold(0.0, f64::max)
}
