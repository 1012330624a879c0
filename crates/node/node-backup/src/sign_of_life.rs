//! The leader writes a heartbeat to the backup bucket, so that a restore can tell that the cluster still runs.
//! Asking the members in the backup is not enough: the cluster may have replaced all of them.

use crate::snapshot_file::RESTORE_ADVICE;
use crate::{limits, storage};
use futures::future::BoxFuture;
use node_base::{NodeError, pace};
use node_config::{Config, LiveConfig};
use node_state::MemberState;
use raft::ClusterId;
use recovery::backup::objects::directory_of;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

const OBJECT: &str = "alive";

/// Periodically writes the current time to the heartbeat object, while this node leads.
pub fn keep(member: Arc<MemberState>, config: LiveConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        loop {
            pace::sleep(limits::BUCKET_CHECK_INTERVAL).await;
            let objects =
                storage::backup_objects(&config.get(), directory_of(member.cluster(), member.identity.incarnation));
            if let Some(objects) =
                objects.filter(|_| member.leads() && member.unready().is_none() && !member.is_isolated())
            {
                // The schedule reports a bucket that fails.
                let _ = objects.put(OBJECT, recovery::time(member.clock.now().as_millis()).into_bytes()).await;
            }
        }
    })
}

/// True if the heartbeat of the newest incarnation changes within `SIGN_OF_LIFE_WAIT`. Waiting for a change, instead of
/// checking the heartbeat's age, works even if a clock is wrong.
pub(crate) async fn is_alive(config: &Config, cluster: ClusterId) -> bool {
    let changes = async {
        let bucket = storage::backup_objects(config, String::new())?;
        let index = bucket.index().await.ok()?.filter(|index| index.cluster_id == cluster.to_string())?;
        let objects = bucket.in_directory(index.folder).of_incarnation();

        let first = objects.find(OBJECT).await.ok()?;
        while !objects.find(OBJECT).await.is_ok_and(|later| later != first) {
            sleep(limits::BACKUP_INTERVAL).await;
        }
        Some(())
    };
    timeout(limits::SIGN_OF_LIFE_WAIT, changes).await == Ok(Some(()))
}

/// Rejects a restore beside a cluster that runs.
pub fn reject_if_alive(config: &Config, cluster: ClusterId) -> BoxFuture<'_, Result<(), NodeError>> {
    Box::pin(async move {
        if is_alive(config, cluster).await {
            return Err(NodeError::Refused(format!(
                "the cluster still runs: its leader writes to the bucket. {RESTORE_ADVICE}"
            )));
        }
        Ok(())
    })
}
