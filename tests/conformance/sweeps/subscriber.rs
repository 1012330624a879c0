//! An HTTP endpoint on loopback that subscribes to topics.

use anyhow::{Context, Result};
use serde_json::Value;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::mpsc::{self, UnboundedReceiver};

/// Timeout for a confirmation message, on a busy machine.
const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(120);

/// Accepts every message, until the test's runtime ends.
pub(super) struct Subscriber {
    pub(super) url: String,
    messages: UnboundedReceiver<String>,
}

impl Subscriber {
    pub(super) async fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}/", listener.local_addr()?);
        let (sender, messages) = mpsc::unbounded_channel();
        let receive = move |body: String| {
            let _ = sender.send(body);
            async {}
        };
        tokio::spawn(axum::serve(listener, axum::Router::new().fallback(receive)).into_future());
        Ok(Self { url, messages })
    }

    /// Waits for the token that confirms a subscription to this topic.
    pub(super) async fn token(&mut self, topic: &str) -> Result<String> {
        loop {
            let message = tokio::time::timeout(CONFIRMATION_TIMEOUT, self.messages.recv()).await;
            let message = message.ok().flatten().context("the endpoint got no confirmation message")?;
            let message: Value = serde_json::from_str(&message)?;
            if let Some(token) = message["Token"].as_str().filter(|_| message["TopicArn"] == topic) {
                return Ok(token.to_owned());
            }
        }
    }
}
