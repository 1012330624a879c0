//! The steps around a tool's own work.

use super::endpoints::Endpoint;
use super::names::{Names, RunId, Tool};
use super::resources::Sandbox;
use super::stop::Stop;
use super::{leftovers, policy};
use crate::args::Sandboxed;
use crate::output;
use anyhow::{Context as _, Result, anyhow};
use client::Client;
use futures::future::try_join_all;
use proto::sts::v1::GetCallerIdentityRequest;
use std::process::ExitCode;
use tokio::sync::Notify;

/// Runs `work` in a new sandbox, and deletes that afterwards. The calls of `work` must have ended when it returns.
///
/// With `--print-policy` or `--clean-up`, does only that.
pub async fn run(
    tool: &'static Tool,
    arguments: &Sandboxed,
    work: impl AsyncFnOnce(&Sandbox) -> Result<ExitCode>,
) -> Result<ExitCode> {
    let endpoints = arguments.endpoints()?;
    let client = arguments.client()?;
    // The only call that does not wait for the end of an outage, so that a wrong URL fails quickly.
    let identity = api::call(&client, &GetCallerIdentityRequest {}).await?;

    if arguments.print_policy {
        let caller_arn = identity.arn.as_deref().context("GetCallerIdentity returned no ARN")?;
        output::print(&format!("{:#}", policy::document(tool, client.region(), caller_arn)?))?;
        return Ok(ExitCode::SUCCESS);
    }

    let outcome = match &arguments.clean_up {
        Some(id) => leftovers::clean_up(&client, tool, id.as_ref(), arguments.output).await.map(|()| ExitCode::SUCCESS),
        None => work_and_clean_up(tool, client, &endpoints, work).await,
    };
    outcome.map_err(|error| with_policy_hint(tool, error))
}

async fn work_and_clean_up(
    tool: &'static Tool,
    client: Client,
    endpoints: &[Endpoint],
    work: impl AsyncFnOnce(&Sandbox) -> Result<ExitCode>,
) -> Result<ExitCode> {
    delete_abandoned_runs(&client, tool).await?;

    let names = Names { tool, id: RunId::generate() };
    let clean_up_command = names.clean_up_command();
    let stop = Stop::on_signal(clean_up_command.clone())?;
    let sandbox = Sandbox::open(client, names, stop).await?;
    output::note(&format!(
        "Run {} uses only its own keys, and names below {}.",
        sandbox.id(),
        sandbox.parameter_path()
    ));

    let finished = Notify::new();
    let working = async {
        let outcome = match expect_one_cluster(&sandbox, endpoints).await {
            Ok(()) => work(&sandbox).await,
            Err(error) => Err(error),
        };
        finished.notify_one();
        outcome
    };
    let (outcome, ()) = tokio::join!(working, sandbox.renew_until(&finished));

    let Err(cause) = sandbox.delete().await else { return outcome };
    output::complain(&format!("the clean-up is incomplete: {cause:#}\nTo finish it, run `{clean_up_command}`."));
    // A finding keeps its exit code.
    outcome.map(|code| if code == ExitCode::SUCCESS { ExitCode::FAILURE } else { code })
}

async fn delete_abandoned_runs(client: &Client, tool: &'static Tool) -> Result<()> {
    let runs = leftovers::list(client, tool).await?;
    for run in runs.iter().filter(|run| run.is_abandoned()) {
        let id = &run.names.id;
        match leftovers::delete(client, &run.names).await {
            Ok(()) => output::note(&format!("Cleaned up after the abandoned run {id}.")),
            Err(cause) => output::complain(&format!("failed to clean up after the abandoned run {id}: {cause:#}")),
        }
    }
    Ok(())
}

async fn expect_one_cluster(sandbox: &Sandbox, endpoints: &[Endpoint]) -> Result<()> {
    if endpoints.len() > 1 {
        let record = sandbox.names.record();
        try_join_all(endpoints.iter().map(|endpoint| endpoint.expect_parameter(&record))).await?;
    }
    Ok(())
}

fn with_policy_hint(tool: &Tool, error: anyhow::Error) -> anyhow::Error {
    // Denials arrive in several types of errors, but all with AWS's wording.
    let message = format!("{error:#}");
    if !message.contains("is not authorized") && !message.contains("AccessDenied") {
        return error;
    }
    anyhow!("{message}\n`lockstep {} --print-policy` prints the permissions that it needs.", tool.command)
}
