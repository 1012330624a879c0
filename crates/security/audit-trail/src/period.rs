//! The time that some records span.

use serde::{Deserialize, Serialize};

/// In seconds since 1970. Both ends are included.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// The earliest time.
    pub from: i64,
    /// The latest time.
    pub to: i64,
}

impl Period {
    /// The shortest period that contains both.
    pub(crate) fn spanning(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), to: self.to.max(other.to) }
    }

    pub(crate) fn overlaps(self, other: Self) -> bool {
        self.from <= other.to && self.to >= other.from
    }
}

impl From<(i64, i64)> for Period {
    fn from((from, to): (i64, i64)) -> Self {
        Self { from, to }
    }
}
