//! The limit on a tenant's running calls during a flood: as many as can run without delaying each other. It reads no clock.
//!
//! Running calls queue in many places: for threads and processors, in read rounds, and in commits. Their latency shows all of
//! these. As in TCP Vegas, the limit rises while the latency stays near its baseline, and falls otherwise. So calls that only
//! wait for a network get a high limit. The baseline is measured at the lowest limit, and again at intervals.

use crate::limits;
use std::time::Duration;
use tokio::time::Instant;

/// An adaptive limit on running calls.
#[derive(Debug)]
pub(crate) struct ConcurrencyLimit {
    /// Has a fraction, so that small steps add up.
    limit: f64,
    limit_max: usize,
    /// The latency at the lowest limit. Infinite until it has been measured.
    baseline_seconds: f64,
    window: Window,
}

/// The latencies of calls that ran under one value of the limit.
#[derive(Debug)]
struct Window {
    /// Counts up to [`limits::WINDOWS_PER_BASELINE`]. Window 0 measures the baseline.
    number: u32,
    started_at: Instant,
    calls: usize,
    /// For the geometric mean, which a few stalls, or a few writes among reads, hardly change.
    sum_of_logarithms: f64,
}

impl ConcurrencyLimit {
    /// Starts at the lowest limit.
    pub fn new(limit_max: usize, now: Instant) -> Self {
        let limit = limits::TENANT_LIMIT_MIN as f64;
        Self { limit, limit_max, baseline_seconds: f64::INFINITY, window: Window::new(0, now) }
    }

    /// Returns the number of calls that a tenant may run.
    pub fn get(&self) -> usize {
        if self.window.is_baseline() { limits::TENANT_LIMIT_MIN } else { self.limit as usize }
    }

    /// Records a call that ran from `started_at` until `now`.
    pub fn record(&mut self, started_at: Instant, now: Instant) {
        if started_at < self.window.started_at {
            return; // it started under another limit
        }
        self.window.add(now - started_at);

        let has_enough_calls = self.window.calls >= self.get().max(limits::WINDOW_CALLS_MIN);
        if has_enough_calls && now - self.window.started_at >= limits::WINDOW_TIME_MIN {
            self.adapt(self.window.mean_seconds());
            self.window = Window::new((self.window.number + 1) % limits::WINDOWS_PER_BASELINE, now);
        }
    }

    fn adapt(&mut self, latency_seconds: f64) {
        let target_seconds = self.baseline_seconds * limits::LATENCY_TOLERANCE;
        if self.window.is_baseline() {
            // The baseline rises slowly, so that one disturbed measurement does not let the flood in.
            self.baseline_seconds = latency_seconds.min(target_seconds);
            return;
        }

        // A latency below the baseline shows that the calls have become cheaper. It is no reason for a larger step.
        let factor = (target_seconds / latency_seconds).min(limits::LATENCY_TOLERANCE);
        self.limit = (self.limit * factor).min(self.limit_max as f64).max(limits::TENANT_LIMIT_MIN as f64);
        self.baseline_seconds = self.baseline_seconds.min(latency_seconds);
    }
}

impl Window {
    fn new(number: u32, started_at: Instant) -> Self {
        Self { number, started_at, calls: 0, sum_of_logarithms: 0.0 }
    }

    fn is_baseline(&self) -> bool {
        self.number == 0
    }

    fn add(&mut self, latency: Duration) {
        self.calls += 1;
        // Zero has no logarithm.
        self.sum_of_logarithms += latency.max(Duration::from_micros(1)).as_secs_f64().ln();
    }

    fn mean_seconds(&self) -> f64 {
        (self.sum_of_logarithms / self.calls as f64).exp()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT_MAX: usize = 128;

    /// A model of a node that serves calls in rounds, as read barriers and commits do.
    struct Cost {
        round_micros: usize,
        call_micros: usize,
    }

    /// Floods the model for 30 seconds, and returns the median limit of the second half of its rounds.
    fn settle(limit: &mut ConcurrencyLimit, now: &mut Instant, cost: &Cost) -> usize {
        let end = *now + Duration::from_secs(30);
        let mut history = Vec::new();
        while *now < end {
            let calls = limit.get();
            assert!((limits::TENANT_LIMIT_MIN..=LIMIT_MAX).contains(&calls));
            history.push(calls);

            let started_at = *now;
            *now += Duration::from_micros((cost.round_micros + calls * cost.call_micros) as u64);
            for _ in 0..calls {
                limit.record(started_at, *now);
            }
        }

        let mut settled = history.split_off(history.len() / 2);
        settled.sort_unstable();
        settled[settled.len() / 2]
    }

    #[test]
    fn the_limit_settles_at_the_most_calls_within_the_latency_tolerance() {
        let mut now = Instant::now();
        let mut limit = ConcurrencyLimit::new(LIMIT_MAX, now);
        // The same limit follows each change of the flood.
        for (name, round_micros, call_micros) in [
            ("a distant leader", 50_000, 20),
            ("expensive calls", 1_000, 5_000),
            ("cheap reads", 1_500, 50),
            ("writes", 4_000, 200),
        ] {
            let baseline_micros = round_micros + limits::TENANT_LIMIT_MIN * call_micros;
            let target_micros = (baseline_micros as f64 * limits::LATENCY_TOLERANCE) as usize;
            let expected = ((target_micros - round_micros) / call_micros).min(LIMIT_MAX);

            let settled = settle(&mut limit, &mut now, &Cost { round_micros, call_micros });
            assert!(settled.abs_diff(expected) <= 1, "{name}: {settled} calls instead of {expected}");
        }
    }
}
