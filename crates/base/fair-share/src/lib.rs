//! Shares a capacity among accounts by max-min fairness: all get equal parts, and what one does not need goes to the others.
//!
//! [`share`] divides an amount, such as bytes. A [`Pool`] hands out places for concurrent work. Neither needs a clock or a runtime.
//!
//! `docs/decisions/0206-accounts-share-each-pool.md` has the reasons.

mod max_min;
mod pool;

pub use max_min::share;
pub use pool::{Place, Pool};
