//! The floor of a write: an empty command through our consensus and store, beside PutParameter and etcd's put.
//!
//! No change of a service or of the gateway can make a write cheaper than that. The nodes are the program of `tests/floor`.

use crate::connection::Call;
use crate::cost::Servers;
use crate::etcd::Etcd;
use crate::generator::{Load, Pace};
use crate::h2load::Request;
use crate::report::{Report, median, progress};
use crate::shapes::{self, NAMES, ROUND, SATURATING};
use crate::signed::credentials;
use anyhow::{Context as _, Result};
use hyper::{HeaderMap, Method};
use std::time::Duration;
use tests::{Cluster, Process, free_ports, scratch, until_async};

const NODES: usize = 3;
const START_TIMEOUT: Duration = Duration::from_secs(60);

const HEAD: &str = "| load at a follower | figure | PutParameter | floor | etcd | PutParameter / etcd | floor / etcd |\n\
                    | --- | --- | ---: | ---: | ---: | ---: | ---: |";

/// The figure of each round: of PutParameter, of the floor and of etcd.
type Rounds = [Vec<f64>; 3];

/// Measures one, eight and 64 writers at a follower of each of the three systems.
pub(crate) async fn beside_etcd(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    let floor = Floor::start().await?;
    let etcd = Etcd::start_with_peer_tls().await?;
    let servers = [Servers::of(&cluster), floor.servers(), Servers::baseline(etcd.pids())];

    // Creates the names, so that all rounds overwrite.
    for load in writes(&cluster, &floor, &etcd).await? {
        load.run(SATURATING, ROUND).await?;
    }

    for (what, pace, figure) in shapes::WRITERS.into_iter().filter(|(_, pace, _)| matches!(pace, Pace::Callers(_))) {
        let loads = writes(&cluster, &floor, &etcd).await?;
        let mut figures = Rounds::default();
        let mut cpu_us = Rounds::default();
        for round in 0..report.rounds() {
            // The order rotates, so that a drift of the machine favours no system.
            for system in (0..loads.len()).map(|turn| (round + turn) % loads.len()) {
                let seconds_before = servers[system].processor_seconds()?;
                let measured =
                    loads[system].run(pace, ROUND).await.with_context(|| format!("failed to measure {what}"))?;
                let seconds = servers[system].processor_seconds()? - seconds_before;
                figures[system].push(figure.of(&measured));
                cpu_us[system].push(seconds * 1e6 / measured.calls as f64);
            }
        }
        add_row(report, &format!("{what} | {}", figure.unit()), figure.decimals(), figures);
        add_row(report, &format!("{what} | CPU, µs"), 0, cpu_us);
    }
    Ok(())
}

/// Returns the writes at a current follower of each system, in the order of [`Rounds`].
async fn writes(cluster: &Cluster, floor: &Floor, etcd: &Etcd) -> Result<[Load; 3]> {
    let follower_of = |leader: usize| (leader + 1) % NODES;
    Ok([
        shapes::puts(cluster, follower_of(cluster.wait_leader()?), &[credentials(cluster)])?,
        floor.commits(follower_of(floor.wait_leader().await?))?,
        etcd.puts(follower_of(etcd.wait_leader().await?), NAMES)?,
    ])
}

fn add_row(report: &mut Report, label: &str, decimals: usize, rounds: Rounds) {
    let [puts, floor, etcd] = &rounds;
    let ratios = [puts, floor].map(|ours| ours.iter().zip(etcd).map(|(ours, etcd)| ours / etcd).collect::<Vec<f64>>());
    progress(&format!("{label}, ratios in each round: {ratios:.2?}"));

    let figures = rounds.map(|figures| format!("{:.decimals$}", median(figures)));
    let ratios = ratios.map(|ratios| format!("{:.2}", median(ratios)));
    report.line(HEAD, format!("| {label} | {} | {} |", figures.join(" | "), ratios.join(" | ")));
}

/// A cluster of nodes that only commit empty commands.
struct Floor {
    nodes: Vec<Process>,
    endpoints: Vec<String>,
    _directory: tempfile::TempDir,
}

impl Floor {
    async fn start() -> Result<Self> {
        let program = std::env::current_exe()?.with_file_name("floor");
        let directory = scratch();
        std::fs::write(directory.path().join("authority.key"), rcgen::KeyPair::generate()?.serialize_pem())?;

        let ports = free_ports(2 * NODES)?;
        let (client_ports, peer_ports) = ports.split_at(NODES);
        let mut nodes = Vec::new();
        for (position, client_port) in client_ports.iter().enumerate() {
            let mut words = vec![program.display().to_string(), directory.path().display().to_string()];
            words.extend([position.to_string(), client_port.to_string()]);
            words.extend(peer_ports.iter().map(u16::to_string));
            nodes.push(Process::start(&words, &[], &directory.path().join(format!("{position}.log")))?);
        }

        let bootstrap_log = directory.path().join("0.log");
        let endpoints = client_ports.iter().map(|port| format!("http://127.0.0.1:{port}")).collect();
        let floor = Self { nodes, endpoints, _directory: directory };
        floor.wait_leader().await.with_context(|| std::fs::read_to_string(bootstrap_log).unwrap_or_default())?;
        Ok(floor)
    }

    /// Waits until a node leads, and all nodes vote. Returns its position.
    async fn wait_leader(&self) -> Result<usize> {
        let mut questions = Vec::new();
        for endpoint in &self.endpoints {
            let call = Call::new(Method::GET, endpoint, "/role", HeaderMap::new(), Vec::new())?;
            questions.push(Load::new(vec![call.expecting(&format!("Leader of {NODES} voters"))]));
        }

        let leader = || async {
            for (position, question) in questions.iter().enumerate() {
                if question.send_once().await.is_ok() {
                    return Some(position);
                }
            }
            None
        };
        until_async("the floor has a leader", START_TIMEOUT, leader).await
    }

    fn commits(&self, position: usize) -> Result<Load> {
        let request = Request::json(&self.endpoints[position], &serde_json::json!({}));
        Ok(Load::new(vec![request.into_call()?.expecting("committed")]))
    }

    fn servers(&self) -> Servers {
        Servers::baseline(self.nodes.iter().map(Process::pid).collect())
    }
}
