//! The checker on generated histories. Whole runs call a model of a cluster, on a paused clock.

mod errors;
mod model;
mod runs;
mod searches;
#[path = "../../../../../tests/src/seed.rs"]
mod seed;
