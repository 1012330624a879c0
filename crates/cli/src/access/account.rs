//! The caller's account: its ARNs, and calls of its IAM.

use crate::args::Caller;
use anyhow::{Context as _, Result};
use client::{CallError, Client};
use serde_json::{Value, json};

/// The caller's account, in the client's Region.
pub(super) struct Account {
    pub client: Client,
    pub partition: String,
    pub id: String,
}

impl Account {
    pub async fn of(caller: &Caller) -> Result<Self> {
        let client = caller.client()?;
        let identity = client.call("sts", "GetCallerIdentity", &json!({})).await?;
        let partition = text(&identity["Arn"]).split(':').nth(1).context("the caller has no ARN")?.to_owned();
        Ok(Self { client, partition, id: text(&identity["Account"]).to_owned() })
    }

    pub fn arn(&self, service: &str, resource: &str) -> String {
        self.arn_in(if service == "iam" { "" } else { self.client.region() }, service, resource)
    }

    pub fn arn_in(&self, region: &str, service: &str, resource: &str) -> String {
        format!("arn:{}:{service}:{region}:{}:{resource}", self.partition, self.id)
    }

    pub fn owns(&self, arn: &str) -> bool {
        arn.split(':').nth(4) == Some(self.id.as_str())
    }

    pub async fn iam(&self, operation: &str, request: Value) -> Result<Value, CallError> {
        self.client.call("iam", operation, &request).await
    }

    /// All pages of a list of IAM.
    pub async fn pages(&self, operation: &str, mut request: Value) -> Result<Vec<Value>, CallError> {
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
    pub async fn find(&self, operation: &str, request: Value) -> Result<Option<Value>, CallError> {
        match self.iam(operation, request).await {
            Err(error) if error.is("NoSuchEntity") => Ok(None),
            response => response.map(Some),
        }
    }

    /// Creates an entity of IAM unless its name is taken. Read it afterwards: it may be somebody else's.
    pub async fn create(&self, operation: &str, request: Value) -> Result<(), CallError> {
        match self.iam(operation, request).await {
            Err(error) if error.is("EntityAlreadyExists") => Ok(()),
            response => response.map(drop),
        }
    }
}

/// A string in a response. Empty if it is absent.
pub(super) fn text(member: &Value) -> &str {
    member.as_str().unwrap_or_default()
}

/// A list in a response. Empty if it is absent.
pub(super) fn entries(member: &Value) -> &[Value] {
    member.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// The entries of the list `member` in all pages.
pub(super) fn all_entries<'a>(pages: &'a [Value], member: &'a str) -> impl Iterator<Item = &'a Value> {
    pages.iter().flat_map(move |page| entries(&page[member]))
}

/// `user/ann` for that user's ARN.
pub(super) fn short_name(name: &str) -> String {
    name.splitn(6, ':').nth(5).unwrap_or(name).to_owned()
}
