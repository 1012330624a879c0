//! The models, with the bounds of CI.

mod audit;
mod members;
mod sites;
