//! When a version of the keyring is committed, an epoch is retired, and a shred run ends.
//!
//! A majority of the voters must have a version when it is committed. They are counted earlier, so the voters must not change in
//! between. Two rules see to that:
//!
//! - Before the leader changes the voters, it withdraws the announced version. Apply then rejects its commit, however late.
//! - The leader must be among the holders, and it confirms a version only between two changes. So the count sees any change that
//!   began before the announcement.

use crate::voters::is_majority;
use state_machine::NodeId;
use state_machine::cluster::{AnnounceKeyring, AnnouncedKeyring, KeyringRecord};
use std::collections::BTreeSet;

/// The hash of no keyring. Announcing it withdraws a version, with a command that every release applies.
const WITHDRAWN: [u8; 32] = [0; 32];

/// The nodes that have stored an announced version, and the cluster after their responses.
#[derive(Debug, Clone, Copy)]
pub struct Distribution<'a> {
    /// The nodes that have confirmed the version.
    pub holders: &'a [NodeId],
    /// The voters.
    pub voters: &'a BTreeSet<NodeId>,
    /// True during a joint membership.
    pub is_changing: bool,
    /// The leader.
    pub leader: Option<NodeId>,
}

/// Why a version is not committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CommitError {
    /// Too few voters have it.
    #[error("{held} of {voters} nodes have the new keyring; a majority is needed")]
    NoMajority {
        /// The voters that have it.
        held: usize,
        /// All voters.
        voters: usize,
    },
    /// The count may be outdated. Another attempt can succeed.
    #[error("the voters may be changing")]
    VotersMayChange,
}

impl Distribution<'_> {
    /// Checks that the version may be committed. Returns the number of voters that have it.
    ///
    /// # Errors
    /// [`CommitError`]
    pub fn check(&self) -> Result<usize, CommitError> {
        let held = self.voters.iter().filter(|voter| self.holders.contains(voter)).count();
        if !self.is_changing && !is_majority(held, self.voters.len()) {
            return Err(CommitError::NoMajority { held, voters: self.voters.len() });
        }
        if self.is_changing || self.leader.is_none_or(|leader| !self.holders.contains(&leader)) {
            return Err(CommitError::VotersMayChange);
        }
        Ok(held)
    }
}

/// The version that the cluster may commit next.
pub fn announced(keyring: &KeyringRecord) -> Option<&AnnouncedKeyring> {
    keyring.next.as_ref().filter(|next| next.hash != WITHDRAWN)
}

/// The command that withdraws the announced version, if there is one. Apply rejects it if that version was committed meanwhile.
pub fn withdrawal(keyring: &KeyringRecord) -> Option<AnnounceKeyring> {
    let version = announced(keyring)?.version;
    let nothing = AnnouncedKeyring { version, hash: WITHDRAWN.to_vec(), newest_epoch: keyring.newest_epoch };
    Some(AnnounceKeyring { keyring: Some(nothing) })
}

/// The oldest epoch that stays, if the leader should retire those before it. `oldest_in_grace` may still encrypt callers' tokens. An
/// operator who has keys shredded at once, up to `urgent_shred_epoch`, does not wait for those to end.
pub fn retire_before(keyring: &KeyringRecord, oldest_in_grace: u32, urgent_shred_epoch: Option<u32>) -> Option<u32> {
    let oldest_unshredded = urgent_shred_epoch.map_or(0, |epoch| epoch + 1);
    let oldest_epoch = oldest_unshredded.max(oldest_in_grace).min(keyring.newest_epoch);
    (oldest_epoch > keyring.oldest_epoch).then_some(oldest_epoch)
}

/// A step of a shred run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShredStep {
    /// The run's epoch can be retired only once there is a newer one.
    AddEpoch,
    /// The tables or the leader's keyring still have the epoch.
    AwaitRetirement,
    /// The run ends unless a member [`may_hold`] the epoch.
    AskMembers,
}

/// The next step of the run that shreds `epoch`. `oldest_held` is the oldest epoch in the leader's keyring.
pub fn shred_step(keyring: &KeyringRecord, epoch: u32, oldest_held: Option<u32>) -> ShredStep {
    if keyring.newest_epoch <= epoch {
        ShredStep::AddEpoch
    } else if keyring.oldest_epoch <= epoch || may_hold(oldest_held, epoch) {
        ShredStep::AwaitRetirement
    } else {
        ShredStep::AskMembers
    }
}

/// True if a node may have `epoch` or an older one. That includes a node that has not reported its oldest epoch.
pub fn may_hold(oldest_reported: Option<u32>, epoch: u32) -> bool {
    oldest_reported.is_none_or(|oldest| oldest <= epoch)
}
