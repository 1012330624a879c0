//! `lockstep check`: tests a cluster's consistency while its user breaks it.
//!
//! The crate `consistency` makes the calls and decides the verdict. The module `sandbox` has the precautions.

mod chart;
mod command;
mod html;
mod outages;
mod report;
mod statistics;
mod tables;
mod text;

pub use command::run;
