//! The numbered items of an account's queue of outcomes.
//!
//! From [`feature_level::PACKED_ROWS`] on, consecutive items share a row, which a batch of entries writes once. Before that level, each
//! item has its own row. A queue can have both.
//!
//! ```text
//! shared row = number of its first item (8 bytes) · items
//! item       = request id (16 bytes) · time in milliseconds (8 bytes)
//! ```

use crate::envelope::state::QueuedRequest;
use crate::{Key, RequestId, Table, View, Writes, feature_level, get_message};

/// Each entry hashes the whole row, so longer rows would cost more than they save.
const ITEMS_PER_ROW: u64 = 8;
const ITEM_BYTES: usize = 24;

/// A stored outcome.
pub(super) struct Item {
    pub(super) id: RequestId,
    /// Milliseconds since the Unix epoch.
    pub(super) at: u64,
}

/// Appends the item that follows the last one.
pub(super) fn push(view: &dyn View, writes: &mut Writes, account: &str, number: u64, Item { id, at }: Item) {
    if !feature_level::is_reached(view, feature_level::PACKED_ROWS) {
        return writes.put_message(own_row(account, number), &QueuedRequest { id: id.0.to_vec(), at });
    }

    let key = shared_row(account, number);
    // The first item of a row skips the lookup: one for a missing row would search every level of the LSM tree.
    let row = if number.is_multiple_of(ITEMS_PER_ROW) { None } else { view.get(key.as_bytes()) };
    let row = row.unwrap_or_else(|| number.to_be_bytes().to_vec());
    writes.put(key, [&row[..], &id.0, &at.to_be_bytes()].concat());
}

/// Returns an item. If it is the last one of its row, also returns the row's key, for deletion.
pub(super) fn get(view: &dyn View, account: &str, number: u64) -> (Item, Option<Key>) {
    let key = shared_row(account, number);
    if let Some((item, is_last)) = view.get(key.as_bytes()).and_then(|row| find(&row, number)) {
        return (item, is_last.then_some(key));
    }

    let key = own_row(account, number);
    let QueuedRequest { id, at } = get_message(view, key.as_bytes()).expect("a queue has no gaps");
    (Item { id: RequestId(id.try_into().expect("a request id is 16 bytes")), at }, Some(key))
}

/// Returns an item of a shared row, and whether it is the last one.
fn find(row: &[u8], number: u64) -> Option<(Item, bool)> {
    let (first, items) = row.split_first_chunk()?;
    let place = usize::try_from(number.checked_sub(u64::from_be_bytes(*first))?).ok()?;
    let (id, rest) = items.get(place * ITEM_BYTES..)?.split_first_chunk()?;
    let (at, rest) = rest.split_first_chunk()?;
    Some((Item { id: RequestId(*id), at: u64::from_be_bytes(*at) }, rest.is_empty()))
}

fn own_row(account: &str, number: u64) -> Key {
    Key::cluster(Table::Requests).text("queued").text(account).number(number)
}

fn shared_row(account: &str, number: u64) -> Key {
    Key::cluster(Table::Requests).text("packed").text(account).number(number / ITEMS_PER_ROW)
}
