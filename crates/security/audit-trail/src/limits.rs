//! Every limit of this crate, with its reason.

/// A journal of this size becomes a block when the node syncs the next time, in bytes: some 800 records. Larger blocks hardly compress
/// better.
pub const BLOCK_BYTES: u64 = 1 << 20;
/// A journal of this size becomes a block at once, in bytes. On a busy node, several thousand records then share one signature, one sync and
/// one copy to each peer, and the block still fits into one message to a peer.
pub const JOURNAL_BYTES_MAX: u64 = 8 << 20;
/// Bytes of a journal that are read at a time: they stay in a processor's cache while they are compressed.
pub(crate) const READ_BYTES: usize = 64 << 10;
/// A file of blocks of this size is followed by another one, in bytes. Old records are deleted by the file. Tests have small files, so
/// that each has several.
pub(crate) const FILE_BYTES: u64 = if cfg!(test) { 8 << 10 } else { 32 << 20 };
/// Maximum length of a block's first line, in bytes. It has some hundred, and a line for each other trail.
pub(crate) const HEADER_BYTES_MAX: u64 = 256 * 1024;
/// Maximum length of the records of a block, in bytes: a journal may grow beyond its size while it cannot be signed.
pub(crate) const RECORDS_BYTES_MAX: u64 = 1 << 30;
/// Blocks and lines that a peer gets at a time, in bytes. The last block may exceed it.
pub(crate) const PIECE_BYTES_MAX: u64 = 2 << 20;
/// Records that one search reads, in bytes: about 0.2 s of a core. Its page may then have fewer records than asked for.
pub(crate) const SEARCH_BYTES_MAX: u64 = 128 << 20;
/// Nodes of a site that store every trail, each in another zone: records survive the same failures as the keys of three voters.
pub(crate) const KEEPERS_PER_SITE: usize = 3;
/// The rate of records is averaged over this time, in seconds: a day, with its busy and its quiet hours.
pub(crate) const RATE_SECONDS_MAX: u64 = 24 * 3_600;
/// The shortest time for that average, in seconds: a quiet node signs one block in it.
pub(crate) const RATE_SECONDS_MIN: u64 = 60;
/// A record has the time at which its call began, so it can be older than earlier ones. By this much, in seconds, the
/// period of a hole reaches into its neighbours.
pub(crate) const RECORD_DELAY_SECONDS_MAX: i64 = 300;
/// Files are smaller if fewer than this many fit into a node's space, because the last one of each trail cannot be shortened.
pub(crate) const FILES_MIN: u64 = 32;
/// An excerpt ends once its records have this length, in bytes. It is read whole, as the block of a busy node is.
pub(crate) const EXCERPT_BYTES: u64 = if cfg!(test) { 32 << 10 } else { 4 << 20 };
/// Excerpts are joined only if they end within the same period of this length, in seconds: a day.
pub(crate) const EXCERPT_SECONDS: i64 = 24 * 3_600;
/// A deletion can go below a share by this fraction of it: an eighth.
pub(crate) const SHARE_SLACK_DIVISOR: u64 = 8;
