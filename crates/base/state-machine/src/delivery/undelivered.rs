//! Events that could not be delivered. `lockstep events --undelivered` prints them. Each account keeps the newest ones.
//!
//! AWS sends them to an SQS queue: <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-rule-dlq.html>

use super::UndeliveredRecord;
use crate::{AccountId, Key, KeyReader, Table, Timestamp, View, Writes, get_message, get_number};
use prost::Message as _;
use std::collections::BTreeMap;

/// The format of every record that this binary writes.
const FORMAT: u32 = 1;
/// Undelivered events that an account keeps.
const UNDELIVERED_MAX: u64 = 1_000;
/// The row of an account with the number of its next event. The rows after it are a ring buffer of events.
const COUNTER_ROW: u64 = 0;
/// Rows that are read at a time. An event has up to 256 KB.
const PIECE_ROWS: usize = 32;
/// Length of the cause, in characters.
const CAUSE_CHARS_MAX: usize = 500;

/// An event that is given up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Undelivered {
    /// The number of attempts.
    pub attempts: u32,
    /// Why the last one failed.
    pub cause: String,
    /// The event; empty if it was dropped from the event log.
    pub event: String,
}

/// Adds undelivered events of an account. They replace the oldest ones above the limit. `receiver` has AWS's names for the attributes of
/// dead letters.
pub fn add_undelivered(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    receiver: &BTreeMap<String, String>,
    events: Vec<Undelivered>,
) {
    if events.is_empty() {
        return;
    }

    let counter_row = rows(account).number(COUNTER_ROW);
    let number = get_number(view, &counter_row).unwrap_or_default();
    let mut end = number;
    for Undelivered { attempts, cause, event } in events {
        let record = UndeliveredRecord {
            format: FORMAT,
            number: end,
            given_up_at: at.as_millis(),
            receiver: receiver.clone(),
            attempts,
            cause: cause.chars().take(CAUSE_CHARS_MAX).collect(),
            event,
        };
        writes.put_message(rows(account).number(1 + end % UNDELIVERED_MAX), &record);
        end += 1;
    }
    writes.put(counter_row, end.to_be_bytes());
}

/// Returns the undelivered events of all accounts, oldest first.
pub fn undelivered(view: &(impl View + ?Sized)) -> Vec<UndeliveredRecord> {
    undelivered_rows(view).iter().filter_map(|row| get_message(view, row)).collect()
}

/// Returns the keys of the rows of [`undelivered`]. All events together can have hundreds of megabytes for each account.
pub fn undelivered_rows(view: &(impl View + ?Sized)) -> Vec<Vec<u8>> {
    let prefix = Key::cluster(Table::UndeliveredEvents);
    let mut from = Vec::new();
    let mut by_age = Vec::new();
    loop {
        let piece = view.scan(prefix.as_bytes(), &from, PIECE_ROWS);
        let Some((last, _)) = piece.last() else { break };
        from = [last.as_slice(), &[0]].concat();
        for (key, row) in
            piece.into_iter().filter(|(key, _)| row_number(key).is_some_and(|number| number != COUNTER_ROW))
        {
            let record = UndeliveredRecord::decode(row.as_slice()).expect("a row of undelivered events is one");
            by_age.push((record.given_up_at, record.number, key));
        }
    }

    by_age.sort();
    by_age.into_iter().map(|(_, _, key)| key).collect()
}

fn row_number(key: &[u8]) -> Option<u64> {
    let mut reader = KeyReader::new(key, Table::UndeliveredEvents)?;
    let _account = reader.text()?;
    reader.number()
}

fn rows(account: &AccountId) -> Key {
    Key::of(Table::UndeliveredEvents, account)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;

    #[test]
    fn an_account_keeps_its_newest_events() {
        let mut tables = Tables::default();
        let account: AccountId = "111122223333".parse().expect("an account");
        for number in 0..UNDELIVERED_MAX + 2 {
            let event = Undelivered { attempts: 1, cause: "x".repeat(CAUSE_CHARS_MAX + 1), event: number.to_string() };
            let mut writes = Writes::new();
            add_undelivered(&tables, &mut writes, Timestamp::default(), &account, &BTreeMap::new(), vec![event]);
            tables.commit(&writes);
        }
        let records = undelivered(&tables);
        assert_eq!((records.len() as u64, records[0].event.as_str()), (UNDELIVERED_MAX, "2"));
        assert_eq!(records[0].cause.len(), CAUSE_CHARS_MAX);
    }
}
