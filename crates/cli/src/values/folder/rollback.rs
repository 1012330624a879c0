//! `rollback --recursive`: undoes one change below a path.

use super::commit::{commit, parameters, preview};
use super::deletions;
use super::history::time;
use crate::args::{self, FolderRollback};
use crate::endpoints::Service;
use crate::output;
use crate::server::Server;
use anyhow::{Result, ensure};
use client::Client;
use serde_json::{Value, json};
use tonic::Code;
use transfer::folder::{Doubt, Kept, Rollback};
use transfer::place::Place;
use transfer::{Kind, abridged};

pub async fn rollback(arguments: &args::Rollback, folder: &FolderRollback) -> Result<()> {
    let args::Rollback { name, to, options, .. } = arguments;
    let client = options.shown.caller.client_for(&[Service::Ssm])?;
    let server = Server::Cluster(client.clone());
    let place = Place::new(Kind::Parameter, name, &server)?;
    let mut rollback = Rollback::plan(&place, to.as_deref()).await?;
    if to.is_none() && !rollback.deleted().is_empty() {
        keep_created_after_deletion(&client, name, &mut rollback).await;
    }
    let deleted = rollback.deleted();
    let batches_warning = rollback.batches_warning();
    let Rollback { change, proposal, obstacles, kept_settings, kept, other_batches } = rollback;

    let author = change.author.as_deref().unwrap_or("an unknown author");
    output::note(&format!("To undo change {} of {}, by {author}:", change.id, time(&change)?));
    preview(&proposal);
    for (name, obstacle) in &obstacles {
        output::note(&format!("Cannot roll back {name}: {obstacle}"));
    }
    for (name, settings) in &kept_settings {
        output::note(&format!("Does not restore the {} of {name}.", settings.join(", ")));
    }
    if let Some(Kept { names, doubt }) = &kept {
        let id = &change.id;
        output::note(&format!("Keeps {}, because {doubt}.", abridged(names, ", ")));
        output::note(&format!(
            "To delete what it has created, for good: lockstep parameter rollback {name} {id} --recursive"
        ));
    }
    if let Some(warning) = batches_warning {
        output::note(&warning);
    }
    output::note("If the change has deleted parameters, they are not listed and do not come back.");

    let left_out = parameters(obstacles.len());
    if !obstacles.is_empty() {
        let has_others = !proposal.steps.is_empty() || kept.is_some();
        ensure!(has_others, "nothing was changed: {left_out} cannot be rolled back");
        let advice = if proposal.steps.is_empty() { "" } else { ". --partial rolls back the others" };
        ensure!(folder.partial, "nothing was changed: {left_out} cannot be rolled back{advice}");
    }

    let mut report = commit(&place, &proposal, folder.yes, options).await?;
    report.document["change"] = json!(change.id);
    report.document["skipped"] =
        obstacles.iter().map(|(name, obstacle)| json!({"name": name, "reason": obstacle.to_string()})).collect();
    report.document["kept_settings"] = json!(kept_settings);
    report.document["kept"] = kept.iter().flat_map(kept_entries).collect();
    report.document["other_batches"] = json!(other_batches);
    if !deleted.is_empty() && !options.dry_run {
        report.summary += &format!(" Deleted for good: {}.", abridged(&deleted, ", "));
    }
    if !obstacles.is_empty() {
        report.summary += &format!(" The rollback is partial: it leaves out {left_out}.");
    }
    report.print(options)
}

async fn keep_created_after_deletion(client: &Client, path: &str, rollback: &mut Rollback) {
    let searched = deletions::find_since(client, path, rollback.change.written_at_ms).await;
    match searched {
        Ok(Some(name)) => rollback.keep_created(Doubt::LaterDeletion(name)),
        Ok(None) => {}
        // A rollback does not require the permission to watch its path.
        Err(status) if status.code() == Code::PermissionDenied => {
            output::warn(&format!("failed to check for a deletion after this change: {}", status.message()));
        }
        Err(status) => rollback.keep_created(Doubt::SearchFailed(status.message().trim_end_matches('.').to_owned())),
    }
}

fn kept_entries(kept: &Kept) -> impl Iterator<Item = Value> {
    kept.names.iter().map(|name| json!({"name": name, "reason": kept.doubt.to_string()}))
}
