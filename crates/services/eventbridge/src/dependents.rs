//! Finds the accounts that the policies of an account's event buses name.

use crate::{bus, tables};
use operation::dependents::Dependents;

/// Adds those accounts.
pub fn add_dependents(dependents: &mut Dependents<'_>) {
    for record in tables::buses(dependents.view, &dependents.owner) {
        let arn = bus::arn(&dependents.region, &dependents.owner, &record.name);
        dependents.add_stored_policy(&arn, &record.policy, &record.policy_as_given);
    }
}
