//! Explains a history that is not linearizable: the broken promise, and the few calls that show it.
//!
//! The verdict does not depend on this file.

use super::linear::{self, Counterexample, Verdict};
use super::sequential::State;
use crate::history::{Call, Record, Reply, Resource};
use crate::limits::SEARCH_STEPS_MAX;
use crate::workload::materials::REPLACED_MATERIAL;
use serde::Serialize;
use std::fmt;

/// A promise of the cluster. The others are special cases of the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Property {
    /// Each call takes effect at one moment between its start and its response.
    Linearizable,
    /// Later writes and the last read include every acknowledged write.
    NoLostWrite,
    /// Decrypt returns the plaintext while the key is enabled.
    CiphertextsDecrypt,
    /// No use of a disabled key succeeds.
    NoDisabledKeyUsed,
}

impl Property {
    /// Every property.
    pub const ALL: [Self; 4] =
        [Self::Linearizable, Self::NoLostWrite, Self::CiphertextsDecrypt, Self::NoDisabledKeyUsed];
}

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Linearizable => "the history is linearizable",
            Self::NoLostWrite => "no acknowledged write is lost",
            Self::CiphertextsDecrypt => "every ciphertext decrypts",
            Self::NoDisabledKeyUsed => "no disabled key was used",
        })
    }
}

/// A response that no correct cluster can give.
#[derive(Debug, Clone, Serialize)]
pub struct Violation {
    /// The broken promise.
    pub property: Property,
    /// The resource of the calls.
    pub resource: Resource,
    /// One sentence.
    pub summary: String,
    /// At most eight calls, in the order of their starts.
    pub calls: Vec<Record>,
    /// The index in `calls` of the wrong response.
    pub culprit: usize,
}

impl Violation {
    /// Explains a response about a key with the recent calls on it.
    pub(super) fn of_key(culprit: &Record, recent: &[&Record]) -> Self {
        let (property, reason) = match (&culprit.call, culprit.reply()) {
            (Call::UseKey(_), Some(Reply::Done)) => (Property::NoDisabledKeyUsed, "although the key was disabled"),
            (Call::UseKey("Decrypt"), Some(Reply::Refused(code))) if code != "DisabledException" => {
                (Property::CiphertextsDecrypt, "although the cluster had returned this ciphertext")
            }
            _ => (Property::Linearizable, "which contradicts the calls before it"),
        };

        // Rotations explain only the material of a key, and the other writes only its state.
        let is_about_material = matches!(culprit.reply(), Some(Reply::Refused(code)) if code == REPLACED_MATERIAL);
        let mut related = recent.to_vec();
        related.retain(|record| (record.call == Call::RotateKey) == is_about_material);
        Self::new(property, culprit, reason, &related)
    }

    /// Explains a response about a parameter or secret with all calls on it.
    pub(super) fn of_value(counterexample: Counterexample, records: &[&Record]) -> Self {
        let (property, Counterexample { culprit, expected, .. }) = match find_lost_write(records) {
            Some(loss) => (Property::NoLostWrite, loss),
            None => (Property::Linearizable, counterexample),
        };

        let missing = missing_version(&culprit, &expected);
        let reason = match missing {
            Some(version) => format!("without version {version}"),
            None if culprit.reply() == Some(&expected) => "which contradicts the calls around it".to_owned(),
            None => format!("but the calls before it lead to {expected}"),
        };

        // A missing version can be much older than the list that lacks it.
        let mut related = records.to_vec();
        if let Some(version) = missing {
            related.retain(|record| record.call == Call::PutSecretValue(version));
        }
        Self::new(property, &culprit, &reason, &related)
    }

    fn new(property: Property, culprit: &Record, reason: &str, records: &[&Record]) -> Self {
        let reply = culprit.reply().expect("only a response can be wrong");
        let summary = format!("{} returned {reply}, {reason}", culprit.call);
        let calls = evidence(culprit, records);
        let index = calls.iter().position(|record| record == culprit).expect("the evidence has the culprit");
        Self { property, resource: culprit.resource, summary, calls, culprit: index }
    }
}

/// Tells a loss from a stale read: a loss shows even in the writes and the last read alone.
fn find_lost_write(records: &[&Record]) -> Option<Counterexample> {
    let last = *records.last()?;
    let may_have_changed_versions = |record: &&Record| {
        matches!(record.call, Call::PutParameter { .. } | Call::DeleteParameter | Call::PutSecretValue(_))
            && (record.is_successful() || !record.is_answered())
    };
    let mut calls: Vec<&Record> = records.iter().copied().filter(may_have_changed_versions).collect();
    if matches!(last.call, Call::GetParameterHistory | Call::ListVersions) {
        calls.push(last);
    }

    let Verdict::Violated(loss) = linear::check_within(State::first(last.resource), &calls, SEARCH_STEPS_MAX) else {
        return None;
    };
    let is_behind = match (loss.culprit.reply()?, &loss.expected) {
        (Reply::Version(seen), Reply::Version(expected)) => seen < expected,
        (Reply::Values(seen), Reply::Values(expected)) => seen.len() < expected.len(),
        (Reply::Refused(code), _) => code.contains("NotFound"),
        _ => missing_version(&loss.culprit, &loss.expected).is_some(),
    };
    is_behind.then_some(*loss)
}

/// Returns a version of a secret that a list should have had.
fn missing_version(culprit: &Record, expected: &Reply) -> Option<u32> {
    let (Reply::SecretVersions(seen), Reply::SecretVersions(expected)) = (culprit.reply()?, expected) else {
        return None;
    };
    expected.iter().copied().find(|version| !seen.contains(version))
}

/// Selects the last writes and the last read before the culprit, the writes beside it, and the write that it has read.
fn evidence(culprit: &Record, records: &[&Record]) -> Vec<Record> {
    let mut earlier_writes = Vec::new();
    let mut earlier_reads = Vec::new();
    let mut concurrent_writes = Vec::new();
    for &record in records.iter().filter(|record| Some(record.invoked) <= culprit.ended) {
        let is_rejected = matches!(record.reply(), Some(Reply::Refused(_)));
        let is_write = record.call.changes() && !is_rejected;
        let is_earlier = record.is_answered() && record.ended < Some(culprit.invoked);
        match (is_write, is_earlier) {
            (true, true) => earlier_writes.push(record),
            (true, false) => concurrent_writes.push(record),
            (false, true) => earlier_reads.push(record),
            (false, false) => {}
        }
    }

    let mut calls = vec![culprit];
    calls.extend(records.iter().copied().find(|record| is_source(record, culprit)));
    for (mut group, count) in [(earlier_writes, 2), (earlier_reads, 1), (concurrent_writes, 3)] {
        group.sort_by_key(|record| record.ended);
        calls.extend(group.into_iter().rev().take(count));
    }
    calls.sort_by_key(|record| (record.invoked, record.client));
    calls.dedup();
    calls.into_iter().cloned().collect()
}

fn is_source(write: &Record, read: &Record) -> bool {
    match (&write.call, read.reply()) {
        (Call::PutParameter { value, .. }, Some(Reply::Value { value: seen, .. })) => value == seen,
        (Call::PutSecretValue(version), Some(Reply::SecretVersion(seen))) => version == seen,
        _ => false,
    }
}
