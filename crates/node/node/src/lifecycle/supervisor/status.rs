//! A node's readiness, status and problems.

use super::Supervisor;
use crate::base::commit::commit;
use crate::base::messages::v1::{Phase, StatusResponse};
use crate::lifecycle::start::migration;
use crate::tasks::cluster::membership::status;
use node_base::log_writer;
use node_base::problems::{Found, Problem};
use node_disk::space;
use raft::DiskSpace;
use state_machine::feature_level;
use std::sync::atomic::Ordering;

impl Supervisor {
    /// Why this node should get no requests; `None` when it is ready.
    pub(crate) fn unready(&self) -> Option<String> {
        self.phase_and_unready_reason().1
    }

    /// The node's phase, and why it should get no requests. Both come from one reading, so they agree while the node starts.
    fn phase_and_unready_reason(&self) -> (Phase, Option<String>) {
        // Read this before the member and the failure. Otherwise, a start that ends between the reads would make the
        // node look empty.
        let is_starting = !self.directory_read.initialized() || self.starting.try_lock().is_err();
        let failure = self.start_failure();

        if let Some(member) = self.member() {
            let phase = if self.stop.is_cancelled() { Phase::Draining } else { Phase::Member };
            let migrating = self.is_migrating.load(Ordering::Acquire).then(|| migration::UNREADY.to_owned());
            return (phase, migrating.or_else(|| member.unready()).or_else(|| self.client_port.closed()));
        }

        let (phase, reason) = match failure {
            Some(failure) => (failure.phase(), failure.reason()),
            None if is_starting => (Phase::Starting, "the node is starting".to_owned()),
            None => (Phase::Empty, "the node is empty: use lockstep operator init or join".to_owned()),
        };
        (phase, Some(reason))
    }

    /// The node's status.
    pub(crate) fn status(&self) -> StatusResponse {
        let (phase, unready) = self.phase_and_unready_reason();
        let problems: Vec<String> =
            self.problems().into_values().filter(|text| Some(text) != unready.as_ref()).collect();
        let (disk_bytes, disk_free_bytes) = space::size_and_free(&self.config().data_dir).unwrap_or_default();
        StatusResponse {
            name: self.config().name.clone(),
            zone: self.config().zone.clone(),
            region: self.config().region.clone(),
            pid: std::process::id(),
            endpoint: self.config().clients_url(),
            metrics: self.config().metrics_url(),
            phase: phase.into(),
            ready: unready.is_none(),
            reason: unready.unwrap_or_default(),
            membership: self.member().map(|member| status::membership(member)),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            commit: commit().unwrap_or_default().to_owned(),
            disk_full: self.member().is_some_and(|member| member.node.disk_space() != DiskSpace::Enough),
            other_regions: self.member().map_or_else(Vec::new, |member| status::other_regions(member)),
            disk_bytes,
            disk_free_bytes,
            disk_encryption: self.member().map(|member| member.disk_encryption()),
            certificate_ends_at: self.member().map_or(0, |member| member.own_identity.certificate_ends_at()),
            feature_level: feature_level::newest(),
            warning: problems.join("; "),
            shared_options: self.config().shared_options().collect(),
            removed: self.member().is_some_and(|member| member.is_removed()),
            superseded: self.member().is_some_and(|member| member.superseded.get().is_some()),
            progress: self.member().map_or(&self.stages, |member| &member.stages).running(),
            audit: self.member().and_then(|member| member.audit.status()),
        }
    }

    /// What an operator has to fix although the node may be ready.
    pub(crate) fn problems(&self) -> Found {
        let mut found = self.client_port.problems();
        found.extend(log_writer::stderr().problem().map(|text| (Problem::Log, text)));
        found.extend(self.member().map(|member| status::problems(member)).unwrap_or_default());
        found
    }
}
