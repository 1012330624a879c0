//! A watch of etcd: <https://etcd.io/docs/v3.4/learning/api/#watch-api>

use super::system::Change;
use anyhow::{Context as _, Result, ensure};
use futures::stream;
use hyper::http::uri::PathAndQuery;
use std::collections::VecDeque;
use tonic::client::Grpc;
use tonic::transport::Channel;
use tonic::{Request, Streaming};
use tonic_prost::ProstCodec;

const PATH: &str = "/etcdserverpb.Watch/Watch";

#[derive(Clone, PartialEq, prost::Message)]
struct WatchRequest {
    #[prost(message, optional, tag = "1")]
    create_request: Option<WatchCreateRequest>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WatchCreateRequest {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(string, tag = "2")]
    range_end: String,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WatchResponse {
    #[prost(bool, tag = "4")]
    canceled: bool,
    #[prost(message, repeated, tag = "11")]
    events: Vec<Event>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Event {
    #[prost(message, optional, tag = "2")]
    kv: Option<KeyValue>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct KeyValue {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(int64, tag = "3")]
    mod_revision: i64,
}

/// The changes below a path, on a gRPC stream of their own.
pub(super) struct EtcdWatch {
    stream: Streaming<WatchResponse>,
    ready: VecDeque<Event>,
}

impl EtcdWatch {
    /// Returns when etcd has confirmed the watch.
    pub(super) async fn open(channel: Channel, path: &str) -> Result<Self> {
        // "0" follows "/" in ASCII.
        let request = WatchCreateRequest { key: format!("{path}/"), range_end: format!("{path}0") };
        let mut stream = create(channel, request).await?;
        receive(&mut stream).await?;
        Ok(Self { stream, ready: VecDeque::new() })
    }

    pub(super) async fn next(&mut self) -> Result<Change> {
        loop {
            if let Some(event) = self.ready.pop_front() {
                let changed = event.kv.context("an event of etcd lacks its key")?;
                return Ok(Change { name: changed.key, position: changed.mod_revision });
            }

            let response = receive(&mut self.stream).await?;
            self.ready.extend(response.events);
        }
    }
}

async fn create(channel: Channel, request: WatchCreateRequest) -> Result<Streaming<WatchResponse>> {
    // etcd keeps watching after the last request. An open sender would keep the stream alive when the watch is dropped.
    let requests = stream::iter([WatchRequest { create_request: Some(request) }]);
    let mut grpc = Grpc::new(channel);
    grpc.ready().await?;
    let codec = ProstCodec::<WatchRequest, WatchResponse>::default();
    Ok(grpc.streaming(Request::new(requests), PathAndQuery::from_static(PATH), codec).await?.into_inner())
}

async fn receive(stream: &mut Streaming<WatchResponse>) -> Result<WatchResponse> {
    let response = stream.message().await?.context("etcd ended a watch")?;
    ensure!(!response.canceled, "etcd canceled a watch");
    Ok(response)
}
