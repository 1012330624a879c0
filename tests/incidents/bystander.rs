//! An account that goes on with its work during an incident: writes, reads, encryption and rotations, at each node in turn.

use crate::node::{SOON, call, client, edit, get, put, records};
use anyhow::{Result, ensure};
use serde_json::json;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tests::{ACCOUNT, Cluster, JsonClient, python};
use tokio::task::JoinHandle;
use tokio::time::sleep;
use uuid::Uuid;

const SECRETS: &str = "secretsmanager";
/// The pause between two rounds of calls, and between two looks at a rotation.
const PAUSE: Duration = Duration::from_millis(250);
/// Makes the account larger than those that can always grow.
const LARGE_SECRETS: usize = 20;

/// The running account.
pub(crate) struct Bystander {
    is_stopping: Arc<AtomicBool>,
    work: JoinHandle<Result<()>>,
    clients: Vec<JsonClient>,
}

impl Bystander {
    /// Starts a rotation webhook, and adds it to the nodes' configurations. They have to be restarted.
    pub(crate) async fn configure(cluster: &Cluster) -> Result<()> {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let webhook = axum::Router::new().fallback(|_: String| async { Uuid::new_v4().to_string() });
        tokio::spawn(async move { axum::serve(listener, webhook).await });

        let key = cluster.directory().join("webhook.key");
        std::fs::write(&key, format!("whsec_{}", "a".repeat(44)))?;
        std::fs::set_permissions(&key, std::fs::Permissions::from_mode(0o600))?;
        let table = format!(
            "[[webhook_rotators]]\nfunction = \"rotate\"\nrole = \"rotation\"\nurl = \"http://{address}/\"\n\
             key = {key:?}\naccounts = [\"{ACCOUNT}\"]\n[limits]"
        );
        cluster.members().try_for_each(|number| edit(cluster, number, "[limits]", &table))
    }

    /// Creates the account's resources, and starts its work.
    pub(crate) async fn start(cluster: &Cluster) -> Result<Self> {
        create_rotation_role(cluster)?;
        let clients: Vec<JsonClient> = cluster.members().map(|number| client(cluster, number)).collect();
        let client = clients[0].clone();
        for number in 0..LARGE_SECRETS {
            let secret = json!({"Name": format!("large-{number}"), "SecretString": "v".repeat(60_000), "ClientRequestToken": token()});
            call(&client, SECRETS, "CreateSecret", secret).await?;
        }
        let key = call(&client, "kms", "CreateKey", json!({})).await?;
        call(
            &client,
            "kms",
            "CreateAlias",
            json!({"AliasName": "alias/app", "TargetKeyId": key["KeyMetadata"]["KeyId"]}),
        )
        .await?;

        let function = format!("arn:aws:lambda:{}:{ACCOUNT}:function:rotate", cluster.region());
        let is_stopping = Arc::new(AtomicBool::new(false));
        let work = tokio::spawn(work(clients.clone(), function, is_stopping.clone()));
        Ok(Self { is_stopping, work, clients })
    }

    /// Checks that no call or rotation has failed, and that the audit records from before the incident are still there.
    pub(crate) async fn finish(self) -> Result<()> {
        self.is_stopping.store(true, Ordering::Relaxed);
        self.work.await??;
        for client in &self.clients {
            records(client, "CreateAlias", 1).await?;
        }
        Ok(())
    }
}

/// A new `ClientRequestToken`.
pub(crate) fn token() -> String {
    Uuid::new_v4().to_string()
}

/// Runs a script with `lockstep` and `aws` at the first node, as the account of the cluster's credentials. Returns its output.
pub(crate) fn shell(cluster: &Cluster, script: &str) -> Result<String> {
    const COMMANDS: &str = r#"
        lockstep() { "$PROGRAM" "$@"; }
        aws() { "$PYTHON" -m awscli --endpoint-url "$ENDPOINT" "$@"; }
    "#;
    let zone = &cluster.zones()[0];
    let (access_key_id, secret) = cluster.credentials();
    let mut command = Command::new("sh");
    command.arg("-ec").arg(format!("{COMMANDS}{script}"));
    command.env("PROGRAM", tests::program()).env("PYTHON", python()?);
    command.env("LOCKSTEP_NODE", &zone.data).env("ENDPOINT", &zone.endpoint);
    command.env("AWS_ACCESS_KEY_ID", access_key_id).env("AWS_SECRET_ACCESS_KEY", secret);
    command.env("AWS_DEFAULT_REGION", cluster.region()).env("AWS_EC2_METADATA_DISABLED", "true");

    let output = command.output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}

fn create_rotation_role(cluster: &Cluster) -> Result<()> {
    let policy = |statement| json!({"Version": "2012-10-17", "Statement": [statement]});
    let trust = policy(
        json!({"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}, "Action": "sts:AssumeRole"}),
    );
    let rights = policy(json!({"Effect": "Allow", "Action": "secretsmanager:*", "Resource": "*"}));
    let script = format!(
        "aws iam create-role --role-name rotation --assume-role-policy-document '{trust}'\n\
         aws iam put-role-policy --role-name rotation --policy-name rotate --policy-document '{rights}'"
    );
    shell(cluster, &script).map(drop)
}

async fn work(clients: Vec<JsonClient>, function: String, is_stopping: Arc<AtomicBool>) -> Result<()> {
    for (round, client) in clients.iter().cycle().enumerate() {
        let name = format!("round-{round}");
        put(client, &name).await?;
        get(client, &name).await?;
        call(client, "kms", "Encrypt", json!({"KeyId": "alias/app", "Plaintext": "AAAA"})).await?;
        rotate_new_secret(client, &name, &function).await?;

        if is_stopping.load(Ordering::Relaxed) {
            break;
        }
        sleep(PAUSE).await;
    }
    Ok(())
}

async fn rotate_new_secret(client: &JsonClient, name: &str, function: &str) -> Result<()> {
    call(client, SECRETS, "CreateSecret", json!({"Name": name, "SecretString": "v", "ClientRequestToken": token()}))
        .await?;
    let version = token();
    let rotation = json!({"SecretId": name, "RotationLambdaARN": function, "ClientRequestToken": version});
    call(client, SECRETS, "RotateSecret", rotation).await?;

    let deadline = Instant::now() + SOON;
    loop {
        sleep(PAUSE).await;
        let secret = call(client, SECRETS, "DescribeSecret", json!({"SecretId": name})).await?;
        ensure!(!secret.to_string().contains("rotationError") && Instant::now() < deadline, "not rotated: {secret}");
        if secret["VersionIdsToStages"][&version].to_string().contains("AWSCURRENT") {
            return Ok(());
        }
    }
}
