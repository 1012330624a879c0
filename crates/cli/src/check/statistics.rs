//! Counts, latencies and outages of a run, in memory that does not grow with its length.

use super::outages::{Availability, Outage, Sample};
use consistency::{Outcome, Record};
use load_generator::Latencies;
use serde::Serialize;
use std::collections::BTreeMap;
use std::time::Duration;

const NANOS_PER_MILLI: u64 = 1_000_000;
/// The first length of an interval of the timeline. It doubles whenever there would be more than [`INTERVALS_MAX`].
const INTERVAL_MS_MIN: u64 = 250;
/// About one for three pixels of the chart.
const INTERVALS_MAX: u64 = 320;

/// Calls by their outcomes.
#[derive(Default, Clone, Copy, Serialize)]
pub struct Counts {
    pub total: u64,
    pub succeeded: u64,
    /// Errors about a resource, such as that of a disabled key. They are checked like any response.
    pub state_errors: u64,
    /// Other errors without an effect, such as throttling.
    pub rejected: u64,
    pub unknown: u64,
}

impl Counts {
    fn add(&mut self, record: &Record) {
        self.total += 1;
        match record.outcome {
            Some(Outcome::Answered(_)) if record.is_successful() => self.succeeded += 1,
            Some(Outcome::Answered(_)) => self.state_errors += 1,
            Some(Outcome::Failed(_)) => self.rejected += 1,
            Some(Outcome::Unknown(_)) | None => self.unknown += 1,
        }
    }
}

#[derive(Serialize)]
pub struct Operation {
    pub name: &'static str,
    pub calls: Counts,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
    pub max_ms: Option<f64>,
}

/// The latency of some responses.
#[derive(Default, Clone, Copy, Serialize)]
pub struct Latency {
    pub count: u64,
    pub mean_ms: f64,
    pub max_ms: f64,
}

impl Latency {
    pub fn merged(self, other: Self) -> Self {
        let count = self.count + other.count;
        let sum_ms = self.mean_ms * self.count as f64 + other.mean_ms * other.count as f64;
        Self { count, mean_ms: sum_ms / count.max(1) as f64, max_ms: self.max_ms.max(other.max_ms) }
    }
}

/// The calls that started in one interval.
#[derive(Default, Clone, Copy, Serialize)]
pub struct Interval {
    pub reads: Latency,
    pub writes: Latency,
    /// Calls that were rejected, or have an unknown outcome.
    pub failed: u64,
}

impl Interval {
    fn merged(self, other: &Self) -> Self {
        Self {
            reads: self.reads.merged(other.reads),
            writes: self.writes.merged(other.writes),
            failed: self.failed + other.failed,
        }
    }
}

#[derive(Serialize)]
pub struct Timeline {
    pub interval_ms: u64,
    pub intervals: Vec<Interval>,
}

impl Timeline {
    fn at(&mut self, time_ms: u64) -> &mut Interval {
        while time_ms / self.interval_ms >= INTERVALS_MAX {
            let merge = |pair: &[Interval]| pair.iter().fold(Interval::default(), Interval::merged);
            self.intervals = self.intervals.chunks(2).map(merge).collect();
            self.interval_ms *= 2;
        }

        let index = (time_ms / self.interval_ms) as usize;
        if index >= self.intervals.len() {
            self.intervals.resize(index + 1, Interval::default());
        }
        &mut self.intervals[index]
    }
}

/// What a run has measured.
#[derive(Serialize)]
pub struct Measurements {
    /// The load and the last reads.
    pub duration_ms: u64,
    pub calls: Counts,
    pub operations: Vec<Operation>,
    /// The rejected calls by AWS's error code.
    pub rejections: BTreeMap<String, u64>,
    pub outage_threshold_ms: u64,
    /// Can exceed the length of `outages`.
    pub outage_count: usize,
    pub outages: Vec<Outage>,
    pub timeline: Timeline,
}

/// Collects the [`Measurements`].
pub struct Statistics {
    measured: Measurements,
    operations: BTreeMap<&'static str, (Counts, Latencies)>,
    endpoints: Vec<Availability>,
}

impl Statistics {
    pub fn new(endpoints: &[String], outage_threshold_ms: u64) -> Self {
        let measured = Measurements {
            duration_ms: 0,
            calls: Counts::default(),
            operations: Vec::new(),
            rejections: BTreeMap::new(),
            outage_threshold_ms,
            outage_count: 0,
            outages: Vec::new(),
            timeline: Timeline { interval_ms: INTERVAL_MS_MIN, intervals: Vec::new() },
        };
        let endpoints = endpoints.iter().map(|url| Availability::new(url, outage_threshold_ms)).collect();
        Self { measured, operations: BTreeMap::new(), endpoints }
    }

    /// Adds a call that has ended. Calls must come in the order of their starts.
    pub fn add(&mut self, record: &Record) {
        let ended = record.ended.expect("only ended calls are observed");
        let start_ms = record.invoked / NANOS_PER_MILLI;
        let end_ms = ended / NANOS_PER_MILLI;
        self.measured.duration_ms = self.measured.duration_ms.max(end_ms);

        let endpoint = record.node.expect("each client is pinned to an endpoint");
        let is_write = record.call.changes();
        self.endpoints[endpoint].add(Sample { start_ms, end_ms, is_write, is_served: record.is_answered() });

        let (counts, latencies) = self.operations.entry(record.call.operation()).or_default();
        counts.add(record);
        self.measured.calls.add(record);
        if let Some(Outcome::Failed(code)) = &record.outcome {
            *self.measured.rejections.entry(code.clone()).or_default() += 1;
        }

        let interval = self.measured.timeline.at(start_ms);
        if !record.is_answered() {
            interval.failed += 1;
            return;
        }
        latencies.record(Duration::from_nanos(ended - record.invoked));
        let latency_ms = millis(ended - record.invoked);
        let series = if is_write { &mut interval.writes } else { &mut interval.reads };
        *series = series.merged(Latency { count: 1, mean_ms: latency_ms, max_ms: latency_ms });
    }

    /// The text beside the progress bar.
    pub fn progress(&self) -> String {
        let calls = &self.measured.calls;
        let outages: usize = self.endpoints.iter().map(Availability::count).sum();
        format!("calls: {}, failed: {}, outages: {outages}", calls.total, calls.rejected + calls.unknown)
    }

    pub fn finish(mut self) -> Measurements {
        for endpoint in self.endpoints {
            let (listed, unlisted) = endpoint.finish();
            self.measured.outage_count += listed.len() + unlisted;
            self.measured.outages.extend(listed);
        }
        self.measured.outages.sort_by_key(|outage| outage.start_ms);

        for (name, (calls, latencies)) in self.operations {
            self.measured.operations.push(Operation {
                name,
                calls,
                p50_ms: latencies.percentile_ms(50),
                p99_ms: latencies.percentile_ms(99),
                max_ms: latencies.percentile_ms(100),
            });
        }
        self.measured
    }
}

pub fn millis(nanos: u64) -> f64 {
    nanos as f64 / NANOS_PER_MILLI as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_timeline_keeps_every_call_in_few_intervals() {
        let mut timeline = Timeline { interval_ms: INTERVAL_MS_MIN, intervals: Vec::new() };
        for second in 0..3_600 {
            timeline.at(second * 1_000).failed += 1;
        }
        assert_eq!(timeline.interval_ms, 16_000);
        assert_eq!(timeline.intervals.len(), 225);
        assert!(timeline.intervals.iter().all(|interval| interval.failed == 16));
    }
}
