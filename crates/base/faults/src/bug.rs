//! Bugs that can be planted, such as a careless change could introduce. Tests must detect them.
//!
//! Three classic bugs cannot occur in this design, and have substitutes:
//! - Reads use no leases but a quorum. Instead of an expired lease: a leader that serves reads before its own entry.
//! - Instead of a lost denial in a policy: a revoked access key that a node still accepts.
//! - Snapshots contain no tombstones. Instead of a lost tombstone: a snapshot that is merged into the previous rows.

use std::fmt;
use std::str::FromStr;

macro_rules! bugs {
    ($($(#[$what:meta])* $variant:ident = $name:literal,)+) => {
        /// A bug that a test plants to check that the chaos tests or the simulation detect it.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        #[repr(u8)]
        pub enum Bug {
            $($(#[$what])* $variant,)+
        }

        impl Bug {
            /// Every bug.
            pub const ALL: &[Bug] = &[$(Bug::$variant),+];

            /// The name on command lines.
            pub fn name(self) -> &'static str {
                match self {
                    $(Bug::$variant => $name,)+
                }
            }
        }
    };
}

bugs! {
    /// An append is acknowledged before it is synced.
    AckBeforeFsync = "ack-before-fsync",
    /// Reads use this node's tables without a read barrier.
    ReadWithoutBarrier = "read-without-barrier",
    /// A read joins a read round that was already sent.
    JoinRoundAlreadySent = "join-round-already-sent",
    /// A vote is sent before it is synced.
    SkipVoteFsync = "skip-vote-fsync",
    /// After a restart, applied entries are applied again.
    ApplyTwiceAfterRestart = "apply-twice-after-restart",
    /// A snapshot is merged into the previous rows instead of replacing them, so deleted rows reappear.
    DropTombstoneInSnapshot = "drop-tombstone-in-snapshot",
    /// All messages are sealed with the same nonce.
    ReuseNonce = "reuse-nonce",
    /// The encryption context is not authenticated.
    IgnoreContextInAad = "ignore-context-in-aad",
    /// A secret is visible in its Debug output, and is logged.
    LeakViaDebug = "leak-via-debug",
    /// Rejected calls are not recorded.
    SkipAuditOnError = "skip-audit-on-error",
    /// For read indexes, followers and leaders use the term that they observed last, which lags behind their votes.
    LaggingTerm = "lagging-term",
    /// A new leader serves reads with its applied index, before it has committed an entry of its own term.
    LeadBeforeOwnEntry = "lead-before-own-entry",
    /// Damage in the middle of the log is treated as a torn tail, and the entries after it are silently dropped.
    TruncatingRecovery = "truncating-recovery",
    /// A repeated proposal is applied again.
    RepeatProposals = "repeat-proposals",
    /// A change of credentials does not raise the auth revision, so nodes keep using cached access keys.
    StaleAuthRevision = "stale-auth-revision",
    /// Apply accepts a write although a permission that it relied on was revoked after its authorization.
    KeepAuthorization = "keep-authorization",
    /// A version of a secret that is replaced does not get AWSPREVIOUS, so its password is lost.
    ForgetPrevious = "forget-previous",
    /// Serial numbers of certificates are counted instead of generated, so two nodes use the same one.
    CountSerials = "count-serials",
    /// The status of a certificate authority is not checked, so a disabled one issues certificates.
    IssueWhenDisabled = "issue-when-disabled",
    /// An event counts as delivered although its receiver did not accept it.
    CountAsDelivered = "count-as-delivered",
    /// A secret's change counts as sent to another Region that did not respond.
    ForgetRegion = "forget-region",
    /// A shred run ends although a node that does not respond still has the retired epochs.
    ShredUnasked = "shred-unasked",
    /// Snapshot files and backups lack the previous versions of parameters.
    LoseRows = "lose-rows",
    /// An event gets lost if the last one has the same millisecond.
    OneEventPerMillisecond = "one-event-per-millisecond",
    /// A read replica that asks for the read index counts as a voter that confirms the leader.
    ReplicaConfirmsRead = "replica-confirms-read",
    /// Any response of a voter confirms the leader for a read, whomever it has voted for since.
    ConfirmAnyVote = "confirm-any-vote",
    /// A late acknowledgement of entries counts as the response to a newer request, and confirms the leader for a read.
    CreditLateAck = "credit-late-ack",
    /// The leader keeps its log until a slow read replica has it.
    PurgeWaitsForReplica = "purge-waits-for-replica",
    /// A standby site continues from the log of the node that was asked, not from the longest one.
    PromoteAskedNode = "promote-asked-node",
    /// The previous site goes on serving after it has learned that the standby was promoted.
    IgnoreSuccessor = "ignore-successor",
    /// The first backup of an incarnation deletes the keys of the previous one's backups.
    DeletePreviousBackupKeys = "delete-previous-backup-keys",
    /// Regions compare the material of a multi-Region key by its version number alone.
    CompareMaterialByVersion = "compare-material-by-version",
    /// The update of a stack succeeds without a changed property.
    SkipTags = "skip-tags",
    /// A rollback applies the previous template, and not the state before the update.
    ForgetPriorState = "forget-prior-state",
    /// A stack overwrites and removes settings that existed before it.
    IgnoreOwners = "ignore-owners",
    /// Trust policies do not see the VPC endpoint of a connection with a certificate.
    ForgetEndpoint = "forget-endpoint",
    /// A chained session outlives the revocation of the sessions before it.
    ForgetAncestors = "forget-ancestors",
    /// The plan of a grant or revocation takes unknown condition keys for absent.
    PlanUnknownAsAbsent = "plan-unknown-as-absent",
    /// A transaction commits although a row that its steps have read has changed since.
    IgnoreChangedRows = "ignore-changed-rows",
    /// An atomic write whose step fails commits the steps before it.
    CommitEarlierSteps = "commit-earlier-steps",
    /// An atomic read takes a new view for each step and page.
    NewViewPerStep = "new-view-per-step",
    /// A stream that resumes at a position begins one event late.
    SkipEventOnResume = "skip-event-on-resume",
    /// Heartbeats of streams need neither a read barrier nor a ready node, so they continue at a node that is cut off.
    HeartbeatWithoutBarrier = "heartbeat-without-barrier",
    /// Only the first message of a stream is authorized.
    StreamKeepsPermission = "stream-keeps-permission",
    /// Later messages of a stream are authorized with the time of its first one.
    StreamIgnoresTime = "stream-ignores-time",
}

impl fmt::Display for Bug {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Bug {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Bug::ALL.iter().find(|bug| bug.name() == text).copied();
        found.ok_or_else(|| format!("no bug is called {text}"))
    }
}
