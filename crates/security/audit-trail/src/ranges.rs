//! Sets of block numbers.

use serde::{Deserialize, Serialize};

/// A set of block numbers, as the first and the last number of each run. Runs are in order, and do not touch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "Vec<(u64, u64)>")]
pub struct Ranges(Vec<(u64, u64)>);

impl Ranges {
    /// The numbers from `first` to `last`; empty if `last` is lower.
    pub fn span(first: u64, last: u64) -> Self {
        let mut ranges = Self::default();
        ranges.insert(first, last);
        ranges
    }

    /// Adds the numbers from `first` to `last`.
    pub fn insert(&mut self, mut first: u64, mut last: u64) {
        if last < first {
            return;
        }

        // The runs between these two indexes touch the new one.
        let start = self.0.partition_point(|run| run.1.saturating_add(1) < first);
        let end = self.0.partition_point(|run| run.0 <= last.saturating_add(1));
        for (run_first, run_last) in self.0.drain(start..end) {
            first = first.min(run_first);
            last = last.max(run_last);
        }
        self.0.insert(start, (first, last));
    }

    /// Adds the numbers of `other`.
    pub fn insert_all(&mut self, other: &Self) {
        for (first, last) in other.runs() {
            self.insert(first, last);
        }
    }

    /// The numbers that are not in `other`.
    pub fn without(&self, other: &Self) -> Self {
        let mut rest = Self::default();
        'runs: for (first, last) in self.runs() {
            let mut next = first;
            for (cut_first, cut_last) in other.runs().filter(|cut| cut.0 <= last && cut.1 >= first) {
                if next < cut_first {
                    rest.0.push((next, cut_first - 1));
                }
                if cut_last >= last {
                    continue 'runs;
                }
                next = cut_last + 1;
            }
            rest.0.push((next, last));
        }
        rest
    }

    /// The first and the last number of each run.
    pub fn runs(&self) -> impl Iterator<Item = (u64, u64)> + '_ {
        self.0.iter().copied()
    }

    /// The lowest number that is at least `from`.
    pub fn first_from(&self, from: u64) -> Option<u64> {
        self.runs().find(|(_, last)| *last >= from).map(|(first, _)| first.max(from))
    }

    /// The highest number; 0 without any.
    pub fn last(&self) -> u64 {
        self.0.last().map_or(0, |(_, last)| *last)
    }

    /// True if `number` is in the set.
    pub fn contains(&self, number: u64) -> bool {
        self.first_from(number) == Some(number)
    }

    /// True without any number.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<Vec<(u64, u64)>> for Ranges {
    fn from(runs: Vec<(u64, u64)>) -> Self {
        let mut ranges = Self::default();
        for (first, last) in runs {
            ranges.insert(first, last);
        }
        ranges
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn ranges_behave_as_sets(kept in vec((0..20u64, 0..20u64), 0..6), cut in vec((0..20u64, 0..20u64), 0..6)) {
            let has = |runs: &[(u64, u64)], number: u64| runs.iter().any(|run| (run.0..=run.1).contains(&number));
            let rest = Ranges::from(kept.clone()).without(&cut.clone().into());
            for number in 0..21 {
                prop_assert_eq!(rest.contains(number), has(&kept, number) && !has(&cut, number));
            }
            prop_assert!(rest.0.windows(2).all(|pair| pair[0].1 + 1 < pair[1].0));
        }
    }
}
