//! The size of a copy of the tables. It is read from the rows, because the counts of accounts omit the cluster's own rows, and can
//! be unknown.

use store::{Engine, StoreError};
use tokio_util::sync::CancellationToken;

/// The rows of one scan.
const SCAN_ROWS: usize = 128;
/// What encryption and an SST file add to a row, in bytes. A snapshot adds less.
const ROW_OVERHEAD_BYTES: usize = 46;

/// Returns the size in bytes, or `None` after `stop`. Blocks.
pub fn measure(engine: &dyn Engine, stop: &CancellationToken) -> Result<Option<u64>, StoreError> {
    let mut total = 0;
    let mut from = Vec::new();
    while !stop.is_cancelled() {
        let mut rows = engine.view().scan(&[], &from, SCAN_ROWS)?;
        total += rows.iter().map(|(key, value)| (key.len() + value.len() + ROW_OVERHEAD_BYTES) as u64).sum::<u64>();

        let Some((last, _)) = rows.pop() else { return Ok(Some(total)) };
        from = last;
        from.push(0);
    }
    Ok(None)
}
