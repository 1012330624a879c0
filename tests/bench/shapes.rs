//! The loads that users bring: few callers, calls at a follower, reads among writes, and several accounts.

use crate::etcd::Etcd;
use crate::generator::{Load, Measured, Pace};
use crate::h2load::Request;
use crate::parameters;
use crate::report::{Report, median, progress};
use crate::signed::{access_key, credentials};
use anyhow::{Context as _, Result};
use client::Credentials;
use serde_json::json;
use std::time::Duration;
use tests::Cluster;

pub(crate) const ROUND: Duration = Duration::from_millis(1_500);
const QUICK_ROUND: Duration = Duration::from_millis(700);
const QUICK_ROUNDS: usize = 3;
/// The number of names that a load of writes cycles through.
pub(crate) const NAMES: usize = 1_000;
pub(crate) const SATURATING: Pace = Pace::Callers(64);

const ETCD_HEAD: &str = "| load at a follower | figure | Lockstep | etcd | ratio |\n| --- | --- | ---: | ---: | ---: |";
const ACCOUNTS_HEAD: &str =
    "| 64 callers at the leader | figure | these accounts | one account | ratio |\n| --- | --- | ---: | ---: | ---: |";

/// The rows of writers alone.
pub(crate) const WRITERS: [(&str, Pace, Figure); 4] = [
    ("one writer", Pace::Callers(1), Figure::P50),
    ("eight writers", Pace::Callers(8), Figure::P50),
    ("64 writers", SATURATING, Figure::Rate),
    ("1,000 writes a second", Pace::Rate(1_000), Figure::P50),
];

/// Measures the rows beside etcd, on loopback.
pub(crate) async fn callers(report: &mut Report) -> Result<()> {
    beside_etcd(report, &Cluster::start()?, &Etcd::start_with_peer_tls().await?).await
}

/// Measures writers and readers at a follower of each system.
pub(crate) async fn beside_etcd(report: &mut Report, cluster: &Cluster, etcd: &Etcd) -> Result<()> {
    // Creates the names, so that all rounds overwrite.
    cluster.client(0).ssm().put_parameter(parameters::put_request(0)).await?;
    for loads in Loads::of_both(cluster, etcd).await? {
        loads.writes.run(SATURATING, ROUND).await?;
    }

    for (what, pace, figure) in WRITERS {
        let sides = Loads::of_both(cluster, etcd).await?.map(|loads| Side::alone(loads.writes, pace));
        compare(report, ETCD_HEAD, what, figure, sides).await?;
    }

    let sides = Loads::of_both(cluster, etcd).await?.map(|loads| Side::alone(loads.reads, Pace::Callers(1)));
    compare(report, ETCD_HEAD, "one reader", Figure::P50, sides).await?;

    let sides = Loads::of_both(cluster, etcd).await?.map(|loads| Side {
        load: loads.reads,
        pace: Pace::Callers(8),
        background: Some((loads.writes_at_leader, Pace::Callers(4))),
    });
    compare(report, ETCD_HEAD, "eight readers, four writers at the leader", Figure::P99, sides).await
}

/// Compares the rates of several accounts with those of one.
pub(crate) async fn accounts(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    let create = |count: usize| -> Result<Vec<Credentials>> {
        (0..count).map(|_| access_key(&cluster.operator(0, &["account", "create"])?)).collect()
    };

    for (label, count) in [("two", 2), ("eight", 8)] {
        // Both sides have new accounts, so that their parameters have as many versions.
        let several = create(count)?;
        let single = create(1)?;
        let leader = cluster.wait_leader()?;

        let reads = [random_bytes(&cluster, leader, &several)?, random_bytes(&cluster, leader, &single)?];
        let writes = [puts(&cluster, leader, &several)?, puts(&cluster, leader, &single)?];
        for (kind, loads) in [("reads", reads), ("writes", writes)] {
            let sides = loads.map(|load| Side::alone(load, SATURATING));
            compare(report, ACCOUNTS_HEAD, &format!("{kind} of {label} accounts"), Figure::Rate, sides).await?;
        }
    }
    Ok(())
}

/// Measures a load and its baseline in paired rounds, and adds a row to the table with this `head`.
pub(crate) async fn compare(
    report: &mut Report,
    head: &str,
    what: &str,
    figure: Figure,
    sides: [Side; 2],
) -> Result<()> {
    let (rounds, time) = if report.is_quick() { (QUICK_ROUNDS, QUICK_ROUND) } else { (report.rounds(), ROUND) };
    let mut paired = Paired::of(figure);
    paired.measure(&sides, rounds, time).await.with_context(|| format!("failed to measure {what}"))?;

    progress(&format!("{what}, ratio in each round: {:.2?}", paired.ratios()));
    report.line(head, format!("| {what} | {} |", paired.cells()));
    Ok(())
}

/// The figures of two sides, round by round.
pub(crate) struct Paired {
    figure: Figure,
    sides: [Vec<f64>; 2],
}

impl Paired {
    pub(crate) fn of(figure: Figure) -> Self {
        Self { figure, sides: [Vec::new(), Vec::new()] }
    }

    /// Adds rounds of this length.
    pub(crate) async fn measure(&mut self, sides: &[Side; 2], rounds: usize, time: Duration) -> Result<()> {
        for round in 0..rounds {
            // The order alternates, so that a drift of the machine favours neither side.
            for side in [round % 2, 1 - round % 2] {
                let measured = sides[side].run(time).await?;
                self.sides[side].push(self.figure.of(&measured));
            }
        }
        Ok(())
    }

    /// The first side's figure divided by the second's, in each round.
    pub(crate) fn ratios(&self) -> Vec<f64> {
        self.sides[0].iter().zip(&self.sides[1]).map(|(ours, baseline)| ours / baseline).collect()
    }

    /// The unit, the median of each side, and the median of the ratios.
    pub(crate) fn cells(&self) -> String {
        let [ours, baseline] = self.sides.clone().map(median);
        let decimals = self.figure.decimals();
        format!("{} | {ours:.decimals$} | {baseline:.decimals$} | {:.2}", self.figure.unit(), median(self.ratios()))
    }
}

/// What a row compares.
#[derive(Clone, Copy)]
pub(crate) enum Figure {
    Rate,
    P50,
    P99,
}

impl Figure {
    pub(crate) fn unit(self) -> &'static str {
        match self {
            Self::Rate => "calls/s",
            Self::P50 => "p50, ms",
            Self::P99 => "p99, ms",
        }
    }

    pub(crate) fn decimals(self) -> usize {
        match self {
            Self::Rate => 0,
            Self::P50 => 2,
            Self::P99 => 1,
        }
    }

    pub(crate) fn of(self, measured: &Measured) -> f64 {
        match self {
            Self::Rate => measured.rate,
            Self::P50 => measured.p50_ms,
            Self::P99 => measured.p99_ms,
        }
    }
}

/// One side of a comparison.
pub(crate) struct Side {
    load: Load,
    pace: Pace,
    /// Runs at the same time, and is not measured.
    background: Option<(Load, Pace)>,
}

impl Side {
    pub(crate) fn alone(load: Load, pace: Pace) -> Self {
        Self { load, pace, background: None }
    }

    async fn run(&self, time: Duration) -> Result<Measured> {
        let measured = self.load.run(self.pace, time);
        match &self.background {
            Some((load, pace)) => Ok(tokio::try_join!(measured, load.run(*pace, time))?.0),
            None => measured.await,
        }
    }
}

/// The loads of one system. The first two call a follower.
struct Loads {
    reads: Load,
    writes: Load,
    writes_at_leader: Load,
}

impl Loads {
    /// Returns Lockstep's and etcd's, for their current leaders.
    async fn of_both(cluster: &Cluster, etcd: &Etcd) -> Result<[Self; 2]> {
        let root = [credentials(cluster)];
        let leader = cluster.wait_leader()?;
        let follower = (leader + 1) % 3;
        let get = Request::grpc(&cluster.zones()[follower].endpoint, parameters::GET_PATH, &parameters::get_request(0));
        let ours = Self {
            reads: Load::new(vec![get.signed(cluster, "ssm", None).into_call()?.expecting("/bench/0")]),
            writes: puts(cluster, follower, &root)?,
            writes_at_leader: puts(cluster, leader, &root)?,
        };

        let leader = etcd.wait_leader().await?;
        let follower = (leader + 1) % 3;
        let theirs = Self {
            reads: etcd.gets(follower)?,
            writes: etcd.puts(follower, NAMES)?,
            writes_at_leader: etcd.puts(leader, NAMES)?,
        };
        Ok([ours, theirs])
    }
}

/// Returns PutParameter as AWS JSON, by the accounts in turn.
pub(crate) fn puts(cluster: &Cluster, node: usize, accounts: &[Credentials]) -> Result<Load> {
    let mut calls = Vec::new();
    for (n, account) in (0..NAMES).zip(accounts.iter().cycle()) {
        let body =
            json!({"Name": format!("/bench/{n}"), "Value": "v".repeat(256), "Type": "String", "Overwrite": true});
        let request = Request::json(&cluster.zones()[node].endpoint, &body);
        let request = request.signed_by(account, cluster, "ssm", Some("AmazonSSM.PutParameter"));
        calls.push(request.into_call()?.expecting("Version"));
    }
    Ok(Load::new(calls))
}

/// Returns GenerateRandom by the accounts in turn. It is the cheapest read, so it shows the cost of admission best.
fn random_bytes(cluster: &Cluster, node: usize, accounts: &[Credentials]) -> Result<Load> {
    let mut calls = Vec::new();
    for account in accounts {
        let request = Request::json(&cluster.zones()[node].endpoint, &json!({"NumberOfBytes": 32}));
        let request = request.signed_by(account, cluster, "kms", Some("TrentService.GenerateRandom"));
        calls.push(request.into_call()?.expecting("Plaintext"));
    }
    Ok(Load::new(calls))
}
