//! `lockstep operator shred`: shreds deleted keys and values, and names the nodes that it waits for.

use super::rejected;
use super::response::Reply;
use anyhow::Result;
use cli::output::complain;
use node::admin::AdminClient;
use node::v1::{ListPeersRequest, ShredRequest, ShredResponse, StatusRequest};
use serde_json::json;

/// Waits until no node can decrypt the deleted keys and values.
pub(super) async fn run(node: &mut AdminClient) -> Result<Reply> {
    let mut shredder = node.clone();
    let (response, _) = tokio::join!(shredder.shred(ShredRequest {}), name_unreachable(node));
    report(response.map_err(rejected)?.into_inner())
}

/// Says what the run has ended, and what it does not reach.
fn report(response: ShredResponse) -> Result<Reply> {
    let shredded_at = time(response.shredded_at)?;
    let in_backups_until = response.in_backups_until.map(time).transpose()?;
    let ShredResponse { values_shredded, overdue_secrets, root_keys_replaced, .. } = response;

    let mut explanation = "No node can decrypt a copy of the keys that were deleted before.\n".to_owned();
    explanation += match values_shredded {
        true => "The values of deleted parameters, secrets and versions are shredded, too.\n",
        false => "warning: deleted parameters and secrets are not shredded until the upgrade is complete.\n",
    };
    explanation += match root_keys_replaced {
        true => "Every node has a new root key.\n",
        false => "warning: the root keys were not replaced. After a theft, repeat this when the upgrade is complete.\n",
    };
    if overdue_secrets > 0 {
        explanation += &format!(
            "warning: secrets past their recovery window that were not deleted yet: {overdue_secrets}. See `lockstep status`.\n"
        );
    }
    if let Some(until) = &in_backups_until {
        explanation += &format!("Scheduled backups can have copies until {until}.\n");
    }
    explanation += "Not reached: snapshot files, data moved aside, disks of removed nodes, templates of stacks, and other Regions.";

    let document = json!({
        "shredded_at": shredded_at,
        "values_shredded": values_shredded,
        "root_keys_replaced": root_keys_replaced,
        "overdue_secrets": overdue_secrets,
        "in_backups_until": in_backups_until,
    });
    Ok(Reply::value(document, shredded_at, explanation))
}

fn time(millis: u64) -> Result<String> {
    Ok(jiff::Timestamp::from_millisecond(i64::try_from(millis)?)?.to_string())
}

/// Prints the members that do not respond, which the shred waits for. The caller ignores a failure, because the node
/// also names them when the shred times out.
async fn name_unreachable(node: &mut AdminClient) -> Result<()> {
    let peers = node.list_peers(ListPeersRequest {}).await?.into_inner().peers;
    let membership = node.status(StatusRequest {}).await?.into_inner().membership;
    for member in membership.unwrap_or_default().members {
        if peers.iter().any(|peer| peer.node_id == member.node_id && peer.status.is_none()) {
            let id = member.node_id;
            let name = member.name;
            complain(&format!("waiting for node {id} {name}, which does not respond: start or remove it"));
        }
    }
    Ok(())
}
