//! `lockstep operator accept-audit-loss`: lets searches and deliveries pass over audit records that no node has.

use super::rejected;
use super::response::Reply;
use anyhow::{Result, bail};
use cli::output::{confirm, note};
use node::admin::AdminClient;
use node::v1::AcceptAuditLossRequest;
use serde_json::json;

/// Shows what is missing, asks, and accepts exactly that.
pub(super) async fn accept(node: &mut AdminClient, yes: bool) -> Result<Reply> {
    let missing = node.accept_audit_loss(AcceptAuditLossRequest::default()).await.map_err(rejected)?.into_inner().holes;
    if missing.is_empty() {
        return Ok(Reply::done(
            json!({ "accepted": [] }),
            "No missing audit records hold up a search. Nothing was changed.",
        ));
    }

    note(&format!("No node has these records:\n  {}", missing.join("\n  ")));
    if !yes && !confirm("Let searches and deliveries omit them?")? {
        bail!("nothing was changed");
    }

    let accepted = node.accept_audit_loss(AcceptAuditLossRequest { holes: missing }).await.map_err(rejected)?;
    let explanation = "This node has recorded the loss, and passes it on to the other keepers. `lockstep audit verify` \
                       reports the blocks until they would have expired.";
    Ok(Reply::done(json!({ "accepted": accepted.into_inner().holes }), explanation))
}
