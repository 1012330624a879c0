//! Permissions are revoked while callers use them on every node.
//!
//! Some nodes are paused during the revocation. Calls wait in their sockets, so they are authenticated on stale tables.

mod source;

pub use source::{Permission, Source};

use crate::Cluster;
use anyhow::{Context as _, Result, ensure};
use client::{CallError, Client};
use futures::future::try_join_all;
use rustix::process::Signal;
use source::Request;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

/// The start of a violation of this invariant: no call succeeds, and no write takes effect, after a revocation was acknowledged.
const INVARIANT: &str = "I17: ";

const VOTERS: usize = 3;
const READ_REPLICA: usize = 3;

/// Pause between two calls of a client.
const CALL_PAUSE: Duration = Duration::from_millis(10);
/// Timeout for a call with its retries, on a busy machine.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

/// Revokes every [`Source`] of permission. The cluster has three voters, and then a read replica. Returns the violations of the
/// first round that has any.
///
/// # Errors
/// If the cluster does not serve, or denies a caller who has the permission.
pub async fn revoke_under_load(cluster: &Cluster) -> Result<Vec<String>> {
    cluster.wait_role(READ_REPLICA, "replica")?;

    // One at a time, so that no revocation clears the caches for another.
    for source in Source::ALL {
        let permissions = [Permission::create(cluster, source).await?];
        let follower = (cluster.wait_leader()? + 1) % VOTERS;
        let violations = revoke_while_paused(cluster, &permissions, &[follower, READ_REPLICA]).await?;
        if !violations.is_empty() {
            return Ok(violations);
        }
    }

    // All at once, because each pause of the leader costs an election.
    let mut permissions = Vec::new();
    for source in Source::ALL {
        permissions.push(Permission::create(cluster, source).await?);
    }
    revoke_while_paused(cluster, &permissions, &[cluster.wait_leader()?, READ_REPLICA]).await
}

/// Suspends the first account while a follower and the read replica are paused. Returns the calls that succeed afterwards.
///
/// # Errors
/// As [`revoke_under_load`].
pub async fn suspend_while_paused(cluster: &Cluster) -> Result<Vec<String>> {
    // The caller of a share is in another account.
    let mut permissions = Vec::new();
    for source in [Source::AccessKey, Source::RoleSession, Source::Grant, Source::Share] {
        permissions.push(Permission::create(cluster, source).await?);
    }
    let nodes: Vec<_> = cluster.members().collect();
    for probe in probes(&permissions, &nodes) {
        ensure!(probe.is_allowed().await?, "{} is denied before the suspension", probe.name);
    }

    let leader = cluster.wait_leader()?;
    let paused = [(leader + 1) % VOTERS, READ_REPLICA];
    let stopped = Paused::stop(cluster, &paused)?;
    cluster.operator(leader, &["account", "suspend", crate::ACCOUNT])?;

    let waiting = tokio::spawn(allowed_calls(probes(&permissions, &nodes)));
    let mut allowed = allowed_calls(probes(&permissions, &[leader])).await?;
    drop(stopped);
    allowed.extend(waiting.await??);
    Ok(allowed)
}

async fn revoke_while_paused(cluster: &Cluster, permissions: &[Permission], paused: &[usize]) -> Result<Vec<String>> {
    let nodes: Vec<_> = cluster.members().collect();
    let running: Vec<_> = cluster.members().filter(|node| !paused.contains(node)).collect();
    let root = cluster.client_at(running[0]);

    // An atomic write starts over after each other write of its value, so under the load it may never succeed.
    let all_probes = probes(permissions, &nodes);
    let is_atomic_write = |probe: &Probe| probe.request.operation == "WriteValues";
    let (atomic_writes, others): (Vec<_>, Vec<_>) = all_probes.iter().cloned().partition(is_atomic_write);
    let mut allowed = allowed_calls(atomic_writes).await?;

    // The load keeps caches filled, and has authorized writes under way when the nodes stop.
    let is_over = Arc::new(AtomicBool::new(false));
    let pause = CALL_PAUSE * u32::try_from(permissions.len())?;
    let load: JoinSet<_> = all_probes.iter().map(|probe| probe.clone().repeat(pause, is_over.clone())).collect();
    allowed.extend(allowed_calls(others).await?);
    for probe in &all_probes {
        ensure!(allowed.contains(&probe.name), "{} is denied before the revocation", probe.name);
    }

    let stopped = Paused::stop(cluster, paused)?;
    let mut versions = Vec::new();
    for permission in permissions {
        permission.revoke(&root).await.with_context(|| format!("failed to revoke {:?}", permission.source))?;
        // If this version changes later, a write took effect after the revocation.
        versions.push(permission.parameter_version(&root).await?);
    }

    // These calls reach the sockets of the paused nodes while the running nodes respond to theirs.
    let waiting = tokio::spawn(allowed_calls(probes(permissions, paused)));
    let mut allowed = allowed_calls(probes(permissions, &running)).await?;
    // This resumes the paused nodes.
    drop(stopped);
    allowed.extend(waiting.await??);
    is_over.store(true, SeqCst);
    load.join_all().await;

    let mut violations: Vec<_> =
        allowed.iter().map(|call| format!("{INVARIANT}{call} succeeded after the revocation")).collect();
    for (permission, version) in permissions.iter().zip(versions) {
        if permission.parameter_version(&root).await? != version {
            violations.push(format!("{INVARIANT}a write by {:?} took effect after the revocation", permission.source));
        }
    }
    Ok(violations)
}

/// Every call of these callers at each of these nodes.
fn probes(permissions: &[Permission], nodes: &[usize]) -> Vec<Probe> {
    let mut probes = Vec::new();
    for permission in permissions {
        for request in &permission.requests {
            probes.extend(nodes.iter().map(|&node| Probe {
                name: format!("{} by {:?} at node {node}", request.operation, permission.source),
                client: permission.clients[node].clone(),
                request: request.clone(),
            }));
        }
    }
    probes
}

/// Makes all calls at once, and returns the names of those that succeed. The others were denied.
async fn allowed_calls(probes: Vec<Probe>) -> Result<Vec<String>> {
    let outcomes = try_join_all(probes.iter().map(Probe::is_allowed)).await?;
    Ok(probes.into_iter().zip(outcomes).filter_map(|(probe, is_allowed)| is_allowed.then_some(probe.name)).collect())
}

/// One call at one node.
#[derive(Clone)]
struct Probe {
    name: String,
    client: Client,
    request: Request,
}

impl Probe {
    /// Retries until the call succeeds or is denied. Elections and concurrent writes cause other errors.
    async fn is_allowed(&self) -> Result<bool> {
        let begun = Instant::now();
        loop {
            match self.request.send(&self.client).await {
                Ok(_) => return Ok(true),
                Err(error) if is_denial(&error) => return Ok(false),
                Err(error) => ensure!(begun.elapsed() < CALL_TIMEOUT, "{}: {error}", self.name),
            }
            tokio::time::sleep(CALL_PAUSE).await;
        }
    }

    async fn repeat(self, pause: Duration, is_over: Arc<AtomicBool>) {
        while !is_over.load(SeqCst) {
            if self.request.send(&self.client).await.is_err_and(|error| is_denial(&error)) {
                return;
            }
            tokio::time::sleep(pause).await;
        }
    }
}

fn is_denial(error: &CallError) -> bool {
    error.is("AccessDenied") || error.is("UnrecognizedClient")
}

/// Stopped nodes. They continue when this is dropped, also after an error.
struct Paused<'a> {
    cluster: &'a Cluster,
    nodes: &'a [usize],
}

impl<'a> Paused<'a> {
    fn stop(cluster: &'a Cluster, nodes: &'a [usize]) -> Result<Self> {
        let paused = Self { cluster, nodes };
        nodes.iter().try_for_each(|&node| cluster.signal(node, Signal::STOP))?;
        Ok(paused)
    }
}

impl Drop for Paused<'_> {
    fn drop(&mut self) {
        for &node in self.nodes {
            // This fails only for a node that has exited, which the next call to it reports.
            let _ = self.cluster.signal(node, Signal::CONT);
        }
    }
}
