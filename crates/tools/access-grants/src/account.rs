//! The caller's account: its ARNs, and calls of its IAM.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::sync::Arc;
use transfer::{Api, CallError, Request};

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
        let identity = api.send(Request::new("sts", "GetCallerIdentity", &json!({}))).await?;
        let partition = text(&identity["Arn"]).split(':').nth(1).context("the caller has no ARN")?.to_owned();
        Ok(Self { api, partition, id: text(&identity["Account"]).to_owned() })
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

    pub(crate) async fn call(&self, service: &str, operation: &str, request: &Value) -> Result<Value, CallError> {
        self.api.send(Request::new(service, operation, request)).await
    }

    pub(crate) fn arn(&self, service: &str, resource: &str) -> String {
        let region = if service == "iam" { "" } else { self.region() };
        format!("arn:{}:{service}:{region}:{}:{resource}", self.partition, self.id)
    }

    /// True if the resource belongs to this account.
    pub fn owns(&self, arn: &str) -> bool {
        arn.split(':').nth(4) == Some(self.id.as_str())
    }

    /// Calls an operation of IAM.
    pub async fn iam(&self, operation: &str, request: Value) -> Result<Value, CallError> {
        self.call("iam", operation, &request).await
    }

    /// All pages of a list of IAM.
    pub(crate) async fn pages(&self, operation: &str, mut request: Value) -> Result<Vec<Value>, CallError> {
        let mut pages = Vec::new();
        loop {
            let mut page = self.iam(operation, request.clone()).await?;
            let marker = page["Marker"].take();
            pages.push(page);
            if marker.is_null() {
                return Ok(pages);
            }
            request["Marker"] = marker;
        }
    }

    /// Reads an entity of IAM; `None` if it does not exist.
    pub(crate) async fn find(&self, operation: &str, request: Value) -> Result<Option<Value>, CallError> {
        match self.iam(operation, request).await {
            Err(error) if error.is("NoSuchEntity") => Ok(None),
            response => response.map(Some),
        }
    }

    /// Creates an entity of IAM unless its name is taken. Read it afterwards: it may be somebody else's.
    pub(crate) async fn create(&self, operation: &str, request: Value) -> Result<(), CallError> {
        match self.iam(operation, request).await {
            Err(error) if error.is("EntityAlreadyExists") => Ok(()),
            response => response.map(drop),
        }
    }
}

/// A string in a response. Empty if it is absent.
pub fn text(member: &Value) -> &str {
    member.as_str().unwrap_or_default()
}

/// A list in a response. Empty if it is absent.
pub fn entries(member: &Value) -> &[Value] {
    member.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// The entries of the list `member` in all pages.
pub(crate) fn all_entries<'a>(pages: &'a [Value], member: &'a str) -> impl Iterator<Item = &'a Value> {
    pages.iter().flat_map(move |page| entries(&page[member]))
}

/// `user/ann` for that user's ARN.
pub fn short_name(name: &str) -> String {
    name.splitn(6, ':').nth(5).unwrap_or(name).to_owned()
}
