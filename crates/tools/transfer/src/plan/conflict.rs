//! The reasons for which the planner leaves a copy alone.

use super::PolicyError;
use crate::GuardName;
use std::fmt;

/// Why nothing is written to a copy. Its text follows the name of the value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Conflict {
    /// A write could undo a change of the copy. Overwriting resolves it.
    Differs {
        /// The first part that differs.
        difference: Difference,
        /// True if a record shows that the copy has changed. Without one, it can be either side.
        is_recorded: bool,
    },
    /// The source's policy would mean something else for the copy.
    Policy(PolicyError),
    /// Vault has deleted the current version, and the copy still has it.
    DeletedInVault,
    /// The copy of a secret of Vault is scheduled for deletion.
    NeedsRestore,
}

/// The part of a copy that differs from its source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Difference {
    /// The source's versions do not follow from the copy's.
    Value,
    /// The current version of the copy is not from this secret of Vault, or is not the last one that came from it.
    Origin,
    /// An earlier version is current again.
    Rollback,
    /// The copy is gone.
    Deleted,
    /// The copy is scheduled for deletion.
    Scheduled,
    /// The description of a secret.
    Description,
    /// The KMS key.
    Key,
    /// The resource policy is another one, or is missing.
    Policy,
    /// The tag with this key has another value.
    Tag(String),
    /// The tag with this key is missing.
    MissingTag(String),
    /// Only the copy has this tag or policy, and the source has a new value.
    Leftover(GuardName),
    /// This label is on another version, or is missing.
    Label(String),
    /// The caller may not read this guard of the copy, such as its `tags`.
    Unseen(&'static str),
}

impl fmt::Display for Conflict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (difference, is_recorded) = match self {
            Self::Differs { difference, is_recorded } => (difference, *is_recorded),
            Self::Policy(cause) => return write!(formatter, "has a resource policy that cannot be copied: {cause}"),
            Self::DeletedInVault => {
                return write!(formatter, "is deleted in Vault, but still has the value of an earlier import here");
            }
            Self::NeedsRestore => return write!(formatter, "is scheduled for deletion here: restore it first"),
        };
        match difference {
            Difference::Value => write!(formatter, "was changed here"),
            Difference::Origin => write!(formatter, "was changed here, or has another source"),
            Difference::Rollback if is_recorded => write!(formatter, "was rolled back here"),
            Difference::Rollback => write!(formatter, "was rolled back, here or in the source"),
            Difference::Deleted => write!(formatter, "was deleted here"),
            Difference::Scheduled => write!(formatter, "is scheduled for deletion here"),
            Difference::Description => write!(formatter, "has another description here"),
            Difference::Key => write!(formatter, "has another KMS key here"),
            Difference::Policy => write!(formatter, "has another resource policy here, or none"),
            Difference::Tag(key) => write!(formatter, "has another value of the tag {key:?} here"),
            Difference::MissingTag(key) => write!(formatter, "lacks the tag {key:?} here"),
            Difference::Leftover(guard) => {
                write!(formatter, "has a new value in the source, which lacks the {guard} that it has here")
            }
            Difference::Label(label) => {
                write!(formatter, "has the label {label:?} on another version here, or on none")
            }
            Difference::Unseen(guard) => write!(formatter, "may differ here: the caller cannot see its {guard}"),
        }
    }
}
