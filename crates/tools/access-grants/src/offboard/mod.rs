//! Ends a person's access, and reports what is still valid afterwards.

mod created;
mod person;
mod report;
mod sessions;
mod steps;

pub use report::{Finding, Report};
pub use steps::{Offboarding, offboard};
