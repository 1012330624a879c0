//! Decides whether the lost value of a secret or parameter is newer than the cluster's. `guard_comparison` compares their guards.
//!
//! `RestoreContext::call_past` calls an operation on the tables with the lost writes,
//! and `RestoreContext::call_present` on the running cluster.

use super::histories::Change;
use crate::RestoreError;
use crate::restore::RestoreContext;
use serde_json::{Value, json};

/// The decision.
pub(super) enum Verdict {
    /// The cluster has the value, or only the cluster has changed it.
    Nothing,
    Merge,
    /// With the reason.
    Manual(&'static str),
}

const CONTESTED: &str =
    "the cluster may have changed or deleted it since. `operator restore --from` takes the lost value";

pub(super) async fn of_parameter(context: &RestoreContext<'_>, change: &Change) -> Result<Verdict, RestoreError> {
    let request = json!({ "Name": change.name, "WithDecryption": true });
    if change.present.is_some() {
        let [lost, own] = call_past_and_present(context, "ssm", "GetParameter", &request).await?;
        if fields_match(&lost["Parameter"], &own["Parameter"], &["Value", "Type"]) {
            return Ok(Verdict::Nothing);
        }
    }

    Ok(if change.is_contested || present_row(context, change).await? != change.present {
        Verdict::Manual(CONTESTED)
    } else {
        Verdict::Merge
    })
}

/// Decides by the secret's versions, because its row also changes when the secret is only read. `is_destroyed` says
/// whether the cluster has destroyed the lost value.
pub(super) async fn of_secret(
    context: &RestoreContext<'_>,
    change: &Change,
    forked_at: Option<u64>,
    is_destroyed: bool,
) -> Result<Verdict, RestoreError> {
    let request = json!({ "SecretId": change.name });
    let lost = context.call_past(SECRETS, "DescribeSecret", &request).await?;
    let is_deleted = !lost["DeletedDate"].is_null();
    let is_replica = lost["PrimaryRegion"].as_str().is_some_and(|primary| primary != context.region.as_str());

    // The cluster has no such secret, so a merge would create it, with all its versions.
    if present_row(context, change).await?.is_none() {
        return Ok(if is_deleted {
            Verdict::Nothing
        } else if is_replica {
            Verdict::Manual("it is a replica: replicate its primary secret again")
        } else if change.is_contested || change.present.is_some() {
            Verdict::Manual(CONTESTED)
        } else {
            Verdict::Merge
        });
    }

    let own = context.call_present(SECRETS, "DescribeSecret", &request).await?;
    let is_deleted_in_cluster = !own["DeletedDate"].is_null();
    if is_deleted && is_deleted_in_cluster {
        return Ok(Verdict::Nothing);
    }
    if is_deleted {
        return Ok(Verdict::Manual("the lost writes have deleted it"));
    }
    if is_deleted_in_cluster {
        return Ok(Verdict::Manual(CONTESTED));
    }

    if has_staged_version(&lost, &own) {
        return Ok(Verdict::Manual(STAGED));
    }

    let lost_value = null_if_not_found(context.call_past(SECRETS, "GetSecretValue", &request).await)?;
    let own_value = null_if_not_found(context.call_present(SECRETS, "GetSecretValue", &request).await)?;
    let is_untouched = forked_at.is_some_and(|forked_at| millis(&lost["LastChangedDate"]) < forked_at);
    if lost_value.is_null() || is_untouched || fields_match(&lost_value, &own_value, &["SecretString", "SecretBinary"])
    {
        return Ok(Verdict::Nothing);
    }

    if is_destroyed {
        return Ok(Verdict::Nothing);
    }

    // A contested row is still merged if the cluster's value is from before the fork and the lost one from after it.
    // The exception is an AWSPREVIOUS that is newer than the current version: somebody rolled back, at an unknown time.
    let previous = json!({ "SecretId": change.name, "VersionStage": "AWSPREVIOUS" });
    let previous = null_if_not_found(context.call_present(SECRETS, "GetSecretValue", &previous).await)?;
    let own_created_at = millis(&own_value["CreatedDate"]);
    let fork_is_between = forked_at
        .is_some_and(|forked_at| own_created_at <= forked_at && forked_at <= millis(&lost_value["CreatedDate"]));
    let was_rolled_back = millis(&previous["CreatedDate"]) > own_created_at;
    if change.is_contested && (!fork_is_between || was_rolled_back) {
        return Ok(Verdict::Manual(CONTESTED));
    }

    // A value that the cluster got after the fork is replaced only if an earlier merge wrote it.
    let may_follow_fork = forked_at.is_none_or(|forked_at| own_created_at > forked_at);
    if may_follow_fork && !change.is_merged {
        return Ok(Verdict::Manual(CONTESTED));
    }

    Ok(Verdict::Merge)
}

/// True if the cluster lacks a version that is neither the current nor the previous one. During a rotation, it can be the real password.
fn has_staged_version(lost: &Value, own: &Value) -> bool {
    let mut versions = lost["VersionIdsToStages"].as_object().into_iter().flatten();
    versions.any(|(id, stages)| {
        let is_usual =
            stages.as_array().into_iter().flatten().any(|stage| stage == "AWSCURRENT" || stage == "AWSPREVIOUS");
        !is_usual && own["VersionIdsToStages"][id].is_null()
    })
}

const STAGED: &str = "the lost writes have a version such as AWSPENDING, which no merge brings back";
const SECRETS: &str = "secretsmanager";

/// The row now. Clients go on writing during a merge.
pub(super) async fn present_row(
    context: &RestoreContext<'_>,
    change: &Change,
) -> Result<Option<Vec<u8>>, RestoreError> {
    Ok(context.host.replica().read().await?.get(&change.row))
}

/// The responses of the lost history and of the cluster.
async fn call_past_and_present(
    context: &RestoreContext<'_>,
    service: &str,
    operation: &str,
    request: &Value,
) -> Result<[Value; 2], RestoreError> {
    let lost = context.call_past(service, operation, request).await?;
    Ok([lost, context.call_present(service, operation, request).await?])
}

fn null_if_not_found(response: Result<Value, operation::Fault>) -> Result<Value, RestoreError> {
    match response {
        Err(fault) if fault.code == "ResourceNotFoundException" => Ok(Value::Null),
        response => response.map_err(RestoreError::from),
    }
}

fn fields_match(first: &Value, second: &Value, members: &[&str]) -> bool {
    members.iter().all(|member| first[*member] == second[*member])
}

/// A time of AWS's JSON, which is in seconds. 0 if there is none.
fn millis(time: &Value) -> u64 {
    (time.as_f64().unwrap_or_default() * 1_000.0).round() as u64
}
