//! `lockstep operator rebuild`: replaces the data of a quarantined node by that of its peers.

use super::rejected;
use super::response::Reply;
use super::snapshot::describe_unreadable;
use anyhow::{Result, bail};
use cli::output::{confirm, warn};
use node::admin::AdminClient;
use node::v1::{RebuildRequest, RebuildResponse};
use serde_json::json;
use tonic::Code;

pub(super) async fn run(node: &mut AdminClient, yes: bool) -> Result<Reply> {
    let response = match node.rebuild(RebuildRequest { accept_loss: yes }).await {
        Err(question) if question.code() == Code::Aborted => {
            warn(&format!("{}.", question.message()));
            if !confirm("Delete the database, and rebuild the node?")? {
                bail!("nothing was changed");
            }
            node.rebuild(RebuildRequest { accept_loss: true }).await
        }
        response => response,
    };

    let RebuildResponse { node_id, replaces, kept_file, unreadable } = response.map_err(rejected)?.into_inner();
    let mut lines = vec![format!("The node is being rebuilt as node {node_id}. It votes once it has caught up.")];
    let kept_file = Some(kept_file).filter(|file| !file.is_empty());
    if let Some(file) = &kept_file {
        let option = if unreadable.is_empty() { "" } else { " --accept-damage" };
        lines.push(format!(
            "The cluster may lack writes that this node had, so they are in {file}. Next: lockstep operator lost-writes merge{option}"
        ));
    }
    lines.extend(describe_unreadable(&unreadable));
    let document =
        json!({ "node_id": node_id, "replaces": replaces, "kept_file": kept_file, "unreadable": unreadable });
    Ok(Reply::value(document, node_id, lines.join("\n")))
}
