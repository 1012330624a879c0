//! Protects a replica whose primary secret has lost writes.
//!
//! Revisions order the updates of one incarnation of the primary Region. After a fork there, the replica can have a revision that
//! the primary secret never had, and with it the last copy of a password or of a Deny. It then rejects every update that would
//! undo them. The first update that it applies makes it follow the new incarnation.
//!
//! A rejected update may revoke access. Two policies cannot be merged into one that allows only what both do, and any change of a
//! tag can revoke. So the replica stores the update's policy and tags as a [`Restriction`], and a call must pass both.

use crate::stages::{self, PREVIOUS};
use crate::tables::state::{Replica, ReplicaOrigin, Restriction, UpdateSecretReplicaCommand};
use crate::tables::{self, SecretRecord};
use operation::replicated;
use serde_json::Value;
use state_machine::{AccountId, Timestamp, View, Writes, access_version, cluster, feature_level};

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
    let is_later = sent.revision > stored.revision || has_forked(&stored, &sent) || names_first_sender;
    is_later && !is_overtaken(update, replica)
}

/// True if the replica has rejected a later update of the same sender.
fn is_overtaken(update: &SecretRecord, replica: &SecretRecord) -> bool {
    let sent = Restriction::of(update);
    replica.restrictions().iter().any(|stored| stored.has_sender_of(&sent) && stored.revision > sent.revision)
}

/// For a call that leaves the policy and tags of a primary secret as they are. It may still revoke what lost writes have allowed
/// in a replica, so it gets a revision.
pub(crate) fn resend(view: &dyn View, writes: &mut Writes, at: Timestamp, account: &AccountId, record: &SecretRecord) {
    let may_differ =
        |replica: &Replica| !replica.failure.is_empty() || replicated::awaits_comparison(view, &replica.region);
    if !record.replicas().iter().any(may_differ) || !feature_level::is_reached(view, feature_level::COMPARED_REGIONS) {
        return;
    }

    let mut revised = record.clone();
    let replication = revised.replication.as_mut().expect("the secret has replicas");
    replication.revision = at.as_millis().max(replication.revision + 1);
    tables::put_secret(writes, account, Some(record), &revised);
}

impl UpdateSecretReplicaCommand {
    /// The writes that only `replica` has and that `update` would undo, for the status message.
    pub(crate) fn would_undo(&self, replica: &SecretRecord, update: &SecretRecord) -> Option<String> {
        let stored = origin(replica);
        let own = Restriction::of(replica);
        let sent = Restriction::of(update);
        let mut undone = Vec::new();
        if stored.revision > self.confirmed_revision? && has_forked(&stored, &origin(update)) {
            undone = moved_labels(replica, update);
            if !sent.keeps_policy_of(&own) {
                undone.push("its policy".to_owned());
            }
            if !sent.has_tags_of(&own) {
                undone.push("its tags".to_owned());
            }
            let revived = update.versions.iter().filter(|version| replica.has_destroyed(&version.version_id));
            undone.extend(revived.map(|version| format!("the destruction of version {}", version.version_id)));
        }

        // After a second fork, a restriction can be the last copy of a Deny, too.
        let is_lost = |earlier: &Restriction| {
            let is_kept = sent.keeps_policy_of(earlier) && sent.has_tags_of(earlier);
            !is_kept && !earlier.has_sender_of(&sent) && !earlier.has_effect_of(&own)
        };
        if replica.restrictions().iter().any(is_lost) {
            undone.push("the policy or tags that the primary secret had between two forks".to_owned());
        }
        (!undone.is_empty()).then(|| undone.join(", "))
    }

    /// Stores the policy and tags of an update that `replica` rejects because of its lost writes.
    pub(crate) fn restrict(
        &self,
        view: &dyn View,
        writes: &mut Writes,
        account: &AccountId,
        replica: &SecretRecord,
        update: &SecretRecord,
    ) {
        // ReplicateSecretToRegions gives a failed replica a later link, which the replica rejects as well.
        let is_of_its_primary =
            replica.is_replica() && replica.suffix == update.suffix && origin(replica).since <= origin(update).since;
        if !is_of_its_primary || self.would_undo(replica, update).is_none() || is_overtaken(update, replica) {
            return;
        }

        // A fork alone revokes nothing, so a lost Allow holds until the primary secret changes.
        let sent = Restriction::of(update);
        let is_unchanged = self.confirmed_revision == Some(sent.revision) && replica.restrictions().is_empty();
        if is_unchanged || replica.restrictions().contains(&sent) {
            return;
        }

        let mut restricted = replica.clone();
        let restrictions = &mut restricted.origin.get_or_insert_default().restrictions;
        restrictions.retain(|earlier| !earlier.has_sender_of(&sent) && !earlier.has_effect_of(&sent));
        restrictions.push(sent);
        access_version::raise(view, writes, account);
        tables::put_secret(writes, account, Some(replica), &restricted);
    }
}

impl SecretRecord {
    /// What a call must pass besides the secret's own policy and tags. A promoted replica keeps them until its policy is set.
    pub(crate) fn restrictions(&self) -> &[Restriction] {
        self.origin.as_ref().map_or(&[], |origin| &origin.restrictions)
    }

    pub(crate) fn without_restrictions(self) -> Self {
        let origin = self.origin.map(|origin| ReplicaOrigin { restrictions: Vec::new(), ..origin });
        Self { origin, ..self }
    }
}

impl Restriction {
    fn of(record: &SecretRecord) -> Self {
        let ReplicaOrigin { cluster_id, incarnation_id, revision, .. } = origin(record);
        Self { cluster_id, incarnation_id, revision, policy: record.policy.clone(), tags: record.tags.clone() }
    }

    fn has_sender_of(&self, other: &Self) -> bool {
        self.cluster_id == other.cluster_id && self.incarnation_id == other.incarnation_id
    }

    fn has_effect_of(&self, other: &Self) -> bool {
        self.policy == other.policy && self.has_tags_of(other)
    }

    fn has_tags_of(&self, other: &Self) -> bool {
        self.tags.len() == other.tags.len() && other.tags.iter().all(|tag| self.tags.contains(tag))
    }

    /// True for the same policy, and for a later one that only adds Denies. An earlier one could bring back a Deny that the lost
    /// writes had removed.
    fn keeps_policy_of(&self, other: &Self) -> bool {
        self.policy == other.policy || (self.revision > other.revision && adds_only_denies(&other.policy, &self.policy))
    }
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

/// True if `sent` has every statement of `stored`, and besides them only Denies.
fn adds_only_denies(stored: &str, sent: &str) -> bool {
    let (Some(stored), Some(sent)) = (statements(stored), statements(sent)) else { return false };
    stored.iter().all(|statement| sent.contains(statement))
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
