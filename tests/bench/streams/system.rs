//! Three nodes of Lockstep or of etcd, behind the few operations that the measurements of streams need.

use super::balancer::Balancer;
use super::etcd_watch::EtcdWatch;
use crate::connection::{Call, trusting};
use crate::cost::{Servers, memory_mib};
use crate::etcd::Etcd;
use crate::generator::Load;
use crate::h2load::Request;
use crate::parameters;
use crate::signed::{access_key, credentials};
use anyhow::{Result, ensure};
use client::{Client, SecretWatch, Watch};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use proto::secretsmanager::v1::{CreateSecretRequest, PutSecretValueRequest};
use proto::ssm::v1::PutParameterRequest;
use proto::sts::v1::GetCallerIdentityRequest;
use serde_json::json;
use std::sync::LazyLock;
use std::time::Duration;
use tests::{Cluster, Options};
use tokio::runtime::Runtime;
use tokio_rustls::TlsConnector;
use tonic::transport::{Channel, Endpoint};

/// The number of names that the unrelated writes cycle through.
const UNRELATED_NAMES: usize = 1_000;
/// Concurrent calls that prepare a measurement.
pub(super) const CONCURRENCY: usize = 32;
/// The interval of Lockstep's heartbeats. A shorter measurement could miss them.
pub(super) const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);

/// Runs the writer's connection, which would otherwise wait behind the TLS handshakes of all streams.
static WRITER_RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().expect("the system has threads"));

/// What the streams follow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Watched {
    Parameters,
    Secrets,
    Etcd,
}

impl Watched {
    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Parameters => "parameters",
            Self::Secrets => "secrets",
            Self::Etcd => "etcd",
        }
    }
}

/// A delivered change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) name: String,
    pub(super) position: i64,
}

/// Returns the name of an application's parameter, secret or key.
pub(super) fn name(application: usize) -> String {
    format!("{}/password", path(application))
}

fn path(application: usize) -> String {
    format!("/app{application}")
}

/// A running cluster.
pub(super) struct System {
    watched: Watched,
    nodes: Nodes,
    leader: usize,
    /// If there is one, streams and reads go through it.
    balancer: Option<Balancer>,
}

enum Nodes {
    Lockstep { cluster: Box<Cluster>, writer: Client },
    Etcd(Etcd),
}

impl System {
    /// Starts a cluster, with the secrets of this many applications.
    pub(super) async fn start(watched: Watched, applications: usize, options: Options) -> Result<Self> {
        tests::raise_open_files()?;
        if watched == Watched::Etcd {
            let etcd = Etcd::start_with_peer_tls().await?;
            return Ok(Self { watched, leader: etcd.wait_leader().await?, nodes: Nodes::Etcd(etcd), balancer: None });
        }

        let cluster = Box::new(Cluster::start_with(options)?);
        let leader = cluster.wait_leader()?;
        let writer = cluster.client_at(leader);
        writer.ssm().put_parameter(parameters::put_request(0)).await?;
        if watched == Watched::Secrets {
            let creations = stream::iter(0..applications).map(|application| create_secret(&writer, application));
            creations.buffer_unordered(CONCURRENCY).try_collect::<()>().await?;
        }
        Ok(Self { watched, leader, nodes: Nodes::Lockstep { cluster, writer }, balancer: None })
    }

    /// Starts a cluster with TLS behind HAProxy, for this many streams of parameters.
    pub(super) async fn start_behind_balancer(streams: usize, options: Options) -> Result<Self> {
        tests::raise_open_files()?;
        let cluster = Box::new(Cluster::start_with(Options { tls: true, ..options })?);
        let balancer = Balancer::start(&cluster, streams)?;
        let leader = cluster.wait_leader()?;
        let builder = Client::builder(cluster.region())
            .access_key(credentials(&cluster))
            .endpoint(&cluster.zones()[leader].endpoint)
            .authorities(balancer.certificates.clone());
        let writer = WRITER_RUNTIME.spawn(async { builder.build() }).await??;
        writer.ssm().put_parameter(parameters::put_request(0)).await?;

        let nodes = Nodes::Lockstep { cluster, writer };
        Ok(Self { watched: Watched::Parameters, leader, nodes, balancer: Some(balancer) })
    }

    /// Sets the weight of [`Self::other_nodes`] at the balancer, if there is one. With 0, all new connections go to the follower.
    pub(super) fn set_weight_of_other_nodes(&self, weight: u8) -> Result<()> {
        let (Some(balancer), Nodes::Lockstep { cluster, .. }) = (&self.balancer, &self.nodes) else { return Ok(()) };
        self.other_nodes().into_iter().try_for_each(|node| balancer.set_weight(&cluster.zones()[node], weight))
    }

    /// Describes how the balancer has seen [`Self::other_nodes`], if there is one.
    pub(super) fn balancer_note(&self) -> Result<Option<String>> {
        let (Some(balancer), Nodes::Lockstep { cluster, .. }) = (&self.balancer, &self.nodes) else { return Ok(None) };
        let total = |name: &str| -> Result<u64> {
            self.other_nodes().into_iter().map(|node| balancer.counter(&cluster.zones()[node], name)).sum()
        };
        Ok(Some(format!(
            "HAProxy (processes: {}) sent {} connections to the other two nodes. They failed {} health checks, and were marked down {} times.",
            balancer.processes(),
            total("stot")?,
            total("chkfail")?,
            total("chkdown")?
        )))
    }

    /// Returns the TLS client for calls, if they need one.
    pub(super) fn tls(&self) -> Result<Option<TlsConnector>> {
        self.balancer.as_ref().map(|balancer| trusting(&balancer.certificates)).transpose()
    }

    /// The node that holds the streams.
    pub(super) fn follower(&self) -> usize {
        (self.leader + 1) % 3
    }

    pub(super) fn other_nodes(&self) -> [usize; 2] {
        [self.leader, (self.leader + 2) % 3]
    }

    /// Returns a client of the follower. Streams of Lockstep resume at the node `fallback`, unless a balancer chooses.
    pub(super) async fn connect(&self, fallback: Option<usize>) -> Result<Link> {
        match &self.nodes {
            Nodes::Lockstep { cluster, .. } => {
                let mut builder = Client::builder(cluster.region()).access_key(credentials(cluster));
                builder = builder.endpoint(self.endpoint(cluster, self.follower()));
                if let Some(balancer) = &self.balancer {
                    builder = builder.authorities(balancer.certificates.clone());
                } else if let Some(node) = fallback {
                    builder = builder.endpoint(self.endpoint(cluster, node));
                }
                let client = builder.build()?;
                Ok(if self.watched == Watched::Secrets { Link::Secrets(client) } else { Link::Parameters(client) })
            }
            Nodes::Etcd(etcd) => {
                let channel = Endpoint::from_shared(etcd.endpoint(self.follower()).to_owned())?.connect().await?;
                Ok(Link::Etcd(channel))
            }
        }
    }

    /// Changes an application's value, at the leader.
    pub(super) async fn change(&self, application: usize) -> Result<()> {
        match &self.nodes {
            Nodes::Lockstep { writer, .. } if self.watched == Watched::Secrets => {
                let request = PutSecretValueRequest {
                    secret_id: Some(name(application)),
                    secret_string: Some("v".repeat(256)),
                    client_request_token: Some(uuid::Uuid::new_v4().to_string()),
                    ..Default::default()
                };
                writer.secrets_manager().put_secret_value(request).await?;
            }
            Nodes::Lockstep { writer, .. } => {
                let request = PutParameterRequest { name: Some(name(application)), ..parameters::put_request(0) };
                writer.ssm().put_parameter(request).await?;
            }
            Nodes::Etcd(etcd) => etcd.put_key(self.leader, name(application)).await?,
        }
        Ok(())
    }

    /// Returns writes at the leader, of names that no stream follows.
    pub(super) fn unrelated_writes(&self) -> Result<Load> {
        match &self.nodes {
            Nodes::Lockstep { cluster, .. } => {
                let endpoint = &cluster.zones()[self.leader].endpoint;
                let put = |n| Request::grpc(endpoint, parameters::PUT_PATH, &parameters::put_request(n));
                let calls = (0..UNRELATED_NAMES).map(|n| put(n).signed(cluster, "ssm", None).into_call());
                Ok(Load::new(calls.collect::<Result<_>>()?))
            }
            Nodes::Etcd(etcd) => etcd.puts(self.leader, UNRELATED_NAMES),
        }
    }

    /// Returns a linearizable read by the account of the streams.
    pub(super) fn read_at(&self, node: usize) -> Result<Call> {
        match &self.nodes {
            Nodes::Lockstep { cluster, .. } => {
                let get =
                    Request::grpc(self.endpoint(cluster, node), parameters::GET_PATH, &parameters::get_request(0));
                Ok(get.signed(cluster, "ssm", None).into_call()?.expecting("/bench/0"))
            }
            Nodes::Etcd(etcd) => etcd.get_at(node),
        }
    }

    /// Returns a call by a new account. etcd has no accounts, and gets another read.
    pub(super) fn call_of_other_account(&self, node: usize) -> Result<Call> {
        let Nodes::Lockstep { cluster, .. } = &self.nodes else { return self.read_at(node) };
        let account = access_key(&cluster.operator(node, &["account", "create"])?)?;
        let request = Request::json(self.endpoint(cluster, node), &json!({"NumberOfBytes": 32}));
        request.signed_by(&account, cluster, "kms", Some("TrentService.GenerateRandom")).into_call()
    }

    /// Measures the processor time of all nodes, in percent of a core.
    pub(super) async fn idle_percent(&self) -> Result<f64> {
        Servers::new(self.pids()).percent_of_core(HEARTBEAT_INTERVAL).await
    }

    /// The follower's resident memory without mapped files, in KiB.
    pub(super) fn follower_kib(&self) -> Result<f64> {
        Ok(memory_mib(self.pids()[self.follower()], "RssAnon:")? * 1_024.0)
    }

    /// The follower's open files, which include its connections.
    pub(super) fn follower_files(&self) -> Result<usize> {
        Ok(std::fs::read_dir(format!("/proc/{}/fd", self.pids()[self.follower()]))?.count())
    }

    pub(super) fn kill_follower(&mut self) -> Result<()> {
        let follower = self.follower();
        match &mut self.nodes {
            Nodes::Lockstep { cluster, .. } => cluster.kill(follower),
            Nodes::Etcd(etcd) => etcd.kill(follower),
        }
    }

    /// Fails if another node leads by now, because the figures would then be those of other roles.
    pub(super) async fn check_same_leader(&self) -> Result<()> {
        let leader = match &self.nodes {
            Nodes::Lockstep { cluster, .. } => cluster.wait_leader()?,
            Nodes::Etcd(etcd) => etcd.wait_leader().await?,
        };
        ensure!(leader == self.leader, "the leader changed during the measurement");
        Ok(())
    }

    fn endpoint<'a>(&'a self, cluster: &'a Cluster, node: usize) -> &'a str {
        match &self.balancer {
            Some(balancer) => &balancer.endpoint,
            None => &cluster.zones()[node].endpoint,
        }
    }

    fn pids(&self) -> Vec<u32> {
        match &self.nodes {
            Nodes::Lockstep { cluster, .. } => cluster.pids(),
            Nodes::Etcd(etcd) => etcd.pids(),
        }
    }
}

async fn create_secret(writer: &Client, application: usize) -> Result<()> {
    let request = CreateSecretRequest {
        name: Some(name(application)),
        secret_string: Some("v".repeat(256)),
        client_request_token: Some(uuid::Uuid::new_v4().to_string()),
        ..Default::default()
    };
    writer.secrets_manager().create_secret(request).await?;
    Ok(())
}

/// A client with one connection.
pub(super) enum Link {
    Parameters(Client),
    Secrets(Client),
    Etcd(Channel),
}

impl Link {
    /// Makes sure that the node holds the connection. Lockstep's client connects at its first call.
    pub(super) async fn establish(&self) -> Result<()> {
        if let Self::Parameters(client) | Self::Secrets(client) = self {
            client.sts().get_caller_identity(GetCallerIdentityRequest::default()).await?;
        }
        Ok(())
    }

    /// Opens a stream, and waits for its first message.
    pub(super) async fn watch(&self, application: usize) -> Result<Watcher> {
        match self {
            Self::Parameters(client) => {
                let mut watch = client.watch(path(application), None);
                watch.begin().await?;
                Ok(Watcher::Parameters(watch))
            }
            Self::Secrets(client) => {
                let mut watch = client.watch_secrets([name(application)], None);
                watch.begin().await?;
                Ok(Watcher::Secrets(watch))
            }
            Self::Etcd(channel) => Ok(Watcher::Etcd(EtcdWatch::open(channel.clone(), &path(application)).await?)),
        }
    }
}

/// An open stream.
pub(super) enum Watcher {
    Parameters(Watch),
    Secrets(SecretWatch),
    Etcd(EtcdWatch),
}

impl Watcher {
    pub(super) async fn next(&mut self) -> Result<Change> {
        match self {
            Self::Parameters(watch) => {
                let change = watch.next().await?;
                Ok(Change { name: change.name().to_owned(), position: change.position() })
            }
            Self::Secrets(watch) => {
                let change = watch.next().await?;
                Ok(Change { name: change.name().to_owned(), position: change.position() })
            }
            Self::Etcd(watch) => watch.next().await,
        }
    }
}
