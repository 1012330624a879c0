//! The event log: changes of resources in commit order.
//!
//! Apply emits an event with [`Writes::emit`], and [`crate::Machine`] gives it the next position. An event is committed together
//! with its change, in the same order on every node. So a reader that remembers its position misses nothing after a failover.
//! Above [`EVENTS_MAX`] or [`EVENTS_BYTES_MAX`], the oldest events are dropped: those of an account that has more than half of the log,
//! else those of all. So one account cannot make the others lose events that were not delivered yet.

mod blanking;
mod space;

use crate::{AccountId, Arn, Key, KeyReader, Region, Table, Timestamp, View, Writes, cluster, feature_level};
use prost::Message as _;
use std::collections::{BTreeMap, BTreeSet};

pub use crate::envelope::state::{DropOldEvents, EventRecord};
pub use blanking::{blank, has_content_of};
pub use space::bytes_by_account;

/// How many events a Region keeps. At 500 bytes each, about 50 MB.
pub const EVENTS_MAX: u64 = 100_000;

/// The size of the events that a Region keeps, in bytes. Applications can send large ones.
pub const EVENTS_BYTES_MAX: u64 = 256 << 20;

/// Soft limit on the bytes that one read returns. The last scan can exceed it.
const READ_BYTES_MAX: usize = 4 << 20;
/// The number of events per scan.
const PIECE_EVENTS: usize = 32;

/// The bus of the events that only Watch reads. No bus of EventBridge can have this name.
pub const WATCH_BUS: &str = "!watch";

/// The format of every record that this binary writes.
const FORMAT: u32 = 1;

impl EventRecord {
    /// An event in EventBridge's format: a source such as `aws.ssm`, the detail type, the resource, and the detail as a JSON
    /// object. <https://docs.aws.amazon.com/eventbridge/latest/ref/overiew-event-structure.html>
    pub fn new(at: Timestamp, source: &str, detail_type: &str, resource: &Arn, detail: String) -> Self {
        Self {
            format: FORMAT,
            at: at.as_millis(),
            account: resource.account().to_owned(),
            source: source.to_owned(),
            detail_type: detail_type.to_owned(),
            resources: vec![resource.to_string()],
            detail,
            ..Self::default()
        }
    }

    /// True for a message of an SNS topic. Its bus is the ARN of the topic.
    pub fn is_message(&self) -> bool {
        self.bus.starts_with("arn:")
    }

    /// True for an event on a bus of EventBridge.
    pub fn is_on_bus(&self) -> bool {
        !self.is_message() && self.bus != WATCH_BUS
    }

    /// True if a rule has sent the event here from another bus.
    pub fn is_forwarded(&self) -> bool {
        !self.from_bus.is_empty()
    }

    /// The account in which the event happened. Its bus can be another account's.
    pub fn origin(&self) -> &str {
        if self.sender.is_empty() { &self.account } else { &self.sender }
    }

    /// The Region in which the event happened. `own` is that of the log.
    pub fn region<'a>(&'a self, own: &'a Region) -> &'a str {
        // `from_bus` is an ARN, whose fourth part is the Region. It is empty unless the event was forwarded.
        self.from_bus.split(':').nth(3).unwrap_or(own.as_str())
    }

    /// When the event entered the log, in milliseconds since the Unix epoch.
    pub fn logged_at(&self) -> u64 {
        if self.logged_at == 0 { self.at } else { self.logged_at }
    }
}

/// The log's state in row 0.
struct LogHeader {
    /// The next position.
    next: u64,
    /// No event has a lower position.
    oldest: u64,
    /// The size of the events.
    bytes: u64,
    /// The number of events.
    events: u64,
    /// The account that was last seen with more than half of the log. Empty if there was none.
    largest: String,
}

impl LogHeader {
    fn of(view: &(impl View + ?Sized)) -> Self {
        let row = view.get(row(0).as_bytes()).unwrap_or_default();
        let next = number(&row, 0).unwrap_or(1);
        // The layout is that of `to_row`: four numbers, then the account. Rows of the first versions end earlier.
        let oldest = number(&row, 1).unwrap_or_else(|| next.saturating_sub(EVENTS_MAX).max(1));
        let events = number(&row, 3).unwrap_or(next - oldest);
        let largest = row.get(32..).map(|account| String::from_utf8_lossy(account).into_owned());
        Self { next, oldest, bytes: number(&row, 2).unwrap_or_default(), events, largest: largest.unwrap_or_default() }
    }

    fn to_row(&self) -> Vec<u8> {
        let mut row = [self.next, self.oldest, self.bytes, self.events].map(u64::to_be_bytes).concat();
        row.extend_from_slice(self.largest.as_bytes());
        row
    }
}

/// The number and size of an account's events in the log.
struct AccountUsage {
    /// The number of events.
    events: u64,
    /// Their size.
    bytes: u64,
    /// The position of the last event that was dropped.
    dropped: u64,
    /// Earlier events are not counted: a previous version wrote them.
    counted_from: u64,
    /// The position of the newest event. Only from [`feature_level::PACKED_ROWS`] on.
    newest: Option<u64>,
}

impl AccountUsage {
    /// `next` is the next position of the log.
    fn of(view: &(impl View + ?Sized), account: &str, next: u64) -> Self {
        let row = view.get(account_row(account, 0).as_bytes()).unwrap_or_default();
        let [events, bytes, dropped] = [0, 1, 2].map(|place| number(&row, place).unwrap_or_default());
        Self { events, bytes, dropped, counted_from: number(&row, 3).unwrap_or(next), newest: number(&row, 4) }
    }

    fn to_row(&self) -> Vec<u8> {
        let numbers = [self.events, self.bytes, self.dropped, self.counted_from].into_iter().chain(self.newest);
        numbers.flat_map(u64::to_be_bytes).collect()
    }

    /// True for more than half of the log.
    fn is_large(&self) -> bool {
        self.events > EVENTS_MAX / 2 || self.bytes > EVENTS_BYTES_MAX / 2
    }
}

/// The eight-byte number at index `place` of a row. `None` if the row is too short.
fn number(row: &[u8], place: usize) -> Option<u64> {
    let bytes = row.get(8 * place..8 * (place + 1))?;
    Some(u64::from_be_bytes(bytes.try_into().expect("eight bytes")))
}

/// Emits an event of a resource in this Region. `describe` returns the resource's ARN and the event's detail.
pub fn emit(
    view: &(impl View + ?Sized),
    writes: &mut Writes,
    at: Timestamp,
    source: &str,
    detail_type: &str,
    describe: impl FnOnce(&Region) -> (Arn, String),
) {
    // A dry run on a node without a cluster finds no Region. Its writes are discarded.
    let Some(region) = cluster::region_if_bootstrapped(view) else { return };
    let (resource, detail) = describe(&region);
    writes.emit(EventRecord::new(at, source, detail_type, &resource, detail));
}

/// Assigns positions to the emitted events, and drops old events above the limit.
pub(crate) fn append(view: &dyn View, writes: &mut Writes) {
    let mut events = writes.take_events();
    if events.is_empty() {
        return;
    }

    let mut log = LogHeader::of(view);
    if faults::planted(faults::Bug::OneEventPerMillisecond) {
        let last = read(view, log.next.saturating_sub(2), 1).pop().map(|(_, last)| last.at);
        events.retain(|event| last != Some(event.at));
    }

    let mut usages = BTreeMap::new();
    let is_packed = feature_level::is_reached(view, feature_level::PACKED_ROWS);
    for event in events {
        let record = event.encode_to_vec();
        let size = record.len() as u64;
        let usage = usage_of(&mut usages, view, &event.account, log.next);
        usage.events += 1;
        usage.bytes += size;
        if usage.is_large() {
            log.largest.clone_from(&event.account);
        }

        // Index the event, unless it continues a run of events of the same account.
        if usage.newest != Some(log.next - 1) {
            writes.put(account_row(&event.account, log.next), []);
        }
        usage.newest = is_packed.then_some(log.next);

        writes.put(row(log.next), record);
        log.next += 1;
        log.events += 1;
        log.bytes += size;
    }

    drop_oldest(view, writes, &mut log, &mut usages);
    for (account, usage) in usages {
        writes.put(account_row(&account, 0), usage.to_row());
    }
    writes.put(row(0), log.to_row());
}

/// After a fork, skips every position that the previous incarnation can have used by now, assuming at most a million
/// events a second.
/// Returns the position of the marker record that follows the gap. The command must emit no event.
pub(crate) fn skip_positions(view: &dyn View, writes: &mut Writes, at: Timestamp) -> u64 {
    let mut log = LogHeader::of(view);
    let first = log.next.max(at.as_millis() * 1_000);
    let mark = EventRecord { format: FORMAT, at: at.as_millis(), bus: WATCH_BUS.to_owned(), ..EventRecord::default() };
    writes.put_message(row(first), &mark);

    log.next = first + 1;
    log.events += 1;
    log.bytes += mark.encoded_len() as u64;
    writes.put(row(0), log.to_row());
    first
}

/// True if a reader that stands at `position` can continue without missing an event of the account.
pub fn can_resume(view: &(impl View + ?Sized), account: &AccountId, position: u64) -> bool {
    last_dropped(view, account) <= position && !crate::forks::is_lost_event(view, position)
}

/// Drops events of `view` until the log is within its limits.
fn drop_oldest(view: &dyn View, writes: &mut Writes, log: &mut LogHeader, usages: &mut BTreeMap<String, AccountUsage>) {
    let mut dropped = BTreeSet::new();
    while log.events > EVENTS_MAX || log.bytes > EVENTS_BYTES_MAX {
        // An account with more than half of the log loses its own events first.
        let mut of_largest = None;
        if !log.largest.is_empty() {
            let largest = usage_of(usages, view, &log.largest, log.next);
            if largest.is_large() {
                of_largest = oldest_of_account(view, &log.largest, largest);
            }
        }

        let is_of_largest = of_largest.is_some();
        let Some((position, event)) = of_largest.or_else(|| first_from(view, log.oldest)) else { break };
        if !is_of_largest {
            log.oldest = position + 1;
        }
        if !dropped.insert(position) {
            continue; // it was dropped as an event of the largest account
        }

        let usage = usage_of(usages, view, &event.account, log.next);
        let event = DroppedEvent { position, event, is_of_largest };
        drop_event(view, writes, log, usage, event);
    }
}

/// The oldest event of its account.
struct DroppedEvent {
    position: u64,
    event: EventRecord,
    is_of_largest: bool,
}

/// Deletes an event, and takes it out of the counts.
fn drop_event(
    view: &dyn View,
    writes: &mut Writes,
    log: &mut LogHeader,
    usage: &mut AccountUsage,
    dropped: DroppedEvent,
) {
    let DroppedEvent { position, event, is_of_largest } = dropped;
    let size = event.encoded_len() as u64;
    usage.dropped = usage.dropped.max(position);
    if position >= usage.counted_from {
        usage.events = usage.events.saturating_sub(1);
        usage.bytes = usage.bytes.saturating_sub(size);
        let index = account_row(&event.account, position);
        // Reading ahead pays only for the largest account. The others may have few events each.
        let is_indexed =
            || if is_of_largest { view.get_sequential(index.as_bytes()) } else { view.get(index.as_bytes()) }.is_some();
        // Without `newest`, rows are not packed yet, so every event has an index row.
        if usage.newest.is_none() || is_indexed() {
            writes.delete(index);
        }
    }

    log.events = log.events.saturating_sub(1);
    log.bytes = log.bytes.saturating_sub(size);
    writes.delete(row(position));
}

/// The usage of an account, with the changes of this entry.
fn usage_of<'a>(
    usages: &'a mut BTreeMap<String, AccountUsage>,
    view: &dyn View,
    account: &str,
    next: u64,
) -> &'a mut AccountUsage {
    usages.entry(account.to_owned()).or_insert_with(|| AccountUsage::of(view, account, next))
}

/// An event that is about to be dropped.
fn old_event(view: &dyn View, position: u64) -> Option<EventRecord> {
    view.get_sequential(row(position).as_bytes()).map(|value| decode(&value))
}

fn decode(value: &[u8]) -> EventRecord {
    EventRecord::decode(value).expect("a row of events is an event")
}

/// The first event at `position` or later. Mostly there is no gap, and one row costs a fraction of a scan.
fn first_from(view: &dyn View, position: u64) -> Option<(u64, EventRecord)> {
    match old_event(view, position) {
        Some(event) => Some((position, event)),
        None => read(view, position - 1, 1).pop(),
    }
}

/// The oldest event of an account that its usage counts. Its events are dropped in order, so this one follows the last dropped one, or
/// begins a run.
fn oldest_of_account(view: &dyn View, account: &str, usage: &AccountUsage) -> Option<(u64, EventRecord)> {
    let next = usage.dropped + 1;
    if let Some(event) = old_event(view, next).filter(|event| next >= usage.counted_from && event.account == account) {
        return Some((next, event));
    }

    let prefix = Key::cluster(Table::EventShares).text(account);
    let (key, _) = view.scan(prefix.as_bytes(), account_row(account, next).as_bytes(), 1).pop()?;
    let mut key = KeyReader::new(&key, Table::EventShares)?;
    key.text()?;
    first_from(view, key.number()?)
}

/// The position that the next event gets. The first event has position 1.
pub fn next_position(view: &(impl View + ?Sized)) -> u64 {
    LogHeader::of(view).next
}

/// The size of an account's events, in bytes.
pub fn bytes_of(view: &(impl View + ?Sized), account: &AccountId) -> u64 {
    AccountUsage::of(view, account.as_str(), 0).bytes
}

/// The position of the last event of an account that was dropped. 0 if there is none.
pub fn last_dropped(view: &(impl View + ?Sized), account: &AccountId) -> u64 {
    AccountUsage::of(view, account.as_str(), 0).dropped
}

/// Up to `limit` events after the position `after`, oldest first, each with its position. If they are large, there are fewer, but at least
/// one.
pub fn read(view: &(impl View + ?Sized), after: u64, limit: usize) -> Vec<(u64, EventRecord)> {
    let read = |(key, value): (Vec<u8>, Vec<u8>)| {
        let position = KeyReader::new(&key, Table::Events).and_then(|mut reader| reader.number());
        (position.expect("a row of events has a position"), decode(&value))
    };

    let mut events = Vec::new();
    let mut after = after;
    let mut bytes = 0;
    while events.len() < limit && bytes < READ_BYTES_MAX {
        let wanted = PIECE_EVENTS.min(limit - events.len());
        let rows = view.scan(Key::cluster(Table::Events).as_bytes(), row(after + 1).as_bytes(), wanted);
        let is_last = rows.len() < wanted;
        bytes += rows.iter().map(|(_, event)| event.len()).sum::<usize>();
        events.extend(rows.into_iter().map(read));
        if is_last {
            break;
        }
        after = events.last().map_or(after, |(position, _)| *position);
    }
    events
}

/// The row of an event. Row 0 holds the next position.
fn row(position: u64) -> Key {
    Key::cluster(Table::Events).number(position)
}

/// A row for each event of an account, without content. From [`feature_level::PACKED_ROWS`] on, only the first of a run of consecutive
/// events has one. Row 0 holds the account's [`AccountUsage`].
fn account_row(account: &str, position: u64) -> Key {
    Key::cluster(Table::EventShares).text(account).number(position)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;

    const ACCOUNT: &str = "111122223333";
    const OTHER: &str = "444455556666";

    fn event(account: &str, detail: &str) -> EventRecord {
        let arn: Arn = format!("arn:aws:ssm:us-east-1:{account}:parameter/a").parse().expect("an ARN");
        EventRecord::new(Timestamp::from_millis(5), "aws.ssm", "Parameter Store Change", &arn, detail.to_owned())
    }

    fn emit(tables: &mut Tables, details: &[&str]) {
        emit_for(tables, ACCOUNT, details);
    }

    fn emit_for(tables: &mut Tables, account: &str, details: &[&str]) {
        let mut writes = Writes::new();
        details.iter().for_each(|detail| writes.emit(event(account, detail)));
        append(&*tables, &mut writes);
        tables.commit(&writes);
    }

    fn details(tables: &Tables, after: u64, limit: usize) -> Vec<(u64, String)> {
        read(tables, after, limit).into_iter().map(|(position, event)| (position, event.detail)).collect()
    }

    #[test]
    fn events_have_positions_without_gaps_and_are_read_from_any_of_them() {
        let mut tables = Tables::default();
        emit(&mut tables, &[]);
        assert_eq!((next_position(&tables), details(&tables, 0, 9).len()), (1, 0));
        emit(&mut tables, &["a", "b"]);
        emit(&mut tables, &["c"]);
        let named = |events: &[(u64, &str)]| -> Vec<_> {
            events.iter().map(|(position, detail)| (*position, (*detail).to_owned())).collect()
        };
        assert_eq!(details(&tables, 0, 9), named(&[(1, "a"), (2, "b"), (3, "c")]));
        assert_eq!(details(&tables, 1, 1), named(&[(2, "b")]));
        assert_eq!(details(&tables, 3, 9), named(&[]));
    }

    #[test]
    fn large_events_are_read_in_pieces() {
        let mut tables = Tables::default();
        let large = "x".repeat(READ_BYTES_MAX / PIECE_EVENTS);
        (0..3).for_each(|_| emit(&mut tables, &[large.as_str(); PIECE_EVENTS]));
        let counts = [(0, 100), (90, 100), (0, 3)].map(|(after, limit)| read(&tables, after, limit).len());
        assert_eq!(counts, [PIECE_EVENTS, 6, 3]);
        (0..1_000).for_each(|_| emit(&mut tables, &["small"]));
        let small: Vec<u64> = read(&tables, 96, 900).into_iter().map(|(position, _)| position).collect();
        assert_eq!(small, (97..997).collect::<Vec<_>>());
    }

    #[test]
    fn the_oldest_events_are_dropped() {
        let mut tables = Tables::default();
        emit(&mut tables, &["a", "b", "c"]);
        let mut writes = Writes::new();
        writes.put(row(0), (EVENTS_MAX + 1).to_be_bytes());
        tables.commit(&writes);
        emit(&mut tables, &["d"]);
        assert_eq!(read(&tables, 0, 1)[0].0, 2, "position 1 is gone");
        assert_eq!([ACCOUNT, OTHER].map(|account| dropped(&tables, account)), [1, 0]);
    }

    fn dropped(tables: &Tables, account: &str) -> u64 {
        last_dropped(tables, &account.parse().expect("an account"))
    }

    #[test]
    fn an_account_with_most_of_the_log_loses_its_own_events() {
        let mut tables = Tables::default();
        emit_for(&mut tables, OTHER, &["a"]);
        emit(&mut tables, &["b", "c", "d"]);
        let log = LogHeader::of(&tables);
        let usage = AccountUsage::of(&tables, ACCOUNT, 0);
        let mut writes = Writes::new();
        assert_eq!((log.events, usage.events, usage.counted_from), (4, 3, 2));
        writes.put(row(0), LogHeader { bytes: EVENTS_BYTES_MAX, ..log }.to_row());
        writes.put(account_row(ACCOUNT, 0), AccountUsage { bytes: EVENTS_BYTES_MAX, ..usage }.to_row());
        tables.commit(&writes);
        emit(&mut tables, &["e"]);
        emit_for(&mut tables, OTHER, &["f"]);
        let left: String = details(&tables, 0, 9).into_iter().map(|(_, detail)| detail).collect();
        assert_eq!(left, "adef");
        assert_eq!([ACCOUNT, OTHER].map(|account| dropped(&tables, account)), [3, 0]);
        // Without a large account, the oldest event of all follows.
        let log = LogHeader::of(&tables);
        let usage = AccountUsage::of(&tables, ACCOUNT, 0);
        let mut writes = Writes::new();
        assert_eq!((log.events, usage.events), (4, 2));
        writes.put(account_row(ACCOUNT, 0), AccountUsage { bytes: 9, ..usage }.to_row());
        tables.commit(&writes);
        emit(&mut tables, &["g"]);
        assert_eq!(details(&tables, 0, 1), [(4, "d".to_owned())]);
    }

    #[test]
    fn large_events_drop_the_oldest_ones_early() {
        let mut tables = Tables::default();
        emit(&mut tables, &["a", "b", "c"]);
        let log = LogHeader::of(&tables);
        let mut writes = Writes::new();
        assert_eq!(
            (log.oldest, log.bytes),
            (1, read(&tables, 0, 9).iter().map(|row| row.1.encoded_len() as u64).sum())
        );
        writes.put(row(0), LogHeader { bytes: EVENTS_BYTES_MAX, ..log }.to_row());
        tables.commit(&writes);
        emit(&mut tables, &["d"]);
        assert_eq!(read(&tables, 0, 9).iter().map(|(position, _)| *position).collect::<Vec<_>>(), [2, 3, 4]);
        assert_eq!(LogHeader::of(&tables).bytes, EVENTS_BYTES_MAX);
    }

    fn index(tables: &Tables, account: &str) -> Vec<u64> {
        (1..next_position(tables)).filter(|at| tables.get(account_row(account, *at).as_bytes()).is_some()).collect()
    }

    #[test]
    fn a_run_of_events_has_one_row_in_the_index() {
        let mut tables = Tables::default();
        tables.set_level(feature_level::PACKED_ROWS);
        [ACCOUNT, ACCOUNT, OTHER, ACCOUNT].iter().for_each(|account| emit_for(&mut tables, account, &["a", "b"]));
        assert_eq!([ACCOUNT, OTHER].map(|account| index(&tables, account)), [vec![1, 7], vec![5]]);
    }

    proptest::proptest! {
        #[test]
        fn the_index_of_runs_drops_the_same_events(
            entries in proptest::collection::vec((proptest::bool::weighted(0.7), 1..4_usize), 0..60),
            upgrade in 0..20_usize,
        ) {
            // The log has room for twelve events, and an account is large with more than six.
            let mut single = Tables::default();
            let mut writes = Writes::new();
            writes.put(row(0), LogHeader { events: EVENTS_MAX - 12, ..LogHeader::of(&single) }.to_row());
            for account in [ACCOUNT, OTHER] {
                let usage = AccountUsage { events: EVENTS_MAX / 2 - 6, ..AccountUsage::of(&single, account, 1) };
                writes.put(account_row(account, 0), usage.to_row());
            }
            single.commit(&writes);
            let mut packed = single.clone();
            for (number, (is_first, events)) in entries.into_iter().enumerate() {
                if number == upgrade {
                    packed.set_level(feature_level::PACKED_ROWS);
                }
                let account = if is_first { ACCOUNT } else { OTHER };
                emit_for(&mut single, account, &vec!["a"; events]);
                emit_for(&mut packed, account, &vec!["a"; events]);
                assert_eq!(read(&single, 0, 99), read(&packed, 0, 99));
            }
            for account in [ACCOUNT, OTHER] {
                assert!(index(&packed, account).iter().all(|at| packed.get(row(*at).as_bytes()).is_some()));
            }
        }
    }

    #[test]
    fn records_and_rows_are_pinned() {
        let event = EventRecord {
            format: 1,
            at: 5,
            account: "a".to_owned(),
            source: "s".to_owned(),
            detail_type: "t".to_owned(),
            resources: vec!["r".to_owned()],
            detail: "d".to_owned(),
            bus: "b".to_owned(),
            id: "i".to_owned(),
            logged_at: 6,
            sender: "c".to_owned(),
            from_bus: "f".to_owned(),
        };
        assert_eq!(
            event.encode_to_vec(),
            b"\x08\x01\x10\x05\x1a\x01a\x22\x01s\x2a\x01t\x32\x01r\x3a\x01d\x42\x01b\x4a\x01i\x50\x06\x5a\x01c\x62\x01f"
        );
        assert_eq!(row(1).as_bytes(), [7, 0, 0, 0, 0, 0, 0, 0, 1]);
    }
}
