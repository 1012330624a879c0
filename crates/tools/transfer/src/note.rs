//! What a job has to tell its user besides its result.

use crate::Kind;
use crate::organization::Membership;
use std::fmt;

/// A remark on a job. It never quotes a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Note {
    /// A guard that may not protect a copy.
    Guard {
        /// Such as `parameter /app/db`, or `25 parameters`.
        subject: String,
        /// Which one.
        guard: GuardName,
        /// What becomes of it.
        fate: Fate,
    },
    /// A copied policy names organizations that may not be the destination's.
    Organization {
        /// Such as `secret app/db`.
        subject: String,
        /// Their ids, or paths of their units.
        named: Vec<String>,
        /// That of the destination.
        membership: Membership,
    },
    /// Copies have the customer managed key of their sources. Its policy can test a value's ARN, which is in the encryption context.
    KeyPolicy {
        /// Its id, ARN or alias.
        key: String,
        /// The full names of the copies.
        names: Vec<String>,
    },
    /// Values exist, so an option for new ones does not apply to them.
    OptionIgnored {
        /// `type` or `key`.
        option: &'static str,
        /// Their full names.
        names: Vec<String>,
    },
    /// A job deletes the values with these full names, which have a customer managed key, and creates others under the default key.
    KeyNotInherited(Vec<String>),
    /// A job deletes values, and leaves out the empty settings with these names.
    EmptyBesideDeletion(Vec<String>),
    /// A job has stored its values, and could not read the unchanged ones again, for this reason.
    Unverified(String),
    /// No import from another server carries the policies of users and roles, or resource shares.
    IdentityPolicies,
    /// Vault's policies have no counterpart.
    VaultPolicies,
    /// The caller may not describe the source's parameters.
    TiersUnseen,
    /// The source lists no such value at this path or prefix, or none at all.
    NothingSelected(Kind, Option<String>),
    /// The job is too large for one call of WriteValues.
    Batches,
    /// The destination does not have WriteValues.
    SingleCalls,
    /// This value, such as `secret app/db`, cannot be in one atomic write with the others.
    Apart(String),
    /// A name of the source stands for another one, which the destination has and which is the same variable.
    Matched {
        /// In the source.
        name: String,
        /// In the destination.
        existing: String,
    },
    /// The destination has several names for one variable after the job.
    SameVariable {
        /// In upper case.
        variable: String,
        /// At least two.
        names: Vec<String>,
    },
    /// The caller may not list the destination, so a new name may be the same variable as one that exists.
    NamesUnseen,
}

/// Names a guard of one value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum GuardName {
    /// A KMS key, by its id, ARN or alias if that is known.
    Key(Option<String>),
    /// A tag, by its key if that is known.
    Tag(Option<String>),
    /// The resource policy.
    Policy,
    /// The type SecureString.
    Type,
}

/// What becomes of a guard.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    /// The source has it, and the copy does not get it.
    NotCarried,
    /// The caller may not read it in the source.
    Unseen,
    /// The source names its key by an alias, which may have moved since the value was encrypted.
    Aliased,
    /// The copy gets it, but it names the account or the Region of the source.
    NamesSource,
    /// The copy has versions, and gets it.
    Added,
    /// The copy has it, and loses it.
    Removed,
    /// The copy has it, and gets another one.
    Replaced,
    /// The caller may not read it in the destination, where it is replaced.
    ReplacedUnseen,
    /// The source has lost it, and the copy keeps it.
    Kept,
    /// Only the copy has it, perhaps from an earlier import, and keeps it with its new value.
    OnlyHere,
    /// The source has none, and the caller may not read the copy's, which gets a new value.
    KeptUnseen,
    /// A rollback cannot compare it between two versions.
    NotCompared,
}

impl Note {
    /// True if it says what a write does to a guard. Any other note stays true from one run to the next.
    pub fn is_about_a_write(&self) -> bool {
        use Fate::{Added, KeptUnseen, OnlyHere, Removed, Replaced, ReplacedUnseen};
        matches!(self, Self::Guard { fate: Added | Removed | Replaced | ReplacedUnseen | OnlyHere | KeptUnseen, .. })
    }

    /// Takes the names of a note that says the same about other values. Returns false for any other note.
    pub(crate) fn absorb(&mut self, other: &Self) -> bool {
        match (self, other) {
            (Self::KeyPolicy { key, names }, Self::KeyPolicy { key: same, names: more }) if key == same => {
                names.extend_from_slice(more);
            }
            (Self::OptionIgnored { option, names }, Self::OptionIgnored { option: same, names: more })
                if option == same =>
            {
                names.extend_from_slice(more);
            }
            _ => return false,
        }
        true
    }
}

impl fmt::Display for Note {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::Guard { subject, guard, fate } => &format!("warning: {subject}: {}", describe(guard, *fate)),
            Self::Organization { subject, named, membership } => {
                &format!("warning: {subject}: {}", describe_organization(named, membership))
            }
            Self::IdentityPolicies => {
                "An identity policy is not carried, nor is a resource share. One that names a source may not cover its copy."
            }
            Self::KeyPolicy { key, names } => &format!(
                "If the policy of the key {key} denies by name, check that it covers {}.",
                crate::abridged(names, ", ")
            ),
            Self::OptionIgnored { option, names } => &format!(
                "warning: --{option} applies only to new names. These keep their {option}: {}",
                crate::abridged(names, ", ")
            ),
            Self::KeyNotInherited(names) => &format!(
                "warning: new names get the default key, and not the customer managed key of the deleted {}",
                crate::abridged(names, ", ")
            ),
            Self::EmptyBesideDeletion(names) => &format!(
                "warning: {}: empty, and not stored. If that is the new name of a deleted value, the value is lost",
                crate::abridged(names, ", ")
            ),
            Self::Unverified(cause) => &format!("warning: the unchanged values may have changed meanwhile: {cause}"),
            Self::VaultPolicies => {
                "A policy of Vault is not carried. The cluster's policies alone decide who can read a copy."
            }
            Self::TiersUnseen => {
                "Tiers and descriptions are not copied: that needs ssm:DescribeParameters and ssm:GetParameters."
            }
            Self::NothingSelected(kind, None) => &format!("warning: the source has no {}", kind.name()),
            Self::NothingSelected(kind, Some(within)) => {
                &format!("warning: the source has no {} at {within}", kind.name())
            }
            Self::Batches => {
                "This is too much for one atomic write, so it goes in batches. If it stops, running it again resumes it."
            }
            Self::SingleCalls => {
                "The destination has no atomic writes, so this goes in single calls. If it stops, running it again resumes it."
            }
            Self::Apart(subject) => &format!("{subject} is written in several calls of its own, guards first."),
            Self::Matched { name, existing } => {
                &format!("{name} goes to {existing}, which exists and is the same variable.")
            }
            Self::SameVariable { variable, names } => &format!(
                "warning: {} are the same variable, {variable}. `lockstep exec` rejects that.",
                crate::abridged(names, " and ")
            ),
            Self::NamesUnseen => {
                "You may not list the destination, so a new name may be the same variable as one that exists."
            }
        };
        formatter.write_str(text)
    }
}

fn describe_organization(named: &[String], membership: &Membership) -> String {
    let here = match membership {
        Membership::Member(_) if named.iter().all(|name| name.contains('/')) => {
            "there are no organizational units here"
        }
        Membership::Member(id) => &format!("this account belongs to {id}"),
        Membership::Outside => "this account belongs to none",
        Membership::Unknown => "lockstep:DescribeAccount did not return this account's",
    };
    format!(
        "its resource policy names the organization {}, but {here}. A Deny may lock everybody out of the copy. \
         `lockstep operator account set` assigns an organization",
        named.join(", ")
    )
}

impl fmt::Display for GuardName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Key(Some(key)) => write!(formatter, "own KMS key {key}"),
            Self::Key(None) => formatter.write_str("key"),
            Self::Tag(Some(key)) => write!(formatter, "tag {key:?}"),
            Self::Tag(None) => formatter.write_str("tags"),
            Self::Policy => formatter.write_str("resource policy"),
            Self::Type => formatter.write_str("type SecureString"),
        }
    }
}

fn describe(guard: &GuardName, fate: Fate) -> String {
    match fate {
        Fate::NotCarried => format!("its {guard} is not carried, so a Deny that depends on it does not cover the copy"),
        Fate::Unseen => format!("cannot see the source's {guard}. What is not seen is not carried"),
        Fate::Aliased => format!("cannot see whether its {guard} still names the key of its value"),
        Fate::NamesSource => format!(
            "a Deny in its {guard} names the source's account or Region, so its effect is not carried. Check whom it denies here"
        ),
        Fate::Added => format!("the copy gets the {guard}. Whoever that admits can also read its earlier versions"),
        Fate::Removed => format!("the copy's {guard} is not carried over: it is removed"),
        Fate::Replaced => format!("the copy's {guard} is not carried over: it is replaced"),
        Fate::ReplacedUnseen => format!("cannot see the copy's {guard}, over which the source's is written"),
        Fate::Kept => format!("the removal of its {guard} is not carried: the copy keeps it"),
        Fate::OnlyHere => {
            format!("the copy keeps its {guard}, which the source lacks. That may admit a reader to the new value")
        }
        Fate::KeptUnseen => format!("cannot see whether the copy keeps a {guard} that the source has lost"),
        Fate::NotCompared => {
            format!("cannot see whether the earlier version has another {guard}, which would no longer guard its value")
        }
    }
}
