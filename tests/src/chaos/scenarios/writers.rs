//! Writes at one node. They are not part of the history.

use crate::chaos::ChaosRun;
use crate::chaos::chaos_run::RECOVERY_TIMEOUT;
use crate::{Written, until_async};
use anyhow::{Result, bail};
use client::Client;
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use serde_json::json;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::runtime::{Builder, Runtime};
use tokio::time::Instant;
use uuid::Uuid;

/// Writes per second of each writer. With six nodes on one machine, a write can take a tenth of a second.
const WRITER_RATE: u32 = 4;
/// Number of UUIDs in a value. They do not compress well.
const VALUE_UUIDS: usize = 6;
/// Timeout of a write, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Writers with a fixed rate. After a slow write, they catch up. Dropping them stops them.
pub(super) struct Writers {
    acknowledged: Arc<AtomicUsize>,
    /// They have their own runtime, because six nodes starve the load's threads, which have low priority.
    _runtime: Runtime,
}

impl Writers {
    /// Starts at most `rate` writes a second at a node.
    pub(super) fn start(run: &ChaosRun, node: usize, rate: u32) -> Result<Self> {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
        // A connection runs on the runtime in which its client was created.
        let client = runtime.block_on(async { run.cluster().client_at(node) });
        let acknowledged = Arc::new(AtomicUsize::new(0));

        // The writers take turns, so that one write begins every `gap`.
        let gap = Duration::from_secs(1) / rate;
        let writers = rate.div_ceil(WRITER_RATE);
        for writer in 0..writers {
            let client = client.clone();
            let acknowledged = Arc::clone(&acknowledged);
            let write = async move {
                let mut ticks = tokio::time::interval_at(Instant::now() + gap * writer, gap * writers);
                loop {
                    ticks.tick().await;
                    let is_written = put(&client, format!("/writers/{writer}")).await.is_ok();
                    acknowledged.fetch_add(usize::from(is_written), Ordering::Relaxed);
                }
            };
            runtime.spawn(write);
        }
        Ok(Self { acknowledged, _runtime: runtime })
    }

    /// Number of acknowledged writes.
    pub(super) fn acknowledged(&self) -> usize {
        self.acknowledged.load(Ordering::Relaxed)
    }
}

/// Writes a new parameter at a node.
pub(in crate::chaos) fn write_at(run: &ChaosRun, node: usize) -> Result<Written> {
    run.block_on(put(&run.cluster().client_at(node), format!("/once/{}", Uuid::new_v4())))
}

/// Reads a write back at a node.
pub(super) fn verify_at(run: &ChaosRun, node: usize, written: &Written) -> Result<()> {
    run.block_on(written.verify(&run.cluster().client_at(node)))
}

/// Returns whether a node has the parameter of [`write_at`]. Without a response it fails, because that shows no loss.
pub(in crate::chaos) fn exists_at(run: &ChaosRun, node: usize, written: &Written) -> Result<bool> {
    let request = json!({ "Name": name(written)? });
    let client = run.cluster().client_at(node);
    let read = || async {
        match client.call("ssm", "GetParameter", &request).await {
            Ok(_) => Some(true),
            Err(cause) => cause.is("ParameterNotFound").then_some(false),
        }
    };
    run.block_on(until_async("a response to GetParameter", RECOVERY_TIMEOUT, read))
}

/// Deletes the parameter of [`write_at`] at a node.
pub(in crate::chaos) fn delete_at(run: &ChaosRun, node: usize, written: &Written) -> Result<()> {
    let request = json!({ "Name": name(written)? });
    run.block_on(run.cluster().client_at(node).call("ssm", "DeleteParameter", &request))?;
    Ok(())
}

fn name(written: &Written) -> Result<&str> {
    match written {
        Written::Parameter(name, _) => Ok(name),
        other => bail!("{other:?} is not a parameter"),
    }
}

async fn put(client: &Client, name: String) -> Result<Written> {
    let value: String = (0..VALUE_UUIDS).map(|_| Uuid::new_v4().to_string()).collect();
    let mut request = PutParameterRequest {
        name: Some(name.clone()),
        value: Some(value.clone()),
        overwrite: Some(true),
        ..Default::default()
    };
    request.set_type(ParameterType::String);
    tokio::time::timeout(TIMEOUT, client.ssm().put_parameter(request)).await??;
    Ok(Written::Parameter(name, value))
}
