//! Deduplication of proposals. Outcomes are stored by request id, so that a retried proposal takes effect only once.
//!
//! Each account has a queue of its outcomes. Above [`KEPT_PER_ACCOUNT_MAX`], an account loses its own oldest outcomes, never
//! those of another account. Outcomes older than [`KEPT_MILLIS`] are dropped from every queue: the queue of minutes lists which
//! accounts had outcomes in which minute, oldest first.
//!
//! Rows of a queue are numbered, so apply reads single rows and never scans. A scan would cost more than the rest of this module,
//! because it also reads the LSM tree's tombstones of dropped rows.

mod queued;

use crate::envelope::state::{AccountMinute, RequestQueue, RequestRecord};
use crate::{
    AccountId, Key, MINUTE_MILLIS, Outcome, RequestId, Table, Timestamp, View, Writes, get_message, get_number,
    trusted_time,
};

/// How long an outcome is kept, in milliseconds. Longer than SDKs retry a call.
pub const KEPT_MILLIS: u64 = 5 * 60 * 1000;
/// Maximum number of outcomes that are kept for one account.
pub const KEPT_PER_ACCOUNT_MAX: u64 = 200_000;
/// An account's expired outcomes are swept once per this many new outcomes, and at the first one of each minute.
const SWEEP_EVERY: u64 = 16;
/// Maximum number of outcomes that one sweep drops. Larger than [`SWEEP_EVERY`], so that sweeps keep up with new outcomes.
const DROPPED_PER_SWEEP: usize = 64;

/// The outcome of an earlier proposal with this id.
pub fn outcome(view: &dyn View, id: RequestId) -> Option<Outcome> {
    let record: RequestRecord = get_message(view, by_id(id).as_bytes())?;
    let outcome = record.outcome.expect("a request record has an outcome");
    Some(Outcome::from_message(outcome).expect("an outcome that apply wrote is readable"))
}

/// The time of the log entry that has applied the proposal with this id.
pub fn applied_at(view: &dyn View, id: RequestId) -> Option<Timestamp> {
    let record: RequestRecord = get_message(view, by_id(id).as_bytes())?;
    Some(Timestamp::from_millis(record.at))
}

/// Stores an outcome under its account, and drops old ones. Proposals of the cluster itself have no account and share one queue.
pub fn remember(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: Option<&AccountId>,
    id: RequestId,
    outcome: &Outcome,
) {
    let account = account.map_or("", AccountId::as_str);
    let mut own = queue(view, account);
    let minute = at.as_millis() / MINUTE_MILLIS;
    let is_first_of_minute = own.first == own.next || own.minute != minute;

    // Evict before adding the new row, which `view` does not show.
    if own.next - own.first >= KEPT_PER_ACCOUNT_MAX {
        drop_oldest(view, writes, account, &mut own, 1, |_| true);
    }
    if is_first_of_minute || own.next.is_multiple_of(SWEEP_EVERY) {
        let new_minute = is_first_of_minute.then_some(AccountMinute { account: account.to_owned(), minute });
        sweep(view, writes, at, account, &mut own, new_minute);
    }

    writes.put_message(by_id(id), &RequestRecord { at: at.as_millis(), outcome: Some(outcome.to_message()) });
    queued::push(view, writes, account, own.next, queued::Item { id, at: at.as_millis() });
    own.next += 1;
    own.minute = minute;
    writes.put_message(queue_key(account), &own);
}

/// Unpins `previous` and pins `next`. A pinned outcome does not expire, so work that the cluster itself retries takes
/// effect only once, even after a long outage.
pub fn move_pin(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    previous: Option<RequestId>,
    next: Option<RequestId>,
) {
    if previous == next {
        return;
    }

    if let Some(id) = previous {
        writes.delete(pin_key(id));
        // An outcome that has not expired is still in its queue, and a sweep will drop it.
        let record: Option<RequestRecord> = get_message(view, by_id(id).as_bytes());
        if record.is_some_and(|record| at.as_millis().saturating_sub(record.at) > KEPT_MILLIS) {
            writes.delete(by_id(id));
        }
    }

    if let Some(id) = next {
        writes.put(pin_key(id), [1]);
    }
    // The count exists only while there are pins, so that sweeps can skip their lookups otherwise.
    let stored = get_number(view, &pin_count_key()).unwrap_or(0);
    let added = u64::from(next.is_some());
    let removed = u64::from(previous.is_some());
    match (stored + added).saturating_sub(removed) {
        0 => writes.delete(pin_count_key()),
        count => writes.put(pin_count_key(), count.to_be_bytes()),
    }
}

/// Drops expired outcomes of the oldest minute in the queue of minutes, and adds `new_minute` to that queue. `own` is the queue that
/// the caller changes and writes itself.
fn sweep(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    own_account: &str,
    own: &mut RequestQueue,
    new_minute: Option<AccountMinute>,
) {
    let mut minutes: RequestQueue = get_message(view, minutes().as_bytes()).unwrap_or_default();
    let before = minutes;

    let oldest: Option<AccountMinute> = get_message(view, minute_key(minutes.first).as_bytes());
    if let Some(AccountMinute { account, minute }) = oldest
        && at.millis_since(end_of(view, minute, at)) > KEPT_MILLIS
    {
        // A minute is in the future if the time was set back. Outcomes that were queued since then have earlier
        // times, but are newer, and must not expire with that minute.
        let earliest = if minute * MINUTE_MILLIS > at.as_millis() { at.as_millis() + 1 } else { 0 };
        let is_expired = |stored_at: u64| stored_at >= earliest && stored_at / MINUTE_MILLIS <= minute;
        let dropped = if account == own_account {
            drop_oldest(view, writes, &account, own, DROPPED_PER_SWEEP, is_expired)
        } else {
            let mut other = queue(view, &account);
            let dropped = drop_oldest(view, writes, &account, &mut other, DROPPED_PER_SWEEP, is_expired);
            match other.first == other.next {
                true => writes.delete(queue_key(&account)),
                false => writes.put_message(queue_key(&account), &other),
            }
            dropped
        };

        // Stopping below the limit means that this minute has no expired outcomes left.
        if dropped < DROPPED_PER_SWEEP {
            writes.delete(minute_key(minutes.first));
            minutes.first += 1;
        }
    }

    if let Some(new_minute) = new_minute {
        writes.put_message(minute_key(minutes.next), &new_minute);
        minutes.next += 1;
    }
    if minutes != before {
        writes.put_message(self::minutes(), &minutes);
    }
}

/// When a minute ended. One that is in the future ended when the time was set back.
fn end_of(view: &dyn View, minute: u64, at: Timestamp) -> Timestamp {
    let is_future = minute * MINUTE_MILLIS > at.as_millis();
    if is_future
        && let Some(record) = trusted_time::record(view)
        && record.set_back > 0
    {
        return Timestamp::from_millis(record.set_back_to);
    }
    Timestamp::from_millis((minute + 1) * MINUTE_MILLIS)
}

/// Drops the oldest outcomes of an account while `is_old` holds for their time in milliseconds, at most `limit`. Returns
/// how many it dropped.
fn drop_oldest(
    view: &dyn View,
    writes: &mut Writes,
    account: &str,
    queue: &mut RequestQueue,
    limit: usize,
    is_old: impl Fn(u64) -> bool,
) -> usize {
    let mut dropped = 0;
    let has_pins = view.get(pin_count_key().as_bytes()).is_some();
    while dropped < limit && queue.first < queue.next {
        let (queued::Item { id, at }, emptied_row) = queued::get(view, account, queue.first);
        if !is_old(at) {
            break;
        }

        if !has_pins || view.get(pin_key(id).as_bytes()).is_none() {
            writes.delete(by_id(id));
        }
        emptied_row.into_iter().for_each(|row| writes.delete(row));
        queue.first += 1;
        dropped += 1;
    }
    dropped
}

fn queue(view: &dyn View, account: &str) -> RequestQueue {
    get_message(view, queue_key(account).as_bytes()).unwrap_or_default()
}

pub(crate) fn by_id(id: RequestId) -> Key {
    Key::cluster(Table::Requests).text("id").bytes(&id.0)
}

/// The key of the number of pinned outcomes.
fn pin_count_key() -> Key {
    Key::cluster(Table::PinnedRequests).text("count")
}

fn pin_key(id: RequestId) -> Key {
    Key::cluster(Table::PinnedRequests).text("id").bytes(&id.0)
}

fn queue_key(account: &str) -> Key {
    Key::cluster(Table::Requests).text("queue").text(account)
}

fn minutes() -> Key {
    Key::cluster(Table::Requests).text("minutes")
}

fn minute_key(number: u64) -> Key {
    Key::cluster(Table::Requests).text("minute").number(number)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Row;
    use crate::feature_level::PACKED_ROWS;
    use crate::testing::Tables;

    /// Tables that reject scans.
    #[derive(Default)]
    struct NoScanTables(Tables);

    impl View for NoScanTables {
        fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
            self.0.get(key)
        }

        fn scan(&self, _: &[u8], _: &[u8], _: usize) -> Vec<Row> {
            panic!("apply remembers outcomes without a scan")
        }
    }

    impl NoScanTables {
        fn remember(&mut self, at_millis: u64, account: &str, number: u64) {
            let mut writes = Writes::new();
            let at = Timestamp::from_millis(at_millis);
            let reply = Outcome::Reply(number.to_be_bytes().to_vec());
            remember(self, &mut writes, at, account.parse().ok().as_ref(), id(number), &reply);
            self.0.commit(&writes);
        }

        fn remembers(&self, number: u64) -> bool {
            outcome(self, id(number))
                .inspect(|kept| assert_eq!(*kept, Outcome::Reply(number.to_be_bytes().to_vec())))
                .is_some()
        }
    }

    fn id(number: u64) -> RequestId {
        RequestId(u128::from(number).to_be_bytes())
    }

    const QUIET: &str = "111122223333";
    const BUSY: &str = "444455556666";

    #[test]
    fn an_account_pushes_out_its_own_outcomes_alone() {
        let mut tables = NoScanTables::default();
        tables.remember(0, QUIET, 0);
        tables.remember(0, "", 1);
        let flood = 2..KEPT_PER_ACCOUNT_MAX + 12;
        flood.clone().for_each(|number| tables.remember(1, BUSY, number));
        assert!(tables.remembers(0) && tables.remembers(1), "of another account, and of the cluster itself");
        let kept = flood.clone().filter(|&number| tables.remembers(number));
        assert!(kept.eq(12..flood.end), "the newest {KEPT_PER_ACCOUNT_MAX}");
    }

    #[test]
    fn outcomes_of_every_account_are_kept_for_their_time_and_then_dropped() {
        let mut tables = NoScanTables::default();
        let accounts = [QUIET, BUSY, ""];
        let per_minute = 100;
        for number in 0..10 * per_minute {
            // The quiet account stops after two minutes.
            let account = accounts[usize::try_from(number % 3).unwrap()];
            let account = if number >= 2 * per_minute && account == QUIET { BUSY } else { account };
            tables.remember(number / per_minute * MINUTE_MILLIS, account, number);
        }
        let kept = (0..10 * per_minute).filter(|&number| tables.remembers(number));
        assert!(kept.eq(3 * per_minute..10 * per_minute), "those of the last five to six minutes before minute nine");
        assert!(tables.get(queue_key(QUIET).as_bytes()).is_none(), "nothing is left of an account that is silent");
        let rows = 2 * 7 * per_minute + 2 + 2 * 7 + 1;
        assert_eq!(
            tables.0.rows() as u64,
            rows,
            "two for each outcome, two queues, their minutes, and the queue of those"
        );
    }

    #[test]
    fn a_pinned_outcome_is_kept_until_its_pin_ends() {
        let mut tables = NoScanTables::default();
        let move_pin = |tables: &mut NoScanTables, minute: u64, previous, next| {
            let mut writes = Writes::new();
            move_pin(tables, &mut writes, Timestamp::from_millis(minute * MINUTE_MILLIS), previous, next);
            tables.0.commit(&writes);
        };
        move_pin(&mut tables, 0, None, Some(id(1)));
        (0..100).for_each(|number| tables.remember(number * MINUTE_MILLIS, QUIET, number));
        assert_eq!([0, 1, 2].map(|number| tables.remembers(number)), [false, true, false]);
        move_pin(&mut tables, 100, Some(id(1)), None);
        assert!(!tables.remembers(1) && tables.get(pin_count_key().as_bytes()).is_none());
    }

    #[test]
    fn many_accounts_with_few_outcomes_leave_nothing_behind() {
        let mut tables = NoScanTables::default();
        for number in 0..1_000 {
            tables.remember(number * MINUTE_MILLIS, &format!("{number:012}"), number);
        }
        assert!(tables.0.rows() < 50, "{} rows", tables.0.rows());
    }

    proptest::proptest! {
        #[test]
        fn packed_rows_keep_the_same_outcomes_and_are_deleted_with_them(
            calls in proptest::collection::vec((0..3_usize, 0..40_u64), 0..200),
            upgrade in 0..50_u64,
        ) {
            let mut single = NoScanTables::default();
            let mut packed = NoScanTables::default();
            let mut at = 0;
            // Most calls follow at once, and some after everything has expired. In the end only the cluster proposes.
            let calls = calls.into_iter().map(|(account, pause)| ([QUIET, BUSY, BUSY][account], pause.saturating_sub(30)));
            for (number, (account, minutes)) in (0..).zip(calls.chain([("", 10); 200])) {
                if number == upgrade {
                    packed.0.set_level(PACKED_ROWS);
                }
                at += minutes * MINUTE_MILLIS;
                single.remember(at, account, number);
                packed.remember(at, account, number);
            }
            let rows = |tables: &NoScanTables, key: Key| crate::scan_all(&tables.0, key.as_bytes());
            let key = |text| Key::cluster(Table::Requests).text(text);
            assert_eq!(rows(&single, key("id")), rows(&packed, key("id")));
            for (layout, account) in [("packed", QUIET), ("packed", BUSY), ("queued", QUIET), ("queued", BUSY)] {
                assert_eq!(rows(&packed, key(layout).text(account)), []);
            }
        }
    }

    #[test]
    fn packed_rows_are_pinned() {
        let mut tables = NoScanTables::default();
        tables.remember(3, QUIET, 6);
        tables.0.set_level(PACKED_ROWS);
        tables.remember(4, QUIET, 7);
        tables.remember(5, QUIET, 8);
        let row = tables.get(Key::cluster(Table::Requests).text("packed").text(QUIET).number(0).as_bytes());
        assert_eq!(row, Some([1, 0, 7, 4, 0, 8, 5].map(u64::to_be_bytes).concat()));
    }

    #[test]
    fn rows_of_the_table_are_pinned() {
        let mut tables = NoScanTables::default();
        tables.remember(MINUTE_MILLIS, QUIET, 7);
        let mut expected = Writes::new();
        let key = |text: &str| Key::cluster(Table::Requests).text(text);
        let id = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 7];
        expected.put(key("id").bytes(&id), *b"\x08\xe0\xd4\x03\x12\x0a\x0a\x08\0\0\0\0\0\0\0\x07");
        expected.put(key("queued").text(QUIET).number(0), [b"\x0a\x10", &id[..], b"\x10\xe0\xd4\x03"].concat());
        expected.put(key("queue").text(QUIET), *b"\x10\x01\x18\x01");
        expected.put(key("minute").number(0), *b"\x0a\x0c111122223333\x10\x01");
        expected.put(key("minutes"), *b"\x10\x01");
        let mut pinned = Tables::default();
        pinned.commit(&expected);
        assert_eq!(tables.0, pinned);
    }
}
