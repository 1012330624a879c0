//! Invariant I13: the event log has no gap within an incarnation, and one event for each change of a parameter.

use crate::program;
use anyhow::{Context as _, Result, ensure};
use consistency::workload::names;
use consistency::{Call, Outcome, Record, Reply, Resource};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

/// A line of `lockstep events`.
#[derive(Debug, Deserialize)]
pub struct Event {
    position: u64,
    /// `None` for a record that is on no bus, such as a change of a secret.
    event: Option<Envelope>,
}

#[derive(Debug, Deserialize)]
struct Envelope {
    detail: Detail,
}

/// The members that events of parameters have.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Detail {
    name: Option<String>,
    operation: Option<String>,
}

/// A kind of change of a parameter.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    Write,
    Deletion,
}

/// How often a change can have taken effect.
#[derive(Default)]
struct Bounds {
    min: usize,
    max: usize,
}

/// Returns the event log of a running node.
///
/// # Errors
/// If it cannot be read.
pub fn read_events(data: &Path) -> Result<Vec<Event>> {
    let output = Command::new(program()).args(["events", "--all-positions", "--node"]).arg(data).output()?;
    ensure!(output.status.success(), "events: {}", String::from_utf8_lossy(&output.stderr));
    let lines = output.stdout.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    lines.map(|line| serde_json::from_slice(line).context("a line is an event")).collect()
}

/// Compares the event log with the history. A call without a response may have changed the parameter or not.
pub fn invariant_each_change_has_an_event(events: &[Event], history: &[Record]) -> Vec<String> {
    let mut violations = Vec::from_iter(first_gap(events));

    let mut logged: BTreeMap<(&str, Change), usize> = BTreeMap::new();
    for envelope in events.iter().filter_map(|line| line.event.as_ref()) {
        if let Detail { name: Some(name), operation: Some(operation) } = &envelope.detail {
            let change = if operation == "Delete" { Change::Deletion } else { Change::Write };
            *logged.entry((name.as_str(), change)).or_default() += 1;
        }
    }

    for ((name, change), Bounds { min, max }) in possible_changes(history) {
        let count = logged.get(&(name.as_str(), change)).copied().unwrap_or_default();
        if !(min..=max).contains(&count) {
            let verb = if change == Change::Deletion { "deleted" } else { "written" };
            violations.push(format!("I13: {name} was {verb} {min} to {max} times, and has {count} events of it"));
        }
    }
    violations
}

/// Describes the first event whose position does not follow that of its predecessor.
fn first_gap(events: &[Event]) -> Option<String> {
    let mut expected = 1;
    for line in events {
        // A new incarnation of the cluster, as after a restore, begins with a record without an event. Its position
        // is 1,000 times its time in milliseconds. That jump is not a gap.
        let begins_incarnation = line.event.is_none() && line.position > expected + 100_000;
        if line.position != expected && !begins_incarnation {
            return Some(format!("I13: the event log has {} instead of {expected}", line.position));
        }
        expected = line.position + 1;
    }
    None
}

/// Counts the changes in the history, by the parameter's name and the kind of change.
fn possible_changes(history: &[Record]) -> BTreeMap<(String, Change), Bounds> {
    let mut changes: BTreeMap<(String, Change), Bounds> = BTreeMap::new();
    for record in history.iter().filter(|record| record.call.changes()) {
        let is_deletion = matches!(record.call, Call::DeleteParameter | Call::DeleteValues);
        let change = if is_deletion { Change::Deletion } else { Change::Write };
        for name in changed_parameters(record) {
            let bounds = changes.entry((name, change)).or_default();
            match &record.outcome {
                Some(Outcome::Answered(Reply::Refused(_)) | Outcome::Failed(_)) => {}
                Some(Outcome::Answered(_)) => {
                    bounds.min += 1;
                    bounds.max += 1;
                }
                Some(Outcome::Unknown(_)) | None => bounds.max += 1,
            }
        }
    }
    changes
}

/// Returns the names of the parameters that a write changes if it succeeds.
fn changed_parameters(record: &Record) -> Vec<String> {
    match (record.resource, &record.call) {
        (Resource::Parameter(number), _) => vec![names::parameter(names::CHAOS_PREFIX, number)],
        (Resource::Folder(number), Call::PutParameter { .. }) => {
            names::folder_parameters(names::CHAOS_PREFIX, number)[1..].to_vec()
        }
        (Resource::Folder(number), _) => names::folder_parameters(names::CHAOS_PREFIX, number).into(),
        (Resource::Key(_) | Resource::Alias(_) | Resource::Secret(_), _) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_event_and_a_repeated_one_are_found() {
        let record = |call: Call, outcome: Outcome| Record {
            client: 1,
            node: None,
            resource: Resource::Parameter(7),
            call,
            invoked: 1,
            ended: Some(2),
            outcome: Some(outcome),
        };
        let put = |outcome| record(Call::PutParameter { value: 1, overwrite: true }, outcome);
        let done = || put(Outcome::Answered(Reply::Version(1)));
        let unknown = || put(Outcome::Unknown(String::new()));
        let rejected = || put(Outcome::Answered(Reply::Refused("ParameterAlreadyExists".to_owned())));
        let deleted = || record(Call::DeleteParameter, Outcome::Answered(Reply::Done));
        for (what, operations, history, violation_count) in [
            ("nothing", vec![], vec![rejected()], 0),
            ("one", vec!["Create"], vec![done()], 0),
            ("a missing one", vec!["Create"], vec![done(), done()], 1),
            ("a repeated one", vec!["Create", "Update"], vec![done()], 1),
            ("none without an answer", vec!["Create"], vec![done(), unknown()], 0),
            ("one without an answer", vec!["Create", "Update"], vec![done(), unknown()], 0),
            ("a missing deletion", vec!["Create"], vec![done(), deleted()], 1),
            ("a deletion", vec!["Create", "Delete"], vec![done(), deleted()], 0),
        ] {
            let event = |(position, operation): (u64, &str)| Event {
                position,
                event: Some(Envelope {
                    detail: Detail { name: Some("/chaos/7".into()), operation: Some(operation.into()) },
                }),
            };
            let events: Vec<Event> = (1..).zip(operations).map(event).collect();
            assert_eq!(invariant_each_change_has_an_event(&events, &history).len(), violation_count, "{what}");
        }
    }

    #[test]
    fn a_gap_and_a_repeated_position_are_found() {
        for (positions, violation_count) in
            [(&[1, 2, 3][..], 0), (&[1, 3], 1), (&[2, 3], 1), (&[1, 1], 1), (&[2, 1], 1)]
        {
            let events: Vec<_> = positions.iter().map(|&position| Event { position, event: None }).collect();
            assert_eq!(invariant_each_change_has_an_event(&events, &[]).len(), violation_count, "{positions:?}");
        }
    }
}
