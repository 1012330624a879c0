//! The command `lockstep dev`, from opening its directory to ending its zones.

use super::control::controller::Controller;
use super::control::{chaos, http};
use super::directory::ClusterDirectory;
use super::layout::Layout;
use super::proxy::Proxy;
use super::ready::Ready;
use super::regions::RegionStarter;
use super::relay::Relay;
use super::rotation_failures::RotationFailures;
use super::signals::EndSignals;
use super::zones::signal;
use super::{command, event_webhooks, limits, listeners, missing_rights, ports, registry, startup, welcome, zones};
use crate::args::Dev;
use crate::status::ask_all;
use anyhow::{Context as _, Result, bail};
use cli::apply::StackFile;
use cli::output::{complain, say};
use rustix::process::{Resource, Rlimit, Signal, getrlimit, setrlimit};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Handle};
use tokio::time::{Instant, sleep};

/// Runs a cluster until its command or a signal ends it.
///
/// # Errors
/// If the cluster does not start.
pub fn run(arguments: Dev) -> Result<ExitCode> {
    allow_many_connections();
    let read = |path: &PathBuf| StackFile::read(path, &arguments.parameter, None, arguments.skip_unknown_types);
    let seed = arguments.seed.as_ref().map(read).transpose()?;
    let directory = ClusterDirectory::open(arguments.data.as_deref())?;
    let outcome = run_locked(&arguments, &directory, seed);
    directory.close();
    outcome
}

fn run_locked(arguments: &Dev, directory: &ClusterDirectory, seed: Option<StackFile>) -> Result<ExitCode> {
    // The runtime must have a single thread. The system ends a zone when the thread that started it ends.
    let runtime = Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(reject_if_running(&directory.data))?;
    // A cluster that is still starting does not respond yet, but it has the lock.
    let _lock = directory.lock()?;

    // The relay has its own thread, so that neither busy clients nor a blocked terminal delay heartbeats.
    let relay_runtime = Builder::new_multi_thread().worker_threads(1).thread_name("relay").enable_all().build()?;
    let outcome = runtime.block_on(cluster(arguments, directory, seed, relay_runtime.handle()));

    // Their tasks remove the socket files, which must happen under the lock.
    drop(runtime);
    drop(relay_runtime);
    outcome
}

async fn cluster(
    arguments: &Dev,
    directory: &ClusterDirectory,
    seed: Option<StackFile>,
    relay_runtime: &Handle,
) -> Result<ExitCode> {
    let layout = Layout::open(&directory.data, arguments)?;
    event_webhooks::add(&layout, &arguments.event_webhook)?;
    // Errors in the template are reported before the cluster starts.
    seed.iter().try_for_each(|file| file.check(&layout.region, &layout.account))?;

    let port = if arguments.port == 0 { ports::free_beside(1, &layout.ports())?[0] } else { arguments.port };
    let listeners = listeners::bind(port, arguments.listen).await?;
    let endpoint = format!("http://127.0.0.1:{port}");

    missing_rights::clear(&layout);
    let relay = Relay::start(&directory.data, &layout, relay_runtime)?;
    let controller = Controller::new(&directory.data, &layout, &endpoint, relay);
    let ready = arguments.ready_file.as_deref();
    remove_ready_file(ready)?; // left by a killed command
    let mut failures = RotationFailures::new(&layout);

    let outcome = tokio::select! {
        outcome = serve(arguments, directory, &layout, listeners, &endpoint, &controller, seed.as_ref()) => outcome,
        never = failures.follow() => match never {},
    };

    let removed = remove_ready_file(ready);
    controller.end_zones().await;
    stop_restarted_zones(&layout).await;
    removed?;
    failures.print();
    if layout.soft_policies {
        // More Regions may have started since.
        say(&missing_rights::text(&Layout::read(&directory.data).unwrap_or(layout)));
    }
    outcome
}

/// Starts the zones, and serves until the command ends or a signal arrives.
async fn serve(
    arguments: &Dev,
    directory: &ClusterDirectory,
    layout: &Layout,
    listeners: Vec<TcpListener>,
    endpoint: &str,
    controller: &Arc<Controller>,
    seed: Option<&StackFile>,
) -> Result<ExitCode> {
    let mut signals = EndSignals::receive()?;
    let processes = controller.start_zones()?;
    for zone in &layout.zones {
        tokio::spawn(zones::bound_log(zone.log.clone()));
    }

    let starting = async {
        let nodes = startup::start(layout, &processes).await?;
        for target in &controller.targets {
            tokio::spawn(target.clone().watch());
        }
        let proxy = Proxy::new(controller.targets.clone());
        for listener in listeners {
            tokio::spawn(proxy.clone().serve(listener, controller.clone()));
        }

        // With --regions, the cluster serves only these Regions.
        if arguments.regions.is_empty() {
            RegionStarter::new(directory.data.clone(), layout.clone(), controller.clone()).follow_zones().await;
        }
        if let Some(file) = seed {
            cli::commands::seed(file, endpoint, &layout.region, &layout.account)
                .await
                .context("failed to apply the seed template")?;
        }

        http::listen(&directory.data, controller.clone())?;
        if let Err(cause) = registry::write(&directory.data) {
            complain(&format!("`lockstep status` will need --data {}: {cause:#}", directory.data.display()));
        }
        if arguments.command.is_empty() {
            say(&welcome::text(endpoint, layout, &nodes, &directory.data, directory.ephemeral));
        }
        if let Some(path) = &arguments.ready_file {
            Ready::new(endpoint, layout, &nodes)?.write(path).context("failed to write the ready file")?;
        }
        anyhow::Ok(())
    };

    tokio::select! {
        outcome = starting => outcome?,
        // Exit with 1 if there is a command, because it has not run.
        _ = signals.next() => return Ok(ExitCode::from(u8::from(!arguments.command.is_empty()))),
    }

    let until_end = async {
        if let Some((program, rest)) = arguments.command.split_first() {
            return command::run(program, rest, endpoint, layout, &directory.data, &mut signals).await;
        }
        signals.next().await;
        Ok(ExitCode::SUCCESS)
    };
    match arguments.chaos {
        Some(chaos_seed) => chaos::run(controller, chaos_seed, arguments.lose_majority, until_end).await,
        None => until_end.await,
    }
}

/// Rejects a cluster that is already running.
async fn reject_if_running(data: &Path) -> Result<()> {
    if !Layout::is_at(data) {
        return Ok(());
    }
    let zones = ask_all(&Layout::read(data)?.nodes()).await;
    if let Some((zone, pid)) = zones.iter().find_map(|node| Some((&node.zone, node.pid?))) {
        bail!(
            "the cluster in {} is already running: zone {zone} is process {pid}, which must be stopped first",
            data.display()
        );
    }
    Ok(())
}

/// Removes the ready file. Rejects any other file with that name.
fn remove_ready_file(path: Option<&Path>) -> Result<()> {
    let Some(path) = path else { return Ok(()) };
    match std::fs::symlink_metadata(path) {
        Err(cause) if cause.kind() == std::io::ErrorKind::NotFound => Ok(()),
        Ok(found) if found.is_file() && Ready::is_at(path) => {
            std::fs::remove_file(path).context("failed to remove the ready file")
        }
        Ok(_) => bail!("{} exists and is not a ready file, so it was not replaced", path.display()),
        Err(cause) => Err(cause).context("failed to read the ready file"),
    }
}

/// Raises the limit of open files. Each client needs two descriptors, and the limit of shells is 1,024. Zones inherit the limit.
fn allow_many_connections() {
    let limit = getrlimit(Resource::Nofile);
    // A lower limit only makes clients wait.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit });
}

/// Ends manually restarted zones, because the directory may be removed next.
async fn stop_restarted_zones(layout: &Layout) {
    let named = layout.nodes();
    let deadline = Instant::now() + limits::ENDS_WITHIN;
    let mut signalled = BTreeSet::new();
    while Instant::now() < deadline {
        let pids: Vec<u32> = ask_all(&named).await.into_iter().filter_map(|node| node.pid).collect();
        if pids.is_empty() {
            return;
        }
        for pid in pids {
            if signalled.insert(pid) {
                signal(pid, Signal::TERM);
            }
        }
        sleep(limits::STATUS_POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_ready_file_is_removed() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("ready.json");
        for (text, removed) in [(r#"{"endpoint": "http://h", "nodes": []}"#, true), ("{}", false), ("notes", false)] {
            std::fs::write(&path, text).expect("written");
            assert_eq!((remove_ready_file(Some(&path)).is_ok(), path.exists()), (removed, !removed), "{text}");
        }
        remove_ready_file(Some(&temp.path().join("nothing"))).expect("nothing is there");
        remove_ready_file(Some(temp.path())).expect_err("a directory");
    }
}
