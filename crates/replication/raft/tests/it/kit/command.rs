//! Commands for tests.

use raft::Node;
use state_machine::{
    AccessVersion, Applied, Command, Key, Machine, Outcome, Proposal, Refusal, Replica as _, RequestId, Table,
    Timestamp, Unavailable, View, Writes,
};

/// Sets a row, and counts how often it was set.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Put {
    #[prost(string, tag = "1")]
    pub key: String,
    #[prost(string, tag = "2")]
    pub value: String,
}

/// Creates a row. Rejected if it exists.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Claim {
    #[prost(string, tag = "1")]
    pub key: String,
}

/// Removes a row.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Release {
    #[prost(string, tag = "1")]
    pub key: String,
}

/// Panics in apply.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Boom {}

/// How often the key was set, and the time in the entry.
#[derive(Clone, PartialEq, prost::Message)]
pub struct PutReply {
    #[prost(uint64, tag = "1")]
    pub times: u64,
    #[prost(uint64, tag = "2")]
    pub at: u64,
}

pub fn machine() -> Machine {
    let mut machine = Machine::new();
    machine.register::<Put>();
    machine.register::<Claim>();
    machine.register::<Boom>();
    machine.register::<Release>();
    machine
}

fn row(key: &str) -> Key {
    Key::cluster(Table::Events).text("row").text(key)
}

fn times(view: &dyn View, key: &Key) -> u64 {
    view.get(key.as_bytes()).map_or(0, |bytes| u64::from_be_bytes(bytes.try_into().expect("eight bytes")))
}

impl Command for Put {
    const KIND: u32 = 9_001;
    type Reply = PutReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<PutReply>, Refusal> {
        let counter = Key::cluster(Table::Events).text("times").text(&self.key);
        let times = times(view, &counter) + 1;
        let mut writes = Writes::new();
        writes.put(row(&self.key), self.value.as_bytes());
        writes.put(counter, times.to_be_bytes());
        writes.evict(self.key.as_bytes());
        Ok(Applied { writes, reply: PutReply { times, at: at.as_millis() } })
    }
}

impl Command for Claim {
    const KIND: u32 = 9_002;
    type Reply = PutReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<PutReply>, Refusal> {
        if has(view, &self.key) {
            return Err(Refusal::new(1, [self.key]));
        }
        let mut writes = Writes::new();
        writes.put(row(&self.key), b"claimed".as_slice());
        Ok(Applied { writes, reply: PutReply { times: 1, at: at.as_millis() } })
    }
}

impl Command for Release {
    const KIND: u32 = 9_004;
    type Reply = PutReply;

    fn apply(self, at: Timestamp, _view: &dyn View) -> Result<Applied<PutReply>, Refusal> {
        let mut writes = Writes::new();
        writes.delete(row(&self.key));
        Ok(Applied { writes, reply: PutReply { times: 0, at: at.as_millis() } })
    }
}

impl Command for Boom {
    const KIND: u32 = 9_003;
    type Reply = PutReply;

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied<PutReply>, Refusal> {
        panic!("a command that does not survive its apply");
    }
}

/// Proposes `command` with the request id `id`.
pub async fn propose<C: Command>(node: &Node, id: u64, command: C) -> Result<Outcome, Unavailable> {
    node.propose(proposal(id, command)).await
}

/// Proposes `command` as a repeated attempt.
pub async fn propose_again<C: Command>(node: &Node, id: u64, command: C) -> Result<Outcome, Unavailable> {
    node.propose(Proposal { is_retry: true, ..proposal(id, command) }).await
}

/// Proposes as a caller does. A full disk rejects its data, but not the cluster's own commands.
pub async fn propose_as_caller<C: Command>(node: &Node, id: u64, command: C) -> Result<Outcome, Unavailable> {
    let access = vec![AccessVersion { account: "111122223333".parse().expect("an account"), version: 0 }];
    node.propose(Proposal { access, ..proposal(id, command) }).await
}

fn proposal<C: Command>(id: u64, command: C) -> Proposal {
    let id = RequestId(u128::from(id).to_be_bytes());
    Proposal { id, is_retry: false, access: Vec::new(), kind: C::KIND, body: command.encode_to_vec() }
}

pub fn value(view: &dyn View, key: &str) -> Option<String> {
    view.get(row(key).as_bytes()).map(|bytes| String::from_utf8(bytes).expect("text"))
}

pub fn has(view: &dyn View, key: &str) -> bool {
    value(view, key).is_some()
}
