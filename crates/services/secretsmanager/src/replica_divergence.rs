//! Protects a replica whose primary secret has lost writes.
//!
//! Revisions order the updates of one incarnation of the primary Region. After a fork there, the replica can have a revision that
//! the primary secret never had, and with it the last copy of a password or of a Deny. It then rejects every update that would
//! undo them. The first update that it applies makes it follow the new incarnation.

use crate::limits::DIVERGED_POLICY_BYTES_MAX;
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

/// Adds the new Denies of a rejected update to the replica's policy.
pub(crate) fn take_denies(
    view: &dyn View,
    writes: &mut Writes,
    account: &AccountId,
    replica: &SecretRecord,
    update: &SecretRecord,
) {
    let Some(stricter) = with_denies_of(update, replica) else { return };
    access_version::raise(view, writes, account);
    tables::put_secret(writes, account, Some(replica), &stricter);
}

/// The replica with the Denies that only a later update has. `None` if there are none, or if they do not fit into its policy.
fn with_denies_of(update: &SecretRecord, replica: &SecretRecord) -> Option<SecretRecord> {
    let stored = statements(&replica.policy)?;
    let sent = statements(&update.policy)?;
    let is_new_deny = |index: &usize| sent[*index]["Effect"] == "Deny" && !stored.contains(&sent[*index]);
    let added: Vec<usize> = (0..sent.len()).filter(is_new_deny).collect();
    if added.is_empty() || origin(update).revision <= origin(replica).revision {
        return None;
    }

    // Both forms of a policy have their statements in the same order.
    let policy = with_statements(&replica.policy, &update.policy, &added)?;
    let policy_as_given = with_statements(as_given(replica), as_given(update), &added)?;
    (policy.len() <= DIVERGED_POLICY_BYTES_MAX).then(|| SecretRecord { policy, policy_as_given, ..replica.clone() })
}

/// Appends the statements of `sent` at these indexes to `stored`. `None` if their versions differ, and so the meaning of variables.
fn with_statements(stored: &str, sent: &str, indexes: &[usize]) -> Option<String> {
    let mut document: Value = serde_json::from_str(sent).ok()?;
    if serde_json::from_str::<Value>(stored).is_ok_and(|stored| stored["Version"] != document["Version"]) {
        return None;
    }

    let sent = statements(sent)?;
    let added = indexes.iter().filter_map(|index| sent.get(*index).cloned());
    document["Statement"] = statements(stored)?.into_iter().chain(added).collect();
    Some(document.to_string())
}

fn as_given(record: &SecretRecord) -> &str {
    if record.policy_as_given.is_empty() { &record.policy } else { &record.policy_as_given }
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

/// The statements without their `Sid`, which has no effect, and which two policies can share.
fn statements(policy: &str) -> Option<Vec<Value>> {
    if policy.is_empty() {
        return Some(Vec::new());
    }
    let mut statements = match serde_json::from_str::<Value>(policy).ok()?.get("Statement")? {
        Value::Array(statements) => statements.clone(),
        statement => vec![statement.clone()],
    };
    for statement in &mut statements {
        statement.as_object_mut()?.shift_remove("Sid");
    }
    Some(statements)
}
