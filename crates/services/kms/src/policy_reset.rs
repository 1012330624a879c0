//! The operator's reset of a key's policy.

use crate::tables::{self, Principal};
use access::policy::PolicyText;
use operation::{PolicyReset, ResetOutcome};
use state_machine::{View, Writes};
use std::mem::take;

/// Gives a key in any state the default policy. Its grants and resource shares stay.
pub fn reset_policy(view: &dyn View, reset: &PolicyReset) -> ResetOutcome {
    let Some(mut record) = tables::key(view, &reset.account, reset.arn.name()) else { return ResetOutcome::NotFound };
    if record.policy.is_empty() {
        return ResetOutcome::Unchanged;
    }

    let stored = take(&mut record.policy);
    let principals = take(&mut record.policy_principals);
    let mut writes = Writes::new();
    tables::put_key(&mut writes, &reset.account, &record);
    ResetOutcome::Changed { writes, previous: with_arns(stored, &principals) }
}

/// Unlike GetKeyPolicy, this also names deleted users and roles: their deletion may be the cause of the lockout.
fn with_arns(stored: String, principals: &[Principal]) -> String {
    let Some(mut text) = PolicyText::parse(&stored) else { return stored };
    text.rename_principals(|id| Some(principals.iter().find(|principal| principal.id == id)?.arn.clone()));
    text.to_string()
}
