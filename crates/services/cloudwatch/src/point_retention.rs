//! Retention of data points: a command adds them, keeps one per minute for a day and one per five minutes for 15 days,
//! and then deletes them.
//!
//! Every command also looks for old points of some metrics, so no other task is needed. A metric without points is deleted.

use crate::CloudWatchError;
use crate::limits::{
    HOUR_MINUTES, METRICS_MAX, MINUTES_KEPT_HOURS, RETENTION_HOURS, SWEPT_HOURS_MAX, SWEPT_METRICS_MAX, UNITS_MAX,
    WRITES_AHEAD_MILLIS_MAX, WRITTEN_BYTES_PER_MILLI,
};
use crate::metric::Metric;
use crate::points;
use crate::tables::state::{MetricPoints, Point, PutPointsCommand};
use crate::tables::{self, FORMAT, HourRecord, MetricRecord};
use prost::Message as _;
use state_machine::account::{self, AccountState};
use state_machine::{
    AccountId, Applied, Command, Key, MINUTE_MILLIS, Overlay, Refusal, Row, Timestamp, View, Write, Writes,
    get_message, kind, stored_bytes,
};
use std::collections::BTreeMap;

impl Command for PutPointsCommand {
    const KIND: u32 = kind::CLOUDWATCH;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        // Groups the points by metric. Otherwise each of a call's thousand values would read and write its hour's row.
        let mut metrics: BTreeMap<(AccountId, Metric), Vec<Point>> = BTreeMap::new();
        for MetricPoints { account, metric, points } in self.metrics {
            // Old sessions of a closed account can still make rejected calls.
            if account::state(view, &account) == AccountState::Closed {
                continue;
            }
            let account = account.parse().expect("a command names an account");
            let metric = Metric::from_stored(&metric.expect("a command names its metrics"));
            metrics.entry((account, metric)).or_default().extend(points);
        }

        let mut tables = Overlay::new(view);
        // Only PutMetricData has a write rate. All of its values belong to the caller's account.
        let caller = metrics.keys().next().map(|(account, _)| account.clone()).filter(|_| !self.is_measured);
        if let Some(caller) = &caller {
            check_rate(&tables, caller, at)?;
        }

        let mut bytes = 0;
        for ((account, metric), points) in metrics {
            // Even a rejected call has a metric. An account without room keeps its metrics and their alarms, but gets no new one.
            let is_full = self.is_measured && stored_bytes::is_full(view, &account);
            if is_full && tables::metric(&tables, &account, &metric).is_none() {
                continue;
            }

            match add(&mut tables, at, &account, &metric, points) {
                // A node's measurements are of many accounts. One that is at a limit must not fail the others.
                Err(_) if self.is_measured => {}
                added => bytes += added?,
            }
        }

        if let Some(caller) = &caller {
            count_writes(&mut tables, caller, at, bytes);
        }
        sweep(&mut tables, at);
        Ok(writes(tables).into())
    }
}

/// Rejects a call if the account has exceeded its write rate. The rate is in bytes, because one value can write a
/// row of several KB, so the number of calls or values says little.
pub(crate) fn check_rate(
    view: &(impl View + ?Sized),
    account: &AccountId,
    at: Timestamp,
) -> Result<(), CloudWatchError> {
    let ahead = tables::writes_until(view, account).saturating_sub(at.as_millis());
    if ahead > WRITES_AHEAD_MILLIS_MAX { Err(CloudWatchError::RateExceeded) } else { Ok(()) }
}

/// Charges `bytes` to the account's write rate: moves `writes_until` ahead by the time that they take at this rate.
fn count_writes(tables: &mut Overlay<'_>, account: &AccountId, at: Timestamp, bytes: usize) {
    let millis = u64::try_from(bytes.div_ceil(WRITTEN_BYTES_PER_MILLI)).unwrap_or(u64::MAX);
    let until = tables::writes_until(&*tables, account).max(at.as_millis()).saturating_add(millis);
    put_number(tables, tables::writes_until_row(account), until);
}

/// Adds points to a metric. Returns the bytes of the rows that it writes for them.
fn add(
    tables: &mut Overlay<'_>,
    at: Timestamp,
    account: &AccountId,
    metric: &Metric,
    new: Vec<Point>,
) -> Result<usize, CloudWatchError> {
    let mut hours: BTreeMap<u64, Vec<Point>> = BTreeMap::new();
    for point in new {
        hours.entry(point.minute / HOUR_MINUTES).or_default().push(point);
    }
    let (Some((&first, _)), Some((&last, _))) = (hours.first_key_value(), hours.last_key_value()) else {
        return Ok(0);
    };

    let previous = tables::metric(&*tables, account, metric);
    let mut record = match previous {
        Some(record) => record,
        None => create(tables, account, first)?,
    };
    record.first_hour = record.first_hour.min(first);
    // Older points are downsampled at once. Otherwise one old value would make `sweep` read all later hours again.
    record.minutes_from_hour = record.minutes_from_hour.min(first.max(minutes_kept_from(at)));
    record.last_hour = record.last_hour.max(last);

    let mut bytes = 0;
    for (hour, new) in hours {
        let row = tables::hour_row(account, record.number, hour);
        let stored: Option<HourRecord> = get_message(&*tables, row.as_bytes());
        let mut points = stored.unwrap_or_default().points;
        new.into_iter().for_each(|point| points::insert(&mut points, point));
        if hour < record.minutes_from_hour {
            points = points::downsampled(points);
        }
        if points::units(&points) > UNITS_MAX {
            return Err(CloudWatchError::TooManyUnits { limit: UNITS_MAX });
        }

        let hour = HourRecord { format: FORMAT, points };
        bytes += hour.encoded_len();
        put(tables, row, &hour);
    }

    if previous != Some(record) {
        put(tables, tables::metric_row(account, metric), &record);
    }
    Ok(bytes)
}

/// The record of a new metric, whose first points are of `hour`.
fn create(tables: &mut Overlay<'_>, account: &AccountId, hour: u64) -> Result<MetricRecord, CloudWatchError> {
    let count = tables::metric_count(&*tables, account);
    if count >= METRICS_MAX {
        return Err(CloudWatchError::TooManyMetrics { limit: METRICS_MAX });
    }
    put_count(tables, account, count + 1);

    let mut metrics = tables::metrics(&*tables);
    let number = metrics.next_number;
    metrics.next_number += 1;
    put(tables, tables::metrics_row(), &metrics);
    Ok(MetricRecord { format: FORMAT, number, first_hour: hour, last_hour: hour, minutes_from_hour: hour })
}

/// Downsamples and deletes old points of the next metrics.
fn sweep(tables: &mut Overlay<'_>, at: Timestamp) {
    let mut metrics = tables::metrics(&*tables);
    let rows = tables.scan(tables::all_metric_rows().as_bytes(), &metrics.next_row, SWEPT_METRICS_MAX);
    // A key with a zero byte appended is the next possible one. After the last metric, the sweep starts over.
    let next_row = match rows.last() {
        Some((last, _)) if rows.len() == SWEPT_METRICS_MAX => [last.as_slice(), &[0]].concat(),
        _ => Vec::new(),
    };

    for row in rows {
        sweep_metric(tables, &row, at);
    }
    if metrics.next_row != next_row {
        metrics.next_row = next_row;
        put(tables, tables::metrics_row(), &metrics);
    }
}

/// The hour of a time, since the Unix epoch.
fn hour_of(at: Timestamp) -> u64 {
    at.as_millis() / MINUTE_MILLIS / HOUR_MINUTES
}

/// The first hour that keeps a point for each minute.
fn minutes_kept_from(at: Timestamp) -> u64 {
    hour_of(at).saturating_sub(MINUTES_KEPT_HOURS)
}

fn sweep_metric(tables: &mut Overlay<'_>, (row, value): &Row, at: Timestamp) {
    let previous = MetricRecord::decode(value.as_slice()).expect("a row of a metric is its record");
    let (account, _) = tables::metric_of_row(row);
    let kept_from = hour_of(at).saturating_sub(RETENTION_HOURS);
    let minutes_from = minutes_kept_from(at);
    let mut record = previous;

    if record.first_hour < kept_from && account::is_active(&*tables, account.as_str()) {
        match delete_before(tables, &account, record.number, kept_from) {
            Some(first_hour) => record.first_hour = first_hour,
            None => {
                // No points are left, so the metric itself is deleted.
                delete(tables, row.clone());
                let count = tables::metric_count(&*tables, &account);
                return put_count(tables, &account, count.saturating_sub(1));
            }
        }
    }

    if record.minutes_from_hour < minutes_from {
        record.minutes_from_hour = downsample(tables, &account, &record, minutes_from);
    }
    if record != previous {
        put(tables, row.clone(), &record);
    }
}

/// Deletes the points of hours before `kept_from`, oldest first. Returns the first hour that may have points left; `None` if there
/// are none.
fn delete_before(tables: &mut Overlay<'_>, account: &AccountId, number: u64, kept_from: u64) -> Option<u64> {
    let rows = tables.scan(tables::hour_rows(account, number).as_bytes(), &[], SWEPT_HOURS_MAX);
    let may_have_more = rows.len() == SWEPT_HOURS_MAX;
    let mut next_hour = 0;
    for (row, _) in rows {
        let hour = tables::hour_of_row(&row);
        if hour >= kept_from {
            return Some(hour);
        }
        delete(tables, row);
        next_hour = hour + 1;
    }
    may_have_more.then_some(next_hour)
}

/// Downsamples the hours before `minutes_from`. Returns the first hour that may still have a point per minute.
fn downsample(tables: &mut Overlay<'_>, account: &AccountId, record: &MetricRecord, minutes_from: u64) -> u64 {
    let from = tables::hour_row(account, record.number, record.minutes_from_hour);
    let rows = tables.scan(tables::hour_rows(account, record.number).as_bytes(), from.as_bytes(), SWEPT_HOURS_MAX);
    let first_unread_hour =
        rows.last().filter(|_| rows.len() == SWEPT_HOURS_MAX).map(|(row, _)| tables::hour_of_row(row) + 1);
    for (row, value) in rows.into_iter().filter(|(row, _)| tables::hour_of_row(row) < minutes_from) {
        let points = points::downsampled(tables::read_hour(&value).points);
        put(tables, row, &HourRecord { format: FORMAT, points });
    }
    first_unread_hour.map_or(minutes_from, |first_unread_hour| first_unread_hour.min(minutes_from))
}

fn put(tables: &mut Overlay<'_>, row: impl Into<Vec<u8>>, message: &impl prost::Message) {
    let mut writes = Writes::new();
    writes.put_message(row, message);
    tables.push(writes);
}

fn put_count(tables: &mut Overlay<'_>, account: &AccountId, count: u64) {
    put_number(tables, tables::metric_count_row(account), count);
}

fn put_number(tables: &mut Overlay<'_>, row: Key, number: u64) {
    let mut writes = Writes::new();
    writes.put(row, number.to_be_bytes());
    tables.push(writes);
}

fn delete(tables: &mut Overlay<'_>, row: Vec<u8>) {
    let mut writes = Writes::new();
    writes.delete(row);
    tables.push(writes);
}

fn writes(tables: Overlay<'_>) -> Writes {
    let mut writes = Writes::new();
    for write in tables.into_writes() {
        match write {
            Write::Put { key, value } => writes.put(key, value),
            Write::Delete { key } => writes.delete(key),
        }
    }
    writes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::DOWNSAMPLED_MINUTES;
    use state_machine::testing::Tables;
    use std::slice;

    const DAY: u64 = 24 * HOUR_MINUTES;
    const NOW: u64 = 28_333_320; // the begin of an hour
    const ACCOUNT: &str = "111122223333";

    fn points(name: &str, minutes: &[u64]) -> MetricPoints {
        let point = |minute: &u64| Point { minute: *minute, ones: 1, ..Point::default() };
        let metric = Some(Metric::new("N", name, []).state());
        MetricPoints { account: ACCOUNT.to_owned(), metric, points: minutes.iter().map(point).collect() }
    }

    /// Applies the command of a caller's PutMetricData.
    fn put_metric_data(tables: &mut Tables, minute: u64, metrics: &[MetricPoints]) -> Result<(), Refusal> {
        apply(tables, minute, metrics, false)
    }

    /// Applies the command with a node's own measurements.
    fn flush_measurements(tables: &mut Tables, minute: u64, metrics: &[MetricPoints]) -> Result<(), Refusal> {
        apply(tables, minute, metrics, true)
    }

    fn apply(tables: &mut Tables, minute: u64, metrics: &[MetricPoints], is_measured: bool) -> Result<(), Refusal> {
        let command = PutPointsCommand { metrics: metrics.to_vec(), is_measured };
        tables.apply(Timestamp::from_millis(minute * MINUTE_MILLIS), command)
    }

    /// The minutes and the numbers of values of a metric.
    fn stored(tables: &Tables, name: &str) -> Vec<(u64, u64)> {
        let account = ACCOUNT.parse().expect("an account");
        let record = tables::metric(tables, &account, &Metric::new("N", name, [])).expect("stored");
        let rows = state_machine::scan_all(tables, tables::hour_rows(&account, record.number).as_bytes());
        let points = rows.iter().flat_map(|(_, row)| tables::read_hour(row).points);
        points.map(|point| (point.minute, point.ones)).collect()
    }

    #[test]
    fn points_of_all_nodes_are_added_up() {
        let mut tables = Tables::default();
        let of_one_node = points("m", &[NOW, NOW - 1]);
        for _ in 0..3 {
            flush_measurements(&mut tables, NOW, slice::from_ref(&of_one_node)).expect("applied");
        }
        assert_eq!(stored(&tables, "m"), [(NOW - 1, 3), (NOW, 3)]);
    }

    #[test]
    fn points_of_one_hour_are_read_and_written_once() {
        let mut tables = Tables::default();
        let point = |at: u64| {
            let unit = i32::try_from(at % 3).expect("small");
            let point = Point { minute: NOW + at / 3 % HOUR_MINUTES, unit, ones: 1, ..Point::default() };
            MetricPoints { points: vec![point], ..points("m", &[]) }
        };
        let all: Vec<_> = (0..100_000).map(point).collect();
        let begun = std::time::Instant::now();
        put_metric_data(&mut tables, NOW, &all).expect("applied");
        assert!(begun.elapsed().as_secs() < 20, "{:?}", begun.elapsed());
        assert_eq!(stored(&tables, "m").iter().map(|(_, ones)| ones).sum::<u64>(), 100_000);
    }

    #[test]
    fn a_metric_has_few_units_in_an_hour() {
        let mut tables = Tables::default();
        let put = |tables: &mut Tables, minute: u64, unit: usize| {
            let point = Point { minute, unit: i32::try_from(unit).expect("small"), ones: 1, ..Point::default() };
            put_metric_data(tables, NOW, &[MetricPoints { points: vec![point], ..points("m", &[]) }])
        };
        for unit in 0..UNITS_MAX {
            assert_eq!(put(&mut tables, NOW + 1, unit), Ok(()));
        }
        let rejected = Err(CloudWatchError::TooManyUnits { limit: UNITS_MAX }.into());
        assert_eq!(put(&mut tables, NOW + 2, UNITS_MAX), rejected);
        assert_eq!(put(&mut tables, NOW + 2, 0), Ok(()), "a unit that it has");
        assert_eq!(put(&mut tables, NOW + HOUR_MINUTES, UNITS_MAX), Ok(()), "the next hour");
    }

    #[test]
    fn an_account_writes_at_a_limited_rate() {
        let mut tables = Tables::default();
        let account = ACCOUNT.parse().expect("an account");
        let hour: Vec<u64> = (NOW..NOW + HOUR_MINUTES).collect();
        let names: Vec<String> = (0..100).map(|name| name.to_string()).collect();
        let hours: Vec<_> = names.iter().map(|name| points(name, &hour)).collect();
        put_metric_data(&mut tables, NOW, &hours).expect("applied");
        let ahead = |tables: &Tables| tables::writes_until(tables, &account) - NOW * MINUTE_MILLIS;
        let previous = ahead(&tables);
        let values: Vec<_> = names.iter().map(|name| points(name, &[NOW])).collect();
        put_metric_data(&mut tables, NOW, &values).expect("applied");
        assert_eq!(ahead(&tables), 2 * previous, "a value writes the points of its hour again");

        let mut writes = Writes::new();
        let until = NOW * MINUTE_MILLIS + WRITES_AHEAD_MILLIS_MAX;
        writes.put(tables::writes_until_row(&account), until.to_be_bytes());
        tables.commit(&writes);
        put_metric_data(&mut tables, NOW, &values).expect("it is not too far ahead");
        assert_eq!(put_metric_data(&mut tables, NOW, &values), Err(CloudWatchError::RateExceeded.into()));
        assert_eq!(flush_measurements(&mut tables, NOW, &values), Ok(()), "a node's measurements");
        let other = MetricPoints { account: "444455556666".to_owned(), ..points("m", &[NOW]) };
        assert_eq!(put_metric_data(&mut tables, NOW, &[other]), Ok(()), "another account");
        assert_eq!(put_metric_data(&mut tables, NOW + 1, &values), Ok(()), "a minute later");
    }

    #[test]
    fn points_become_fewer_and_are_deleted() {
        let mut tables = Tables::default();
        let all: Vec<u64> = (NOW..NOW + 2 * HOUR_MINUTES).collect();
        put_metric_data(&mut tables, NOW, &[points("m", &all)]).expect("applied");
        let count = |tables: &Tables| stored(tables, "m").len() as u64;
        let sweep_at = |tables: &mut Tables, minute| flush_measurements(tables, minute, &[]).expect("applied");
        sweep_at(&mut tables, NOW + DAY);
        assert_eq!(count(&tables), 2 * HOUR_MINUTES);
        sweep_at(&mut tables, NOW + DAY + HOUR_MINUTES);
        assert_eq!(count(&tables), HOUR_MINUTES + HOUR_MINUTES / DOWNSAMPLED_MINUTES);
        sweep_at(&mut tables, NOW + 15 * DAY + HOUR_MINUTES);
        let left = stored(&tables, "m");
        assert_eq!(
            (left.len() as u64, left[0]),
            (HOUR_MINUTES / DOWNSAMPLED_MINUTES, (NOW + HOUR_MINUTES, DOWNSAMPLED_MINUTES))
        );
        sweep_at(&mut tables, NOW + 15 * DAY + 2 * HOUR_MINUTES);
        let account = ACCOUNT.parse().expect("an account");
        assert_eq!(tables::metric_count(&tables, &account), 0);
        assert!(state_machine::scan_all(&tables, tables::all_metric_rows().as_bytes()).is_empty());
    }

    #[test]
    fn an_old_value_joins_points_that_are_thin() {
        let mut tables = Tables::default();
        let hours: Vec<u64> = (0..3 * 24).map(|hour| NOW + hour * HOUR_MINUTES).collect();
        put_metric_data(&mut tables, NOW, &[points("m", &hours)]).expect("applied");
        let later = NOW + 5 * DAY;
        for _ in 0..4 {
            flush_measurements(&mut tables, later, &[]).expect("applied");
        }
        put_metric_data(&mut tables, later, &[points("m", &[NOW + 1])]).expect("applied");
        assert_eq!(stored(&tables, "m")[0], (NOW, 2));
        let account = ACCOUNT.parse().expect("an account");
        let record = tables::metric(&tables, &account, &Metric::new("N", "m", [])).expect("stored");
        assert_eq!(record.minutes_from_hour, (later - DAY) / HOUR_MINUTES, "nothing is left for the next commands");
    }

    #[test]
    fn every_metric_gets_its_turn() {
        let mut tables = Tables::default();
        let names: Vec<String> = (0..2 * SWEPT_METRICS_MAX + 7).map(|name| name.to_string()).collect();
        let all: Vec<_> = names.iter().map(|name| points(name, &[NOW])).collect();
        put_metric_data(&mut tables, NOW, &all).expect("applied");
        let left = |tables: &Tables| state_machine::scan_all(tables, tables::all_metric_rows().as_bytes()).len();
        let mut counts = Vec::new();
        for _ in 0..4 {
            flush_measurements(&mut tables, NOW + 16 * DAY, &[]).expect("applied");
            counts.push(left(&tables));
        }
        assert_eq!(counts.last(), Some(&0), "{counts:?}");
        assert!(counts[0] > 0, "one command does not do it all");
    }

    #[test]
    fn above_the_limit_callers_are_rejected_and_measurements_are_dropped() {
        let mut tables = Tables::default();
        let account = ACCOUNT.parse().expect("an account");
        let mut writes = Writes::new();
        writes.put(tables::metric_count_row(&account), (METRICS_MAX - 1).to_be_bytes());
        tables.commit(&writes);
        put_metric_data(&mut tables, NOW, &[points("last", &[NOW])]).expect("there is room");
        let rejected = put_metric_data(&mut tables, NOW, &[points("last", &[NOW]), points("more", &[NOW])]);
        assert_eq!(rejected, Err(CloudWatchError::TooManyMetrics { limit: METRICS_MAX }.into()));
        assert_eq!(stored(&tables, "last"), [(NOW, 1)], "a refused command changes nothing");
        flush_measurements(&mut tables, NOW, &[points("more", &[NOW]), points("last", &[NOW])]).expect("applied");
        assert_eq!(stored(&tables, "last"), [(NOW, 2)]);
    }
}
