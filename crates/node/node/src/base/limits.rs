//! Every limit of this crate, with its reason.

use std::time::Duration;
use store::rocks::RocksOptions;

/// Length of a node's name and of its zone, in bytes: a DNS label (RFC 1035).
pub const LABEL_BYTES_MAX: usize = 63;

/// Default number of client connections. The limits of memory and open files usually lower it.
pub const CONNECTIONS_DEFAULT: usize = CONNECTIONS_MAX;
/// The connections that a node of the recommended size has room for. A node warns if it has fewer by default.
pub const CONNECTIONS_EXPECTED: usize = 10_000;
/// Highest number of client connections that may be configured: below the usual hard limit of open files.
pub const CONNECTIONS_MAX: usize = 200_000;
/// Lowest default of the connections from one address. On a small node, a load balancer needs all that there are.
pub const CONNECTIONS_PER_ADDRESS_DEFAULT_MIN: usize = 4_096;
/// Default of `[limits] idle_timeout_ms`. Load balancers close idle connections after 60 s by default.
pub const IDLE_MILLIS_DEFAULT: u64 = 300_000;
/// Minimum of `[limits] idle_timeout_ms`.
pub const IDLE_MILLIS_MIN: u64 = 1_000;
/// Maximum of `[limits] idle_timeout_ms`.
pub const IDLE_MILLIS_MAX: u64 = 24 * 3_600_000;
/// File descriptors that clients cannot use up: 256 of the database, and those of peers, audit trails and the metrics
/// port. If the process has a low limit of open files, half of that limit is reserved instead.
pub const FILES_RESERVED: u64 = 1_024;
/// The memory that the sizes of caches and buffers are chosen for, in bytes. Under a lower limit they shrink in proportion.
pub const MEMORY_BYTES_FULL: u64 = 1 << 30;
/// Memory of one idle connection with TLS and its share of the buffers of busy ones, in bytes.
pub const CONNECTION_BYTES: u64 = 96 << 10;

/// Log lines that wait for standard error, in bytes: a second of audit records on a busy node. Further ones are dropped.
pub const LOG_QUEUE_BYTES: usize = 8 << 20;
/// The latest log lines that are kept for a support bundle, in bytes.
pub const LOG_RECENT_BYTES: usize = 1 << 20;
/// A process that ends waits this long for its log.
pub const LOG_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a node reports that log lines were lost: longer than the interval of a scrape.
pub const LOG_LOSS_TIME: Duration = Duration::from_secs(60);
/// Pause before the next write to a standard error that is non-blocking and full.
pub const LOG_RETRY: Duration = Duration::from_millis(10);

/// Default time that a stopping node waits for calls under way.
pub const DRAIN_MILLIS_DEFAULT: u64 = 5_000;
/// Longest drain time that may be configured: service managers kill after 90 s.
pub const DRAIN_MILLIS_MAX: u64 = 60_000;
/// Maximum of `[limits] snapshot_entries` and `log_tail_entries`: some gigabytes of Raft log, and minutes of replay.
pub const LOG_ENTRIES_MAX: u64 = 10_000_000;
/// A stopping node waits this long for another one to take leadership.
pub const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(2);
/// A stopping node waits this long for a bootstrap or join under way.
pub const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(10);

/// Time for one step of a rotation function: the longest that a function of Lambda may run.
pub const ROTATION_FUNCTION_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// Largest response of a rotation function, in bytes.
pub const ROTATION_RESPONSE_BYTES_MAX: usize = 1 << 20;

/// Time for the target of a rule to accept one event.
pub const EVENT_TARGET_TIMEOUT: Duration = Duration::from_secs(10);
/// Longest response of a subscriber of SNS, in bytes.
pub const SUBSCRIBER_RESPONSE_BYTES_MAX: usize = 64 * 1024;
/// Events are sent to a target for this long before the progress is committed. A new leader resends those after it.
pub const EVENT_DELIVERY_TIME: Duration = Duration::from_secs(2);
/// Concurrent deliveries of events and messages, which the accounts share. Each holds up to 5 MB of memory, and a slow receiver takes
/// seconds. As many changes are sent to other Regions.
pub const DELIVERIES_MAX: usize = 32;

/// Interval at which the document of public parameters is looked at for changes.
pub const PUBLIC_PARAMETERS_INTERVAL: Duration = Duration::from_secs(10);
/// Time for one attempt to look up a machine image.
pub const IMAGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Attempts to look up a machine image, and the pause between them. Its parameter waits for about as long as at AWS.
pub const IMAGE_ATTEMPTS: (usize, Duration) = (5, Duration::from_secs(5));
/// Largest document of machine images, in bytes. One image has some kilobytes.
pub const IMAGES_BYTES_MAX: usize = 64 << 20;

/// Interval at which a follower of the event log looks for further events.
pub const EVENTS_INTERVAL: Duration = Duration::from_millis(200);
/// Events that are read at a time.
pub const EVENTS_AT_A_TIME: usize = 500;

/// Time for each of the first commands of a new cluster: its disk may be slow, and the node has to elect itself first.
pub const FIRST_COMMAND_TIMEOUT: Duration = Duration::from_secs(60);

/// Default free disk space, in bytes, below which a node takes no changes. Elections, apply and RocksDB's own files need
/// space even then.
pub const DISK_RESERVE_DEFAULT: u64 = 64 << 20;
/// Largest disk reserve that may be configured, in bytes.
pub const DISK_RESERVE_MAX: u64 = 1 << 40;
/// Interval of free space checks. A disk fills by gigabytes a second at most; the reserve is larger than what one interval
/// writes.
pub const DISK_SPACE_INTERVAL: Duration = Duration::from_millis(200);
/// Interval of free space checks while the disk has [`AMPLE_SPACE_BYTES`].
pub const AMPLE_SPACE_INTERVAL: Duration = Duration::from_secs(1);
/// Free bytes beyond the reserve that count as ample: more than is written in one [`AMPLE_SPACE_INTERVAL`].
pub const AMPLE_SPACE_BYTES: u64 = 8 << 30;
/// A disk is at least this many times as large as the memtables. The write-ahead log and each flush take as much space as they do.
pub const DISK_PER_MEMTABLES: u64 = 32;
/// The size of the memtables on the smallest disks.
pub const MEMTABLES_BYTES_MIN: u64 = 4 << 20;
/// What RocksDB allocates for its manifest.
pub const MANIFEST_BYTES: u64 = 4 << 20;
/// An account with at most this many bytes is never above its share of the disks.
pub const DISK_SHARE_MIN: u64 = 1 << 20;
/// The time between the count of an earlier release's rows and the first rejection, in which an operator can react to the alert.
pub const SHARE_GRACE: Duration = Duration::from_secs(3_600);
/// Growth by this fraction of the capacity ends that time early. It is about a tenth of the room that is kept for small accounts.
pub const SHARE_GRACE_DIVISOR: u64 = 32;
/// Fewer bytes than this are not worth a snapshot and a compaction.
pub const RECLAIM_BYTES_MIN: u64 = 1 << 20;
/// Least pause between two attempts to free space on a full disk, and before the first.
pub const RECLAIM_PAUSE: Duration = Duration::from_secs(2);
/// That pause is at least this many times as long as the last attempt.
pub const RECLAIM_PAUSE_FACTOR: u32 = 4;
/// The room for the database is the largest of this many measurements. Deleted files keep their space while they are open.
pub const ROOM_MEASUREMENTS: usize = 10;
/// A node that could not start on a full disk tries again after this pause.
pub const DISK_FULL_RETRY: Duration = Duration::from_secs(1);

/// A sealed node tries its seals again after this pause.
pub const UNSEAL_RETRY: Duration = Duration::from_secs(2);
/// A running node wipes shares this long after the last one. Several people have to enter theirs, and then one runs commands.
pub const GIVEN_SHARES_LIFETIME: Duration = Duration::from_mins(30);
/// Sets of shares that files or a new configuration have asked for. Files are not trusted, so only the last ones are kept.
pub const ASKED_SETS_MAX: usize = 16;
/// Time for a request to the KMS of a seal.
pub const SEAL_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest response of that KMS, in bytes.
pub const SEAL_RESPONSE_BYTES_MAX: usize = 64 * 1024;
/// Interval at which a running node tries its seals. For a KMS, each try is one Decrypt.
pub const SEAL_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// How long other nodes accept a ticket. A running node renews its ticket daily, so an old copy of its disk has no valid one.
pub const TICKET_VALID: Duration = Duration::from_secs(7 * 24 * 60 * 60);
/// Age at which a ticket is replaced.
pub const TICKET_RENEWAL: Duration = Duration::from_secs(24 * 60 * 60);

/// The first scrub begins this long after the start: the node has caught up by then.
pub const SCRUB_DELAY: Duration = Duration::from_secs(5);
/// Interval of further scrubs, which verify the checksums of all stored data. Bit rot is slow.
pub const SCRUB_INTERVAL: Duration = Duration::from_secs(24 * 3_600);

/// How far ahead successive attempts choose the index at which tables are compared. It must exceed the node's lag and a call's latency.
pub const COMPARISON_LEADS: [Duration; 3] =
    [Duration::from_millis(200), Duration::from_secs(1), Duration::from_secs(5)];
/// The pause after a comparison without a majority grows by this step.
pub const COMPARISON_RETRY_STEP: Duration = Duration::from_millis(500);
/// The steps end here.
pub const COMPARISON_RETRY_MAX: Duration = Duration::from_secs(60);
/// The pause is at least this multiple of the scan's duration, so that retries take little of a processor.
pub const COMPARISON_PAUSE_FACTOR: u32 = 10;
/// A comparison without a result for this long is abandoned and reported. A rolling upgrade usually takes less.
pub const COMPARISON_TIMEOUT: Duration = Duration::from_secs(3_600);
/// How long a node waits for the index that a peer has asked for: well above the longest lead.
pub const DIGEST_INDEX_TIMEOUT: Duration = Duration::from_secs(15);
/// Concurrent scans for peers: enough for three nodes that start together. Further peers retry.
pub const DIGESTS_FOR_PEERS_MAX: usize = 2;
/// Rows that a scan for digests holds in memory.
pub const DIGEST_PAGE_ROWS: usize = 128;
/// Shortest pause between two updates of the file of known peers.
pub const KNOWN_PEERS_INTERVAL: Duration = Duration::from_secs(1);
/// Replaces [`KNOWN_PEERS_INTERVAL`] until the file names a peer.
pub const FIRST_PEERS_INTERVAL: Duration = Duration::from_millis(50);

/// Default life of a join token.
pub const JOIN_TOKEN_VALID_DEFAULT: Duration = Duration::from_secs(3_600);
/// Longest life of a join token: a forgotten one must expire.
pub const JOIN_TOKEN_VALID_MAX: Duration = Duration::from_secs(7 * 24 * 3_600);
/// Nodes that one join token may admit: enough to grow a cluster from one node to seven.
pub const JOIN_TOKEN_NODES_MAX: u32 = 6;
/// Maximum number of members' addresses in a join token. All voters are included, even if there are more.
pub const JOIN_TOKEN_PEERS: usize = 7;

/// Maximum number of read replicas, which do not vote. Each has a few connections to every other node.
pub const READ_REPLICAS_MAX: u32 = 64;
/// Nodes of the standby site that vote once it is active. Further ones are read replicas.
pub const STANDBY_NODES_MAX: usize = 5;

/// How long the log writer waits to batch audit records. A wake-up and a write for each would cost a tenth of a call.
pub const LOG_LINGER: Duration = Duration::from_millis(10);

/// Length of a site's name.
pub const SITE_NAME_BYTES_MAX: usize = 63;
/// Time for a connection to a node of another site and one call: four round trips.
pub const SITE_PROBE_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Time for a standby node to try its disk and to reach the others.
pub const STANDBY_RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
/// A leader asks a standby node that it has not heard for this long whether it was promoted.
pub const STANDBY_SILENCE_MAX: Duration = Duration::from_millis(400);
/// Time for a switchover, or for a promoted node to get its vote.
pub const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(60);
/// Delay of a restart, so that the call that caused it still gets its response.
pub const RESTART_PAUSE: Duration = Duration::from_millis(100);

/// A joining node's clock may differ from the cluster's by this much. A leader whose clock differs by more hands over.
pub const CLOCK_DIFFERENCE_MAX: Duration = Duration::from_secs(2);
/// Length of an encoded join token, in bytes: enough for many dozens of peers.
pub const JOIN_TOKEN_BYTES_MAX: usize = 8 * 1024;
/// Keep-alive of an operator's command that waits for its node. A paused node is noticed after twice this time.
pub const ADMIN_KEEP_ALIVE: Duration = Duration::from_secs(5);
/// Length of a value in the audit record of an operator's command, in characters: the name of a parameter.
pub const OPERATOR_VALUE_CHARS_MAX: usize = 2_048;
/// The audit record of a join waits this long for the first log entries, which name the account.
pub const FIRST_ENTRIES_TIMEOUT: Duration = Duration::from_secs(5);
/// Length of a Unix socket's path, in bytes (unix(7)).
pub const SOCKET_PATH_BYTES_MAX: usize = 107;

/// Threads of the consensus: one applies while the other sends heartbeats.
pub const CONSENSUS_THREADS: usize = 2;
/// tokio's event interval: a busy thread polls for I/O after this many tasks. The default of 61 delays each step of a
/// call by a millisecond on a busy node; a poll costs a microsecond.
pub const TASKS_BETWEEN_EVENTS: u32 = 13;
/// Time for the tasks of a runtime to end with the node. None of them matters by then.
pub const THREADS_END_TIMEOUT: Duration = Duration::from_secs(2);

/// Timeout for fetching an identity provider's keys. A call that needs them waits.
pub const PROVIDER_TIMEOUT: Duration = Duration::from_secs(5);
/// Keys of an identity provider are used for this long: a key that the provider withdraws is rejected after it.
pub const PROVIDER_KEYS_AGE_MAX: Duration = Duration::from_secs(10 * 60);
/// Shortest pause between two fetches of an identity provider's keys. Anybody can send a token with an unknown key id.
pub const PROVIDER_RETRY_PAUSE: Duration = Duration::from_secs(10);
/// Largest document of an identity provider, in bytes. A key set has some kilobytes.
pub const PROVIDER_DOCUMENT_BYTES_MAX: usize = 256 * 1024;
/// Identity providers whose keys a node remembers.
pub const PROVIDERS_CACHED_MAX: usize = 1_000;

/// Interval at which records of the audit trail are synced. Peers copy them then, so that a second node has each within a second.
pub const AUDIT_SYNC_INTERVAL: Duration = Duration::from_millis(400);
/// Size of the buffers that a thread keeps for its next audit record. Nearly all records are shorter.
pub const AUDIT_BUFFER_BYTES: usize = 8 << 10;
/// Records of the audit trail are signed after this time at the latest.
pub const AUDIT_BLOCK_AGE: Duration = Duration::from_secs(60);
/// Interval at which a node records in the Raft log which block of its audit trail is the last.
pub const AUDIT_NAME_INTERVAL: Duration = Duration::from_secs(60);
/// Interval at which old audit records are deleted.
pub const AUDIT_RETENTION_INTERVAL: Duration = Duration::from_secs(600);
/// Interval at which the size of the audit trails is checked. A flood exceeds their space by what it writes in this time.
pub const AUDIT_SHARE_INTERVAL: Duration = Duration::from_secs(2);
/// On a disk that cannot hold `[limits] audit_bytes`, audit records get this fraction of the usable space: a quarter.
pub const AUDIT_DISK_DIVISOR: u64 = 4;
/// They get at least this much, in bytes: the largest block of a busy node.
pub const AUDIT_SMALL_DISK_BYTES_MIN: u64 = 8 << 20;
/// Time to make the key for audit trails. A stopping node may have no leader.
pub const AUDIT_KEY_TIMEOUT: Duration = Duration::from_secs(1);
/// A peer that copies an audit trail waits this long for new records. It has [`PEER_CALL_TIMEOUT`] for the call.
pub const AUDIT_COPY_WAIT: Duration = Duration::from_secs(5);
/// The pause after a failed attempt to copy an audit trail.
pub const AUDIT_COPY_RETRY: Duration = Duration::from_millis(500);
/// A keeper that searches for a peer waits this long for the peer's last records. It covers several [`AUDIT_COPY_RETRY`].
pub const AUDIT_SEARCH_COPY_TIMEOUT: Duration = Duration::from_secs(2);
/// Interval at which it looks for them: about the time to copy them.
pub const AUDIT_SEARCH_COPY_POLL: Duration = Duration::from_millis(10);
/// Before a search, a node has this long to catch up with the voters. It passes the search on otherwise. With
/// [`AUDIT_SEARCH_COPY_TIMEOUT`], it fits into [`PEER_CALL_TIMEOUT`].
pub const AUDIT_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(5);
/// Once a majority of the voters has responded, a search waits this long for the others. A silent voter adds it to each page.
pub const AUDIT_CATCH_UP_GRACE: Duration = Duration::from_millis(250);
/// Shortest interval at which a keeper compares all trails with a peer. With an idle one, it is [`AUDIT_COPY_WAIT`].
pub const AUDIT_EXCHANGE_INTERVAL: Duration = Duration::from_secs(2);
/// A hole in an audit trail is reported once it has lasted this long: longer than [`AUDIT_COPY_WAIT`].
pub const AUDIT_HOLE_INTERVAL: Duration = Duration::from_secs(8);
/// A removal waits this long for the copies of the node's audit records: two exchanges with an idle node.
pub const AUDIT_HANDOVER_TIMEOUT: Duration = Duration::from_secs(12);
/// Keepers copy from a node for this long after it has left, so that they get the records of its last calls.
pub const AUDIT_COPY_LINGER: Duration = Duration::from_secs(1);
/// Passes over a keeper's trails for `lockstep audit`. Each is shorter than the last, but a busy cluster always has new blocks.
pub const AUDIT_FETCH_PASSES_MAX: usize = 8;
/// Interval at which the retention of audit records is measured. That walks the index of all blocks.
pub const AUDIT_MEASURE_INTERVAL: Duration = Duration::from_secs(15);
/// Length of a piece of an audit trail, in bytes: a block that waited for its signature can be long.
pub const AUDIT_MESSAGE_BYTES_MAX: usize = 64 << 20;
/// Default time that audit records are kept, in days: as long as CloudTrail's LookupEvents finds them.
pub const AUDIT_DAYS_DEFAULT: u64 = 90;
/// Longest time that may be configured, in days: ten years.
pub const AUDIT_DAYS_MAX: u64 = 3_660;
/// Default size of the audit records of all nodes on one node, compressed, in bytes.
pub const AUDIT_BYTES_DEFAULT: u64 = 4 << 30;
/// Minimum of `[limits] audit_bytes`.
pub const AUDIT_BYTES_MIN: u64 = 64 << 20;
/// Maximum of `[limits] audit_bytes`.
pub const AUDIT_BYTES_MAX: u64 = 1 << 40;

/// Time to write an object to a bucket on another server.
pub const BUCKET_TIMEOUT: Duration = Duration::from_secs(60);
/// Longest response to an object upload, in bytes: it is empty, or an error.
pub const BUCKET_RESPONSE_BYTES_MAX: usize = 16 * 1024;
/// Length of the part of such an error that operators see, in characters. It is in the tables, too.
pub const BUCKET_ERROR_CHARS: usize = 500;
/// Length of an object that is read from a bucket: the manifest of a large backup.
pub const BUCKET_OBJECT_BYTES_MAX: usize = 256 << 20;

/// Default of the minutes between two scheduled backups.
pub const BACKUP_MINUTES_DEFAULT: u64 = 60;
/// Maximum of the minutes between two scheduled backups.
pub const BACKUP_MINUTES_MAX: u64 = 7 * 24 * 60;
/// Default of the days that a backup is kept. It is the shortest waiting period of a KMS key.
pub const BACKUP_DAYS_DEFAULT: u64 = 7;
/// Maximum of the days that a backup is kept.
pub const BACKUP_DAYS_MAX: u64 = 366;
/// Interval at which a node checks whether a backup task is due.
pub const BACKUP_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after a backup task failed.
pub const BACKUP_RETRY: Duration = Duration::from_secs(10);
/// Shortest time between two reports of failures that no operator waits for.
pub const BACKUP_REPORT_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Objects of an expired backup are given up after this time. Without its key, they are useless.
pub const BACKUP_DELETION_TIMEOUT: Duration = Duration::from_secs(60 * 60);
/// The pause after a kept snapshot file could not be encrypted. Each attempt may read the whole file.
pub const KEPT_FILE_RETRY: Duration = Duration::from_secs(600);
/// The pause after an expired backup could not be deleted.
pub const BACKUP_DELETION_RETRY: Duration = Duration::from_secs(60);
/// An operator who asks for a backup waits this long for it and its drill (a test restore). The backup goes on anyway.
pub const BACKUP_TIMEOUT: Duration = Duration::from_secs(10 * 60);
/// Shortest time between two shred runs for keys of expired backups.
pub const BACKUP_SHRED_INTERVAL: Duration = Duration::from_secs(24 * 60 * 60);
/// Interval at which a node looks into the bucket: whether its cluster was superseded, and whether the last backup is there.
pub const BUCKET_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Interval at which the leader looks for every object of every backup.
pub const BUCKET_FULL_CHECK_INTERVAL: Duration = Duration::from_secs(60 * 60);
/// Concurrent requests to the bucket during that full check.
pub const BUCKET_REQUESTS_MAX: usize = 16;
/// Time for the bucket to say whether the cluster was superseded. A start waits for it.
pub const SUPERSESSION_TIMEOUT: Duration = Duration::from_secs(3);
/// A node that has announced its recovery waits for a rival's read and write to time out, and this much longer.
pub const RECOVERY_SETTLE_TIME: Duration = Duration::from_secs(1);

/// Time for one connection attempt to a peer.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Minimum of the backoff after a call to a peer cluster got no response.
pub const LINK_PAUSE_MIN: Duration = Duration::from_secs(1);
/// Maximum of the backoff after a call to a peer cluster got no response.
pub const LINK_PAUSE_MAX: Duration = Duration::from_secs(5);
/// Nodes of a peer cluster that the configuration may name.
pub const PEER_CLUSTER_ADDRESSES_MAX: usize = 16;
/// Timeout for another Region's response to a message that is also in the due queue. A commit there takes some round trips.
pub const REGION_RESPONSES_AT_ONCE: Duration = Duration::from_secs(1);
/// Time for one call to a peer other than Raft's: admission waits for a leader and then for a commit.
pub const PEER_CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval of pings during a call to a peer, and the timeout for their responses. After a partition, a call fails before its own
/// timeout.
pub const PEER_KEEP_ALIVE: Duration = Duration::from_secs(2);

/// The leader waits this long for a new node to respond and to catch up, before it looks at the membership again.
pub const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(1);
/// A status request waits this long for the leader's response: its caller waits for two seconds at most.
pub const LEADER_STATUS_TIMEOUT: Duration = Duration::from_millis(500);
/// Time for a peer's status, connection included.
pub const PEER_STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// Whole minutes for which a node remembers the calls of accounts, besides the present one.
pub const RECENT_CALLS_MINUTES: u64 = 5;
/// Accounts with a series of their own in each metric by account.
pub const ACCOUNT_GAUGES_MAX: usize = 10;
/// Calls of DescribeAccount per second and account. Each opens a connection to every node.
pub const DESCRIBE_ACCOUNT_PER_SECOND: u64 = 5;
/// Length of an account's name: <https://docs.aws.amazon.com/organizations/latest/APIReference/API_CreateAccount.html>
pub const ACCOUNT_NAME_CHARS_MAX: usize = 50;
/// Length of an organization's id after `o-`: <https://docs.aws.amazon.com/organizations/latest/APIReference/API_Organization.html>
pub const ORGANIZATION_ID_CHARS: std::ops::RangeInclusive<usize> = 10..=32;
/// How long the reset of a secret's policy waits for its replicas.
pub const POLICY_REPLICAS_TIMEOUT: Duration = Duration::from_secs(5);
/// Interval at which it reads their status.
pub const POLICY_REPLICAS_INTERVAL: Duration = Duration::from_millis(100);

/// Time for which a node's claim to recover the cluster holds. The start that follows can take minutes.
pub const RECOVERY_CLAIM: Duration = Duration::from_secs(10 * 60);
/// A cluster whose majority confirms no read within this time counts as down, and may be recovered.
pub const RECOVERY_READ_TIMEOUT: Duration = Duration::from_secs(2);
/// A node without a leader asks its peers this often whether it was removed.
pub const REMOVAL_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// A node that has moved, or has no leader, tells its peers its address this often.
pub const ANNOUNCEMENT_INTERVAL: Duration = Duration::from_secs(1);
/// A starting node waits this long for the others to say whether it was removed: a round trip between zones takes milliseconds.
pub const REMOVAL_RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

/// Length of a message between peers other than Raft's, in bytes: a certificate request or a keyring.
pub const PEER_MESSAGE_BYTES_MAX: usize = 256 * 1024;
/// Length of a message between clusters, in bytes: a question about the identities of an account has a hash for each of its rows, up to
/// 120,000.
pub const REGION_MESSAGE_BYTES_MAX: usize = 8 << 20;
/// Interval of each node's heartbeats to a peer cluster.
pub const REGION_HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// A revoking command waits this long for the copies of identities: several times [`COPY_INTERVAL`], within the clients' timeouts.
pub const REVOCATION_WAIT: Duration = Duration::from_secs(3);
/// Interval of the heartbeats during that wait.
pub const REVOCATION_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Interval at which a cluster polls its home cluster for changed identities. A revocation can arrive this much later.
pub const COPY_INTERVAL: Duration = Duration::from_millis(500);

/// The first pause after a failed rekey. It doubles with each failure.
pub const REKEY_RETRY_MIN: Duration = Duration::from_millis(500);
/// The longest such pause. Each attempt reads all rows, and adds two log entries.
pub const REKEY_RETRY_MAX: Duration = Duration::from_secs(120);
/// Attempts of the engine in one turn. A received snapshot interrupts one, and so does the view of a long backup.
pub const REKEY_ATTEMPTS_MAX: u32 = 20;
/// A rekey that has waited this long is a problem: the node whose turn it is may be down.
pub const REKEY_OVERDUE: Duration = Duration::from_secs(3_600);

/// Shortest pause between two runs of a task that follows the node's state.
pub const RECONCILE_INTERVAL: Duration = Duration::from_millis(200);
/// Longest pause between them. A change that only the clock or the disk shows is noticed this late.
pub const IDLE_INTERVAL: Duration = Duration::from_secs(2);

/// How long a command waits for feature levels that every member knows. The leader raises one in each [`IDLE_INTERVAL`].
pub(crate) const LEVEL_WAIT_MAX: Duration = Duration::from_secs(20);

/// How often it looks at the level meanwhile.
pub(crate) const LEVEL_POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Epochs in a keyring: 16 of them are 180 KiB, and fit a peer's message.
pub const EPOCHS_MAX: u32 = 16;
/// An epoch is kept this long after the next one takes over. It encrypts session tokens, which last up to 36 hours.
pub const EPOCH_GRACE: Duration = Duration::from_secs(37 * 60 * 60);
/// Epochs that are kept during [`EPOCH_GRACE`], the newest included.
pub const EPOCHS_IN_GRACE: u32 = 4;
/// A change of the keyring waits this long for another change, or for older epochs to be retired.
pub const ROTATION_TIMEOUT: Duration = Duration::from_secs(10);
/// If two nodes race to change the keyring, the loser waits this long for the winner's commit. The winner may crash.
pub const RIVAL_KEYRING_TIMEOUT: Duration = Duration::from_secs(5);
/// Records that one command re-encrypts under the newest epoch: few, since each wipes its key from every node's cache.
pub const RESEAL_BATCH: usize = 25;
/// The pause after each such command. Both limit the rate to 1,000 records a second.
pub const RESEAL_PAUSE: Duration = Duration::from_millis(25);
/// The pause after a failed attempt to retire epochs.
pub const RETIREMENT_RETRY: Duration = Duration::from_secs(5);
/// Shortest time between two shred runs that no operator asked for. A run lasts for [`EPOCH_GRACE`], and a key that is deleted
/// meanwhile waits for the next one. So a deleted key is shredded within four days.
pub const SHRED_INTERVAL: Duration = Duration::from_secs(12 * 60 * 60);
/// Timeout of `lockstep operator shred`. Re-encrypting 100,000 records takes half a minute.
pub const SHRED_TIMEOUT: Duration = Duration::from_secs(120);
/// Timeout of a shred run that only waits for the nodes to rewrite their disks, one after the other.
pub const SHRED_REKEY_TIMEOUT: Duration = Duration::from_secs(60 * 60);
/// Age at which a deleted value begins a shred run. That lasts for [`EPOCH_GRACE`], so the value is shredded within four days.
pub const VALUE_SHRED_DELAY: Duration = Duration::from_secs(2 * 24 * 60 * 60);
/// How long `lockstep operator shred` waits for the deletion of secrets whose recovery window has just ended.
pub const DUE_SECRETS_TIMEOUT: Duration = Duration::from_secs(30);
/// Deleted keys that `lockstep status` counts at most.
pub const DELETED_KEYS_COUNTED: usize = 10_000;
/// Rows read at once by the search for undeclared sealed records. A row has up to 64 KiB.
pub const SEARCH_BATCH: usize = 100;
/// The pause after each batch of that search.
pub const SEARCH_PAUSE: Duration = Duration::from_millis(1);

/// Keys in one page of the inventory, about 300 bytes each: a message between node and operator has up to 4 MiB.
pub const INVENTORY_PAGE: usize = 1_000;
/// Keys that are read at once to count them.
pub const KEY_COUNT_BATCH: usize = 100;
/// The pause after each such batch. A batch takes some hundred microseconds, so that counting takes 1 % of a core.
pub const KEY_COUNT_PAUSE: Duration = Duration::from_millis(25);
/// The pause between two counts.
pub const KEY_COUNT_INTERVAL: Duration = Duration::from_secs(10);

/// An operator who removes a node waits this long for a majority of the remaining voters to be ready: longer than an election.
pub const VOTERS_TIMEOUT: Duration = Duration::from_secs(5);
/// An operator waits this long for a removed node to leave the membership. The leader needs one or two runs of its
/// reconciler.
pub const REMOVAL_TIMEOUT: Duration = Duration::from_secs(10);

/// Interval at which decrypted keys that are not in use are wiped.
pub const KEY_SWEEP_INTERVAL: Duration = Duration::from_secs(5);
/// Shortest pause between two checks of the node's certificate. One check reads two rows.
pub const CERTIFICATE_INTERVAL: Duration = Duration::from_secs(1);
/// Longest pause between them.
pub const CERTIFICATE_IDLE_INTERVAL: Duration = Duration::from_secs(60);
/// The pause after a failed renewal.
pub const CERTIFICATE_RETRY: Duration = Duration::from_secs(10);
/// A node's previous key stays valid this long: longer than a call between nodes takes.
pub const PREVIOUS_KEY_GRACE: Duration = Duration::from_secs(5);
/// An operator who rotates the CA waits this long for the nodes' new certificates.
pub const NEW_KEYS_TIMEOUT: Duration = Duration::from_secs(15);
/// Certificates of Certificate Manager that have a gauge. Reading them takes some milliseconds for each scrape.
pub const CERTIFICATE_GAUGES_MAX: usize = 10_000;
/// Interval at which the clients' certificate is checked for changes: its files, or the tables.
pub const CLIENT_CERTIFICATE_INTERVAL: Duration = Duration::from_secs(2);

/// A save or restore ends when the operator's side moves nothing for this long.
pub const SNAPSHOT_STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause after a failed `accept` on the metrics port or the admin socket.
pub const ACCEPT_RETRY: Duration = Duration::from_millis(100);
/// Connections to the metrics port at one time.
pub const METRICS_CONNECTIONS: usize = 64;
/// Time for the headers of a request to the metrics port.
pub const METRICS_HEADERS_TIMEOUT: Duration = Duration::from_secs(5);
/// Interval at which histograms are drained without a scrape: their samples would pile up.
pub const METRICS_UPKEEP_INTERVAL: Duration = Duration::from_secs(5);

/// The leader reads the due queue this often, and every node runs its periodic jobs. Rows are due by the day.
pub const JOB_INTERVAL: Duration = Duration::from_secs(1);

/// Resources that are compared with another Region at a time.
pub const COMPARISONS_AT_ONCE: usize = 16;
/// Differences with a Region that are stored by name. They share one row, which DescribeSecret reads.
pub const REGION_DIFFERENCES_MAX: usize = 100;
/// The length of a difference's text, in characters.
pub const REGION_DIFFERENCE_CHARS_MAX: usize = 600;
/// The pause before differences are checked again, for each of them. A check costs the other Region a log entry.
pub const REGION_RECHECK_PAUSE: Duration = Duration::from_secs(1);
/// After this time, `operator region merge` starts no further attempt. It covers several backoffs of both links.
pub const REGION_MERGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Pause after the failure of a slow command. It may have called a server that counts calls, such as a public certificate authority.
pub const SLOW_COMMAND_PAUSE: Duration = Duration::from_secs(10);
/// Threads that evaluate templates, and those that run the operations of stacks. The accounts share them.
pub const STACK_THREADS_MAX: usize = 4;
/// After this time, a page of GetAccessHistory reads no further batch. Pages wait for each other, within the clients' timeouts.
pub const HISTORY_PAGE_TIME: Duration = Duration::from_millis(500);
/// Audit records of such a page. Each can add a session or a credential to the response.
pub const HISTORY_PAGE_RECORDS_MAX: usize = 20_000;
/// With this many values, a page reads no further batch. Each is authorized and looked up.
pub const HISTORY_PAGE_VALUES: usize = 2_000;
/// Audit records of a batch: about those of a block, which each batch parses whole.
pub const HISTORY_BATCH_RECORDS: usize = 1_000;

/// Concurrent grants, revocations, offboardings and lists of grants in a Region. Each takes a thread, which mostly waits.
pub const ACCESS_JOB_THREADS_MAX: usize = 4;
/// After this time, such a job starts no further call. The gateway allows 10 seconds.
pub const ACCESS_JOB_TIME_MAX: Duration = Duration::from_secs(8);
/// After this time, an offboarding stops searching the audit trails, so that it can still read the keys and grants back.
pub const OFFBOARD_SEARCH_TIME_MAX: Duration = Duration::from_secs(6);

/// Concurrent calls of ImportValues and the other jobs on many values in a Region. Each takes a thread, and can hold some hundred MiB.
pub const IMPORT_THREADS_MAX: usize = 2;
/// After this time, ImportValues starts no further call. The gateway allows 10 seconds, which leaves time for the last one.
pub const IMPORT_TIME_MAX: Duration = Duration::from_secs(7);
/// Pause of ImportValues after a throttled call.
pub const IMPORT_THROTTLED_PAUSE: Duration = Duration::from_millis(100);
/// Size of the responses after which ImportValues starts no further call: a full GetValues for each side of a copy, and their lists.
pub const IMPORT_READ_BYTES_MAX: usize = 48 << 20;
/// Line ends, quotes and separators in the text of ImportValues: 25 for each of the most values.
pub const IMPORT_MARKS_MAX: usize = 250_000;
/// Characters of a value that a preview shows.
pub const IMPORT_EXCERPT_CHARS: usize = 80;
/// Rows of the due queue that are read at a time.
pub const DUE_BATCH: usize = 100;
/// Due commands of one account that run or wait in one lane. The others stay on disk until a later pass.
pub const DUE_PER_ACCOUNT_MAX: usize = 1_000;
/// Concurrent slow commands of one kind, such as steps of rotations, which the accounts share. Each can have a connection.
pub const SLOW_COMMANDS_MAX: usize = 100;
/// The keys of an account's rows that one pass parks, in bytes: some thousand rows.
pub const PARKED_BYTES_MAX: usize = 256 * 1024;
/// Accounts for which one job of the leader runs at a time, and that deliver trails to one bucket. Each holds records in memory.
pub const ACCOUNT_TASKS_MAX: usize = 4;
/// Threads that read audit records for trails, and those that read them for rules.
pub const SIGNED_READS_MAX: usize = 4;
/// Of this many places at a function's URL that accounts share, one is reserved for accounts without an invocation.
pub const FUNCTION_PLACES_PER_RESERVED: u16 = 4;

/// A call waits this long for its Region to start on first use: it takes seconds, and up to a minute on a machine that is
/// busy building. SDKs wait a minute for a response.
pub const REGION_START_TIMEOUT: Duration = Duration::from_secs(50);
/// Interval at which a node calls its leader to find out whether it is ready.
pub const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// The same after a failed probe. It bounds the delay until a node is ready again.
pub const PROBE_RETRY: Duration = Duration::from_millis(50);
/// Timeout of each step of a probe: twice that of a read round.
pub const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// A node stays ready for this long after a failed probe: longer than an election.
pub const PROBE_GRACE: Duration = Duration::from_secs(2);
/// Interval of the check for deleted files. A crash within it loses them.
pub const FILE_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Checks without a further deletion before a node restarts to create its files anew.
pub const QUIET_CHECKS_BEFORE_RESTART: u32 = 5;
/// Deleted files are reported for this long: until a daily job has run again.
pub const DELETED_FILES_REPORTED: Duration = Duration::from_secs(25 * 60 * 60);
/// Shortest pause between two readiness checks of a Region that starts.
pub const REGION_READY_INTERVAL: Duration = Duration::from_millis(20);
/// Memory of one database in a development cluster: a machine has one for each zone of each Region.
pub const DEV_ENGINE: RocksOptions =
    RocksOptions { block_cache_bytes: 8 * 1024 * 1024, memtables_bytes: 16 * 1024 * 1024 };

/// A node that joins asks its peers for this long: one may be electing, or may not have applied the admission yet.
pub const ADMISSION_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause before a joining node asks all its peers again.
pub const ADMISSION_RETRY: Duration = Duration::from_millis(50);

/// Time for one batch of spans to reach the collector.
pub(crate) const TRACES_TIMEOUT: Duration = Duration::from_secs(5);

/// Requests for revocation lists of one account that run or wait. Each holds one of the slots that all unauthenticated callers share. By
/// default, there are 128.
pub(crate) const REVOCATION_LISTS_MAX: usize = 16;

/// Minimum of the connection limit on the port of revocation lists (CRLs). It is a part of [`FILES_RESERVED`].
pub(crate) const REVOCATION_CONNECTIONS_MIN: usize = 64;
/// Maximum of the connection limit on the port of revocation lists (CRLs).
pub(crate) const REVOCATION_CONNECTIONS_MAX: usize = 10_000;
/// Idle timeout on the port of revocation lists. Its clients fetch one list.
pub(crate) const REVOCATION_IDLE_TIME: Duration = Duration::from_secs(5);

/// The highest request rate that an operator may set: more than any cluster serves.
pub(crate) const CALLS_PER_SECOND_MAX: u64 = 10_000_000;
/// Shortest pause between two reports of admitted calls to the other nodes.
pub(crate) const RATE_REPORT_INTERVAL: Duration = Duration::from_millis(50);
/// The pause after a report that failed.
pub(crate) const RATE_REPORT_RETRY: Duration = Duration::from_millis(500);
/// Rates in one report, which has to fit [`PEER_MESSAGE_BYTES_MAX`].
pub(crate) const RATE_USES_PER_REPORT: usize = 1_000;
/// Reports that wait for one peer. Further ones are dropped.
pub(crate) const RATE_REPORTS_WAITING_MAX: usize = 32;

/// Time to check one challenge of an ACME client.
pub const CHALLENGE_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest response to such a check, in bytes. A key authorization has 76.
pub const CHALLENGE_RESPONSE_BYTES_MAX: usize = 1024;

/// Default of `[limits] heartbeat_ms`.
pub(crate) const HEARTBEAT_MILLIS_DEFAULT: u64 = 100;
/// Minimum of `[limits] heartbeat_ms`.
pub(crate) const HEARTBEAT_MILLIS_MIN: u64 = 50;
/// Maximum of `[limits] heartbeat_ms`. An election still ends before the calls that wait for it give up.
pub(crate) const HEARTBEAT_MILLIS_MAX: u64 = 400;

/// Heartbeats of the further Regions of a development cluster: a new leader takes about 2 s there.
pub(crate) const FURTHER_REGION_HEARTBEAT_MILLIS: u64 = 400;

/// Maximum time by which a development cluster is ahead of its clocks: a thousand years. Clients read dates up to the year 9999.
pub(crate) const TIME_AHEAD_MILLIS_MAX: u64 = 1_000 * 365 * 24 * 60 * 60 * 1_000;

/// How long new key material waits for a connected standby site before its first use.
pub const STANDBY_MATERIAL_WAIT: Duration = Duration::from_secs(2);

/// How often the leader polls the standby's progress during [`STANDBY_MATERIAL_WAIT`].
pub const STANDBY_MATERIAL_POLL: Duration = Duration::from_millis(5);

/// Longest interval of backups while new key material is not backed up. With the save, it stays below five minutes.
pub const BACKUP_MATERIAL_INTERVAL: Duration = Duration::from_secs(4 * 60);

/// How long a restore watches the bucket for a leader's sign of life: more than two [`BUCKET_CHECK_INTERVAL`].
pub const SIGN_OF_LIFE_WAIT: Duration = Duration::from_secs(12);

/// How many membership keys the tables keep, and how many recent backups have keys with which a restored cluster can
/// prove that it supersedes this one.
pub const PROVING_KEYS_MAX: usize = 16;

/// Backups that one `InheritBackups` command adds to the catalogue.
pub const INHERITED_AT_ONCE: usize = 200;

/// How long a node that has to restart waits for operator commands, whose responses and audit records would be lost.
pub const RESTART_COMMANDS_TIMEOUT: Duration = Duration::from_secs(15);

/// A replaced key of audit trails stays valid for this long, until every node has applied the next one.
pub const AUDIT_KEY_GRACE_SECONDS: u64 = 60;

/// Longest retention of expired certificates that may be configured, in days: ten years.
pub const EXPIRED_CERTIFICATE_DAYS_MAX: u64 = 3_660;

/// How long the closure of an account can be undone: AWS's longest wait for the deletion of a key.
pub const CLOSURE_WAIT_MILLIS: u64 = 30 * state_machine::DAY_MILLIS;
/// The longest pause between two searches for the dependents that block a closure.
pub const CLOSURE_RETRY_MAX: Duration = Duration::from_secs(3_600);
/// The dependents that one Region lists. A peer's response passes through its log.
pub const DEPENDENTS_MAX: usize = 200;
/// The rows of a closed account that one command deletes. The writes of all accounts wait behind it.
pub const ERASED_ROWS_MAX: usize = 500;
/// The same for KMS keys, each of which goes with all its material.
pub const ERASED_KEYS_MAX: usize = 20;
/// The size of those rows, which apply reads. The last row can exceed it.
pub const ERASED_BYTES_MAX: usize = 256 << 10;
/// The rows that the leader reads at a time while it looks for them. One can have a megabyte.
pub const ERASURE_READ_ROWS: usize = 32;
/// The pause between two such commands, which leaves the log to clients.
pub const ERASURE_PAUSE: Duration = Duration::from_millis(10);
