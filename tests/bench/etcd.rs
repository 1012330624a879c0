//! A three-node etcd on loopback, from Debian's etcd-server, as a baseline.
//!
//! The few messages of its API that are needed are defined here: <https://etcd.io/docs/v3.4/dev-guide/api_reference_v3/>

use crate::connection::Call;
use crate::generator::Load;
use crate::h2load::Request;
use crate::signed::{GrpcCall, channels};
use anyhow::Result;
use std::path::PathBuf;
use std::time::Duration;
use tests::{Process, free_ports, scratch, tool, until_async};
use tonic::transport::Channel;

const CALLERS: usize = 64;
const CHANNELS_PER_MEMBER: usize = 2;
/// Timeout for the start of a member.
const START_TIMEOUT: Duration = Duration::from_secs(20);
/// The value of a put.
const VALUE: [u8; 256] = [7; 256];
const PUT_PATH: &str = "/etcdserverpb.KV/Put";
const GET_PATH: &str = "/etcdserverpb.KV/Range";

/// A put.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct PutRequest {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct RangeRequest {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct StatusRequest {}

#[derive(Clone, PartialEq, prost::Message)]
struct ResponseHeader {
    #[prost(uint64, tag = "2")]
    member_id: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
struct StatusResponse {
    #[prost(message, optional, tag = "1")]
    header: Option<ResponseHeader>,
    #[prost(uint64, tag = "4")]
    leader: u64,
}

/// A put that can be sent many times.
pub(crate) type Put = GrpcCall<PutRequest, Reply>;

/// A response whose content is ignored.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Reply {}

/// How a node is started, and how its peers reach it.
pub(crate) struct Placement {
    /// The words before its command line.
    pub(crate) wrapper: Vec<String>,
    pub(crate) peer_port: u16,
    /// The port to which its peers connect, such as that of a relay.
    pub(crate) advertised_port: u16,
}

impl Placement {
    /// Places three nodes with nothing between them.
    fn direct() -> Result<Vec<Self>> {
        let place = |port| Self { wrapper: Vec::new(), peer_port: port, advertised_port: port };
        Ok(free_ports(3)?.into_iter().map(place).collect())
    }
}

/// The running cluster.
pub(crate) struct Etcd {
    members: Vec<Process>,
    /// The command line of each member, and its log file.
    command_lines: Vec<(Vec<String>, PathBuf)>,
    _directory: tempfile::TempDir,
    /// The URL of each member for clients.
    endpoints: Vec<String>,
    /// [`CHANNELS_PER_MEMBER`] consecutive connections for each member, in the order of `members`.
    channels: Vec<Channel>,
}

impl Etcd {
    /// Starts three members and waits until they accept a put.
    pub(crate) async fn start() -> Result<Self> {
        Self::start_with("http", &[], &Placement::direct()?).await
    }

    /// Like [`Self::start`], with TLS between the members.
    pub(crate) async fn start_with_peer_tls() -> Result<Self> {
        Self::start_placed(&Placement::direct()?).await
    }

    /// Like [`Self::start_with_peer_tls`], with a placement for each of the three members.
    pub(crate) async fn start_placed(placements: &[Placement]) -> Result<Self> {
        Self::start_with("https", &["--peer-auto-tls"], placements).await
    }

    async fn start_with(peer_scheme: &str, flags: &[&str], placements: &[Placement]) -> Result<Self> {
        let program = tool("etcd")?.display().to_string();
        let directory = scratch();
        let endpoints: Vec<String> = free_ports(3)?.iter().map(|port| format!("http://127.0.0.1:{port}")).collect();
        let peer = |n: usize| format!("{peer_scheme}://127.0.0.1:{}", placements[n].advertised_port);
        let all: Vec<String> = (0..3).map(|n| format!("m{n}={}", peer(n))).collect();

        let mut members = Vec::new();
        let mut command_lines = Vec::new();
        for (n, client) in endpoints.iter().enumerate() {
            let data = directory.path().join(format!("m{n}"));
            let words = [
                program.as_str(),
                "--name",
                &format!("m{n}"),
                "--data-dir",
                &data.display().to_string(),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                &format!("{peer_scheme}://127.0.0.1:{}", placements[n].peer_port),
                "--initial-advertise-peer-urls",
                &peer(n),
                "--initial-cluster",
                &all.join(","),
                "--initial-cluster-state",
                "new",
            ];
            let log = directory.path().join(format!("m{n}.log"));
            let mut line = placements[n].wrapper.clone();
            line.extend(words.iter().chain(flags).map(|word| (*word).to_owned()));
            members.push(Process::start(&line, &[], &log)?);
            command_lines.push((line, log));
        }

        let mut all = Vec::new();
        for endpoint in &endpoints {
            let connect = || async { channels(endpoint, CHANNELS_PER_MEMBER).await.ok() };
            all.extend(until_async("etcd listens", START_TIMEOUT, connect).await?);
        }

        let etcd = Self { members, command_lines, _directory: directory, endpoints, channels: all };
        let try_put = || async { etcd.put_call(0).send().await.ok() };
        until_async("etcd takes a put", START_TIMEOUT, try_put).await?;
        Ok(etcd)
    }

    /// Returns puts of `keys` keys at one member.
    pub(crate) fn puts(&self, member: usize, keys: usize) -> Result<Load> {
        let put = |n| Request::grpc(self.endpoint(member), PUT_PATH, &put_request(n)).into_call();
        Ok(Load::new((0..keys).map(put).collect::<Result<_>>()?))
    }

    /// Returns linearizable gets of the first of those keys.
    pub(crate) fn gets(&self, member: usize) -> Result<Load> {
        Ok(Load::new(vec![self.get_at(member)?]))
    }

    /// Returns one such get.
    pub(crate) fn get_at(&self, member: usize) -> Result<Call> {
        let get = Request::grpc(self.endpoint(member), GET_PATH, &get_request(0));
        Ok(get.into_call()?.expecting("/bench/0"))
    }

    /// Puts a key at one member.
    pub(crate) async fn put_key(&self, member: usize, key: String) -> Result<()> {
        let request = PutRequest { key: key.into_bytes(), value: VALUE.to_vec() };
        Put::plain(self.channel(member * CHANNELS_PER_MEMBER), PUT_PATH, request).send().await.map(drop)
    }

    /// Returns a member's URL for clients and metrics.
    pub(crate) fn endpoint(&self, member: usize) -> &str {
        &self.endpoints[member]
    }

    /// Puts keys 0 to `count`, each once.
    pub(crate) async fn fill(&self, count: usize) -> Result<()> {
        let writers = (0..CALLERS).map(|first| async move {
            for n in (first..count).step_by(CALLERS) {
                self.put_call(n).send().await?;
            }
            Ok::<(), anyhow::Error>(())
        });
        futures::future::try_join_all(writers).await.map(drop)
    }

    /// Returns the process ids of the members.
    pub(crate) fn pids(&self) -> Vec<u32> {
        self.members.iter().map(Process::pid).collect()
    }

    /// Returns a put to one member.
    pub(crate) fn put_at(&self, member: usize) -> Put {
        self.put_call(member * CHANNELS_PER_MEMBER)
    }

    /// Waits until a member says that it leads. Returns its number.
    pub(crate) async fn wait_leader(&self) -> Result<usize> {
        let leader = || async {
            for member in 0..self.members.len() {
                let status = self.status(member).await;
                if status.is_ok_and(|status| status.header.is_some_and(|header| header.member_id == status.leader)) {
                    return Some(member);
                }
            }
            None
        };
        until_async("etcd has a leader", START_TIMEOUT, leader).await
    }

    /// Kills a member with SIGKILL.
    pub(crate) fn kill(&mut self, member: usize) -> Result<()> {
        self.members[member].kill()
    }

    /// Starts a killed member again, and waits until it knows its leader.
    pub(crate) async fn run(&mut self, member: usize) -> Result<()> {
        let (line, log) = &self.command_lines[member];
        self.members[member] = Process::start(line, &[], log)?;
        let knows_leader = || async { self.status(member).await.ok().filter(|status| status.leader != 0) };
        until_async("a member of etcd is back", START_TIMEOUT, knows_leader).await.map(drop)
    }

    async fn status(&self, member: usize) -> Result<StatusResponse> {
        let channel = self.channel(member * CHANNELS_PER_MEMBER);
        GrpcCall::plain(channel, "/etcdserverpb.Maintenance/Status", StatusRequest {}).send().await
    }

    fn put_call(&self, caller: usize) -> Put {
        GrpcCall::plain(self.channel(caller), PUT_PATH, put_request(caller))
    }

    fn channel(&self, caller: usize) -> &Channel {
        &self.channels[caller % self.channels.len()]
    }
}

fn put_request(n: usize) -> PutRequest {
    PutRequest { key: get_request(n).key, value: VALUE.to_vec() }
}

fn get_request(n: usize) -> RangeRequest {
    RangeRequest { key: format!("/bench/{n}").into_bytes() }
}
