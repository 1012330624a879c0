//! The leader compares all shared resources with a peer cluster, once for each pair of incarnations.
//!
//! Both leaders learn of a fork from the heartbeats, and each compares the resources in its own tables. So a resource that only one
//! side has is found, too. Progress is kept in memory, and a new leader starts over. Differences that need a person are stored,
//! and checked again until they are gone.
//!
//! `docs/decisions/0200-replicas-are-compared-after-a-fork.md` has the reasons.

use super::error::RegionError;
use super::resources::{self, Resource};
use crate::base::limits;
use crate::base::messages::v1::{RecordComparison, RegionComparison, RegionResource, RequestComparison};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::link::Link;
use crate::state::peer_clusters::standing;
use futures::future::{join, join_all};
use node_base::pace;
use operation::RegionCommand;
use operation::replicated::{self, Agreement};
use prost::Message as _;
use state_machine::feature_level::{self, COMPARED_REGIONS};
use state_machine::{Command as _, Region, Replica as _};
use std::sync::Arc;
use tokio::time::Instant;

/// Runs until it is dropped.
pub(crate) async fn run(member: Arc<Member>) {
    let mut peers = Vec::new();
    for (region, link) in member.peer_clusters.links() {
        peers.push(Peer { member: &member, region, link, recheck_at: Instant::now() }.follow());
    }
    join(join_all(peers), offer_key_material(&member)).await;
}

/// Starts the exchange of key material once in each incarnation. It needs no heartbeat, so it also reaches the Regions of this
/// process, and clusters of release 0.3.0.
async fn offer_key_material(member: &Member) {
    let peers: Vec<String> = member.peer_clusters.links().map(|(region, _)| region.to_string()).collect();
    loop {
        let pending = member.leads().then(|| kms::pending_comparison(&*member.node.local(), peers.clone()));
        if let Some(command) = pending.flatten() {
            let _ = member.propose(command).await;
        }
        pace::sleep(node_base::limits::IDLE_INTERVAL).await;
    }
}

struct Peer<'a> {
    member: &'a Member,
    region: &'a Region,
    link: &'a Link,
    /// When the stored differences are checked next.
    recheck_at: Instant,
}

impl Peer<'_> {
    async fn follow(mut self) {
        let mut logged = None;
        loop {
            pace::sleep(node_base::limits::JOB_INTERVAL).await;
            let failure = self.step().await.err().map(|cause| cause.to_string());
            if failure.is_some() && failure != logged {
                tracing::warn!(region = %self.region, cause = failure, "failed to compare with another Region");
            }
            logged = failure;
        }
    }

    async fn step(&mut self) -> Result<(), RegionError> {
        // Store a fork or a rejection first, so that no node shows a replica as `InSync` meanwhile.
        let Some(current) = self.current() else { return Ok(()) };
        if self.stored().map_or(current.is_rejected, |stored| stored != current) {
            self.record(current).await?;
        }

        match self.current() {
            Some(current) if !current.is_complete => self.compare_all(current).await,
            Some(current) if !current.differences.is_empty() && Instant::now() >= self.recheck_at => {
                self.recheck(current).await
            }
            _ => Ok(()),
        }
    }

    fn stored(&self) -> Option<RegionComparison> {
        standing::comparison(&*self.member.node.local(), self.region.as_str())
    }

    /// The comparison of the present incarnations: the stored one, or a new one. `None` if this node cannot compare now.
    fn current(&self) -> Option<RegionComparison> {
        let Heard::Beat(beat) = self.link.heard() else { return None };
        let view = self.member.node.local();
        // An older peer would let a restored primary overwrite its replicas.
        let has_level = feature_level::of(&*view).min(beat.feature_level) >= COMPARED_REGIONS;
        if !has_level
            || !self.member.leads()
            || self.member.is_isolated()
            || replicated::is_removed(&*view, self.region.as_str())
        {
            return None;
        }

        let stored = self.stored().unwrap_or_default();
        let mut current = RegionComparison {
            own_incarnation_id: replicated::incarnation_id(&*view),
            peer_cluster_id: beat.cluster_id,
            peer_incarnation_id: beat.incarnation_id,
            ..stored.clone()
        };
        current.is_complete &= current == stored;
        // Whatever the Region did while it rejected this one is found by a comparison afterwards.
        current.is_rejected = beat.has_removed_caller;
        current.is_complete &= current.is_rejected || !stored.is_rejected;
        Some(current)
    }

    async fn compare_all(&self, current: RegionComparison) -> Result<(), RegionError> {
        if current.asks_peer {
            let request = RequestComparison { region: self.member.identity.region.clone() };
            let command = RegionCommand { kind: RequestComparison::KIND, body: request.encode_to_vec() };
            let response = self.link.apply(&self.member.own_identity, command).await;
            response.map_err(|cause| RegionError::Silent { region: self.region.clone(), cause: cause.to_string() })?;
        }

        let resources = resources::shared_with(self.member, self.region).await?;
        let Some(mut differences) = self.differences(&current, resources).await else { return Ok(()) };
        tracing::info!(region = %self.region, differences = differences.len(), "compared the replicas with another Region");

        let unlisted = differences.len().saturating_sub(limits::REGION_DIFFERENCES_MAX) as u64;
        differences.truncate(limits::REGION_DIFFERENCES_MAX);
        self.record(RegionComparison { is_complete: true, asks_peer: false, differences, unlisted, ..current }).await
    }

    async fn recheck(&mut self, current: RegionComparison) -> Result<(), RegionError> {
        let resources = resources::named_in(self.member, &current.differences)?;
        let Some(differences) = self.differences(&current, resources).await else { return Ok(()) };
        let count = u32::try_from(differences.len()).expect("few differences are stored");
        self.recheck_at = Instant::now() + limits::REGION_RECHECK_PAUSE * count;
        if differences == current.differences {
            return Ok(());
        }

        // Only another full comparison finds those that did not fit.
        let is_complete = !differences.is_empty() || current.unlisted == 0;
        self.record(RegionComparison { is_complete, differences, ..current }).await
    }

    /// Compares resources, and retries those that fail. `None` if `current` has become obsolete meanwhile.
    async fn differences(
        &self,
        current: &RegionComparison,
        mut remaining: Vec<Resource>,
    ) -> Option<Vec<RegionResource>> {
        let mut differences = Vec::new();
        let mut has_logged = false;
        loop {
            let mut failed = Vec::new();
            for batch in remaining.chunks(limits::COMPARISONS_AT_ONCE) {
                if self.current()? != *current {
                    return None;
                }
                let comparisons: Vec<_> =
                    batch.iter().map(|resource| resource.service.compare(self.region, &resource.shared)).collect();
                let results = join_all(comparisons).await;
                for (resource, result) in batch.iter().zip(results) {
                    match result {
                        Ok(Agreement::Agrees) => {}
                        Ok(Agreement::Differs(text)) => differences.push(resource.with_text(&text)),
                        Err(fault) => {
                            if !std::mem::replace(&mut has_logged, true) {
                                tracing::warn!(region = %self.region, %resource, cause = %fault.message, "failed to compare a resource, retrying");
                            }
                            failed.push(resource.clone());
                        }
                    }
                }
            }

            if failed.is_empty() {
                return Some(differences);
            }
            remaining = failed;
            pace::sleep(node_base::limits::JOB_INTERVAL).await;
        }
    }

    async fn record(&self, comparison: RegionComparison) -> Result<(), RegionError> {
        let command = RecordComparison { region: self.region.to_string(), comparison: Some(comparison) };
        Ok(self.member.propose(command).await?)
    }
}
