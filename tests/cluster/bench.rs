//! `lockstep bench` against real nodes. The limit of latency is a minute, or one that cannot be met, so speed decides nothing.

use anyhow::{Context as _, Result};
use client::Client;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use std::process::Stdio;
use std::time::Duration;
use tests::{ACCOUNT, Cluster, Options, program, until_async};
use tokio::process::{Child, Command};

const WAIT_MAX: Duration = Duration::from_secs(120);
/// A load that only something else ends.
const ENDLESS: &str = "--rate 40 --seconds 3600 --p99-ms 60000 -o json";

/// A cluster, and a client of its root user.
struct Target {
    cluster: Cluster,
    root: Client,
}

impl Target {
    fn start(options: Options) -> Result<Self> {
        let has_tls = options.tls;
        let cluster = Cluster::start_with(options)?;
        let mut bundle = Vec::new();
        for zone in cluster.zones().iter().filter(|_| has_tls) {
            bundle.extend(std::fs::read(cluster.directory().join(format!("{}.pem", zone.name)))?);
        }
        std::fs::write(cluster.directory().join("bundle.pem"), &bundle)?;

        let (id, secret) = cluster.credentials();
        let root = Client::builder(cluster.region()).endpoint(&cluster.zones()[0].endpoint).credentials(id, secret);
        Ok(Self { root: root.authorities(bundle).build()?, cluster })
    }

    fn one_node() -> Result<Self> {
        Self::start(Options { nodes: 1, ..Options::default() })
    }

    fn bench(&self, arguments: &str) -> Result<Child> {
        let mut command = Command::new(program());
        command.args(["bench", "--names", "2", "--connections", "4"]).args(arguments.split(' '));
        for zone in self.cluster.zones() {
            command.args(["--endpoint", &zone.endpoint]);
        }

        let home = self.cluster.directory();
        let (id, secret) = self.cluster.credentials();
        command.env_clear().env("HOME", home).env("AWS_CA_BUNDLE", home.join("bundle.pem"));
        command
            .env("AWS_REGION", self.cluster.region())
            .env("AWS_ACCESS_KEY_ID", id)
            .env("AWS_SECRET_ACCESS_KEY", secret);
        Ok(command.stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()?)
    }

    async fn parameters(&self) -> Result<Vec<Value>> {
        let listed = self.root.call("ssm", "GetParametersByPath", &json!({"Path": "/", "Recursive": true})).await?;
        listed["Parameters"].as_array().cloned().context("a list")
    }

    /// Waits until the load has overwritten a parameter, and returns its name.
    async fn wait_for_load(&self) -> Result<String> {
        until_async("the load writes", WAIT_MAX, || async {
            let parameters = self.parameters().await.ok()?;
            let written =
                parameters.iter().find(|listed| listed["Type"] == "SecureString" && listed["Version"] != 1)?;
            written["Name"].as_str().map(str::to_owned)
        })
        .await
    }

    async fn assert_cleaned_up(&self) -> Result<()> {
        assert_eq!(json!(self.parameters().await?), json!([]));
        let secrets = self.root.call("secretsmanager", "ListSecrets", &json!({"IncludePlannedDeletion": true})).await?;
        assert_eq!(secrets["SecretList"], json!([]));

        let keys = self.root.call("kms", "ListKeys", &json!({})).await?;
        for key in keys["Keys"].as_array().context("a list")? {
            let described = self.root.call("kms", "DescribeKey", &json!({"KeyId": key["KeyId"]})).await?;
            assert_eq!(described["KeyMetadata"]["KeyState"], "PendingDeletion", "{described}");
        }
        Ok(())
    }
}

async fn stdout(bench: Child, exit_code: i32) -> Result<String> {
    let output = tokio::time::timeout(WAIT_MAX, bench.wait_with_output()).await??;
    assert_eq!(output.status.code(), Some(exit_code), "{output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

async fn report(bench: Child, exit_code: i32) -> Result<Value> {
    Ok(serde_json::from_str(&stdout(bench, exit_code).await?)?)
}

fn signal(bench: &Child, signal: Signal) -> Result<()> {
    let pid = bench.id().and_then(|id| Pid::from_raw(id.cast_signed())).context("the command has ended")?;
    Ok(kill_process(pid, signal)?)
}

#[tokio::test]
async fn a_fixed_rate_holds_over_tls_with_the_printed_policy() -> Result<()> {
    let mut target = Target::start(Options { tls: true, request_rates: true, ..Options::default() })?;
    let policy = stdout(target.bench("--print-policy")?, 0).await?;
    let user = json!({"UserName": "bench"});
    target.root.call("iam", "CreateUser", &user).await?;
    let key = target.root.call("iam", "CreateAccessKey", &user).await?;
    let grant = json!({"UserName": "bench", "PolicyName": "bench", "PolicyDocument": policy});
    target.root.call("iam", "PutUserPolicy", &grant).await?;
    let part = |name: &str| key["AccessKey"][name].as_str().context("an access key");
    target.cluster.use_credentials(part("AccessKeyId")?, part("SecretAccessKey")?);

    let report = report(target.bench("--rate 60 --seconds 1 --p99-ms 60000 -o json")?, 0).await?;
    assert_eq!(report["held"]["calls"], 60, "{report}");
    assert_eq!(report["missed"], Value::Null);
    target.assert_cleaned_up().await
}

#[tokio::test]
async fn a_search_ends_at_max_rate() -> Result<()> {
    let target = Target::one_node()?;
    let printed = stdout(target.bench("--max-rate 210 --seconds 1 --p99-ms 60000")?, 0).await?;

    let held_rows = printed.lines().filter(|line| line.ends_with("held"));
    let rates: Vec<_> = held_rows.filter_map(|row| row.split_whitespace().next()).collect();
    assert_eq!(rates, ["200", "200", "210", "210"], "{printed}");
    assert!(printed.contains("210 calls a second held") && printed.contains("No higher rate"), "{printed}");
    target.assert_cleaned_up().await
}

#[tokio::test]
async fn a_search_ends_at_a_request_rate_and_names_it() -> Result<()> {
    let target = Target::start(Options { nodes: 1, request_rates: true, ..Options::default() })?;
    for name in ["ssm:PutParameter", "ssm:GetParameter", "secretsmanager:secrets", "kms:symmetric"] {
        let bench = target.bench("--seconds 3600 --p99-ms 60000 -o json")?;
        target.wait_for_load().await?;
        target.cluster.operator(0, &["rate", "set", "--account", ACCOUNT, name, "1"])?;

        let report = report(bench, 3).await?;
        assert_eq!(report["missed"]["limit"], json!({"kind": "request_rate", "name": name}));
        assert_eq!(report["trials"], json!([report["missed"]]));
        target.cluster.operator(0, &["rate", "reset", "--account", ACCOUNT, name])?;
    }
    target.assert_cleaned_up().await
}

#[tokio::test]
async fn an_impossible_rate_ends_by_its_backlog() -> Result<()> {
    let target = Target::one_node()?;
    let report = report(target.bench("--rate 1000000 --seconds 3600 -o json")?, 3).await?;
    assert_eq!(report["held"], Value::Null);
    assert!(report["missed"]["max_ms"].as_f64() >= Some(5_000.0), "{report}");
    target.assert_cleaned_up().await
}

#[tokio::test]
async fn a_stalled_client_does_not_blame_the_cluster() -> Result<()> {
    let target = Target::one_node()?;
    let bench = target.bench("--rate 40 --seconds 3600 -o json")?;
    target.wait_for_load().await?;

    // The fault: a stall that is longer than the largest backlog.
    signal(&bench, Signal::STOP)?;
    tokio::time::sleep(Duration::from_secs(6)).await;
    signal(&bench, Signal::CONT)?;
    assert_eq!(report(bench, 3).await?["missed"]["limit"], json!({"kind": "client_processor"}));
    Ok(())
}

#[tokio::test]
async fn a_wrong_value_and_an_interruption_are_no_success() -> Result<()> {
    let target = Target::one_node()?;
    let bench = target.bench(ENDLESS)?;
    let parameter = target.wait_for_load().await?;
    let change = json!({"SecretId": parameter[1..], "SecretString": "other", "ClientRequestToken": "t".repeat(32)});
    target.root.call("secretsmanager", "PutSecretValue", &change).await?;

    let error = report(bench, 1).await?["missed"]["limit"]["error"].to_string();
    assert!(error.contains("GetSecretValue failed") && error.contains("lacks the expected content"), "{error}");

    let bench = target.bench(ENDLESS)?;
    target.wait_for_load().await?;
    signal(&bench, Signal::INT)?;
    assert_eq!(report(bench, 1).await?["missed"]["limit"], json!({"kind": "interrupted"}));
    target.assert_cleaned_up().await
}

#[tokio::test]
async fn a_password_in_an_endpoint_is_rejected_and_not_printed() -> Result<()> {
    let target = Target::one_node()?;
    let endpoint = target.cluster.zones()[0].endpoint.replace("//", "//user:s3cret@");
    let bench = target.bench(&format!("--rate 1 --seconds 1 -o json --endpoint {endpoint}"))?;
    let output = tokio::time::timeout(WAIT_MAX, bench.wait_with_output()).await??;

    let printed = String::from_utf8([output.stdout, output.stderr].concat())?;
    assert!(printed.contains("cannot have a user name or password") && !printed.contains("s3cret"), "{printed}");
    assert_eq!(output.status.code(), Some(1));
    target.assert_cleaned_up().await
}
