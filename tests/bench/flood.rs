//! The latency of a quiet account, alone and while another account floods the same node.

use crate::connection::{Call, Connection};
use crate::h2load::Request;
use crate::parameters;
use crate::report::{Report, median, percentile, progress};
use crate::signed::{access_key, credentials};
use anyhow::{Result, ensure};
use client::Credentials;
use proto::kms::v1::{CreateKeyRequest, EncryptRequest};
use std::time::{Duration, Instant};
use tests::Cluster;
use tokio::time::sleep;

const HEAD: &str =
    "| both accounts call | p99 alone, ms | p99 beside the flood, ms | ratio |\n| --- | ---: | ---: | ---: |";
/// The quiet account's pause between two calls.
const PAUSE: Duration = Duration::from_millis(5);
/// Time until the node has detected a flood, and until it has recovered from one.
pub(crate) const SETTLE: Duration = Duration::from_secs(1);

/// Measures a flood of reads and a flood of writes at the leader.
pub(crate) async fn quiet_account(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    let leader = cluster.wait_leader()?;
    let term = cluster.status(leader)?.term;
    let endpoint = &cluster.zones()[leader].endpoint;
    let quiet = access_key(&cluster.operator(0, &["account", "create"])?)?;
    let busy = credentials(&cluster);

    let reads = [encrypt(&cluster, endpoint, &quiet).await?, encrypt(&cluster, endpoint, &busy).await?];
    compare(report, "Encrypt", reads).await?;

    let put = || Request::grpc(endpoint, parameters::PUT_PATH, &parameters::put_request(0));
    let writes = [quiet, busy].map(|account| put().signed_by(&account, &cluster, "ssm", None));
    compare(report, "PutParameter", writes).await?;

    ensure!(cluster.status(leader)?.term == term, "the flood has caused an election");
    Ok(())
}

/// Returns an Encrypt with a new key of the account.
async fn encrypt(cluster: &Cluster, endpoint: &str, account: &Credentials) -> Result<Request> {
    let client = client::Client::builder(cluster.region()).endpoint(endpoint).access_key(account.clone()).build()?;
    let key = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    let key_id = key.key_metadata.and_then(|metadata| metadata.key_id);

    let message = EncryptRequest { key_id, plaintext: Some(vec![7; 256].into()), ..Default::default() };
    let request = Request::grpc(endpoint, crate::encrypt::PATH, &message);
    Ok(request.signed_by(account, cluster, "kms", None))
}

async fn compare(report: &mut Report, operation: &str, [quiet, flood]: [Request; 2]) -> Result<()> {
    let quiet = quiet.into_call()?;
    let time = report.round_duration();
    let mut alone = Vec::new();
    let mut flooded = Vec::new();
    for _ in 0..report.rounds() {
        alone.push(p99_ms(&quiet, time).await?);
        flooded.push(tokio::try_join!(p99_ms(&quiet, time), flood.flood(SETTLE + time))?.0);
    }

    let ratios: Vec<f64> = flooded.iter().zip(&alone).map(|(flooded, alone)| flooded / alone).collect();
    progress(&format!("{operation}, ratio in each round: {ratios:.2?}"));
    report
        .line(HEAD, format!("| {operation} | {:.1} | {:.1} | {:.2} |", median(alone), median(flooded), median(ratios)));
    Ok(())
}

/// Repeats a call. Returns its p99 during `time`, which begins after [`SETTLE`].
pub(crate) async fn p99_ms(call: &Call, time: Duration) -> Result<f64> {
    let begun = Instant::now();
    let mut connection = Connection::open(call, None).await?;
    let mut latencies = Vec::new();
    while begun.elapsed() < SETTLE + time {
        let sent = Instant::now();
        connection.send(call).await?;
        if sent > begun + SETTLE {
            latencies.push(sent.elapsed().as_secs_f64() * 1e3);
        }
        sleep(PAUSE).await;
    }

    ensure!(!latencies.is_empty(), "the quiet account was starved");
    Ok(percentile(latencies, 99))
}
