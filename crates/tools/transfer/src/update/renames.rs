//! Finds the values that a job deletes under one name and stores under another. A new name has only the guards of its destination,
//! so the planner names those of the previous one, as it does for a copy.

use super::draft::Goal;
use super::guards::{self, Guards, Resources, resource_of};
use crate::note::{Fate, GuardName};
use crate::place::{Contents, Entry, Layout, Place, ValueType};
use crate::resource::customer_key;
use crate::{Error, Note};
use std::collections::BTreeMap;

/// Returns the guards of the previous names as those of the sources. Without a rename, it makes no call.
pub(super) async fn guards(place: &Place<'_>, current: &Contents, goal: &Goal) -> Result<Guards, Error> {
    let mut guards = Guards::none(place);
    // All members have the guards of their secret.
    if place.layout == Layout::Members {
        return Ok(guards);
    }

    // Of several names with one value, the last counts, so one with a customer managed key comes last.
    let mut removed: Vec<(&String, &Entry)> =
        goal.removed.iter().filter_map(|removed| current.entries.get_key_value(&removed.name)).collect();
    removed.sort_by_key(|(_, entry)| customer_key(entry.key.clone()).is_some());
    let by_value: BTreeMap<&str, _> = removed.into_iter().map(|named| (named.1.value.as_str(), named)).collect();

    let mut previous = Resources::new();
    for wanted in &goal.wanted {
        let Some((name, entry)) = by_value.get(wanted.entry.value.as_str()) else { continue };
        if current.entries.get(&wanted.name).is_some_and(|stored| stored.value == entry.value) {
            continue;
        }

        previous.insert(wanted.name.clone(), resource_of(place, name, entry));
        if entry.value_type == ValueType::SecureString && wanted.entry.value_type != entry.value_type {
            let subject = format!("parameter {} to {}", place.full_name(name), place.full_name(&wanted.name));
            guards.notes.push(Note::Guard { subject, guard: GuardName::Type, fate: Fate::NotCarried });
        }
    }

    guards.sources = guards::read(place, previous).await?;
    for source in guards.sources.values_mut() {
        source.key = source.key.clone().not_carried();
        source.tags = source.tags.clone().not_carried();
        source.policies = source.policies.clone().not_carried();
    }
    Ok(guards)
}
