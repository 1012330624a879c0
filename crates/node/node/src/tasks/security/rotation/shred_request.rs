//! The node's side of `lockstep operator shred`: begins a run, waits for its end, and reports what the run does not reach.

use super::root_key;
use super::shredding::{holders_of_epoch, node_name, propose, still_held};
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{ReplaceRootKeys, ShredResponse};
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::security::{deleted_values, key_inventory};
use node_records::root_keys;
use state_machine::shredding::{self, BeginShred, ShredRun};
use state_machine::{Command as _, ProposeError, Replica as _, cluster};
use std::time::Duration;
use tokio::time::{Instant, sleep};

impl Member {
    /// Shreds everything that was deleted until now, and waits for the end of the run and of its rekey.
    ///
    /// # Errors
    /// When a node may still have a key that decrypts it. The run goes on.
    pub(crate) async fn shred(&self) -> Result<ShredResponse, NodeError> {
        let overdue_secrets = self.await_due_secrets().await?;

        // Runs that have ended have older epochs, but can have the same time.
        let epoch = cluster::keyring(&self.node.local()).unwrap_or_default().newest_epoch;
        let replaces_root_keys = self.require_level(ReplaceRootKeys::LEVEL).is_ok();
        let began_at = match replaces_root_keys {
            true => {
                self.reject_broken_seals().await?;
                propose(self, ReplaceRootKeys {}).await?.began_at
            }
            false => propose(self, BeginShred { at_once: true }).await?.began_at,
        };
        faults::point("node.shredding.begun");
        let run = self.await_shred_run(|run| run.began_at >= began_at && run.epoch >= epoch).await?;

        let now = self.time().as_millis();
        let view = self.node.local();
        Ok(ShredResponse {
            shredded_at: run.ended_at,
            values_shredded: deleted_values::has_requested_rekey(&*view, &run),
            in_backups_until: key_inventory::in_backups_until(&view, run.ended_at, now),
            overdue_secrets,
            // The run has waited for every node's report.
            root_keys_replaced: replaces_root_keys,
        })
    }

    /// Waits until the leader has deleted the secrets whose recovery window is over. Returns how many are left.
    async fn await_due_secrets(&self) -> Result<u64, NodeError> {
        let deadline = Instant::now() + limits::DUE_SECRETS_TIMEOUT;
        self.node.read().await.map_err(ProposeError::from)?;
        let now = self.time();
        loop {
            let overdue = secretsmanager::overdue_deletions(&*self.node.local(), now);
            // While the time is in doubt, the deletions wait.
            if overdue == 0 || self.hold().is_some() || Instant::now() >= deadline {
                return Ok(overdue as u64);
            }
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    async fn await_shred_run(&self, is_own: impl Fn(&ShredRun) -> bool) -> Result<ShredRun, NodeError> {
        let started_at = Instant::now();
        let mut checked_at = started_at;
        loop {
            let run = shredding::last_run(&self.node.local()).filter(&is_own);
            // This view must not be older than that of the run, which requests its rekey before it ends.
            let is_rekeyed = deleted_values::pending_nodes(&*self.node.local()).is_empty()
                || faults::planted(faults::Bug::ShredUnasked);
            if let Some(run) = run.filter(|run| run.ended_at > 0 && is_rekeyed) {
                return Ok(run);
            }

            if checked_at.elapsed() >= limits::SHRED_TIMEOUT {
                self.check_rekeying(run, started_at.elapsed()).await?;
                checked_at = Instant::now();
            }
            sleep(node_base::limits::RECONCILE_INTERVAL).await;
        }
    }

    /// Succeeds if a slow run only waits for nodes to rewrite their disks. Otherwise the error names what it waits for.
    async fn check_rekeying(&self, run: Option<ShredRun>, waited: Duration) -> Result<(), NodeError> {
        const GOES_ON: &str = "the run goes on; see `lockstep status` and the leader's log";

        self.reject_unreplaced_root_keys().await?;

        // Every node needs the old epochs until they are retired.
        let oldest_epoch = cluster::keyring(&self.node.local()).unwrap_or_default().oldest_epoch;
        let run = run.filter(|run| run.epoch < oldest_epoch).ok_or_else(|| NodeError::Refused(GOES_ON.to_owned()))?;
        let holders = holders_of_epoch(self, run.epoch).await?;
        if !holders.is_empty() {
            return Err(still_held(&holders));
        }
        let without_root_key = root_keys::pending_nodes(&self.node.local());
        if !without_root_key.is_empty() {
            return Err(root_key::unreplaced(&without_root_key));
        }

        let mut obstacles = self.rekey_problems().await;
        if obstacles.is_empty() && waited < limits::SHRED_REKEY_TIMEOUT {
            return Ok(());
        }
        let pending = deleted_values::pending_nodes(&*self.node.local());
        obstacles.extend(pending.iter().map(|node| format!("{} can still decrypt deleted values", node_name(node))));
        obstacles.push(GOES_ON.to_owned());
        Err(NodeError::Refused(obstacles.join("; ")))
    }

    /// Why nodes fail to replace their disk keys.
    async fn rekey_problems(&self) -> Vec<String> {
        let peers = status::of_peers(self).await.into_iter().filter_map(|peer| peer.status);
        let of_peers = peers.filter_map(|peer| Some(format!("{}: {}", peer.name, peer.disk_encryption?.problem?)));
        self.disk_encryption().problem.into_iter().chain(of_peers).collect()
    }
}
