//! Every limit of this crate, with its reason.

use std::time::Duration;

/// After this time, a page of GetAccessHistory reads no further batch. Pages wait for each other, within the clients' timeouts.
pub(crate) const HISTORY_PAGE_TIME: Duration = Duration::from_millis(500);
/// Audit records of such a page. Each can add a session or a credential to the response.
pub(crate) const HISTORY_PAGE_RECORDS_MAX: usize = 20_000;
/// With this many values, a page reads no further batch. Each is authorized and looked up.
pub(crate) const HISTORY_PAGE_VALUES: usize = 2_000;
/// Audit records of a batch: about those of a block, which each batch parses whole.
pub(crate) const HISTORY_BATCH_RECORDS: usize = 1_000;

/// Concurrent grants, revocations, offboardings and lists of grants in a Region. Each takes a thread, which mostly waits.
pub(crate) const ACCESS_JOB_THREADS_MAX: usize = 4;
/// After this time, such a job starts no further call. The gateway allows 10 seconds.
pub(crate) const ACCESS_JOB_TIME_MAX: Duration = Duration::from_secs(8);
/// After this time, an offboarding stops searching the audit trails, so that it can still read the keys and grants back.
pub(crate) const OFFBOARD_SEARCH_TIME_MAX: Duration = Duration::from_secs(6);

/// Concurrent calls of ImportValues and the other jobs on many values in a Region. Each takes a thread, and can hold some hundred MiB.
pub(crate) const IMPORT_THREADS_MAX: usize = 2;
/// After this time, ImportValues starts no further call. The gateway allows 10 seconds, which leaves time for the last one.
pub(crate) const IMPORT_TIME_MAX: Duration = Duration::from_secs(7);
/// Pause of ImportValues after a throttled call.
pub(crate) const IMPORT_THROTTLED_PAUSE: Duration = Duration::from_millis(100);
/// Size of the responses after which ImportValues starts no further call: a full GetValues for each side of a copy, and their lists.
pub(crate) const IMPORT_READ_BYTES_MAX: usize = 48 << 20;
/// Line ends, quotes and separators in the text of ImportValues: 25 for each of the most values.
pub(crate) const IMPORT_MARKS_MAX: usize = 250_000;
/// Characters of a value that a preview shows.
pub(crate) const IMPORT_EXCERPT_CHARS: usize = 80;
