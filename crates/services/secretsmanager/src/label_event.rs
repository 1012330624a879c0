//! The event `Secret Label Updated`: a staging label has moved to another version.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/event-detail-secret-label-updated-secretsmanager.html>

use crate::change_log::SOURCE;
use crate::secret_id::arn_of_record;
use crate::stages::{self, PENDING, PREVIOUS};
use crate::tables::SecretRecord;
use serde_json::json;
use state_machine::event_log::EventRecord;
use state_machine::{AccountId, Region, Timestamp};

pub(crate) const DETAIL_TYPE: &str = "Secret Label Updated";

/// An event for each label that a version has in `after`, and did not have in `before`. As in AWS, AWSPENDING and
/// AWSPREVIOUS have none.
pub(crate) fn of_change(
    at: Timestamp,
    region: &Region,
    account: &AccountId,
    before: Option<&SecretRecord>,
    after: &SecretRecord,
) -> Vec<EventRecord> {
    // With another suffix, it was another secret of the same name.
    let same_secret = before.filter(|before| before.suffix == after.suffix);
    let previous_holder = |label: &str| Some(&stages::holder(&same_secret?.versions, label)?.version_id);

    let mut events = Vec::new();
    for version in &after.versions {
        for label in &version.stages {
            if label == PENDING || label == PREVIOUS || previous_holder(label) == Some(&version.version_id) {
                continue;
            }
            let arn = arn_of_record(region, account, after);
            let detail = json!({"name": after.name, "labelUpdated": label, "versionId": version.version_id});
            events.push(EventRecord::new(at, SOURCE, DETAIL_TYPE, &arn, detail.to_string()));
        }
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestSecrets;
    use state_machine::event_log;

    #[test]
    fn label_events_need_the_feature_level() {
        let test = TestSecrets::new();
        test.set_feature_level(state_machine::feature_level::LABEL_EVENTS - 1);
        test.create("before", "1");
        test.finish_upgrade();
        test.create("after", "1");

        let events = event_log::read(&test.tables(), 0, 100).into_iter().map(|(_, event)| event);
        let label_events: Vec<_> = events.filter(|event| event.detail_type == DETAIL_TYPE).collect();
        assert_eq!(label_events.len(), 1);
        assert!(label_events[0].is_on_bus() && label_events[0].resources[0].contains(":secret:after-"));
    }
}
