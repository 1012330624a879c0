//! Every limit of this crate, with its reason.

use std::time::Duration;

/// The connections that a node of the recommended size has room for. A node warns if it has fewer by default.
pub const CONNECTIONS_EXPECTED: usize = 10_000;
/// Lowest default of the connections from one address. On a small node, a load balancer needs all that there are.
pub const CONNECTIONS_PER_ADDRESS_DEFAULT_MIN: usize = 4_096;
/// File descriptors that clients cannot use up: 256 of the database, and those of peers, audit trails and the metrics
/// port. If the process has a low limit of open files, half of that limit is reserved instead.
pub const FILES_RESERVED: u64 = 1_024;
/// The memory that the sizes of caches and buffers are chosen for, in bytes. Under a lower limit they shrink in proportion.
pub const MEMORY_BYTES_FULL: u64 = 1 << 30;
/// Memory of one idle connection with TLS and its share of the buffers of busy ones, in bytes.
pub const CONNECTION_BYTES: u64 = 96 << 10;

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

/// Beyond the capacity, an account keeps its old events up to this fraction of it.
pub const KEPT_EVENTS_DIVISOR: u64 = 10;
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

/// Interval at which a running node tries its seals. For a KMS, each try is one Decrypt.
pub const SEAL_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// How long other nodes accept a ticket. A running node renews its ticket daily, so an old copy of its disk has no valid one.
pub const TICKET_VALID: Duration = Duration::from_secs(7 * 24 * 60 * 60);
/// Age at which a ticket is replaced.
pub const TICKET_RENEWAL: Duration = Duration::from_secs(24 * 60 * 60);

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

/// Default life of a join token.
pub const JOIN_TOKEN_VALID_DEFAULT: Duration = Duration::from_secs(3_600);
/// Longest life of a join token: a forgotten one must expire.
pub const JOIN_TOKEN_VALID_MAX: Duration = Duration::from_secs(7 * 24 * 3_600);
/// Nodes that one join token may admit: enough to grow a cluster from one node to seven.
pub const JOIN_TOKEN_NODES_MAX: u32 = 6;
/// Maximum number of members' addresses in a join token. All voters are included, even if there are more.
pub const JOIN_TOKEN_PEERS: usize = 7;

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
/// The largest request of an operator's command. A confirmed restore lists each resource of an account.
pub const ADMIN_REQUEST_BYTES_MAX: usize = 64 * 1024 * 1024;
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

/// The pause after a kept snapshot file could not be encrypted. Each attempt may read the whole file.
pub const KEPT_FILE_RETRY: Duration = Duration::from_secs(600);
/// Shortest time between two shred runs for keys of expired backups.
pub const BACKUP_SHRED_INTERVAL: Duration = Duration::from_secs(24 * 60 * 60);

/// Minimum of the backoff after a call to a peer cluster got no response.
pub const LINK_PAUSE_MIN: Duration = Duration::from_secs(1);
/// Maximum of the backoff after a call to a peer cluster got no response.
pub const LINK_PAUSE_MAX: Duration = Duration::from_secs(5);
/// Timeout for another Region's response to a message that is also in the due queue. A commit there takes some round trips.
pub const REGION_RESPONSES_AT_ONCE: Duration = Duration::from_secs(1);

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

/// A cluster whose majority confirms no read within this time counts as down, and may be recovered.
pub const RECOVERY_READ_TIMEOUT: Duration = Duration::from_secs(2);
/// A node without a leader asks its peers this often whether it was removed.
pub const REMOVAL_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// A node that has moved, or has no leader, tells its peers its address this often.
pub const ANNOUNCEMENT_INTERVAL: Duration = Duration::from_secs(1);
/// A starting node waits this long for the others to say whether it was removed: a round trip between zones takes milliseconds.
pub const REMOVAL_RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);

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

/// How long a command waits for feature levels that every member knows. The leader raises one in each `IDLE_INTERVAL`.
pub const LEVEL_WAIT_MAX: Duration = Duration::from_secs(20);

/// How often it looks at the level meanwhile.
pub const LEVEL_POLL_INTERVAL: Duration = Duration::from_millis(250);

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

/// The pause after a failed `accept` on the metrics port or the admin socket.
pub const ACCEPT_RETRY: Duration = Duration::from_millis(100);
/// Connections to the metrics port at one time.
pub const METRICS_CONNECTIONS: usize = 64;
/// Time for the headers of a request to the metrics port.
pub const METRICS_HEADERS_TIMEOUT: Duration = Duration::from_secs(5);
/// Interval at which histograms are drained without a scrape: their samples would pile up.
pub const METRICS_UPKEEP_INTERVAL: Duration = Duration::from_secs(5);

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

/// Rows of the due queue that are read at a time.
pub const DUE_BATCH: usize = 100;
/// Due commands of one account that run or wait in one lane. The others stay on disk until a later pass.
pub const DUE_PER_ACCOUNT_MAX: usize = 1_000;
/// Concurrent slow commands of one kind, such as steps of rotations, which the accounts share. Each can have a connection.
pub const SLOW_COMMANDS_MAX: usize = 100;
/// The keys of an account's rows that one pass parks, in bytes: some thousand rows.
pub const PARKED_BYTES_MAX: usize = 256 * 1024;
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
/// One of this many checks also reads the manifest and the write-ahead logs, which can have tens of megabytes.
pub const FILE_CHECKS_PER_DECAY_CHECK: u64 = 60;
/// Checks without a further deletion before a node restarts to create its files anew.
pub const QUIET_CHECKS_BEFORE_RESTART: u32 = 5;
/// Deleted files are reported for this long: until a daily job has run again.
pub const DELETED_FILES_REPORTED: Duration = Duration::from_secs(25 * 60 * 60);
/// Shortest pause between two readiness checks of a Region that starts.
pub const REGION_READY_INTERVAL: Duration = Duration::from_millis(20);

/// Time for one batch of spans to reach the collector.
pub const TRACES_TIMEOUT: Duration = Duration::from_secs(5);

/// Requests for revocation lists of one account that run or wait. Each holds one of the slots that all unauthenticated callers share. By
/// default, there are 128.
pub const REVOCATION_LISTS_MAX: usize = 16;

/// Minimum of the connection limit on the port of revocation lists (CRLs). It is a part of [`FILES_RESERVED`].
pub const REVOCATION_CONNECTIONS_MIN: usize = 64;
/// Maximum of the connection limit on the port of revocation lists (CRLs).
pub const REVOCATION_CONNECTIONS_MAX: usize = 10_000;
/// Idle timeout on the port of revocation lists. Its clients fetch one list.
pub const REVOCATION_IDLE_TIME: Duration = Duration::from_secs(5);

/// The highest request rate that an operator may set: more than any cluster serves.
pub const CALLS_PER_SECOND_MAX: u64 = 10_000_000;
/// Shortest pause between two reports of admitted calls to the other nodes.
pub const RATE_REPORT_INTERVAL: Duration = Duration::from_millis(50);
/// The pause after a report that failed.
pub const RATE_REPORT_RETRY: Duration = Duration::from_millis(500);
/// Rates in one report, which has to fit `PEER_MESSAGE_BYTES_MAX`.
pub const RATE_USES_PER_REPORT: usize = 1_000;
/// Reports that wait for one peer. Further ones are dropped.
pub const RATE_REPORTS_WAITING_MAX: usize = 32;

/// Time to check one challenge of an ACME client.
pub const CHALLENGE_TIMEOUT: Duration = Duration::from_secs(5);
/// Longest response to such a check, in bytes. A key authorization has 76.
pub const CHALLENGE_RESPONSE_BYTES_MAX: usize = 1024;

/// Maximum time by which a development cluster is ahead of its clocks: a thousand years. Clients read dates up to the year 9999.
pub const TIME_AHEAD_MILLIS_MAX: u64 = 1_000 * 365 * 24 * 60 * 60 * 1_000;

/// How long new key material waits for a connected standby site before its first use.
pub const STANDBY_MATERIAL_WAIT: Duration = Duration::from_secs(2);

/// How often the leader polls the standby's progress during [`STANDBY_MATERIAL_WAIT`].
pub const STANDBY_MATERIAL_POLL: Duration = Duration::from_millis(5);

/// How long a node that has to restart waits for operator commands, whose responses and audit records would be lost.
pub const RESTART_COMMANDS_TIMEOUT: Duration = Duration::from_secs(15);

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
