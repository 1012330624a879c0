//! The receiving side of the Raft RPCs: decodes the calls of peers, and passes them to openraft.

use super::codec::{self, Undecodable};
use super::core::Consensus;
use super::log::Log;
use super::rollback_check;
use super::types::{Entry, LogId, Payload, Types};
use crate::connections::PeerConnections;
use crate::{DiskSpace, Role, wire};
use futures::{Stream, StreamExt as _};
use openraft::raft::{AppendEntriesRequest, TransferLeaderError, TransferLeaderRequest, VoteRequest};
use prost::Message as _;
use std::fmt::Display;
use std::future::ready;
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

/// Error for the sender of log entries or of a snapshot.
pub(super) const DISK_FULL: &str = "there is no space left on this node's disk";

/// Error for a candidate.
pub(super) const LACKS_COMMITTED: &str = "the candidate lacks entries that another node has applied";

/// Pending responses of one stream.
const APPENDS_OUTSTANDING_MAX: usize = 64;

impl From<Undecodable> for Status {
    fn from(error: Undecodable) -> Self {
        Status::invalid_argument(error.to_string())
    }
}

pub(super) fn stopped(error: impl Display) -> Status {
    Status::unavailable(error.to_string())
}

impl Consensus {
    fn clock(&self) -> u64 {
        self.connections.clocks.now_millis()
    }

    pub(crate) async fn append(&self, request: wire::AppendRequest) -> Result<wire::AppendResponse, Status> {
        let request = check_append_request(&self.connections, &self.log, request)?;
        let result = self.raft.append_entries(request).await.map_err(stopped)?;
        let response = codec::append_response(self.clock(), &result);
        Ok(self.connections.disk_spaces.report_in(response))
    }

    /// Responds in the order of the requests. Ends after the first response that is not a success, and at the first invalid request.
    pub(crate) fn append_stream(
        &self,
        requests: impl Stream<Item = Result<wire::AppendRequest, Status>> + Send + 'static,
    ) -> ReceiverStream<Result<wire::AppendResponse, Status>> {
        // openraft takes only valid requests. So an error ends its input, and is sent after the responses to the earlier requests.
        let first_error: Arc<Mutex<Option<Status>>> = Arc::new(Mutex::new(None));
        let error_slot = Arc::clone(&first_error);
        let connections = Arc::clone(&self.connections);
        let log = self.log.clone();
        let valid_requests = requests.scan((), move |(), request| {
            match request.and_then(|request| check_append_request(&connections, &log, request)) {
                Ok(request) => ready(Some(request)),
                Err(status) => {
                    *error_slot.lock().unwrap_or_else(PoisonError::into_inner) = Some(status);
                    ready(None)
                }
            }
        });

        let raft = self.raft.clone();
        let connections = Arc::clone(&self.connections);
        let (sender, receiver) = mpsc::channel(APPENDS_OUTSTANDING_MAX);
        tokio::spawn(async move {
            let mut results = pin!(raft.stream_append(valid_requests));
            while let Some(result) = results.next().await {
                let clock = connections.clocks.now_millis();
                faults::point("raft.append.answering");
                let response = result.map(|result| codec::append_response(clock, &result)).map_err(stopped);
                let has_watchers = connections.watchers.exist();
                let response = response.map(|response| wire::AppendResponse { has_watchers, ..response });
                if sender.send(response).await.is_err() {
                    return;
                }
            }

            let error = first_error.lock().unwrap_or_else(PoisonError::into_inner).take();
            if let Some(status) = error {
                // Fails only if the peer has closed the stream.
                let _ = sender.send(Err(status)).await;
            }
        });
        ReceiverStream::new(receiver)
    }

    pub(crate) async fn vote(&self, request: wire::VoteRequest) -> Result<wire::VoteResponse, Status> {
        let request = self.read_vote_request(request)?;
        self.connections.disk_history.record_vote(request.vote.leader_id.node_id, request.vote.leader_id.term);
        let response = self.raft.vote(request).await.map_err(stopped)?;
        faults::point("raft.vote.answering");
        Ok(codec::vote_response(self.clock(), &response))
    }

    pub(crate) async fn pre_vote(&self, request: wire::VoteRequest) -> Result<wire::VoteResponse, Status> {
        let request = self.read_vote_request(request)?;
        let response = self.raft.pre_vote(request).await.map_err(stopped)?;
        Ok(codec::vote_response(self.clock(), &response))
    }

    fn read_vote_request(&self, request: wire::VoteRequest) -> Result<VoteRequest<Types>, Status> {
        let request = codec::read_vote_request(request, self.log.vote())?;
        if self.connections.disk_history.lacks_committed(request.last_log_id) {
            return Err(Status::failed_precondition(LACKS_COMMITTED));
        }
        Ok(request)
    }

    /// Responds to the rollback check of `peer`.
    pub(crate) fn recall(&self, peer: u64, request: wire::RecallRequest) -> Result<wire::RecallResponse, Status> {
        let theirs = rollback_check::Knowledge::of_request(request)?;
        let is_leading = self.observed().borrow().role == Role::Leader;
        if let Err(failure) = rollback_check::judge(&self.connections, &self.log, peer, theirs, is_leading) {
            failure.report(&self.log);
            return Err(stopped("this node does not trust its disk"));
        }

        let seen = self.connections.disk_history.of(peer);
        let (applied, history) = self.log.applied().map_err(|error| stopped(self.fatal.disk(&error)))?;
        Ok(wire::RecallResponse {
            held: seen.held.as_ref().map(codec::log_id),
            term: seen.term,
            is_key_retired: false,
            applied: applied.as_ref().map(codec::log_id),
            history: Some(history.encode_to_vec()),
        })
    }

    pub(crate) async fn handle_transfer(
        &self,
        request: wire::TransferRequest,
    ) -> Result<wire::TransferResponse, Status> {
        use wire::transfer_response::Refusal;
        let from = codec::read_vote(request.from_leader)?;
        let last_log = codec::read_log_id_option(request.last_log)?;
        let request = TransferLeaderRequest::new(from, request.target, last_log);
        faults::point("raft.transfer.taken");

        let refusal = match self.raft.handle_transfer_leader(request).await.map_err(stopped)? {
            Ok(()) => None,
            Err(TransferLeaderError::VoteChanged { expected, actual }) => {
                Some(Refusal::VoteChanged(wire::VoteChanged {
                    expected: Some(codec::vote(&expected)),
                    actual: Some(codec::vote(&actual)),
                }))
            }
            Err(TransferLeaderError::LogNotFlushed { expected, actual }) => {
                Some(Refusal::LogNotFlushed(wire::LogNotFlushed {
                    expected: expected.as_ref().map(codec::log_id),
                    actual: actual.as_ref().map(codec::log_id),
                }))
            }
        };
        Ok(wire::TransferResponse { refusal })
    }
}

/// Decodes a request of a leader, and checks its disk positions for a rollback.
fn check_append_request(
    connections: &PeerConnections,
    log: &Log,
    request: wire::AppendRequest,
) -> Result<AppendEntriesRequest<Types>, Status> {
    // How far the leader's disk holds the log, and how far the leader remembers that this node's disk held it.
    let leader_held = codec::read_log_id_option(request.leader_held)?;
    let remembered = codec::read_log_id_option(request.receiver_held)?;
    let request = codec::read_append_request(request)?;

    if connections.disk_spaces.own() == DiskSpace::Critical {
        let held = log.seen().map_err(|error| stopped(log.fatal.disk(&error)))?.held;
        if request.entries.iter().any(|entry| is_rejected_when_full(entry, &request, held)) {
            return Err(Status::resource_exhausted(DISK_FULL));
        }
    }

    let leader = &request.vote.leader_id;
    connections.disk_history.record_match(leader.node_id, leader_held, request.leader_commit, leader.term);
    let rollback = connections.disk_history.detect_rollback(leader.node_id, remembered, || log.seen());
    if let Some(rolled_back) = rollback.map_err(|error| stopped(log.fatal.disk(&error)))? {
        let cause = rolled_back.to_string();
        log.fatal.distrust(rolled_back);
        return Err(stopped(cause));
    }
    Ok(request)
}

/// Returns true if a node with a full disk rejects `entry`. It rejects commands, with two exceptions that let a new leader serve
/// reads: those that this node already holds, and the few uncommitted ones that the leader has inherited from earlier leaders.
fn is_rejected_when_full(entry: &Entry, request: &AppendEntriesRequest<Types>, held: Option<LogId>) -> bool {
    let is_inherited =
        entry.log_id.leader_id.term < request.vote.leader_id.term && Some(entry.log_id) > request.leader_commit;
    let is_held = held.is_some_and(|held| entry.log_id.index <= held.index);
    matches!(entry.payload, Payload::Normal(_)) && !is_held && !is_inherited
}
