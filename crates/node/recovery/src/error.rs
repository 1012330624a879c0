//! Errors of restores and merges. The messages are for the operator.

use crate::scratch_database::LoadError;
use operation::Fault;
use state_machine::{AccountId, ProposeError, Region, Unavailable};

/// A failure of something that the node provides. This crate only shows it.
pub type HostError = Box<dyn std::error::Error + Send + Sync>;

/// Why a resource or a lost write did not come back.
#[derive(Debug, thiserror::Error)]
#[allow(missing_docs, reason = "each variant has its message")]
pub enum RestoreError {
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Propose(#[from] ProposeError),
    #[error("the command was rejected with code {code}")]
    Rejected { code: u32 },
    #[error("{}", describe(.0))]
    Service(Box<Fault>),
    #[error(transparent)]
    Host(HostError),
    #[error(transparent)]
    Load(#[from] LoadError),
    #[error("the restore could not be recorded: {0}")]
    Unrecorded(HostError),
    #[error("the node failed; see its log")]
    Panicked,
    #[error("this needs the present version on every node: finish the upgrade (lockstep operator upgrade plan)")]
    UpgradeUnfinished,

    #[error("account {0} is closed. Only a cluster that is restored from an earlier backup can read its data")]
    ClosedAccount(AccountId),
    #[error("the backup has no keys, secrets or parameters of the account {0}")]
    EmptyAccount(AccountId),
    #[error(
        "the backup of {} has no parameters below {path} in account {account}. If they were deleted before that time, choose \
         an earlier one with --at: `lockstep operator backup list` shows them. Another account needs --account, and a single \
         name --parameter or --secret",
        crate::time(*.saved_at)
    )]
    EmptyPath { path: String, account: AccountId, saved_at: u64 },
    #[error(
        "this restore is too large for a preview. Restore smaller parts with --path, or use --yes without --dry-run"
    )]
    DryRunTooLarge,
    #[error("nothing was changed: the source is no longer the one of the preview. Run the command again")]
    SourceChanged,
    #[error("it has changed since the preview, and was left alone")]
    ChangedSincePreview,
    #[error(
        "{kind} {name} of account {account}, from the backup of {}: {}. --account and --at choose others",
        crate::time(*.saved_at),
        .cause.to_string().trim_end_matches('.')
    )]
    Resource { kind: &'static str, name: String, account: AccountId, saved_at: u64, cause: Box<RestoreError> },

    #[error("the backup has no such key")]
    NoSuchKey,
    #[error("only the lost {managers} can manage it. Create that, and use `operator lost-writes merge --trust-names`")]
    UnmanageableKey { managers: String },
    #[error("the keyring in the backup does not open it")]
    UndecryptableMaterial,
    #[error("this multi-Region key is restored by CancelKeyDeletion, or from another Region")]
    MultiRegionKey,
    #[error(
        "the key has other imported material, and can use only one. Import the lost one into a new key, or use it in \
         `operator restore --copy`"
    )]
    ConflictingMaterial,
    #[error("its private key is missing")]
    MissingCaKey,
    #[error("{0} is not a peer of this cluster, or does not respond")]
    RegionUnreachable(Region),
    #[error("{0} has no related key with this id whose material can leave it")]
    RegionLacksKey(Region),
    #[error("{0} has not sent it yet, and goes on trying: see `lockstep status` there")]
    RegionTimeout(Region),

    #[error("the version in this backup has been destroyed since")]
    VersionDestroyed,
    #[error(
        "the value would be less guarded than it was: {}. Change that, or restore this resource with --ignore-guards",
        .differences.join("; ")
    )]
    LessGuarded { differences: Vec<String> },
    #[error("it is back with its last value, but not with this one: {0}")]
    RecreatedWithoutVersion(Box<RestoreError>),
    #[error("its deletion is cancelled, but it did not get this value: {0}")]
    UndeletedWithoutVersion(Box<RestoreError>),
    #[error(
        "it has to be created again, and {0}. Remove any older member that is gone for good (lockstep operator remove)"
    )]
    CannotRecreate(Box<RestoreError>),
    #[error("key {id} is disabled: enable it first")]
    KeyDisabled { id: String },
    #[error(
        "key {id} or some of its material is missing: `operator restore --key {id}` from the same source brings it back"
    )]
    KeyMissing { id: String },
    #[error("key {id} cannot decrypt it: {}", describe(.fault))]
    KeyUnusable { id: String, fault: Box<Fault> },
}

impl From<Fault> for RestoreError {
    fn from(fault: Fault) -> Self {
        Self::Service(Box::new(fault))
    }
}

fn describe(fault: &Fault) -> String {
    if fault.message.is_empty() { fault.code.to_owned() } else { format!("{}: {}", fault.code, fault.message) }
}
