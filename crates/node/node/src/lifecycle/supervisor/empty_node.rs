//! Makes an empty node a member: by bootstrap, join or restore.

use super::Supervisor;
use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{
    InitResponse, JoinResponse, ListBackupsResponse, RestoreSnapshotRequest, RestoreSnapshotResponse,
};
use crate::lifecycle::start::bootstrap::{BootstrapOptions, bootstrap};
use crate::lifecycle::start::join::join;
use crate::lifecycle::start::restore::{RestoreOptions, blocking_reader, restore};
use crypto::{RootKey, RootSeal};
use node_backup::{SnapshotFile, presence, shares_mac};
use node_keys::identity::Identity;
use node_keys::seal::FileOpener;
use recovery::restore::RestoreLog;
use state_machine::Replica as _;
use std::io::{BufReader, Read};
use std::sync::Arc;
use tonic::Streaming;

impl Supervisor {
    /// Makes a cluster of this empty node.
    pub(crate) async fn init(&self, options: BootstrapOptions) -> Result<InitResponse, NodeError> {
        let _claim = self.claim_empty_node().await?;
        let mac_keys = shares_mac::required_keys(&self.config().seal, &self.shares)?;
        let options = BootstrapOptions { mac_keys, ..options };
        let ports = self.take_ports().await?;
        let new_cluster = bootstrap(&self.config(), &self.directory, ports.peers, self.clock.clone(), options).await?;
        let response = InitResponse {
            cluster_id: new_cluster.member.cluster().to_string(),
            node_id: new_cluster.member.identity.node.0,
            region: self.config().region.clone(),
            root_credential: new_cluster.root_credential,
        };
        self.serve_member(new_cluster.member, ports.clients);
        Ok(response)
    }

    /// Makes this empty node a member of a cluster.
    pub(crate) async fn join(&self, token: &str) -> Result<JoinResponse, NodeError> {
        let _claim = self.claim_empty_node().await?;
        let ports = self.take_ports().await?;
        let member =
            join(&self.config(), &self.directory, ports.peers, self.clock.clone(), token, &self.shares).await?;
        let response = JoinResponse { cluster_id: member.cluster().to_string(), node_id: member.identity.node.0 };
        self.serve_member(member, ports.clients);
        Ok(response)
    }

    /// Makes a cluster of this empty node from a snapshot file of the operator.
    pub(crate) async fn restore(
        &self,
        options: RestoreOptions,
        pieces: Streaming<RestoreSnapshotRequest>,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        self.restore_file(options, &self.file_opener(), blocking_reader(pieces)).await
    }

    /// Makes a cluster of this empty node from the last scheduled backup that was saved at `at` or before.
    pub(crate) async fn restore_backup(
        &self,
        at: Option<u64>,
        options: RestoreOptions,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        if self.member().is_some_and(|member| !member.is_removed()) {
            let advice =
                "--secret, --parameter, --path, --key and --account restore single resources of a running cluster";
            return Err(NodeError::Refused(format!("this node belongs to a cluster already: {advice}")));
        }

        let opener = self.file_opener();
        let found = node_backup::find(&self.config(), &opener, at).await?;

        // The file exists only in a pipe of this process, so its root key needs no stanzas.
        let seal = RootSeal::new(RootKey::generate(), &[], Vec::new()).map_err(NodeError::crypto("making the seal"))?;
        let SnapshotFile { file, failure } = found.into_snapshot_file(&seal, &self.stages)?;
        let opener = opener.with_roots(Arc::new(seal));
        self.restore_file(options, &opener, BufReader::new(file)).await.map_err(|cause| failure.explain(cause))
    }

    /// The scheduled backups, as the bucket has them.
    pub(crate) async fn list_backups(&self) -> Result<ListBackupsResponse, NodeError> {
        match self.member() {
            Some(member) => presence::list_backups(member, &self.config()).await,
            None => node_backup::presence::list_bucket(&self.config(), &self.file_opener()).await,
        }
    }

    async fn restore_file(
        &self,
        options: RestoreOptions,
        opener: &FileOpener<'_>,
        file: impl Read + Send + 'static,
    ) -> Result<RestoreSnapshotResponse, NodeError> {
        let _claim = self.claim_empty_node().await?;
        let ports = self.take_ports().await?;
        let clock = self.clock.clone();
        let restored = restore(&self.config(), &self.directory, ports.peers, clock, options, opener, file).await?;

        // The saved cluster may have had other shares, or none. That must not prevent a restore.
        if shares_mac::required_keys(&self.config().seal, &self.shares).is_err()
            && let Some(advice) = shares_mac::missing_required_mac(&restored.member)
        {
            opener.warn(advice);
        }

        let Identity { cluster, incarnation, node, region, .. } = restored.member.identity.clone();
        let account = state_machine::cluster::record(&restored.member.node.local()).unwrap_or_default().default_account;
        self.serve_member(restored.member, ports.clients);

        if let Ok(account) = account.parse() {
            let recorder = self.client_port.recorder();
            let region = self.config().region();
            let now = self.clock.now();
            let log = RestoreLog { recorder: &*recorder, region, account, now };
            log.record_cluster()
                .map_err(|cause| NodeError::Refused(format!("the cluster is restored and runs, but {cause}")))?;
        }

        Ok(RestoreSnapshotResponse {
            cluster_id: cluster.to_string(),
            incarnation: incarnation.to_string(),
            node_id: node.0,
            region,
            rows: restored.rows,
            applied: restored.applied,
            chain: hex::encode(restored.chain),
            saved_at: restored.saved_at,
            warnings: opener.warnings(),
        })
    }

    /// Holds the empty node for a bootstrap, join or restore. Waits until the directory has been read.
    pub(super) async fn claim_empty_node(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, NodeError> {
        let busy = || NodeError::Refused("a bootstrap or join is under way already".to_owned());
        if tokio::time::timeout(limits::BOOTSTRAP_TIMEOUT, self.directory_read.wait()).await.is_err() {
            return Err(NodeError::Refused("the node is starting".to_owned()));
        }

        let guard = self.starting.try_lock().map_err(|_| busy())?;
        if let Some(member) = self.member() {
            let belongs = "this node belongs to a cluster already";
            let removed = "this node was removed from its cluster. Stop it, move its data aside as in the runbook, and start it first";
            return Err(NodeError::Refused(if member.is_removed() { removed } else { belongs }.to_owned()));
        }
        if let Some(start_failure) = self.start_failure() {
            return Err(NodeError::Refused(start_failure.reason()));
        }
        if self.directory.bootstrap_marker().exists() {
            return Err(self.interrupted_bootstrap());
        }
        Ok(guard)
    }
}
