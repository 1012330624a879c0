//! Decides whether the lost value of a secret or parameter is newer than the cluster's. `guard_comparison` compares their
//! guards. No decision depends on a time, because the clocks may have been wrong on either side.

use super::change::Change;
use super::histories::Histories;
use super::plan::Step;
use super::principals::LapsedPrincipals;
use crate::RestoreError;
use crate::restore::RestoreContext;
use secretsmanager::VersionHistory;
use serde_json::{Value, json};

const SECRET: Option<&str> = Some("secretsmanager.SecretRecord");
pub(super) const PARAMETER: Option<&str> = Some("ssm.ParameterRecord");

const CONTESTED: &str =
    "the cluster may have changed or deleted it since. `operator restore --from` takes the lost value";
const STAGED: &str = "the lost writes have a version such as AWSPENDING, which no merge brings back";

/// A secret or parameter whose value the lost writes may have changed.
pub(super) struct LostValue {
    pub(super) change: Change,
    /// The lost row, whose Deny statements name the cluster's principals.
    pub(super) record: Vec<u8>,
    /// A principal who could still escape its policy.
    pub(super) escaping: Option<String>,
}

/// The decision.
pub(super) enum Verdict {
    /// The cluster has the value, or only the cluster has changed it.
    Nothing,
    Merge,
    /// With the reason.
    Manual(&'static str),
}

/// The step for a row, if it has a value that may be lost.
pub(super) fn step(histories: &Histories<'_>, principals: &LapsedPrincipals, change: &Change) -> Option<Step> {
    let step = match change.tracked.message {
        _ if change.is_value_merged => return None,
        // The value of another account's replica comes from its primary secret.
        SECRET if change.fields().iter().all(|secret| !secret.bytes("account_primary.arn").is_empty()) => return None,
        SECRET if may_have_lost_versions(change) => Step::Secret,
        PARAMETER if change.may_have_lost("newest") => Step::Parameter,
        _ => return None,
    };
    let record = principals.with_moved_denies(histories.past, &change.row, change.past.as_deref()?);
    let escaping = principals.escaping(histories.past, &change.row, &record);
    Some(step(Box::new(LostValue { change: change.clone(), record, escaping })))
}

/// The list of versions also changes when a secret is only read. Its revision does not.
pub(super) fn may_have_lost_versions(change: &Change) -> bool {
    change.may_have_lost("revision") || change.may_have_lost("suffix")
}

/// The versions of a secret that both sides have: the lost ones, and the cluster's.
pub(super) fn version_histories(change: &Change) -> Option<[VersionHistory; 2]> {
    let rows = [change.past.as_deref()?, change.present.as_deref()?];
    (change.tracked.message == SECRET).then(|| rows.map(VersionHistory::of_row))
}

/// True for a secret that is a replica on both sides. Its primary Region sends it again after a fork.
pub(super) fn follows_primary(change: &Change) -> bool {
    version_histories(change).is_some_and(|sides| sides.iter().all(|side| side.is_replica))
}

/// The id of a secret's lost value, unless the cluster has used it. Replicas recognize the value by its id.
pub(super) fn unused_version_id(change: &Change) -> Option<String> {
    let [lost, own] = version_histories(change)?;
    lost.current.filter(|id| !own.has_had(id))
}

pub(super) async fn of_parameter(context: &RestoreContext<'_>, change: &Change) -> Result<Verdict, RestoreError> {
    let request = json!({ "Name": change.name, "WithDecryption": true });
    if change.present.is_some() {
        let [lost, own] = call_past_and_present(context, "ssm", "GetParameter", &request).await?;
        if fields_match(&lost["Parameter"], &own["Parameter"], &["Value", "Type"]) {
            return Ok(Verdict::Nothing);
        }
    }

    let is_newer = !change.contests("newest");
    let is_unchanged = present_row(context, change).await? == change.present;
    Ok(if is_newer && is_unchanged { Verdict::Merge } else { Verdict::Manual(CONTESTED) })
}

/// `is_destroyed` says whether the cluster has destroyed the lost value.
pub(super) async fn of_secret(
    context: &RestoreContext<'_>,
    change: &Change,
    is_destroyed: bool,
) -> Result<Verdict, RestoreError> {
    let lost = VersionHistory::of_row(change.past.as_deref().expect("the lost writes have the secret"));
    let own = present_row(context, change).await?.as_deref().map(VersionHistory::of_row);
    if own != change.present.as_deref().map(VersionHistory::of_row) {
        return Ok(Verdict::Manual("it was changed during the merge"));
    }

    let Some(own) = own else { return Ok(of_missing_secret(change, &lost)) };
    // During a rotation, such a version can be the real password.
    let is_usual = |id: &String| [&lost.current, &lost.previous].into_iter().flatten().any(|usual| usual == id);
    if lost.other_labels.values().any(|id| !is_usual(id) && !own.has_had(id)) {
        return Ok(Verdict::Manual(STAGED));
    }

    if lost.current.is_none() || is_destroyed {
        return Ok(Verdict::Nothing);
    }
    if lost.is_deleted || own.is_deleted {
        return Ok(match (lost.current == own.current, lost.is_deleted) {
            (true, _) => Verdict::Nothing,
            (false, true) => Verdict::Manual("the lost writes have deleted it, with another value"),
            (false, false) => Verdict::Manual(CONTESTED),
        });
    }

    // Callers choose the ids of versions, so two histories can have different values under one id.
    if own.current.is_some() {
        let request = json!({ "SecretId": change.name });
        let [lost, own] = call_past_and_present(context, "secretsmanager", "GetSecretValue", &request).await?;
        if fields_match(&lost, &own, &["SecretString", "SecretBinary"]) {
            return Ok(Verdict::Nothing);
        }
    }
    if !change.contests("revision") && !change.contests("suffix") {
        return Ok(Verdict::Merge);
    }

    // Without the fields of the original, the versions show which side has continued the other.
    let lacks_fields = change.has_cluster_kept("revision").is_none();
    Ok(if lacks_fields && own.continues(&lost) && own.previous == lost.current {
        Verdict::Nothing
    } else if lacks_fields && lost.continues(&own) && change.is_after_fork && !change.is_new() {
        Verdict::Merge
    } else {
        Verdict::Manual(CONTESTED)
    })
}

/// A merge would create the secret, with all its versions.
fn of_missing_secret(change: &Change, lost: &VersionHistory) -> Verdict {
    if lost.is_deleted {
        Verdict::Manual("it was scheduled for deletion in the lost writes. `operator restore --from` brings it back")
    } else if lost.is_replica {
        Verdict::Manual("it is a replica: replicate its primary secret again")
    } else if change.is_contested {
        Verdict::Manual(CONTESTED)
    } else {
        Verdict::Merge
    }
}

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

fn fields_match(first: &Value, second: &Value, members: &[&str]) -> bool {
    members.iter().all(|member| first[*member] == second[*member])
}
