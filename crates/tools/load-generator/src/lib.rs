//! The load of `lockstep bench` and of the published benchmarks, so that their figures compare.
//!
//! Callers create the resources and sign the requests. This crate sends them, checks and times the responses, and chooses the rates.

pub mod connection;
pub mod generator;
mod latencies;
pub mod limits;
pub mod mix;
pub mod search;

pub use latencies::Latencies;
