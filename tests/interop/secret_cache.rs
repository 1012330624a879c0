//! The caches of secrets in the Rust and Python clients: they follow changes, and stop serving when they cannot.

use crate::production::SOON;
use anyhow::{Result, ensure};
use proto::secretsmanager::v1::{CreateSecretRequest, DeleteSecretRequest, PutSecretValueRequest};
use rustix::process::Signal;
use std::time::Duration;
use tests::{Cluster, Dev, Pytest, pytest_in_dev, scripts, until};

const STALENESS_MAX: Duration = Duration::from_secs(8);

#[tokio::test(flavor = "multi_thread")]
async fn the_rust_cache_follows_changes_and_is_never_older_than_its_bound() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let leader = cluster.wait_leader()?;
    let client = cluster.client(leader);
    let name = Some("db".to_owned());
    let cache = client.secret_cache(STALENESS_MAX);
    let mut watch = client.watch_secrets_by_prefix("d", None);
    watch.begin().await?;

    let token = || Some(uuid::Uuid::new_v4().to_string());
    let create = CreateSecretRequest {
        name: name.clone(),
        secret_string: Some("1".to_owned()),
        client_request_token: token(),
        ..Default::default()
    };
    client.secrets_manager().create_secret(create).await?;

    // `cached` only looks into the cache, while `get` may call the cluster. `has` waits for a cached value.
    let cached = || cache.cached("db").and_then(|value| value.secret_string);
    let has = |value: Option<&str>| until("the cache follows", SOON, || (cached().as_deref() == value).then_some(()));
    ensure!(cache.get("db").await?.secret_string() == "1");
    has(Some("1"))?;

    // The cache follows a change even after the leader is killed.
    cluster.kill(leader)?;
    let secret_id = name.clone();
    let secret_string = Some("2".to_owned());
    let put = PutSecretValueRequest { secret_id, secret_string, client_request_token: token(), ..Default::default() };
    client.secrets_manager().put_secret_value(put).await?;
    has(Some("2"))?;

    // A frozen node closes no connection. The other one has no majority, so it can confirm nothing.
    cluster.signal((leader + 1) % 3, Signal::STOP)?;
    tokio::time::sleep(STALENESS_MAX).await;
    ensure!(cached().is_none(), "a value outlived the bound");
    cluster.signal((leader + 1) % 3, Signal::CONT)?;
    cluster.wait_leader()?;
    ensure!(cache.get("db").await?.secret_string() == "2");

    // A deleted secret leaves the cache.
    client.secrets_manager().delete_secret(DeleteSecretRequest { secret_id: name, ..Default::default() }).await?;
    has(None)?;
    ensure!(cache.get("db").await.is_err());

    // The watch has missed no change during these faults.
    for operation in ["Create", "Update", "Delete"] {
        ensure!(watch.next().await?.operation() == operation);
    }
    Ok(())
}

/// Runs a script that imports the Python package.
fn with_python_package(script: &str) -> Result<()> {
    let dev = Dev::start()?;
    let package = crate::grpc_clients::installed()?.join("python");
    let environment = [("PYTHONPATH", &*package.to_string_lossy())];
    let endpoint = dev.endpoint()?;
    pytest_in_dev("us-east-1", &Pytest { script, endpoint, arguments: &[], environment: &environment })
}

scripts!(with_python_package => [test_python_package, test_script_packages, test_secret_cache]);

#[test]
fn the_python_cache_retries_throttled_reads() -> Result<()> {
    let dev = Dev::start_with(&["--nodes", "1", "--request-rates"])?;
    let package = crate::grpc_clients::installed()?.join("python");
    let environment =
        [("PYTHONPATH", &*package.to_string_lossy()), ("LOCKSTEP_DEV_FOLDER", &*dev.directory().to_string_lossy())];
    let script = "test_secret_cache_throttling.py";
    let endpoint = dev.endpoint()?;
    pytest_in_dev("us-east-1", &Pytest { script, endpoint, arguments: &[], environment: &environment })
}
