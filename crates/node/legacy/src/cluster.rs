//! Legacy commands for the keyring and the membership.

use crate::messages::legacy::{AdmitNode, CommitKeyring};
use crate::messages::node::{
    AdmitNodeReply, IncarnationRecord, NodeRecord, RemoveNode, RestoreCluster, RestoreClusterReply, TokenRecord,
};
use crate::transaction::{Transaction, decode, ensure, refusal, setting_row};
use state_machine::cluster::{self, KeyringRecord};
use state_machine::{Key, Refusal, Table, View, scan_lazily};
use std::iter::successors;

// Rejections.
const TOKEN_SPENT: u32 = 1;
const NAME_TAKEN: u32 = 2;
const NO_SUCH_NODE: u32 = 3;
const LAST_NODE: u32 = 4;
const PLACE_TAKEN: u32 = 5;
const NOT_TO_BE_RESTORED: u32 = 6;

/// Number of tokens whose expiry one admission checks.
const TOKENS_CHECKED: usize = 8;

pub(crate) fn commit_keyring(tx: &mut Transaction<'_>, command: CommitKeyring) -> Result<(), Refusal> {
    let next: KeyringRecord = decode(&command.keyring);
    let current = cluster::keyring(tx.view).unwrap_or_default();
    ensure(next.version == current.version + 1, cluster::refusal::KEYRING_NOT_NEXT)?;
    tx.writes.put_message(setting_row("keyring"), &next);
    Ok(())
}

pub(crate) fn admit_node(tx: &mut Transaction<'_>, command: AdmitNode) -> Result<AdmitNodeReply, Refusal> {
    // A token admits one node. A retry with the same public key gets the same node id.
    let token_row = Key::cluster(Table::JoinTokens).bytes(&command.token_id);
    if let Some(spent) = tx.get::<TokenRecord>(&token_row) {
        ensure(spent.public_key_hash == command.public_key_hash, TOKEN_SPENT)?;
        return Ok(AdmitNodeReply { node_id: spent.node_id });
    }

    // Only the first node of a cluster needs no token.
    let nodes = nodes(tx.view);
    let has_token = !command.token_id.is_empty();
    ensure(if has_token { command.token_expires_at > tx.at } else { nodes.is_empty() }, TOKEN_SPENT)?;
    check_place(&command, &nodes)?;
    let node_id = next_id(&nodes);

    // Delete a few expired tokens.
    for (row, value) in tx.view.scan(Key::cluster(Table::JoinTokens).as_bytes(), &[], TOKENS_CHECKED) {
        if decode::<TokenRecord>(&value).expires_at <= tx.at {
            tx.writes.delete(row);
        }
    }

    if has_token {
        let public_key_hash = command.public_key_hash.clone();
        let expires_at = command.token_expires_at;
        tx.writes.put_message(token_row, &TokenRecord { node_id, public_key_hash, expires_at, ..Default::default() });
    }

    let record = NodeRecord {
        node_id,
        name: command.name,
        zone: command.zone,
        peer_address: command.peer_address,
        public_key_hash: command.public_key_hash,
        client_address: command.client_address,
        admitted_at: tx.at,
        replaces: command.replaces,
        ..Default::default()
    };
    put_node(tx, &record);
    Ok(AdmitNodeReply { node_id })
}

/// Only a member can be replaced, and only by one node. Names are unique, but a replacement may reuse the name of a
/// node that it replaces. `replaces` is 0 for a node that replaces none.
fn check_place(command: &AdmitNode, nodes: &[NodeRecord]) -> Result<(), Refusal> {
    let members = || nodes.iter().filter(|node| node.removed_at == 0);
    if command.replaces != 0 {
        let replaced = command.replaces.to_string();
        if !members().any(|node| node.node_id == command.replaces) {
            return Err(Refusal::new(NO_SUCH_NODE, [replaced]));
        }
        if let Some(other) = members().find(|node| node.replaces == command.replaces) {
            return Err(Refusal::new(PLACE_TAKEN, [replaced, other.node_id.to_string()]));
        }
    }

    // The replaced node may itself be a replacement, so follow the chain.
    let replaced_by = |id: &u64| nodes.iter().find(|node| node.node_id == *id).map(|node| node.replaces);
    let predecessors: Vec<u64> = successors(Some(command.replaces), replaced_by).take_while(|id| *id != 0).collect();
    if members().any(|node| node.name == command.name && !predecessors.contains(&node.node_id)) {
        return Err(Refusal::new(NAME_TAKEN, [command.name.clone()]));
    }
    Ok(())
}

pub(crate) fn remove_node(tx: &mut Transaction<'_>, command: RemoveNode) -> Result<(), Refusal> {
    let nodes = nodes(tx.view);
    let record = nodes.iter().find(|node| node.node_id == command.node_id);
    let record = record.ok_or_else(|| Refusal::new(NO_SUCH_NODE, [command.node_id.to_string()]))?;
    if record.removed_at == 0 {
        ensure(nodes.iter().filter(|node| node.removed_at == 0).count() > 1, LAST_NODE)?;
        // At least 1, because 0 marks a current member.
        let removed = NodeRecord { removed_at: tx.at.max(1), ..record.clone() };
        put_node(tx, &removed);
    }
    Ok(())
}

pub(crate) fn restore(tx: &mut Transaction<'_>, command: RestoreCluster) -> Result<RestoreClusterReply, Refusal> {
    let nodes = nodes(tx.view);
    let cluster = cluster::record(tx.view).filter(|_| next_id(&nodes) == command.node_id);
    let mut cluster = cluster.ok_or_else(|| refusal(NOT_TO_BE_RESTORED))?;

    // The restoring node becomes the only member.
    for node in nodes.into_iter().filter(|node| node.removed_at == 0) {
        let removed = NodeRecord { removed_at: tx.at.max(1), ..node };
        put_node(tx, &removed);
    }
    let first = NodeRecord {
        node_id: command.node_id,
        name: command.name,
        zone: command.zone,
        peer_address: command.peer_address,
        client_address: command.client_address,
        admitted_at: tx.at,
        ..Default::default()
    };
    put_node(tx, &first);

    // The cluster begins a new incarnation.
    cluster.incarnation += 1;
    cluster.ca_certificate = command.ca_certificate;
    cluster.ca_key_sealed = command.ca_key_sealed;
    tx.writes.put_message(cluster::record_row(), &cluster);
    let record = IncarnationRecord {
        abandoned_id: None,
        id: command.incarnation_id,
        restored_at: tx.at,
        saved_at: command.saved_at,
        succession: None,
    };
    tx.writes.put_message(setting_row("incarnation"), &record);
    Ok(RestoreClusterReply { incarnation: cluster.incarnation })
}

/// Every node in the order of ids, removed nodes included.
pub(crate) fn nodes(view: &dyn View) -> Vec<NodeRecord> {
    scan_lazily(view, Key::cluster(Table::Nodes)).map(|(_, value)| decode(&value)).collect()
}

pub(crate) fn put_node(tx: &mut Transaction<'_>, record: &NodeRecord) {
    tx.writes.put_message(Key::cluster(Table::Nodes).number(record.node_id), record);
}

fn next_id(nodes: &[NodeRecord]) -> u64 {
    nodes.last().map_or(1, |last| last.node_id + 1)
}
