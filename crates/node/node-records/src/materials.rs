//! The row that counts new key material, which hastens the next backup and is awaited at the standby site.

use crate::v1::MaterialCounts;
use state_machine::{Key, Table, View, get_message};

/// How much material was added, and how much of it the standby site has.
pub fn counts(view: &(impl View + ?Sized)) -> MaterialCounts {
    get_message(view, row().as_bytes()).unwrap_or_default()
}

/// The key of the row with the [`counts`].
pub fn row() -> Key {
    Key::cluster(Table::Settings).text("materials")
}
