//! Finds the accounts that the policies of an account's topics name.

use crate::tables::{self, state::TopicRecord};
use crate::topic::TopicName;
use operation::dependents::Dependents;
use prost::Message as _;
use state_machine::scan_lazily;

/// Adds those accounts. The default policy, which is not stored, names none.
pub fn add_dependents(dependents: &mut Dependents<'_>) {
    for (_, row) in scan_lazily(dependents.view, tables::topics_of(&dependents.owner)) {
        let topic = TopicRecord::decode(row.as_slice()).expect("a row of topics is a topic");
        let name = TopicName::new(&dependents.region, &dependents.owner, &topic.name);
        dependents.add_stored_policy(&name.arn, &topic.policy, &topic.policy_as_given);
    }
}
