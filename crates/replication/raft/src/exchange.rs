//! Sends the frequent calls on streams that stay open. A single gRPC call costs several times as much, for its headers, tasks and
//! buffers.
//!
//! A stream carries one call at a time. A caller that stops waiting drops its stream, so a response never reaches another caller.
//!
//! `docs/decisions/0155-frequent-calls-travel-on-streams.md` has the reasons.

use crate::Member;
use crate::connections::{ConnectionKind, PeerClient, PeerConnections};
use crate::limits::UNARY_CALLS_TIME;
use crate::wire::exchange_request::Call;
use crate::wire::exchange_response::Reply;
use crate::wire::{ExchangeRequest, ExchangeResponse, GetVoteRequest, GetVoteResponse, LeaderId, Vote, VoteRequest};
use futures::FutureExt as _;
use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tonic::{Code, Status, Streaming};

/// The streams of this node that carry no call now.
#[derive(Default)]
pub(crate) struct Streams(Mutex<Pool>);

#[derive(Default)]
struct Pool {
    idle: BTreeMap<(u64, ConnectionKind), Vec<Stream>>,
    /// Rises when the streams are closed.
    generation: u64,
    /// For each peer whose version has no streams: until when it gets unary calls, before a stream is tried again.
    unary_until: BTreeMap<u64, Instant>,
}

struct Stream {
    calls: mpsc::UnboundedSender<ExchangeRequest>,
    replies: Streaming<ExchangeResponse>,
}

impl Streams {
    /// Closes every stream: at once, or after its present call.
    pub(crate) fn close(&self) {
        let mut pool = self.lock();
        pool.idle.clear();
        pool.generation += 1;
    }

    fn lock(&self) -> MutexGuard<'_, Pool> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PeerConnections {
    /// Makes one call.
    pub(crate) async fn exchange(&self, member: &Member, kind: ConnectionKind, call: Call) -> Result<Reply, Status> {
        let key = (member.node_id, kind);
        let (idle, generation) = {
            let mut pool = self.streams.lock();
            (pool.idle.get_mut(&key).and_then(Vec::pop), pool.generation)
        };

        // A healthy idle stream has nothing to read. Discard any other: after a call on a broken stream, nobody could
        // tell whether the call has arrived.
        let open = idle.and_then(|mut stream| stream.replies.message().now_or_never().is_none().then_some(stream));
        let mut stream = match open {
            Some(stream) => {
                // If this fails, the replies end with the reason.
                let _ = stream.calls.send(ExchangeRequest { call: Some(call) });
                stream
            }
            // Boxed, so that the future of the usual call is small.
            None => match Box::pin(self.open_stream(member, kind, &call)).await? {
                Some(stream) => stream,
                None => return Box::pin(call_unary(self.client(member, kind), call)).await,
            },
        };

        let reply = stream.replies.message().await?.and_then(|response| response.reply);
        let reply = reply.ok_or_else(|| Status::aborted("the stream has ended"))?;

        // Only a stream whose response has been read returns to the pool. Linearizable reads depend on this.
        let mut pool = self.streams.lock();
        if pool.generation == generation {
            pool.idle.entry(key).or_default().push(stream);
        }
        Ok(reply)
    }

    /// Opens a stream and sends `first`. `None` if the peer's version has no streams.
    async fn open_stream(&self, member: &Member, kind: ConnectionKind, first: &Call) -> Result<Option<Stream>, Status> {
        if self.streams.lock().unary_until.get(&member.node_id).is_some_and(|until| Instant::now() < *until) {
            return Ok(None);
        }

        let (calls, sent) = mpsc::unbounded_channel();
        calls.send(ExchangeRequest { call: Some(first.clone()) }).expect("the receiver is here");
        match self.client(member, kind).exchange(UnboundedReceiverStream::new(sent)).await {
            Ok(replies) => Ok(Some(Stream { calls, replies: replies.into_inner() })),
            Err(status) if status.code() == Code::Unimplemented => {
                self.streams.lock().unary_until.insert(member.node_id, Instant::now() + UNARY_CALLS_TIME);
                Ok(None)
            }
            Err(status) => Err(status),
        }
    }
}

/// Makes the call as a unary gRPC call.
async fn call_unary(mut client: PeerClient, call: Call) -> Result<Reply, Status> {
    Ok(match call {
        Call::Append(request) => Reply::Append(client.append(request).await?.into_inner()),
        Call::ReadIndex(request) => Reply::ReadIndex(client.read_index(request).await?.into_inner()),
        Call::Propose(request) => Reply::Propose(client.propose(request).await?.into_inner()),
        Call::GetVote(request) => Reply::GetVote(get_vote_by_pre_vote(client, request).await?),
    })
}

/// Version 0.1.0 has no GetVote. But its response to a pre-vote has its current vote, and a pre-vote changes nothing.
async fn get_vote_by_pre_vote(mut client: PeerClient, request: GetVoteRequest) -> Result<GetVoteResponse, Status> {
    let lowest_vote = Vote { leader: Some(LeaderId::default()), committed: false };
    let pre_vote = VoteRequest { header: request.header, vote: Some(lowest_vote), last_log: None, transfer: false };
    let response = client.pre_vote(pre_vote).await?.into_inner();
    Ok(GetVoteResponse { voted_for: response.vote.and_then(|vote| vote.leader) })
}
