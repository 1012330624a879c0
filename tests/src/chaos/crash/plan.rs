//! The step that makes a node pass each crash point. A test compares this list with the sources.

/// The step that makes a node pass a crash point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// It serves clients as a follower.
    Follow,
    /// It serves clients as the leader.
    Lead,
    /// It serves an atomic write as a follower.
    WriteValues,
    /// The leader is killed.
    Vote,
    /// The node receives the leadership, or transfers it.
    HandOver,
    /// It writes until it builds a snapshot.
    Snapshot,
    /// It is behind the start of the log and receives a snapshot.
    Install,
    /// It wrote entries as leader that no other node has, and truncates them under a new leader.
    Truncate,
    /// It rotates the keyring.
    Rotate,
    /// It stores a keyring that another node rotated.
    TakeKeyring,
    /// It leads after a rotation and retires old epochs.
    Retire,
    /// It renews its certificate.
    Renew,
    /// It is rebuilt after the loss of its database.
    Rebuild,
    /// It continues a cluster alone.
    Recover,
    /// It promotes its standby site.
    Promote,
    /// It learns that the standby site was promoted, and has writes that this site lacks.
    Fence,
    /// It saves a backup as the leader.
    BackUp,
    /// It shreds deleted keys as the leader.
    Shred,
    /// It replaces its disk key for a shred run.
    Rekey,
    /// It changes its seals. The number is how often it passes the point before the crash.
    Migrate(u64),
    /// It delivers an event as the leader.
    Deliver,
    /// It updates replicas in another Region as the leader.
    Replicate,
    /// It gets a certificate from a private authority as the leader.
    Certify,
    /// It creates a stack as the leader.
    Deploy,
    /// It performs scheduled work as the leader.
    Scheduled,
    /// It creates a cluster.
    Begin,
    /// It restores a snapshot file.
    Restore,
    /// It joins a cluster. The number is how often it passes the point before the crash.
    Join(u64),
    /// It admits a node as the leader.
    Admit,
    /// It leads while one node replaces another.
    Replace,
    /// It removes another node.
    Remove,
}

/// Every crash point and the step that leads to it.
pub fn plan() -> Vec<(&'static str, Step)> {
    use Step::*;
    vec![
        ("acm.certificate.issued", Certify),
        ("acmpca.certificate.signed", Certify),
        ("cloudformation.call.returned", Deploy),
        ("cloudformation.run.committed", Deploy),
        ("crypto.file.aside", Rotate),
        ("crypto.file.created", Begin),
        ("crypto.file.replaced", Rotate),
        ("crypto.keyring.promoted", Rotate),
        ("crypto.keyring.written", Rotate),
        ("gateway.answer.recorded", Follow),
        ("gateway.call.done", Lead),
        ("gateway.call.verified", Follow),
        ("kms.replicas.updated", Replicate),
        ("node.admit.numbered", Admit),
        ("node.audit.writing", Follow),
        ("node.backup.drilled", BackUp),
        ("node.backup.expiring", Scheduled),
        ("node.backup.saved", BackUp),
        ("node.bootstrap.agreed", Begin),
        ("node.bootstrap.begun", Begin),
        ("node.bootstrap.claimed", Begin),
        ("node.bootstrap.credential", Begin),
        ("node.bootstrap.identity", Begin),
        ("node.bootstrap.initialized", Begin),
        ("node.bootstrap.keyring", Begin),
        ("node.due_queue.proposing", Scheduled),
        ("node.file.renamed", Join(1)),
        ("node.file.written", Join(0)),
        ("node.join.admitted", Join(0)),
        ("node.join.claimed", Join(0)),
        ("node.join.identity", Join(0)),
        ("node.join.key", Join(0)),
        ("node.join.keyring", Join(0)),
        ("node.keyring.fetched", Join(0)),
        ("node.keyring.taken", TakeKeyring),
        ("node.rebuild.announced", Rebuild),
        ("node.rebuild.emptied", Rebuild),
        ("node.rebuild.identified", Rebuild),
        ("node.reconciler.adding", Admit),
        ("node.reconciler.promoting", Admit),
        ("node.reconciler.replacing", Replace),
        ("node.reconciler.retiring", Replace),
        ("node.recovery.agreed", Recover),
        ("node.recovery.alone", Recover),
        ("node.recovery.claimed", Recover),
        ("node.recovery.decided", Recover),
        ("node.recovery.identified", Recover),
        ("node.rekey.announced", Rekey),
        ("node.rekey.begun", Rekey),
        ("node.rekey.purged", Rekey),
        ("node.rekey.settled", Rekey),
        ("node.removal.demoted", Remove),
        ("node.removal.said", Remove),
        ("node.renewal.agreed", Renew),
        ("node.renewal.signed", Renew),
        ("node.renewal.written", Renew),
        ("node.restore.begun", Restore),
        ("node.restore.founded", Restore),
        ("node.restore.loaded", Restore),
        ("node.retirement.agreed", Retire),
        ("node.retirement.resealed", Retire),
        ("node.root_key.identity", Shred),
        ("node.root_key.keyring", Shred),
        ("node.root_key.previous", Shred),
        ("node.root_key.recorded", Shred),
        ("node.root_key.renewed", Shred),
        ("node.rotation.announced", Rotate),
        ("node.rotation.committed", Rotate),
        ("node.rotation.prepared", Rotate),
        ("node.rotation.spread", Rotate),
        ("node.seals.identity", Migrate(0)),
        ("node.seals.keyring", Migrate(1)),
        ("node.shredding.begun", Shred),
        ("node.shredding.gone", Shred),
        ("node.succession.agreed", Promote),
        ("node.succession.proposing", Promote),
        ("node.succession.recorded", Promote),
        ("node.succession.saved", Fence),
        ("raft.append.answering", Follow),
        ("raft.apply.answered", Lead),
        ("raft.apply.begun", Follow),
        ("raft.apply.committed", Lead),
        ("raft.apply.decided", Follow),
        ("raft.apply.evicted", Follow),
        ("raft.apply.shown", Lead),
        ("raft.install.done", Install),
        ("raft.install.received", Install),
        ("raft.install.shown", Install),
        ("raft.membership.agreed", Admit),
        ("raft.propose.forwarded_answer", Lead),
        ("raft.propose.forwarding", Follow),
        ("raft.propose.stamped", Lead),
        ("raft.propose.tried", Follow),
        ("raft.purge.recorded", Snapshot),
        ("raft.read.answering", Lead),
        ("raft.read.asked", Follow),
        ("raft.read.passed", Follow),
        ("raft.snapshot.built", Snapshot),
        ("raft.transfer.taken", HandOver),
        ("raft.transfer.triggered", HandOver),
        ("raft.truncate.begun", Truncate),
        ("raft.vote.answering", Vote),
        ("raft.vote.saved", Vote),
        ("raft.vote.saving", Vote),
        ("raft.write.agreed", Lead),
        ("secretsmanager.replicas.updated", Replicate),
        ("state_machine.delivery.sent", Deliver),
        ("store.answers.due", Follow),
        ("store.answers.given", Lead),
        ("store.append.begun", Lead),
        ("store.append.queued", Follow),
        ("store.append.written", Follow),
        ("store.commit.begun", Follow),
        ("store.install.adopted", Install),
        ("store.install.begun", Install),
        ("store.install.dropped", Install),
        ("store.install.half_loaded", Install),
        ("store.install.loaded", Install),
        ("store.install.named", Install),
        ("store.install.switched", Install),
        ("store.mark.half_lowered", Truncate),
        ("store.mark.raising", Follow),
        ("store.purge.begun", Snapshot),
        ("store.purge.done", Snapshot),
        ("store.receive.begun", Install),
        ("store.receive.piece", Install),
        ("store.receive.synced", Install),
        ("store.rekey.begun", Rekey),
        ("store.rekey.cleaned", Rekey),
        ("store.rekey.copied", Rekey),
        ("store.rekey.dropped", Rekey),
        ("store.rekey.half_copied", Rekey),
        ("store.rekey.snapshot_copied", Rekey),
        ("store.rekey.switched", Rekey),
        ("store.rekey.synced", Rekey),
        ("store.rekey.verified", Rekey),
        ("store.snapshot.adopted", Snapshot),
        ("store.snapshot.named", Snapshot),
        ("store.snapshot.switched", Snapshot),
        ("store.snapshot.synced", Snapshot),
        ("store.snapshot.written", Snapshot),
        ("store.sync.begun", Lead),
        ("store.sync.done", Follow),
        ("store.truncate.done", Truncate),
        ("store.truncate.lowered", Truncate),
        ("values.write.committed", WriteValues),
        ("values.write.staged", WriteValues),
    ]
}

/// Points for every run of the tests: in the log, in apply, in a vote, in a snapshot, before a response, around the commit of a new
/// keyring, in a backup, a shred run and a change of seals, in the removal of one of two voters, and in a recovery.
pub const SMOKE_POINTS: [&str; 12] = [
    "store.append.written",
    "raft.apply.committed",
    "raft.vote.saved",
    "store.snapshot.named",
    "gateway.answer.recorded",
    "crypto.keyring.written",
    "crypto.keyring.promoted",
    "node.backup.saved",
    "node.shredding.gone",
    "node.seals.identity",
    "node.removal.said",
    "node.recovery.identified",
];
