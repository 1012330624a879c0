//! `lockstep operator backup`, and the restores of a whole cluster from a scheduled backup.

use super::response::Reply;
use super::stages::{self, BACKUP, RESTORE};
use super::{rejected, snapshot};
use crate::args::BackupTask;
use cli::output::{confirm, table};

use anyhow::{Context as _, Result, bail};
use node::admin::AdminClient;
use node::v1::{Backup, ListBackupsRequest, ListBackupsResponse, RestoreBackupRequest, RunBackupRequest};
use serde_json::{Value, json};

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
