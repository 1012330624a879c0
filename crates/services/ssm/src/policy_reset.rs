//! The operator's reset of a parameter's policy.

use crate::tables;
use operation::{PolicyReset, ResetOutcome};
use state_machine::{View, Writes};

/// Removes the resource policy of a parameter. Its parameter policies, such as an expiration, stay.
pub fn reset_policy(view: &dyn View, reset: &PolicyReset) -> ResetOutcome {
    let name = format!("/{}", reset.arn.name());
    let Some(mut record) = tables::parameter(view, &reset.account, &name) else { return ResetOutcome::NotFound };
    let Some(policy) = record.policy.take() else { return ResetOutcome::Unchanged };

    let mut writes = Writes::new();
    tables::update_policy_index(&mut writes, &reset.account, &record.name, Some(&policy), None);
    writes.put_message(tables::parameter_row(&reset.account, &record.name), &record);
    ResetOutcome::removed(writes, policy.text, policy.as_given)
}
