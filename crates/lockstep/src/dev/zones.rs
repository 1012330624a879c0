//! The zones' processes. They end with the command. A dead zone is restarted only on request.

use super::layout::Zone;
use super::limits;
use crate::server::PARENT;
use anyhow::{Context as _, Result};
use cli::output::complain;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::File;
use std::io::{Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::process::{Child, Command};
use tokio_util::sync::CancellationToken;

/// A running zone.
#[derive(Clone)]
pub struct ZoneProcess {
    pid: u32,
    ended: CancellationToken,
    /// True once this command ends the process, so that its exit is not reported.
    is_stopping: Arc<AtomicBool>,
}

impl ZoneProcess {
    /// Starts a zone's process. It ends when this process ends.
    ///
    /// # Errors
    /// If it cannot be started.
    pub fn start(zone: &Zone) -> Result<Self> {
        let line = zone.start_line()?;
        let log = File::options().create(true).append(true).open(&zone.log)?;
        let mut command = Command::new(&line[0]);
        command.args(&line[1..]).env(PARENT, std::process::id().to_string());
        // The zone gets its own process group. ^C then only reaches this command, which ends the zones in order.
        command.process_group(0).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let child = command.spawn().with_context(|| format!("cannot start {}", line[0]))?;
        let pid = child.id().context("the zone's process has no id")?;

        let ended = CancellationToken::new();
        let is_stopping = Arc::new(AtomicBool::new(false));
        tokio::spawn(watch(child, zone.clone(), ended.clone(), is_stopping.clone()));
        Ok(Self { pid, ended, is_stopping })
    }

    /// Returns the process id.
    pub fn pid(&self) -> u32 {
        self.pid
    }

    /// True if the process has ended.
    pub fn has_ended(&self) -> bool {
        self.ended.is_cancelled()
    }

    /// Ends the process with SIGTERM, and after a while with SIGKILL.
    pub async fn end(self) {
        self.is_stopping.store(true, Ordering::Release);
        if self.has_ended() {
            return;
        }

        signal(self.pid, Signal::TERM);
        if tokio::time::timeout(limits::ENDS_WITHIN, self.ended.cancelled()).await.is_err() {
            self.kill().await;
        }
    }

    /// Ends the running process with SIGKILL.
    pub async fn kill(self) {
        self.is_stopping.store(true, Ordering::Release);
        signal(self.pid, Signal::KILL);
        self.ended.cancelled().await;
    }
}

async fn watch(mut child: Child, zone: Zone, ended: CancellationToken, is_stopping: Arc<AtomicBool>) {
    let pid = child.id().unwrap_or_default();
    let how = child.wait().await.map_or_else(|cause| cause.to_string(), |status| status.to_string());
    ended.cancel();
    if !is_stopping.load(Ordering::Acquire) {
        let line = zone.start_line().map(|line| super::welcome::quoted(&line)).unwrap_or_default();
        complain(&format!(
            "zone {} (pid {pid}) has ended: {how}. Start it again with `lockstep zone heal`, or: {line}",
            zone.zone
        ));
    }
}

/// Sends a signal to a process that this command started, or that listens on a zone's admin socket.
pub fn signal(pid: u32, signal: Signal) {
    if let Some(pid) = i32::try_from(pid).ok().and_then(Pid::from_raw) {
        // The process may have just ended.
        let _ = kill_process(pid, signal);
    }
}

/// Rotates a log whenever it is too large, until the command ends.
pub async fn bound_log(log: PathBuf) {
    loop {
        tokio::time::sleep(limits::LOG_SIZE_POLL_INTERVAL).await;
        let log = log.clone();
        // A failure is retried at the next check.
        let _ = tokio::task::spawn_blocking(move || rotate_if_larger(&log, limits::LOG_BYTES_MAX)).await;
    }
}

/// Copies the log and truncates it. The zone keeps the file open and appends to it.
fn rotate_if_larger(log: &Path, bytes_max: u64) -> std::io::Result<()> {
    if std::fs::metadata(log)?.len() <= bytes_max {
        return Ok(());
    }
    std::fs::copy(log, log.with_extension("log.old"))?;
    File::options().write(true).open(log)?.set_len(0)
}

/// Returns the last lines of a zone's log.
pub fn log_tail(zone: &Zone) -> String {
    let mut log = Vec::new();
    let read = File::open(&zone.log).and_then(|mut file| {
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(length.saturating_sub(limits::LOG_BYTES_SHOWN)))?;
        file.read_to_end(&mut log)
    });
    if let Err(cause) = read {
        return format!("(it cannot be read: {cause})");
    }

    let log = String::from_utf8_lossy(&log);
    let lines: Vec<&str> = log.lines().collect();
    lines[lines.len().saturating_sub(limits::LOG_LINES_SHOWN)..].join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write as _;

    #[test]
    fn a_large_log_is_begun_anew_and_the_zone_writes_on() {
        let temp = tempfile::tempdir().expect("temp");
        let log = temp.path().join("zone.log");
        let mut zone = File::options().create(true).append(true).open(&log).expect("made");
        zone.write_all(b"one").expect("written");
        rotate_if_larger(&log, 3).expect("looked at");
        zone.write_all(b"two").expect("written");
        rotate_if_larger(&log, 3).expect("cut");
        zone.write_all(b"three").expect("written");
        let read = |name: &str| std::fs::read_to_string(temp.path().join(name)).expect("read");
        assert_eq!((read("zone.log.old").as_str(), read("zone.log").as_str()), ("onetwo", "three"));
    }
}
