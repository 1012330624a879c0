//! The caller's account: its ARNs, and the calls in it.

use anyhow::{Context as _, Result};
use api::{Api, CallError, required};
use proto::Operation;
use proto::sts::v1::GetCallerIdentityRequest;
use std::sync::Arc;

/// The caller's account, in the Region of the API.
pub struct Account {
    api: Arc<dyn Api>,
    pub(crate) partition: String,
    /// Its twelve digits.
    pub id: String,
}

impl Account {
    /// Asks who the caller is.
    pub async fn of(api: Arc<dyn Api>) -> Result<Self> {
        let identity = api::call(&*api, &GetCallerIdentityRequest {}).await?;
        let partition = identity.arn().split(':').nth(1).context("the caller has no ARN")?.to_owned();
        Ok(Self { api, partition, id: required(identity.account, "Account")? })
    }

    /// The same account, with its calls made through another API.
    pub fn through(&self, api: Arc<dyn Api>) -> Self {
        Self { api, partition: self.partition.clone(), id: self.id.clone() }
    }

    /// Such as `eu-west-1`.
    pub fn region(&self) -> &str {
        self.api.region()
    }

    pub(crate) fn api(&self) -> &dyn Api {
        &*self.api
    }

    /// Calls an operation as the caller.
    pub async fn call<R: Operation>(&self, request: &R) -> Result<R::Output, CallError> {
        api::call(self.api(), request).await
    }

    pub(crate) fn arn(&self, service: &str, resource: &str) -> String {
        let region = if service == "iam" { "" } else { self.region() };
        format!("arn:{}:{service}:{region}:{}:{resource}", self.partition, self.id)
    }

    /// True if the resource belongs to this account.
    pub fn owns(&self, arn: &str) -> bool {
        arn.split(':').nth(4) == Some(self.id.as_str())
    }

    /// Reads an entity of IAM; `None` if it does not exist.
    pub(crate) async fn find<R: Operation>(&self, request: &R) -> Result<Option<R::Output>, CallError> {
        match self.call(request).await {
            Err(error) if error.is("NoSuchEntity") => Ok(None),
            response => response.map(Some),
        }
    }

    /// Creates an entity of IAM unless its name is taken. Read it afterwards: it may be somebody else's.
    pub(crate) async fn create(&self, request: &impl Operation) -> Result<(), CallError> {
        match self.call(request).await {
            Err(error) if error.is("EntityAlreadyExists") => Ok(()),
            response => response.map(drop),
        }
    }
}

/// `user/ann` for that user's ARN.
pub fn short_name(name: &str) -> String {
    name.splitn(6, ':').nth(5).unwrap_or(name).to_owned()
}
