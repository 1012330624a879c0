//! Calls to one account and Region.

use crate::{Api, CallError, Effect, Protection, Request};
use anyhow::{Context as _, Result};
use serde_json::{Map, Value};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use template::Attributes;
use uuid::Uuid;

/// AWS's codes for a resource that does not exist, without `Exception`.
const NOT_FOUND: [&str; 8] = [
    "InvalidResourceId",
    "NoSuchEntity",
    "NotFound",
    "ParameterNotFound",
    "ResourceNotFound",
    "ResourcePolicyNotFound",
    "TrailNotFound",
    "UnknownResource",
];

/// The operations that write a value, change its key, or make another version current.
const VALUE_WRITES: [&str; 4] = ["PutParameter", "PutSecretValue", "UpdateSecret", "UpdateSecretVersionStage"];

/// Maximum number of pages that are read for a list. IAM's quotas for one user, group or role fit into one page.
const PAGES_MAX: usize = 100;

/// A client of one account. A stack has a new one for each step.
#[derive(Clone)]
pub struct Account {
    api: Arc<dyn Api>,
    region: String,
    /// The account's number.
    name: String,
    /// An idempotency token, which is the same in every attempt at a step. `None` outside of a stack's step.
    token: Option<String>,
    /// The condition of its [`VALUE_WRITES`].
    condition: Option<String>,
    progress: Arc<Mutex<Progress>>,
}

/// How far a step has got.
#[derive(Default)]
struct Progress {
    /// True if the next write is the [`Effect::Creation`].
    creates_next: bool,
    /// `None` until a write has succeeded. Then what is known of a new resource.
    written: Option<Attributes>,
}

impl Account {
    /// A client of the account with this number. `token` identifies a step of a stack.
    pub fn new(api: Arc<dyn Api>, region: &str, name: &str, token: Option<String>) -> Self {
        Self { api, region: region.to_owned(), name: name.to_owned(), token, condition: None, progress: Arc::default() }
    }

    /// The same client, for which no call has changed anything yet.
    pub(crate) fn for_next_step(&self) -> Self {
        Self { progress: Arc::default(), ..self.clone() }
    }

    /// `None` if no call has changed anything. Otherwise the attributes of the resource that was created, as far as they are known.
    pub fn written(&self) -> Option<Attributes> {
        self.progress().written.clone()
    }

    /// Notes a resource that exists, so that it can be deleted if a later call fails.
    pub(crate) fn note_created(&self, attributes: Attributes) -> Attributes {
        self.progress().written.insert(attributes).clone()
    }

    /// Makes the next write the [`Effect::Creation`].
    pub(crate) fn begin_creation(&self) {
        self.progress().creates_next = true;
    }

    fn progress(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// See [`Api::has_created`].
    pub(crate) async fn has_created(&self, service: &str) -> Result<bool> {
        Ok(self.api.has_created(service).await?)
    }

    /// See [`Api::protection`].
    pub(crate) async fn protection(
        &self,
        service: &str,
        name: &str,
        key_name: Option<&str>,
    ) -> Result<Option<Protection>> {
        Ok(self.api.protection(service, name, key_name).await?)
    }

    /// The same client, which writes a value only under this [`Protection::token`].
    pub(crate) fn with_condition(&self, condition: Option<String>) -> Self {
        Self { condition, ..self.clone() }
    }

    pub(crate) async fn pause(&self, duration: Duration) {
        self.api.pause(duration).await;
    }

    /// The id for a new version of a secret.
    pub(crate) fn token(&self) -> String {
        self.token.clone().unwrap_or_else(|| Uuid::new_v4().to_string())
    }

    /// The Region that it calls.
    pub(crate) fn region(&self) -> &str {
        &self.region
    }

    /// The account's number.
    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// The ARN of a resource of this account and Region.
    pub(crate) fn arn(&self, service: &str, resource: &str) -> String {
        format!("arn:{}:{service}:{}:{}:{resource}", partition(self.region()), self.region(), self.name)
    }

    /// The same account in another Region, at the same endpoint.
    pub(crate) fn in_region(&self, region: &str) -> Self {
        Self { region: region.to_owned(), ..self.clone() }
    }

    /// Calls an operation.
    ///
    /// # Errors
    /// That of the call, with the name of the operation. It is a [`CallError`] unless it has no message.
    pub async fn call(&self, service: &str, operation: &str, request: Value) -> Result<Value> {
        self.send(service, operation, request).await.map_err(failure).with_context(|| format!("{service} {operation}"))
    }

    /// As [`Self::call`]. Returns `None` if the resource does not exist.
    pub(crate) async fn find(&self, service: &str, operation: &str, request: Value) -> Result<Option<Value>> {
        match self.send(service, operation, request).await {
            Err(error) if NOT_FOUND.iter().any(|code| error.is(code)) => Ok(None),
            response => response.map(Some).map_err(failure).with_context(|| format!("{service} {operation}")),
        }
    }

    /// Calls an operation that deletes something, which may be gone already.
    pub(crate) async fn remove(&self, service: &str, operation: &str, request: Value) -> Result<()> {
        self.find(service, operation, request).await.map(drop)
    }

    /// As [`Self::remove`], for an entry of a list that a failed step may not have added. An invalid one cannot exist.
    pub(crate) async fn remove_entry(&self, service: &str, operation: &str, request: Value) -> Result<()> {
        match self.remove(service, operation, request).await {
            Err(error) if has_code(&error, &["InvalidInput", "Validation", "ValidationError"]) => Ok(()),
            removed => removed,
        }
    }

    /// Classifies a call by its [`Effect`], makes it, and notes a successful write.
    pub(crate) async fn send(&self, service: &str, operation: &str, mut body: Value) -> Result<Value, CallError> {
        drop_nulls(&mut body);
        let effect = match ["Describe", "Get", "List"].iter().any(|verb| operation.starts_with(verb)) {
            true => Effect::Read,
            false if std::mem::take(&mut self.progress().creates_next) => Effect::Creation,
            false => Effect::Write,
        };

        let condition = self.condition.as_deref().filter(|_| VALUE_WRITES.contains(&operation));
        let request = Request { region: &self.region, service, operation, body, effect, condition };
        let response = self.api.call(request).await?;
        if effect != Effect::Read {
            self.progress().written.get_or_insert_default();
        }
        Ok(response)
    }

    /// Returns every entry of a list of IAM.
    pub(crate) async fn list(
        &self,
        operation: &str,
        mut request: Map<String, Value>,
        member: &str,
    ) -> Result<Vec<Value>> {
        let mut entries = Vec::new();
        for _ in 0..PAGES_MAX {
            let mut response = self.call("iam", operation, Value::Object(request.clone())).await?;
            if let Value::Array(page) = response[member].take() {
                entries.extend(page);
            }
            if response["IsTruncated"] != true {
                return Ok(entries);
            }
            request.insert("Marker".to_owned(), response["Marker"].take());
        }
        anyhow::bail!("iam {operation}: the list has no end")
    }
}

/// A rejection without a message, such as `ParameterNotFound`. It shows only its code, where [`CallError`] would end with a colon.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct BareCode(String);

/// Returns the error of a call as stack events show it.
pub(crate) fn failure(cause: CallError) -> anyhow::Error {
    match cause {
        CallError::Refused { code, message } if message.is_empty() => BareCode(code).into(),
        cause => cause.into(),
    }
}

/// True if a call was rejected with one of these codes.
pub(crate) fn has_code(error: &anyhow::Error, codes: &[&str]) -> bool {
    let bare = error.downcast_ref().map(|BareCode(code)| api::rejected(code, ""));
    let cause = error.downcast_ref::<CallError>().or(bare.as_ref());
    cause.is_some_and(|cause| codes.iter().any(|code| cause.is(code)))
}

/// Returns `None` if the caller lacks the permission.
pub(crate) fn if_permitted<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(error) if has_code(&error, &["AccessDenied", "AuthorizationError"]) => Ok(None),
        result => result.map(Some),
    }
}

/// Leaves out the members without a value. AWS Query has no null.
fn drop_nulls(request: &mut Value) {
    match request {
        Value::Object(members) => {
            members.retain(|_, value| !value.is_null());
            members.values_mut().for_each(drop_nulls);
        }
        Value::Array(list) => list.iter_mut().for_each(drop_nulls),
        _ => {}
    }
}

/// The partition of a Region, such as `aws`.
pub fn partition(region: &str) -> &'static str {
    match region {
        region if region.starts_with("cn-") => "aws-cn",
        region if region.starts_with("us-gov-") => "aws-us-gov",
        _ => "aws",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_without_a_message_shows_only_its_code() {
        for (message, expected) in [("", "call: NotFound"), ("m", "call: NotFound: m")] {
            let error = failure(api::rejected("NotFound", message)).context("call");
            assert_eq!(format!("{error:#}"), expected);
            assert!(has_code(&error, &["NotFound"]) && !has_code(&error, &["AccessDenied"]));
        }
    }
}
