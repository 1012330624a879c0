//! The clients beside each node: a writer, a follower of each service, an administrator who grants and revokes a permission, and a
//! guest who uses it. A follower's streams are short, and each resumes where a stream of any node has been.

use super::history::{
    Bookmark, Cause, Change, Cut, End, History, Kind, Message, Request, Revocation, StreamRecord, Write,
};
use super::node::{AccessKey, Node, PATH, Stream as _};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::sleep;

/// A follower closes its stream after this many messages.
const MESSAGES_PER_STREAM: usize = 6;
/// The number of secrets that a guest names. Most of them do not exist yet.
const NAMED_SECRETS: u64 = 12;
/// Longest wait for a guest's stream, in beats.
const GUEST_WAIT_BEATS: u32 = 20;
/// The pause between two revocations, in beats, once there has been one of each cause.
const REST_BEATS: u32 = 8;

/// The clients of all nodes, and their history.
pub(crate) struct Workload {
    /// The usual time between two writes in the cluster, and the unit of all pauses.
    beat: Duration,
    nodes: u32,
    state: Mutex<State>,
    /// One administrator works at a time, so that the guests of all nodes have the same user.
    administration: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct State {
    history: History,
    is_stopped: bool,
    last_folder: u64,
    last_user: u64,
    /// The user with whom guests open streams now.
    guest: Option<User>,
    progress: BTreeMap<Kind, Progress>,
    /// The nodes whose clocks are wrong now.
    wrong_clocks: BTreeSet<u64>,
    cut: Option<Cut>,
}

#[derive(Clone)]
struct User {
    number: u64,
    key: AccessKey,
}

/// Where the next streams of a service can resume.
#[derive(Clone, Copy, Default)]
struct Progress {
    /// The position of the furthest message.
    message: Bookmark,
    /// That of a recent change. For parameters it is in the middle of a commit.
    change: Bookmark,
}

impl Workload {
    /// The time for a node that is cut off to end its streams. It needs a few seconds.
    pub(crate) const CUT_MAX: Duration = Duration::from_secs(30);

    pub(crate) fn new(beat: Duration, nodes: u32) -> Self {
        let history = History { is_single_node: nodes == 1, ..History::default() };
        let state = Mutex::new(State { history, ..State::default() });
        Self { beat, nodes, state, administration: tokio::sync::Mutex::default() }
    }

    /// Runs the clients of one node, until [`Self::stop`].
    pub(crate) async fn run(&self, node: &impl Node) {
        tokio::join!(
            self.write_folders(node),
            self.follow(node, Kind::Parameters),
            self.follow(node, Kind::Secrets),
            self.administer(node),
            self.visit(node),
        );
    }

    /// Lets no further call begin.
    pub(crate) fn stop(&self) {
        self.state().is_stopped = true;
    }

    pub(crate) fn history(&self) -> History {
        self.state().history.clone()
    }

    /// Call it before a node's clock becomes wrong, and after it is correct again.
    pub(crate) fn set_wrong_clock(&self, node: u64, is_wrong: bool) {
        let mut state = self.state();
        if !is_wrong {
            state.wrong_clocks.remove(&node);
            return;
        }
        state.wrong_clocks.insert(node);
        for stream in state.history.streams.iter_mut().filter(|stream| stream.node == node && stream.end.is_none()) {
            stream.has_wrong_clock = true;
        }
    }

    /// Announces that a node will be cut off. Its clients then close no stream. Returns false, and does nothing, unless both of
    /// its followers have an open stream.
    pub(crate) fn try_begin_cut(&self, node: u64) -> bool {
        let mut state = self.state();
        if state.open_at(node).filter(|(_, stream)| stream.user.is_none()).count() < Kind::ALL.len() {
            return false;
        }
        let ends = state.open_at(node).map(|(index, _)| (index, None)).collect();
        state.cut = Some(Cut { node, ends });
        true
    }

    /// True if all streams from before the cut have ended.
    pub(crate) fn has_cut_ended_streams(&self) -> bool {
        self.state().cut.iter().flat_map(|cut| cut.ends.values()).all(Option::is_some)
    }

    /// Call it before the node is connected again: when its streams have ended, or after [`Self::CUT_MAX`].
    pub(crate) fn end_cut(&self) {
        let mut state = self.state();
        let cut = state.cut.take();
        state.history.cuts.extend(cut);
    }

    /// Creates two parameters and a secret in one commit. The next commit deletes the parameters and updates the secret.
    async fn write_folders(&self, node: &impl Node) {
        // The nodes take turns.
        self.pause(node.id() as u32 % self.nodes).await;
        while self.is_running() {
            let number = increment(&mut self.state().last_folder);
            let is_created = self.write(node, creation(number)).await;
            self.pause(self.nodes).await;
            if is_created {
                self.write(node, retirement(number)).await;
                self.pause(self.nodes).await;
            }
        }
    }

    /// Returns true if the write was acknowledged.
    async fn write(&self, node: &impl Node, steps: [Step; 3]) -> bool {
        let record = |write| self.state().history.writes.extend(steps.iter().map(|step| (step.change.clone(), write)));
        let begun_at = node.now();
        record(Write { begun_at, acknowledged_at: None });

        let body = json!({"Writes": steps.each_ref().map(|step| &step.request)});
        let acknowledged_at = self.call(node, "lockstep", "WriteValues", body).await.map(|_| node.now());
        record(Write { begun_at, acknowledged_at });
        acknowledged_at.is_some()
    }

    async fn follow(&self, node: &impl Node, kind: Kind) {
        for turn in (node.id()..).take_while(|_| self.is_running()) {
            let progress = self.progress(kind);
            // A node can be behind the furthest message, and a stream from a change has to catch up.
            let from = if turn.is_multiple_of(2) { progress.message } else { progress.change };
            self.watch(node, Request { kind, names: Vec::new(), from: Some(from) }, None).await;
            self.pause(1).await;
        }
    }

    /// Opens streams as the current user, also after the revocation.
    async fn visit(&self, node: &impl Node) {
        while self.is_running() {
            let guest = self.state().guest.clone();
            if let Some(user) = guest {
                let request = self.guest_request(node.id() + user.number);
                self.watch(node, request, Some(&user)).await;
            }
            self.pause(1).await;
        }
    }

    /// Takes turns at a path, a prefix and names, each with and without a position.
    fn guest_request(&self, turn: u64) -> Request {
        let newest = self.state().last_folder;
        let (kind, names) = match turn % 3 {
            0 => (Kind::Parameters, Vec::new()),
            1 => (Kind::Secrets, Vec::new()),
            _ => (Kind::Secrets, (newest..newest + NAMED_SECRETS).map(folder).collect()),
        };
        Request { kind, names, from: turn.is_multiple_of(2).then(|| self.progress(kind).change) }
    }

    /// Records one stream, from its request to its end.
    async fn watch(&self, node: &impl Node, request: Request, user: Option<&User>) {
        let index = self.state().begin_stream(node, request.clone(), user);
        let _closes = ClosesStream { workload: self, index };
        let mut stream = match node.open(&request, user.map(|user| &user.key)).await {
            Ok(stream) => stream,
            Err(end) => return self.state().end_stream(index, end),
        };
        loop {
            let next = stream.next().await;
            let mut state = self.state();
            match next {
                Ok(message) => state.add_message(index, message),
                Err(end) => return state.end_stream(index, end),
            }
            if !state.keeps_open(index) {
                return state.end_stream(index, End::Closed);
            }
        }
    }

    async fn administer(&self, node: &impl Node) {
        while self.is_running() {
            self.pause(1).await;
            // The administrator of a node that is down would only keep the others waiting.
            if self.state().open_at(node.id()).next().is_none() {
                continue;
            }
            let Ok(_turn) = self.administration.try_lock() else { continue };

            let revocations = self.state().history.revocations.len();
            let cause = if revocations.is_multiple_of(2) { Cause::Time } else { Cause::Call };
            let is_revoked = self.grant_and_revoke(node, cause).await.is_some();
            self.state().guest = None;
            if is_revoked && revocations > 0 {
                self.pause(REST_BEATS).await;
            }
        }
    }

    /// Gives up at the first error. Each round has a new user, so that a call that commits late affects no other round.
    async fn grant_and_revoke(&self, node: &impl Node, cause: Cause) -> Option<()> {
        let number = increment(&mut self.state().last_user);
        let name = format!("guest-{number}");
        self.call(node, "iam", "CreateUser", json!({"UserName": name})).await?;
        let mut created = self.call(node, "iam", "CreateAccessKey", json!({"UserName": name})).await?;
        let begun_at = node.now();
        self.call(node, "iam", "PutUserPolicy", permission(&name, None)).await?;
        let write_millis = node.now().saturating_sub(begun_at);

        self.state().guest = Some(User { number, key: created["AccessKey"].take() });
        self.wait_for_guest(number).await?;

        let at = match cause {
            Cause::Call => {
                self.call(node, "iam", "DeleteUserPolicy", json!({"UserName": name, "PolicyName": "watch"})).await?;
                node.now()
            }
            Cause::Time => {
                // The policy must be there before its end, also on a slow machine. Conditions have whole seconds.
                let end_seconds = (node.now() + 2 * write_millis + 300).div_ceil(1_000);
                self.call(node, "iam", "PutUserPolicy", permission(&name, Some(end_seconds))).await?;
                Some(end_seconds * 1_000).filter(|end| node.now() < *end)?
            }
        };
        self.state().history.revocations.insert(number, Revocation { cause, at });

        // Guests try to open streams for a little longer.
        sleep(Duration::from_millis(at.saturating_sub(node.now()))).await;
        self.pause(2).await;
        Some(())
    }

    /// Waits until a stream of the user has got more than its first message.
    async fn wait_for_guest(&self, user: u64) -> Option<()> {
        let is_served =
            |stream: &StreamRecord| stream.user == Some(user) && stream.is_open() && stream.messages.len() > 1;
        for _ in 0..GUEST_WAIT_BEATS {
            self.pause(1).await;
            if self.state().history.streams.iter().any(is_served) {
                return Some(());
            }
        }
        None
    }

    async fn call(&self, node: &impl Node, service: &str, operation: &str, body: Value) -> Option<Value> {
        if self.is_running() { node.call(service, operation, body).await } else { None }
    }

    async fn pause(&self, beats: u32) {
        sleep(self.beat * beats).await;
    }

    fn progress(&self, kind: Kind) -> Progress {
        self.state().progress.get(&kind).copied().unwrap_or_default()
    }

    fn is_running(&self) -> bool {
        !self.state().is_stopped
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn begin_stream(&mut self, node: &impl Node, request: Request, user: Option<&User>) -> usize {
        self.history.streams.push(StreamRecord {
            node: node.id(),
            request,
            user: user.map(|user| user.number),
            requested_at: node.now(),
            messages: Vec::new(),
            end: None,
            has_wrong_clock: self.wrong_clocks.contains(&node.id()),
        });
        self.history.streams.len() - 1
    }

    fn add_message(&mut self, index: usize, message: Message) {
        let stream = &mut self.history.streams[index];
        let progress = self.progress.entry(stream.request.kind).or_default();
        // Only followers count, so that their streams together cover the whole log.
        if stream.user.is_none() && message.position > progress.message.position {
            let node = Some(stream.node);
            progress.message = Bookmark { position: message.position, node };
            if let Some((position, _)) = message.changes.first() {
                progress.change = Bookmark { position: *position, node };
            }
        }
        stream.messages.push(message);
    }

    /// Only the first end of a stream counts.
    fn end_stream(&mut self, index: usize, end: End) {
        let end = self.history.streams[index].end.get_or_insert(end);
        if let Some(end_in_cut) = self.cut.as_mut().and_then(|cut| cut.ends.get_mut(&index)) {
            *end_in_cut = Some(end.clone());
        }
    }

    /// A client never closes a stream that its node has to end.
    fn keeps_open(&self, index: usize) -> bool {
        let stream = &self.history.streams[index];
        let is_cut_off = self.cut.as_ref().is_some_and(|cut| cut.node == stream.node);
        let is_wanted = match stream.user {
            Some(user) => user == self.last_user || self.history.revocations.contains_key(&user),
            None => stream.messages.len() < MESSAGES_PER_STREAM,
        };
        !self.is_stopped && (is_cut_off || is_wanted)
    }

    fn open_at(&self, node: u64) -> impl Iterator<Item = (usize, &StreamRecord)> {
        self.history.streams.iter().enumerate().rev().filter(move |(_, stream)| stream.node == node && stream.is_open())
    }
}

/// Ends the record of a stream whose client crashes with its simulated host.
struct ClosesStream<'a> {
    workload: &'a Workload,
    index: usize,
}

impl Drop for ClosesStream<'_> {
    fn drop(&mut self) {
        self.workload.state().end_stream(self.index, End::Closed);
    }
}

/// A step of WriteValues, and the change that it makes.
struct Step {
    request: Value,
    change: Change,
}

impl Step {
    fn new(request: Value, kind: Kind, name: String, operation: &str) -> Self {
        Self { request, change: Change { kind, name, operation: operation.to_owned() } }
    }
}

fn creation(number: u64) -> [Step; 3] {
    let [first, second] = parameters(number).map(|name| {
        let request = json!({"PutParameter": {"Name": name, "Value": "plain", "Type": "String"}});
        Step::new(request, Kind::Parameters, name, "Create")
    });
    let secret = json!({"Name": folder(number), "SecretString": "first", "ClientRequestToken": "1".repeat(32)});
    [first, second, Step::new(json!({"CreateSecret": secret}), Kind::Secrets, folder(number), "Create")]
}

fn retirement(number: u64) -> [Step; 3] {
    let [first, second] = parameters(number)
        .map(|name| Step::new(json!({"DeleteParameter": {"Name": name}}), Kind::Parameters, name, "Delete"));
    let secret = json!({"SecretId": folder(number), "SecretString": "second", "ClientRequestToken": "2".repeat(32)});
    [first, second, Step::new(json!({"PutSecretValue": secret}), Kind::Secrets, folder(number), "Update")]
}

/// The path of a folder's parameters, which is also the name of its secret.
fn folder(number: u64) -> String {
    format!("{PATH}/{number}")
}

fn parameters(number: u64) -> [String; 2] {
    ["first", "second"].map(|name| format!("{}/{name}", folder(number)))
}

/// Returns the request of PutUserPolicy that allows every Watch.
fn permission(user: &str, end_seconds: Option<u64>) -> Value {
    let actions = ["ssm:GetParametersByPath", "secretsmanager:GetSecretValue", "secretsmanager:ListSecrets"];
    let mut statement = json!({"Effect": "Allow", "Action": actions, "Resource": "*"});
    if let Some(end) = end_seconds {
        statement["Condition"] = json!({"NumericLessThan": {"aws:EpochTime": end.to_string()}});
    }
    let policy = json!({"Version": "2012-10-17", "Statement": [statement]});
    json!({"UserName": user, "PolicyName": "watch", "PolicyDocument": policy.to_string()})
}

fn increment(counter: &mut u64) -> u64 {
    *counter += 1;
    *counter
}
