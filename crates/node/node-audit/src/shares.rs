//! Keeps the audit trails within their space, at the expense of the accounts that exceed their share of it.

use crate::capacity::capacity;
use crate::key::sign;
use crate::sign::time;
use crate::{key, limits};
use audit_trail::{Census, Deletions};
use futures::future::BoxFuture;
use node_base::{NodeError, pace};
use node_config::LiveConfig;
use node_state::MemberState;
use state_machine::{Replica as _, feature_level};
use std::io::ErrorKind;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::time::Instant;

/// Runs until the node stops. It is a task of its own, because the first pass reads all blocks.
pub fn run(member: Arc<MemberState>, config: LiveConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let stop = member.stop.clone();
        let mut sharing = Sharing { member, config, census: Arc::default(), succeeded_at: Instant::now() };
        let mut reported = false;
        loop {
            let failure = sharing.pass().await.err();
            if let Some(cause) = failure.as_ref().filter(|_| !reported) {
                tracing::warn!(%cause, "failed to make room in the audit trails; retrying");
            }
            reported = failure.is_some();

            if stop.run_until_cancelled(pace::sleep(limits::AUDIT_SHARE_INTERVAL)).await.is_none() {
                return;
            }
        }
    })
}

/// True once every node can copy excerpts. Until then, the oldest files are deleted whole.
pub(crate) fn is_shared(member: &MemberState) -> bool {
    // A node that rebuilds its tables does not know the level yet.
    feature_level::of(&*member.node.local()) >= feature_level::AUDIT_EXCERPTS || member.audit.archive.has_excerpts()
}

struct Sharing {
    member: Arc<MemberState>,
    config: LiveConfig,
    census: Arc<Mutex<Census>>,
    /// When the trails were last within their space, or shortened.
    succeeded_at: Instant,
}

impl Sharing {
    async fn pass(&mut self) -> Result<(), NodeError> {
        let audit = self.member.audit.clone();
        let config = self.config.get();
        let capacity = audit.run(move |archive| Ok(capacity(archive, &config.limits))).await.map_err(audit.failed())?;
        let capacity = capacity.min(audit.room.load(Ordering::Relaxed).max(limits::AUDIT_SMALL_DISK_BYTES_MIN));
        audit.archive.set_capacity(capacity);
        let bytes = audit.run(|archive| Ok(archive.bytes())).await.map_err(audit.failed())?;
        audit.measured_bytes.store(bytes, Ordering::Relaxed);
        if bytes <= capacity || !is_shared(&self.member) {
            self.succeeded_at = Instant::now();
            return Ok(());
        }

        // A reader can stall, as in a pipe to a pager.
        let is_overdue = self.succeeded_at.elapsed() >= limits::AUDIT_RETENTION_INTERVAL;
        let lock = audit.archive.exclude_readers().map_err(audit.failed())?;
        if lock.is_none() && !is_overdue {
            return Ok(());
        }

        match self.share(capacity).await {
            Err(cause) if is_overdue && is_disk_full(&cause) => self.delete_oldest_file().await,
            shared => {
                log_deletions(&shared?, capacity);
                self.succeeded_at = Instant::now();
                Ok(())
            }
        }
    }

    async fn share(&self, capacity: u64) -> Result<Deletions, NodeError> {
        let region = self.config.get().region();
        let stop = self.member.stop.clone();
        let Some(key) = stop.run_until_cancelled(key::audit_key(&self.member, &region)).await.transpose()? else {
            return Ok(Deletions::new());
        };

        let audit = &self.member.audit;
        let vault = self.member.vault.clone();
        let census = self.census.clone();
        let shared = audit.run(move |archive| {
            let sign = |header: &[u8]| sign(&vault, &region, &key, header);
            let mut census = census.lock().unwrap_or_else(PoisonError::into_inner);
            archive.share_space(&mut census, capacity, &sign, &|| stop.is_cancelled())
        });
        shared.await.map_err(audit.failed())
    }

    /// The last resort: a node that cannot write records serves no account.
    async fn delete_oldest_file(&self) -> Result<(), NodeError> {
        let audit = &self.member.audit;
        let removed = audit.run(|archive| archive.retain(i64::MIN, archive.bytes().saturating_sub(1))).await;
        if let Some(last) = removed.map_err(audit.failed())?.last() {
            tracing::error!(until = %time(last.to), "deleted audit records of all accounts: the disk has no room for an excerpt");
        }
        Ok(())
    }
}

fn is_disk_full(error: &NodeError) -> bool {
    matches!(error, NodeError::File { cause, .. } if matches!(cause.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded))
}

fn log_deletions(deletions: &Deletions, capacity: u64) {
    let Some(until) = deletions.values().map(|period| period.to).max() else { return };
    tracing::warn!(
        accounts = ?deletions.keys(),
        until = %time(until),
        bytes = capacity,
        "deleted audit records before their retention ended: they exceed their share of [limits] audit_bytes"
    );
}
