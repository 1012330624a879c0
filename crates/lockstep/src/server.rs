//! `lockstep server`: runs one node until a signal stops it.

use crate::{args, dev, installation, setup, systemd};
use anyhow::{Context as _, Result, bail};
use cli::output;
use std::process::ExitCode;
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Environment variable with the process id of `lockstep dev`. The node ends when that process ends.
pub const PARENT: &str = "LOCKSTEP_DEV_PARENT";

/// Runs the node of a configuration.
pub fn run(arguments: &args::Server) -> Result<ExitCode> {
    if let Ok(parent) = std::env::var(PARENT) {
        node::die_with_parent(parent.parse().context("invalid process id in LOCKSTEP_DEV_PARENT")?)?;
    }
    if arguments.init || arguments.install || arguments.join.is_some() {
        return setup::run(arguments);
    }

    if matches!(arguments.config.try_exists(), Ok(false)) {
        bail!("{} does not exist: `lockstep server --init` writes it for a new cluster", arguments.config.display());
    }
    let config = node::Config::load(&arguments.config)?;
    if arguments.check {
        for warning in node::check(&config)? {
            output::warn(warning.trim_start_matches("warning: "));
        }
        output::say(toml::to_string(&config)?.trim_end());
        return Ok(ExitCode::SUCCESS);
    }
    // A zone finds its relay without an option, so that one that is started by hand uses it too.
    if config.seal == node::SealConfig::Dev {
        node::relay::use_if_listening(dev::relay::socket_beside(&arguments.config));
    }
    serve(config, arguments, async { Ok(()) })
}

/// Runs a node, and `first_steps` beside it. The node ends if these fail.
pub fn serve(
    config: node::Config,
    arguments: &args::Server,
    first_steps: impl Future<Output = Result<()>>,
) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let _logging = {
        // The export of traces needs a runtime.
        let _runtime = runtime.enter();
        node::start_logging(&config)
    };
    if let Some(warning) = installation::unoptimized_warning() {
        tracing::warn!("{warning}");
    }

    runtime.block_on(async {
        let stop = CancellationToken::new();
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let stop_on_signal = stop.clone();
        tokio::spawn(async move {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
            systemd::stopping();
            stop_on_signal.cancel();
        });

        let steps = async {
            let done = stop.run_until_cancelled(first_steps).await.unwrap_or(Ok(()));
            if done.is_err() {
                stop.cancel();
            }
            done
        };
        let served = async {
            let delay = Duration::from_secs(arguments.shutdown_delay);
            let served = node::serve(config, Some(&arguments.config), stop.clone(), delay, systemd::started).await;
            stop.cancel();
            served
        };
        let (served, done) = tokio::join!(served, steps);
        served?;
        done.map(|()| ExitCode::SUCCESS)
    })
}
