//! The inventory of KMS keys, for audits: a list for the operator, and gauges for each key spec.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{BackupRecord, InventoryKey, ListKeysResponse};
use crate::state::member::Member;
use kms::{KeyCounts, inventory};
use metrics::Label;
use recovery::backup_catalogue;
use recovery::inherited_backups;
use state_machine::shredding::{self, DeletedKey};
use state_machine::{Key, Replica as _, Table, Timestamp, View};
use std::sync::{Arc, PoisonError};

impl Member {
    /// One page of the inventory. `from` is the position of the page, and empty for the first one. Deleted keys follow the others.
    pub(crate) async fn list_keys(&self, from: &[u8]) -> Result<ListKeysResponse, NodeError> {
        let view = self.node.read().await.map_err(|cause| NodeError::Refused(cause.to_string()))?;
        let time = self.time().as_millis();
        let deleted = Key::cluster(Table::DeletedKeys);
        if from.starts_with(deleted.as_bytes()) {
            let (keys, next) = shredding::deleted(&view, from, limits::INVENTORY_PAGE);
            let keys = keys.into_iter().map(|key| InventoryKey {
                in_backups_until: in_backups_until(&view, key.shredded_at, time),
                ..deleted_key(key)
            });
            let keys = keys.collect();
            return Ok(ListKeysResponse { keys, next: next.unwrap_or_default(), time });
        }

        let page = inventory(&*view, from, limits::INVENTORY_PAGE);
        let keys = page.keys.into_iter().map(|key| InventoryKey {
            arn: key.arn,
            spec: key.spec.to_owned(),
            usage: key.usage.to_owned(),
            state: key.state.to_owned(),
            created_at: key.created_at.as_millis(),
            last_used_at: key.last_used_at.map(Timestamp::as_millis),
            quantum_resistant: key.is_quantum_resistant,
            deleted_at: None,
            shredded_at: None,
            in_backups_until: None,
        });
        // After the last page of existing keys, the position moves to the table of deleted ones.
        Ok(ListKeysResponse { keys: keys.collect(), next: page.next.unwrap_or_else(|| deleted.into()), time })
    }

    /// Sets the gauges, at scrape time.
    #[allow(clippy::cast_precision_loss, reason = "a gauge is a float")]
    pub(crate) fn measure_keys(&self, labels: &[Label]) {
        let now = self.time();
        let seconds = |since: Timestamp| now.millis_since(since) as f64 / 1_000.0;
        for (spec, count) in self.key_counts.lock().unwrap_or_else(PoisonError::into_inner).by_spec() {
            let resistant = if count.is_quantum_resistant { "true" } else { "false" };
            let own = [Label::new("spec", spec), Label::new("quantum_resistant", resistant)];
            let labels = [labels, &own].concat();
            metrics::gauge!("lockstep_kms_keys", labels.clone()).set(count.keys as f64);
            metrics::gauge!("lockstep_kms_key_age_max_seconds", labels.clone()).set(seconds(count.oldest));
            metrics::gauge!("lockstep_kms_key_unused_max_seconds", labels).set(seconds(count.unused_since));
        }
    }
}

fn deleted_key(key: DeletedKey) -> InventoryKey {
    InventoryKey {
        arn: key.arn,
        spec: key.spec,
        usage: key.usage,
        state: if key.is_material { "MaterialDeleted" } else { "Deleted" }.to_owned(),
        created_at: key.created_at,
        deleted_at: Some(key.deleted_at),
        shredded_at: Some(key.shredded_at).filter(|at| *at > 0),
        ..InventoryKey::default()
    }
}

/// Until when a scheduled backup can decrypt copies of a deleted key or value. A backup from before the shredding has a
/// keyring that decrypts them. That ends with the first shred run after the backup has expired.
pub(crate) fn in_backups_until(view: &(impl View + ?Sized), shredded_at: u64, now: u64) -> Option<u64> {
    let is_before = |backup: &BackupRecord| shredded_at == 0 || backup.saved_at < shredded_at;
    // The last complete backup stays after its retention, until there is a later one.
    let backups = backup_catalogue::backups(view)
        .into_iter()
        .chain(inherited_backups::all(view))
        .filter(is_before)
        .map(|backup| backup.expires_at.max(now));

    // A backup that has expired still counts until a complete shred run has followed.
    let expired_at = backup_catalogue::state(view).expired_at;
    let began_at = shredding::last_run(view).filter(|run| run.ended_at > 0).map_or(0, |run| run.began_at);
    let last = backups.max().or((expired_at > began_at).then_some(expired_at))?;

    // Allow for two runs: the one under way may have begun before the expiry.
    let two_runs_millis = u64::try_from(2 * limits::EPOCH_GRACE.as_millis()).expect("some days fit");
    Some(last + two_runs_millis)
}

/// Counts the keys again and again, slowly: a cluster may have millions.
pub(crate) async fn count_keys(member: Arc<Member>) {
    let counting = async {
        loop {
            let counts = counted(&member).await;
            member.key_counts.lock().unwrap_or_else(PoisonError::into_inner).replace(counts, member.time());
            tokio::time::sleep(limits::KEY_COUNT_INTERVAL).await;
        }
    };
    member.stopping().run_until_cancelled(counting).await;
}

async fn counted(member: &Member) -> KeyCounts {
    let mut counts = KeyCounts::default();
    let mut from = Vec::new();
    loop {
        let page = inventory(&*member.node.local(), &from, limits::KEY_COUNT_BATCH);
        page.keys.iter().for_each(|key| counts.add(key));
        let Some(next) = page.next else { return counts };
        from = next;
        tokio::time::sleep(limits::KEY_COUNT_PAUSE).await;
    }
}
