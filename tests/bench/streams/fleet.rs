//! Many open streams. A missing, repeated, reordered or unrelated change fails the measurement, and so does a stream's error
//! that is not an outage.

use super::system::{CONCURRENCY, Change, Link, System, Watcher, name};
use crate::report::Report;
use anyhow::{Context as _, Result, bail, ensure};
use client::FailureKind;
use futures::{StreamExt as _, stream};
use std::collections::BTreeSet;
use std::time::{Duration, Instant};
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::{Code, Status};

/// Timeout for each further delivery of a change.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the number of streams.
pub(super) fn size(report: &Report) -> usize {
    if report.is_quick() { 200 } else { 10_000 }
}

/// The streams, each in a task of its own.
pub(super) struct Fleet {
    /// The application that each stream follows.
    applications: Vec<usize>,
    deliveries: UnboundedReceiver<Delivery>,
    last_position: i64,
    tasks: JoinSet<()>,
    /// If set, it counts the errors after which a stream goes on, as `exec --follow` does. Otherwise they fail the measurement.
    pub(super) outages: Option<usize>,
}

struct Delivery {
    stream: usize,
    change: Result<Change>,
    arrived_at: Instant,
}

/// The time until the last watcher had a change, in milliseconds.
pub(super) struct Latency {
    pub(super) since_request_ms: f64,
    /// 0 if all had it before the writer had its response.
    pub(super) since_response_ms: f64,
}

impl Fleet {
    /// Opens a stream for each entry of `applications`, in equal shares on the links.
    pub(super) async fn open(links: &[Link], applications: Vec<usize>) -> Result<Self> {
        let (sender, deliveries) = mpsc::unbounded_channel();
        let mut tasks = JoinSet::new();
        let mut opening = stream::iter(applications.clone().into_iter().enumerate())
            .map(|(stream, application)| async move { (stream, links[stream % links.len()].watch(application).await) })
            .buffer_unordered(CONCURRENCY);
        while let Some((stream, watcher)) = opening.next().await {
            let watcher = watcher.with_context(|| format!("failed to open stream {stream}"))?;
            tasks.spawn(forward(stream, watcher, sender.clone()));
        }
        Ok(Self { applications, deliveries, last_position: 0, tasks, outages: None })
    }

    /// Changes an application's value, and waits until each of its streams has the change.
    pub(super) async fn deliver(&mut self, system: &System, application: usize) -> Result<Latency> {
        let streams = 0..self.applications.len();
        let mut waiting: BTreeSet<usize> = streams.filter(|stream| self.applications[*stream] == application).collect();
        let name = name(application);

        let requested_at = Instant::now();
        system.change(application).await?;
        let responded_at = Instant::now();

        let mut position = None;
        let mut last_arrival = requested_at;
        while !waiting.is_empty() {
            let Ok(Some(delivery)) = timeout(DELIVERY_TIMEOUT, self.deliveries.recv()).await else {
                bail!("{} streams did not get the change of {name}", waiting.len());
            };
            if let Some(outages) = &mut self.outages
                && delivery.change.as_ref().is_err_and(is_outage)
            {
                ensure!(requested_at.elapsed() < 2 * DELIVERY_TIMEOUT, "{} streams have not resumed", waiting.len());
                *outages += 1;
                continue;
            }

            let stream = delivery.stream;
            let change = delivery.change.with_context(|| format!("stream {stream} failed"))?;
            let is_expected = change.name == name && change.position == *position.get_or_insert(change.position);
            ensure!(is_expected && waiting.remove(&stream), "stream {stream} got {change:?} after a change of {name}");
            last_arrival = last_arrival.max(delivery.arrived_at);
        }

        let position = position.with_context(|| format!("no stream follows {name}"))?;
        ensure!(position > self.last_position, "position {position} came after {}", self.last_position);
        self.last_position = position;

        let since_ms = |start| last_arrival.saturating_duration_since(start).as_secs_f64() * 1e3;
        Ok(Latency { since_request_ms: since_ms(requested_at), since_response_ms: since_ms(responded_at) })
    }

    /// Closes the streams. Fails if one got anything since the last change.
    pub(super) async fn close(mut self) -> Result<()> {
        self.tasks.shutdown().await;
        match self.deliveries.recv().await {
            Some(Delivery { stream, change, .. }) => bail!("stream {stream} got {change:?} without a change"),
            None => Ok(()),
        }
    }
}

/// True for the error of a client that has reached no node for a while, or that the nodes have throttled for a while.
fn is_outage(error: &anyhow::Error) -> bool {
    let Some(status) = error.downcast_ref::<Status>() else { return false };
    status.code() == Code::Unavailable || FailureKind::of(status) == FailureKind::Throttled
}

async fn forward(stream: usize, mut watcher: Watcher, deliveries: UnboundedSender<Delivery>) {
    loop {
        let change = watcher.next().await;
        let has_failed = change.as_ref().is_err_and(|error| !is_outage(error));
        if deliveries.send(Delivery { stream, change, arrived_at: Instant::now() }).is_err() || has_failed {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unavailable_or_throttling_nodes_are_an_outage() {
        let mut throttled = Status::resource_exhausted("rate exceeded");
        throttled.metadata_mut().insert("grpc-retry-pushback-ms", 250.into());
        assert!(is_outage(&throttled.into()));
        assert!(is_outage(&Status::unavailable("no node responds").into()));

        assert!(!is_outage(&Status::resource_exhausted("quota exceeded").into()));
        assert!(!is_outage(&Status::internal("a fault of the node").into()));
        assert!(!is_outage(&anyhow::anyhow!("not a status")));
    }
}
