//! `lockstep render`: a file, with its references replaced by the values of parameters and secrets.

mod escape;
mod source;

use crate::args::Render;
use crate::endpoints::Service;
use crate::files::KeptFile;
use crate::follow::{Changes, retry_while_throttled};
use crate::{files, signals};
use anyhow::{Context as _, Result, ensure};
use client::Referenced;
use source::Template;
use std::cell::Cell;
use std::path::Path;
use std::time::Duration;

const COMMAND_TIME_MAX: Duration = Duration::from_secs(60);

/// Prints or writes the text. If a reference has no value, there is no output at all.
///
/// # Errors
/// If a file cannot be read or written, a reference has no value, or the command fails.
pub async fn run(arguments: &Render) -> Result<()> {
    let template = Template::read(arguments)?;
    let Referenced { parameters, secrets } = &template.referenced;
    let services = [(Service::Ssm, parameters), (Service::SecretsManager, secrets)];
    let services = services.into_iter().filter(|(_, names)| !names.is_empty()).map(|(service, _)| service);
    let client = arguments.caller.client_for(&services.collect::<Vec<_>>())?;

    let out = arguments.out.as_deref().unwrap_or(Path::new("-"));
    if files::is_stream(out)? {
        ensure!(!arguments.follow, "with --follow, --out must be a regular file");
    } else {
        let is_template =
            out.canonicalize().is_ok_and(|out| arguments.file.canonicalize().is_ok_and(|file| file == out));
        ensure!(!is_template, "--out would replace the template");
    }

    // Watch before the first read, so that no change is missed.
    let changes =
        if arguments.follow { Some(Changes::watch(&client, &[], template.referenced.clone()).await?) } else { None };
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
