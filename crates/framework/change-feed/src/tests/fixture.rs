//! A node whose log a test writes, with a service that watches prefixes.

use crate::{ChangeStream, ConnectionId, Feed, Parts};
use async_trait::async_trait;
use operation::watch::{Change, Progress, Reach, Source, Subscription, Topic, Watcher, last_position};
use operation::{Call, Fault, FaultKind};
use prost::Message as _;
use state_machine::cluster::{Birth, ClusterRecord};
use state_machine::event_log::EventRecord;
use state_machine::testing::Tables;
use state_machine::{Clock, Key, Outcome, Proposal, Replica, Row, Table, Timestamp, Unavailable, View, Writes};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

pub const ACCOUNT: &str = "111122223333";
pub const OTHER: &str = "444455556666";

pub struct Fixture {
    pub feed: Arc<Feed>,
    node: Arc<FakeNode>,
}

#[derive(Default)]
pub struct State {
    tables: Arc<Tables>,
    pub is_cut_off: bool,
    pub is_unready: bool,
    pub is_revoked: bool,
    pub barriers: usize,
    pub events_read: usize,
    pub authorizations: usize,
}

/// A message, with the positions of its changes.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Received {
    #[prost(uint64, repeated, tag = "1")]
    pub changes: Vec<u64>,
    #[prost(uint64, tag = "2")]
    pub position: u64,
    #[prost(uint64, tag = "3")]
    pub checked_at: u64,
    #[prost(bool, tag = "4")]
    pub is_behind: bool,
}

impl Fixture {
    pub fn new() -> Self {
        let node = Arc::new(FakeNode { state: Mutex::default(), applied: Arc::default(), started_at: Instant::now() });
        let applied = node.applied.clone();
        let checked = node.clone();
        let feed = Feed::new(Parts {
            replica: node.clone(),
            identities: None,
            clock: node.clone(),
            sources: vec![node.clone()],
            next_apply: Box::new(move || Box::pin(applied.clone().notified_owned())),
            ready: Box::new(move || if checked.state().is_unready { Err("unready".to_owned()) } else { Ok(()) }),
        });

        let fixture = Self { feed, node };
        fixture.reset();
        fixture
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.node.state()
    }

    pub fn open(&self, prefix: &str, position: u64) -> ChangeStream {
        self.open_on(ConnectionId(0), prefix, position)
    }

    pub fn open_on(&self, connection: ConnectionId, prefix: &str, position: u64) -> ChangeStream {
        let call = Call::by_service("toy", &"us-east-1".parse().unwrap(), ACCOUNT.parse().unwrap(), self.node.now());
        self.feed.open("toy", connection, call, prefix.as_bytes(), &position.to_be_bytes()).unwrap().unwrap()
    }

    /// Commits an event for each name.
    pub fn write(&self, names: impl IntoIterator<Item = &'static str>) {
        let mut writes = Writes::new();
        let mut last = last_position(&*self.node.local());
        for name in names {
            last += 1;
            let event = EventRecord { at: self.node.now().as_millis(), detail: name.to_owned(), ..Default::default() };
            writes.put_message(Key::cluster(Table::Events).number(last), &event);
        }
        self.commit(writes, last);
    }

    /// Continues the log as if the events up to `last` were an account's, and had been dropped.
    pub fn skip_dropped(&self, account: &str, last: u64) {
        let mut writes = Writes::new();
        let usage = [0, 0, last].map(u64::to_be_bytes).concat();
        writes.put(Key::cluster(Table::EventShares).text(account).number(0), usage);
        self.commit(writes, last);
    }

    /// Leaves an empty development cluster.
    pub fn reset(&self) {
        let mut tables = Tables::default();
        let birth = Birth { cluster: Some(ClusterRecord { dev: true, ..Default::default() }), keyring: None };
        tables.apply(Timestamp::default(), birth).unwrap();
        self.state().tables = Arc::new(tables);
    }

    fn commit(&self, mut writes: Writes, last: u64) {
        writes.put(Key::cluster(Table::Events).number(0), (last + 1).to_be_bytes());
        Arc::make_mut(&mut self.state().tables).commit(&writes);
        self.node.applied.notify_waiters();
    }
}

pub async fn receive(stream: &mut ChangeStream) -> Result<Received, FaultKind> {
    let message = timeout(Duration::from_secs(15), stream.next()).await.expect("a client waits no longer");
    Ok(Received::decode(message.map_err(|fault| fault.kind)?.as_slice()).unwrap())
}

/// The positions of the changes up to `last`.
pub async fn receive_until(stream: &mut ChangeStream, last: u64) -> Vec<u64> {
    let mut changes = Vec::new();
    loop {
        let message = receive(stream).await.unwrap();
        changes.extend(message.changes);
        if message.position >= last {
            return changes;
        }
    }
}

struct FakeNode {
    state: Mutex<State>,
    applied: Arc<Notify>,
    started_at: Instant,
}

impl FakeNode {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }
}

impl Clock for FakeNode {
    fn now(&self) -> Timestamp {
        Timestamp::from_millis(self.started_at.elapsed().as_millis() as u64)
    }
}

struct SharedTables(Arc<Tables>);

impl View for SharedTables {
    fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        self.0.get(key)
    }

    fn scan(&self, prefix: &[u8], from: &[u8], limit: usize) -> Vec<Row> {
        self.0.scan(prefix, from, limit)
    }
}

#[async_trait]
impl Replica for FakeNode {
    fn local(&self) -> Box<dyn View + '_> {
        Box::new(SharedTables(self.state().tables.clone()))
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.state().barriers += 1;
        if !self.state().is_cut_off {
            return Ok(self.local());
        }

        // A heartbeat becomes due meanwhile.
        sleep(Duration::from_secs(10)).await;
        Err(Unavailable::NoLeader)
    }

    async fn propose(&self, _proposal: Proposal) -> Result<Outcome, Unavailable> {
        unreachable!("a feed proposes nothing")
    }
}

impl Source for FakeNode {
    fn service(&self) -> &'static str {
        "toy"
    }

    fn change(&self, position: u64, event: &EventRecord) -> Option<Change> {
        self.state().events_read += 1;
        let at = Timestamp::from_millis(event.at);
        let name = event.detail.clone();
        Some(Change { position, at, account: ACCOUNT.to_owned(), name, arn: None, operation: String::new() })
    }

    fn subscribe(self: Arc<Self>, call: &Call, prefix: &[u8], position: &[u8]) -> Result<Option<Subscription>, Fault> {
        let name = String::from_utf8(prefix.to_vec()).unwrap();
        let topic = Topic { account: call.caller.account.clone(), reach: Reach::Prefix, name };
        // A change can match both, and must come once.
        let topics = vec![Topic { reach: Reach::Exact, ..topic.clone() }, topic];
        let position = Some(u64::from_be_bytes(position.try_into().unwrap()));
        Ok(Some(Subscription { topics, position, watcher: Box::new(FakeWatcher(self)) }))
    }
}

struct FakeWatcher(Arc<FakeNode>);

impl Watcher for FakeWatcher {
    fn message(&mut self, _view: &dyn View, _call: &Call, progress: &Progress) -> Result<Option<Vec<u8>>, Fault> {
        self.0.state().authorizations += 1;
        if self.0.state().is_revoked {
            return Err(Fault::new(FaultKind::Denied, "AccessDeniedException", ""));
        }

        let message = Received {
            changes: progress.changes.iter().map(|change| change.position).collect(),
            position: progress.position,
            checked_at: progress.checked_at.as_millis(),
            is_behind: progress.is_behind,
        };
        Ok((progress.is_heartbeat || !message.changes.is_empty()).then(|| message.encode_to_vec()))
    }

    fn position_lost(&self, _position: u64) -> Fault {
        Fault::validation("lost")
    }
}
