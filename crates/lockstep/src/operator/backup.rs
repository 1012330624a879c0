//! `lockstep operator backup` and `lockstep operator restore`: scheduled backups, and restores from them.

use super::response::Reply;
use super::stages::{self, BACKUP, RESTORE};
use super::{lost_writes, rejected, snapshot};
use crate::args::BackupTask;
use cli::output::{confirm, table};

use anyhow::{Context as _, Result, bail};
use node::admin::AdminClient;
use node::v1::{
    Backup, ListBackupsRequest, ListBackupsResponse, RestoreBackupRequest, RestoreResourcesRequest, RestoredResource,
    RunBackupRequest,
};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Runs a task with a node.
pub(super) async fn run(node: &mut AdminClient, task: &BackupTask) -> Result<Reply> {
    match task {
        BackupTask::Now => {
            let saved = stages::show(&BACKUP, node.clone(), node.run_backup(RunBackupRequest {})).await;
            let backup = saved.map_err(rejected)?.into_inner().backup;
            let backup = backup.context("the node sent no backup")?;
            if !backup.drill_failure.is_empty() {
                bail!("the backup was saved, but cannot be restored: {}", backup.drill_failure);
            }
            Ok(Reply::fields(backup_json(&backup), "The backup was restored for a test, and is complete."))
        }
        BackupTask::List => {
            let listed = node.list_backups(ListBackupsRequest {}).await.map_err(rejected)?.into_inner();
            let ListBackupsResponse { backups, without_catalogue } = listed;
            let count_or_dash = |count: u64| if without_catalogue { "-".to_owned() } else { count.to_string() };
            let row = |backup: &Backup| {
                let drill = match (backup.drilled_at, backup.drill_failure.as_str()) {
                    _ if backup.missing => "missing from the bucket",
                    _ if without_catalogue => "-",
                    _ if backup.inherited => "of a previous incarnation",
                    (0, _) => "not yet",
                    (_, "") => "complete",
                    (_, failure) => failure,
                };
                [
                    time(backup.saved_at),
                    if backup.held { "held: see lost-writes".to_owned() } else { time(backup.expires_at) },
                    count_or_dash(backup.rows),
                    backup.bytes.to_string(),
                    count_or_dash(backup.new_bytes),
                    drill.to_owned(),
                ]
            };

            let text = table(&["SAVED", "EXPIRES", "ROWS", "BYTES", "NEW BYTES", "DRILL"], backups.iter().map(row));
            let document = json!({ "backups": backups.iter().map(backup_json).collect::<Vec<_>>() });
            let response = Reply::value(document, text, "");
            Ok(if backups.iter().any(|backup| backup.missing) { response.with_finding() } else { response })
        }
    }
}

/// Restores everything to an empty node.
pub(super) async fn restore_all(node: &mut AdminClient, request: RestoreBackupRequest) -> Result<Reply> {
    let cluster =
        stages::show(&RESTORE, node.clone(), node.restore_backup(request)).await.map_err(rejected)?.into_inner();
    Ok(snapshot::restored(&cluster, request.keep_ca))
}

/// Makes a copy on an empty node.
pub(super) async fn restore_copy(node: &mut AdminClient, at: Option<u64>) -> Result<Reply> {
    let request = RestoreBackupRequest { at, ..RestoreBackupRequest::default() };
    let cluster =
        stages::show(&RESTORE, node.clone(), node.restore_copy(request)).await.map_err(rejected)?.into_inner();
    let explanation = "This copy has all keys and credentials of the saved cluster: protect it like that one. It calls no other system. \
                       `lockstep server --init` writes its ca.pem.";
    Ok(Reply::fields(snapshot::described_cluster(&cluster), explanation).with_warnings(&cluster.warnings))
}

/// Ends the isolation of a copy.
pub(super) async fn connect_copy(node: &mut AdminClient, yes: bool) -> Result<Reply> {
    let question = "The copy will rotate the passwords of the databases in its secrets, and deliver all waiting events. Connect it?";
    if !yes && !confirm(question)? {
        bail!("nothing was changed");
    }
    node.connect_copy(node::v1::ConnectCopyRequest {}).await.map_err(rejected)?;
    Ok(Reply::done(
        json!({ "isolated": false }),
        "The cluster calls other systems. Its backups need a bucket of their own.",
    ))
}

/// Describes a backup that is newer than the state of the nodes that continue the cluster.
pub(super) fn describe_newer(saved_at: u64) -> String {
    format!(
        "The backup of {} is newer. Afterwards, `lockstep operator lost-writes merge` brings its keys back.",
        time(saved_at)
    )
}

/// Restores a resource, or all of an account, into the running cluster.
pub(super) async fn restore(
    node: &mut AdminClient,
    mut request: RestoreResourcesRequest,
    from: Option<&str>,
) -> Result<Reply> {
    // `from` names a backup by its time, or else a file.
    match from.and_then(lost_writes::backup_time) {
        Some(saved_at) => request.at = Some(saved_at),
        None => request.file = lost_writes::absolute(from.map(AsRef::as_ref))?,
    }

    // Without a file or a Region, the source is a scheduled backup.
    let source = [&*request.file, &request.region].concat();
    let done = match source.is_empty() {
        true => stages::show(&RESTORE, node.clone(), node.restore_resources(request)).await,
        false => node.restore_resources_from(request).await,
    };
    let done = done.map_err(rejected)?.into_inner();

    let source = if source.is_empty() { format!("the backup of {}", time(done.saved_at)) } else { source };
    let mut rows = Vec::new();
    let mut resources = Vec::new();
    for RestoredResource { kind, name, outcome, differences, .. } in &done.resources {
        let remarks: Vec<&str> = std::iter::once(outcome).chain(differences).map(String::as_str).collect();
        rows.push([kind.clone(), name.clone(), remarks.join("; ")]);
        resources.push(json!({ "kind": kind, "name": name, "outcome": outcome, "differences": differences }));
    }
    let text = table(&["KIND", "NAME", "OUTCOME"], rows);
    let document =
        json!({ "saved_at": time(done.saved_at), "resources": resources, "wider_access": done.wider_access });
    let mut explanation = format!("From {source}: {}.", totals(&done.resources));
    if !done.wider_access.is_empty() {
        explanation.push_str("\nNo restore changes these, and they may let more callers read the values than before:");
        explanation.extend(done.wider_access.iter().map(|name| format!("\n  {name}")));
    }
    let response = Reply::value(document, text, explanation).with_warnings(&done.warnings);
    let has_failure = done.resources.iter().any(|resource| resource.failed);
    Ok(if has_failure { response.with_finding() } else { response })
}

/// Counts the resources by outcome. The outcome of a failure is its cause, so all failures count as one outcome.
fn totals(resources: &[RestoredResource]) -> String {
    if resources.is_empty() {
        return "no resources".to_owned();
    }
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for resource in resources {
        *counts.entry(if resource.failed { "failed" } else { resource.outcome.as_str() }).or_default() += 1;
    }
    counts.iter().map(|(outcome, count)| format!("{count} {outcome}")).collect::<Vec<_>>().join("; ")
}

fn backup_json(backup: &Backup) -> Value {
    json!({
        "saved_at": time(backup.saved_at),
        "expires_at": time(backup.expires_at),
        "applied": backup.applied,
        "chain": backup.chain,
        "rows": backup.rows,
        "bytes": backup.bytes,
        "new_bytes": backup.new_bytes,
        "saved_by": backup.saved_by,
        "missing": backup.missing,
        "inherited": backup.inherited,
        "held": backup.held,
        "drilled_at": (backup.drilled_at > 0).then(|| time(backup.drilled_at)),
        "drill_failure": (!backup.drill_failure.is_empty()).then_some(&backup.drill_failure),
    })
}

/// Formats a time by RFC 3339.
pub(super) fn time(millis: u64) -> String {
    i64::try_from(millis)
        .ok()
        .and_then(|millis| jiff::Timestamp::from_millisecond(millis).ok())
        .unwrap_or_default()
        .to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restore_counts_its_outcomes() {
        let resources =
            [("restored", false), ("no key", true), ("unchanged", false), ("restored", false), ("denied", true)].map(
                |(outcome, failed)| RestoredResource {
                    outcome: outcome.to_owned(),
                    failed,
                    ..RestoredResource::default()
                },
            );
        assert_eq!(totals(&resources), "2 failed; 2 restored; 1 unchanged");
        assert_eq!(totals(&[]), "no resources");
    }
}
