//! Every limit of this crate, with its reason.

/// A history goes back as far as LookupEvents, whose permission it needs.
pub const AGE_SECONDS_MAX: i64 = 90 * 24 * 3_600;
/// A record has the second in which its call arrived, by its node's clock. A version that is younger by this many seconds did not
/// exist during the call.
pub(crate) const CALL_SECONDS_MAX: i64 = 60;
/// Sessions that a search follows by their access keys. A page token holds them, and must fit into a request.
pub(crate) const SESSIONS_MAX: usize = 5_000;
/// IAM's longest session of a role.
pub(crate) const SESSION_SECONDS_MAX: i64 = 12 * 3_600;
