//! The configured buckets, which take backups, audit logs and revocation lists: directories, S3 and syslog.
//!
//! It does not know when an object is due, and keeps nothing in the tables.

mod buckets;
mod limits;

pub use buckets::{ConfiguredBuckets, LiveBuckets};
