//! Percentiles in bounded memory.

use std::collections::BTreeMap;
use std::time::Duration;

/// Latencies are rounded down to this many digits. That is an error under 0.1 %, and 9,000 counters for each power of ten.
const SIGNIFICANT_DIGITS: u32 = 4;

/// A histogram of latencies.
#[derive(Default)]
pub struct Latencies {
    counts_by_micros: BTreeMap<u64, u64>,
    count: u64,
}

impl Latencies {
    /// Adds one latency.
    pub fn record(&mut self, latency: Duration) {
        let micros = u64::try_from(latency.as_micros()).unwrap_or(u64::MAX);
        let digits = micros.max(1).ilog10() + 1;
        let unit = 10_u64.pow(digits.saturating_sub(SIGNIFICANT_DIGITS));
        *self.counts_by_micros.entry(micros - micros % unit).or_default() += 1;
        self.count += 1;
    }

    /// The number of recorded latencies.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Returns a percentile in milliseconds: 0 is the minimum, and 100 the maximum. `None` if nothing was recorded.
    pub fn percentile_ms(&self, percent: u64) -> Option<f64> {
        let rank = (self.count * percent / 100).min(self.count.checked_sub(1)?);
        let mut passed = 0;
        for (micros, count) in &self.counts_by_micros {
            passed += count;
            if passed > rank {
                return Some(*micros as f64 / 1e3);
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_have_four_digits_in_bounded_memory() {
        let mut latencies = Latencies::default();
        assert_eq!(latencies.percentile_ms(50), None);

        for micros in 0..100_000 {
            latencies.record(Duration::from_micros(micros));
        }
        let percentiles = [0, 50, 99, 100].map(|percent| latencies.percentile_ms(percent));
        assert_eq!(percentiles, [0.0, 50.0, 99.0, 99.99].map(Some));
        assert_eq!(latencies.counts_by_micros.len(), 19_000);
    }
}
