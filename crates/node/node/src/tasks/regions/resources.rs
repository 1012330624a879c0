//! Finds the resources of all services that have a counterpart in a Region.

use super::error::RegionError;
use crate::base::limits;
use crate::base::messages::v1::RegionResource;
use crate::state::member::Member;
use operation::replicated::{Replicated, Shared};
use state_machine::{Region, Replica as _};
use std::fmt;
use std::sync::Arc;

/// A shared resource with its service.
#[derive(Clone)]
pub(super) struct Resource {
    pub(super) service: Arc<dyn Replicated>,
    pub(super) shared: Shared,
}

impl Resource {
    /// Its line in a report.
    pub(super) fn with_text(&self, text: &str) -> RegionResource {
        RegionResource {
            kind: self.service.kind().to_owned(),
            account: self.shared.account.to_string(),
            name: self.shared.name.clone(),
            text: text.chars().take(limits::REGION_DIFFERENCE_CHARS_MAX).collect(),
        }
    }
}

impl fmt::Display for Resource {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {} of account {}", self.service.kind(), self.shared.name, self.shared.account)
    }
}

pub(super) fn services(member: &Member) -> Result<Vec<Arc<dyn Replicated>>, RegionError> {
    Ok(member.jobs.get().ok_or(RegionError::NotRunning)?.replicated())
}

/// Every resource with a counterpart in `region`, behind a read barrier.
pub(super) async fn shared_with(member: &Member, region: &Region) -> Result<Vec<Resource>, RegionError> {
    drop(member.node.read().await?);
    let services = services(member)?;
    let node = member.node.clone();
    let region = region.clone();
    let scan = move || {
        let view = node.local();
        let mut resources = Vec::new();
        for service in services {
            let shared = service.shared_with(&*view, &region);
            resources.extend(shared.into_iter().map(|shared| Resource { service: service.clone(), shared }));
        }
        resources
    };
    tokio::task::spawn_blocking(scan).await.map_err(|_| RegionError::NotRunning)
}

/// The resources of a stored report.
pub(super) fn named_in(member: &Member, lines: &[RegionResource]) -> Result<Vec<Resource>, RegionError> {
    let services = services(member)?;
    let resource = |line: &RegionResource| {
        let service = services.iter().find(|service| service.kind() == line.kind)?.clone();
        Some(Resource { service, shared: Shared { account: line.account.parse().ok()?, name: line.name.clone() } })
    };
    Ok(lines.iter().filter_map(resource).collect())
}
