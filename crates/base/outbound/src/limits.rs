//! Limits, each with its reason.

use std::time::Duration;

/// Attempts of one call. Their pauses add up to 1.4 seconds, unless the server asks for longer ones.
pub(crate) const ATTEMPTS_MAX: u32 = 4;
/// Pause after the first attempt. Each further one is twice as long.
pub(crate) const FIRST_PAUSE: Duration = Duration::from_millis(200);
/// Silence before the first keep-alive probe, and between probes. Firewalls forget idle connections after some minutes.
pub(crate) const KEEP_ALIVE: Duration = Duration::from_secs(15);
/// Longest response of a proxy to CONNECT, in bytes.
pub(crate) const PROXY_RESPONSE_BYTES_MAX: usize = 8 * 1024;
/// Timeout of a webhook request.
pub(crate) const WEBHOOK_TIMEOUT: Duration = Duration::from_secs(30);
/// Longest response of a webhook, in bytes, which is the maximum length of a secret.
pub(crate) const WEBHOOK_RESPONSE_BYTES_MAX: usize = 65_536;
/// Time for a mail server to take an e-mail, from the connection to the last recipient.
#[cfg(feature = "mail")]
pub(crate) const MAIL_TIMEOUT: Duration = Duration::from_secs(20);
