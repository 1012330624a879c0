//! The calls of the set-up and the clean-up. They outlast a failover, so each must be safe to repeat.

use super::limits::{CALL_PAUSE, RETRY_PAUSE, RETRY_TIME_MAX};
use anyhow::{Context as _, Result};
use api::{Api, CallError, Request, required};
use client::Client;
use proto::Operation;
use proto::ssm::v1::GetParametersByPathRequest;
use serde_json::Value;
use tokio::time::{Instant, sleep};

/// Retries a call while it gets no response. The client itself retries throttled calls.
pub struct Retrying<'a>(pub &'a Client);

#[async_trait::async_trait]
impl Api for Retrying<'_> {
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
        retry_unanswered(|| self.0.send(request)).await
    }

    fn region(&self) -> &str {
        self.0.region()
    }
}

pub async fn call<R: Operation>(client: &Client, request: &R) -> Result<R::Output, CallError> {
    api::call(&Retrying(client), request).await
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
#[derive(PartialEq)]
pub struct Listed {
    pub name: String,
    /// Unix time in seconds, by the cluster's clock.
    pub last_modified_date: f64,
}

/// Lists all parameters below a path.
pub async fn list_parameters(client: &Client, path: &str) -> Result<Vec<Listed>> {
    let request =
        GetParametersByPathRequest { path: Some(path.to_owned()), recursive: Some(true), ..Default::default() };
    let server = Retrying(client);
    let mut pages = api::pages(&server, request);

    let mut parameters = Vec::new();
    while let Some(page) = pages.next().await.with_context(|| format!("failed to list the parameters below {path}"))? {
        for parameter in page.parameters {
            let date = required(parameter.last_modified_date, "LastModifiedDate")?;
            let last_modified_date = date.seconds as f64 + f64::from(date.nanos) / 1e9;
            parameters.push(Listed { name: required(parameter.name, "Name")?, last_modified_date });
        }
        if !pages.is_done() {
            sleep(CALL_PAUSE).await;
        }
    }
    Ok(parameters)
}
