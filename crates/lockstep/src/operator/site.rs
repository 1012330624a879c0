//! `lockstep operator site`: switches over to the standby site, promotes it, and drills that.

use super::recover::wait_ready;
use super::rejected;
use super::response::Reply;
use crate::args::SiteTask;
use anyhow::{Context as _, Result, bail};
use cli::output::{confirm, note, table, warn};
use node::admin::AdminClient;
use node::v1::{DrillSiteRequest, PromoteSiteRequest, PromotionPlan, StandbyNode, SwitchOverRequest};
use serde_json::json;
use std::path::Path;

/// Runs a task with a node.
pub(super) async fn run(node: &mut AdminClient, socket: &Path, task: &SiteTask) -> Result<Reply> {
    match task {
        SiteTask::Switchover { site } => {
            let done = node.switch_over(SwitchOverRequest { site: site.clone() }).await.map_err(rejected)?.into_inner();
            let document = json!({ "site": site, "voters": done.voter_ids, "leader_id": done.leader_id, "warnings": done.warnings });
            done.warnings.iter().for_each(|warning| warn(&warning.replace(char::is_control, " ")));
            Ok(Reply::done(document, format!("Site {site} is active, and node {} leads.", done.leader_id)))
        }
        SiteTask::Drill => Ok(drill_reply(&node.drill_site(DrillSiteRequest {}).await.map_err(rejected)?.into_inner())),
        SiteTask::Promote { yes } => promote(node, socket, *yes).await,
    }
}

async fn promote(node: &mut AdminClient, socket: &Path, yes: bool) -> Result<Reply> {
    if !yes {
        let planned = node.promote_site(PromoteSiteRequest { confirmed: false }).await.map_err(rejected)?.into_inner();
        note(&describe(&planned.plan.context("the node sent no plan")?));
        if !confirm("Promote this site?")? {
            bail!("nothing was changed");
        }
    }

    let begun = node.promote_site(PromoteSiteRequest { confirmed: true }).await.map_err(rejected)?.into_inner();
    let plan = begun.plan.context("the node sent no plan")?;
    if yes {
        // Without the confirmation, the plan has not been shown yet.
        note(&describe(&plan));
    }

    let node_id = wait_ready(socket, &begun.incarnation).await?.node_id;
    let document = json!({ "site": plan.site, "incarnation_id": begun.incarnation, "node_id": node_id });
    Ok(Reply::done(
        document,
        format!("Site {} is active. Point the clients at its nodes, and run: lockstep operator lost-writes", plan.site),
    ))
}

fn describe(plan: &PromotionPlan) -> String {
    // The first node is the one whose log the cluster continues.
    let first = plan.nodes.first().cloned().unwrap_or_default();
    let mut lines = vec![
        format!(
            "Site {} continues the cluster from the log of {}: up to entry {}, with everything until {}.",
            plan.site,
            first.name,
            last_entry(&first),
            time(&first)
        ),
        "What the other site acknowledged after that may be lost, including new keys and revocations.".to_owned(),
        format!(
            "No response came from {}. If they run and are only cut off, they serve their clients until they learn of the promotion, and those \
             changes are lost too.",
            plan.silent.join(", ")
        ),
        "When they reach it, they stop, keep the lost changes in a snapshot file, and rejoin as the standby."
            .to_owned(),
    ];
    lines.extend(plan.newer_backup_at.map(super::backup::describe_newer));
    if !plan.answering.is_empty() {
        lines.push(format!(
            "{} still responds, and may have more. `lockstep operator recover` there would keep it.",
            plan.answering.join(", ")
        ));
    }
    lines.extend(plan.warnings.iter().map(|warning| format!("warning: {}", warning.replace(char::is_control, " "))));
    lines.join("\n")
}

fn drill_reply(plan: &PromotionPlan) -> Reply {
    let row = |node: &StandbyNode| {
        [
            node.name.clone(),
            node.node_id.to_string(),
            last_entry(node).to_string(),
            time(node),
            node.keyring_held.to_string(),
        ]
    };
    let text = table(&["NODE", "ID", "LAST ENTRY", "LAST CHANGE", "KEYRING"], plan.nodes.iter().map(row));
    let node_document = |node: &StandbyNode| json!({ "name": node.name, "id": node.node_id, "last_entry": last_entry(node), "last_change_at": time(node), "keyring": node.keyring_held });

    let would_work = plan.obstacles.is_empty();
    let problems = [&plan.obstacles[..], &plan.warnings].concat();
    let verdict = format!(
        "A promotion of site {} would {}. Nothing was changed.",
        plan.site,
        if would_work { "work" } else { "fail, or leave the data at risk" }
    );
    let explanation = problems
        .iter()
        .map(|problem| problem.replace(char::is_control, " "))
        .chain([verdict])
        .collect::<Vec<_>>()
        .join("\n");
    let nodes: Vec<_> = plan.nodes.iter().map(node_document).collect();
    let response = Reply::value(
        json!({ "site": plan.site, "would_work": would_work, "problems": problems, "nodes": nodes }),
        text,
        explanation,
    );
    if would_work { response } else { response.with_finding() }
}

fn last_entry(node: &StandbyNode) -> u64 {
    node.log_end.unwrap_or_default().index
}

fn time(node: &StandbyNode) -> String {
    super::backup::time(node.last_change_at)
}
