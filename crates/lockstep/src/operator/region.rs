//! `lockstep operator region`: shows what differs from other Regions, gives up a lost Region, or takes it back.

use super::rejected;
use super::response::Reply;
use crate::args::RegionTask;
use anyhow::{Result, ensure};
use cli::output::confirm;
use node::admin::AdminClient;
use node::v1::{ChangeRegionRequest, ListRegionsRequest, RegionChange, RegionReport, RegionResource};
use serde_json::{Value, json};

/// Runs a task.
pub(super) async fn run(node: &mut AdminClient, task: &RegionTask) -> Result<Reply> {
    match task {
        RegionTask::List => list(node).await,
        RegionTask::Remove { peer, yes } => {
            let question = format!("Give up {peer}? It gets no more changes, and its own are rejected.");
            ensure!(*yes || confirm(&question)?, "nothing was changed");
            change(node, peer, RegionChange::Remove, "Run this command in every other Region, too.").await
        }
        RegionTask::Merge { peer } => {
            let explanation = "Its key material is merged. Next, run `lockstep operator region list` in both Regions.";
            change(node, peer, RegionChange::Merge, explanation).await
        }
        RegionTask::Dismiss { peer } => {
            change(node, peer, RegionChange::Dismiss, "No difference is reported any more.").await
        }
    }
}

async fn list(node: &mut AdminClient) -> Result<Reply> {
    let regions = node.list_regions(ListRegionsRequest {}).await.map_err(rejected)?.into_inner().regions;
    let documents: Vec<Value> = regions.iter().map(document).collect();
    let texts: Vec<String> = regions.iter().map(text).collect();
    let explanation = if regions.is_empty() { "The cluster has no peer clusters." } else { "" };

    let reply = Reply::value(json!({ "regions": documents }), texts.join("\n"), explanation);
    let is_settled = regions.iter().all(|report| ["compared", "removed"].contains(&report.state.as_str()));
    Ok(if is_settled { reply } else { reply.with_finding() })
}

async fn change(node: &mut AdminClient, region: &str, change: RegionChange, explanation: &str) -> Result<Reply> {
    let request = ChangeRegionRequest { region: region.to_owned(), change: change.into() };
    let report = node.change_region(request).await.map_err(rejected)?.into_inner();
    Ok(Reply::value(document(&report), text(&report), explanation))
}

fn document(report: &RegionReport) -> Value {
    let line = |line: &RegionResource| json!({ "kind": line.kind, "account": line.account, "name": line.name, "text": line.text });
    let resources: Vec<Value> = report.resources.iter().map(line).collect();
    json!({ "region": report.region, "state": report.state, "resources": resources, "unlisted": report.unlisted })
}

fn text(report: &RegionReport) -> String {
    let mut lines = vec![format!("{}: {}", report.region, report.state)];
    for RegionResource { kind, account, name, text } in &report.resources {
        lines.push(format!("  {kind} {name} of account {account}: {text}"));
    }
    if report.unlisted > 0 {
        lines.push(format!("  {} more are listed when these are resolved.", report.unlisted));
    }
    lines.join("\n")
}
