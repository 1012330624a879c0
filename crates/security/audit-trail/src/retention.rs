//! Measures how long a node really keeps records, and how close undelivered ones are to their deletion.
//!
//! Times are seconds since 1970. Only signed records count. [`Archive::retain`] and [`Archive::share_space`] delete.

use crate::limits::{RATE_SECONDS_MAX, RATE_SECONDS_MIN};
use crate::store::{Entry, Store};
use crate::{Archive, Period, TrailName};
use std::collections::BTreeMap;

/// The limits beyond which records are deleted.
#[derive(Debug, Clone, Copy)]
pub struct RetentionLimits {
    /// The age of a record.
    pub seconds: u64,
    /// The size of all blocks.
    pub bytes: u64,
}

/// The records that one consumer, such as a bucket, still has to get.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Backlog {
    /// The last block of each trail that it got.
    pub after: BTreeMap<TrailName, u64>,
    /// The first and the last time of each period whose records it wants.
    pub periods: Vec<(i64, i64)>,
}

/// How long a node keeps records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Retention {
    /// The size of all blocks.
    pub bytes: u64,
    /// No record from this time on has been deleted. `None` without records.
    pub kept_since: Option<i64>,
    /// The age at which records are deleted if they keep coming at the recent rate.
    pub expected_seconds: u64,
    /// How much of its retention the oldest undelivered record has used, by age or by size. From 100 on, it can be deleted.
    pub undelivered_percent: u64,
}

impl Archive {
    /// Measures the retention at the time `now`. Reads only the index in memory.
    pub fn retention(&self, limits: RetentionLimits, backlogs: &[Backlog], now: i64) -> Retention {
        let trails = self.trails();
        let bytes: u64 = trails.values().map(Store::bytes).sum();
        let kept_since = kept_since(&trails);

        let filled_after = kept_since.and_then(|since| seconds_to_fill(&trails, limits.bytes, since, now));
        let expected_seconds = filled_after.unwrap_or(u64::MAX).min(limits.seconds);

        let oldest_undelivered = backlogs.iter().filter_map(|backlog| backlog.oldest(&trails)).min();
        let undelivered_percent = oldest_undelivered.map_or(0, |oldest| {
            // Files of earlier records are deleted first, so their space is still available.
            let files = trails.values().flat_map(Store::removable);
            let earlier_bytes: u64 = files.filter(|file| file.latest < oldest).map(|file| file.part.bytes).sum();
            let by_size = percent(bytes.saturating_sub(earlier_bytes), limits.bytes);
            let by_age = percent(seconds_between(oldest, now), limits.seconds);
            by_size.max(by_age)
        });

        Retention { bytes, kept_since, expected_seconds, undelivered_percent }
    }
}

impl Backlog {
    /// The end of the oldest block that the consumer still has to get.
    fn oldest(&self, trails: &BTreeMap<TrailName, Store>) -> Option<i64> {
        trails.iter().filter_map(|(trail, store)| self.oldest_in(trail, store)).min()
    }

    fn oldest_in(&self, trail: &TrailName, store: &Store) -> Option<i64> {
        let delivered = self.after.get(trail).copied().unwrap_or(0);
        let excerpts = store.excerpts.visible.iter().filter(|part| part.last > delivered).filter_map(|part| part.times);
        let times =
            store.entries_above(delivered).iter().filter_map(|entry| entry.times).map(Period::from).chain(excerpts);
        let wanted = times.filter(|period| self.periods.iter().any(|wanted| period.overlaps(Period::from(*wanted))));
        wanted.map(|period| period.to).min()
    }
}

fn kept_since(trails: &BTreeMap<TrailName, Store>) -> Option<i64> {
    // A quiet trail's only file is never deleted, so the oldest record says nothing about the other trails.
    let shortened = trails.values().filter(|store| store.entry(1).is_none());
    let excerpts = trails.values().flat_map(|store| &store.excerpts.visible);
    let excerpted_until = excerpts.filter_map(|part| part.times).map(|period| period.to);
    let complete_since = shortened.filter_map(first_time).chain(excerpted_until).max();
    complete_since.or_else(|| trails.values().filter_map(first_time).min())
}

fn first_time(store: &Store) -> Option<i64> {
    store.entries_above(0).iter().find_map(|entry| entry.times).map(|(first, _)| first)
}

/// How long the recent rate takes to write `bytes`. `None` without recent records.
fn seconds_to_fill(trails: &BTreeMap<TrailName, Store>, bytes: u64, kept_since: i64, now: i64) -> Option<u64> {
    let start = kept_since.max(now.saturating_sub_unsigned(RATE_SECONDS_MAX));
    let entries = trails.values().flat_map(|store| store.entries_above(0));
    let recent = entries.filter(|entry| entry.times.is_some_and(|(_, last)| last >= start));
    let recent_bytes: u64 = recent.map(Entry::bytes).sum();

    let seconds = seconds_between(start, now).max(RATE_SECONDS_MIN);
    bytes.saturating_mul(seconds).checked_div(recent_bytes)
}

fn seconds_between(earlier: i64, later: i64) -> u64 {
    u64::try_from(later.saturating_sub(earlier)).unwrap_or(0)
}

fn percent(part: u64, whole: u64) -> u64 {
    part.saturating_mul(100) / whole.max(1)
}
