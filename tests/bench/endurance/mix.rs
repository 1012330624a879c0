//! The mixed load: about 200 calls a second, at all nodes, that leave the size of the live data unchanged.

use crate::size;
use anyhow::{Context as _, Error, Result, ensure};
use client::{Client, Credentials};
use futures::StreamExt as _;
use proto::kms::v1::{CreateKeyRequest, DecryptRequest, GenerateDataKeyRequest};
use proto::sts::v1::AssumeRoleRequest;
use serde_json::json;
use std::collections::BTreeMap;
use std::time::Duration;
use tests::{ACCOUNT, Cluster};
use tokio::time::{Instant, sleep_until};
use uuid::Uuid;

/// One call, or a few that depend on each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Task {
    Read,
    List,
    Overwrite,
    ParameterChurn,
    SecretChurn,
    DataKey,
    Session,
}

/// How often each task starts in a second.
const RATES: [(Task, usize); 7] = [
    (Task::Read, 60),
    (Task::List, 6),
    (Task::Overwrite, 60),
    (Task::ParameterChurn, 8),
    (Task::SecretChurn, 3),
    (Task::DataKey, 19),
    (Task::Session, 4),
];
/// The log is purged once it has the size of the snapshot. Large values make that happen several times in the hour.
const OVERWRITE_BYTES: usize = 8_000;
/// So few parameters are overwritten that they reach their limit of versions in the first minute.
const OVERWRITTEN_PARAMETERS: usize = 20;
const CONCURRENT_TASKS_MAX: usize = 32;
/// On a busy machine, some calls time out or meet an election.
const FAILED_PERCENT_MAX: usize = 5;
/// A prime that scatters consecutive numbers.
const STRIDE: usize = 7_919;

/// The load, and its results so far.
pub(super) struct Mix<'a> {
    cluster: &'a Cluster,
    /// Clients of the root user, each of which prefers another node.
    clients: Vec<Client>,
    /// The access key of a user who may assume the role.
    user: Credentials,
    key_id: String,
    tallies: BTreeMap<Task, Tally>,
}

#[derive(Default)]
struct Tally {
    started: usize,
    failed: usize,
}

impl<'a> Mix<'a> {
    /// Creates a key, a role that may use it, and a user.
    pub(super) async fn prepare(cluster: &'a Cluster) -> Result<Self> {
        let root = cluster.client(0);
        let key = root.kms().create_key(CreateKeyRequest::default()).await?.into_inner().key_metadata;
        let key_id = key.context("CreateKey returned no key")?.key_id().to_owned();

        let policy = |statement| json!({"Version": "2012-10-17", "Statement": statement}).to_string();
        let trust = policy(json!({"Effect": "Allow", "Principal": {"AWS": ACCOUNT}, "Action": "sts:AssumeRole"}));
        let rights = policy(json!({"Effect": "Allow", "Action": ["kms:*", "sts:AssumeRole"], "Resource": "*"}));
        for (operation, request) in [
            ("CreateRole", json!({"RoleName": "app", "AssumeRolePolicyDocument": trust})),
            ("PutRolePolicy", json!({"RoleName": "app", "PolicyName": "app", "PolicyDocument": rights})),
            ("CreateUser", json!({"UserName": "ann"})),
            ("PutUserPolicy", json!({"UserName": "ann", "PolicyName": "app", "PolicyDocument": rights})),
        ] {
            root.call("iam", operation, &request).await.context(operation)?;
        }

        let created = root.call("iam", "CreateAccessKey", &json!({"UserName": "ann"})).await?;
        let member = |name: &str| created["AccessKey"][name].as_str().context("CreateAccessKey returned no key");
        let user = Credentials::new(member("AccessKeyId")?, member("SecretAccessKey")?);

        let clients = cluster.members().map(|node| cluster.client(node)).collect();
        Ok(Self { cluster, clients, user, key_id, tallies: BTreeMap::new() })
    }

    /// Runs the tasks of so many seconds, and returns their errors. On a slow machine it takes longer and skips none, so
    /// every round is the same amount of work. `parameters` is the number that the cluster was filled with.
    pub(super) async fn run(&mut self, seconds: usize, parameters: usize) -> Vec<Error> {
        let second: Vec<Task> = RATES.into_iter().flat_map(|(task, rate)| std::iter::repeat_n(task, rate)).collect();
        let interval = Duration::from_secs(1) / second.len() as u32;
        let first: usize = self.tallies.values().map(|tally| tally.started).sum();
        let begun = Instant::now();

        let mix = &*self;
        let tasks = (0..seconds * second.len()).map(|offset| {
            let task = second[offset * STRIDE % second.len()];
            async move {
                sleep_until(begun + interval * offset as u32).await;
                (task, mix.perform(task, first + offset, parameters).await)
            }
        });
        let outcomes: Vec<_> = futures::stream::iter(tasks).buffer_unordered(CONCURRENT_TASKS_MAX).collect().await;

        let mut errors = Vec::new();
        for (task, outcome) in outcomes {
            let tally = self.tallies.entry(task).or_default();
            tally.started += 1;
            if let Err(error) = outcome {
                tally.failed += 1;
                errors.push(error.context(format!("{task:?}")));
            }
        }
        errors
    }

    /// Describes each kind of task that has failed too often.
    pub(super) fn failures(&self) -> Vec<String> {
        let failing = self.tallies.iter().filter(|(_, tally)| tally.failed * 100 > tally.started * FAILED_PERCENT_MAX);
        failing.map(|(task, tally)| format!("{task:?} failed {} of {} times", tally.failed, tally.started)).collect()
    }

    /// No two tasks have the same `number`.
    async fn perform(&self, task: Task, number: usize, parameters: usize) -> Result<()> {
        let node = number % self.clients.len();
        let client = &self.clients[node];
        let parameter = number * STRIDE % parameters;
        match task {
            Task::Read => read(client, parameter).await,
            Task::List => list(client, parameter).await,
            Task::Overwrite => overwrite(client, number).await,
            Task::ParameterChurn => churn_parameter(client, number).await,
            Task::SecretChurn => churn_secret(client, number).await,
            Task::DataKey => self.use_data_key(client).await,
            Task::Session => self.use_new_session(node, number).await,
        }
    }

    async fn use_data_key(&self, client: &Client) -> Result<()> {
        let key_id = Some(self.key_id.clone());
        let request = GenerateDataKeyRequest { key_id, number_of_bytes: Some(32), ..Default::default() };
        let generated = client.kms().generate_data_key(request).await?.into_inner();

        let request = DecryptRequest { ciphertext_blob: generated.ciphertext_blob, ..Default::default() };
        let decrypted = client.kms().decrypt(request).await?.into_inner();
        ensure!(decrypted.plaintext == generated.plaintext, "Decrypt returned another data key");
        Ok(())
    }

    /// Assumes the role and uses its session, each on a new connection.
    async fn use_new_session(&self, node: usize, number: usize) -> Result<()> {
        let endpoint = &self.cluster.zones()[node].endpoint;
        let connect = |key| Client::builder(self.cluster.region()).endpoint(endpoint).access_key(key).build();
        let request = AssumeRoleRequest {
            role_arn: Some(format!("arn:aws:iam::{ACCOUNT}:role/app")),
            role_session_name: Some(format!("session-{number}")),
            ..Default::default()
        };
        let assumed = connect(self.user.clone())?.sts().assume_role(request).await?.into_inner();

        let session = assumed.credentials.context("AssumeRole returned no credentials")?;
        let key = Credentials::new(session.access_key_id(), session.secret_access_key());
        let client = connect(Credentials { session_token: session.session_token.map(Into::into), ..key })?;
        self.use_data_key(&client).await
    }
}

async fn read(client: &Client, parameter: usize) -> Result<()> {
    client.call("ssm", "GetParameter", &json!({"Name": size::name_of(parameter)})).await?;
    Ok(())
}

async fn list(client: &Client, parameter: usize) -> Result<()> {
    client.call("ssm", "GetParametersByPath", &json!({"Path": size::path_of(parameter)})).await?;
    Ok(())
}

async fn overwrite(client: &Client, number: usize) -> Result<()> {
    let name = format!("/overwritten/{}", number % OVERWRITTEN_PARAMETERS);
    let value = "v".repeat(OVERWRITE_BYTES);
    let request = json!({"Name": name, "Value": value, "Type": "String", "Tier": "Advanced", "Overwrite": true});
    client.call("ssm", "PutParameter", &request).await?;
    Ok(())
}

async fn churn_parameter(client: &Client, number: usize) -> Result<()> {
    let name = format!("/churn/{number}");
    // The quota of standard parameters is used up.
    let request = json!({"Name": name, "Value": "value", "Type": "SecureString", "Tier": "Advanced"});
    client.call("ssm", "PutParameter", &request).await?;
    client.call("ssm", "DeleteParameter", &json!({"Name": name})).await?;
    Ok(())
}

async fn churn_secret(client: &Client, number: usize) -> Result<()> {
    let name = format!("churn/{number}");
    let token = || Uuid::new_v4().to_string();
    for (operation, request) in [
        ("CreateSecret", json!({"Name": name, "SecretString": "first", "ClientRequestToken": token()})),
        ("PutSecretValue", json!({"SecretId": name, "SecretString": "second", "ClientRequestToken": token()})),
        ("GetSecretValue", json!({"SecretId": name})),
        ("DeleteSecret", json!({"SecretId": name, "ForceDeleteWithoutRecovery": true})),
    ] {
        client.call("secretsmanager", operation, &request).await.context(operation)?;
    }
    Ok(())
}
