//! `lockstep render`: a file, with its references replaced by the values of parameters and secrets.

mod escape;
mod source;

use crate::args::Render;
use crate::files::KeptFile;
use crate::follow::{Changes, retry_while_throttled};
use crate::{files, signals};
use anyhow::{Context as _, Result, ensure};
use client::{Client, Referenced};
use source::Template;
use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

const COMMAND_TIME_MAX: Duration = Duration::from_secs(60);

/// Prints or writes the text. If a reference has no value, there is no output at all.
///
/// # Errors
/// If a file cannot be read or written, a reference has no value, or the command fails.
pub async fn run(arguments: &Render) -> Result<()> {
    let template = Template::read(arguments)?;
    let client = arguments.caller.client()?;
    let out = arguments.out.as_deref().unwrap_or(Path::new("-"));
    if files::is_stream(out)? {
        ensure!(!arguments.follow, "with --follow, --out must be a regular file");
    } else {
        let is_template =
            out.canonicalize().is_ok_and(|out| arguments.file.canonicalize().is_ok_and(|file| file == out));
        ensure!(!is_template, "--out would replace the template");
    }

    // Watch before the first read, so that no change is missed.
    let changes = if arguments.follow { Some(watch(&client, template.referenced.clone()).await?) } else { None };
    let target =
        Target { file: KeptFile::new(out), command: arguments.exec.as_deref(), has_run_command: Cell::new(false) };
    let render = async || template.render(&client).await;
    let text = if arguments.follow { retry_while_throttled(render).await } else { render().await };
    target.write(text?)?;
    let Some(changes) = changes else { return target.run_command().await };

    // Run the first step without waiting for a change. It runs the command for the write above, with retries.
    changes.trigger();
    let mut step = async || {
        target.write(template.render(&client).await?)?;
        target.run_command().await
    };
    let following = async {
        loop {
            changes.run_after_change(&mut step).await;
        }
    };
    tokio::select! {
        stopped = signals::stop() => Ok(stopped?),
        never = following => never,
        never = target.file.keep_restoring() => never,
    }
}

/// Watches the referenced secrets, and the parent path of each parameter. Parameters that are named by ARN, and AWS's
/// public ones, are only read periodically.
async fn watch(client: &Client, referenced: Referenced) -> Result<Changes> {
    let Referenced { parameters, mut secrets } = referenced;
    let mut paths = BTreeSet::new();
    for name in parameters.iter().filter(|name| !name.starts_with("arn:")) {
        // Drop the selector of a version or label.
        let name = name.split(':').next().unwrap_or_default();
        if let Some(secret) = name.strip_prefix("/aws/reference/secretsmanager/") {
            secrets.insert(secret.to_owned());
        } else if !name.starts_with("/aws/") {
            let parent = name.rsplit_once('/').map_or("", |(path, _)| path.trim_start_matches('/'));
            paths.insert(format!("/{parent}"));
        }
    }
    let changes = Changes::watch(client, &[], &Vec::from_iter(secrets)).await?;
    changes.watch_or_poll(client, &Vec::from_iter(paths)).await?;
    Ok(changes)
}

/// The file, and the command that learns of its changes.
struct Target<'a> {
    file: KeptFile<'a>,
    command: Option<&'a str>,
    has_run_command: Cell<bool>,
}

impl Target<'_> {
    fn write(&self, text: String) -> Result<()> {
        if self.file.write(text)? {
            self.has_run_command.set(false);
        }
        Ok(())
    }

    /// Runs the command, unless it has succeeded since the last write.
    async fn run_command(&self) -> Result<()> {
        if let Some(command) = self.command.filter(|_| !self.has_run_command.get()) {
            let status = tokio::process::Command::new("sh").args(["-c", command]).kill_on_drop(true).status();
            let status = tokio::time::timeout(COMMAND_TIME_MAX, status)
                .await
                .context("the command timed out after a minute")??;
            ensure!(status.success(), "the command ended with {status}");
        }
        self.has_run_command.set(true);
        Ok(())
    }
}
