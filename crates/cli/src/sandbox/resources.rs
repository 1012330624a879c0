//! The resources of the current run, and its record of them.

use super::calls::{call, retry_unanswered};
use super::deletion;
use super::limits::{KEY_PAUSE, LEASE, RENEWAL_PAUSE, SECRETS_MAX};
use super::names::Names;
use super::stop::Stop;
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use jiff::Timestamp;
use proto::kms::v1::CreateKeyRequest;
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::sync::{Mutex, Notify};
use tokio::time::{sleep, timeout};

/// What a run may have created besides parameters. With it, a clean-up needs no permission to see the secrets and tags of others.
#[derive(Default, Serialize, Deserialize)]
pub struct Record {
    /// The number of secrets.
    pub secrets: u32,
    /// The ARNs of keys.
    pub keys: Vec<String>,
    /// Calls of CreateKey without a response. Each may have created a key that is not in `keys`.
    pub unknown_keys: u32,
}

/// The part of an account that one run may use.
pub struct Sandbox {
    pub(super) names: Names,
    client: Client,
    stop: Stop,
    /// Locked during a write of the record, so that a renewal does not overtake a change.
    state: Mutex<State>,
}

struct State {
    record: Record,
    /// By the wall clock, which goes on while the machine is suspended.
    renewed_at: Timestamp,
    had_lapsed: bool,
}

impl State {
    fn has_lapsed(&self) -> bool {
        self.had_lapsed || Timestamp::now() > self.renewed_at + LEASE
    }
}

impl Sandbox {
    pub(super) async fn open(client: Client, names: Names, stop: Stop) -> Result<Self> {
        let state = State { record: Record::default(), renewed_at: Timestamp::now(), had_lapsed: false };
        let sandbox = Self { names, client, stop, state: Mutex::new(state) };
        sandbox.update(|_| {}).await.with_context(|| format!("failed to create {}", sandbox.names.record()))?;
        Ok(sandbox)
    }

    pub fn id(&self) -> &str {
        self.names.id.as_str()
    }

    /// A client that fails over between the endpoints.
    pub fn client(&self) -> &Client {
        &self.client
    }

    pub fn stop(&self) -> Stop {
        self.stop.clone()
    }

    /// The run may create any parameter below this path, except `record`.
    pub fn parameter_path(&self) -> String {
        self.names.parameter_path()
    }

    /// What precedes the slash and the number in the name of a secret.
    pub fn secret_prefix(&self) -> String {
        self.names.secret_prefix()
    }

    /// Allows the run to create the secrets with numbers below `count`.
    pub async fn reserve_secrets(&self, count: u32) -> Result<()> {
        assert!(count <= SECRETS_MAX, "a clean-up would reject the record");
        let reserve = |record: &mut Record| record.secrets = record.secrets.max(count);
        self.update(reserve).await.context("failed to record the run's secrets")
    }

    /// Creates a symmetric key, and returns its ARN.
    pub async fn create_key(&self) -> Result<String> {
        let is_first = self.state.lock().await.record.keys.is_empty();
        if !is_first {
            sleep(KEY_PAUSE).await;
        }
        retry_unanswered(|| self.try_create_key()).await.context("failed to create a key")
    }

    async fn try_create_key(&self) -> Result<String, CallError> {
        let description = Some(format!("Temporary key of lockstep {}", self.names.tool.command));
        let request = CreateKeyRequest { description, tags: vec![self.names.tag()], ..Default::default() };
        self.update(|record| record.unknown_keys += 1).await?;

        let outcome = api::call(&self.client, &request).await;
        // Other errors, such as throttling, can follow an attempt that has created the key.
        if outcome.as_ref().is_err_and(|error| error.is("AccessDenied") || error.is("LimitExceeded")) {
            self.update(|record| record.unknown_keys -= 1).await?;
        }
        let arn = api::required(outcome?.key_metadata.and_then(|metadata| metadata.arn), "ARN")?;

        let add_key = |record: &mut Record| {
            record.unknown_keys -= 1;
            record.keys.push(arn.clone());
        };
        self.update(add_key).await?;
        Ok(arn)
    }

    /// True if the run was ever silent for so long that another one may have deleted its resources.
    pub async fn has_lapsed(&self) -> bool {
        self.state.lock().await.has_lapsed()
    }

    /// Shows that the run is alive. It never abandons a write, which could create the record again after the clean-up.
    pub(super) async fn renew_until(&self, finished: &Notify) {
        while timeout(RENEWAL_PAUSE, finished.notified()).await.is_err() {
            // Outages are expected. `has_lapsed` reports one that was too long.
            let _ = self.update(|_| {}).await;
        }
    }

    pub(super) async fn delete(&self) -> Result<()> {
        deletion::delete_run(&self.client, &self.names, &self.state.lock().await.record).await
    }

    async fn update(&self, change: impl FnOnce(&mut Record)) -> Result<(), CallError> {
        let mut state = self.state.lock().await;
        change(&mut state.record);

        let request = PutParameterRequest {
            name: Some(self.names.record()),
            r#type: Some(ParameterType::String.into()),
            value: Some(json!(state.record).to_string()),
            overwrite: Some(true),
            ..Default::default()
        };
        call(&self.client, &request).await?;

        state.had_lapsed = state.has_lapsed();
        state.renewed_at = Timestamp::now();
        Ok(())
    }
}
