//! A leader and a second node, with a bad link between them.

use super::deleted_files::check_clean_up;
use crate::upgrade::released_program;
use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use serde_json::json;
use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};
use std::process::Command;
use std::time::Duration;
use tests::chaos::proxy::Proxy;
use tests::{Cluster, NodeOptions, Options, free_ports, metrics, program, series, until, until_async};
use tokio::time::timeout;

const TIMEOUT: Duration = Duration::from_secs(120);
const LEADER: usize = 0;
const SECOND: usize = 1;
const BITS_PER_SECOND: u32 = 2_000_000;
/// More than an idle cluster writes during a transfer, so that no newer snapshot replaces the one that is sent.
const SNAPSHOT_ENTRIES: Option<u64> = Some(100);

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_that_cannot_call_the_leader_is_not_ready() -> Result<()> {
    // With two voters, each could win an election. The follower's requests for votes are cut too.
    let pair = Pair::start(Options { nodes: 2, ..Options::default() })?;
    until("the first node leads across the cut", TIMEOUT, || {
        pair.proxies[LEADER].cut(Vec::new());
        pair.cluster.make_leader(LEADER).ok()?;
        pair.proxies[LEADER].cut(vec![Ipv4Addr::LOCALHOST.into()]);
        (pair.cluster.leader() == Some(LEADER)).then_some(())
    })?;
    pair.wait_readyz("503", "cannot call the leader, node 1 at")?;

    pair.proxies[LEADER].cut(Vec::new());
    pair.wait_readyz("200", "ready")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_gets_the_changes_that_reach_its_node_in_a_snapshot() -> Result<()> {
    const INSTALLED: &str = "lockstep_raft_snapshots_installed_total";
    const WRITERS: usize = 25;
    let options = Options { nodes: 1, read_replicas: 1, snapshot_entries: SNAPSHOT_ENTRIES, ..Options::default() };
    let pair = Pair::start(options)?;
    let writer = &pair.cluster.client_at(LEADER);
    let put = |number: usize| async move {
        let parameter = json!({"Name": format!("/app/{number}"), "Value": "v", "Type": "String"});
        writer.call("ssm", "PutParameter", &parameter).await
    };
    let mut stream = pair.cluster.client_at(SECOND).watch("/app", None);
    stream.begin().await?;
    let mut at_leader = writer.watch("/app", stream.position());

    // The cut is short, so the stream stays open. On a very slow machine it resumes instead, with the same result.
    pair.proxies[SECOND].cut(vec![Ipv4Addr::LOCALHOST.into()]);
    pair.proxies[SECOND].break_all();
    let behind = pair.cluster.status(LEADER)?.applied as f64;
    let mut written = 0;
    while pair.metric(LEADER, "lockstep_raft_purged_index").await? <= behind {
        try_join_all((written..written + WRITERS).map(put)).await?;
        written += WRITERS;
        // The leader purges no entries that it is trying to send.
        pair.proxies[SECOND].break_all();
    }
    pair.proxies[SECOND].cut(Vec::new());

    let is_installed = || async { pair.metric(SECOND, INSTALLED).await.ok().filter(|count| *count > 0.0) };
    until_async("the snapshot is installed", TIMEOUT, is_installed).await?;
    put(written).await?;
    for _ in 0..=written {
        let expected = timeout(TIMEOUT, at_leader.next()).await??;
        let change = timeout(TIMEOUT, stream.next()).await??;
        ensure!(change == expected, "{change:?} instead of {expected:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_standby_catches_up_from_the_log_on_a_slow_link() -> Result<()> {
    let mut pair = Pair::start(two_sites())?;
    pair.fall_behind().await?;
    pair.proxies[SECOND].narrow(BITS_PER_SECOND);
    pair.cluster.run(SECOND)?;
    pair.wait_caught_up()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_snapshot_resumes_on_a_slow_link_that_keeps_breaking() -> Result<()> {
    Pair::start(Options { snapshot_entries: SNAPSHOT_ENTRIES, ..two_sites() })?.check_snapshot_resumes().await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgraded_cluster_notices_bad_links_and_deleted_files() -> Result<()> {
    let released = Some(released_program()?);
    let options = Options { nodes: 1, program: released, snapshot_entries: SNAPSHOT_ENTRIES, ..Options::default() };
    let mut pair = Pair::start(Options { spares: 1, ..options })?;
    ensure!(pair.cluster.terminate(LEADER)?, "the node did not exit cleanly");
    pair.cluster.use_program(LEADER, &program());
    pair.cluster.use_program(SECOND, &program());
    pair.cluster.run(LEADER)?;
    pair.cluster.wait_ready(LEADER)?;
    // The first release has no standby nodes.
    let level = || pair.cluster.document(LEADER).ok()?["feature_level"].as_u64();
    until("the upgrade is complete", TIMEOUT, || level().filter(|level| *level >= 4))?;
    pair.cluster.add_standby("north")?;
    pair.check_snapshot_resumes().await?;

    // The command waits for a minute, which is too long for the tests of each commit.
    let token = pair.cluster.operator(LEADER, &["token", "--site", "north"])?;
    pair.proxies[LEADER].cut(vec![Ipv4Addr::LOCALHOST.into()]);
    pair.wait_readyz("503", "cannot call the leader")?;
    let mut join = Command::new(program());
    join.args(["server", "--join", token["token"].as_str().context("a token")?, "--config"]);
    let output = join.arg(&pair.cluster.zones()[SECOND].config).output()?;
    let message = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && message.contains("the node is not ready"), "{output:?}");
    pair.proxies[LEADER].cut(Vec::new());

    check_clean_up(&mut pair.cluster, &["-name", "*.log"]).await
}

fn two_sites() -> Options {
    Options { nodes: 1, standby: 1, ..Options::default() }
}

/// Two nodes, each with a proxy in front of its peers' port.
struct Pair {
    cluster: Cluster,
    proxies: Vec<Proxy>,
}

impl Pair {
    fn start(mut options: Options) -> Result<Self> {
        let mut proxies = Vec::new();
        for port in free_ports(2)? {
            let proxy = tokio::task::block_in_place(|| Proxy::start("127.0.0.1:0", &format!("127.0.0.1:{port}"), 0))?;
            let peers_advertised = Some(proxy.address());
            options.each.push(NodeOptions { peers_port: Some(port), peers_advertised, ..NodeOptions::default() });
            proxies.push(proxy);
        }
        Ok(Self { cluster: Cluster::start_with(options)?, proxies })
    }

    /// Waits until `/readyz` of the second node has this status and these words.
    fn wait_readyz(&self, status: &str, words: &str) -> Result<()> {
        let address = self.cluster.zones()[SECOND].metrics.trim_start_matches("http://");
        let mut response = String::new();
        let matched = until(words, TIMEOUT, || {
            let mut stream = TcpStream::connect(address).ok()?;
            stream.write_all(b"GET /readyz HTTP/1.0\r\n\r\n").ok()?;
            response.clear();
            stream.read_to_string(&mut response).ok()?;
            (response.split(' ').nth(1) == Some(status) && response.contains(words)).then_some(())
        });
        matched.context(response)
    }

    /// Kills the second node, and writes more than one full batch of entries.
    async fn fall_behind(&mut self) -> Result<()> {
        self.cluster.kill(SECOND)?;
        let client = self.cluster.client_at(LEADER);
        for number in 0..20 {
            let secret = json!({
                "Name": format!("large-{number}"),
                "SecretString": "v".repeat(60_000),
                "ClientRequestToken": format!("{number:032}"),
            });
            client.call("secretsmanager", "CreateSecret", &secret).await?;
        }
        Ok(())
    }

    fn wait_caught_up(&self) -> Result<()> {
        let applied = self.cluster.status(LEADER)?.applied;
        until("the standby has caught up", TIMEOUT, || {
            self.cluster.status(SECOND).ok().filter(|status| status.ready && status.applied >= applied).map(drop)
        })
    }

    async fn check_snapshot_resumes(&mut self) -> Result<()> {
        /// No connection carries much more than this, which is a third of the snapshot.
        const BYTES_PER_CONNECTION: f64 = 400_000.0;

        self.fall_behind().await?;
        let behind = self.cluster.status(LEADER)?.applied as f64;
        let client = self.cluster.client_at(LEADER);
        let parameter = json!({"Name": "/filler", "Value": "v", "Type": "String", "Overwrite": true});
        while self.metric(LEADER, "lockstep_raft_purged_index").await? < behind {
            client.call("ssm", "PutParameter", &parameter).await?;
        }

        self.proxies[SECOND].narrow(BITS_PER_SECOND);
        self.cluster.run(SECOND)?;
        let next_break = std::cell::Cell::new(BYTES_PER_CONNECTION);
        until_async("the snapshot is installed", TIMEOUT, || async {
            let received = self.metric(SECOND, "lockstep_raft_snapshot_received_bytes_total").await.ok()?;
            if received >= next_break.get() {
                self.proxies[SECOND].break_all();
                next_break.set(received + BYTES_PER_CONNECTION);
            }
            let installed = self.metric(SECOND, "lockstep_raft_snapshots_installed_total").await.ok()?;
            (installed > 0.0).then_some(())
        })
        .await?;
        ensure!(self.metric(SECOND, "lockstep_raft_snapshots_refused_total").await? == 0.0, "the pieces do not fit");
        self.wait_caught_up()
    }

    async fn metric(&self, node: usize, name: &str) -> Result<f64> {
        series(&metrics(&self.cluster.zones()[node].metrics).await?, name)
    }
}
