//! Chooses the tests that CI runs in the time that is left.

use crate::nextest::Test;
use crate::prerequisites::Prerequisite;
use crate::times::Times;
use std::collections::BTreeSet;
use std::time::Duration;

/// The time of a test that has none on record. It is new or quick.
const UNKNOWN_TIME: Duration = Duration::from_secs(30);
/// No download starts with less time left. The longest takes a few minutes, and its tests need time too.
const DOWNLOAD_TIME: Duration = Duration::from_secs(10 * 60);
/// Time for listing the tests of a batch and starting nextest.
const BATCH_OVERHEAD: Duration = Duration::from_secs(30);

/// `.config/nextest.toml` runs each test of this suite alone.
const EXCLUSIVE_SUITE: &str = "tests::overload";

/// What the choice depends on.
pub struct Planner {
    pub times: Times,
    /// Number of tests that run at once.
    pub threads: u32,
    /// What this run has built or fetched.
    pub provided: BTreeSet<Prerequisite>,
}

impl Planner {
    /// Returns the tests to run next. The batch is empty if none fits into `time_left`.
    ///
    /// Tests that have not passed on this machine for the longest time come first, so successive runs cover all of them.
    pub fn next_batch(&self, waiting: &[Test], time_left: Duration) -> Vec<Test> {
        let downloads = |test: &Test| Prerequisite::of(test).difference(&self.provided).count();
        let mut candidates: Vec<&Test> = waiting.iter().collect();
        candidates.retain(|test| downloads(test) == 0 || time_left >= DOWNLOAD_TIME);
        candidates.sort_by_cached_key(|test| (self.times.passed_at(test), downloads(test)));

        // A batch fills half of the time, so that it ends in time on a machine half as fast as the one on record.
        let time_left = time_left.saturating_sub(BATCH_OVERHEAD);
        let mut capacity = time_left / 2 * self.threads;
        let mut batch = Vec::new();
        for test in candidates {
            let time = self.times.of(test).unwrap_or(UNKNOWN_TIME);
            let cost = if test.suite == EXCLUSIVE_SUITE { time * self.threads } else { time };
            if time < time_left && cost < capacity {
                capacity -= cost;
                batch.push(test.clone());
            }
        }
        batch
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the names of the batch, for two threads. Tests of the suite `keystore` need a download.
    fn batch(times: &str, waiting: &[&str], seconds_left: u64) -> String {
        let planner = Planner { times: Times::parse(times).unwrap(), threads: 2, provided: BTreeSet::new() };
        let test = |id: &&str| {
            let (suite, name) = id.split_once(' ').unwrap();
            Test { suite: suite.to_owned(), name: name.to_owned(), is_of_first_tier: false }
        };
        let waiting: Vec<Test> = waiting.iter().map(test).collect();
        let batch = planner.next_batch(&waiting, Duration::from_secs(seconds_left));
        batch.iter().map(|test| test.name.as_str()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn the_test_that_has_not_passed_for_longest_comes_first() {
        let times = "100\tunit recent\t2000\n100\tunit old\t1000\n100\tunit never\n";
        let waiting = ["unit recent", "unit old", "unit never"];
        assert_eq!(batch(times, &waiting, 400), "never old recent");
        assert_eq!(batch(times, &waiting, 300), "never old");
        assert_eq!(batch(times, &waiting, 200), "never");
    }

    #[test]
    fn nothing_starts_that_would_end_after_the_deadline() {
        let times = "300\tunit long\n10\tunit short\n0\tunit instant\n";
        let waiting = ["unit long", "unit short", "unit instant", "unit unknown"];
        assert_eq!(batch(times, &waiting, 300), "short instant unknown");
        assert_eq!(batch(times, &waiting, 50), "short instant");
        assert_eq!(batch(times, &waiting, 0), "");
    }

    #[test]
    fn downloads_come_last_and_need_time() {
        let waiting = ["keystore fetched", "unit ready"];
        assert_eq!(batch("", &waiting, 900), "ready fetched");
        assert_eq!(batch("", &waiting, 300), "ready");
    }
}
