//! The limits of this service. `proto` checks those that AWS's model states.
//!
//! Quotas: <https://docs.aws.amazon.com/privateca/latest/userguide/PcaLimits.html>

/// Maximum number of certificate authorities of an account, including those that are pending deletion.
pub(crate) const AUTHORITIES_MAX: usize = 200;
/// Maximum number of certificates of an authority that have not expired.
pub(crate) const CERTIFICATES_MAX: u64 = 1_000_000;
/// Replaces [`CERTIFICATES_MAX`] for an authority with partitioned certificate revocation lists (CRLs).
pub(crate) const CERTIFICATES_PARTITIONED_MAX: u64 = 100_000_000;
/// Entries of the complete revocation list of an authority that has partitioned lists. Anybody can ask for it, and it is built in memory.
pub(crate) const COMPLETE_LIST_ENTRIES_MAX: u64 = CERTIFICATES_MAX;
/// Length of the URL of a revocation list, in bytes. Its host and its directory have at most 253 each.
pub(crate) const LIST_URL_BYTES_MAX: usize = 600;
/// Issued certificates that are read to find one that is not the authority's own. Apply depends on it, so a change needs a feature level.
pub(crate) const OWN_CERTIFICATES_MAX: usize = 100;
/// How long a request with the same idempotency token is the same request.
pub(crate) const TOKEN_MILLIS: u64 = 5 * 60 * 1_000;
/// Days in which a deleted authority can be restored, by default.
pub(crate) const RESTORE_DAYS_DEFAULT: i32 = 30;
/// How far a certificate's validity is backdated, to allow for clock skew: 60 minutes.
pub(crate) const BACKDATED_SECONDS: u64 = 60 * 60;
/// Maximum validity of a certificate from an authority in short-lived mode, in seconds: 7 days.
pub(crate) const SHORT_LIVED_SECONDS: u64 = 7 * 24 * 60 * 60;
/// Random bytes of a serial number. The first bit is 0, and the second 1, so that all have the same length.
pub(crate) const SERIAL_BYTES: usize = 16;
/// Certificates of a chain. Each signature takes up to a millisecond to verify, and a request has room for more than a thousand.
pub(crate) const CHAIN_CERTIFICATES_MAX: usize = 100;
/// Size of a chain, in bytes of DER: eight certificates with the longest keys. The record of an authority contains its chain, and each new
/// certificate changes this record.
pub(crate) const CHAIN_BYTES_MAX: usize = 64 * 1024;
/// Size of an authority's configuration, in bytes. Most have some hundred. The record also contains the signing request, which repeats it.
pub(crate) const CONFIGURATION_BYTES_MAX: usize = 16 * 1024;
/// Size of an issued certificate, in bytes of DER. With the longest keys and a hundred long names, it has half of that.
pub(crate) const CERTIFICATE_BYTES_MAX: usize = 64 * 1024;
/// Minimum time between two audit reports of an authority.
pub(crate) const REPORT_PAUSE_MILLIS: u64 = 30 * 60 * 1_000;
/// Size of an audit report, in bytes: two million certificates. The node has the whole report in memory.
pub(crate) const REPORT_BYTES_MAX: usize = 1 << 30;
/// Size of an audit report that does not wait for those of other accounts, in bytes.
pub(crate) const SMALL_REPORT_BYTES_MAX: usize = 4 << 20;
/// Entries on a page of a listing, at most and by default.
pub(crate) const PAGE_MAX: usize = 100;
/// Rows that one command takes away when an authority is deleted: 30 milliseconds of apply for the longest certificates.
pub(crate) const ROWS_REMOVED_MAX: usize = 500;
/// Certificates that one command indexes, or stops counting and deletes. Apply depends on it, so a change needs a feature level.
pub(crate) const EXPIRY_BATCH: usize = 250;
/// Such commands in one run of the leader's job, which then pauses for a second.
pub(crate) const EXPIRY_BATCHES_MAX: usize = 10;
/// Maximum length of a resource policy, in bytes. AWS's model allows more. AWS does not document its limit.
pub(crate) const POLICY_BYTES_MAX: usize = 20_480;
/// How long a call waits for the Region of a new replica. After that, the creation continues in the background.
pub(crate) const REPLICA_WAIT: std::time::Duration = std::time::Duration::from_secs(2);
/// Maximum number of scheduled commands that are read to measure the backlog of replication to other Regions.
pub(crate) const UNSENT_MAX: usize = 10_000;
