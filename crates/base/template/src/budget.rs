//! The bound on what a template expands to. Without it, a string that is used twice by each of 24 resources grows to gigabytes.

use crate::Problem;
use crate::limits::{EXPANSION_BYTES_MAX, VALUE_BYTES};
use std::cell::Cell;

/// Counts the bytes that were produced.
#[derive(Default)]
pub(crate) struct Budget(Cell<usize>);

impl Budget {
    /// Counts a value with a string of this length.
    ///
    /// # Errors
    /// If the limit is exceeded, and for every later call.
    pub(crate) fn spend(&self, bytes: usize) -> Result<(), Problem> {
        self.0.set(self.0.get().saturating_add(bytes).saturating_add(VALUE_BYTES));
        if self.0.get() > EXPANSION_BYTES_MAX {
            let text = format!("the template expands to more than the limit of {EXPANSION_BYTES_MAX} bytes");
            return Err(Problem::new(0, text));
        }
        Ok(())
    }
}
