//! `lockstep operator restore`: previews, confirms and restores resources of a running cluster. `backup` restores whole clusters.
//!
//! An older node ignores fields that it does not know. So a dry run and a path have calls of their own, which such a node rejects.

use super::backup::{self, time};
use super::response::Reply;
use super::stages::{self, PREVIEW, RESTORE};
use super::{lost_writes, rejected};
use crate::args::Restore;
use anyhow::{Result, ensure};
use cli::output::{confirm, note, table};
use node::admin::AdminClient;
use node::v1::restore_resources_request::Resource;
use node::v1::{RestoreBackupRequest, RestoreResourcesRequest, RestoreResourcesResponse, RestoredResource};
use serde_json::json;
use std::collections::BTreeMap;
use std::io::IsTerminal as _;
use tonic::{Code, Status};

/// Runs the restore that the arguments name.
pub(super) async fn run(node: AdminClient, arguments: &Restore) -> Result<Reply> {
    // The response has a line for each resource of an account.
    let node = &mut node.max_decoding_message_size(usize::MAX);
    let mut request = request_of(arguments)?;
    if request.resource.is_none() && arguments.account.is_none() {
        return restore_cluster(node, arguments, request.at).await;
    }

    if arguments.dry_run {
        let previewed = preview(node, &request).await.map_err(rejected)?;
        return Ok(reply(&request, &previewed, true));
    }

    let has_terminal = std::io::stdin().is_terminal() && std::io::stderr().is_terminal();
    if !arguments.yes && needs_confirmation(request.resource.as_ref(), has_terminal) {
        request.confirmed = confirm_preview(node, &request).await?;
    }
    // A backup that was saved during the question must not take the place of the previewed one.
    if let Some(confirmed) = &request.confirmed {
        request.at = Some(confirmed.saved_at);
    }

    let restored = stages::show(&RESTORE, node.clone(), restore(node, request.clone())).await.map_err(rejected)?;
    Ok(reply(&request, &restored, false))
}

fn request_of(arguments: &Restore) -> Result<RestoreResourcesRequest> {
    let resources = [
        arguments.secret.clone().map(Resource::Secret),
        arguments.parameter.clone().map(Resource::Parameter),
        arguments.path.clone().map(Resource::Path),
        arguments.key.clone().map(Resource::Key),
    ];
    let mut request = RestoreResourcesRequest {
        at: arguments.at.map(|at| u64::try_from(at.as_millisecond())).transpose()?,
        account: arguments.account.clone().unwrap_or_default(),
        resource: resources.into_iter().flatten().next(),
        region: arguments.from_region.clone().unwrap_or_default(),
        seal_key: lost_writes::absolute(arguments.seal_key.as_deref())?,
        seal_config: lost_writes::absolute(arguments.seal_config.as_deref())?,
        ignore_guards: arguments.ignore_guards,
        accept_damage: arguments.accept_damage,
        ..RestoreResourcesRequest::default()
    };

    // `from` names a backup by its time, or else a file.
    let from = arguments.from.as_deref();
    match from.and_then(lost_writes::backup_time) {
        Some(saved_at) => request.at = Some(saved_at),
        None => request.file = lost_writes::absolute(from.map(AsRef::as_ref))?,
    }
    Ok(request)
}

async fn restore_cluster(node: &mut AdminClient, arguments: &Restore, at: Option<u64>) -> Result<Reply> {
    ensure!(
        !arguments.dry_run,
        "the restore of a whole cluster has no dry run, and nothing was changed. --dry-run needs --secret, --parameter, \
         --path, --key or --account"
    );
    if arguments.copy {
        return backup::restore_copy(node, at).await;
    }
    backup::restore_all(node, RestoreBackupRequest { at, force: arguments.force, keep_ca: arguments.keep_ca }).await
}

/// True if the restore may replace values that the operator has not named.
fn needs_confirmation(resource: Option<&Resource>, has_terminal: bool) -> bool {
    match resource {
        Some(Resource::Secret(_) | Resource::Parameter(_) | Resource::Key(_)) => false,
        Some(Resource::Path(_)) => true,
        // Scripts have restored accounts before there was --yes.
        None => has_terminal,
    }
}

/// Shows the values that the restore would replace, and asks if there are any. Returns the preview, unless the node has none.
async fn confirm_preview(
    node: &mut AdminClient,
    request: &RestoreResourcesRequest,
) -> Result<Option<RestoreResourcesResponse>> {
    let previewed = match preview(node, request).await {
        Err(status) if status.code() == Code::Unimplemented && request.resource.is_none() => {
            note("This node runs an older version, which cannot show the values that the restore would replace.");
            ensure!(
                confirm("Take every secret and parameter of the account back to the backup?")?,
                "nothing was changed"
            );
            return Ok(None);
        }
        previewed => previewed.map_err(rejected)?,
    };

    let replaced: Vec<_> = previewed.resources.iter().filter(|resource| resource.replaces_value).collect();
    if !replaced.is_empty() {
        note("The restore would replace the current values of:");
        note(&table(&[], replaced.iter().map(|resource| [resource.kind.clone(), resource.name.clone()])));
        note(&reply(request, &previewed, true).explanation);
        ensure!(confirm("Restore, and replace these values?")?, "nothing was changed");
    }
    Ok(Some(previewed))
}

async fn preview(
    node: &mut AdminClient,
    request: &RestoreResourcesRequest,
) -> Result<RestoreResourcesResponse, Status> {
    let response = stages::show(&PREVIEW, node.clone(), node.preview_restore(request.clone())).await?;
    Ok(response.into_inner())
}

async fn restore(node: &mut AdminClient, request: RestoreResourcesRequest) -> Result<RestoreResourcesResponse, Status> {
    let response = if matches!(request.resource, Some(Resource::Path(_))) {
        node.restore_path(request).await?
    } else if request.file.is_empty() && request.region.is_empty() {
        node.restore_resources(request).await?
    } else {
        node.restore_resources_from(request).await?
    };
    Ok(response.into_inner())
}

fn reply(request: &RestoreResourcesRequest, response: &RestoreResourcesResponse, is_dry_run: bool) -> Reply {
    let mut rows = Vec::new();
    let mut resources = Vec::new();
    for resource in &response.resources {
        let RestoredResource { kind, name, outcome, differences, replaces_value, is_behind_rotation, .. } = resource;
        let mut remarks = vec![outcome.as_str()];
        remarks.extend(replaces_value.then_some("replaces the current value"));
        remarks.extend(differences.iter().map(String::as_str));
        rows.push([kind.clone(), name.clone(), remarks.join("; ")]);
        resources.push(json!({
            "kind": kind,
            "name": name,
            "outcome": outcome,
            "differences": differences,
            "replaces_value": is_described(resource).then_some(replaces_value),
            "behind_rotation": is_described(resource).then_some(is_behind_rotation),
        }));
    }
    let text = table(&["KIND", "NAME", if is_dry_run { "EXPECTED OUTCOME" } else { "OUTCOME" }], rows);
    let document = json!({
        "saved_at": time(response.saved_at),
        "dry_run": is_dry_run,
        "resources": resources,
        "wider_access": response.wider_access,
    });

    let mut warnings = response.warnings.clone();
    if response.resources.iter().any(|resource| resource.kind == "secret" && !is_described(resource)) {
        warnings.push(
            "this node runs an older version, so it is unknown whether a secret went back behind a rotation".to_owned(),
        );
    }

    let reply = Reply::value(document, text, explanation(request, response, is_dry_run)).with_warnings(&warnings);
    let has_failure = response.resources.iter().any(|resource| resource.failed);
    if has_failure { reply.with_finding() } else { reply }
}

/// False if an older node has restored a value. Such a node does not say what the value has replaced.
fn is_described(resource: &RestoredResource) -> bool {
    resource.kind == "key" || resource.failed || resource.state_before.is_some()
}

fn explanation(request: &RestoreResourcesRequest, response: &RestoreResourcesResponse, is_dry_run: bool) -> String {
    // Without a file or a Region, the source is a scheduled backup.
    let source = [&*request.file, &request.region].concat();
    let source = if source.is_empty() { format!("the backup of {}", time(response.saved_at)) } else { source };
    let opening = if is_dry_run { "Nothing was changed. Expected from" } else { "From" };

    let mut explanation = format!("{opening} {source}: {}.", totals(&response.resources));
    if !response.wider_access.is_empty() {
        explanation.push_str("\nNo restore changes these, and they may let more callers read the values than before:");
        explanation.extend(response.wider_access.iter().map(|name| format!("\n  {name}")));
    }
    explanation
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

    #[test]
    fn a_rotation_that_an_older_node_does_not_report_is_unknown() {
        let secret = RestoredResource { kind: "secret".to_owned(), ..RestoredResource::default() };
        let response = RestoreResourcesResponse { resources: vec![secret], ..RestoreResourcesResponse::default() };
        let reply = reply(&RestoreResourcesRequest::default(), &response, false);
        assert!(reply.document["resources"][0]["behind_rotation"].is_null());
        assert!(reply.explanation.contains("it is unknown"), "{}", reply.explanation);
    }

    #[test]
    fn only_a_path_needs_confirmation_without_a_terminal() {
        for (resource, on_terminal, in_script) in [
            (None, true, false),
            (Some(Resource::Path("/shop".to_owned())), true, true),
            (Some(Resource::Secret("db".to_owned())), false, false),
        ] {
            assert_eq!(needs_confirmation(resource.as_ref(), true), on_terminal, "{resource:?}");
            assert_eq!(needs_confirmation(resource.as_ref(), false), in_script, "{resource:?}");
        }
    }
}
