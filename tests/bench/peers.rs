//! Processor time per call, compared with OpenBao and etcd. Each system has three nodes with TLS between them, and 64 callers at its
//! leader. Values have 256 bytes.
//!
//! Lockstep verifies a signature and audits each call. OpenBao checks a token and audits to a file. etcd does neither.

use crate::connection::Call;
use crate::cost::{Cost, Servers};
use crate::etcd::Etcd;
use crate::generator::{self, Pace};
use crate::h2load::{Request, Until};
use crate::openbao::OpenBao;
use crate::report::{Report, Row};
use crate::{encrypt, parameters, sealed};
use anyhow::Result;
use serde_json::{Value, json};
use std::time::Duration;
use tests::Cluster;

/// The speed of a virtual machine drifts within seconds, so the median of fewer rounds is not reproducible.
const ROUNDS: usize = 7;
const ROUND: Duration = Duration::from_secs(4);
/// Followers still apply, and audit logs are still written, after the last response. That work belongs to the calls.
const TAIL: Duration = Duration::from_millis(300);
/// The number of names that a load of writes cycles through. etcd's put has one key.
const NAMES: usize = 1_000;
const VALUE_BYTES: usize = 256;

/// Measures all rows.
pub(crate) async fn all(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    compare_with_openbao(report, &cluster).await?;
    compare_with_etcd(report, &cluster).await
}

/// Measures only the rows with etcd.
pub(crate) async fn only_etcd(report: &mut Report) -> Result<()> {
    compare_with_etcd(report, &Cluster::start()?).await
}

/// Compares encryption and secrets with OpenBao.
async fn compare_with_openbao(report: &mut Report, cluster: &Cluster) -> Result<()> {
    let bao = OpenBao::start_cluster()?;
    let value = "v".repeat(VALUE_BYTES);
    let at_bao = |calls: Vec<Call>| Side { servers: bao.servers(), load: Load::Http1(generator::Load::new(calls)) };

    let key = encrypt::make_key(cluster).await?;
    let body = encrypt::json(&key);
    let encryption = vec![bao.encryption(&body["Plaintext"])?];
    let theirs = at_bao(encryption);
    let ours = aws_json(cluster, "kms", encrypt::TARGET, &[body])?;
    compare(report, ("Encrypt 256 B, AWS JSON", ours), ("OpenBao transit", theirs)).await?;
    bao.truncate_audit_log()?;

    let body = json!({"SecretId": sealed::make_secret(cluster, 0).await?});
    let read = vec![bao.kv_read(&value)?];
    let theirs = at_bao(read);
    let ours = aws_json(cluster, "secretsmanager", "secretsmanager.GetSecretValue", &[body])?;
    compare(report, ("GetSecretValue 256 B, AWS JSON", ours), ("OpenBao KV read", theirs)).await?;
    bao.truncate_audit_log()?;

    let ours = puts(cluster, "SecureString")?;
    let theirs = at_bao(bao.kv_writes(&value, NAMES)?);
    compare(report, ("PutParameter SecureString 256 B, AWS JSON", ours), ("OpenBao KV write", theirs)).await
}

/// Compares writes and reads of unencrypted parameters with etcd.
async fn compare_with_etcd(report: &mut Report, cluster: &Cluster) -> Result<()> {
    let etcd = Etcd::start_with_peer_tls().await?;
    let at_etcd = |request: Request| Side { servers: Servers::baseline(etcd.pids()), load: Load::Grpc(request) };

    let ours = puts(cluster, "String")?;
    let theirs = at_etcd(etcd.put_at_leader().await?);
    compare(report, ("PutParameter String 256 B, AWS JSON", ours), ("etcd put", theirs)).await?;

    cluster.client(0).ssm().put_parameter(parameters::put_request(0)).await?;
    let get = Request::grpc(leader(cluster)?, parameters::GET_PATH, &parameters::get_request(0));
    let ours = Side { servers: Servers::of(cluster), load: Load::Grpc(get.signed(cluster, "ssm", None)) };
    let theirs = at_etcd(etcd.get_at_leader().await?);
    compare(report, ("GetParameter, gRPC", ours), ("etcd linearizable get", theirs)).await?;

    parameters::note_fsync_rate(report)
}

/// Measures Lockstep and its baseline in alternating rounds, and adds their row. Each comes with a label.
async fn compare(
    report: &mut Report,
    (what, ours): (&str, Side),
    (baseline, theirs): (&'static str, Side),
) -> Result<()> {
    let (rounds, time) = if report.is_quick() { (report.rounds(), report.round_duration()) } else { (ROUNDS, ROUND) };
    let mut costs = Vec::new();
    let mut their_costs = Vec::new();
    for _ in 0..rounds {
        costs.push(ours.cost(time).await?);
        their_costs.push(theirs.cost(time).await?);
    }

    report.row(Row {
        what: what.to_owned(),
        nodes: "3 nodes, 2 cores",
        cost: Cost::median(&costs),
        baseline,
        baseline_cost: Cost::median(&their_costs),
    });
    Ok(())
}

/// Returns a load that overwrites parameters of one type.
fn puts(cluster: &Cluster, kind: &str) -> Result<Side> {
    let value = "v".repeat(VALUE_BYTES);
    let body = |n: usize| json!({"Name": format!("/{kind}/{n}"), "Value": value, "Type": kind, "Overwrite": true});
    let bodies: Vec<Value> = (0..NAMES).map(body).collect();
    aws_json(cluster, "ssm", "AmazonSSM.PutParameter", &bodies)
}

/// Returns a load of signed requests, one for each body.
fn aws_json(cluster: &Cluster, service: &str, target: &str, bodies: &[Value]) -> Result<Side> {
    let endpoint = leader(cluster)?;
    let sign = |body: &Value| Request::json(endpoint, body).signed(cluster, service, Some(target)).into_call();
    let calls = bodies.iter().map(sign).collect::<Result<Vec<_>>>()?;
    Ok(Side { servers: Servers::of(cluster), load: Load::Http1(generator::Load::new(calls)) })
}

/// Returns the leader's endpoint.
fn leader(cluster: &Cluster) -> Result<&str> {
    Ok(&cluster.zones()[cluster.wait_leader()?].endpoint)
}

/// One system with its load.
struct Side {
    servers: Servers,
    load: Load,
}

enum Load {
    Http1(generator::Load),
    Grpc(Request),
}

impl Side {
    /// Runs the load for `time`, and returns what it cost the servers.
    async fn cost(&self, time: Duration) -> Result<Cost> {
        let load = async {
            match &self.load {
                Load::Http1(load) => Ok(load.run(Pace::Callers(64), time).await?.calls),
                Load::Grpc(request) => request.send(Until::Time(time)).await,
            }
        };
        self.servers.cost_with_tail(load, TAIL).await
    }
}
