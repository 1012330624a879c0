//! Watches parameters and secrets, and signals when to read them again.

use super::jittered;
use crate::output;
use anyhow::{Result, anyhow};
use client::{Client, FailureKind, Referenced, SecretWatch, Watch};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

/// Values are read at least this often, because Watch misses removed labels, and changes of other accounts' parameters.
const READ_INTERVAL: Duration = Duration::from_secs(300);

/// How often values are read if the caller may not watch them. Each read leaves an audit record.
const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// The longest pause after a failed read or a rejected stream.
const RETRY_PAUSE: Duration = Duration::from_secs(3);

/// Values are read once no change has arrived for this long. A node sends each change at once, and changes that are made together
/// should cause only one restart.
const SETTLE_TIME: Duration = Duration::from_millis(750);

/// The longest wait for that, so that constant changes cannot hold back new values.
const SETTLE_TIME_MAX: Duration = Duration::from_secs(3);

/// The maximum number of secrets in one stream.
const SECRETS_MAX: usize = 100;

enum Source {
    Path(String),
    Secrets(Vec<String>),
}

enum Stream {
    Path(Box<Watch>),
    Secrets(Box<SecretWatch>),
}

impl Stream {
    async fn begin(&mut self) -> Result<(), Status> {
        match self {
            Self::Path(watch) => watch.begin().await,
            Self::Secrets(watch) => watch.begin().await,
        }
    }

    async fn next(&mut self) -> Result<(), Status> {
        match self {
            Self::Path(watch) => watch.next().await.map(drop),
            Self::Secrets(watch) => watch.next().await.map(drop),
        }
    }
}

impl Source {
    /// Opens a stream without a position. Waits for as long as that is throttled.
    async fn open(&self, client: &Client) -> Result<Stream, Status> {
        let mut stream = match self {
            Self::Path(path) => Stream::Path(Box::new(client.watch(path, None))),
            Self::Secrets(ids) => Stream::Secrets(Box::new(client.watch_secrets(ids.clone(), None))),
        };
        while let Err(status) = stream.begin().await {
            if FailureKind::of(&status) != FailureKind::Throttled {
                return Err(status);
            }
            report_retry(&status);
        }
        Ok(stream)
    }

    /// Never ends.
    async fn follow(self, client: Client, mut stream: Stream, changed: Arc<Notify>) {
        loop {
            match stream.next().await.inspect_err(report_retry) {
                Ok(()) => changed.notify_one(),
                Err(status) if FailureKind::of(&status) == FailureKind::Rejected => {
                    stream = self.open_after_rejection(&client).await;
                    // A change between the two streams would be missed.
                    changed.notify_one();
                }
                // The stream pauses, and resumes at its position. No value has to be read again.
                Err(_) => {}
            }
        }
    }

    async fn open_after_rejection(&self, client: &Client) -> Stream {
        loop {
            sleep(jittered(RETRY_PAUSE)).await;
            if let Ok(stream) = self.open(client).await {
                return stream;
            }
        }
    }
}

/// Streams of changes. They end with the runtime.
pub struct Changes(Arc<Notify>);

impl Changes {
    /// Watches `paths`, the referenced secrets, and the parent path of each referenced parameter. Parameters that are named by ARN,
    /// and AWS's public ones, are only read periodically. Read the values afterwards, so that no change is missed.
    ///
    /// # Errors
    /// If the caller may not watch one of them, or no node responds.
    pub async fn watch(client: &Client, paths: &[String], referenced: Referenced) -> Result<Self> {
        let Referenced { parameters, mut secrets } = referenced;
        let mut parents = BTreeSet::new();
        for name in parameters.iter().filter(|name| !name.starts_with("arn:")) {
            // Drop the selector of a version or label.
            let name = name.split(':').next().unwrap_or_default();
            if let Some(secret) = name.strip_prefix("/aws/reference/secretsmanager/") {
                secrets.insert(secret.to_owned());
            } else if !name.starts_with("/aws/") {
                let parent = name.rsplit_once('/').map_or("", |(path, _)| path.trim_start_matches('/'));
                parents.insert(format!("/{parent}"));
            }
        }

        let changes = Self::open(client, paths, &Vec::from_iter(secrets)).await?;
        changes.watch_or_poll(client, &Vec::from_iter(parents)).await?;
        Ok(changes)
    }

    async fn open(client: &Client, paths: &[String], secrets: &[String]) -> Result<Self> {
        let secrets = secrets.chunks(SECRETS_MAX).map(|ids| Source::Secrets(ids.to_vec()));
        let changed = Arc::new(Notify::new());
        for source in paths.iter().cloned().map(Source::Path).chain(secrets) {
            let stream = source.open(client).await.map_err(|status| cannot_follow(&status))?;
            tokio::spawn(source.follow(client.clone(), stream, changed.clone()));
        }
        Ok(Self(changed))
    }

    /// Also watches these paths. If one is denied, values are read periodically: a grant of one parameter excludes its parent.
    ///
    /// # Errors
    /// If a path is invalid, or no node responds.
    async fn watch_or_poll(&self, client: &Client, paths: &[String]) -> Result<()> {
        let mut denied = Vec::new();
        for path in paths {
            let source = Source::Path(path.clone());
            let opened = source.open(client).await;
            match opened {
                Ok(stream) => {
                    tokio::spawn(source.follow(client.clone(), stream, self.0.clone()));
                }
                Err(status) if status.code() == Code::PermissionDenied => denied.push(path.as_str()),
                Err(status) => return Err(cannot_follow(&status)),
            }
        }

        if !denied.is_empty() {
            let seconds = POLL_INTERVAL.as_secs();
            output::note(&format!(
                "You may not watch {}, so values are read every {seconds} seconds.",
                denied.join(", ")
            ));
            tokio::spawn(poll(self.0.clone()));
        }
        Ok(())
    }

    /// Waits for a change, and then runs `step` until it succeeds. Meanwhile, the previous result stays in use.
    pub async fn run_after_change<T>(&self, mut step: impl AsyncFnMut() -> Result<T>) -> T {
        let _ = timeout(jittered(READ_INTERVAL), self.0.notified()).await;
        let settled = async { while timeout(SETTLE_TIME, self.0.notified()).await.is_ok() {} };
        let _ = timeout(SETTLE_TIME_MAX, settled).await;

        let mut last_reported = String::new();
        loop {
            match step().await.map_err(|cause| format!("{cause:#}")) {
                Ok(result) => return result,
                Err(cause) if cause == last_reported => {}
                Err(cause) => {
                    output::complain(&format!("trying again: {cause}"));
                    last_reported = cause;
                }
            }
            sleep(jittered(RETRY_PAUSE)).await;
        }
    }

    /// Makes the next [`Self::run_after_change`] run without a change.
    pub fn trigger(&self) {
        self.0.notify_one();
    }
}

/// Never ends.
async fn poll(changed: Arc<Notify>) {
    loop {
        sleep(POLL_INTERVAL).await;
        changed.notify_one();
    }
}

fn report_retry(status: &Status) {
    output::complain(&format!("failed to watch for changes, trying again: {}", status.message()));
}

fn cannot_follow(status: &Status) -> anyhow::Error {
    anyhow!("cannot follow changes: {}", status.message())
}
