//! Processes a call, from its authentication to its audit record.

mod audit;
pub(crate) mod certificate;
mod idempotency;
mod inner;
pub(crate) mod pipeline;
pub(crate) mod precondition;
pub(crate) mod run_to_end;
pub(crate) mod signature;
pub(crate) mod soft_denials;
mod spans;
pub(crate) mod token;
mod x509;
