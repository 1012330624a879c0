//! Implements [`state_machine::View`] on the engine's tables.

use crate::Fatal;
use crate::revisions::ViewRevisions;
use bytes::Bytes;
use state_machine::{Key, Row, View};
use store::TableView;

/// A view that ends the process on read errors.
pub struct EngineView<'a> {
    tables: Box<dyn TableView + 'a>,
    fatal: &'a Fatal,
    revisions: Option<ViewRevisions>,
}

impl<'a> EngineView<'a> {
    /// A view of `tables`. Calls `fatal` on read errors.
    pub fn new(tables: Box<dyn TableView + 'a>, fatal: &'a Fatal) -> Self {
        Self { tables, fatal, revisions: None }
    }

    /// Sets the revisions.
    pub(crate) fn at(self, revisions: ViewRevisions) -> Self {
        Self { revisions: Some(revisions), ..self }
    }

    fn row(&self, key: &[u8]) -> Option<Bytes> {
        let read = || self.tables.get(key).unwrap_or_else(|error| self.fatal.end_by_disk(&error));
        match &self.revisions {
            Some(revisions) => revisions.row(key, read),
            None => read().map(Bytes::from),
        }
    }
}

impl View for EngineView<'_> {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.row(key).map(Vec::from)
    }

    fn with_value(&self, key: &[u8], read: &mut dyn FnMut(&[u8])) {
        if let Some(value) = self.row(key) {
            read(&value);
        }
    }

    fn value_len(&self, key: &[u8]) -> Option<usize> {
        let value = self.tables.get(key).unwrap_or_else(|error| self.fatal.end_by_disk(&error));
        value.map(|value| value.len())
    }

    fn get_many(&self, keys: &[Key]) -> Vec<Option<Vec<u8>>> {
        // Only single reads use the cache of shared rows.
        if self.revisions.is_some() && keys.iter().any(|key| state_machine::is_under_auth_revision(key.as_bytes())) {
            return keys.iter().map(|key| self.get(key.as_bytes())).collect();
        }

        let keys: Vec<&[u8]> = keys.iter().map(Key::as_bytes).collect();
        self.tables.get_many(&keys).unwrap_or_else(|error| self.fatal.end_by_disk(&error))
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.tables.scan(prefix, from, limit).unwrap_or_else(|error| self.fatal.end_by_disk(&error))
    }

    fn auth_revision(&self) -> Option<u64> {
        self.revisions.as_ref()?.authorization()
    }
}
