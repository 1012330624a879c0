//! Limits of a sandbox, each with its reason.

use std::time::Duration;

/// How long a call of the set-up or the clean-up is retried. It outlasts an election and the restart of a node.
pub const RETRY_TIME_MAX: Duration = Duration::from_secs(30);

/// Pause between two of those attempts.
pub const RETRY_PAUSE: Duration = Duration::from_millis(250);

/// Pause after each deletion and each page of a list. It leaves others half of the lowest default rate among them, 40 a second.
pub const CALL_PAUSE: Duration = Duration::from_millis(50);

/// Pause between two creations or deletions of keys. It leaves others half of the default rate of CreateKey, 5 a second.
pub const KEY_PAUSE: Duration = Duration::from_millis(400);

/// Pause between two writes of a run's record.
pub const RENEWAL_PAUSE: Duration = Duration::from_secs(2);

/// A run that the user names must write nothing for this long before it is deleted. A renewal gets past a paused node in less.
pub const SILENCE_MIN: Duration = Duration::from_secs(10);

/// Any run may delete one that has been silent for this long.
pub const ABANDONED_AFTER: Duration = Duration::from_secs(60 * 60);

/// A run relies on its resources for this long after a renewal. The rest of [`ABANDONED_AFTER`] covers the skew between
/// clocks, which signatures limit to 5 minutes.
pub const LEASE: Duration = Duration::from_secs(45 * 60);

/// How long an endpoint may lack a new record before it counts as part of another cluster.
pub const RECORD_WAIT_MAX: Duration = Duration::from_secs(10);

/// Most endpoints of a run. `check` needs one of its clients for each.
pub const ENDPOINTS_MAX: usize = consistency::CLIENTS;

/// Most secrets of a run. It bounds the time of a clean-up, whatever the record says.
pub const SECRETS_MAX: u32 = 1_000;

/// How often a clean-up lists a run's parameters. Two passes suffice unless a write is delayed or a list is stale.
pub const DELETION_PASSES_MAX: usize = 5;

/// Most names in one DeleteParameters, as in AWS.
pub const DELETED_NAMES_MAX: usize = 10;

/// The shortest waiting period of ScheduleKeyDeletion, as in AWS.
pub const KEY_DELETION_DAYS: i32 = 7;

/// Signals within this time count as one.
pub const SIGNAL_REPEAT_MAX: Duration = Duration::from_millis(300);
