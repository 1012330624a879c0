//! The invariants that detect planted bugs. A run that fails in another way, such as by a timeout, shows no bug.

use crate::streams::checker::Guarantee;
use faults::Bug;

/// An invariant that a planted bug must violate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Invariant {
    /// The history of each register is linearizable.
    Linearizable,
    /// All nodes have the same chain hash at each entry, and the same tables at the end.
    SameState,
    /// After a crash, a node has every entry and every vote that its peers have seen on it.
    Durable,
    /// No node panics.
    NoPanic,
    /// Each version of a parameter has one event.
    Events,
    /// No write takes effect without the grant that it needs.
    Revoked,
    /// A rotation loses no password.
    Passwords,
    /// No read shows a part of an atomic write. Each takes effect once, and only if its condition holds.
    Atomic,
    /// A guarantee of streams.
    Stream(Guarantee),
}

impl Invariant {
    /// Returns the invariant that must detect a bug. `None` if the simulation does not detect it. A new bug does not compile without
    /// this choice.
    pub(crate) fn of(bug: Bug) -> Option<Self> {
        match bug {
            Bug::ReadWithoutBarrier
            | Bug::JoinRoundAlreadySent
            | Bug::LaggingTerm
            | Bug::LeadBeforeOwnEntry
            | Bug::ReplicaConfirmsRead
            | Bug::ConfirmAnyVote
            | Bug::CreditLateAck
            | Bug::RepeatProposals => Some(Self::Linearizable),
            Bug::DropTombstoneInSnapshot => Some(Self::SameState),
            Bug::AckBeforeFsync | Bug::SkipVoteFsync => Some(Self::Durable),
            Bug::ApplyTwiceAfterRestart => Some(Self::NoPanic),
            Bug::OneEventPerMillisecond => Some(Self::Events),
            Bug::KeepAuthorization => Some(Self::Revoked),
            Bug::ForgetPrevious => Some(Self::Passwords),
            Bug::IgnoreChangedRows | Bug::CommitEarlierSteps | Bug::NewViewPerStep => Some(Self::Atomic),
            Bug::SkipEventOnResume => Some(Self::Stream(Guarantee::Sequence)),
            Bug::HeartbeatWithoutBarrier => Some(Self::Stream(Guarantee::Freshness)),
            Bug::StreamKeepsPermission | Bug::StreamIgnoresTime => Some(Self::Stream(Guarantee::Revocation)),
            Bug::ReuseNonce
            | Bug::IgnoreContextInAad
            | Bug::LeakViaDebug
            | Bug::SkipAuditOnError
            | Bug::TruncatingRecovery
            | Bug::StaleAuthRevision
            | Bug::CountSerials
            | Bug::IssueWhenDisabled
            | Bug::CountAsDelivered
            | Bug::ForgetRegion
            | Bug::ShredUnasked
            | Bug::LoseRows
            | Bug::PurgeWaitsForReplica
            | Bug::PromoteAskedNode
            | Bug::IgnoreSuccessor
            | Bug::DeletePreviousBackupKeys
            | Bug::CompareMaterialByVersion
            | Bug::SkipTags
            | Bug::ForgetPriorState
            | Bug::IgnoreOwners
            | Bug::ForgetEndpoint
            | Bug::ForgetAncestors
            | Bug::PlanUnknownAsAbsent => None,
        }
    }

    /// Returns the text of a violation. It begins with the invariant's name.
    pub(crate) fn violation(self, evidence: &str) -> String {
        format!("{self:?}: {evidence}")
    }

    /// True if a violation in a report is one of this invariant.
    pub(crate) fn is_violated_by(self, violation: &str) -> bool {
        violation.starts_with(&self.violation(""))
    }
}
