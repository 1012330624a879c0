//! The calls of the set-up and the clean-up. They outlast a failover, so each must be safe to repeat.

use super::limits::{CALL_PAUSE, RETRY_PAUSE, RETRY_TIME_MAX};
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

/// Calls an operation by name, and retries it while it gets no response. The client itself retries throttled calls.
pub async fn call(client: &Client, service: &str, operation: &str, request: Value) -> Result<Value, CallError> {
    retry_unanswered(|| client.call(service, operation, &request)).await
}

pub async fn retry_unanswered<T, F>(mut attempt: impl FnMut() -> F) -> Result<T, CallError>
where
    F: Future<Output = Result<T, CallError>>,
{
    let deadline = Instant::now() + RETRY_TIME_MAX;
    loop {
        match attempt().await {
            Err(CallError::NoAnswer(_)) if Instant::now() < deadline => sleep(RETRY_PAUSE).await,
            outcome => return outcome,
        }
    }
}

/// A parameter in a list.
#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "PascalCase")]
pub struct Listed {
    pub name: String,
    /// Unix time in seconds, by the cluster's clock.
    pub last_modified_date: f64,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Page {
    parameters: Vec<Listed>,
    next_token: Option<String>,
}

/// Lists all parameters below a path.
pub async fn list_parameters(client: &Client, path: &str) -> Result<Vec<Listed>> {
    let failed = || format!("failed to list the parameters below {path}");
    let mut request = json!({ "Path": path, "Recursive": true });
    let mut parameters = Vec::new();
    loop {
        let response = call(client, "ssm", "GetParametersByPath", request.clone()).await.with_context(failed)?;
        let page: Page = serde_json::from_value(response).with_context(failed)?;
        parameters.extend(page.parameters);

        let Some(token) = page.next_token else { return Ok(parameters) };
        request["NextToken"] = token.into();
        sleep(CALL_PAUSE).await;
    }
}
