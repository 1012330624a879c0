//! Certificates are replaced while nodes run: those between nodes, and the one for clients.

use anyhow::{Context, Result, ensure};
use rcgen::{CertificateParams, KeyPair};
use rustix::process::Signal;
use serde_json::json;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::{Authority, Cluster, Dev, Load, Options, metrics, series, until, until_async};
use tokio::time::timeout;
use tonic::Code;

/// Timeout for each step, on a busy machine.
const SOON: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
async fn certificates_of_nodes_are_renewed_under_load_and_no_request_fails() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let load = Load::start(&cluster, 4);
    load.progress(20).await?;

    // Each node renews twice. Its metric shows the expiry that the command has reported.
    for round in 0..2 {
        for number in 0..3 {
            let before = certificate(&cluster, number)?;
            let renewed = cluster.operator(number, &["renew-certificate"])?;
            ensure!(certificate(&cluster, number)? != before, "round {round}: node {number} keeps its certificate");
            let ends = renewed["ends_at"].as_f64().context("an end")?;
            let exported = gauge(&cluster, number, "lockstep_certificate_ends_seconds{certificate=\"node\"}").await?;
            ensure!((exported - ends).abs() < 1.0, "the metric is {exported}, but the command reported {ends}");
            load.progress(10).await?;
        }
    }

    // New connections use the new certificate. A restart makes the nodes reconnect.
    for number in 0..3 {
        ensure!(cluster.terminate(number)?, "node {number} ends well");
        cluster.run(number)?;
        cluster.wait_ready(number)?;
        load.progress(10).await?;
    }

    let (acknowledged, rejected) = load.stop().await?;
    ensure!(rejected.is_empty(), "{} calls failed, the first: {}", rejected.len(), rejected[0]);
    crate::failover::all_nodes_hold(&cluster, &acknowledged).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_previous_key_is_worth_nothing_and_a_removed_node_renews_none() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let node = (cluster.wait_leader()? + 1) % 3;
    let id = cluster.status(node)?.id;
    let other = (node + 1) % 3;

    // Keep the node's identity file from before and from after a renewal.
    let identity = cluster.zones()[node].data.join("identity.json");
    let previous = std::fs::read(&identity)?;
    let before = keys(&cluster, other, id)?;
    cluster.operator(node, &["renew-certificate"])?;
    let settled = || keys(&cluster, other, id).ok().filter(|now| now.len() == 1 && *now != before);
    until("the new key is the only one", SOON, settled)?;
    let renewed = std::fs::read(&identity)?;

    // With the previous file, the node cannot tell whether the rest of its disk is as old. The renewed one lets it rebuild.
    for content in [&previous, &renewed] {
        cluster.kill(node)?;
        std::fs::write(&identity, content)?;
        cluster.run(node)?;
        let says = || cluster.document(node).ok()?["reason"].as_str()?.contains("replaced the link key").then_some(());
        until("it says that its key is retired", SOON, says)?;
    }
    cluster.operator(node, &["rebuild"])?;
    cluster.wait_ready(node)?;
    let id = cluster.status(node)?.id;

    // A removed node cannot renew its certificate.
    until("the removal", SOON, || cluster.operator(other, &["remove", &id.to_string()]).ok())?;
    let kept = certificate(&cluster, node)?;
    let rejected = cluster.operator(node, &["renew-certificate"]);
    ensure!(rejected.is_err(), "a removed node renewed its certificate");
    ensure!(certificate(&cluster, node)? == kept);
    Ok(())
}

/// Returns the public keys by which node `number` recognizes the member with the id `of`, from its `peers.json`.
fn keys(cluster: &Cluster, number: usize, of: u64) -> Result<Vec<String>> {
    let text = std::fs::read_to_string(cluster.zones()[number].data.join("peers.json"))?;
    let contacts: serde_json::Value = serde_json::from_str(&text)?;
    let peer = contacts["peers"].as_array().into_iter().flatten().find(|peer| peer["node_id"] == of);
    Ok(serde_json::from_value(peer.context("a contact")?["keys"].clone())?)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_away_gets_in_again_when_all_others_have_new_keys_and_the_cluster_has_another_ca() -> Result<()>
{
    let mut cluster = Cluster::start_with(Options { spares: 1, ..Options::default() })?;
    let load = Load::start(&cluster, 2);
    let away = (cluster.wait_leader()? + 1) % 3;
    let others = [(away + 1) % 3, (away + 2) % 3];
    let ca = |number: usize| identity(&cluster, number, "ca_certificate");
    let previous_ca = ca(away)?;
    let id = cluster.status(away)?.id;

    // While one node is down, the others renew their keys twice each, and the CA is rotated.
    cluster.kill(away)?;
    for number in others.into_iter().chain(others) {
        cluster.operator(number, &["renew-certificate"])?;
        load.progress(10).await?;
    }
    let rotated = cluster.operator(others[0], &["rotate-ca"])?;
    ensure!(rotated["waiting_for"] == serde_json::json!([id]), "{rotated}");
    for number in others {
        ensure!(identity(&cluster, number, "ca_certificate")? != previous_ca, "node {number} has the former CA");
    }

    // The node returns with its certificate of the previous CA, and gets a new one.
    cluster.run(away)?;
    cluster.wait_ready(away)?;
    let taken = || identity(&cluster, away, "ca_certificate").ok().filter(|now| *now != previous_ca).map(drop);
    until("it has a certificate of the new CA", SOON, taken)?;

    // A new node knows only the new CA.
    cluster.run(3)?;
    cluster.join(3, away)?;
    cluster.wait_voters(4)?;

    let (acknowledged, rejected) = load.stop().await?;
    ensure!(rejected.is_empty(), "{} calls failed, the first: {}", rejected.len(), rejected[0]);
    crate::failover::all_nodes_hold(&cluster, &acknowledged).await
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_see_a_replaced_certificate_without_a_restart() -> Result<()> {
    let mut cluster = Cluster::prepare(&Options { nodes: 1, ..Options::default() })?;
    let directory = tests::scratch();
    let first = self_signed_pair()?;
    let second = self_signed_pair()?;
    let third = self_signed_pair()?;
    install_pair(directory.path(), &first)?;
    let zone = &cluster.zones()[0];
    let certificate_file = directory.path().join("certificate");
    let key_file = directory.path().join("key");
    let text = std::fs::read_to_string(&zone.config)?;
    let tls = format!("[tls]\ncertificate = {certificate_file:?}\nkey = {key_file:?}\n");
    std::fs::write(&zone.config, text + &tls)?;
    let port = zone.endpoint.rsplit(':').next().context("a port")?.to_owned();

    cluster.run(0)?;
    cluster.operator(0, &["init"])?;
    cluster.wait_ready(0)?;

    let serves = |pem: &str| (served_certificate(&port)? == base64_of(pem)).then_some(());
    until("the first pair is shown", SOON, || serves(&first.certificate))?;
    ensure!(handshake(&port, "-tls1_3") && !handshake(&port, "-tls1_2"), "TLS 1.3 and nothing older is spoken");

    // The node notices new files without a signal.
    install_pair(directory.path(), &second)?;
    until("the second pair is shown", SOON, || serves(&second.certificate))?;

    // A broken key file is rejected, and the last valid pair stays in use.
    std::fs::write(&key_file, "no PEM")?;
    let rejected_reloads = "lockstep_client_certificate_reloads_total{outcome=\"refused\"}";
    let is_rejected = || async { gauge(&cluster, 0, rejected_reloads).await.ok().filter(|count| *count >= 1.0) };
    until_async("the broken pair is refused", SOON, is_rejected).await?;
    ensure!(serves(&second.certificate).is_some(), "the pair before stays");

    // SIGHUP reloads even unchanged files: the broken key is rejected once more.
    let before = gauge(&cluster, 0, rejected_reloads).await?;
    cluster.signal(0, Signal::HUP)?;
    let is_rejected_again =
        || async { gauge(&cluster, 0, rejected_reloads).await.ok().filter(|count| *count > before) };
    until_async("SIGHUP has the files read again", SOON, is_rejected_again).await?;
    install_pair(directory.path(), &third)?;
    cluster.signal(0, Signal::HUP)?;
    until("the third pair is shown", SOON, || serves(&third.certificate))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_uses_a_certificate_of_its_own_cluster_and_each_renewal() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let client = cluster.client_at(1);
    let port = cluster.zones()[0].endpoint.rsplit(':').next().context("a port")?.to_owned();
    let arn = private_certificate(&client).await?;

    // Node 0 names the certificate of ACM by its ARN, instead of a file.
    let config = cluster.zones()[0].config.clone();
    let text = std::fs::read_to_string(&config)?;
    std::fs::write(&config, format!("{text}[tls]\ncertificate = {arn:?}\n"))?;
    ensure!(cluster.terminate(0)?);
    cluster.run(0)?;

    // The second round checks that the node serves the certificate that the first round has renewed.
    for _ in 0..2 {
        let issued = client.call("acm", "GetCertificate", &json!({"CertificateArn": arn})).await?;
        let issued = base64_of(issued["Certificate"].as_str().context("a certificate")?);
        until("it is shown", SOON, || (served_certificate(&port)? == issued).then_some(()))?;
        let used = || async {
            let described = client.call("acm", "DescribeCertificate", &json!({"CertificateArn": arn})).await.ok()?;
            let detail = &described["Certificate"];
            let is_used = detail["InUseBy"].as_array()?.len() == 1 && detail["RenewalEligibility"] == "ELIGIBLE";
            is_used.then_some(())
        };
        until_async("it is in use, and will be renewed", SOON, used).await?;
        client.call("acm", "RenewCertificate", &json!({"CertificateArn": arn})).await?;
        let renewed = || async {
            let now = client.call("acm", "GetCertificate", &json!({"CertificateArn": arn})).await.ok()?;
            (base64_of(now["Certificate"].as_str()?) != issued).then_some(())
        };
        until_async("it is renewed", SOON, renewed).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_gets_a_renewal_after_a_failover() -> Result<()> {
    let dev = Dev::start()?;
    let directory = tests::scratch();
    let client = dev.client()?;
    let arn = private_certificate(&client).await?;

    // The follower is the command `lockstep certificate follow`, not a Raft follower.
    let mut follower = Command::new(tests::program());
    follower.args(["certificate", "follow", &arn, "--endpoint", dev.endpoint()?, "--region", "us-east-1", "--out"]);
    let mut follower = follower.arg(directory.path()).spawn()?;
    let read = || std::fs::read_to_string(directory.path().join("cert.pem")).ok();

    // Errors are held back until the child process has ended.
    let outcome = async {
        let first = until("the first files", SOON, read)?;
        dev.kill(dev.wait_leader()?)?;
        let renew = || async { client.call("acm", "RenewCertificate", &json!({"CertificateArn": arn})).await.ok() };
        until_async("a renewal", SOON, renew).await?;
        until("new files", SOON, || read().filter(|now| *now != first).map(drop))
    }
    .await;
    follower.kill()?;
    follower.wait()?;
    outcome
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_gets_no_renewal_after_it_has_lost_its_permission() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, read_replicas: 1, ..Options::default() })?;
    let root = cluster.client_at(0);
    let arn = private_certificate(&root).await?;
    let renew = || async {
        // Only an exported certificate can be renewed. The passphrase is in Base64.
        root.call("acm", "ExportCertificate", &json!({"CertificateArn": arn, "Passphrase": "cGFzc3dvcmQx"})).await?;
        root.call("acm", "RenewCertificate", &json!({"CertificateArn": arn})).await
    };
    let policy = |effect: &str| {
        let statement = json!({"Effect": effect, "Action": "acm:ExportCertificate", "Resource": "*"});
        let document = json!({"Version": "2012-10-17", "Statement": [statement]});
        json!({"UserName": "web", "PolicyName": "export", "PolicyDocument": document.to_string()})
    };
    root.call("iam", "CreateUser", &json!({"UserName": "web"})).await?;
    root.call("iam", "PutUserPolicy", &policy("Allow")).await?;
    let key = root.call("iam", "CreateAccessKey", &json!({"UserName": "web"})).await?;
    let key_part = |name: &str| key["AccessKey"][name].as_str().context("an access key");
    let user = cluster.client_of_key((key_part("AccessKeyId")?, key_part("SecretAccessKey")?), 1);

    let mut of_root = cluster.client_at(1).follow_certificate(&arn, "proxy");
    let mut of_user = user.follow_certificate(&arn, "web");
    ensure!(of_root.next().await? == of_user.next().await?);
    renew().await?;
    let renewed = timeout(SOON, of_root.next()).await??;
    ensure!(timeout(SOON, of_user.next()).await?? == renewed);

    root.call("iam", "PutUserPolicy", &policy("Deny")).await?;
    renew().await?;
    ensure!(timeout(SOON, of_root.next()).await?? > renewed);
    let next = timeout(SOON, of_user.next()).await?;
    ensure!(next.as_ref().is_err_and(|status| status.code() == Code::PermissionDenied), "{next:?}");
    Ok(())
}

/// The ARN of a certificate that a new private CA has issued.
async fn private_certificate(client: &client::Client) -> Result<String> {
    let authority = Authority::create(client).await?;
    authority.permit_acm(client).await?;
    let request = json!({
        "DomainName": "a.example.com", "CertificateAuthorityArn": authority.arn, "KeyAlgorithm": "EC_prime256v1",
    });
    let requested = client.call("acm", "RequestCertificate", &request).await?;
    let arn = requested["CertificateArn"].as_str().context("an ARN")?.to_owned();
    let is_issued = || async { client.call("acm", "GetCertificate", &json!({"CertificateArn": arn})).await.ok() };
    until_async("it is issued", SOON, is_issued).await?;
    Ok(arn)
}

/// A certificate and its private key, in PEM.
struct PemPair {
    certificate: String,
    key: String,
}

/// Generates a certificate for localhost. The test accepts any issuer.
fn self_signed_pair() -> Result<PemPair> {
    let key = KeyPair::generate()?;
    let certificate = CertificateParams::new(vec!["localhost".to_owned()])?.self_signed(&key)?;
    Ok(PemPair { certificate: certificate.pem(), key: key.serialize_pem() })
}

/// Replaces the files of the certificate and the key, each atomically.
fn install_pair(directory: &Path, pair: &PemPair) -> Result<()> {
    for (name, content) in [("certificate", &pair.certificate), ("key", &pair.key)] {
        let aside = directory.join("aside");
        std::fs::write(&aside, content)?;
        std::fs::rename(aside, directory.join(name))?;
    }
    Ok(())
}

/// Returns the server's certificate on a new connection, in base64.
fn served_certificate(port: &str) -> Option<String> {
    let script = "import ssl,sys; sys.stdout.write(ssl.get_server_certificate(('127.0.0.1', int(sys.argv[1]))))";
    let output = Command::new(tests::python().ok()?).args(["-c", script, port]).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    Some(base64_of(&text)).filter(|found| !found.is_empty())
}

/// Returns the base64 part of a PEM text, without line ends.
fn base64_of(pem: &str) -> String {
    pem.lines().filter(|line| !line.starts_with('-')).collect()
}

/// Returns true if a TLS handshake succeeds with exactly this version: `-tls1_3` or `-tls1_2`.
fn handshake(port: &str, version: &str) -> bool {
    let name = if version == "-tls1_3" { "TLSv1_3" } else { "TLSv1_2" };
    let script = "import socket,ssl,sys\nc = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)\nc.check_hostname = False\n\
                  c.verify_mode = ssl.CERT_NONE\nv = getattr(ssl.TLSVersion, sys.argv[2])\nc.minimum_version = v\n\
                  c.maximum_version = v\nc.wrap_socket(socket.create_connection(('127.0.0.1', int(sys.argv[1]))))";
    let python = tests::python().expect("the tests have a Python");
    Command::new(python).args(["-c", script, port, name]).output().is_ok_and(|output| output.status.success())
}

fn certificate(cluster: &Cluster, number: usize) -> Result<String> {
    identity(cluster, number, "certificate")
}

/// Returns a member of a node's identity file.
fn identity(cluster: &Cluster, number: usize, name: &str) -> Result<String> {
    let text = std::fs::read_to_string(cluster.zones()[number].data.join("identity.json"))?;
    let identity: serde_json::Value = serde_json::from_str(&text)?;
    Ok(identity[name].as_str().with_context(|| name.to_owned())?.to_owned())
}

/// Returns the value of one series of a node's `/metrics`.
async fn gauge(cluster: &Cluster, number: usize, name: &str) -> Result<f64> {
    series(&metrics(&cluster.zones()[number].metrics).await?, name)
}
