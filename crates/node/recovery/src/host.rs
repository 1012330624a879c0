//! What a restore needs of the node on which it runs.

use crate::progress::Stages;
use crate::{HostError, RestoreError};
use async_trait::async_trait;
use crypto::Vault;
use state_machine::{Clock, Command, Replica, RequestId, feature_level};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// A running member of a cluster.
#[async_trait]
pub trait Host: Send + Sync {
    /// The cluster's tables and log.
    fn replica(&self) -> &dyn Replica;
    /// The cluster's keyring.
    fn vault(&self) -> &Arc<Vault>;
    /// The node's clock.
    fn clock(&self) -> &dyn Clock;
    /// The name of the cluster's Region.
    fn region(&self) -> &str;
    /// Where long steps report their progress.
    fn stages(&self) -> &Stages;
    /// Cancelled when the node is told to stop.
    fn stopping(&self) -> &CancellationToken;
    /// Disables an access key as `operator credential disable` does.
    async fn disable_access_key(&self, id: &str) -> Result<(), HostError>;
}

impl dyn Host + '_ {
    /// Rejects work of a feature level that the cluster has not reached.
    pub(crate) fn require_level(&self, level: u32) -> Result<(), RestoreError> {
        if feature_level::of(&*self.replica().local()) < level {
            return Err(RestoreError::UpgradeUnfinished);
        }
        Ok(())
    }

    /// Proposes a command, and waits until this node has applied it.
    pub(crate) async fn propose<C: Command>(&self, command: C) -> Result<C::Reply, RestoreError> {
        self.require_level(C::LEVEL)?;
        let reply = state_machine::propose(self.replica(), RequestId(crypto::random_bytes()), vec![], command).await?;
        // The command has taken effect even if the barrier fails.
        let _ = self.replica().read().await;
        reply.map_err(|refusal| RestoreError::Rejected { code: refusal.kind })
    }
}
