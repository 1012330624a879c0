//! The interface through which this crate calls a cluster's API.

use crate::Protection;
use api::CallError;
use async_trait::async_trait;
use serde_json::Value;
use std::time::Duration;

/// Makes calls with the credentials of one account.
#[async_trait]
pub trait Api: Send + Sync {
    /// Calls an operation. The request and the response are AWS JSON, whatever the protocol of the service. A later attempt can
    /// succeed after [`CallError::NoAnswer`].
    async fn call(&self, request: Request<'_>) -> Result<Value, CallError>;

    /// True if an earlier attempt's call of [`Effect::Creation`] to this service has taken effect.
    async fn has_created(&self, _service: &str) -> Result<bool, CallError> {
        Ok(false)
    }

    /// How the value of a secret or parameter is stored, for a write that names `key_name` or else keeps the key. `None` if the
    /// cluster does not show that, as over the network.
    async fn protection(
        &self,
        _service: &str,
        _name: &str,
        _key_name: Option<&str>,
    ) -> Result<Option<Protection>, CallError> {
        Ok(None)
    }

    /// Waits.
    async fn pause(&self, duration: Duration);
}

/// A call. It can contain secrets, so it has no Debug.
pub struct Request<'a> {
    /// The Region to call.
    pub region: &'a str,
    /// The name in signatures, such as `acm-pca`.
    pub service: &'a str,
    /// Such as `CreateKey`.
    pub operation: &'a str,
    /// Its members.
    pub body: Value,
    /// What it does.
    pub effect: Effect,
    /// The [`Protection::token`] without which it must not take effect.
    pub condition: Option<&'a str>,
}

/// What a call does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// It changes nothing.
    Read,
    /// Making it twice does no harm.
    Write,
    /// It creates the resource of a step. Every attempt at the step must get the outcome of the first one.
    Creation,
}
