//! Ctrl-C. The first signal ends the load, and the second ends the process.

use super::limits::SIGNAL_REPEAT_MAX;
use crate::{output, signals};
use futures::future::select_all;
use rustix::process::Signal;
use std::io;
use tokio::signal::unix::{self, SignalKind};
use tokio::sync::watch;

/// Tells whether the user has asked the run to end early.
#[derive(Clone)]
pub struct Stop(watch::Receiver<bool>);

impl Stop {
    pub(super) fn on_signal(clean_up_command: String) -> io::Result<Self> {
        let mut listeners = [unix::signal(SignalKind::interrupt())?, unix::signal(SignalKind::terminate())?];
        let mut hangup = None;
        if !signals::is_ignored(Signal::HUP) {
            hangup = Some(unix::signal(SignalKind::hangup())?);
        }

        let (sender, receiver) = watch::channel(false);
        tokio::spawn(async move {
            next_signal(listeners.iter_mut().chain(&mut hangup).collect()).await;
            output::note("Stopping. Press Ctrl-C again to exit without the clean-up.");
            sender.send_replace(true);

            // A closed terminal sends SIGHUP twice, and a wrapper such as `timeout` repeats the signal that its group gets.
            let ignore_repeats = async {
                loop {
                    next_signal(listeners.iter_mut().collect()).await;
                }
            };
            let _ = tokio::time::timeout(SIGNAL_REPEAT_MAX, ignore_repeats).await;

            next_signal(listeners.iter_mut().collect()).await;
            output::complain(&format!("interrupted before the end of the clean-up. Run `{clean_up_command}`"));
            std::process::exit(1);
        });
        Ok(Self(receiver))
    }

    pub fn is_requested(&self) -> bool {
        *self.0.borrow()
    }

    pub async fn requested(&self) {
        // The sender is dropped only with the runtime.
        let _ = self.0.clone().wait_for(|is_requested| *is_requested).await;
    }
}

async fn next_signal(listeners: Vec<&mut unix::Signal>) {
    let mut waits = Vec::new();
    for listener in listeners {
        waits.push(Box::pin(listener.recv()));
    }
    select_all(waits).await;
}
