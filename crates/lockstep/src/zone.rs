//! `lockstep zone`: asks a running `lockstep dev` for a fault, and prints its zones afterwards.

use crate::args::{self, ChosenZone, ZoneCommand, ZoneLinks};
use crate::dev::control::http;
use crate::dev::control::messages::{Action, Change, LinkState, Topology, ZoneState};
use crate::dev::{Layout, guard, registry};
use crate::status::{DEFAULT_DATA, default_dev_cluster};
use anyhow::{Context as _, Result, bail, ensure};
use cli::output::{Output, say, say_json, table};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use std::path::{Path, PathBuf};

/// Runs the command.
pub async fn run(arguments: args::Zone) -> Result<()> {
    let change = match arguments.command {
        ZoneCommand::List => None,
        ZoneCommand::Partition(links) => Some(of_links(Action::Partition, links)),
        ZoneCommand::Delay { links, delay_ms } => {
            Some(Change { delay_ms: Some(delay_ms), ..of_links(Action::Delay, links) })
        }
        ZoneCommand::Kill(chosen) => Some(of_zone(Action::Kill, chosen)),
        ZoneCommand::Pause(chosen) => Some(of_zone(Action::Pause, chosen)),
        ZoneCommand::Heal => Some(Change::new(Action::Heal)),
        ZoneCommand::Guard { pid } => return guard::run(pid),
    };

    let data = find_cluster(arguments.data).await?;
    let topology = http::call(&data, change.as_ref()).await?;
    match (arguments.output, change) {
        (Output::Json, _) => say_json(&topology),
        (Output::Table, None) => say(&format!("{}\n\n{}", zone_table(&topology), link_table(&topology))),
        (Output::Table, Some(change)) => say(&confirmation(change.action, &topology)),
    }
    Ok(())
}

fn of_zone(action: Action, chosen: ChosenZone) -> Change {
    Change { zone: Some(chosen.zone), region: chosen.region, ..Change::new(action) }
}

fn of_links(action: Action, links: ZoneLinks) -> Change {
    Change { direction: Some(links.direction), peer: links.peer, ..of_zone(action, links.chosen) }
}

async fn find_cluster(named: Option<PathBuf>) -> Result<PathBuf> {
    let endpoint = std::env::var("AWS_ENDPOINT_URL").unwrap_or_default();
    if named.is_none() && !endpoint.is_empty() {
        return cluster_at(&endpoint).await;
    }

    let data = named.or_else(|| default_dev_cluster(Path::new(DEFAULT_DATA)));
    let data = data.context("no development cluster runs on this machine: `lockstep dev` starts one")?;
    ensure!(
        Layout::is_at(&data),
        "{} holds no development cluster: `lockstep zone` works only with the directory of `lockstep dev`",
        data.display()
    );
    Ok(data)
}

/// Returns the directory of the cluster at `endpoint`. Unlike `status`, it falls back on no other: a fault there would disturb another
/// test, and the user's application would pass without having seen one.
async fn cluster_at(endpoint: &str) -> Result<PathBuf> {
    let url = endpoint.trim_end_matches('/').replace("//localhost:", "//127.0.0.1:");
    let ask = |data: PathBuf| async move { (http::call(&data, None).await, data) };
    let mut responses: FuturesUnordered<_> = registry::read().into_iter().map(ask).collect();
    while let Some((response, data)) = responses.next().await {
        // The registry also has the clusters of killed commands.
        let Ok(topology) = response else { continue };
        if topology.endpoint == url || topology.zones.iter().any(|zone| zone.endpoint == url) {
            return Ok(data);
        }
    }
    bail!(
        "AWS_ENDPOINT_URL is {endpoint}, where no `lockstep dev` of this release runs: name its directory with --data"
    )
}

/// Leaves out the roles after a fault, because they are about to change.
fn confirmation(action: Action, topology: &Topology) -> String {
    let zone = topology.zone.as_deref().unwrap_or_default();
    match action {
        Action::Partition => format!("Partitioned {zone}, until `lockstep zone heal`.\n\n{}", link_table(topology)),
        Action::Delay => format!("Delayed {zone}, until `lockstep zone heal`.\n\n{}", link_table(topology)),
        Action::Kill => format!("Killed {zone}. `lockstep zone heal` starts it again."),
        Action::Pause => format!("Paused {zone}, until `lockstep zone heal`."),
        Action::Heal => format!("All nodes serve.\n\n{}", zone_table(topology)),
    }
}

fn zone_table(topology: &Topology) -> String {
    let row = |zone: &ZoneState| {
        [
            zone.name.clone(),
            zone.endpoint.clone(),
            zone.pid.map_or_else(|| "-".to_owned(), |pid| pid.to_string()),
            zone.role.clone().unwrap_or_else(|| "-".to_owned()),
            zone.health(),
        ]
    };
    table(&["ZONE", "ENDPOINT", "PID", "ROLE", "HEALTH"], topology.zones.iter().map(row))
}

fn link_table(topology: &Topology) -> String {
    let faulty: Vec<&LinkState> = topology.links.iter().filter(|link| link.cut || link.delay_ms > 0).collect();
    if faulty.is_empty() {
        return "No link is cut or delayed.".to_owned();
    }
    let row = |link: &LinkState| {
        let fault = if link.cut { "cut".to_owned() } else { format!("delayed by {} ms", link.delay_ms) };
        [link.from.clone(), link.to.clone(), fault]
    };
    table(&["FROM", "TO", "LINK"], faulty.into_iter().map(row))
}
