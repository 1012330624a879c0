//! Admits nodes. A new node gets the next id; ids are never used again, so a node that lost its disk is a new node. A token
//! admits one node. A node that retries its request, because it missed the response, gets the same id.

use crate::records::{self, command, node_key, refusal, token_key};
use crate::v1::{AdmitNode, AdmitNodeReply, MakeToken, NodeRecord, TokenRecord};
use crate::{limits, roles};
use prost::Message as _;
use state_machine::{Applied, Command, Key, NodeId, Refusal, Table, Timestamp, View, Writes};

/// Expired tokens that one new token removes: more than one, so that the table shrinks.
const EXPIRED_TOKENS_PER_APPLY: usize = 8;

impl Command for MakeToken {
    const KIND: u32 = command::MAKE_TOKEN;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        delete_expired_tokens(&mut writes, at, view);
        let exists = records::token(view, &self.token_id).is_some_and(|token| token.expires_at > at.as_millis());
        if !exists {
            let Self { expires_at, replaces, read_replica, site, .. } = self;
            let token = TokenRecord { expires_at, replaces, read_replica, site, ..TokenRecord::default() };
            writes.put_message(token_key(&self.token_id), &token);
        }
        Ok(writes.into())
    }
}

impl Command for AdmitNode {
    const KIND: u32 = command::ADMIT_NODE;
    type Reply = AdmitNodeReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<AdmitNodeReply>, Refusal> {
        let nodes = records::nodes(view);
        // The first node of a cluster has no token. Every other one needs one.
        let is_first_node = nodes.is_empty() && self.token_id.is_empty();
        let token = records::token(view, &self.token_id).filter(|token| token.expires_at > at.as_millis());
        let Some(token) = token.or_else(|| is_first_node.then(TokenRecord::default)) else {
            return Err(Refusal::new(refusal::TOKEN_SPENT, []));
        };

        // The token is used. The same key means that its node retries, and it gets the same id.
        if token.node_id != 0 {
            return match token.public_key_hash == self.public_key_hash {
                true => Ok(Applied { writes: Writes::new(), reply: AdmitNodeReply { node_id: token.node_id } }),
                false => Err(Refusal::new(refusal::TOKEN_SPENT, [])),
            };
        }

        if let Some(refusal) = replacement_error(token.replaces, &nodes) {
            return Err(refusal);
        }
        // A replacement may keep the name of the node that it replaces.
        let predecessors = records::place(&nodes, token.replaces);
        if nodes.iter().any(|node| node.belongs() && node.name == self.name && !predecessors.contains(&node.node_id)) {
            return Err(Refusal::new(refusal::NAME_TAKEN, [self.name]));
        }

        let node_id = nodes.last().map_or(1, |last| last.node_id + 1);
        // A replacement inherits the site and the role. `replaces` is 0 for a node that replaces none.
        let role = match nodes.iter().find(|node| node.node_id == token.replaces && token.replaces != 0) {
            Some(old) => NodeRecord {
                site: old.site.clone(),
                read_replica: old.read_replica,
                standby: old.standby,
                ..NodeRecord::default()
            },
            None => new_role(&nodes, token.read_replica, token.site.as_deref())?,
        };
        Ok(Applied { writes: self.admit(NodeRecord { node_id, ..role }, token, at), reply: AdmitNodeReply { node_id } })
    }
}

/// The site and the role of a node that replaces none. Outside the active site, the first nodes are the standby.
pub fn new_role(nodes: &[NodeRecord], read_replica: bool, site: Option<&str>) -> Result<NodeRecord, Refusal> {
    let active = roles::active_site(nodes);
    let site = site.unwrap_or(active);
    let belonging = || nodes.iter().filter(|node| node.belongs());
    // A node outside the active site must join the second site if there is one.
    if let Some(other) = belonging().find(|node| site != active && node.site != active && node.site != site) {
        return Err(Refusal::new(refusal::THIRD_SITE, [roles::site_name(&other.site).to_owned()]));
    }

    let standby = site != active && roles::standby(nodes).count() < limits::STANDBY_NODES_MAX;
    let read_replica = if site == active { read_replica } else { !standby };
    if (standby || read_replica)
        && belonging().filter(|node| !node.votes()).count() >= limits::READ_REPLICAS_MAX as usize
    {
        return Err(Refusal::new(refusal::TOO_MANY_REPLICAS, [limits::READ_REPLICAS_MAX.to_string()]));
    }
    Ok(NodeRecord { site: site.to_owned(), read_replica, standby, ..NodeRecord::default() })
}

/// Only a member can be replaced, and only by one node.
fn replacement_error(replaces: u64, nodes: &[NodeRecord]) -> Option<Refusal> {
    if replaces == 0 {
        return None;
    }
    let place = replaces.to_string();
    if !nodes.iter().any(|node| node.belongs() && node.node_id == replaces) {
        return Some(Refusal::new(refusal::NO_SUCH_NODE, [place]));
    }
    let replacement = nodes.iter().find(|node| node.belongs() && node.replaces == replaces)?;
    Some(Refusal::new(refusal::PLACE_TAKEN, [place, replacement.node_id.to_string()]))
}

impl AdmitNode {
    fn admit(self, role: NodeRecord, token: TokenRecord, at: Timestamp) -> Writes {
        let mut writes = Writes::new();
        let node_id = role.node_id;
        let replaces = token.replaces;
        if !self.token_id.is_empty() {
            let spent = TokenRecord { node_id, public_key_hash: self.public_key_hash.clone(), ..token };
            writes.put_message(token_key(&self.token_id), &spent);
        }
        let record = NodeRecord {
            name: self.name,
            zone: self.zone,
            peer_address: self.peer_address,
            public_key_hash: self.public_key_hash,
            client_address: self.client_address,
            admitted_at: at.as_millis(),
            replaces,
            ..role
        };
        writes.put_message(node_key(NodeId(node_id)), &record);
        writes
    }
}

/// Removes the expired tokens among the first rows of the table.
fn delete_expired_tokens(writes: &mut Writes, at: Timestamp, view: &dyn View) {
    for (key, value) in view.scan(Key::cluster(Table::JoinTokens).as_bytes(), &[], EXPIRED_TOKENS_PER_APPLY) {
        let token = TokenRecord::decode(value.as_slice()).expect("a row of the tokens is a token's record");
        if token.expires_at <= at.as_millis() {
            writes.delete(key);
        }
    }
}

/// Nodes in tables, for the tests of this crate and of those above it.
pub mod testing {
    use super::*;
    use state_machine::testing::Tables;

    /// Makes a token and commits it.
    pub fn make(tables: &mut Tables, at: u64, token: u8, expires_at: u64, replaces: u64) {
        let command = MakeToken { token_id: vec![token; 16], expires_at, replaces, ..MakeToken::default() };
        tables.apply(Timestamp::from_millis(at), command).expect("made");
    }

    /// Tables with these nodes, which were admitted at the time 1.
    pub fn admitted(tables: &mut Tables, names: &[&str]) {
        for (n, name) in names.iter().enumerate() {
            let token = u8::try_from(n).expect("a few");
            make(tables, 1, token, 9, 0);
            let token_id = vec![token; if n == 0 { 0 } else { 16 }];
            let admit = AdmitNode {
                token_id,
                name: (*name).to_owned(),
                public_key_hash: vec![token + 1; 32],
                ..AdmitNode::default()
            };
            tables.apply(Timestamp::from_millis(1), admit).expect("admitted");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::testing::make;
    use super::*;
    use state_machine::testing::Tables;

    fn admit(token: u8, name: &str, key: u8) -> AdmitNode {
        let token_id = if token == 0 { Vec::new() } else { vec![token; 16] };
        AdmitNode { token_id, name: name.to_owned(), public_key_hash: vec![key; 32], ..AdmitNode::default() }
    }

    /// Applies at `at`, commits, and returns the node id or the rejection code.
    fn check(tables: &mut Tables, at: u64, command: AdmitNode, expected: Result<u64, u32>) {
        let case = format!("{} at {at}", command.name);
        let applied = tables.apply(Timestamp::from_millis(at), command);
        assert_eq!(applied.map(|reply| reply.node_id).map_err(|refusal| refusal.kind), expected, "{case}");
    }

    #[test]
    fn node_ids_increase_and_a_token_admits_one_node() {
        let tables = &mut Tables::default();
        check(tables, 1, admit(0, "a", 1), Ok(1));
        check(tables, 1, admit(0, "x", 1), Err(refusal::TOKEN_SPENT));
        check(tables, 1, admit(2, "b", 2), Err(refusal::TOKEN_SPENT)); // nobody made that token
        make(tables, 1, 2, 1_000, 0);
        check(tables, 1, admit(2, "b", 2), Ok(2));
        check(tables, 2, admit(2, "b", 2), Ok(2));
        check(tables, 2, admit(2, "c", 3), Err(refusal::TOKEN_SPENT));
        make(tables, 2, 2, 1_000, 0);
        check(tables, 2, admit(2, "c", 3), Err(refusal::TOKEN_SPENT)); // made again, it is the same token
        make(tables, 2, 3, 1_000, 0);
        check(tables, 2, admit(3, "b", 3), Err(refusal::NAME_TAKEN));
        check(tables, 1_000, admit(3, "c", 3), Err(refusal::TOKEN_SPENT));
        check(tables, 999, admit(3, "c", 3), Ok(3));
        assert_eq!(records::nodes(tables).len(), 3);
    }

    #[test]
    fn a_node_takes_the_place_of_one_that_belongs_to_the_cluster() {
        let tables = &mut Tables::default();
        // Rows: the token, the name, the node that the token replaces, the outcome.
        let rows = [
            (0, "a", 0, Ok(1)),
            (2, "b", 0, Ok(2)),
            (3, "c", 7, Err(refusal::NO_SUCH_NODE)),
            (4, "a", 2, Err(refusal::NAME_TAKEN)),
            (5, "b", 2, Ok(3)), // its name goes with it
            (5, "b", 2, Ok(3)),
            (6, "d", 2, Err(refusal::PLACE_TAKEN)),
            (7, "b", 3, Ok(4)), // a node that has not taken its place yet can be replaced as well
            (8, "a", 4, Err(refusal::NAME_TAKEN)),
            (9, "b", 4, Ok(5)),
        ];
        for (token, name, replaces, expected) in rows {
            make(tables, 1, token, 1_000, replaces);
            check(tables, 1, admit(token, name, token), expected);
        }
        assert_eq!(records::node(tables, NodeId(3)).map(|record| record.replaces), Some(2));
    }

    #[test]
    fn the_bytes_of_an_admission_and_of_a_token_are_pinned() {
        let command = AdmitNode { client_address: "c".to_owned(), ..admit(2, "b", 0) };
        let pinned = format!("0a10{}1a01623220{}3a0163", "02".repeat(16), "00".repeat(32));
        assert_eq!(hex::encode(command.encode_to_vec()), pinned);
        let token = MakeToken { token_id: vec![2; 16], expires_at: 1_000, replaces: 1, ..MakeToken::default() };
        assert_eq!(hex::encode(token.encode_to_vec()), format!("0a10{}10e8071801", "02".repeat(16)));
    }

    #[test]
    fn an_expired_token_is_deleted_and_admits_no_node() {
        let tables = &mut Tables::default();
        check(tables, 1, admit(0, "a", 1), Ok(1));
        make(tables, 1, 2, 1_000, 0);
        check(tables, 1, admit(2, "b", 2), Ok(2));
        make(tables, 2_000, 3, 5_000, 0);
        assert!(records::token(tables, &[2; 16]).is_none());
        check(tables, 2_000, admit(2, "d", 4), Err(refusal::TOKEN_SPENT));
        check(tables, 2_000, admit(3, "c", 3), Ok(3));
    }
}
