//! The checkers of histories. They use neither a clock nor the network.

pub mod frontier;
pub mod incremental;
pub mod invariants;
pub mod linear;
pub mod registers;
pub mod sequential;
mod unknown_calls;
pub mod violation;
