//! `lockstep operator lost-writes`: lists, merges or discards what a promotion, a recovery or a restore has lost.

use super::rejected;
use super::response::Reply;
use crate::args::LostWritesTask;
use anyhow::{Context as _, Result, bail};
use cli::output::{confirm, note, table};
use node::admin::AdminClient;
use node::v1::lost_write::State;
use node::v1::{LostWrite, LostWritesRequest, LostWritesResponse, LostWritesSource};
use serde_json::{Value, json};
use std::path::Path;

/// The prefix of a backup's name as a source. Its time follows.
const BACKUP: &str = "backup:";
/// The prefix of the name of a Region's copy of the identities.
const REGION: &str = "region:";

/// Runs a task with a node.
pub(super) async fn run(
    node: AdminClient,
    from: Option<&str>,
    seal_key: Option<&Path>,
    seal_config: Option<&Path>,
    task: Option<&LostWritesTask>,
) -> Result<Reply> {
    let mut node = node.max_decoding_message_size(usize::MAX);
    let sources = match from {
        None => Vec::new(),
        Some(backup) if backup_time(backup).is_some() => vec![backup.to_owned()],
        Some(copy) if copy.starts_with(REGION) => vec![copy.to_owned()],
        Some(file) => vec![absolute(Some(Path::new(file)))?],
    };
    let request = LostWritesRequest {
        sources,
        seal_key: absolute(seal_key)?,
        seal_config: absolute(seal_config)?,
        ignore_revocations: matches!(task, Some(LostWritesTask::Merge { ignore_revocations: true, .. })),
        trust_names: matches!(task, Some(LostWritesTask::Merge { trust_names: true, .. })),
        accept_damage: matches!(task, Some(LostWritesTask::Merge { accept_damage: true, .. })),
    };

    if matches!(task, Some(LostWritesTask::Merge { dry_run: false, .. })) {
        let merged = node.merge_lost_writes(request).await.map_err(rejected)?.into_inner();
        if merged.sources.iter().any(|source| !source.failure.is_empty()) {
            return Ok(response(
                &merged,
                "A source could not be read, and may have keys. Remove the cause, and merge again",
            ));
        }
        return Ok(response(
            &merged,
            "Manually reapply the remaining changes that you need, and merge again. Then: lockstep operator lost-writes discard",
        ));
    }

    let listed = node.list_lost_writes(request.clone()).await.map_err(rejected)?.into_inner();
    // Only what the operator has seen is discarded.
    let discardable = listed.sources.iter().filter(|source| can_be_discarded(source));
    let sources: Vec<_> = discardable.map(|source| source.name.clone()).collect();
    // A listing, a dry run and a discard without sources end here.
    let Some(LostWritesTask::Discard { yes }) = task.filter(|_| !sources.is_empty()) else {
        return Ok(response(&listed, "Nothing was changed. Next: lockstep operator lost-writes merge"));
    };

    note(&text(&listed));
    if sources.iter().any(|name| name.starts_with(REGION)) {
        note(
            "The copy of the identities goes back, too: revoked access returns, and a key that names only a lost user is locked.",
        );
    }
    if !yes && !confirm("Discard all of this? What a lost key has encrypted can never be decrypted.")? {
        bail!("nothing was changed");
    }

    // The node needs the seals again: it reads from each source up to where its writes are given up.
    let request = LostWritesRequest { sources, ..request };
    let mut discarded = node.discard_lost_writes(request).await.map_err(rejected)?.into_inner();
    let is_unread_copy = |source: &LostWritesSource| source.name.starts_with(REGION) && !can_be_discarded(source);
    discarded.sources.extend(listed.sources.into_iter().filter(is_unread_copy));
    Ok(response(&LostWritesResponse { elsewhere: listed.elsewhere, ..discarded }, ""))
}

fn can_be_discarded(source: &LostWritesSource) -> bool {
    let is_read_copy = source.name.starts_with(REGION) && source.failure.is_empty();
    is_read_copy || source.name.starts_with(BACKUP) || Path::new(&source.name).is_absolute()
}

/// The time in the name of a backup, in milliseconds since the Unix epoch.
pub(super) fn backup_time(name: &str) -> Option<u64> {
    name.strip_prefix(BACKUP)?.parse::<jiff::Timestamp>().ok()?.as_millisecond().try_into().ok()
}

/// A path as the node needs it; empty without one.
pub(super) fn absolute(path: Option<&Path>) -> Result<String> {
    let Some(path) = path else { return Ok(String::new()) };
    Ok(std::path::absolute(path)?.to_str().context("the path is not UTF-8")?.to_owned())
}

/// `advice` is shown if something is left in the sources.
fn response(response: &LostWritesResponse, advice: &str) -> Reply {
    let has_unresolved = response
        .sources
        .iter()
        .any(|source| !source.failure.is_empty() || source.writes.iter().any(|write| write.state() != State::Merged));
    let mut lines = Vec::from_iter(has_unresolved.then(|| advice.to_owned()));
    if response.sources.is_empty() {
        lines.push("This node knows no file or backup with lost writes. Nodes that are down may have some.".to_owned());
    }
    lines.extend(response.elsewhere.iter().map(|file| format!("Run the command there, too: {}", printable(file))));

    let sources: Vec<_> = response.sources.iter().map(source_json).collect();
    let reply =
        Reply::value(json!({ "sources": sources, "elsewhere": response.elsewhere }), text(response), lines.join("\n"))
            .with_warnings(&response.warnings);
    if has_unresolved || !response.elsewhere.is_empty() { reply.with_finding() } else { reply }
}

fn text(response: &LostWritesResponse) -> String {
    let mut parts = Vec::new();
    for source in &response.sources {
        let verdict = match source {
            _ if !source.failure.is_empty() => format!("cannot be read: {}", source.failure),
            _ if source.is_released && source.name.starts_with(BACKUP) => "is done, and will expire".to_owned(),
            _ if source.is_released && source.name.starts_with(REGION) => {
                "is done, and will follow its home".to_owned()
            }
            _ if source.is_released => "is done, and was deleted".to_owned(),
            _ if source.writes.is_empty() => "has nothing more that the cluster lacks".to_owned(),
            _ => "has lost writes".to_owned(),
        };
        parts.push(printable(&format!("{} {verdict}", source.name)));
        if !source.writes.is_empty() {
            let rows = source
                .writes
                .iter()
                .map(|write| [&*write.kind, &write.account, &write.name, state(write), &write.detail].map(printable));
            parts.push(table(&["KIND", "ACCOUNT", "NAME", "STATE", "DETAIL"], rows));
        }
    }
    parts.join("\n")
}

fn source_json(source: &LostWritesSource) -> Value {
    let writes = source.writes.iter().map(|write| {
        json!({ "kind": write.kind, "account": write.account, "name": write.name, "state": state(write), "detail": write.detail })
    });
    json!({
        "name": source.name,
        "failure": (!source.failure.is_empty()).then_some(&source.failure),
        "released": source.is_released,
        "writes": writes.collect::<Vec<_>>(),
    })
}

fn state(write: &LostWrite) -> &'static str {
    match write.state() {
        State::Lost => "lost",
        State::Merged => "merged",
        State::Manual => "manual",
        State::Failed => "failed",
    }
}

fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}
