//! The last lines of a command: each step with its time and result, and what did not run.

use crate::environment::note;
use anyhow::{Context as _, Result};
use std::time::Instant;

/// The steps so far.
#[derive(Default)]
pub struct Summary {
    steps: Vec<String>,
    omitted: Vec<String>,
}

impl Summary {
    /// Runs a command, and prints its summary even if it fails.
    pub fn of(command: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        let mut summary = Self::default();
        let begun = Instant::now();
        let outcome = command(&mut summary);

        summary.steps.push(line("in all", begun, outcome.is_ok()));
        summary.steps.iter().for_each(|step| note(step));
        summary.omitted.iter().for_each(|what| note(&format!("did not run: {what}")));
        outcome
    }

    /// Runs one step.
    pub fn step<T>(&mut self, name: &str, step: impl FnOnce() -> Result<T>) -> Result<T> {
        let begun = Instant::now();
        let outcome = step().with_context(|| format!("{name} failed"));
        self.steps.push(line(name, begun, outcome.is_ok()));
        outcome
    }

    /// Records something that the command leaves out.
    pub fn omit(&mut self, what: impl Into<String>) {
        self.omitted.push(what.into());
    }
}

fn line(name: &str, begun: Instant, has_passed: bool) -> String {
    let result = if has_passed { "ok" } else { "FAILED" };
    format!("{:7.1} s  {result:6}  {name}", begun.elapsed().as_secs_f64())
}
