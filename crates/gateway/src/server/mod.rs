//! Connections and requests, before authentication.

mod body;
pub(crate) mod listener;
pub(crate) mod origin_check;
pub(crate) mod request;
pub(crate) mod request_guard;
mod router;
mod timeouts;

pub use router::Route;
