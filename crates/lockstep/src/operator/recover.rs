//! `lockstep operator recover`: makes a cluster of one surviving node.

use super::rejected;
use super::response::Reply;
use anyhow::{Context as _, Result, bail};
use cli::output::{confirm, note, warn};
use node::admin::AdminClient;
use node::v1::{Membership, Phase, RecoverRequest, RecoveryPlan, StatusRequest, StatusResponse};
use serde_json::json;
use std::path::Path;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// Time for the node to start anew and to apply the rest of its log.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(180);
/// Pause between two looks at the node.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// After the recovery, the node's records count as the whole cluster's.
const AUDIT_WARNING: &str = "this node may lack the audit records of other nodes. After the recovery, searches and exports omit them \
                             without an error. Keep the directory `audit` of a voter or a standby node, if one is left.";

/// Shows what may be lost, asks, and waits until the node serves clients.
pub(super) async fn run(node: &mut AdminClient, socket: &Path, yes: bool) -> Result<Reply> {
    let planned = node.recover(RecoverRequest { confirmed: false }).await.map_err(rejected)?.into_inner();
    note(&describe(&planned.plan.context("the node sent no plan")?));

    let audit = fetch_status(socket).await.and_then(|status| status.audit);
    if !audit.is_some_and(|audit| audit.has_all_trails) {
        warn(AUDIT_WARNING);
    }

    if !yes && !confirm("Recover the cluster on this node?")? {
        bail!("nothing was changed");
    }

    let begun = node.recover(RecoverRequest { confirmed: true }).await.map_err(rejected)?.into_inner();
    let Membership { cluster_id, node_id, .. } = wait_ready(socket, &begun.incarnation).await?;
    let document = json!({ "cluster_id": cluster_id, "node_id": node_id, "incarnation_id": begun.incarnation });
    let explanation = "The cluster has this node alone, and survives no failure. Add nodes: `lockstep server --init` prints the command, \
                       and `lockstep operator token` a token.";
    Ok(Reply::fields(document, explanation))
}

fn describe(plan: &RecoveryPlan) -> String {
    let time = i64::try_from(plan.last_change_at).ok().and_then(|at| jiff::Timestamp::from_millisecond(at).ok());
    let mut text = format!(
        "Node {} {} becomes a cluster of its own.\n\
         It keeps everything up to {}, which is entry {} of its log",
        plan.node_id,
        plan.name,
        time.unwrap_or_default(),
        plan.applied,
    );
    if plan.unconfirmed > 0 {
        text += &format!(", and {} later entries", plan.unconfirmed);
    }
    text += ".\nLater writes that the other nodes acknowledged without this node are lost. If it was connected when they failed, there are none.\n\
             These nodes leave the cluster permanently. If they return, they are rejected, and save what only they have for `lost-writes`:\n";
    plan.lost.iter().for_each(|lost| text += &format!("  {lost}\n"));

    if let Some(saved_at) = plan.newer_backup_at {
        text += &format!("{}\n", super::backup::describe_newer(saved_at));
    }
    if !plan.silent.is_empty() {
        text += &format!(
            "No response came from {}: down, or cut off from here. If they still serve clients, do not recover, but repair the network. They \
             would otherwise stop as soon as they reach this node, and what they acknowledged meanwhile would be lost.\n",
            plan.silent.join(" and ")
        );
    }
    if !plan.answering.is_empty() {
        text += &format!(
            "{} still responds. Run this command there without confirming, and recover the node with the highest entry.\n",
            plan.answering.join(", ")
        );
    }
    text
}

/// Returns `None` if the node does not respond, as during its restart.
async fn fetch_status(socket: &Path) -> Option<StatusResponse> {
    let mut client = node::admin::connect(socket).await.ok()?;
    let response = client.status(StatusRequest {}).await.ok()?;
    Some(response.into_inner())
}

/// Waits until the node serves clients. `incarnation` is the id that a recovery or promotion has given the cluster.
pub(super) async fn wait_ready(socket: &Path, incarnation: &str) -> Result<Membership> {
    let deadline = Instant::now() + RECOVERY_TIMEOUT;
    loop {
        sleep(POLL_INTERVAL).await;
        let status = fetch_status(socket).await;
        let ready = status.as_ref().filter(|status| status.ready).and_then(|status| status.membership.as_ref());
        // A sealed node may need shares from people, so report the reason at once instead of waiting.
        let is_sealed = status.as_ref().is_some_and(|status| status.phase() == Phase::Sealed);
        match ready {
            Some(membership) if membership.incarnation == incarnation => {
                return Ok(membership.clone());
            }
            _ if Instant::now() < deadline && !is_sealed => {}
            _ => {
                let reason = status.as_ref().map_or("it does not respond", |status| status.reason.as_str());
                bail!("the new incarnation has begun, but the node is not ready yet: {reason}. Its log has more");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_question_names_kept_and_possibly_lost_data() {
        let plan = RecoveryPlan {
            name: "zone-a".to_owned(),
            node_id: 1,
            applied: 70,
            unconfirmed: 2,
            lost: vec!["node 2 zone-b in b".to_owned()],
            ..RecoveryPlan::default()
        };
        let text = describe(&plan);
        for part in [
            "Node 1 zone-a",
            "up to 1970-01-01T00:00:00Z, which is entry 70",
            "and 2 later entries.",
            "  node 2 zone-b in b\n",
        ] {
            assert!(text.contains(part), "{part} is not in {text}");
        }
        assert!(!text.contains("still responds") && !text.contains("No response"));
        let cut_off = RecoveryPlan { silent: vec!["zone-b".to_owned(), "zone-c".to_owned()], ..plan.clone() };
        let warned = describe(&cut_off);
        assert!(warned.contains("No response came from zone-b and zone-c: down, or cut off"), "{warned}");
        let text = describe(&RecoveryPlan { unconfirmed: 0, answering: vec!["zone-c".to_owned()], ..plan });
        assert!(text.contains("zone-c still responds") && !text.contains("later entries"), "{text}");
    }
}
