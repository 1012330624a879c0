//! The search for the highest rate that holds. The rate grows by half until one is missed, and is then bisected.

use crate::limits::MAJORITY;

/// The state of a search. The caller runs the trials, whose results are `T`.
pub struct Search<T> {
    rate: u32,
    rate_max: u32,
    /// The trials of this rate that have held, with their p99.
    held: Vec<(f64, T)>,
    misses: usize,
    decided_rates: usize,
    highest_held: Option<(u32, T)>,
    lowest_missed: Option<u32>,
}

impl<T> Search<T> {
    /// Begins a search. Rates are in calls a second.
    pub fn new(first_rate: u32, rate_max: u32) -> Self {
        Self {
            rate: round_up(first_rate).min(rate_max),
            rate_max,
            held: Vec::new(),
            misses: 0,
            decided_rates: 0,
            highest_held: None,
            lowest_missed: None,
        }
    }

    /// The rate of the next trial.
    pub fn rate(&self) -> u32 {
        self.rate
    }

    /// Counts a trial within the limit of latency.
    pub fn trial_held(&mut self, p99_ms: f64, trial: T) {
        self.held.push((p99_ms, trial));
        if self.held.len() == MAJORITY {
            let slowest = self.held.drain(..).max_by(|a, b| a.0.total_cmp(&b.0));
            self.highest_held = slowest.map(|(_, trial)| (self.rate, trial));
            self.choose_next_rate();
        }
    }

    /// Counts a trial beyond the limit of latency.
    pub fn trial_missed(&mut self) {
        self.misses += 1;
        if self.misses == MAJORITY {
            self.rate_missed();
        }
    }

    /// Decides against the rate at once, as after a failed call.
    pub fn rate_missed(&mut self) {
        self.lowest_missed = Some(self.rate);
        self.choose_next_rate();
    }

    /// The number of rates that have held or were missed.
    pub fn decided_rates(&self) -> usize {
        self.decided_rates
    }

    /// The slower trial of the highest rate that has held.
    pub fn highest_held(&self) -> Option<&T> {
        self.highest_held.as_ref().map(|(_, trial)| trial)
    }

    /// The lowest rate that was missed.
    pub fn lowest_missed(&self) -> Option<u32> {
        self.lowest_missed
    }

    /// True if the highest rate is known to within this percentage, or if no untried rate is left.
    pub fn is_within(&self, percent: u32) -> bool {
        let held = self.held_rate();
        match self.lowest_missed {
            Some(missed) => self.rate >= missed || missed <= held + held * percent / 100,
            None => held == self.rate_max,
        }
    }

    fn held_rate(&self) -> u32 {
        self.highest_held.as_ref().map_or(0, |(rate, _)| *rate)
    }

    fn choose_next_rate(&mut self) {
        let held = self.held_rate();
        let rate = self.lowest_missed.map_or(held * 3 / 2, |missed| held.midpoint(missed));
        self.rate = round_up(rate).min(self.rate_max);
        self.held.clear();
        self.misses = 0;
        self.decided_rates += 1;
    }
}

fn round_up(rate: u32) -> u32 {
    rate.max(1).next_multiple_of(10)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tried_rates(capacity: u32, rate_max: u32) -> Vec<u32> {
        let mut search = Search::new(200, rate_max);
        let mut rates = Vec::new();
        while !search.is_within(5) {
            rates.push(search.rate());
            match search.rate() <= capacity {
                true => search.trial_held(1.0, ()),
                false => search.trial_missed(),
            }
        }
        rates.dedup();
        rates
    }

    #[test]
    fn a_search_grows_bisects_and_ends() {
        assert_eq!(tried_rates(600, 10_000), [200, 300, 450, 680, 570, 630, 600]);
        assert_eq!(tried_rates(600, 333), [200, 300, 333]);
        assert_eq!(tried_rates(0, 10_000), [200, 100, 50, 30, 20, 10]);
        assert_eq!(tried_rates(0, 7), [7]);
    }

    #[test]
    fn two_of_three_trials_decide_and_the_slower_counts() {
        let mut search = Search::new(100, u32::MAX);
        search.trial_held(9.0, "slower");
        search.trial_missed();
        assert_eq!(search.decided_rates(), 0);
        search.trial_held(3.0, "faster");

        search.trial_missed();
        search.trial_held(1.0, "outvoted");
        search.trial_missed();
        assert_eq!((search.highest_held(), search.lowest_missed()), (Some(&"slower"), Some(150)));
    }
}
