//! The condition key `lockstep:BypassesDeny`, by which an Allow declines the calls that would get around a Deny of another call.
//!
//! AWS authorizes each action alone, and a read of a path only on the path. So four actions return a parameter's value, and a Deny of
//! one leaves the others open. The policies of `lockstep access grant` allow them only if this key is false. Policies that do not
//! name the key behave as in AWS, and nothing computes it for them.
//!
//! `docs/decisions/0223-a-grant-declines-calls-that-bypass-a-deny.md` has the reasons.

use super::{Policies, Request, is_always_denied};

/// `true` or `false` in the reads, writes and deletions of parameters.
pub const BYPASSES_DENY: &str = "lockstep:BypassesDeny";

/// An explicit Deny of one of these actions on a parameter binds all reads of it. A Deny of GetParameterHistory does not, because it
/// often hides only the earlier versions.
pub const BINDING_READS: [&str; 3] = ["ssm:GetParameter", "ssm:GetParameters", "ssm:GetParametersByPath"];

/// True if the action returns the values of parameters.
pub fn reads_parameters(action: &str) -> bool {
    BINDING_READS.iter().chain(&["ssm:GetParameterHistory"]).any(|read| read.eq_ignore_ascii_case(action))
}

/// True if one of [`BINDING_READS`] is explicitly denied in the request, whatever values its withheld keys have.
pub fn is_read_denied(request: &Request<'_>, policies: &Policies<'_>) -> bool {
    BINDING_READS.into_iter().any(|action| is_always_denied(&Request { action, ..*request }, policies))
}
