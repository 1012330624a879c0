//! The tables of nodes and join tokens.

use crate::v1::{NodeRecord, TokenRecord};
use membership::nodes::{Node, Role, predecessors};
use state_machine::{Key, NodeId, Refusal, Table, View, Writes, get_message, scan_all};

/// The codes with which apply rejects the commands of a node's crates.
pub mod refusal {
    pub use recovery::codes::refusal::{NO_SUCH_BACKUP, OTHER_BACKUP};

    /// The token was never made, has admitted another node, or has expired.
    pub const TOKEN_SPENT: u32 = 1;
    /// A node of this name belongs to the cluster.
    pub(crate) const NAME_TAKEN: u32 = 2;
    /// There is no such node.
    pub const NO_SUCH_NODE: u32 = 3;
    /// The cluster's last node cannot be removed.
    pub const LAST_NODE: u32 = 4;
    /// Another node replaces that one already.
    pub(crate) const PLACE_TAKEN: u32 = 5;
    /// The tables do not match the restore command.
    pub const NOT_TO_BE_RESTORED: u32 = 6;
    /// The node has another key, or a renewal is under way.
    pub const OTHER_KEY: u32 = 7;
    /// The cluster has another CA: it was rotated meanwhile.
    pub const OTHER_CA: u32 = 8;
    /// The cluster has a key for audit trails.
    pub const HAS_AUDIT_KEY: u32 = 9;
    /// The node is not of the active site.
    pub const OTHER_SITE: u32 = 10;
    /// No node of this site could vote.
    pub const NO_SUCH_SITE: u32 = 11;
    /// The cluster has two other sites.
    pub const THIRD_SITE: u32 = 12;
    /// The cluster has as many nodes without a vote as it may.
    pub(crate) const TOO_MANY_REPLICAS: u32 = 13;
    /// Nothing is stored under this ARN.
    pub const NO_SUCH_RESOURCE: u32 = 140;
    /// The resource gets its policy from this Region.
    pub const POLICY_OF_PRIMARY: u32 = 141;
}

/// The operator's message for a rejected command.
pub fn rejected(rejected: &Refusal) -> String {
    let named = rejected.args.first().map_or("", String::as_str);
    match rejected.kind {
        refusal::TOKEN_SPENT => {
            "the join token has admitted its nodes already, has expired, or is none of this cluster's. Make another one on a \
             member: lockstep server --init prints one again"
                .to_owned()
        }
        refusal::NAME_TAKEN => format!(
            "a node named {named} belongs to the cluster. Give this one another name and zone in its configuration, or take that \
             node's place with a token of `lockstep operator replace`"
        ),
        refusal::NO_SUCH_RESOURCE => format!("there is no resource with the complete ARN {named}"),
        refusal::POLICY_OF_PRIMARY => format!(
            "this replica has the policy of its primary secret. Reset that one in {named}. If that Region is lost or cannot \
             update the replica, --force resets it and promotes it to an independent secret"
        ),
        refusal::NO_SUCH_NODE => format!("there is no node {named}"),
        refusal::PLACE_TAKEN => {
            let by = rejected.args.get(1).map_or("", String::as_str);
            format!("node {by} is to take the place of node {named} already; remove it first")
        }
        refusal::LAST_NODE => "the last node that votes cannot be removed".to_owned(),
        refusal::OTHER_SITE => format!("node {named} is of the standby site, which votes after `lockstep operator site switchover`"),
        refusal::NO_SUCH_SITE => format!("there is no site {named} with standby nodes; `lockstep status` names the sites"),
        refusal::THIRD_SITE => format!("a cluster has at most two sites, and its standby site is {named}"),
        refusal::TOO_MANY_REPLICAS => format!("a cluster has at most {named} nodes without a vote"),
        refusal::NOT_TO_BE_RESTORED => "the tables of the file do not match its head".to_owned(),
        refusal::OTHER_KEY => format!("the cluster knows node {named} by another key"),
        refusal::HAS_AUDIT_KEY => "another node has made the key for audit trails meanwhile".to_owned(),
        refusal::OTHER_CA => "another node has rotated the CA meanwhile".to_owned(),
        refusal::NO_SUCH_BACKUP => "there is no such backup any more".to_owned(),
        refusal::OTHER_BACKUP => "another leader has saved a backup meanwhile".to_owned(),
        other => format!("the command was rejected with code {other}"),
    }
}

/// The numbers of the commands of a node's crates. Append-only. `recovery::codes` has more of the same range.
#[allow(missing_docs, reason = "each has the name of its command")]
pub mod command {
    use state_machine::kind;

    pub(crate) const ADMIT_NODE: u32 = kind::NODE;
    pub const REMOVE_NODE: u32 = kind::NODE + 1;
    pub const RESTORE_CLUSTER: u32 = kind::NODE + 2;
    pub(crate) const MAKE_TOKEN: u32 = kind::NODE + 3;
    pub const RENEW_NODE_KEY: u32 = kind::NODE + 4;
    pub const SETTLE_NODE_KEY: u32 = kind::NODE + 5;
    pub const ROTATE_CA: u32 = kind::NODE + 6;
    pub const SET_AUDIT_KEY: u32 = kind::NODE + 7;
    pub const NAME_AUDIT_BLOCK: u32 = kind::NODE + 8;
    pub const RECOVER_CLUSTER: u32 = kind::NODE + 9;
    pub const SET_RATE: u32 = kind::NODE + 10;
    pub const MOVE_NODE: u32 = kind::NODE + 11;
    pub const PROMOTE_NODE: u32 = kind::NODE + 12;
    pub const SWITCH_SITE: u32 = kind::NODE + 13;
    pub const TAKE_OVER: u32 = kind::NODE + 14;
    pub const CONFIRM_MATERIALS: u32 = kind::NODE + 15;
    pub const ROTATE_AUDIT_KEY: u32 = kind::NODE + 16;
    pub(crate) const CONNECT_COPY: u32 = kind::NODE + 18;
    pub const MEMBERSHIP_KEY: u32 = kind::NODE + 48;
    pub(crate) const REPLACE_ROOT_KEYS: u32 = 1564;
    pub(crate) const NOTE_ROOT_KEY: u32 = 1565;
    pub(crate) const END_ROOT_KEY_REPLACEMENT: u32 = 1566;
    pub const SHARES_MAC_KEY: u32 = 1570;
    pub const BEGIN_REKEY: u32 = 1561;
    pub const END_REKEY: u32 = 1562;
}

/// The row of a node.
pub fn node_key(node: NodeId) -> Key {
    Key::cluster(Table::Nodes).number(node.0)
}

/// The row with the hashes of the link keys that a node has replaced, oldest first.
pub fn retired_keys_row(node: NodeId) -> Key {
    Key::cluster(Table::Settings).text("retired-keys").number(node.0)
}

/// The row of a token.
pub(crate) fn token_key(token_id: &[u8]) -> Key {
    Key::cluster(Table::JoinTokens).bytes(token_id)
}

/// A node by its id, removed nodes included.
pub fn node(view: &(impl View + ?Sized), node: NodeId) -> Option<NodeRecord> {
    get_message(view, node_key(node).as_bytes())
}

/// A join token by its id.
pub fn token(view: &(impl View + ?Sized), token_id: &[u8]) -> Option<TokenRecord> {
    get_message(view, token_key(token_id).as_bytes())
}

/// Removes the tokens that have admitted no node yet, when the cluster gets a new CA. A new node rejects a token of the previous CA, but a
/// thief who has it would not.
pub fn revoke_tokens(writes: &mut Writes, view: &dyn View) {
    for (key, value) in scan_all(view, Key::cluster(Table::JoinTokens).as_bytes()) {
        let token: TokenRecord =
            prost::Message::decode(value.as_slice()).expect("a row of the tokens is a token's record");
        // A token gets a node id when it is used.
        if token.node_id == 0 {
            writes.delete(key);
        }
    }
}

/// Every node in the order of ids, removed nodes included.
pub fn nodes(view: &(impl View + ?Sized)) -> Vec<NodeRecord> {
    let rows = scan_all(view, Key::cluster(Table::Nodes).as_bytes());
    let decode = |(_, value): (Vec<u8>, Vec<u8>)| {
        prost::Message::decode(value.as_slice()).expect("a row of the nodes is a node's record")
    };
    rows.into_iter().map(decode).collect()
}

/// The table of nodes for the decisions of the crate `membership`.
pub fn roster(nodes: &[NodeRecord]) -> Vec<Node> {
    let node = |record: &NodeRecord| {
        let role = match (record.belongs(), record.votes()) {
            (false, _) => Role::Removed,
            (true, true) => Role::Voter,
            (true, false) => Role::Learner,
        };
        Node { id: NodeId(record.node_id), role, replaces: optional_id(record.replaces) }
    };
    nodes.iter().map(node).collect()
}

/// The [`predecessors`] of a node that replaces `replaced` (0 for none).
pub fn place(nodes: &[NodeRecord], replaced: u64) -> Vec<u64> {
    predecessors(&roster(nodes), optional_id(replaced)).map(|id| id.0).collect()
}

fn optional_id(stored: u64) -> Option<NodeId> {
    (stored != 0).then_some(NodeId(stored))
}

/// True if the node was removed from the cluster.
pub fn is_removed(view: &(impl View + ?Sized), node: NodeId) -> bool {
    self::node(view, node).is_some_and(|record| !record.belongs())
}

impl NodeRecord {
    /// True if the node belongs to the cluster.
    pub fn belongs(&self) -> bool {
        self.removed_at == 0
    }

    /// Hashes of the node's valid keys: one, or two during a renewal.
    pub fn key_hashes(&self) -> Vec<Vec<u8>> {
        let hashes = [&self.public_key_hash, &self.former_key_hash];
        hashes.into_iter().filter(|hash| !hash.is_empty()).cloned().collect()
    }
}

/// The node as the membership holds it.
pub fn to_member(record: &NodeRecord) -> raft::Member {
    raft::Member {
        node_id: record.node_id,
        name: record.name.clone(),
        zone: record.zone.clone(),
        peer_addr: record.peer_address.clone(),
        client_addr: record.client_address.clone(),
    }
}
