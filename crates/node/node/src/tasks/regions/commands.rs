//! `lockstep operator region`: lists differences, gives up a lost Region, and takes it back. Each command can be repeated.

use super::error::RegionError;
use super::resources::{self, Resource};
use crate::base::limits;
use crate::base::messages::v1::{
    ChangeRegionRequest, ListRegionsResponse, RecordComparison, RegionChange, RegionComparison, RegionReport,
    RegionResource, Removal, SetRegionRemoval,
};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::standing::{self, Standing};
use operation::replicated::{comparison_rows, regions_in, removal_rows};
use state_machine::{Region, Replica as _, View, cluster, feature_level};
use std::collections::BTreeSet;
use tokio::time::{Instant, sleep};

pub(crate) async fn list(member: &Member) -> Result<ListRegionsResponse, RegionError> {
    let view = member.node.read().await?;
    let report = |region: Region| {
        let standing = Standing::observed(&*view, &member.peer_clusters, &region);
        let last = standing::comparison(&*view, region.as_str()).filter(|_| standing == Standing::Differs);
        let RegionComparison { differences, unlisted, .. } = last.unwrap_or_default();
        RegionReport { region: region.to_string(), state: standing.name().to_owned(), resources: differences, unlisted }
    };
    Ok(ListRegionsResponse { regions: known_regions(member, &*view).into_iter().map(report).collect() })
}

pub(crate) async fn change(member: &Member, request: &ChangeRegionRequest) -> Result<RegionReport, RegionError> {
    member.require_level(feature_level::COMPARED_REGIONS)?;
    let region = find_region(member, &request.region).await?;
    let resources = match request.change() {
        RegionChange::Remove => remove(member, &region).await?,
        RegionChange::Merge => merge(member, &region).await.map(|()| Vec::new())?,
        RegionChange::Dismiss => dismiss(member, &region).await?,
        RegionChange::Unspecified => return Err(RegionError::UnknownChange),
    };

    // Another operator's command may have come in between.
    let standing = Standing::of(&*member.node.read().await?, region.as_str());
    let is_reached = match request.change() {
        RegionChange::Remove => standing == Standing::Removed,
        RegionChange::Merge => !matches!(standing, Standing::Removed | Standing::Merging),
        _ => standing == Standing::Compared,
    };
    if !is_reached {
        return Err(RegionError::WrongState { region, state: standing.name() });
    }
    Ok(RegionReport { region: region.to_string(), state: standing.name().to_owned(), resources, unlisted: 0 })
}

fn known_regions(member: &Member, view: &dyn View) -> BTreeSet<Region> {
    let configured = member.peer_clusters.links().map(|(region, _)| region.clone());
    configured.chain(regions_in(view, &comparison_rows())).chain(regions_in(view, &removal_rows())).collect()
}

/// The Region of a present or previous peer cluster.
async fn find_region(member: &Member, name: &str) -> Result<Region, RegionError> {
    let unknown = || RegionError::Unknown(name.to_owned());
    let region: Region = name.parse().map_err(|_| unknown())?;
    if known_regions(member, &*member.node.read().await?).contains(&region) {
        return Ok(region);
    }

    // A peer that left the configuration under an earlier release is named only by resources. So are the other Regions of a
    // development cluster, which cannot be lost on their own.
    let is_dev = cluster::is_dev(&*member.node.local());
    if is_dev || resources::shared_with(member, &region).await?.is_empty() { Err(unknown()) } else { Ok(region) }
}

/// Sends a heartbeat. The error says why the Region does not respond.
async fn probe(member: &Member, region: &Region) -> Result<(), RegionError> {
    if member.is_isolated() {
        return Err(RegionError::Isolated);
    }
    let link = member.peer_clusters.link(region).ok_or_else(|| RegionError::NotConfigured(region.clone()))?;
    match link.heartbeat(&member.own_identity).await {
        Heard::Failed(cause) => Err(RegionError::Silent { region: region.clone(), cause }),
        _ => Ok(()),
    }
}

async fn remove(member: &Member, region: &Region) -> Result<Vec<RegionResource>, RegionError> {
    let removal = standing::removal(&*member.node.local(), region.as_str());
    if removal == Removal::None && probe(member, region).await.is_ok() {
        return Err(RegionError::Responds(region.clone()));
    }
    // The rejection comes first, so that the Region cannot add itself to a key again.
    set_removal(member, region, Removal::Removed).await?;

    let mut lines = Vec::new();
    for resource in resources::shared_with(member, region).await? {
        let outcome = resource.service.give_up(region, &resource.shared).await.map_err(|fault| {
            RegionError::NotGivenUp { region: region.clone(), resource: resource.to_string(), cause: fault.message }
        })?;
        lines.push(resource.with_text(outcome));
    }
    Ok(lines)
}

async fn merge(member: &Member, region: &Region) -> Result<(), RegionError> {
    probe(member, region).await?;
    set_removal(member, region, Removal::Merging).await?;

    // The other Region sends its material from its due queue, so the first attempt only asks for it.
    let deadline = Instant::now() + limits::REGION_MERGE_TIMEOUT;
    while let Err(error) = merge_material(member, region).await {
        if Instant::now() >= deadline {
            return Err(error);
        }
        sleep(node_base::limits::JOB_INTERVAL).await;
    }
    set_removal(member, region, Removal::None).await
}

/// Succeeds if this cluster has all material that the Region has for its keys.
async fn merge_material(member: &Member, region: &Region) -> Result<(), RegionError> {
    let not_merged = |cause: String| RegionError::NotMerged { region: region.clone(), cause };
    for service in resources::services(member)? {
        let mut incomplete = service.merge_material(region).await.map_err(|fault| not_merged(fault.message))?;
        if let Some(shared) = incomplete.pop() {
            return Err(not_merged(format!(
                "{} lacks material, or has two primary keys",
                Resource { service, shared }
            )));
        }
    }
    Ok(())
}

async fn set_removal(member: &Member, region: &Region, removal: Removal) -> Result<(), RegionError> {
    Ok(member.propose(SetRegionRemoval { region: region.to_string(), removal: removal.into() }).await?)
}

/// Stops reporting the differences, until the next comparison. Returns them.
async fn dismiss(member: &Member, region: &Region) -> Result<Vec<RegionResource>, RegionError> {
    let last = {
        let view = member.node.read().await?;
        standing::comparison(&*view, region.as_str())
            .filter(|_| Standing::of(&*view, region.as_str()) == Standing::Differs)
    };
    let Some(mut comparison) = last else { return Ok(Vec::new()) };

    let dismissed = std::mem::take(&mut comparison.differences);
    comparison.unlisted = 0;
    member.propose(RecordComparison { region: region.to_string(), comparison: Some(comparison) }).await?;
    Ok(dismissed)
}
