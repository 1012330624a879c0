//! Faults on request: the control interface of `lockstep dev`, and `--chaos`.

pub(super) mod chaos;
pub(super) mod controller;
pub mod http;
pub mod messages;
mod outages;
mod schedule;
