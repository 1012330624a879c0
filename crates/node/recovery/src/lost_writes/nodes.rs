//! Lost changes of the membership. A merge repeats none: only the operator knows which machines are meant to run.
//!
//! Rows cannot be compared by their keys. A node rejoins under a new id, and both histories give out the same ids.

use super::histories::Histories;
use super::plan::{Item, Step};
use super::position::incarnation;
use crate::fields::Fields;
use crate::tracked_tables;
use state_machine::{Key, Table, View, scan_lazily};
use std::iter::successors;

struct Node {
    row: Vec<u8>,
    id: u64,
    name: String,
    public_key_hash: Vec<u8>,
    admitted_at: u64,
    /// 0 for a member.
    removed_at: u64,
    replaces: u64,
    is_read_replica: bool,
}

pub(super) fn lost_changes(histories: &Histories<'_>) -> Vec<Item> {
    let theirs = all(histories.past);
    let ours = all(histories.present);
    // A restore or recovery of the other side has replaced its nodes, which says nothing about the cluster's.
    let forked_at = histories.has_past_forked().then(|| incarnation(histories.past).restored_at);
    let mut items = Vec::new();

    // A node that is being replaced leaves by itself.
    for member in members(&ours).filter(|member| members(&ours).all(|other| other.replaces != member.id)) {
        let mut lineage = successors(Some(member), |node| {
            ours.iter().find(|previous| previous.id == node.replaces && previous.name == node.name)
        });
        let Some(lost) = lineage.find_map(|node| theirs.iter().find(|lost| lost.is(node))) else { continue };
        let id = member.id;
        if lost.removed_at != 0 && Some(lost.removed_at) != forked_at {
            let advice = format!("the lost writes removed it. Run `lockstep operator remove {id}`");
            items.push(member.item(Step::RevokeByHand(advice)));
        } else if member.is_read_replica && !lost.is_read_replica {
            items.push(member.item(Step::Other("the lost writes made this read replica a voter".to_owned())));
        }
    }

    for lost in members(&theirs).filter(|lost| Some(lost.admitted_at) != forked_at) {
        if !ours.iter().any(|node| node.is(lost)) && members(&ours).all(|member| member.name != lost.name) {
            let advice =
                "it joined in the lost writes. Merge its file, move its data aside, and join it with a new token";
            items.push(lost.item(Step::Other(advice.to_owned())));
        }
    }
    items
}

/// True if the cluster knows each member of the lost history, by the key that it has there.
pub(super) fn have_same_keys(histories: &Histories<'_>) -> bool {
    let ours = all(histories.present);
    let is_known = |lost: &Node| ours.iter().any(|node| node.is(lost) && node.public_key_hash == lost.public_key_hash);
    members(&all(histories.past)).all(is_known)
}

fn members(nodes: &[Node]) -> impl Iterator<Item = &Node> {
    nodes.iter().filter(|node| node.removed_at == 0)
}

fn all(view: &dyn View) -> Vec<Node> {
    let record = tracked_tables::record("node", "node.NodeRecord");
    let nodes = scan_lazily(view, Key::cluster(Table::Nodes)).map(|(row, value)| {
        let fields = Fields::read(&record, &value);
        Node {
            row,
            id: fields.number("node_id"),
            name: fields.text("name"),
            public_key_hash: fields.bytes("public_key_hash").to_vec(),
            admitted_at: fields.number("admitted_at"),
            removed_at: fields.number("removed_at"),
            replaces: fields.number("replaces"),
            is_read_replica: fields.number("read_replica") != 0,
        }
    });
    nodes.collect()
}

impl Node {
    /// True if both records are of one admission.
    fn is(&self, other: &Self) -> bool {
        self.id == other.id && self.admitted_at == other.admitted_at && self.name == other.name
    }

    fn item(&self, step: Step) -> Item {
        Item { account: None, name: format!("node {}", self.name), row: self.row.clone(), step }
    }
}
