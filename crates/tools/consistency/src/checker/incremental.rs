//! Checks a history while it grows, and forgets what it has checked.
//!
//! A history is linearizable if the calls on each resource are. Those on a parameter or secret are checked together when the run
//! discards it. Its name or ARN is never used again, so a write that takes effect even later changes no response. Keys last for the whole
//! run, and have a [`Frontier`].
//!
//! `docs/decisions/0215-the-checker-forgets-what-it-has-checked.md` has the reasons.

use super::frontier::{Failure, Frontier};
use super::linear;
use super::sequential::State;
use super::violation::Violation;
use crate::history::{Call, Outcome, Record, Resource};
use crate::limits::{FINDINGS_MAX, RECENT_CALLS, SEARCH_STEPS_MAX, SUCCESSES_MIN};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Without a success of each of these operations, some promise was never tested.
const REQUIRED: [&str; 4] = ["PutParameter", "PutSecretValue", "DisableKey", "Decrypt"];

/// The result of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Every call was checked, and every promise holds.
    Ok,
    /// A promise is broken.
    Violation,
    /// The run proves neither.
    Undecided,
}

/// What speaks against a history.
#[derive(Debug, Clone, Default)]
pub struct Findings {
    /// At most one violation for each resource, and ten in all. The earliest is first.
    pub violations: Vec<Violation>,
    /// The reasons why the check is incomplete.
    pub undecided: Vec<String>,
}

impl Findings {
    /// A violation counts even if the check is incomplete.
    pub fn verdict(&self) -> Verdict {
        if !self.violations.is_empty() {
            Verdict::Violation
        } else if self.undecided.is_empty() {
            Verdict::Ok
        } else {
            Verdict::Undecided
        }
    }

    fn add_violation(&mut self, violation: Violation) {
        self.violations.push(violation);
        self.violations.sort_by_key(|violation| violation.calls[violation.culprit].ended);
        if self.violations.len() > FINDINGS_MAX {
            // Drop the latest repetition, so that each broken promise stays in the list.
            let repeats = |index: &usize| {
                self.violations[..*index].iter().any(|earlier| earlier.property == self.violations[*index].property)
            };
            let index = (0..self.violations.len()).rfind(repeats).expect("there are fewer properties");
            self.violations.remove(index);
        }
    }

    fn add_abandoned_search(&mut self, resource: Resource) {
        if self.undecided.len() < FINDINGS_MAX {
            self.undecided.push(format!("the calls on {resource:?} have too many possible orders to check"));
        }
    }
}

/// The checker of a run.
pub(crate) struct Checker {
    values: BTreeMap<Resource, Vec<Record>>,
    keys: BTreeMap<Resource, KeyCalls>,
    findings: Findings,
    successes: u64,
    untested_operations: BTreeSet<&'static str>,
    untested_endpoints: BTreeSet<usize>,
}

struct KeyCalls {
    /// `None` after a failure.
    frontier: Option<Frontier>,
    recent_writes: VecDeque<Record>,
    recent_reads: VecDeque<Record>,
}

impl Checker {
    pub(crate) fn new(endpoints: usize) -> Self {
        Self {
            values: BTreeMap::new(),
            keys: BTreeMap::new(),
            findings: Findings::default(),
            successes: 0,
            untested_operations: REQUIRED.into(),
            untested_endpoints: (0..endpoints).collect(),
        }
    }

    /// Adds a call with its outcome. Calls must come in the order of their starts.
    pub(crate) fn add(&mut self, record: Record) {
        if record.is_successful() {
            self.successes += 1;
            self.untested_operations.remove(record.call.operation());
            self.untested_endpoints.retain(|endpoint| Some(*endpoint) != record.node);
        }

        let resource = record.resource;
        if matches!(record.call, Call::Discard(_)) {
            return self.check_value(resource);
        }

        let may_have_written = record.call.changes() && !matches!(record.outcome, Some(Outcome::Failed(_)));
        if !record.is_answered() && !may_have_written {
            return;
        }
        if matches!(resource, Resource::Key(_)) {
            self.keys.entry(resource).or_insert_with(|| KeyCalls::new(resource)).add(record, &mut self.findings);
        } else {
            self.values.entry(resource).or_default().push(record);
        }
    }

    pub(crate) fn finish(mut self) -> Findings {
        while let Some(resource) = self.values.keys().next().copied() {
            self.check_value(resource);
        }
        for (resource, mut key) in self.keys {
            if let Some(Err(failure)) = key.frontier.take().map(Frontier::finish) {
                key.report(resource, failure, &mut self.findings);
            }
        }

        let undecided = &mut self.findings.undecided;
        if self.successes < SUCCESSES_MIN {
            undecided.push(format!("only {} calls succeeded, and a verdict needs {SUCCESSES_MIN}", self.successes));
        } else {
            undecided.extend(self.untested_operations.iter().map(|operation| format!("no {operation} succeeded")));
        }
        for endpoint in self.untested_endpoints {
            undecided.push(format!("no call succeeded at endpoint {}", endpoint + 1));
        }
        self.findings
    }

    fn check_value(&mut self, resource: Resource) {
        let Some(records) = self.values.remove(&resource) else { return };
        let records: Vec<&Record> = records.iter().collect();
        match linear::check_within(State::first(resource), &records, SEARCH_STEPS_MAX) {
            linear::Verdict::Linearizable => {}
            linear::Verdict::Violated(counterexample) => {
                self.findings.add_violation(Violation::of_value(*counterexample, &records));
            }
            linear::Verdict::Unknown => self.findings.add_abandoned_search(resource),
        }
    }
}

impl KeyCalls {
    fn new(resource: Resource) -> Self {
        let frontier = Some(Frontier::new(State::first(resource)));
        Self { frontier, recent_writes: VecDeque::new(), recent_reads: VecDeque::new() }
    }

    fn add(&mut self, record: Record, findings: &mut Findings) {
        let Some(frontier) = &mut self.frontier else { return };
        if let Err(failure) = frontier.add(&record) {
            self.frontier = None;
            return self.report(record.resource, failure, findings);
        }

        let recent = if record.call.changes() { &mut self.recent_writes } else { &mut self.recent_reads };
        if recent.len() == RECENT_CALLS {
            recent.pop_front();
        }
        recent.push_back(record);
    }

    fn report(&self, resource: Resource, failure: Failure, findings: &mut Findings) {
        let recent: Vec<&Record> = self.recent_writes.iter().chain(&self.recent_reads).collect();
        match failure {
            Failure::Violated(culprit) => findings.add_violation(Violation::of_key(&culprit, &recent)),
            Failure::TooComplex => findings.add_abandoned_search(resource),
        }
    }
}
