//! Detects a copy of a node's data directory, such as in a cloned VM, while the original runs. Both would vote as the same member.

use crate::NodeError;
use node_keys::identity::Identity;
use node_keys::peer_tls;
use node_peers::dial::is_reachable;
use node_peers::known_peers::KnownPeers;
use node_peers::member_keys::MemberKeys;
use node_records::records;
use state_machine::{NodeId, View};
use std::sync::Arc;

/// Checks that no process with this node's key runs at its recorded address. Call it before the peers' port is bound,
/// or the node would connect to itself.
///
/// # Errors
/// [`NodeError::Clone`]
pub(crate) fn check(identity: &Identity, view: &dyn View) -> impl Future<Output = Result<(), NodeError>> + use<> {
    let name = identity.name();
    let record = records::node(view, identity.node);
    let roster = MemberKeys::without_tables(identity.cluster, &identity.ca_certificate, KnownPeers::of_tables(view));

    // The tables are read above, so that the future does not borrow `view`.
    async move {
        let Some(address) = record.map(|record| record.peer_address) else { return Ok(()) };
        match is_reachable(&address, name, &Arc::new(peer_tls::sealed(&roster)?)).await {
            true => Err(NodeError::Clone(advice(name.node, &address))),
            false => Ok(()),
        }
    }
}

/// Tells the operator of a copy what to do.
pub(crate) fn advice(node: NodeId, address: &str) -> String {
    format!(
        "node {node} runs at {address}, and this is a copy of its data directory. To add a node, move its data aside as in the \
         runbook, choose another name and zone, and join with a token. To move the node, stop it there, and restart this one"
    )
}
