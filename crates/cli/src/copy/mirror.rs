//! `lockstep mirror`: keeps copies of parameters and secrets current, until it is stopped. Programs read the copies from the cluster,
//! even while the source is unavailable.

use super::import::{copy, key_warning};
use super::route::{Kind, Route, existing, list_resources, mirror_tag};
use super::step::{Comparison, entries, summary, text};
use crate::args::Mirror;
use crate::output::{complain, note};
use crate::signals;
use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::Instant;

/// Every so often, all copies are compared completely: labels and tags change without a new date.
const FULL_SYNC_INTERVAL: Duration = Duration::from_secs(60 * 60);

/// Mirrors until a signal ends the process.
///
/// # Errors
/// If the settings are invalid. With `--once`, also if a copy is not current.
pub fn run(arguments: &Mirror) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let load_route =
            || -> Result<Route> { Ok(Route { overwrites: true, is_mirror: true, ..Route::new(&arguments.options)? }) };
        let mut mirror = Syncer { route: load_route()?, load_route: &load_route, arguments, seen: BTreeMap::new() };
        if arguments.once {
            return Ok(if mirror.sync_once().await? { ExitCode::SUCCESS } else { ExitCode::FAILURE });
        }

        tokio::select! {
            never = mirror.follow() => match never {},
            stopped = signals::stop() => stopped?,
        }
        Ok(ExitCode::SUCCESS)
    })
}

struct Syncer<'a> {
    route: Route,
    /// Reads the settings of both servers.
    load_route: &'a dyn Fn() -> Result<Route>,
    arguments: &'a Mirror,
    /// List entries that need no work while they stay the same: those of the source whose copies are current, and
    /// those of the cluster that this mirror did not create.
    seen: BTreeMap<(Kind, String), Value>,
}

impl Syncer<'_> {
    async fn follow(&mut self) -> std::convert::Infallible {
        let mut full_sync_at = Instant::now() + FULL_SYNC_INTERVAL;
        let mut last_round_failed = false;
        loop {
            match self.sync_once().await {
                Ok(_) if last_round_failed => {
                    note("the source is back");
                    last_round_failed = false;
                }
                Ok(_) => {}
                Err(cause) => {
                    complain(&format!("failed to update the copies: {cause:#}"));
                    last_round_failed = true;
                }
            }

            tokio::time::sleep(Duration::from_secs(self.arguments.every)).await;
            if Instant::now() >= full_sync_at {
                self.seen.clear();
                full_sync_at = Instant::now() + FULL_SYNC_INTERVAL;
            }
        }
    }

    /// Brings all copies up to date. Returns false if one could not be.
    async fn sync_once(&mut self) -> Result<bool> {
        // Read the settings again, because the profile may have a new temporary access key by now.
        self.route = (self.load_route)()?;

        let mut is_current = true;
        for (kind, within) in self.arguments.options.selected() {
            let source_entries =
                list_resources(&self.route.from, kind, within).await.context("failed to list the source")?;
            for entry in &source_entries {
                is_current &= self.update(kind, entry).await;
            }

            // Delete the copies whose source is gone, unless the source is empty: that is more likely the wrong account.
            let Some(mirror_tag) = source_entries.first().map(mirror_tag) else { continue };
            for copy in list_resources(&self.route.to, kind, within).await.context("failed to list the copies")? {
                if !source_entries.iter().any(|entry| entry["Name"] == copy["Name"]) {
                    is_current &= self.delete(kind, &copy, &mirror_tag).await;
                }
            }
        }
        Ok(is_current)
    }

    /// Updates one copy, unless its source is unchanged. Returns false if that fails.
    async fn update(&mut self, kind: Kind, entry: &Value) -> bool {
        let key = (kind, text(entry, "Name").to_owned());
        if self.seen.get(&key) == Some(entry) {
            return true;
        }

        let label = format!("{} {}", kind.name(), key.1);
        match copy(&self.route, kind, entry, false).await {
            Ok(Comparison::Steps(steps)) => {
                if !steps.is_empty() {
                    note(&format!("copied {label} ({})", summary(&steps)));
                    if let Some(warning) = key_warning(entry) {
                        note(&format!("{label}: {warning}"));
                    }
                }
                self.seen.insert(key, entry.clone());
                true
            }
            Ok(Comparison::Conflict(conflict)) => {
                complain(&format!("{label} {conflict}"));
                false
            }
            Err(cause) => {
                complain(&format!("{label}: {cause:#}"));
                false
            }
        }
    }

    /// Deletes a copy whose source no longer exists. Never deletes other resources: they do not have the tag `mirror_tag`.
    /// Returns false if a call fails.
    async fn delete(&mut self, kind: Kind, copy: &Value, mirror_tag: &Value) -> bool {
        let key = (kind, text(copy, "Name").to_owned());
        if self.seen.get(&key) == Some(copy) {
            return true;
        }

        let label = format!("{} {}", kind.name(), key.1);
        match self.delete_marked(kind, &key.1, mirror_tag).await {
            Ok(Deletion::Done) => {
                note(&format!("{label}: deleted"));
                self.seen.remove(&key);
            }
            Ok(Deletion::NotOurs) => {
                self.seen.insert(key, copy.clone());
            }
            Ok(Deletion::SourceExists) => {}
            Err(cause) => {
                complain(&format!("{label}: {cause:#}"));
                return false;
            }
        }
        true
    }

    /// Deletes the resource if it has the tag `mirror_tag`. The source has to confirm that a secret is gone.
    async fn delete_marked(&self, kind: Kind, name: &str, mirror_tag: &Value) -> Result<Deletion> {
        let to = &self.route.to;
        let (service, tags, operation, request) = match kind {
            Kind::Parameter => {
                let request = json!({ "ResourceType": "Parameter", "ResourceId": name });
                let response = to.call("ssm", "ListTagsForResource", &request).await?;
                ("ssm", response["TagList"].clone(), "DeleteParameter", json!({ "Name": name }))
            }
            Kind::Secret => {
                let response = to.call("secretsmanager", "DescribeSecret", &json!({ "SecretId": name })).await?;
                ("secretsmanager", response["Tags"].clone(), "DeleteSecret", json!({ "SecretId": name }))
            }
        };

        if !entries(&tags).contains(mirror_tag) {
            return Ok(Deletion::NotOurs);
        }
        if kind == Kind::Secret && self.source_has_secret(name).await? {
            return Ok(Deletion::SourceExists);
        }
        to.call(service, operation, &request).await?;
        Ok(Deletion::Done)
    }

    /// Asks the source for one secret, because AWS's list of secrets lags behind.
    async fn source_has_secret(&self, name: &str) -> Result<bool> {
        let response = self.route.from.call("secretsmanager", "DescribeSecret", &json!({ "SecretId": name })).await;
        let secret = existing(response, "ResourceNotFound").context("failed to confirm its deletion in the source")?;
        Ok(secret.is_some_and(|secret| secret["DeletedDate"].is_null()))
    }
}

/// What became of a copy that the source's list lacks.
enum Deletion {
    Done,
    /// This mirror has not made it.
    NotOurs,
    /// The list was incomplete.
    SourceExists,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::{Caller, CopyOptions};
    use crate::copy::kit::server;
    use std::cell::Cell;

    fn arguments() -> Mirror {
        let options = CopyOptions {
            from_profile: None,
            from_region: None,
            from_endpoint: None,
            path: Vec::new(),
            secrets: vec!["app/".to_owned()],
            key: None,
            caller: Caller { endpoint: None, region: None, profile: None },
        };
        Mirror { every: 60, once: false, options }
    }

    /// A cluster's lists never lag, so this needs a mock.
    #[tokio::test]
    async fn a_copy_is_deleted_only_if_the_source_confirms_it() {
        let tag = mirror_tag(&Value::Null);
        for (source, is_deleted) in [
            (json!({ "DescribeSecret": { "DeletedDate": 1 } }), Some(true)),
            (json!({ "DescribeSecret": {} }), Some(false)),
            // The source rejects the call.
            (json!({}), None),
        ] {
            let load_route = || -> Result<Route> {
                let to = server(json!({ "DescribeSecret": { "Tags": [tag] }, "DeleteSecret": {} }));
                Ok(Route { from: server(source.clone()), to, key: None, overwrites: true, is_mirror: true })
            };
            let route = load_route().expect("a route");
            let mirror = Syncer { route, load_route: &load_route, arguments: &arguments(), seen: BTreeMap::new() };
            let deletion = mirror.delete_marked(Kind::Secret, "app/a", &tag).await.ok();
            assert_eq!(deletion.map(|deletion| matches!(deletion, Deletion::Done)), is_deleted, "{source}");
        }
    }

    #[tokio::test]
    async fn each_comparison_reads_the_access_keys_again() {
        let arguments = arguments();
        let is_expired = Cell::new(true);
        let load_route = || -> Result<Route> {
            let responses = if is_expired.get() { json!({}) } else { json!({ "ListSecrets": { "SecretList": [] } }) };
            Ok(Route { from: server(responses), to: server(json!({})), key: None, overwrites: true, is_mirror: true })
        };
        let route = load_route().expect("a route");
        let mut mirror = Syncer { route, load_route: &load_route, arguments: &arguments, seen: BTreeMap::new() };
        assert!(mirror.sync_once().await.is_err(), "the server rejects the call");
        is_expired.set(false);
        assert!(mirror.sync_once().await.expect("another access key"));
    }
}
