//! `lockstep import`: copies parameters and secrets from AWS, once. A second import resumes where the first one stopped.

use super::route::{Kind, Route, list_resources};
use super::step::{Comparison, summary, text};
use super::{parameters, secrets, vault};
use crate::args::Import;
use crate::output::{complain, note, print};
use crate::progress;
use anyhow::Result;
use serde_json::Value;
use std::process::ExitCode;

/// Exit code of a dry run that finds differences.
pub const DIFFERENT: u8 = 3;

/// Copies, or only lists the differences. Goes on after an error, so that one secret does not keep the others back.
///
/// # Errors
/// If the settings are invalid, or the source cannot be listed.
pub fn run(arguments: &Import) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    if let Some(path) = &arguments.vault.from_vault {
        return runtime.block_on(vault::run(arguments, path));
    }

    runtime.block_on(async {
        let route = Route { overwrites: arguments.overwrite, ..Route::new(&arguments.options)? };
        let mut listed = 0;
        let mut compared = 0;
        let mut different = 0;
        let mut failed = 0;

        for (kind, within) in arguments.options.selected() {
            let listing = progress::waiting("Listing the source");
            let entries = list_resources(&route.from, kind, within).await?;
            drop(listing);
            if let Some(within) = within.filter(|_| entries.is_empty()) {
                note(&format!("warning: the source has no {} at {within}", kind.name()));
            }
            listed += entries.len();

            let progress_bar =
                progress::items(if kind == Kind::Secret { "Secrets" } else { "Parameters" }, entries.len());
            for entry in progress_bar.wrap_iter(entries.into_iter()) {
                let label = format!("{} {}", kind.name(), text(&entry, "Name"));
                if kind == Kind::Secret && secrets::is_managed(&entry) {
                    progress_bar.suspend(|| note(&format!("{label} is left out: an AWS service manages it")));
                    continue;
                }

                compared += 1;
                match copy(&route, kind, &entry, arguments.dry_run).await {
                    Ok(Comparison::Steps(steps)) if steps.is_empty() => {}
                    Ok(Comparison::Steps(steps)) => {
                        different += 1;
                        let action = if arguments.dry_run { "would copy" } else { "copied" };
                        progress_bar.suspend(|| print(&format!("{action} {label} ({})", summary(&steps))))?;
                        if let Some(warning) = key_warning(&entry) {
                            progress_bar.suspend(|| note(&format!("{label}: {warning}")));
                        }
                    }
                    Ok(Comparison::Conflict(conflict)) => {
                        failed += 1;
                        progress_bar.suspend(|| complain(&format!("{label} {conflict}. --overwrite replaces it")));
                    }
                    Err(cause) => {
                        failed += 1;
                        progress_bar.suspend(|| complain(&format!("{label}: {cause:#}")));
                    }
                }
            }
        }

        if listed == 0 {
            note("warning: nothing was selected. Check the Region and the account of the source");
        }
        let done = if arguments.dry_run { "differ" } else { "copied" };
        note(&format!("{compared} compared, {different} {done}, {failed} failed"));
        Ok(match (failed, different) {
            (1.., _) => ExitCode::FAILURE,
            (0, 1..) if arguments.dry_run => DIFFERENT.into(),
            _ => ExitCode::SUCCESS,
        })
    })
}

/// Copies one parameter or secret. Returns what was missing, or the conflict because of which nothing was written.
///
/// # Errors
/// If a server rejects a call.
pub async fn copy(route: &Route, kind: Kind, entry: &Value, is_dry: bool) -> Result<Comparison> {
    let compared = match kind {
        Kind::Parameter => parameters::compare(route, entry).await?,
        Kind::Secret => secrets::compare(route, entry).await?,
    };
    if !is_dry && let Comparison::Steps(steps) = &compared {
        route.apply(steps).await?;
    }
    Ok(compared)
}

/// Returns the warning for an entry of the source's list that is encrypted under a customer's key. Keys are not copied.
pub fn key_warning(entry: &Value) -> Option<String> {
    let key = entry["KeyId"].as_str().or(entry["KmsKeyId"].as_str())?;
    let is_customers = !key.is_empty() && !key.contains("alias/aws/");
    is_customers
        .then(|| format!("warning: its key {key} is not copied, so what restricts that key does not protect the copy"))
}
