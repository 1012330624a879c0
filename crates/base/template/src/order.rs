//! Sorts resources or conditions topologically, so that each follows its dependencies.

use crate::Problem;
use std::collections::{BTreeMap, BTreeSet};

/// A dependency cycle.
pub(crate) struct Cycle {
    /// The index of one entry in the cycle.
    pub(crate) first: usize,
    names: String,
}

impl Cycle {
    pub(crate) fn problem(&self, what: &str, line: usize) -> Problem {
        Problem::new(line, format!("{what} depend on each other: {}", self.names))
    }
}

/// Returns the indexes of entries, each of which is a name with the names that it needs. Independent entries keep their order. Unknown names
/// are ignored.
pub(crate) fn sort(entries: &[(&str, &BTreeSet<String>)]) -> Result<Vec<usize>, Cycle> {
    // `needs[i]` has the dependencies of entry `i` that are not sorted yet. `users[i]` has the entries that need `i`.
    let indexes: BTreeMap<&str, usize> = entries.iter().enumerate().map(|(index, (name, _))| (*name, index)).collect();
    let known =
        |names: &BTreeSet<String>| names.iter().filter_map(|name| indexes.get(name.as_str()).copied()).collect();
    let mut needs: Vec<BTreeSet<usize>> = entries.iter().map(|(_, names)| known(names)).collect();
    let mut users = vec![Vec::new(); entries.len()];
    for (user, needed) in needs.iter().enumerate() {
        needed.iter().for_each(|index| users[*index].push(user));
    }

    // Kahn's algorithm. Taking the lowest free index keeps independent entries in their order.
    let mut free: BTreeSet<usize> = (0..entries.len()).filter(|index| needs[*index].is_empty()).collect();
    let mut sorted = Vec::new();
    while let Some(next) = free.pop_first() {
        sorted.push(next);
        for user in &users[next] {
            needs[*user].remove(&next);
            if needs[*user].is_empty() {
                free.insert(*user);
            }
        }
    }

    // An entry that still has dependencies is in a cycle, or depends on one.
    let Some(waiting) = needs.iter().position(|needed| !needed.is_empty()) else { return Ok(sorted) };
    let cycle = find_cycle(waiting, &needs);
    Err(Cycle { first: cycle[0], names: cycle.iter().map(|index| entries[*index].0).collect::<Vec<_>>().join(", ") })
}

/// A cycle of dependencies, found from `start`. Every entry reachable from it must have a dependency.
fn find_cycle(start: usize, needs: &[BTreeSet<usize>]) -> Vec<usize> {
    let mut path = vec![start];
    loop {
        let next = *needs[path[path.len() - 1]].first().expect("an entry that needs none is not waiting");
        if let Some(start) = path.iter().position(|index| *index == next) {
            return path.split_off(start);
        }
        path.push(next);
    }
}
