//! What the services share for `lockstep operator reset-policy`. Each service with resource policies has a function `reset_policy`,
//! which runs in the apply of that command.

use access::ResourceArn;
use state_machine::{AccountId, Timestamp, Writes};

/// The resource whose policy is reset.
pub struct PolicyReset {
    /// The ARN that the operator gave. Nothing may be stored under it.
    pub arn: ResourceArn,
    /// The account in the ARN.
    pub account: AccountId,
    /// The time of the command.
    pub at: Timestamp,
    /// True if a replica is reset although its policy is that of its primary.
    pub is_forced: bool,
}

/// The result of a service's `reset_policy`.
pub enum ResetOutcome {
    /// The writes restore the default. The caller raises the access version.
    Changed {
        /// The changes of the resource.
        writes: Writes,
        /// The policy that they remove, with the ARNs that its author gave for users and roles.
        previous: String,
    },
    /// The resource has its default policy.
    Unchanged,
    /// There is no such resource.
    NotFound,
    /// The resource gets its policy from another Region.
    Replica {
        /// That Region.
        primary_region: String,
    },
}

impl ResetOutcome {
    /// The removal of a policy that was stored as the two strings of [`crate::AcceptedPolicy::into_texts`].
    pub fn removed(writes: Writes, text: String, as_given: String) -> Self {
        Self::Changed { writes, previous: if as_given.is_empty() { text } else { as_given } }
    }
}
