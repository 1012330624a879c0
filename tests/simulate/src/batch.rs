//! Runs many seeds, several at a time, each in its own process.

use crate::invariant::Invariant;
use crate::run::Report;
use anyhow::Context as _;
use faults::Bug;
use serde_json::json;
use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

/// The options of the command line.
#[derive(Debug, Clone)]
pub(crate) struct Options {
    pub(crate) seeds: u64,
    pub(crate) first: u64,
    pub(crate) threads: u64,
    /// Number of read replicas. Without it, the seed determines it.
    pub(crate) replicas: Option<u64>,
    pub(crate) bug: Option<Bug>,
    pub(crate) record: Option<PathBuf>,
    pub(crate) fail_fast: bool,
    pub(crate) trace: bool,
    pub(crate) hashes: bool,
    /// Runs the first seed in this process, and prints its report.
    pub(crate) is_child: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            seeds: 1,
            first: 1,
            threads: 2,
            replicas: None,
            bug: None,
            record: None,
            fail_fast: false,
            trace: false,
            hashes: false,
            is_child: false,
        }
    }
}

/// The totals of a batch.
#[derive(Default)]
struct Totals {
    seeds: u64,
    failed: Vec<u64>,
    /// Those of them that violated the invariant of the planted bug.
    noticed: Vec<u64>,
    operations: u64,
    unknown: u64,
    installs: u64,
    torn: u64,
    unobserved: u64,
    replicas: u64,
    serving_replicas: u64,
    replica_reads: u64,
    simulated: Duration,
    faults: BTreeMap<String, u64>,
}

/// Runs the batch and prints the result. Returns true if no seed failed, or with a planted bug, if a seed violated its invariant.
pub(crate) fn run(options: &Options) -> anyhow::Result<bool> {
    let next = AtomicU64::new(options.first);
    let totals = Mutex::new(Totals::default());
    let begun = Instant::now();
    let end = options.first + options.seeds;

    thread::scope(|scope| {
        for _ in 0..options.threads.min(options.seeds) {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= end {
                        return;
                    }
                    let report = run_in_child(seed, options).unwrap_or_else(|error| Report::of_violation(seed, error));
                    let is_found = match options.bug {
                        Some(bug) => shows(bug, &report),
                        None => !report.violations.is_empty(),
                    };
                    if options.fail_fast && is_found {
                        // No thread starts another seed after this.
                        next.store(end, Ordering::Relaxed);
                    }
                    totals.lock().expect("nobody panics while holding this").add(&report, options);
                }
            });
        }
    });

    let mut totals = totals.into_inner().expect("nobody panics while holding this");
    totals.failed.sort_unstable();
    totals.noticed.sort_unstable();
    let took = begun.elapsed();
    totals.print(took, options);
    if let Some(file) = &options.record {
        let mut file = OpenOptions::new().create(true).append(true).open(file).context("cannot open the record")?;
        writeln!(file, "{}", totals.line(took, options))?;
    }

    Ok(if options.bug.is_some() { !totals.noticed.is_empty() } else { totals.failed.is_empty() })
}

/// True if a run has violated the invariant that must detect `bug`.
fn shows(bug: Bug, report: &Report) -> bool {
    let Some(invariant) = Invariant::of(bug) else { return false };
    report.violations.iter().any(|violation| invariant.is_violated_by(violation))
}

/// Runs one seed in this process, and prints its report.
pub(crate) fn run_one(options: &Options) {
    faults::plant(options.bug.as_slice());
    println!("{}", crate::run::run(options.first, options.replicas, options.trace).to_json());
}

/// Runs one seed in its own process. No state is left from other seeds, and a crash does not affect them.
fn run_in_child(seed: u64, options: &Options) -> Result<Report, String> {
    let program = std::env::current_exe().map_err(|error| error.to_string())?;
    let mut child = Command::new(program);
    child.args(["--one", "--first", &seed.to_string()]);
    if let Some(replicas) = options.replicas {
        child.args(["--replicas", &replicas.to_string()]);
    }
    if let Some(bug) = options.bug {
        child.args(["--bug", bug.name()]);
    }
    if options.trace {
        child.arg("--trace").stderr(Stdio::inherit());
    }

    let output = child.output().map_err(|error| error.to_string())?;
    let report = serde_json::from_slice(&output.stdout).ok().as_ref().and_then(Report::from_json);
    report.ok_or_else(|| {
        let text = String::from_utf8_lossy(&output.stderr);
        let last: Vec<_> = text.lines().rev().take(4).collect();
        format!("the process ended, {}: {}", output.status, last.into_iter().rev().collect::<Vec<_>>().join("; "))
    })
}

impl Totals {
    fn add(&mut self, report: &Report, options: &Options) {
        self.seeds += 1;
        self.operations += report.operations;
        self.unknown += report.unknown;
        self.installs += report.installs;
        self.torn += report.torn;
        self.unobserved += report.unobserved;
        self.replicas += report.replicas;
        self.serving_replicas += report.serving_replicas;
        self.replica_reads += report.replica_reads;
        self.simulated += report.simulated;
        for (fault, times) in &report.faults {
            *self.faults.entry(fault.clone()).or_default() += times;
        }

        if options.hashes {
            println!("seed {} chain {} trace {}", report.seed, report.chain, report.trace);
        }
        if !report.violations.is_empty() {
            self.failed.push(report.seed);
            if options.bug.is_some_and(|bug| shows(bug, report)) {
                self.noticed.push(report.seed);
            }
            let replicas = options.replicas.map(|count| format!(" --replicas {count}")).unwrap_or_default();
            println!("seed {} failed: cargo xtask simulate --first {}{replicas}", report.seed, report.seed);
            report.violations.iter().take(5).for_each(|violation| println!("  {violation}"));
        }
    }

    fn print(&self, took: Duration, options: &Options) {
        let per_minute = self.seeds as f64 * 60.0 / took.as_secs_f64();
        println!(
            "{} seeds in {:.1} s ({per_minute:.0} per minute), {:.1} simulated hours, {} operations and {} without an \
             answer, {} snapshots installed, {} torn crashes",
            self.seeds,
            took.as_secs_f64(),
            self.simulated.as_secs_f64() / 3_600.0,
            self.operations,
            self.unknown,
            self.installs,
            self.torn,
        );
        println!("{} of {} read replicas served {} reads", self.serving_replicas, self.replicas, self.replica_reads);
        let faults: Vec<_> = self.faults.iter().map(|(fault, times)| format!("{fault} {times}")).collect();
        println!("faults seen to matter: {}; {} did nothing", faults.join(", "), self.unobserved);
        match (options.bug, self.failed.as_slice()) {
            (None, []) => println!("no violation"),
            (None, failed) => println!("{} seeds failed: {failed:?}", failed.len()),
            (Some(bug), _) if self.noticed.is_empty() => println!("{bug} was not noticed"),
            (Some(bug), _) => println!("{bug} was noticed by {} seeds: {:?}", self.noticed.len(), self.noticed),
        }
    }

    fn line(&self, took: Duration, options: &Options) -> serde_json::Value {
        json!({
            "first": options.first,
            "seeds": self.seeds,
            "bug": options.bug.map(Bug::name),
            "failed": self.failed,
            "noticed": self.noticed,
            "seconds": took.as_secs_f64(),
            "simulated_seconds": self.simulated.as_secs(),
            "operations": self.operations,
            "unknown": self.unknown,
            "installs": self.installs,
            "torn": self.torn,
            "unobserved": self.unobserved,
            "replicas": self.replicas,
            "serving_replicas": self.serving_replicas,
            "replica_reads": self.replica_reads,
            "faults": self.faults,
        })
    }
}
