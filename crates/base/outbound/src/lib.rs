//! Calls to servers outside of the cluster. Every [`Call`] has a timeout, sends keep-alive probes, and uses the proxy in `HTTPS_PROXY`.
//! Redirects are not followed. Callers decide which URLs are allowed.

mod access_key;
mod address;
mod call;
mod connection;
mod derived_signer;
mod dial;
mod error;
mod limits;
#[cfg(feature = "mail")]
mod mail;
mod proxy;
mod retry;
mod signer;
#[cfg(feature = "mail")]
mod smtp;
mod tls;
mod webhook;

pub use address::is_remote;
pub use call::Call;
pub use connection::Connection;
pub use derived_signer::{SignedPost, sha256_hex};
pub use dial::deliver;
pub use error::HttpError;
#[cfg(feature = "mail")]
pub use mail::MailServer;
pub use retry::retry_after;
pub use signer::Signer;
pub use tls::{authorities, system_authorities, trusting, trusting_file};
pub use webhook::Webhook;
