//! Finds the readers of many values, and merges the rows of each principal.

use super::search::Search;
use super::{Identity, Reader, Route, Target, TooLarge};
use crate::limits::REVIEW_BYTES_MAX;
use std::collections::{BTreeMap, BTreeSet};

/// The review of several values.
#[derive(Default)]
pub struct Folder {
    /// The number of values.
    pub value_count: usize,
    /// Sorted by principal.
    pub readers: Vec<FolderReader>,
    /// See [`Target::warnings`].
    pub warnings: BTreeSet<String>,
}

/// One way in which a principal can read some of the values.
pub struct FolderReader {
    /// Has the actions, reasons and conditions of each value.
    pub reader: Reader,
    /// The number of these values.
    pub value_count: usize,
    /// Their ARNs, sorted. Empty if they are all values.
    pub resources: Vec<String>,
}

/// A row that still grows.
struct Row {
    reader: Reader,
    /// The positions of its values in the folder.
    values: Vec<usize>,
}

/// Returns all readers of any target. `identities` are all users and roles of the account that owns the targets.
///
/// # Errors
/// [`TooLarge`]. The limits hold for all targets together.
pub fn folder_readers(identities: &[Identity], targets: impl Iterator<Item = Target>) -> Result<Folder, TooLarge> {
    let mut targets = targets.peekable();
    let Some(first) = targets.peek() else { return Ok(Folder::default()) };
    let mut search = Search::new(identities, &first.arn);

    let mut arns = Vec::new();
    let mut rows = BTreeMap::new();
    let mut warnings = BTreeSet::new();
    let mut checked = BTreeSet::new();
    let mut bytes = 0;
    for target in targets {
        for mut reader in search.run(&target)? {
            let route = std::mem::take(&mut reader.route);
            let row = rows.entry((reader.principal.clone(), reader.through.clone())).or_insert_with(|| {
                bytes += reader.principal.len() + reader.through.as_ref().map_or(0, String::len);
                Row { reader, values: Vec::new() }
            });
            row.values.push(arns.len());
            bytes += merge(&mut row.reader.route, route);
        }

        search.spend(target.warnings_cost(&checked))?;
        bytes += add_new(&mut warnings, target.warnings(&mut checked));
        arns.push(target.arn.to_string());
        if bytes > REVIEW_BYTES_MAX {
            return Err(TooLarge);
        }
    }

    let mut readers = Vec::new();
    for Row { reader, values } in rows.into_values() {
        let mut resources: Vec<String> = Vec::new();
        if values.len() < arns.len() {
            resources.extend(values.iter().map(|value| arns[*value].clone()));
            resources.sort();
        }
        bytes += resources.iter().map(String::len).sum::<usize>();
        if bytes > REVIEW_BYTES_MAX {
            return Err(TooLarge);
        }
        readers.push(FolderReader { reader, value_count: values.len(), resources });
    }
    Ok(Folder { value_count: arns.len(), readers, warnings })
}

/// Adds the route to another value, and returns the bytes of new text. Unlike an alternative, it cancels no condition.
fn merge(merged: &mut Route, route: Route) -> usize {
    merged.actions.extend(route.actions);
    // Each of these is the beginning of a reason, so the reasons limit their size.
    merged.policies.extend(route.policies);
    add_new(&mut merged.reasons, route.reasons) + add_new(&mut merged.conditions, route.conditions)
}

/// Returns the bytes of the strings that the set lacked.
fn add_new(set: &mut BTreeSet<String>, strings: impl IntoIterator<Item = String>) -> usize {
    let mut bytes = 0;
    for string in strings {
        let length = string.len();
        if set.insert(string) {
            bytes += length;
        }
    }
    bytes
}
