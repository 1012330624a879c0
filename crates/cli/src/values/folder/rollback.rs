//! `rollback --recursive`: undoes one change below a path.

use super::commit::{commit, parameters, preview};
use super::history::time;
use crate::args::{self, FolderRollback};
use crate::output;
use crate::server::Server;
use anyhow::{Result, ensure};
use serde_json::json;
use transfer::Kind;
use transfer::folder::Rollback;
use transfer::place::Place;

pub async fn rollback(arguments: &args::Rollback, folder: &FolderRollback) -> Result<()> {
    let args::Rollback { name, to, options, .. } = arguments;
    let server = Server::Cluster(options.shown.caller.client()?);
    let place = Place::new(Kind::Parameter, name, &server)?;
    let Rollback { change, proposal, obstacles, kept_settings } = Rollback::plan(&place, to.as_deref()).await?;

    let author = change.author.as_deref().unwrap_or("an unknown author");
    output::note(&format!("To undo change {} of {}, by {author}:", change.id, time(&change)?));
    preview(&proposal);
    for (name, obstacle) in &obstacles {
        output::note(&format!("Cannot roll back {name}: {obstacle}"));
    }
    for (name, settings) in &kept_settings {
        output::note(&format!("Does not restore the {} of {name}.", settings.join(", ")));
    }
    output::note("If the change has deleted parameters, they are not listed and do not come back.");

    let left_out = parameters(obstacles.len());
    if !obstacles.is_empty() {
        ensure!(!proposal.steps().is_empty(), "nothing was changed: {left_out} cannot be rolled back");
        ensure!(
            folder.partial,
            "nothing was changed: {left_out} cannot be rolled back. --partial rolls back the others"
        );
    }

    let mut report = commit(&place, &proposal, folder.yes, options).await?;
    report.document["change"] = json!(change.id);
    report.document["skipped"] =
        obstacles.iter().map(|(name, obstacle)| json!({"name": name, "reason": obstacle.to_string()})).collect();
    report.document["kept_settings"] = json!(kept_settings);
    if !obstacles.is_empty() {
        report.summary += &format!(" The rollback is partial: it leaves out {left_out}.");
    }
    report.print(options)
}
