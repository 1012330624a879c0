//! The operator's reset of a secret's policy.

use crate::tables::{self, SecretRecord};
use crate::{replica_link, replication};
use access::ResourceArn;
use operation::{PolicyReset, ResetOutcome};
use proto::secretsmanager::v1::ReplicationStatusType;
use state_machine::{View, Writes};

/// Removes the policy of a secret, and so of its replicas in other Regions. The secret may be scheduled for deletion, because its
/// policy can deny RestoreSecret.
pub fn reset_policy(view: &dyn View, reset: &PolicyReset) -> ResetOutcome {
    let Some(record) = find(view, &reset.arn) else { return ResetOutcome::NotFound };
    if let Some(region) = record.primary_region().filter(|_| record.is_replica() && !reset.is_forced) {
        return ResetOutcome::Replica { primary_region: region.to_owned() };
    }

    let mut changed = record.clone().without_restrictions();
    changed.policy.clear();
    changed.policy_as_given.clear();
    if changed == record {
        return ResetOutcome::Unchanged;
    }

    changed.changed_at = reset.at.as_millis();
    let mut writes = Writes::new();
    // As a replica, it would be shown as in sync although it lacks the primary secret's Denies.
    let changed = replica_link::promote(view, &mut writes, reset.at, &reset.account, &changed).unwrap_or(changed);
    tables::put_secret(&mut writes, &reset.account, Some(&record), &changed);
    ResetOutcome::Changed { writes, previous: documents(&record) }
}

/// The secret's policy, followed by those that it has kept of a forked primary secret.
fn documents(record: &SecretRecord) -> String {
    let own = if record.policy_as_given.is_empty() { &record.policy } else { &record.policy_as_given };
    let restrictions = record.origin.iter().flat_map(|origin| &origin.restrictions);
    let mut documents = vec![own.as_str()];
    documents.extend(restrictions.map(|restriction| restriction.policy.as_str()));
    documents.retain(|document| !document.is_empty());
    documents.join("\n")
}

/// The replicas of a secret in other Regions, as DescribeSecret shows them.
pub fn replica_statuses(view: &dyn View, arn: &ResourceArn) -> Vec<ReplicationStatusType> {
    let replication = find(view, arn).and_then(|record| record.replication);
    replication::statuses(view, replication.as_ref())
}

/// Only the complete ARN finds a secret.
fn find(view: &dyn View, arn: &ResourceArn) -> Option<SecretRecord> {
    let (name, suffix) = arn.name().rsplit_once('-')?;
    tables::secret(view, &arn.owner()?, name).filter(|record| record.suffix == suffix)
}
