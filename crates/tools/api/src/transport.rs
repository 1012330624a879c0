//! The interface that carries a call to a server.

use crate::{CallError, Condition};
use async_trait::async_trait;
use serde_json::Value;

/// Makes calls in one Region with the credentials of one caller. It retries, and waits when it is throttled.
#[async_trait]
pub trait Api: Send + Sync {
    /// Sends a request, and returns the members of the response as AWS JSON. Tools use [`crate::call`] instead.
    ///
    /// # Errors
    /// `UnsupportedConditionException`, and nothing is written, if the server cannot check the request's condition.
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError>;

    /// Such as `eu-west-1`.
    fn region(&self) -> &str;
}

/// A call without its type. It can contain secrets, so it has no Debug.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    /// The name in signatures, such as `ssm`. Lockstep's own operations have `lockstep`.
    pub service: &'a str,
    /// Such as `PutParameter`.
    pub operation: &'a str,
    /// Its members as AWS JSON, whatever the protocol of the service.
    pub body: &'a Value,
    /// What a write expects to replace.
    pub condition: Option<&'a Condition>,
}

impl<'a> Request<'a> {
    /// Creates a call without a condition.
    pub fn new(service: &'a str, operation: &'a str, body: &'a Value) -> Self {
        Self { service, operation, body, condition: None }
    }
}
