//! Decides from a node's samples whether its resources have levelled off.
//!
//! Compactions and purges of the log make each series a sawtooth, whose mean and slope depend on where a window cuts it. So the
//! verdict compares the envelopes of two windows. A leak raises both the minimum and the maximum. A sawtooth that drops in the
//! first window has its maximum there, and one that drops in the second has its minimum there.

use super::sample::Sample;

const RESIDENT_MIB_MAX: f64 = 256.0;
/// The first samples are ignored: caches fill, and the stored outcomes of the million writes expire.
const WARM_UP_SAMPLES: usize = 10;

/// A resource that has to level off.
struct Resource {
    name: &'static str,
    read: fn(&Sample) -> f64,
    /// The rise that is not yet growth. Samples miss the tips of a sawtooth, so it is at least what the log adds in two rounds.
    tolerance: f64,
}

const RESOURCES: [Resource; 3] = [
    Resource { name: "resident memory in MiB", read: |sample| sample.resident_mib, tolerance: 16.0 },
    Resource { name: "the number of open files", read: |sample| sample.open_files, tolerance: 16.0 },
    Resource { name: "disk space in MiB", read: |sample| sample.disk_mib, tolerance: 128.0 },
];

/// The range of a resource in a window of samples.
struct Envelope {
    min: f64,
    max: f64,
}

/// Describes each resource that still grows.
pub(super) fn growth(history: &[Sample]) -> Vec<String> {
    assert!(history.len() >= WARM_UP_SAMPLES + 2, "each window needs a sample");
    let warm = &history[WARM_UP_SAMPLES..];
    let (earlier, later) = warm.split_at(warm.len() / 2);

    let mut failures = Vec::new();
    for Resource { name, read, tolerance } in RESOURCES {
        let from = envelope(earlier, read);
        let to = envelope(later, read);
        if to.min > from.min + tolerance && to.max > from.max + tolerance {
            failures.push(format!("{name} grew from {:.0}..{:.0} to {:.0}..{:.0}", from.min, from.max, to.min, to.max));
        }
    }
    failures
}

/// Describes the peak of resident memory if it has reached the limit.
pub(super) fn excess_memory(history: &[Sample]) -> Option<String> {
    let peak = envelope(history, |sample| sample.resident_peak_mib).max;
    (peak >= RESIDENT_MIB_MAX).then(|| format!("resident memory reached {peak:.0} MiB of {RESIDENT_MIB_MAX} allowed"))
}

fn envelope(window: &[Sample], read: fn(&Sample) -> f64) -> Envelope {
    let min = window.iter().map(read).fold(f64::INFINITY, f64::min);
    let max = window.iter().map(read).fold(f64::NEG_INFINITY, f64::max);
    Envelope { min, max }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hour(sample: impl Fn(f64) -> Sample) -> Vec<Sample> {
        (0..60).map(f64::from).map(sample).collect()
    }

    /// A log that grows by 30 MiB a minute and is purged after `period` minutes, beside a leak in MiB a minute.
    fn sawtooth(period: u32, phase: u32, leak: f64) -> Vec<Sample> {
        hour(|minute| {
            let log = (minute + f64::from(phase)) % f64::from(period) * 30.0;
            Sample { disk_mib: 200.0 + log + leak * minute, ..Sample::default() }
        })
    }

    #[test]
    fn a_sawtooth_is_level_at_any_phase() {
        for period in 1..50 {
            for phase in 0..period {
                assert!(growth(&sawtooth(period, phase, 0.0)).is_empty(), "period {period}, phase {phase}");
            }
        }
    }

    #[test]
    fn a_sawtooth_does_not_hide_a_leak() {
        for period in 1..=25 {
            for phase in 0..period {
                assert_eq!(growth(&sawtooth(period, phase, 10.0)).len(), 1, "period {period}, phase {phase}");
            }
        }
    }

    #[test]
    fn leaks_of_memory_and_files_are_named() {
        let history = hour(|minute| Sample { resident_mib: 100.0 + minute, open_files: minute, ..Sample::default() });
        let expected = [
            "resident memory in MiB grew from 110..134 to 135..159",
            "the number of open files grew from 10..34 to 35..59",
        ];
        assert_eq!(growth(&history), expected);
    }

    #[test]
    fn a_warm_up_and_a_spike_are_not_growth() {
        let mut history = hour(|minute| Sample { resident_mib: 15.0 * minute.min(10.0), ..Sample::default() });
        history[59].resident_mib = 250.0;
        assert!(growth(&history).is_empty());
    }

    #[test]
    fn the_limit_of_memory_applies_to_the_peak() {
        let check = |resident_peak_mib| excess_memory(&[Sample { resident_peak_mib, ..Sample::default() }]);
        assert_eq!(check(255.0), None);
        assert_eq!(check(256.0).unwrap(), "resident memory reached 256 MiB of 256 allowed");
    }
}
