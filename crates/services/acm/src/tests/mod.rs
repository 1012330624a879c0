//! The test environment of this service, and tests of several operations.

mod importing;
mod kit;
mod listings;
mod private;
mod public;

pub(crate) use kit::{ACCOUNT, Issuer, OTHER_ACCOUNT, TestAcm};
