//! Limits the orders in which [`super::linear`] tries calls with an unknown outcome. Ten such writes have millions of orders.
//!
//! A constraint only excludes orders, so it cannot hide a violation. If there is a valid order, one of them meets the constraints.

use crate::history::{Call, Outcome, Record, Reply};
use std::collections::{HashMap, HashSet};

/// What must hold if a call with an unknown outcome takes effect.
#[derive(Debug, Clone, Copy)]
pub(super) enum Constraint {
    /// A read has seen the call's value in this version of the parameter.
    CreatesVersion(u64),
    /// The call with this index has taken effect before. It began earlier, and no response tells the two apart.
    Follows(usize),
}

/// Returns the constraints of the calls on one resource, by their index.
pub(super) fn constraints(records: &[&Record]) -> Vec<Option<Constraint>> {
    let versions = versions_of_read_values(records);
    let folder_values = values_read_in_folders(records);
    let is_only_writer = |value: u32| {
        let writes_it = |call: &Call| matches!(call, Call::PutParameter { value: written, .. } if *written == value);
        records.iter().filter(|record| writes_it(&record.call)).count() == 1
    };

    let is_unknown = |index: &usize| matches!(records[*index].outcome, None | Some(Outcome::Unknown(_)));
    let mut unknown: Vec<usize> = (0..records.len()).filter(is_unknown).collect();
    unknown.sort_by_key(|index| records[*index].invoked);

    let mut constraints = vec![None; records.len()];
    let mut earlier: Vec<(Effect<'_>, usize)> = Vec::new();
    for index in unknown {
        let effect = match &records[index].call {
            Call::PutParameter { value, overwrite } if !versions.contains_key(value) => {
                Effect::UnreadValue { overwrite: *overwrite }
            }
            Call::PutParameter { value, .. } if is_only_writer(*value) => {
                constraints[index] = Some(Constraint::CreatesVersion(versions[value]));
                continue;
            }
            // A value is written to a folder only once.
            Call::WriteValues { value, .. } if versions.contains_key(value) => {
                constraints[index] = Some(Constraint::CreatesVersion(versions[value]));
                continue;
            }
            Call::WriteValues { value, if_version } if !folder_values.contains(value) => {
                Effect::UnreadValues { if_version: *if_version }
            }
            call => Effect::Of(call),
        };

        let equivalent = earlier.iter().rfind(|(other, _)| *other == effect);
        constraints[index] = equivalent.map(|(_, index)| Constraint::Follows(*index));
        earlier.push((effect, index));
    }
    constraints
}

/// What responses can show of a call.
#[derive(PartialEq)]
enum Effect<'a> {
    /// A write of a parameter whose value nobody has read. Only the numbers of later versions show it.
    UnreadValue {
        overwrite: bool,
    },
    /// The same for an atomic write.
    UnreadValues {
        if_version: Option<u64>,
    },
    Of(&'a Call),
}

/// Of a folder, only the second parameter counts, because writes return its version.
fn versions_of_read_values(records: &[&Record]) -> HashMap<u32, u64> {
    let mut versions = HashMap::new();
    for record in records {
        match &record.outcome {
            Some(Outcome::Answered(Reply::Value { version, value })) => _ = versions.insert(*value, *version),
            Some(Outcome::Answered(Reply::Values(values))) => versions.extend(values.iter().copied().zip(1..)),
            Some(Outcome::Answered(Reply::Folder(folder))) => {
                versions.extend(folder.parameters[1].map(|written| (written.value, written.version)));
            }
            _ => {}
        }
    }
    versions
}

/// An atomic write gives the secret its value, and no call changes the first parameter's without the secret's.
fn values_read_in_folders(records: &[&Record]) -> HashSet<u32> {
    let secret = |record: &&Record| match &record.outcome {
        Some(Outcome::Answered(Reply::Folder(folder))) => Some(folder.secret),
        _ => None,
    };
    records.iter().filter_map(secret).collect()
}
