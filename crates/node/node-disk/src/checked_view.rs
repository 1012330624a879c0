//! A view that quarantines the node when a row is damaged, whatever its reader does with the error.

use raft::Fatal;
use store::{Row, StoreError, TableView};

/// The node's own tables. Unlike [`raft::EngineView`], it returns errors that are not damage.
pub struct CheckedView<'a> {
    /// The view that is read.
    pub tables: Box<dyn TableView + 'a>,
    /// Is told of a damaged row.
    pub fatal: &'a Fatal,
}

impl TableView for CheckedView<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        self.tables.get(key).inspect_err(|error| self.fatal.if_damaged(error))
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Result<Vec<Row>, StoreError> {
        self.tables.scan(prefix, from, limit).inspect_err(|error| self.fatal.if_damaged(error))
    }

    fn meta(&self) -> Result<Option<Vec<u8>>, StoreError> {
        self.tables.meta().inspect_err(|error| self.fatal.if_damaged(error))
    }
}
