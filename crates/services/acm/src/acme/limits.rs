//! Limits of ACME endpoints, each with its reason. AWS permits 50 endpoints, each with 1,000 bindings and 1,500 domain validations.

/// Maximum number of endpoints of an AWS account.
pub(crate) const ENDPOINTS_MAX: usize = 100;

/// Maximum number of domain validations of an endpoint, and also of its external account bindings.
pub(crate) const RECORDS_PER_ENDPOINT_MAX: usize = 1_000;

/// Maximum number of ACME accounts of an endpoint, deactivated ones included. One binding can register any number.
pub(crate) const ACCOUNTS_MAX: u64 = 10_000;

/// Orders of an ACME account that are kept: one machine has some, a cluster's certificate manager some thousands.
pub(crate) const ORDERS_PER_ACCOUNT_MAX: u64 = 10_000;

/// How long a nonce is accepted, in milliseconds. The Raft log remembers the outcome of a proposal for longer, so it
/// detects every replay of a request whose nonce is still valid: see decision 80.
pub(crate) const NONCE_MILLIS: u64 = 4 * 60 * 1000;

/// How long a domain validation looks for its DNS record, in milliseconds: 72 hours, as for certificates.
pub(crate) const DOMAIN_MILLIS: u64 = 72 * 60 * 60 * 1000;

/// Intervals between DNS lookups, in milliseconds: until the record is found, and afterwards to check that it is still
/// there.
pub(crate) const DOMAIN_INTERVAL_MILLIS: u64 = 60 * 1000;
/// See [`DOMAIN_INTERVAL_MILLIS`].
pub(crate) const DOMAIN_RECHECK_MILLIS: u64 = 24 * 60 * 60 * 1000;

/// Attempts to check a challenge before the authorization fails, and the pause between them in milliseconds: a client
/// may report that it is ready a few seconds early.
pub(crate) const CHALLENGE_ATTEMPTS_MAX: u32 = 3;
/// See [`CHALLENGE_ATTEMPTS_MAX`].
pub(crate) const CHALLENGE_PAUSE_MILLIS: u64 = 3_000;

/// How long an order is kept after it expired, or its certificate did, in milliseconds.
pub(crate) const KEPT_MILLIS: u64 = 30 * 24 * 60 * 60 * 1000;

/// Rows of a deleted endpoint that one command deletes.
pub(crate) const PURGED_ROWS: usize = 500;

/// Maximum number of entries on a page of a listing.
pub(crate) const PAGE_MAX: usize = 100;
