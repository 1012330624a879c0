//! Runs a command as a child, and restarts or signals it when its variables change.

use super::job::Job;
use super::{Changes, retry_while_throttled};
use crate::output;
use crate::signals::is_ignored;
use anyhow::Result;
use futures::StreamExt as _;
use futures::stream::{self, LocalBoxStream};
use rustix::process::Signal;
use std::collections::BTreeMap;
use std::process::Command;
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::MissedTickBehavior;

type Variables = BTreeMap<String, String>;

/// How often orphans are reaped, and the grace period is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The signals that this process forwards to the child.
const SIGNALS: [(&str, Signal); 10] = [
    ("HUP", Signal::HUP),
    ("INT", Signal::INT),
    ("QUIT", Signal::QUIT),
    ("TERM", Signal::TERM),
    ("USR1", Signal::USR1),
    ("USR2", Signal::USR2),
    ("ALRM", Signal::ALARM),
    ("TSTP", Signal::TSTP),
    ("CONT", Signal::CONT),
    ("WINCH", Signal::WINCH),
];

/// How a supervised command ended.
pub enum ChildOutcome {
    /// Its exit code, or 128 plus the signal that killed it.
    Exited(u8),
    /// It could not be started.
    SpawnFailed(std::io::Error),
}

/// Runs the command until it exits. `on_change` names a signal that replaces the restart.
///
/// # Errors
/// If the first `read` or the supervision fails.
pub async fn supervise(
    changes: &Changes,
    read: impl AsyncFn() -> Result<Variables>,
    command: impl Fn(&Variables) -> Command,
    on_change: Option<&str>,
) -> Result<ChildOutcome> {
    let on_change = SIGNALS.into_iter().find(|(name, _)| Some(*name) == on_change).map(|(_, signal)| signal);
    let mut variables = retry_while_throttled(&read).await?;
    let mut signals = received()?;
    let mut children = signal(SignalKind::child())?;
    let mut ticks = tokio::time::interval(POLL_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut is_stopping = false;
    // As a stream, a read in progress survives when another branch of `select!` wins.
    let mut reads = std::pin::pin!(stream::repeat(()).then(|()| changes.run_after_change(async || read().await)));

    // Adopt the command's orphans. A container's process 1 may never reap them, and their group would never end.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_child_subreaper(Some(rustix::process::getpid()));

    loop {
        let mut job = match Job::start(command(&variables)) {
            Ok(job) => job,
            Err(cause) => return Ok(ChildOutcome::SpawnFailed(cause)),
        };
        let mut is_restarting = false;

        let status = loop {
            tokio::select! {
                biased;
                Some(signal) = signals.next() => {
                    is_stopping |= signal == Signal::TERM || (is_restarting && cancels_restart(signal, &job));
                    job.forward(signal);
                }
                _ = children.recv() => {}
                // Reads go on during a restart, so that the next command starts with the newest values.
                Some(new) = reads.next(), if !is_stopping => {
                    if new != variables && !job.is_terminating() {
                        if let Some(signal) = on_change {
                            job.signal_leader(signal);
                        } else {
                            output::note("lockstep: a variable has changed, restarting the command");
                            is_restarting = true;
                            job.begin_restart();
                        }
                    }
                    variables = new;
                }
                // On SIGCHLD, this would take the status of a `credential_process` from the client. On a tick that is
                // rare, and the read is retried.
                _ = ticks.tick() => job.reap_orphans(),
            }
            if let Some(status) = job.poll()? {
                break status;
            }
        };

        // A command that has the terminal gets Ctrl-C directly.
        let was_interrupted = status.terminating_signal() == Some(Signal::INT.as_raw());
        if was_interrupted {
            job.repeat_interrupt();
        }
        if is_stopping || was_interrupted || !is_restarting {
            let code = status.exit_status().or(status.terminating_signal().map(|signal| 128 + signal)).unwrap_or(1);
            return Ok(ChildOutcome::Exited(code as u8));
        }
    }
}

/// True if the signal asks for the end. Without a terminal, SIGHUP asks for a reload.
fn cancels_restart(signal: Signal, job: &Job) -> bool {
    signal == Signal::INT || signal == Signal::QUIT || (signal == Signal::HUP && job.has_terminal())
}

/// Returns a stream of the [`SIGNALS`] that this process receives.
fn received() -> Result<LocalBoxStream<'static, Signal>> {
    let mut all = Vec::new();
    // A handler would undo `nohup`: the command inherits that a signal is ignored only while we ignore it.
    for (_, number) in SIGNALS.into_iter().filter(|(_, number)| !is_ignored(*number)) {
        let mut listener = signal(SignalKind::from_raw(number.as_raw()))?;
        all.push(stream::poll_fn(move |context| listener.poll_recv(context)).map(move |()| number));
    }
    Ok(stream::select_all(all).boxed_local())
}
