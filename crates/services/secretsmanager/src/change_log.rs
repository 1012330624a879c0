//! Logs the changes of secrets for Watch, and the moves of their labels for EventBridge. It follows the writes of every
//! command, so no operation can forget it.

use crate::label_event;
use crate::secret_id::arn_of_record;
use crate::tables::state::Version;
use crate::tables::{Order, SecretRecord};
use prost::Message as _;
use state_machine::event_log::{EventRecord, WATCH_BUS};
use state_machine::{AccountId, KeyReader, Table, Timestamp, View, Write, Writes, cluster, feature_level, get_message};
use std::collections::BTreeMap;

/// The source of the events. Their detail type is the operation, and their one resource the secret.
pub(crate) const SOURCE: &str = "aws.secretsmanager";

/// Emits the events of each secret that `writes` change.
pub(crate) fn follow(view: &dyn View, at: Timestamp, writes: &mut Writes) {
    // The last write of a row counts.
    let mut rows = BTreeMap::new();
    for write in writes.as_slice() {
        if let Some(account) = owner(write.key()) {
            rows.insert(write.key(), (account, write));
        }
    }
    if rows.is_empty() || feature_level::of(view) < feature_level::SECRET_CHANGES {
        return;
    }

    let Some(region) = cluster::region_if_bootstrapped(view) else { return };
    let has_label_events = feature_level::is_reached(view, feature_level::LABEL_EVENTS);
    let mut events = Vec::new();
    for (key, (account, write)) in rows {
        let before: Option<SecretRecord> = get_message(view, key);
        let after = match write {
            Write::Put { value, .. } => Some(SecretRecord::decode(value.as_slice()).expect("a row of secrets is one")),
            Write::Delete { .. } => None,
        };
        for (operation, record) in changes(before.as_ref(), after.as_ref()) {
            let event =
                EventRecord::new(at, SOURCE, operation, &arn_of_record(&region, &account, record), "{}".to_owned());
            events.push(EventRecord { bus: WATCH_BUS.to_owned(), ..event });
        }
        if let Some(after) = after.filter(|_| has_label_events) {
            events.extend(label_event::of_change(at, &region, &account, before.as_ref(), &after));
        }
    }
    events.into_iter().for_each(|event| writes.emit(event));
}

/// The account of a row with a secret's record; `None` for any other row.
fn owner(key: &[u8]) -> Option<AccountId> {
    let mut reader = KeyReader::new(key, Table::Secrets)?;
    let account = reader.text()?;
    if reader.text()? != Order::Name.label() {
        return None;
    }
    account.parse().ok()
}

/// The events for a change of the row of one name, each as its operation and its secret.
fn changes<'a>(
    before: Option<&'a SecretRecord>,
    after: Option<&'a SecretRecord>,
) -> Vec<(&'static str, &'a SecretRecord)> {
    let is_live = |record: &&SecretRecord| record.deleted_at == 0;
    match (before, after) {
        (Some(before), Some(after)) if before.suffix == after.suffix => match (is_live(&before), is_live(&after)) {
            (true, true) if watched_fields(before) != watched_fields(after) => vec![("Update", after)],
            (true, false) => vec![("Delete", after)],
            (false, true) => vec![("Restore", after)],
            _ => Vec::new(),
        },
        // The name was taken, was freed, or now belongs to another secret, which has another suffix.
        _ => {
            let deleted = before.filter(is_live).map(|record| ("Delete", record));
            deleted.into_iter().chain(after.filter(is_live).map(|record| ("Create", record))).collect()
        }
    }
}

/// What readers of a secret depend on. Dates of reads and the progress of rotations and replicas are left out.
fn watched_fields(record: &SecretRecord) -> impl PartialEq {
    let versions: Vec<_> =
        record.versions.iter().map(|version| Version { accessed_on: 0, ..version.clone() }).collect();
    (versions, &record.kms_key_id, &record.description, &record.tags, &record.policy)
}
