//! Decides what the digests of peers say about this node's tables.

use crate::base::messages::v1::TableDigests;
use state_machine::Table;
use std::collections::BTreeSet;

/// The digests of one node.
pub(super) struct Report {
    pub(super) name: String,
    pub(super) is_voter: bool,
    pub(super) digests: TableDigests,
}

/// What is known about this node's tables.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// A majority of the voters has the same.
    Equal,
    /// A majority of the voters agrees on others.
    Outvoted(Difference),
    /// A peer has others, and no majority agrees.
    Disputed(Difference),
}

/// Names for the operator, separated by commas.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Difference {
    pub(super) peers: String,
    pub(super) tables: String,
}

/// Judges `own` in a cluster with this number of `voters`. `None` if too few peers have reported, and none differs.
pub(super) fn judge(own: &Report, peers: &[Report], voters: usize) -> Option<Verdict> {
    let votes_for = |digests: &TableDigests| {
        peers.iter().chain([own]).filter(|report| report.is_voter && report.digests == *digests).count()
    };
    let majority = voters / 2 + 1;
    let (agreeing, differing): (Vec<&Report>, Vec<&Report>) =
        peers.iter().partition(|peer| peer.digests == own.digests);

    // A sole voter is a majority, but cannot vouch for itself.
    if !agreeing.is_empty() && votes_for(&own.digests) >= majority {
        return Some(Verdict::Equal);
    }
    if differing.is_empty() {
        return None;
    }

    // Nor does it outvote a read replica, which may have the only intact copy.
    let is_outvoted = differing.iter().any(|peer| votes_for(&peer.digests) >= majority.max(2));
    let difference = describe(&own.digests, &differing);
    Some(if is_outvoted { Verdict::Outvoted(difference) } else { Verdict::Disputed(difference) })
}

fn describe(own: &TableDigests, peers: &[&Report]) -> Difference {
    let mut numbers: BTreeSet<u32> = BTreeSet::new();
    for Report { digests, .. } in peers {
        let of_either = own.tables.keys().chain(digests.tables.keys());
        numbers.extend(of_either.filter(|number| own.tables.get(*number) != digests.tables.get(*number)));
    }

    let tables: Vec<String> = numbers.into_iter().map(table_name).collect();
    let mut names: Vec<&str> = peers.iter().map(|peer| peer.name.as_str()).collect();
    names.sort_unstable();
    Difference { peers: names.join(", "), tables: tables.join(", ") }
}

fn table_name(number: u32) -> String {
    let name = u8::try_from(number).ok().and_then(Table::name_of);
    name.map_or_else(|| format!("table {number}"), str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The letter stands for the node's tables. A voter's is a capital.
    fn report(letter: u8) -> Report {
        let digests = TableDigests { tables: [(1, vec![letter.to_ascii_lowercase()])].into() };
        Report { name: String::new(), is_voter: letter.is_ascii_uppercase(), digests }
    }

    #[test]
    fn only_a_majority_of_at_least_two_voters_outvotes_a_node() {
        // This node comes first.
        let rows = [
            ("A", 3, "unknown"),
            ("AA", 3, "equal"),
            ("ABA", 3, "equal"),
            ("AB", 3, "disputed"),
            ("ABC", 3, "disputed"),
            ("ABB", 3, "outvoted"),
            ("aA", 3, "unknown"),
            ("aABB", 3, "outvoted"),
            ("AB", 2, "disputed"),
            ("AABB", 4, "disputed"),
            ("AA", 5, "unknown"),
            ("ABB", 5, "disputed"),
            ("AABBB", 5, "outvoted"),
            ("A", 1, "unknown"),
            ("Aa", 1, "equal"),
            ("aA", 1, "equal"),
            ("aB", 1, "disputed"),
            ("Abb", 1, "disputed"),
        ];
        for (nodes, voters, expected) in rows {
            let reports: Vec<Report> = nodes.bytes().map(report).collect();
            let verdict = match judge(&reports[0], &reports[1..], voters) {
                Some(Verdict::Equal) => "equal",
                Some(Verdict::Outvoted(_)) => "outvoted",
                Some(Verdict::Disputed(_)) => "disputed",
                None => "unknown",
            };
            assert_eq!(verdict, expected, "{nodes} with {voters} voters");
        }
    }
}
