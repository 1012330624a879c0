//! `lockstep secret` and `lockstep parameter`: the same commands for both stores.

mod deletion;
mod diff;
mod edit;
mod editor;
mod field;
mod folder;
mod invalidate;
pub(crate) mod json;
mod logins;
mod outcome;
mod prompt;
mod put;
mod rollback;
mod rotate;
mod store;
mod write;

pub use deletion::{destroy_secret_version, restore_secret};
pub use rotate::rotate_secret;
pub use store::Kind;
pub(crate) use store::{Store, VersionedValue, with_remedy};

use crate::args::{Caller, Folder, FolderEdit, FolderRollback, Get, PutParameter, StoreOptions, Values};
use crate::output::{self, Output};
use anyhow::{Context as _, Result};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::json;
use std::io::IsTerminal as _;

/// No secret or parameter is longer.
const VALUE_BYTES_MAX: usize = 65_536;

/// Runs a command. `parameter` reads the further options of `put`.
///
/// # Errors
/// If a call fails, or an input is invalid.
pub async fn run<P: StoreOptions>(kind: Kind, command: Values<P>, parameter: fn(P) -> PutParameter) -> Result<()> {
    let store = |caller: &Caller| caller.client_for(&[kind.into()]).map(|client| Store { kind, client });
    match command {
        Values::Get(arguments) => get(&store(&arguments.shown.caller)?, &arguments).await,
        Values::Put { put: arguments, more } => {
            put::run(&store(&arguments.options.shown.caller)?, &arguments, parameter(more)).await
        }
        Values::List { prefix, shown } => {
            let rows = store(&shown.caller)?.list(prefix.as_deref().unwrap_or_default()).await?;
            Ok(output::print_list(shown.output, ["NAME", "CHANGED", "DESCRIPTION"], rows)?)
        }
        Values::History { name, folder, shown } => {
            let Folder { recursive } = folder.into();
            if recursive {
                return folder::history(&name, &shown).await.context(name);
            }
            let rows = store(&shown.caller)?.history(&name).await.context(name)?;
            Ok(output::print_list(shown.output, ["VERSION", "CREATED", "LABELS", "AUTHOR"], rows)?)
        }
        Values::Diff { name, from, to, shown } => {
            diff::run(&store(&shown.caller)?, &name, from, to, shown.output).await.context(name)
        }
        Values::Edit { name, folder, options } => {
            let FolderEdit { recursive, yes } = folder.into();
            if recursive {
                return folder::edit(&name, yes, &options).await.context(name);
            }
            edit::run(&store(&options.shown.caller)?, &name, &options).await.context(name)
        }
        Values::Rollback { rollback: arguments, folder } => {
            let folder: FolderRollback = folder.into();
            if folder.recursive {
                return folder::rollback(&arguments, &folder).await.context(arguments.name);
            }
            rollback::run(&store(&arguments.options.shown.caller)?, &arguments).await.context(arguments.name)
        }
        Values::Delete { name, yes, folder, options } => {
            let Folder { recursive } = folder.into();
            if recursive {
                return folder::delete(&name, yes, &options).await.context(name);
            }
            deletion::delete(&store(&options.shown.caller)?, &name, yes, &options).await.context(name)
        }
        Values::Bulk(command) => crate::bulk::run(kind, command).await,
    }
}

async fn get(store: &Store, Get { name, field, at, shown }: &Get) -> Result<()> {
    let mut found = store.get(name, at.as_deref()).await.with_context(|| name.clone())?;
    if let Some(field) = field {
        let members = json::members(&found.value).with_context(|| format!("{name} is not a JSON object"))?;
        let names = || members.keys().map(String::as_str).collect::<Vec<_>>().join(", ");
        let member =
            members.get(field).with_context(|| format!("{name} has no member {field}. It has: {}", names()))?;
        found.value = json::text(member)?.into_bytes();
    }

    if shown.output == Output::Json {
        return Ok(output::print_json_line(&match std::str::from_utf8(&found.value) {
            Ok(text) => json!({"name": name, "version": found.version, "value": text}),
            Err(_) => json!({"name": name, "version": found.version, "base64": BASE64_STANDARD.encode(&found.value)}),
        })?);
    }

    // Otherwise the prompt would follow on the same line.
    if std::io::stdout().is_terminal() && !found.value.ends_with(b"\n") {
        found.value.push(b'\n');
    }
    Ok(output::print_bytes(&found.value)?)
}
