//! A mock server for the unit tests of this crate.

use api::{Api, CallError, Request};
use async_trait::async_trait;
use serde_json::Value;
use std::sync::Mutex;

/// Responds by a function, at once.
pub struct Mock<F> {
    respond: F,
    /// The operation and the body of each call.
    pub calls: Mutex<Vec<(String, Value)>>,
}

impl<F: Fn(Request<'_>) -> Result<Value, CallError>> Mock<F> {
    pub fn new(respond: F) -> Self {
        Self { respond, calls: Mutex::default() }
    }
}

#[async_trait]
impl<F: Fn(Request<'_>) -> Result<Value, CallError> + Send + Sync> Api for Mock<F> {
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
        self.calls.lock().expect("no test panics here").push((request.operation.to_owned(), request.body.clone()));
        (self.respond)(request)
    }

    fn region(&self) -> &'static str {
        "us-east-1"
    }
}
