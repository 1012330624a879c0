//! Protects a replica whose primary secret has lost writes.
//!
//! Revisions order the updates of one incarnation of the primary Region. After a fork there, the replica can have a revision that
//! the primary secret never had, and with it the last copy of a password or of a Deny. It then rejects every update that would
//! undo them. The first update that it applies makes it follow the new incarnation.

use crate::stages::{self, PREVIOUS};
use crate::tables::state::{ReplicaOrigin, UpdateSecretReplicaCommand};
use crate::tables::{self, SecretRecord};
use operation::replicated;
use serde_json::Value;
use state_machine::{AccountId, View, Writes, access_version, cluster};

/// Marks an update as one of this cluster and incarnation.
pub(crate) fn name_sender(view: &dyn View, update: &mut SecretRecord) {
    let origin = update.origin.get_or_insert_default();
    origin.cluster_id = cluster::record(view).unwrap_or_default().cluster_id;
    origin.incarnation_id = replicated::incarnation_id(view);
}

/// Attributes an update to the replica's last sender, because one of the two Regions is too old to tell senders apart.
pub(crate) fn keep_sender(replica: Option<&SecretRecord>, update: &mut SecretRecord) {
    let last = replica.map(origin).unwrap_or_default();
    let origin = update.origin.get_or_insert_default();
    origin.cluster_id = last.cluster_id;
    origin.incarnation_id = last.incarnation_id;
}

/// True unless the update is late or repeated.
pub(crate) fn is_newer(update: &SecretRecord, replica: &SecretRecord) -> bool {
    let sent = origin(update);
    let stored = origin(replica);
    let names_first_sender = sent.revision == stored.revision && sent.cluster_id != stored.cluster_id;
    sent.revision > stored.revision || has_forked(&stored, &sent) || names_first_sender
}

impl UpdateSecretReplicaCommand {
    /// The writes that only `replica` has and that `update` would undo, for the status message.
    pub(crate) fn would_undo(&self, replica: &SecretRecord, update: &SecretRecord) -> Option<String> {
        let stored = origin(replica);
        if stored.revision <= self.confirmed_revision? || !has_forked(&stored, &origin(update)) {
            return None;
        }

        let mut undone = moved_labels(replica, update);
        if replica.policy != update.policy && !adds_only_denies(replica, update) {
            undone.push("its policy".to_owned());
        }
        if replica.tags.len() != update.tags.len() || replica.tags.iter().any(|tag| !update.tags.contains(tag)) {
            undone.push("its tags".to_owned());
        }
        let revived = update.versions.iter().filter(|version| replica.has_destroyed(&version.version_id));
        undone.extend(revived.map(|version| format!("the destruction of version {}", version.version_id)));
        (!undone.is_empty()).then(|| undone.join(", "))
    }
}

/// Takes the policy of a rejected update, if it only denies more.
pub(crate) fn take_denies(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    replica: &SecretRecord,
    update: &SecretRecord,
) {
    if replica.policy == update.policy || !adds_only_denies(replica, update) {
        return;
    }
    let policy = update.policy.clone();
    let policy_as_given = update.policy_as_given.clone();
    access_version::raise(view, writes, account);
    tables::put_secret(writes, account, Some(replica), &SecretRecord { policy, policy_as_given, ..replica.clone() });
}

fn origin(record: &SecretRecord) -> ReplicaOrigin {
    record.origin.clone().unwrap_or_default()
}

fn has_forked(stored: &ReplicaOrigin, sent: &ReplicaOrigin) -> bool {
    // Releases up to 0.3.0 stored no cluster.
    let is_other_cluster = !stored.cluster_id.is_empty() && stored.cluster_id != sent.cluster_id;
    is_other_cluster || stored.incarnation_id != sent.incarnation_id
}

/// The labels that the update would take from their versions. AWSPREVIOUS is left out, because a merge brings back only the last value.
fn moved_labels(replica: &SecretRecord, update: &SecretRecord) -> Vec<String> {
    let mut moved = Vec::new();
    for version in replica.versions.iter().filter(|version| !version.lacks_value) {
        for stage in version.stages.iter().filter(|stage| *stage != PREVIOUS) {
            let holder = stages::holder(&update.versions, stage);
            if holder.is_none_or(|holder| holder.version_id != version.version_id || holder.lacks_value) {
                moved.push(format!("version {} as {stage}", version.version_id));
            }
        }
    }
    moved
}

/// True if a later update has every statement of the replica's policy, and besides them only Denies. An earlier one could bring
/// back a Deny that the lost writes had removed.
fn adds_only_denies(replica: &SecretRecord, update: &SecretRecord) -> bool {
    let (Some(stored), Some(sent)) = (statements(&replica.policy), statements(&update.policy)) else { return false };
    origin(update).revision > origin(replica).revision
        && stored.iter().all(|statement| sent.contains(statement))
        && sent.iter().all(|statement| stored.contains(statement) || statement["Effect"] == "Deny")
}

fn statements(policy: &str) -> Option<Vec<Value>> {
    if policy.is_empty() {
        return Some(Vec::new());
    }
    match serde_json::from_str::<Value>(policy).ok()?.get("Statement")? {
        Value::Array(statements) => Some(statements.clone()),
        statement => Some(vec![statement.clone()]),
    }
}
