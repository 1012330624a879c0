//! Finds, kills, pauses and restarts the process of each zone, whether this command or the user has started it.

use super::control::messages::ProcessState;
use super::guard::Guard;
use super::layout::Zone;
use super::limits;
use super::relay::peer_pid;
use super::zones::{ZoneProcess, signal};
use anyhow::{Context as _, Result, ensure};
use rustix::process::Signal;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::net::UnixStream;
use tokio::time::{Instant, sleep};

/// A zone, and whichever process runs it.
pub struct SupervisedZone {
    pub zone: Zone,
    known: Mutex<Known>,
}

#[derive(Default)]
struct Known {
    /// The last process that this command has started.
    child: Option<ZoneProcess>,
    /// The process that was last found at the admin socket.
    found_pid: Option<u32>,
    /// Present while this command has paused the zone.
    pause_guard: Option<Guard>,
}

impl SupervisedZone {
    /// Creates a zone without a process.
    pub fn new(zone: Zone) -> Self {
        Self { zone, known: Mutex::default() }
    }

    /// Starts a process.
    ///
    /// # Errors
    /// If it cannot be started.
    pub fn start(&self) -> Result<ZoneProcess> {
        let child = ZoneProcess::start(&self.zone)?;
        self.known().child = Some(child.clone());
        Ok(child)
    }

    /// Returns the id of the zone's process. `None` if the zone is down.
    pub async fn pid(&self) -> Option<u32> {
        if let Some(child) = self.running_child() {
            return Some(child.pid());
        }
        // A paused process accepts no connections, so they would fill its backlog.
        let previous = self.known().found_pid;
        if state_of(previous) == ProcessState::Paused {
            return previous;
        }

        let stream = UnixStream::connect(self.zone.node(0).socket).await.ok();
        let pid = stream.as_ref().and_then(peer_pid);
        self.known().found_pid = pid;
        pid
    }

    /// Kills the process, and returns when it has ended.
    ///
    /// # Errors
    /// If it does not end.
    pub async fn kill(&self) -> Result<()> {
        if let Some(child) = self.running_child() {
            child.kill().await;
        }
        if let Some(pid) = self.pid().await {
            self.signal_and_wait(pid, Signal::KILL, ProcessState::Down).await?;
        }
        self.known().pause_guard = None;
        Ok(())
    }

    /// Pauses the process, and returns when all its threads have stopped.
    ///
    /// # Errors
    /// If the zone is down, or does not stop.
    pub async fn pause(&self) -> Result<()> {
        let pid = self.pid().await.with_context(|| format!("zone {} is down", self.zone.zone))?;
        self.known().pause_guard = Some(Guard::start(pid)?);
        self.signal_and_wait(pid, Signal::STOP, ProcessState::Paused).await
    }

    /// Resumes the process, whoever has paused it.
    pub async fn resume(&self) {
        if let Some(pid) = self.pid().await {
            signal(pid, Signal::CONT);
        }
        drop(self.known().pause_guard.take());
    }

    /// Resumes the process, and ends it if this command has started it.
    pub async fn end(&self) {
        self.resume().await;
        if let Some(child) = self.running_child() {
            child.end().await;
        }
    }

    async fn signal_and_wait(&self, pid: u32, sent: Signal, expected: ProcessState) -> Result<()> {
        let name = &self.zone.zone;
        ensure!(pid != 0, "the process of zone {name} is in another PID namespace");
        signal(pid, sent);

        let deadline = Instant::now() + limits::ZONE_RESPONDS_WITHIN;
        while state_of(Some(pid)) != expected {
            ensure!(Instant::now() < deadline, "process {pid} of zone {name} did not react to the signal");
            sleep(limits::SIGNAL_POLL_INTERVAL).await;
        }
        Ok(())
    }

    fn running_child(&self) -> Option<ZoneProcess> {
        self.known().child.clone().filter(|child| !child.has_ended())
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the state of a process from those of its threads, which stop and end one by one.
pub fn state_of(pid: Option<u32>) -> ProcessState {
    let Some(pid) = pid else { return ProcessState::Down };
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let states = threads.filter_map(|thread| thread_state(&thread.path()));
    let mut alive = states.filter(|state| !matches!(state, 'Z' | 'X')).peekable();
    if alive.peek().is_none() {
        ProcessState::Down
    } else if alive.all(|state| matches!(state, 'T' | 't')) {
        ProcessState::Paused
    } else {
        ProcessState::Running
    }
}

/// Returns `state` of proc_pid_stat(5).
fn thread_state(thread: &Path) -> Option<char> {
    let stat = std::fs::read_to_string(thread.join("stat")).ok()?;
    stat.rsplit_once(") ")?.1.chars().next()
}
