//! Limits of `lockstep bench`, each with its reason.

use std::time::Duration;

/// More calls a second than one thread makes. The calls of the longest trial can be counted in 32 bits.
pub const RATE_MAX: u32 = 1_000_000;
/// The longest trial.
pub const SECONDS_MAX: u32 = 3_600;
/// The highest limit of latency that a user can set.
pub const P99_LIMIT_MS_MAX: u32 = 60_000;
/// The most connections to one endpoint. A node lets 1,024 calls wait, and rejects more with the error of a request rate.
pub const CONNECTIONS_MAX: u32 = 512;
/// The most secrets. Each adds twenty signed requests to the memory.
pub const NAMES_MAX: u32 = 1_000;

/// The default length of a load at a fixed rate. It includes one round of the nodes' usage metrics.
pub const FIXED_RATE_TIME: Duration = Duration::from_secs(30);
/// A search begins at a quarter of what the default request rates allow. The headline begins with a flood, which does not suit production.
pub const FIRST_RATE: u32 = 200;
/// A search ends when the rates that have held and were missed are this close. Trials vary by more.
pub const PRECISION_PERCENT: u32 = 5;

/// Pause after each secret and parameter of the set-up. It leaves others half of the default rate of PutParameter.
pub const SET_UP_PAUSE: Duration = Duration::from_millis(50);
/// Longer than the 5 seconds that a node lets a call wait, and the 10 that it lets it run.
pub const CALL_TIMEOUT: Duration = Duration::from_secs(16);
/// A trial ends once it is this far behind, so that an overload does not last. A higher limit of latency replaces it.
pub const BACKLOG_MAX: Duration = Duration::from_secs(5);
/// Requests are signed again at this interval. A signature lasts five minutes, and credentials are refreshed as long before they expire.
pub const SIGNING_INTERVAL: Duration = Duration::from_secs(30);

/// An overloaded node throttles a call that has waited this long. A request rate rejects it at once.
pub const OVERLOAD_WAIT: Duration = Duration::from_secs(5);
/// The generator's thread counts as saturated from this share of busy time.
pub const SATURATED_SHARE: f64 = 0.9;
