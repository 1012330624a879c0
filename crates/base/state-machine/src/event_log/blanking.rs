//! Erases the content of a closed account's events. Each keeps its position, on which readers and the index rely.

use super::{AccountUsage, EventRecord, FORMAT, LogHeader, WATCH_BUS, account_row, decode, row};
use crate::{AccountId, KeyReader, Table, View, Writes};
use prost::Message as _;

/// True if a row of the log is an event of the account that is not blank yet.
pub fn has_content_of(account: &AccountId, key: &[u8], value: &[u8]) -> bool {
    if key == row(0).as_bytes() {
        return false;
    }
    let event = decode(value);
    event.account == account.as_str() && event != blanked(&event)
}

/// Erases the content of the event in this row. The command must emit no event.
pub fn blank(view: &dyn View, writes: &mut Writes, key: &[u8], value: &[u8]) {
    let position = KeyReader::new(key, Table::Events).and_then(|mut reader| reader.number());
    let event = blanked(&decode(value));
    let resized = |bytes: u64| (bytes + event.encoded_len() as u64).saturating_sub(value.len() as u64);
    writes.put_message(key, &event);

    let mut log = LogHeader::of(view);
    log.bytes = resized(log.bytes);
    writes.put(row(0), log.to_row());

    let mut usage = AccountUsage::of(view, &event.account, log.next);
    if position >= Some(usage.counted_from) {
        usage.bytes = resized(usage.bytes);
        writes.put(account_row(&event.account, 0), usage.to_row());
    }
}

/// Like the marker of a fork, it matches no rule and no watch.
fn blanked(event: &EventRecord) -> EventRecord {
    let account = event.account.clone();
    EventRecord { format: FORMAT, at: event.logged_at(), account, bus: WATCH_BUS.to_owned(), ..EventRecord::default() }
}
