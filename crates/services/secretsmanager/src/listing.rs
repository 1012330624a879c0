//! Pages through the secrets of an account, in an order.
//!
//! `docs/decisions/0071-filters-have-indexes.md` says which filters have an index, and why.

use crate::filter::Filters;
use crate::limits::{LIST_BYTES_EXAMINED_MAX, LIST_FEW_MAX, LIST_ROWS_EXAMINED_MAX, LIST_ROWS_PIECE};
use crate::tables::{self, Order, Position, SecretRecord};
use state_machine::{AccountId, View};
use std::collections::BTreeMap;

/// A page.
pub(crate) struct Page {
    pub(crate) secrets: Vec<SecretRecord>,
    /// The position of the next page; `None` on the last one.
    pub(crate) next: Option<Vec<u8>>,
}

/// The secrets that a listing includes.
pub(crate) struct Selection {
    pub(crate) filters: Filters,
    /// Whether to include secrets that are scheduled for deletion.
    pub(crate) include_deleted: bool,
}

impl Selection {
    fn includes(&self, record: &SecretRecord) -> bool {
        (self.include_deleted || record.deletion_due_at == 0) && self.filters.matches(record)
    }
}

/// Up to `limit` secrets of the `selection`, from the row `from` on. The rows and bytes read are limited, so a page can
/// be short or empty although more follow.
pub(crate) fn read_page(
    view: &dyn View,
    account: &AccountId,
    order: Order,
    from: Vec<u8>,
    limit: usize,
    selection: &Selection,
) -> Page {
    if let Some(secrets) = select_by_index(view, account, selection) {
        return page_of(secrets, account, order, &from, limit);
    }

    let mut builder = PageBuilder {
        view,
        account,
        order,
        limit,
        selection,
        secrets: Vec::new(),
        rows_examined: 0,
        bytes_examined: 0,
    };
    // An order by access has two parts: the secrets that were read, and the others by creation time.
    let next = match order.parts() {
        (only, None) => builder.read_part(only, from),
        (_, Some(second)) if from.starts_with(second.rows(account).as_bytes()) => builder.read_part(second, from),
        (first, Some(second)) => builder.read_part(first, from).or_else(|| builder.read_part(second, Vec::new())),
    };
    Page { secrets: builder.secrets, next }
}

/// All secrets of the selection, if an index shows that it has only few.
fn select_by_index(view: &dyn View, account: &AccountId, selection: &Selection) -> Option<Vec<SecretRecord>> {
    let mut rows = BTreeMap::new();
    for prefix in selection.filters.rows(account)? {
        let scanned = view.scan(prefix.as_bytes(), &[], LIST_FEW_MAX + 1);
        let is_few = scanned.len() <= LIST_FEW_MAX;
        rows.extend(scanned.into_iter().map(|(row, value)| (tables::name_at_end(&row), value)));
        if !is_few || rows.len() > LIST_FEW_MAX {
            return None;
        }
    }

    let mut rows: Vec<_> = rows.into_iter().collect();
    let mut secrets = Vec::new();
    let mut bytes_examined = 0;
    for batch in rows.chunks_mut(LIST_ROWS_PIECE) {
        tables::add_records(view, account, batch, String::clone);
        for (_, value) in batch {
            let record = tables::decode_secret(value);
            bytes_examined += selection.filters.cost_in_bytes(&record);
            if bytes_examined > LIST_BYTES_EXAMINED_MAX {
                return None;
            }
            if selection.includes(&record) {
                secrets.push(record);
            }
        }
    }
    Some(secrets)
}

/// Up to `limit` of the secrets, sorted, from the row `from` on.
fn page_of(secrets: Vec<SecretRecord>, account: &AccountId, order: Order, from: &[u8], limit: usize) -> Page {
    let (_, second) = order.parts();
    let is_in_second_part = second.is_some_and(|part| from.starts_with(part.rows(account).as_bytes()));
    let start = Position { is_in_second_part, row: from.to_vec() };

    let mut placed: Vec<_> = secrets.into_iter().map(|record| (order.position(account, &record), record)).collect();
    placed.retain(|(position, _)| *position >= start);
    placed.sort_by(|(left, _), (right, _)| left.cmp(right));
    let next = placed.get(limit).map(|(position, _)| position.row.clone());
    Page { secrets: placed.into_iter().take(limit).map(|(_, record)| record).collect(), next }
}

/// A page that is being filled.
struct PageBuilder<'a> {
    view: &'a dyn View,
    account: &'a AccountId,
    order: Order,
    limit: usize,
    selection: &'a Selection,
    secrets: Vec<SecretRecord>,
    rows_examined: usize,
    bytes_examined: usize,
}

impl PageBuilder<'_> {
    /// Reads one part of the order. Returns the first row of the next page; `None` at the end of the part.
    fn read_part(&mut self, part: Order, mut from: Vec<u8>) -> Option<Vec<u8>> {
        let prefix = part.rows(self.account);
        // Most pages need only one batch of rows.
        let mut batch_size = self.limit + 1;
        loop {
            if part == Order::Name {
                from = self.seek(from.max(prefix.as_bytes().to_vec()))?;
            }
            let mut rows = self.view.scan(prefix.as_bytes(), &from, batch_size);
            let may_have_more = rows.len() == batch_size;
            tables::add_records(self.view, self.account, &mut rows, |row| part.name_of_row(row));
            for (row, value) in rows {
                if self.is_full() {
                    return Some(row);
                }
                self.examine(part, tables::decode_secret(&value));
                // This is the smallest key after `row`.
                from = [row.as_slice(), &[0]].concat();
            }
            if !may_have_more {
                return None;
            }
            batch_size = LIST_ROWS_PIECE;
        }
    }

    /// Returns the first position from `from` on that the filters of names may accept. Each step passes one value of a filter.
    fn seek(&self, mut from: Vec<u8>) -> Option<Vec<u8>> {
        loop {
            let next = self.selection.filters.seek_name(self.account, &from)?;
            if next == from {
                return Some(from);
            }
            from = next;
        }
    }

    fn is_full(&self) -> bool {
        self.secrets.len() == self.limit
            || self.rows_examined >= LIST_ROWS_EXAMINED_MAX
            || self.bytes_examined >= LIST_BYTES_EXAMINED_MAX
    }

    fn examine(&mut self, part: Order, record: SecretRecord) {
        self.rows_examined += 1;
        self.bytes_examined += self.selection.filters.cost_in_bytes(&record);
        // Secrets that were never read come from the order by creation. That also has the secrets that were read,
        // which the other part lists.
        let is_elsewhere = part != self.order && self.order.row(self.account, &record).is_some();
        if !is_elsewhere && self.selection.includes(&record) {
            self.secrets.push(record);
        }
    }
}
