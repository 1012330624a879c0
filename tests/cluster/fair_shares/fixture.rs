//! A development node whose outbound calls go to one [`Receiver`], and the calls that give it work.

use super::receiver::Receiver;
use anyhow::{Context as _, Result, ensure};
use client::Client;
use serde_json::{Value, json};
use std::process::Command;
use tests::Dev;

pub(super) const BUSY: &str = "111122223333";
/// It sorts after [`BUSY`], so that its rows are behind those with the same time.
pub(super) const QUIET: &str = "444455556666";

pub(super) struct Fixture {
    dev: Dev,
    pub(super) receiver: Receiver,
    /// The node's data directory.
    data: String,
}

impl Fixture {
    /// All functions are held and share `concurrency`, except for the function `free` of [`QUIET`].
    pub(super) async fn start(concurrency: usize) -> Result<Self> {
        let receiver = Receiver::start().await?;
        let mut dev = Dev::start_with(&["--nodes", "1"])?;
        let data = dev.ready()["nodes"][0]["data"].as_str().context("a data directory")?.to_owned();
        let credentials = dev.directory().join("credentials");
        std::fs::write(&credentials, "aws_access_key_id = AKID\naws_secret_access_key = secret\n")?;

        let url = &receiver.url;
        let free = function(QUIET, "free");
        let path = format!("{data}.toml");
        let mut config = std::fs::read_to_string(&path)?;
        for bucket in ["held", "free"] {
            config += &format!("\n[[s3_buckets]]\nname = '{bucket}'\nurl = '{url}'\n");
            config += &format!("region = 'us-east-1'\ncredentials = {credentials:?}\n");
        }
        config += &format!("\n[[rotation_functions]]\narn = '*'\nurl = '{url}/held'\nconcurrency = {concurrency}\n");
        config += &format!("[[rotation_functions]]\narn = '{free}'\nurl = '{url}/free'\n");
        std::fs::write(&path, config)?;

        // Only the node starts again: `lockstep dev` would replace the functions by those of its options.
        dev.end()?;
        dev.revive(0)?;
        dev.wait_ready(1)?;
        Ok(Self { dev, receiver, data })
    }

    pub(super) fn client(&self, account: &str) -> Result<Client> {
        Ok(Client::builder("us-east-1")
            .credentials(account, "anything")
            .endpoint(self.dev.zone_endpoint(0)?)
            .build()?)
    }

    /// `action` is of the form `kms:CreateKey`.
    pub(super) async fn call(&self, account: &str, action: &str, request: Value) -> Result<Value> {
        let (service, operation) = action.split_once(':').context("an action")?;
        self.client(account)?.call(service, operation, &request).await.context(action.to_owned())
    }

    /// Runs `suspend` or `resume` for [`BUSY`].
    pub(super) fn change_account(&self, command: &str) -> Result<()> {
        tests::lockstep(&["operator", "account", command, BUSY, "--node", &self.data, "--output", "json"]).map(drop)
    }

    pub(super) async fn advance(&self, duration: &str) -> Result<()> {
        tests::advance(&self.dev.zone_endpoint(0)?, duration).await
    }

    /// Creates `count` secrets, and begins their rotation.
    pub(super) async fn rotate(&self, account: &str, function_name: &str, count: usize) -> Result<()> {
        let token = || uuid::Uuid::new_v4().to_string();
        let arn = function(account, function_name);
        for _ in 0..count {
            let name = token();
            let secret = json!({"Name": name, "SecretString": "1", "ClientRequestToken": token()});
            self.call(account, "secretsmanager:CreateSecret", secret).await?;
            let rotation = json!({"SecretId": name, "RotationLambdaARN": arn, "ClientRequestToken": token()});
            self.call(account, "secretsmanager:RotateSecret", rotation).await?;
        }
        Ok(())
    }

    /// Waits until the leader has passed over all rows that are due now.
    pub(super) async fn wait_for_pass(&self) -> Result<()> {
        let name = uuid::Uuid::new_v4().to_string();
        self.send_event(QUIET, "free", &name).await?;
        self.receiver.wait_for(1, "/free", &name).await.map(drop)
    }

    /// Sends an event to a function, by a new rule.
    pub(super) async fn send_event(&self, account: &str, function_name: &str, source: &str) -> Result<()> {
        let pattern = json!({"source": [source]}).to_string();
        self.call(account, "events:PutRule", json!({"Name": source, "EventPattern": pattern})).await?;
        let target = json!({"Id": "1", "Arn": function(account, function_name)});
        self.call(account, "events:PutTargets", json!({"Rule": source, "Targets": [target]})).await?;
        let event = json!({"Source": source, "DetailType": "test", "Detail": "{}"});
        self.call(account, "events:PutEvents", json!({"Entries": [event]})).await.map(drop)
    }

    /// Stores a parameter that expires at `millis` since the Unix epoch.
    pub(super) async fn expire(&self, account: &str, name: &str, millis: u64) -> Result<()> {
        let time = proto::format_time(millis, "%Y-%m-%dT%H:%M:%SZ");
        let policies = json!([{"Type": "Expiration", "Version": "1.0", "Attributes": {"Timestamp": time}}]).to_string();
        let request = json!({"Name": name, "Value": "x", "Type": "String", "Tier": "Advanced", "Policies": policies});
        self.call(account, "ssm:PutParameter", request).await.map(drop)
    }

    /// The accounts of the deleted parameters below a path, in the order of the event log.
    pub(super) fn deletions(&self, path: &str) -> Result<Vec<String>> {
        let output = Command::new(tests::program()).args(["events", "--after", "0", "--node", &self.data]).output()?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

        let mut accounts = Vec::new();
        for line in String::from_utf8(output.stdout)?.lines() {
            let event = serde_json::from_str::<Value>(line)?["event"].take();
            let is_below = event["detail"]["name"].as_str().is_some_and(|name| name.starts_with(path));
            if is_below && event["detail"]["operation"] == "Delete" {
                accounts.push(event["account"].as_str().context("an account")?.to_owned());
            }
        }
        Ok(accounts)
    }
}

pub(super) fn function(account: &str, name: &str) -> String {
    format!("arn:aws:lambda:us-east-1:{account}:function:{name}")
}
