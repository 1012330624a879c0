//! The main job and nothing else. It starts only `lockstep server`, so `cargo xtask emulate` can run it under qemu-user.

use anyhow::{Result, anyhow};
use serde_json::{Value, json};
use tests::{Cluster, JsonClient};

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_store_and_read_a_secret() -> Result<()> {
    let cluster = Cluster::start()?;
    let call = async |node: usize, operation: &str, request: Value| -> Result<Value> {
        let client = JsonClient::new(&cluster.zones()[node].endpoint, cluster.region(), cluster.credentials());
        let response = client.call("secretsmanager", operation, request).await?;
        response.map_err(|refusal| anyhow!("{operation} at node {node}: {refusal:?}"))
    };

    let token = "the-first-version-of-the-smoke-test";
    call(0, "CreateSecret", json!({"Name": "smoke", "SecretString": "stored", "ClientRequestToken": token})).await?;
    for node in 0..3 {
        let secret = call(node, "GetSecretValue", json!({"SecretId": "smoke"})).await?;
        assert_eq!(secret["SecretString"], "stored", "node {node}");
    }
    Ok(())
}
