//! Under the lowest quotas, no repetition of operations makes an account's bytes grow without bound.
//!
//! `lost_writes/run/without_room.rs` has the other half: which operations the quota rejects. `storage.toml` has the rules of both.

use super::plan::Request;
use super::rules::{Patterns, read_toml};
use super::sweep::Sweep;
use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tests::until;

/// The name of the quota. Its errors contain it.
pub(super) const QUOTA: &str = "storage-bytes";

/// The policies of the fixture's resources, and the next points of its metrics, of which it has one for each operation.
const GROWTH_BYTES_MAX: u64 = 48 << 10;
/// Calls of each operation, before and again after the leader dies.
const ROUNDS: usize = 4;
/// For an election on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// The contents of `storage.toml`, which describes them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StorageRules {
    never_rejected: Patterns,
    may_pass: Patterns,
    not_repeated: Patterns,
    codes: BTreeMap<String, Patterns>,
}

impl StorageRules {
    pub(super) fn read() -> Result<Self> {
        read_toml("storage.toml")
    }

    /// Returns the finding about a valid call in an account without room.
    pub(super) fn judge(&self, label: &str, error: Option<&str>) -> Option<String> {
        let Some(error) = error else {
            let is_listed = self.never_rejected.has(label) || self.may_pass.has(label);
            return (!is_listed).then(|| format!("NOT REJECTED {label}"));
        };
        if self.never_rejected.has(label) {
            return Some(format!("REJECTED {label}: {error}"));
        }

        let has_code = self.codes.iter().any(|(code, of)| of.has(label) && error.contains(&format!("{code:?}")));
        (!has_code || !error.contains(QUOTA)).then(|| format!("OTHER ERROR {label}: {error}"))
    }
}

#[tokio::test]
async fn storage_bytes_bounds_the_repetition_of_every_operation() -> Result<()> {
    let rules = StorageRules::read()?;
    let mut sweep = Sweep::start().await?;
    let mut requests = sweep.requests.clone();
    requests.retain(|request| !rules.not_repeated.has(&request.label()));

    set_lowest_quotas(&sweep)?;
    let before = recounted_bytes(&sweep, 0)?;
    repeat(&mut sweep, &requests).await?;

    let leader = sweep.cluster.wait_leader()?;
    sweep.cluster.kill(leader)?;
    sweep.cluster.run(leader)?;
    sweep.cluster.wait_ready(leader)?;
    repeat(&mut sweep, &requests).await?;

    for node in sweep.cluster.members() {
        let bytes = recounted_bytes(&sweep, node)?;
        ensure!(bytes <= before + GROWTH_BYTES_MAX, "node {node} has grown from {before} to {bytes} bytes");
    }
    sweep.finish()
}

fn set_lowest_quotas(sweep: &Sweep) -> Result<()> {
    let account = sweep.fixture.account.id.as_str();
    for quota in access::quota::Quota::ALL {
        let limit = *quota.limits().start();
        sweep.cluster.operator(0, &["quota", "set", "--account", account, quota.name(), &limit.to_string()])?;
    }
    Ok(())
}

async fn repeat(sweep: &mut Sweep, requests: &[Request]) -> Result<()> {
    let mut rejected = 0;
    for request in std::iter::repeat_n(requests, ROUNDS).flatten() {
        let body = sweep.plan.body(request, &mut sweep.fixture)?;
        let outcome = sweep.fixture.root.call(request.service, request.operation, &body).await?;
        rejected += usize::from(outcome.is_err_and(|error| error.message.contains(QUOTA)));
    }
    ensure!(rejected > ROUNDS, "the quota has rejected only {rejected} calls");
    Ok(())
}

/// Returns the account's bytes. The command fails if a counter differs from its recount.
fn recounted_bytes(sweep: &Sweep, node: usize) -> Result<u64> {
    let recount = || sweep.cluster.operator(node, &["quota", "recount"]);
    let document = until("a recount succeeds", TIMEOUT, || recount().ok()).or_else(|_| recount())?;
    let accounts = document["accounts"].as_array().context("a list of accounts")?;
    let own = accounts.iter().find(|listed| listed["account"] == sweep.fixture.account.id);
    own.and_then(|own| own["recounted"].as_u64()).context("the account has bytes")
}
