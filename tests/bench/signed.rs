//! gRPC calls that are signed once and sent many times by 64 callers, each with its own request.

use crate::load::closed_loop;
use anyhow::{Context as _, Result};
use client::{Client, Credentials, Scope, Signing};
use prost::Message;
use proto::sts::v1::AssumeRoleRequest;
use serde_json::Value;
use std::time::{Duration, SystemTime};
use tests::Cluster;
use tonic::client::Grpc;
use tonic::metadata::MetadataMap;
use tonic::transport::{Channel, Endpoint};
use tonic_prost::ProstCodec;

/// A gRPC call that can be sent many times. `Q` is the type of the request, and `A` that of the response.
#[derive(Clone)]
pub(crate) struct GrpcCall<Q, A> {
    channel: Channel,
    path: &'static str,
    metadata: MetadataMap,
    message: Q,
    response: std::marker::PhantomData<fn() -> A>,
}

impl<Q, A> GrpcCall<Q, A>
where
    Q: Message + Clone + 'static,
    A: Message + Default + 'static,
{
    /// Returns a call without a signature, for baselines such as etcd.
    pub(crate) fn plain(channel: &Channel, path: &'static str, message: Q) -> Self {
        let metadata = MetadataMap::new();
        Self { channel: channel.clone(), path, metadata, message, response: std::marker::PhantomData }
    }

    /// Returns the same call with other metadata.
    pub(crate) fn with_headers(self, headers: hyper::HeaderMap) -> Self {
        Self { metadata: MetadataMap::from_headers(headers), ..self }
    }

    /// Returns a call that is signed for one node of a cluster.
    pub(crate) fn signed(cluster: &Cluster, node: usize, channel: &Channel, path: &'static str, message: Q) -> Self {
        // The service's name is the second part of a path such as "/lockstep.ssm.v1.SsmService/GetParameter".
        let service = path.split('.').nth(1).unwrap_or_default();
        let scope = Scope { region: cluster.region(), service };
        let authority = cluster.zones()[node].endpoint.trim_start_matches("http://").to_owned();
        let bytes = message.encode_to_vec();
        let request = Signing { authority: &authority, path, target: None, payload: &bytes };
        let headers = client::sign(&credentials(cluster), &scope, &request, now());

        let metadata = MetadataMap::from_headers(headers);
        Self { channel: channel.clone(), path, metadata, message, response: std::marker::PhantomData }
    }

    /// Sends the call once.
    pub(crate) async fn send(self) -> Result<A> {
        let mut grpc = Grpc::new(self.channel);
        grpc.ready().await?;
        let mut request = tonic::Request::new(self.message);
        *request.metadata_mut() = self.metadata;
        let path = hyper::http::uri::PathAndQuery::from_static(self.path);
        Ok(grpc.unary(request, path, ProstCodec::<Q, A>::default()).await?.into_inner())
    }
}

/// Opens channels to an endpoint, so many that no single connection limits the load.
pub(crate) async fn channels(endpoint: &str, count: usize) -> Result<Vec<Channel>> {
    let mut channels = Vec::new();
    for _ in 0..count {
        channels.push(Endpoint::from_shared(endpoint.to_owned())?.connect().await?);
    }
    Ok(channels)
}

/// A cluster with open channels to its nodes.
pub(crate) struct Nodes<'a> {
    cluster: &'a Cluster,
    /// The numbers of the nodes, with the channels to each.
    channels: Vec<(usize, Vec<Channel>)>,
}

impl<'a> Nodes<'a> {
    const CHANNELS_PER_NODE: usize = 2;
    const CALLERS: usize = 64;

    pub(crate) async fn open(cluster: &'a Cluster) -> Result<Self> {
        let mut all = Vec::new();
        for node in 0..cluster.zones().len() {
            all.push((node, channels(&cluster.zones()[node].endpoint, Self::CHANNELS_PER_NODE).await?));
        }
        Ok(Self { cluster, channels: all })
    }

    /// Sends calls by 64 callers, spread over the nodes, each with its own request.
    pub(crate) async fn load<Q, A>(
        &self,
        path: &'static str,
        request: impl Fn(usize) -> Q,
        time: Duration,
    ) -> Result<()>
    where
        Q: Message + Clone + 'static,
        A: Message + Clone + Default + 'static,
    {
        closed_loop(self.cluster, self.calls::<Q, A>(path, request), time, |call| async { call.send().await.map(drop) })
            .await
    }

    /// Returns the signed calls of 64 callers, spread over the nodes.
    fn calls<Q, A>(&self, path: &'static str, request: impl Fn(usize) -> Q) -> Vec<GrpcCall<Q, A>>
    where
        Q: Message + Clone + 'static,
        A: Message + Default + 'static,
    {
        // Round-robin over the nodes first, and then over the channels of each node.
        let caller = |n: usize| {
            let (node, channels) = &self.channels[n % self.channels.len()];
            let channel = &channels[n / self.channels.len() % Self::CHANNELS_PER_NODE];
            GrpcCall::<Q, A>::signed(self.cluster, *node, channel, path, request(n))
        };
        (0..Self::CALLERS).map(caller).collect()
    }
}

pub(crate) fn credentials(cluster: &Cluster) -> Credentials {
    let (access_key_id, secret) = cluster.credentials();
    Credentials::new(access_key_id, secret)
}

/// Returns the access key that an operator's command has printed.
pub(crate) fn access_key(printed: &Value) -> Result<Credentials> {
    let member = |name: &str| printed[name].as_str().with_context(|| format!("the output lacks {name}"));
    Ok(Credentials::new(member("access_key_id")?, member("secret_access_key")?))
}

/// Returns a session of a role.
pub(crate) async fn assume_role(user: &Client, role_arn: &str) -> Result<Credentials> {
    let request = AssumeRoleRequest {
        role_arn: Some(role_arn.to_owned()),
        role_session_name: Some("load".to_owned()),
        ..Default::default()
    };
    let session = user.sts().assume_role(request).await?.into_inner().credentials.context("credentials")?;
    let key = Credentials::new(session.access_key_id(), session.secret_access_key());
    Ok(Credentials { session_token: session.session_token.map(Into::into), ..key })
}

#[allow(clippy::disallowed_methods, reason = "a client signs with the wall clock")]
pub(crate) fn now() -> SystemTime {
    SystemTime::now()
}
