//! The load for profile-guided optimization. The compiler optimizes code that never runs here for size.

use crate::generator::{Load, Pace};
use crate::h2load::Request;
use crate::mix::LockstepMix;
use crate::signed::Nodes;
use crate::{credentials, encrypt};
use anyhow::{Context as _, Result, anyhow, ensure};
use proto::Model;
use proto::{kms::v1 as kms, secretsmanager::v1 as secrets, ssm::v1 as ssm};
use serde_json::{Value, json};
use std::time::Duration;
use tests::Cluster;

/// The length of each load.
const TIME: Duration = Duration::from_secs(3);
/// The number of requests that are prepared for each load, and so of the parameters and secrets that they name.
const NAMES: usize = 64;

/// Sends the frequent operations over both protocols and with each kind of credential, and the mix of the headline.
pub(crate) async fn run() -> Result<()> {
    let cluster = Cluster::start()?;
    keys(&cluster).await?;
    parameters(&cluster).await?;
    secrets(&cluster).await?;
    stop(cluster)?;

    let mix = LockstepMix::start().await?;
    for callers in [1, 4, 16] {
        mix.load()?.run(Pace::Callers(callers), TIME).await?;
    }
    stop(mix.cluster)?;

    stop(credentials::one_node().await?)
}

/// A node writes its profile when it exits, so it must not be killed.
fn stop(mut cluster: Cluster) -> Result<()> {
    for node in 0..cluster.zones().len() {
        ensure!(cluster.terminate(node)?, "node {node} did not exit cleanly");
    }
    Ok(())
}

async fn keys(cluster: &Cluster) -> Result<()> {
    let service = Service { cluster, name: "kms", target: "TrentService", grpc: "KmsService" };
    let key = encrypt::make_key(cluster).await?;
    let decryption = encrypt::decryption(cluster, &key).await?;
    service.load::<kms::EncryptRequest>("Encrypt", |_| encrypt::json(&key)).await?;
    service.load::<kms::DecryptRequest>("Decrypt", |_| decryption.clone()).await?;
    let data_key = |n: usize| json!({"KeyId": key, "KeySpec": "AES_256", "EncryptionContext": {"n": n.to_string()}});
    service.load::<kms::GenerateDataKeyRequest>("GenerateDataKey", data_key).await?;
    service.load::<kms::DescribeKeyRequest>("DescribeKey", |_| json!({"KeyId": key})).await
}

async fn parameters(cluster: &Cluster) -> Result<()> {
    let service = Service { cluster, name: "ssm", target: "AmazonSSM", grpc: "SsmService" };
    for kind in ["String", "SecureString"] {
        let put = |n| json!({"Name": format!("/{kind}/{n}"), "Value": "v".repeat(8 * n + 8), "Type": kind, "Overwrite": true});
        service.load::<ssm::PutParameterRequest>("PutParameter", put).await?;
        let get = |n| json!({"Name": format!("/{kind}/{n}"), "WithDecryption": kind == "SecureString"});
        service.load::<ssm::GetParameterRequest>("GetParameter", get).await?;
    }
    service.load::<ssm::GetParametersByPathRequest>("GetParametersByPath", |_| json!({"Path": "/String"})).await
}

async fn secrets(cluster: &Cluster) -> Result<()> {
    let service = Service { cluster, name: "secretsmanager", target: "secretsmanager", grpc: "SecretsManagerService" };
    let mut names = Vec::new();
    for n in 0..NAMES {
        names.push(make_secret(cluster, n).await?);
    }
    let secret = |n: usize| json!({"SecretId": names[n]});
    service.load::<secrets::GetSecretValueRequest>("GetSecretValue", secret).await?;
    service.load::<secrets::DescribeSecretRequest>("DescribeSecret", secret).await
}

/// Creates the `n`th secret, and returns its name.
async fn make_secret(cluster: &Cluster, n: usize) -> Result<String> {
    let name = format!("sealed/{n}");
    let request = secrets::CreateSecretRequest {
        name: Some(name.clone()),
        // A token has at least 32 characters.
        client_request_token: Some(format!("{n:032}")),
        secret_string: Some("v".repeat(256)),
        ..Default::default()
    };
    cluster.client(0).secrets_manager().create_secret(request).await.context("CreateSecret")?;
    Ok(name)
}

/// A service, with its names in signatures, in AWS JSON and in gRPC.
struct Service<'a> {
    cluster: &'a Cluster,
    name: &'static str,
    target: &'static str,
    grpc: &'static str,
}

impl Service<'_> {
    /// Sends an operation to all nodes over gRPC, and then to the leader as AWS JSON.
    async fn load<Q: Model + Clone + 'static>(&self, operation: &str, body: impl Fn(usize) -> Value) -> Result<()> {
        let Self { cluster, name, target, grpc } = *self;
        let leader = &cluster.zones()[cluster.wait_leader()?].endpoint;
        let target = format!("{target}.{operation}");

        // Build each request twice: as a protobuf message, and as a signed HTTP call.
        let mut messages = Vec::new();
        let mut calls = Vec::new();
        for body in (0..NAMES).map(body) {
            let read = proto::from_json::<Q>(body.to_string().as_bytes());
            messages.push(read.map_err(|cause| anyhow!("{operation}: {cause:?}"))?.0);
            calls.push(Request::json(leader, &body).signed(cluster, name, Some(&target)).into_call()?);
        }

        // The gRPC calls need a `'static` path.
        let path = format!("/lockstep.{name}.v1.{grpc}/{operation}").leak();
        Nodes::open(cluster).await?.load::<Q, ()>(path, |n| messages[n % NAMES].clone(), TIME).await?;
        Load::new(calls).run(Pace::Callers(64), TIME).await.map(drop)
    }
}
