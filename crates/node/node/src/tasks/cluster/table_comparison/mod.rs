//! The part of the scrub that finds deleted and replayed rows: each node compares its tables with the voters' (decision 221).

mod attempt;
pub(crate) mod digest;
pub(crate) mod schedule;
mod verdict;
