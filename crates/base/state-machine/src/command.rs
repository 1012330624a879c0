//! Commands: messages that every node applies with the same result.

use crate::{Purpose, Timestamp, View, Writes};

pub use crate::envelope::state::Refusal;

/// The numbers of commands. Append-only; a retired number stays reserved. Each crate has a hundred.
pub mod kind {
    /// `state_machine::cluster::Birth`
    pub const BIRTH: u32 = 1;
    /// `state_machine::cluster::CommitKeyring`
    pub const COMMIT_KEYRING: u32 = 2;
    /// `state_machine::reset::Reset`
    pub const RESET: u32 = 3;
    /// `state_machine::fence::Fence`
    pub const FENCE: u32 = 4;
    /// `state_machine::cluster::AnnounceKeyring`
    pub const ANNOUNCE_KEYRING: u32 = 5;
    /// `state_machine::sealed::Reseal`
    pub const RESEAL: u32 = 6;
    /// `state_machine::sealed::RetireEpochs`
    pub const RETIRE_EPOCHS: u32 = 7;
    /// `state_machine::advance::AdvanceTime`
    pub const ADVANCE_TIME: u32 = 8;
    /// `state_machine::feature_level::RaiseFeatureLevel`
    pub const RAISE_FEATURE_LEVEL: u32 = 9;
    /// `legacy::MigrateTables`
    pub const MIGRATE_TABLES: u32 = 10;
    /// `state_machine::trusted_time::TickTime`
    pub const TICK_TIME: u32 = 11;
    /// `state_machine::trusted_time::ConfirmTime`
    pub const CONFIRM_TIME: u32 = 12;
    /// `state_machine::trusted_time::ResetTime`
    pub const RESET_TIME: u32 = 13;
    /// [`crate::forks::ForgetOriginals`]
    pub const FORGET_ORIGINALS: u32 = 14;
    /// Another command with a [`crate::Guard`].
    pub const GUARDED: u32 = 15;
    /// The commands of a [`crate::Draft`].
    pub const TRANSACTION: u32 = 16;
    /// `state_machine::shredding::BeginShred`
    pub const BEGIN_SHRED: u32 = 20;
    /// `state_machine::shredding::EndShred`
    pub const END_SHRED: u32 = 21;
    /// [`crate::stored_bytes::CountStoredBytes`]
    pub const COUNT_STORED_BYTES: u32 = 30;
    /// Another command, after [`crate::mark_as_operators`].
    pub const OPERATOR_CALL: u32 = 31;
    /// First number of the crate `iam`.
    pub const IAM: u32 = 100;
    /// First number of the crate `kms`.
    pub const KMS: u32 = 200;
    /// First number of the crate `ssm`.
    pub const SSM: u32 = 300;
    /// First number of the crate `secretsmanager`.
    pub const SECRETSMANAGER: u32 = 400;
    /// First number of the crate `ram`.
    pub const RAM: u32 = 500;
    /// First number of the crate `acmpca`.
    pub const ACMPCA: u32 = 600;
    /// First number of the crate `acm`.
    pub const ACM: u32 = 700;
    /// First number of the crate `cloudtrail`.
    pub const CLOUDTRAIL: u32 = 800;
    /// First number of the crate `node`.
    pub const NODE: u32 = 900;
    /// First number of the crate `eventbridge`.
    pub const EVENTBRIDGE: u32 = 1000;
    /// First number of the crate `sns`.
    pub const SNS: u32 = 1100;
    /// First number of the crate `cloudwatch`.
    pub const CLOUDWATCH: u32 = 1200;
    /// First number of the crate `rolesanywhere`.
    pub const ROLESANYWHERE: u32 = 1300;
    /// First number of the crate `cloudformation`.
    pub const CLOUDFORMATION: u32 = 1400;
    /// First number of the commands about whole accounts.
    pub const ACCOUNTS: u32 = 1500;
    /// [`crate::due::ParkDue`]
    pub const PARK_DUE: u32 = ACCOUNTS + 10;
    /// [`crate::due::UnparkDue`]
    pub const UNPARK_DUE: u32 = ACCOUNTS + 11;
}

/// A change of the state. Random values are generated and secrets are sealed before the command is proposed.
pub trait Command: prost::Message + Default + Send + 'static {
    /// The command's number in [`kind`].
    const KIND: u32;
    /// The feature level from which it exists. See [`crate::feature_level`].
    const LEVEL: u32 = crate::feature_level::FIRST;
    /// The reply of a successful command. Must not contain secrets, because outcomes are stored.
    type Reply: prost::Message + Default + 'static;

    /// Decides whether a lack of room rejects the command. One that only deletes rows, or that has no caller, needs no other than
    /// the default. Apply depends on the result, so a change needs a feature level.
    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Storage
    }

    /// Returns the change, or rejects the command. Depends on its arguments only: no clock, random numbers or I/O. `at` never decreases
    /// from one entry to the next, except by an operator's [`crate::trusted_time::ResetTime`].
    ///
    /// # Errors
    /// A rejection is an ordinary outcome. It changes nothing, and is the same on every node.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<Self::Reply>, Refusal>;
}

/// The result of a successful command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Applied<R = ()> {
    /// The changes to commit.
    pub writes: Writes,
    /// The reply to the proposer.
    pub reply: R,
}

/// A successful command without a reply.
impl From<Writes> for Applied {
    fn from(writes: Writes) -> Self {
        Self { writes, reply: () }
    }
}

impl Refusal {
    /// A rejection with a kind of the service. The proposing node builds the error's fields from `args`.
    pub fn new(kind: u32, args: impl IntoIterator<Item = String>) -> Self {
        Self { kind, args: args.into_iter().collect(), starts_over: false }
    }
}

/// A command that cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Malformed {
    /// No crate registered this kind.
    #[error("no command has the number {0}")]
    UnknownKind(u32),
    /// The cluster has not reached the command's feature level: not every node knows the command.
    #[error(
        "the command {kind} needs feature level {level}, which the cluster has when every node has the new version"
    )]
    NotYet {
        /// The command's number.
        kind: u32,
        /// The feature level that the command needs.
        level: u32,
    },
    /// The tables are those of an earlier release, and are not migrated yet.
    #[error("the command {0} needs migrated tables")]
    NotMigrated(u32),
    /// The body does not decode.
    #[error("a command of kind {0} does not decode")]
    Body(u32),
    /// The envelope does not decode, or has a format that this binary does not know.
    #[error("the envelope does not decode")]
    Envelope,
}
