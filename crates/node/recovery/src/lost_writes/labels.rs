//! The labels of secrets and parameters that are not where the lost writes had them. No merge moves a label.

use super::change::Change;
use super::histories::Histories;
use super::values::{PARAMETER, may_have_lost_versions, version_histories};
use crate::fields::Fields;
use crate::tracked_tables;
use state_machine::{Key, Table, View};
use std::collections::{BTreeMap, BTreeSet};

/// The version of a parameter that a label selects. Both histories give out the same numbers, so those say nothing.
struct Selected {
    is_newest: bool,
    stored_value: Vec<u8>,
}

/// For a row that both sides have.
pub(super) fn lost(histories: &Histories<'_>, change: &Change) -> Vec<String> {
    if change.tracked.message == PARAMETER { of_parameter(histories, change) } else { of_secret(change) }
}

/// The step of its value covers AWSCURRENT.
fn of_secret(change: &Change) -> Vec<String> {
    let Some([lost, own]) = version_histories(change).filter(|_| may_have_lost_versions(change)) else {
        return Vec::new();
    };
    let mut labels: BTreeSet<&str> =
        lost.other_labels.keys().chain(own.other_labels.keys()).map(String::as_str).collect();
    labels.retain(|label| lost.other_labels.get(*label) != own.other_labels.get(*label));

    // A merged value makes the cluster's last one the previous, whatever was between them.
    let has_lost_previous = lost.previous.as_ref().is_none_or(|id| own.has_had(id));
    if lost.current == own.current && has_lost_previous && lost.previous != own.previous {
        labels.insert("AWSPREVIOUS");
    }
    labels.into_iter().map(str::to_owned).collect()
}

fn of_parameter(histories: &Histories<'_>, change: &Change) -> Vec<String> {
    if !change.may_have_lost("labels") {
        return Vec::new();
    }

    let [lost, own] = [histories.past, histories.present].map(|view| selected_versions(view, change));
    // The step of the value compares the newest versions.
    let is_kept = |label: &String| {
        let versions = lost.get(label).zip(own.get(label));
        versions.is_some_and(|(lost, own)| (lost.is_newest && own.is_newest) || lost.stored_value == own.stored_value)
    };
    let labels: BTreeSet<&String> = lost.keys().chain(own.keys()).collect();
    labels.into_iter().filter(|label| !is_kept(label)).cloned().collect()
}

fn selected_versions(view: &dyn View, change: &Change) -> BTreeMap<String, Selected> {
    let read =
        |message, row: &[u8]| Fields::read(&tracked_tables::record("", message), &view.get(row).unwrap_or_default());
    let parameter = read("ssm.ParameterRecord", &change.row);
    let mut selected = BTreeMap::new();
    for label in parameter.messages("labels") {
        let number = label.number("labels.value");
        let is_newest = number == parameter.number("newest.version");
        let row = Key::of(Table::SsmParameterVersions, change.owner()).text(&change.name).number(number);
        let previous = read("ssm.VersionRecord", row.as_bytes());
        let stored_value = if is_newest { parameter.bytes("newest.value") } else { previous.bytes("value") };
        selected.insert(label.text("labels.key"), Selected { is_newest, stored_value: stored_value.to_vec() });
    }
    selected
}
