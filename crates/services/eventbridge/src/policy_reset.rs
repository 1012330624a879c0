//! The operator's reset of an event bus's policy.

use crate::tables;
use operation::{PolicyReset, ResetOutcome};
use state_machine::{View, Writes};
use std::mem::take;

/// Removes the policy of a bus. The rules of other accounts stay.
pub fn reset_policy(view: &dyn View, reset: &PolicyReset) -> ResetOutcome {
    let Some(mut record) = tables::bus(view, &reset.account, reset.arn.name()) else { return ResetOutcome::NotFound };
    if record.policy.is_empty() {
        return ResetOutcome::Unchanged;
    }

    let text = take(&mut record.policy);
    let as_given = take(&mut record.policy_as_given);
    let mut writes = Writes::new();
    tables::put_bus(&mut writes, &reset.account, &record);
    ResetOutcome::removed(writes, text, as_given)
}
