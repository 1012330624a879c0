//! Starts Regions at their first request. Each zone's process reports requests for Regions that it does not serve. This command
//! then adds a node for the Region to every zone, and forms a cluster of these nodes. The callers wait meanwhile.
//!
//! `docs/decisions/0011-several-regions-in-one-process.md` has the reasons.

use super::control::controller::Controller;
use super::layout::{Layout, Zone};
use super::limits;
use crate::status::{NodeStatus, ask};
use anyhow::{Context as _, Result, ensure};
use cli::output::complain;
use futures::future::join_all;
use node::v1::{AddRegionRequest, CreateJoinTokenRequest, FollowRegionRequestsRequest, InitRequest, JoinRequest};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep, timeout};

/// Validity of a join token, which is used immediately.
const TOKEN_SECONDS: u64 = 60;

/// Starts Regions until the command ends.
pub struct RegionStarter {
    data: PathBuf,
    controller: Arc<Controller>,
    state: Mutex<State>,
    /// Gets one permit for each successful connection to a zone's reports.
    connected_zones: Semaphore,
}

struct State {
    layout: Layout,
    /// Regions that are being started. True if the start must be retried, because a zone has come back meanwhile.
    starting: BTreeMap<String, bool>,
    /// Regions that have a cluster, even if all of its members are down. They must not get a second cluster.
    bootstrapped: BTreeSet<String>,
    /// The zone that was asked to bootstrap each new Region.
    bootstrap_zones: BTreeMap<String, String>,
}

impl RegionStarter {
    /// `layout` is that of a cluster whose Regions have all started.
    pub fn new(data: PathBuf, layout: Layout, controller: Arc<Controller>) -> Arc<Self> {
        let bootstrapped = layout.regions().into_iter().map(str::to_owned).collect();
        let state =
            Mutex::new(State { layout, starting: BTreeMap::new(), bootstrapped, bootstrap_zones: BTreeMap::new() });
        Arc::new(Self { data, controller, state, connected_zones: Semaphore::new(0) })
    }

    /// Follows the reports of every zone. Returns when all zones can report new Regions, or after a timeout.
    pub async fn follow_zones(self: &Arc<Self>) {
        let zones = self.state().layout.zones.len();
        for zone in 0..zones {
            tokio::spawn(self.clone().follow(zone));
        }
        tokio::spawn(self.clone().follow_heals());
        let every_zone = self.connected_zones.acquire_many(u32::try_from(zones).expect("at most seven"));
        let _ = timeout(limits::ZONE_RESPONDS_WITHIN, every_zone).await;
    }

    /// Starts the Regions that one zone reports. A zone that was down first gets the nodes of the Regions that started meanwhile.
    async fn follow(self: Arc<Self>, zone: usize) {
        loop {
            // An error means that the process has ended, or has not started yet.
            let _ = self.follow_process(zone).await;
            sleep(limits::ZONE_RETRY).await;
        }
    }

    async fn follow_process(self: &Arc<Self>, zone: usize) -> Result<()> {
        let socket = self.state().layout.zones[zone].node(0).socket;
        let mut admin = node::admin::connect(&socket).await?;
        let mut requests = admin.follow_region_requests(FollowRegionRequestsRequest {}).await?.into_inner();
        self.connected_zones.add_permits(1);

        self.start_missed_regions();

        while let Some(requested) = requests.message().await? {
            for region in requested.regions {
                tokio::spawn(self.clone().start(region));
            }
        }
        Ok(())
    }

    async fn follow_heals(self: Arc<Self>) {
        loop {
            self.controller.healed.notified().await;
            self.start_missed_regions();
        }
    }

    /// A zone may have missed Regions while it was down, paused or cut off. It always has the first one.
    fn start_missed_regions(self: &Arc<Self>) {
        let further: Vec<String> = self.state().layout.regions().into_iter().skip(1).map(str::to_owned).collect();
        for region in further {
            tokio::spawn(self.clone().start(region));
        }
    }

    /// Starts a Region. If another task is starting it, makes that task run once more instead.
    async fn start(self: Arc<Self>, region: String) {
        if let Some(needs_retry) = self.state().starting.get_mut(&region) {
            *needs_retry = true;
            return;
        }
        self.state().starting.insert(region.clone(), false);

        loop {
            if let Err(cause) = self.start_with_retries(&region).await {
                complain(&format!("{region} could not be started: {cause:#}"));
            }

            let mut state = self.state();
            // Clear the retry flag, and stop unless it was set during this attempt.
            if state.starting.insert(region.clone(), false) != Some(true) {
                state.starting.remove(&region);
                return;
            }
        }
    }

    async fn start_with_retries(&self, region: &str) -> Result<()> {
        let deadline = Instant::now() + limits::STARTS_WITHIN;
        loop {
            match self.start_in_every_zone(region).await {
                // A Region that has lost a zone may have an election.
                Err(_) if Instant::now() < deadline => sleep(limits::ZONE_RETRY).await,
                ended => return ended,
            }
        }
    }

    /// Starts the Region in the running zones that reach each other. The other zones follow when they are back.
    async fn start_in_every_zone(&self, region: &str) -> Result<()> {
        let (region_index, zones, account, is_bootstrapped) = {
            let mut state = self.state();
            let region_index = state.layout.find_or_add_region(&self.data, region)?;
            let is_bootstrapped = state.bootstrapped.contains(region);
            (region_index, state.layout.zones.clone(), state.layout.account.clone(), is_bootstrapped)
        };

        let connected = self.controller.connected_zones().await;
        let zones: Vec<Zone> = connected.into_iter().map(|index| zones[index].clone()).collect();
        let added = join_all(zones.iter().map(|zone| add_node(zone, region_index))).await;
        let mut up: Vec<(&Zone, NodeStatus)> =
            zones.iter().zip(added).filter_map(|(zone, status)| Some((zone, status?))).collect();
        // Empty nodes alone would bootstrap a second cluster for the Region.
        ensure!(
            !is_bootstrapped || up.iter().any(|(_, status)| is_member(status)),
            "every zone that has its data is down"
        );
        if !up.iter().any(|(_, status)| is_member(status)) {
            // Every attempt bootstraps in the same zone, because a fault may have hidden the success of the last one.
            let first_up = up.first().context("no zone is up")?.0.name.clone();
            let chosen = self.state().bootstrap_zones.entry(region.to_owned()).or_insert(first_up).clone();
            let position = up.iter().position(|(zone, _)| zone.name == chosen);
            up.swap(0, position.with_context(|| format!("zone {chosen} has begun the bootstrap, and is down"))?);
        }
        form_cluster(&up, region_index, &account).await?;
        self.state().bootstrapped.insert(region.to_owned());
        Ok(())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Adds a node for the Region with this index to a zone's process, unless it has one. `None` if the zone is down.
async fn add_node(zone: &Zone, region_index: usize) -> Option<NodeStatus> {
    // Index 0 is the first Region, which is not in `further`.
    let hosted = zone.further[region_index - 1].clone();
    let request = AddRegionRequest {
        region: hosted.region,
        name: hosted.name,
        zone: hosted.zone,
        data_dir: hosted.data_dir.to_string_lossy().into_owned(),
        peers: hosted.peers.to_string(),
    };

    let added = async {
        let mut admin = node::admin::connect(&zone.node(0).socket).await.ok()?;
        match admin.add_region(request).await {
            Ok(_) => Some(wait_settled(zone, region_index).await),
            Err(status) => {
                complain(&rejected(zone, &status).to_string());
                None
            }
        }
    };
    // A paused process accepts the connection and does not respond.
    timeout(limits::ZONE_RESPONDS_WITHIN, added).await.ok().flatten()
}

/// Waits until the node has read its directory, because the process may have just started.
async fn wait_settled(zone: &Zone, region_index: usize) -> NodeStatus {
    loop {
        let status = ask(&zone.node(region_index)).await;
        if matches!(status.phase.as_deref(), Some("empty" | "member")) {
            return status;
        }
        sleep(limits::STATUS_POLL_INTERVAL).await;
    }
}

/// Forms one cluster of a Region's nodes. Empty nodes join the others. If all nodes are empty, the first one creates the cluster.
///
/// # Errors
/// If a node rejects the request.
pub async fn form_cluster(nodes: &[(&Zone, NodeStatus)], region_index: usize, account: &str) -> Result<()> {
    let first = nodes.iter().find(|(_, status)| is_member(status)).or(nodes.first()).context("no zone is up")?.0;
    for (zone, status) in nodes {
        if is_member(status) {
            continue;
        }
        if zone.name == first.name {
            let request = InitRequest { dev: true, account: account.to_owned(), ..InitRequest::default() };
            let response = node::admin::connect(&first.node(region_index).socket).await?.init(request).await;
            response.map_err(|status| rejected(first, &status))?;
        } else {
            join(first, zone, region_index).await?;
        }
    }
    Ok(())
}

fn is_member(status: &NodeStatus) -> bool {
    status.phase.as_deref() == Some("member")
}

async fn join(first: &Zone, zone: &Zone, region_index: usize) -> Result<()> {
    let mut member = node::admin::connect(&first.node(region_index).socket).await?;
    let request = CreateJoinTokenRequest { valid_seconds: TOKEN_SECONDS, ..CreateJoinTokenRequest::default() };
    let token = member.create_join_token(request).await.map_err(|status| rejected(first, &status))?;

    let mut empty = node::admin::connect(&zone.node(region_index).socket).await?;
    let request = JoinRequest { token: token.into_inner().token };
    empty.join(request).await.map_err(|status| rejected(zone, &status))?;
    Ok(())
}

fn rejected(zone: &Zone, status: &tonic::Status) -> anyhow::Error {
    anyhow::anyhow!("zone {}: {}", zone.zone, status.message())
}
