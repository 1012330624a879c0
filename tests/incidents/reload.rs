//! The configuration changes while the node runs. `proxies` and `tests/interop` reload proxies and TLS names.

use crate::node::{
    SOON, call, client, edit, finding, log, logs, metric, put, records, rejection, reports, resolves, single,
};
use anyhow::{Result, ensure};
use rustix::process::Signal;
use serde_json::json;
use std::io::BufRead as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;
use tests::{ACCOUNT, Cluster, Options, until, until_async};

#[tokio::test(flavor = "multi_thread")]
async fn sighup_applies_the_log_limits_targets_and_buckets() -> Result<()> {
    let cluster = Cluster::start_with(single())?;
    let client = client(&cluster, 0);
    put(&client, "/logged").await?;
    logs(&cluster, 0, "/logged")?;

    // Change the log and a limit, and add a backup bucket and a command as an event target.
    let program = cluster.directory().join("page");
    let delivered = cluster.directory().join("delivered");
    std::fs::write(&program, format!("#!/bin/sh\nexec /bin/cat >{}\n", delivered.display()))?;
    std::fs::set_permissions(&program, std::fs::Permissions::from_mode(0o700))?;
    let added = format!(
        "[log]\naudit = false\nfilter = \"info,gateway=debug\"\n[backup]\nbucket = \"reports\"\n\
         [[event_commands]]\nname = \"page\"\naccount = \"{ACCOUNT}\"\nprogram = {program:?}\n[limits]\nconnections = 77\n"
    );
    edit(&cluster, 0, "[limits]\n", &added)?;
    cluster.signal(0, Signal::HUP)?;
    logs(&cluster, 0, "reloaded the configuration")?;

    // The reload is recorded, and each change is in effect.
    ensure!(records(&client, "Reload", 1).await?[0]["userIdentity"]["principalId"] == "signal");
    ensure!((metric(&cluster, 0, "lockstep_connections_max")? - 77.0).abs() < 0.5);
    put(&client, "/not-logged").await?;
    records(&client, "PutParameter", 2).await?;
    cluster.operator(0, &["backup", "now"])?;

    let pattern = json!({"source": ["test"]}).to_string();
    call(&client, "events", "PutRule", json!({"Name": "r", "EventPattern": pattern})).await?;
    let target = json!({"Id": "t", "Arn": format!("arn:aws:ssm:{}:{ACCOUNT}:document/page", cluster.region())});
    call(&client, "events", "PutTargets", json!({"Rule": "r", "Targets": [target]})).await?;
    call(
        &client,
        "events",
        "PutEvents",
        json!({"Entries": [{"Source": "test", "DetailType": "reloaded", "Detail": "{}"}]}),
    )
    .await?;
    until("the command runs", SOON, || {
        std::fs::read_to_string(&delivered).ok().filter(|event| event.contains("reloaded"))
    })?;

    // With `audit = false`, the second write reached the audit trail but not the log.
    ensure!(!log(&cluster, 0).contains("/not-logged"), "the log still has audit records");

    // The operator's command reloads too, and names what has changed.
    edit(&cluster, 0, "info,gateway=debug", "trace")?;
    ensure!(cluster.operator(0, &["reload"])?["reloaded"] == json!(["log.filter"]));
    logs(&cluster, 0, "TRACE")?;

    // A misspelt log level and an unknown bucket yield warnings.
    edit(&cluster, 0, "\"trace\"", "\"inof\"")?;
    edit(&cluster, 0, "\"reports\"", "\"nowhere\"")?;
    let warnings = cluster.operator(0, &["reload"])?["warnings"].to_string();
    ensure!(warnings.contains("log.filter has no level") && warnings.contains("nowhere"), "{warnings}");

    // The next backup does not go to the previous bucket.
    let previous = cluster.directory().join("buckets/reports");
    let count_files = || anyhow::Ok(Command::new("find").arg(&previous).output()?.stdout.lines().count());
    let saved_before = count_files()?;
    let error = rejection(&cluster, 0, &["backup", "now"])?;
    ensure!(error.contains("nowhere"), "{error}");
    ensure!(count_files()? == saved_before, "a backup was saved after the reload");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn no_call_is_throttled_after_a_reload_that_ends_the_rates() -> Result<()> {
    let cluster = Cluster::start_with(Options { request_rates: true, ..single() })?;
    let client = client(&cluster, 0);
    let is_throttled = async || anyhow::Ok(client.call("kms", "ListKeys", json!({})).await?.is_err());
    cluster.operator(0, &["rate", "set", "kms:ListKeys", "1"])?;
    until_async("throttling", SOON, || async { is_throttled().await.ok()?.then_some(()) }).await?;

    edit(&cluster, 0, "request_rates = true", "request_rates = false")?;
    cluster.operator(0, &["reload"])?;
    for _ in 0..20 {
        ensure!(!is_throttled().await?, "a call was throttled");
    }
    Ok(())
}

#[test]
fn names_for_a_certificate_in_a_file_yield_a_warning() -> Result<()> {
    let cluster = Cluster::start_with(Options { tls: true, ..single() })?;
    edit(&cluster, 0, "[tls]\n", "[tls]\nnames = [\"lockstep.example\"]\n")?;
    let warnings = cluster.operator(0, &["reload"])?["warnings"].to_string();
    ensure!(warnings.contains("tls.names has no effect"), "{warnings}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistake_changes_nothing_and_other_options_are_named() -> Result<()> {
    let cluster = Cluster::start_with(single())?;
    let before = metric(&cluster, 0, "lockstep_connections_max")?;

    // The quote is not closed. The valid line before it is not applied, and no message shows the password.
    edit(&cluster, 0, "[limits]\n", "[limits]\nconnections = 77\npassword = \"hunter2\n")?;
    let error = rejection(&cluster, 0, &["reload"])?;
    reports(&cluster, 0, "configuration", "kept the previous one")?;
    ensure!(!(error + &log(&cluster, 0)).contains("hunter2"), "the line is quoted");
    ensure!((metric(&cluster, 0, "lockstep_connections_max")? - before).abs() < 0.5);

    // The error for an invalid URL does not show its password either.
    edit(&cluster, 0, "password = \"hunter2\n", "heartbeat_ms = 200\n")?;
    for url in ["htps://ann:hunter2@host/hunter2?hunter2", "ann:hunter2@host/hunter2"] {
        let entry = format!("[[rotation_functions]]\narn = \"*\"\nurl = \"{url}\"\n[limits]");
        edit(&cluster, 0, "[limits]", &entry)?;
        let error = rejection(&cluster, 0, &["reload"])?;
        let recorded = json!(records(&client(&cluster, 0), "Reload", 2).await?);
        ensure!(
            error.contains("rotation_functions.url")
                && !format!("{error}{recorded}{}", log(&cluster, 0)).contains("hunter2"),
            "{error}"
        );
        edit(&cluster, 0, &entry, "[limits]")?;
    }

    // The file is valid now. One option is applied, and the other needs a restart.
    let changes = finding(&cluster, 0, &["reload"])?;
    ensure!(
        changes == json!({"reloaded": ["limits.connections"], "need_restart": ["limits.heartbeat_ms"], "warnings": []}),
        "{changes}"
    );
    reports(&cluster, 0, "configuration", "restart the node to apply the changes of limits.heartbeat_ms")?;

    // Taking that option back ends the problem.
    edit(&cluster, 0, "heartbeat_ms = 200\n", "")?;
    cluster.operator(0, &["reload"])?;
    resolves(&cluster, 0, "configuration")?;
    put(&client(&cluster, 0), "/after").await
}
