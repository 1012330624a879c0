//! Limits that keep an overloaded node responsive, and fair between its callers.

pub(crate) mod admission;
pub(crate) mod concurrency_limit;
pub(crate) mod flood;
pub(crate) mod load_gauges;
pub(crate) mod network;
pub(crate) mod network_limit;
pub(crate) mod outbox;
pub(crate) mod rejection_rate;
pub(crate) mod request_memory;
pub(crate) mod stream_limit;
pub(crate) mod throttle_delay;
