//! The `.env` format. It has no standard, so each [`Dialect`] has its own reader of one assignment.
//!
//! The readers also choose how a value is written, and find the lines that programs disagree on. A reference expands only to an earlier
//! setting of the file, never to a variable of this process. `tests/python/test_env_dialects.py` compares them with the real programs.

mod bare;
mod compose;
mod dialect;
mod node;
mod plain;
mod python;
mod reference;
mod sh;
mod syntax;
mod text;
mod writer;

pub use dialect::Dialect;
pub(super) use syntax::{LINE_ENDS, is_blank};
pub(super) use text::{parse, warnings};
pub use writer::{Line, write};
