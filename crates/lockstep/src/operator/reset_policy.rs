//! `lockstep operator reset-policy`: restores the default policy of a resource.

use super::rejected;
use super::response::Reply;
use anyhow::{Context as _, Result};
use node::admin::{AdminClient, connect};
use node::v1::{ResetPolicyRequest, ResetPolicyResponse, StatusRequest};
use serde_json::json;
use std::path::PathBuf;

/// Resets the policy, and returns the previous one. `sockets` has a node of every Region.
pub(super) async fn run(sockets: &[PathBuf], arn: &str, force: bool) -> Result<Reply> {
    let mut node = node_of(sockets, arn).await?;
    let response = node.reset_policy(ResetPolicyRequest { arn: arn.to_owned(), force }).await.map_err(rejected)?;
    let ResetPolicyResponse { previous_policy, other_regions } = response.into_inner();

    let mut explanation = match previous_policy {
        Some(_) => format!("{arn} has its default policy. The account's IAM policies now decide who can use it."),
        None => format!("{arn} already has its default policy."),
    };
    if force && previous_policy.is_some() {
        explanation += "\nIf it was a replica secret, it is independent now, and gets no further updates.";
    }
    if arn.contains(":key/mrk-") {
        explanation += "\nThe related keys in other Regions keep their own policies. Reset each one that is locked.";
    }

    let document = json!({ "arn": arn, "changed": previous_policy.is_some(), "previous_policy": previous_policy });
    Ok(Reply::value(document, previous_policy.unwrap_or_default(), explanation).with_other_regions(&other_regions))
}

/// The node of the ARN's Region. Without one, the first node, which says what is wrong with the ARN.
async fn node_of(sockets: &[PathBuf], arn: &str) -> Result<AdminClient> {
    let (first, further) = sockets.split_first().context("there is no node here")?;
    for socket in further {
        let mut node = connect(socket).await?;
        let region = node.status(StatusRequest {}).await.map_err(rejected)?.into_inner().region;
        if arn.split(':').nth(3) == Some(region.as_str()) {
            return Ok(node);
        }
    }
    Ok(connect(first).await?)
}
