//! The gRPC service for peers.

use crate::arrivals::Arrivals;
use crate::authorize::CallKind;
use crate::consensus::Reception;
use crate::limits::MESSAGE_BYTES_MAX;
use crate::wire::exchange_request::Call;
use crate::wire::exchange_response::Reply;
use crate::wire::raft_peer_server::{RaftPeer, RaftPeerServer};
use crate::{Caller, CallerStatus, Node, NodeSlot, wire};
use futures::StreamExt as _;
use futures::stream::BoxStream;
use state_machine::NodeId;
use std::sync::Arc;
use std::time::Duration;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};
use tracing::Instrument as _;

type RpcResult<T> = Result<Response<T>, Status>;

/// Serves the calls of peers.
pub(crate) struct PeerService {
    slot: NodeSlot,
}

impl PeerService {
    pub(crate) fn server(slot: NodeSlot) -> RaftPeerServer<Self> {
        RaftPeerServer::new(Self { slot })
            .max_decoding_message_size(MESSAGE_BYTES_MAX)
            .max_encoding_message_size(MESSAGE_BYTES_MAX)
    }

    fn node(&self) -> Result<&Arc<Node>, Status> {
        self.slot.node().ok_or_else(|| Status::unavailable("this node is not a member yet"))
    }

    /// Authorizes a call. Returns the node, the caller and the message.
    fn authorize<T>(
        &self,
        request: Request<T>,
        header: fn(&T) -> Option<&wire::Header>,
        call: CallKind,
    ) -> Result<(&Arc<Node>, NodeId, T), Status> {
        let node = self.node()?;
        let from = node.authorize(request.extensions().get(), header(request.get_ref()), call)?;
        Ok((node, from, request.into_inner()))
    }

    /// Authorizes the sender of a snapshot by its first piece, which alone has a header.
    async fn begin_reception(
        &self,
        caller: Option<&Caller>,
        pieces: &mut Streaming<wire::SnapshotPiece>,
    ) -> Result<Reception, Status> {
        let node = self.node()?;
        let first = pieces.message().await?.ok_or_else(|| Status::invalid_argument("a snapshot without pieces"))?;
        node.authorize(caller, first.header.as_ref(), CallKind::Consensus)?;
        Reception::begin(Arc::clone(&node.consensus), first)
    }
}

/// The calls that arrive either as unary calls or on a stream of `exchange`.
impl Node {
    async fn serve(&self, caller: Option<&Caller>, call: Call) -> Result<Reply, Status> {
        Ok(match call {
            Call::Append(request) => Reply::Append(self.serve_append(caller, request).await?),
            Call::ReadIndex(request) => Reply::ReadIndex(self.serve_read_index(caller, request).await?),
            Call::Propose(request) => Reply::Propose(self.serve_propose(caller, request).await?),
            Call::GetVote(request) => {
                self.authorize(caller, request.header.as_ref(), CallKind::Consensus)?;
                Reply::GetVote(wire::GetVoteResponse { voted_for: self.consensus.voted_for() })
            }
        })
    }

    async fn serve_append(
        &self,
        caller: Option<&Caller>,
        request: wire::AppendRequest,
    ) -> Result<wire::AppendResponse, Status> {
        let from = self.authorize(caller, request.header.as_ref(), CallKind::Consensus)?;
        // Record the leader's clock for the skew check. `hear` ignores a reading of 0.
        let clock = request.header.as_ref().map_or(0, |header| header.clock);
        self.connections.clocks.hear(from.0, clock, Duration::ZERO);
        self.consensus.append(request).await
    }

    async fn serve_propose(
        &self,
        caller: Option<&Caller>,
        request: wire::ProposeRequest,
    ) -> Result<wire::ProposeResponse, Status> {
        let from = self.authorize(caller, request.header.as_ref(), CallKind::Service)?;
        self.accept_forwarded(from, &request.proposals).await
    }

    async fn serve_read_index(
        &self,
        caller: Option<&Caller>,
        request: wire::ReadIndexRequest,
    ) -> Result<wire::ReadIndexResponse, Status> {
        use wire::read_index_response::Result as R;
        let from = self.authorize(caller, request.header.as_ref(), CallKind::Service)?;
        let span = telemetry::below(&request.traceparent, || telemetry::span!("read index"));
        let index = self.read_index_for(from, request.voted_for).instrument(span).await;
        if let Some(index) = index {
            self.connections.commit_notices.expedite(index);
        }
        faults::point("raft.read.answering");
        Ok(wire::ReadIndexResponse { result: Some(index.map_or(R::NotLeading(true), R::Index)) })
    }
}

#[tonic::async_trait]
impl RaftPeer for PeerService {
    type AppendStreamStream = BoxStream<'static, Result<wire::AppendResponse, Status>>;

    type TransferSnapshotStream = ReceiverStream<Result<wire::SnapshotProgress, Status>>;

    type ExchangeStream = BoxStream<'static, Result<wire::ExchangeResponse, Status>>;

    async fn exchange(&self, request: Request<Streaming<wire::ExchangeRequest>>) -> RpcResult<Self::ExchangeStream> {
        let parties = Arc::new((Arc::clone(self.node()?), request.extensions().get::<Caller>().cloned()));
        let replies = request.into_inner().then(move |request| {
            let parties = Arc::clone(&parties);
            async move {
                let (node, caller) = &*parties;
                let call = request?.call.ok_or_else(|| Status::invalid_argument("an unknown call"))?;
                Ok(wire::ExchangeResponse { reply: Some(node.serve(caller.as_ref(), call).await?) })
            }
        });
        Ok(Response::new(replies.boxed()))
    }

    async fn append(&self, request: Request<wire::AppendRequest>) -> RpcResult<wire::AppendResponse> {
        let (_, extensions, request) = request.into_parts();
        self.node()?.serve_append(extensions.get(), request).await.map(Response::new)
    }

    async fn append_stream(
        &self,
        request: Request<Streaming<wire::AppendRequest>>,
    ) -> RpcResult<Self::AppendStreamStream> {
        let node = Arc::clone(self.node()?);
        let caller: Option<Caller> = request.extensions().get().cloned();
        let arrivals: Arrivals = request.extensions().get().cloned().unwrap_or_default();
        let admitting = Arc::clone(&node);
        let admitted = request.into_inner().map(move |request| {
            let request = request?;
            admitting.authorize(caller.as_ref(), request.header.as_ref(), CallKind::Consensus)?;
            Ok(request)
        });
        Ok(Response::new(arrivals.report_among(node.consensus.append_stream(admitted))))
    }

    async fn vote(&self, request: Request<wire::VoteRequest>) -> RpcResult<wire::VoteResponse> {
        let (node, _, request) = self.authorize(request, |r| r.header.as_ref(), CallKind::Consensus)?;
        Ok(Response::new(node.consensus.vote(request).await?))
    }

    async fn pre_vote(&self, request: Request<wire::VoteRequest>) -> RpcResult<wire::VoteResponse> {
        let (node, _, request) = self.authorize(request, |r| r.header.as_ref(), CallKind::Consensus)?;
        Ok(Response::new(node.consensus.pre_vote(request).await?))
    }

    async fn install_snapshot(
        &self,
        request: Request<Streaming<wire::SnapshotPiece>>,
    ) -> RpcResult<wire::SnapshotResponse> {
        let (_, extensions, mut pieces) = request.into_parts();
        let reception = self.begin_reception(extensions.get(), &mut pieces).await?;
        Ok(Response::new(reception.receive_whole(pieces).await?))
    }

    async fn transfer_snapshot(
        &self,
        request: Request<Streaming<wire::SnapshotPiece>>,
    ) -> RpcResult<Self::TransferSnapshotStream> {
        let (_, extensions, mut pieces) = request.into_parts();
        let reception = self.begin_reception(extensions.get(), &mut pieces).await?;
        Ok(Response::new(reception.resume(pieces)))
    }

    async fn transfer_leader(&self, request: Request<wire::TransferRequest>) -> RpcResult<wire::TransferResponse> {
        let (node, _, request) = self.authorize(request, |r| r.header.as_ref(), CallKind::Consensus)?;
        Ok(Response::new(node.consensus.handle_transfer(request).await?))
    }

    async fn propose(&self, request: Request<wire::ProposeRequest>) -> RpcResult<wire::ProposeResponse> {
        let (_, extensions, request) = request.into_parts();
        self.node()?.serve_propose(extensions.get(), request).await.map(Response::new)
    }

    async fn read_index(&self, request: Request<wire::ReadIndexRequest>) -> RpcResult<wire::ReadIndexResponse> {
        let (_, extensions, request) = request.into_parts();
        self.node()?.serve_read_index(extensions.get(), request).await.map(Response::new)
    }

    async fn recall(&self, request: Request<wire::RecallRequest>) -> RpcResult<wire::RecallResponse> {
        if let Some(CallerStatus::RetiredKey(_)) = request.extensions().get().map(Caller::status) {
            return Ok(Response::new(wire::RecallResponse { is_key_retired: true, ..Default::default() }));
        }
        let (node, from, request) = self.authorize(request, |r| r.header.as_ref(), CallKind::Recall)?;
        node.consensus.recall(from.0, request).map(Response::new)
    }
}
