//! Signs the records of this node's trail, block by block, and deletes old ones.

use crate::capacity::capacity;
use crate::key::{key_row, named_blocks, publish, sign};
use crate::{key, limits, shares};
use audit_trail::{Archive, BLOCK_BYTES, Links, Removed, RetentionLimits};
use futures::future::BoxFuture;
use node_base::{NodeError, pace};
use node_config::{Limits, LiveConfig};
use node_records::v1::{AuditKeyRecord, AuditStatus};
use node_state::MemberState;
use state_machine::{Region, Replica as _, get_message};
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// Looks after this node's trail until the node stops. Ends it then, so that the next start knows that nothing is missing.
pub fn run(member: Arc<MemberState>, config: LiveConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let region = config.get().region();
        let mut upkeep = Upkeep {
            member,
            region,
            config,
            published: Vec::new(),
            checkpoint_tried_at: None,
            checkpointed_block: 0,
            retention_checked_at: None,
            measured_at: None,
            logged_failure: String::new(),
        };
        let audit = upkeep.member.audit.clone();
        let stop = upkeep.member.stop.clone();
        let pause =
            || audit.wait(pace::aligned(limits::AUDIT_SYNC_INTERVAL), pace::aligned(node_base::limits::JOB_INTERVAL));

        while stop.run_until_cancelled(pause()).await.is_some() {
            let failure = upkeep.pass().await.err().map_or_else(String::new, |cause| cause.to_string());
            if !failure.is_empty() && failure != upkeep.logged_failure {
                tracing::warn!(cause = failure, "failed to sign the audit trail; retrying");
            }
            upkeep.logged_failure = failure;
        }

        if let Err(cause) = upkeep.seal(true).await {
            tracing::warn!(%cause, "failed to sign the audit trail; retrying after the next start");
        }
        audit.ended.cancel();
    })
}

struct Upkeep {
    member: Arc<MemberState>,
    region: Region,
    config: LiveConfig,
    /// The public key that was last written beside the trails.
    published: Vec<u8>,
    /// When this node last tried to record a block's hash in the Raft log.
    checkpoint_tried_at: Option<Instant>,
    /// The number of the last block for which that succeeded.
    checkpointed_block: u64,
    /// When old records were last looked for.
    retention_checked_at: Option<Instant>,
    /// When the retention was last measured.
    measured_at: Option<Instant>,
    /// The last failure that was logged.
    logged_failure: String,
}

impl Upkeep {
    async fn pass(&mut self) -> Result<(), NodeError> {
        // First, so that the alert still works while a later step fails.
        if has_elapsed(self.measured_at, limits::AUDIT_MEASURE_INTERVAL) {
            self.measured_at = Some(Instant::now());
            self.measure_retention().await?;
        }

        let audit = self.member.audit.clone();
        let has_records = if audit.archive.is_due(BLOCK_BYTES, limits::AUDIT_BLOCK_AGE) {
            self.seal(false).await?;
            true
        } else {
            audit.archive.has_unsynced() && audit.run(|archive| archive.sync()).await.map_err(self.failed())?
        };
        if has_records {
            audit.set_grown();
        }

        if has_records || audit.archive.names().len() > 1 || self.is_key_committed() {
            // Get the key before the first block is due. At shutdown there may be no leader to commit it, and an auditor
            // needs it for the copies of the peers' trails.
            let key = key::audit_key(&self.member, &self.region).await?;
            self.publish(key).await?;
        }

        if has_elapsed(self.retention_checked_at, limits::AUDIT_RETENTION_INTERVAL) {
            let is_first = self.retention_checked_at.replace(Instant::now()).is_none();
            self.retain(is_first).await?;
        }
        self.checkpoint_last_block().await
    }

    fn is_key_committed(&self) -> bool {
        get_message::<AuditKeyRecord>(&*self.member.node.local(), key_row().as_bytes()).is_some()
    }

    async fn publish(&mut self, key: AuditKeyRecord) -> Result<(), NodeError> {
        if self.published != key.public_key {
            let public_key = key.public_key.clone();
            let now = self.member.clock.now();
            self.member
                .audit
                .run(move |archive| publish(archive.directory(), &key, now))
                .await
                .map_err(self.failed())?;
            self.published = public_key;
        }
        Ok(())
    }

    /// Makes signed blocks of all records. With `is_final`, also closes the trail, because the node stops.
    async fn seal(&mut self, is_final: bool) -> Result<(), NodeError> {
        // Without a single byte to seal, no key is needed, so `close` gets a signer that always fails.
        if !self.member.audit.archive.is_due(1, Duration::MAX) {
            let close = |archive: &Archive| archive.close(&Links::new(), &|_| Err(ErrorKind::Other.into()));
            return if is_final { self.member.audit.run(close).await.map_err(self.failed()) } else { Ok(()) };
        }

        let member = self.member.clone();
        let region = self.region.clone();
        let key = tokio::time::timeout(limits::AUDIT_KEY_TIMEOUT, key::audit_key(&member, &region)).await;
        let key = key.map_err(|_| NodeError::Refused("the key for audit trails was not made in time".to_owned()))??;
        self.publish(key.clone()).await?;

        let mut others = named_blocks(&member.node.local());
        others.remove(member.audit.archive.own());
        let audit = member.audit.clone();
        let vault = member.vault.clone();
        let sealed = audit.run(move |archive| {
            let sign = |header: &[u8]| sign(&vault, &region, &key, header);
            if is_final { archive.close(&others, &sign) } else { archive.seal(&others, &sign) }
        });
        sealed.await.map_err(self.failed())
    }

    /// Records the hash of the last block in the Raft log, once a minute.
    async fn checkpoint_last_block(&mut self) -> Result<(), NodeError> {
        let archive = &self.member.audit.archive;
        let last = archive.last();
        let is_new = self.checkpointed_block < last.number;
        if is_new && has_elapsed(self.checkpoint_tried_at, limits::AUDIT_NAME_INTERVAL) {
            // Record the attempt first, so that a failure is retried only after the interval.
            self.checkpoint_tried_at = Some(Instant::now());
            key::name_audit_block(&self.member, archive.own().to_string(), &last).await?;
            self.checkpoint_tried_at = Some(Instant::now());
            self.checkpointed_block = last.number;
        }
        Ok(())
    }

    async fn measure_retention(&self) -> Result<(), NodeError> {
        let config = self.config.get();
        let audit_days = config.limits.audit_days;
        let bytes =
            self.member.audit.run(move |archive| Ok(capacity(archive, &config.limits))).await.map_err(self.failed())?;
        let configured = RetentionLimits { seconds: audit_days * 24 * 3_600, bytes };
        let now = i64::try_from(self.member.clock.now().as_secs()).unwrap_or(i64::MAX);

        // Records are delivered from the keepers' copies, whatever the other nodes delete.
        let audit = &self.member.audit;
        let has_all_trails = !audit.archive.is_partial();
        let backlogs = if has_all_trails { cloudtrail::backlogs(&*self.member.node.local()) } else { Vec::new() };

        let measured = audit.run(move |archive| Ok(archive.retention(configured, &backlogs, now))).await;
        let retention = measured.map_err(self.failed())?;
        audit.set_status(AuditStatus {
            has_all_trails,
            stored_bytes: retention.bytes,
            kept_since: retention.kept_since,
            retention_seconds: retention.expected_seconds,
            configured_seconds: configured.seconds,
            undelivered_percent: retention.undelivered_percent,
        });
        Ok(())
    }

    async fn retain(&self, is_first: bool) -> Result<(), NodeError> {
        let Limits { audit_days: days, audit_bytes, .. } = self.config.get().limits;
        // The start that completes an upgrade comes just before the shares apply, so it deletes nothing for its size.
        let bytes = if is_first || shares::is_shared(&self.member) { u64::MAX } else { audit_bytes };
        // The settled time keeps a clock that has jumped ahead from deleting records early.
        let now = i64::try_from(self.member.clock.now().min(self.member.settled_time()).as_secs()).unwrap_or(i64::MAX);
        let oldest = now.saturating_sub(i64::try_from(days * 24 * 3_600).unwrap_or(i64::MAX));
        let removed =
            self.member.audit.run(move |archive| archive.retain(oldest, bytes)).await.map_err(self.failed())?;

        let (early, old): (Vec<Removed>, Vec<Removed>) = removed.into_iter().partition(|removed| removed.is_early);
        if let Some(last) = old.last() {
            tracing::info!(until = %time(last.to), files = old.len(), days, "deleted expired audit records");
        }
        if let Some(last) = early.last() {
            tracing::warn!(
                until = %time(last.to),
                files = early.len(),
                bytes,
                "deleted audit records before their retention ended: they exceed [limits] audit_bytes"
            );
        }
        Ok(())
    }

    fn failed(&self) -> impl FnOnce(std::io::Error) -> NodeError {
        self.member.audit.failed()
    }
}

/// A time in ISO 8601, from seconds since 1970.
pub(crate) fn time(seconds: i64) -> jiff::Timestamp {
    jiff::Timestamp::from_second(seconds).unwrap_or_default()
}

fn has_elapsed(last: Option<Instant>, interval: Duration) -> bool {
    last.is_none_or(|last| last.elapsed() >= interval)
}
