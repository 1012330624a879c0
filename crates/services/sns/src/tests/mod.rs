//! The test environment of this service, and tests of several operations.

mod callers;
mod deliveries;
mod kit;
mod operations;

pub(crate) use kit::{ACCOUNT, OTHER_ACCOUNT, Receivers, TOPIC, TestSns, URL};
