//! What the operations behind the tools get from their node: the gateway for their calls, threads and clocks.

use super::stack_runtime::LateGateway;
use async_trait::async_trait;
use gateway::Gateway;
use operation::{Call, Fault};
use state_machine::{Clock, Timestamp};
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::time::Instant;
use tool_operations::{Job, Runtime, ThreadError};

/// The runtime of one Region.
pub(super) struct ToolRuntime {
    gateway: LateGateway,
    clock: Arc<dyn Clock>,
    created_at: Instant,
}

impl ToolRuntime {
    pub(super) fn new(gateway: LateGateway, clock: Arc<dyn Clock>) -> Self {
        Self { gateway, clock, created_at: Instant::now() }
    }
}

#[async_trait]
impl Runtime for ToolRuntime {
    fn gateway(&self) -> Option<Arc<dyn tool_operations::Gateway>> {
        let gateway = self.gateway.get().and_then(Weak::upgrade)?;
        Some(Arc::new(OpenGateway(gateway)))
    }

    async fn run_on_thread(&self, job: Job) -> Result<(), ThreadError> {
        let running = tokio::task::spawn_blocking(move || Handle::current().block_on(job()));
        running.await.map_err(|cause| ThreadError(cause.to_string()))
    }

    async fn pause(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    fn now(&self) -> Timestamp {
        self.clock.now()
    }

    fn elapsed(&self) -> Duration {
        self.created_at.elapsed()
    }
}

/// Keeps the gateway for the duration of a job.
struct OpenGateway(Arc<Gateway>);

#[async_trait]
impl tool_operations::Gateway for OpenGateway {
    async fn call(
        &self,
        call: Call,
        service: &str,
        operation: &str,
        request: Vec<u8>,
    ) -> Option<Result<Vec<u8>, Fault>> {
        self.0.call(call, service, operation, request).await
    }
}
