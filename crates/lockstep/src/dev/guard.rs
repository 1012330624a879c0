//! Ends a process even if `lockstep dev` is killed. The system sends SIGTERM to the zones then, but a paused zone does not handle it,
//! and the user's command gets none. A guard is a process that waits for the end of a pipe from `lockstep dev`.

use super::zones::signal;
use anyhow::{Context as _, Result};
use rustix::process::Signal;
use std::process::Stdio;
use tokio::process::{Child, Command};

/// A running guard. Dropping it leaves the guarded process alone.
pub struct Guard(Child);

impl Guard {
    /// Starts a guard of the process `pid`.
    ///
    /// # Errors
    /// If it cannot be started.
    pub fn start(pid: u32) -> Result<Self> {
        // This path also works after a build or an upgrade has replaced the program's file.
        let mut command = Command::new("/proc/self/exe");
        command.arg0("lockstep").args(["zone", "guard", &pid.to_string()]).env_remove("LOCKSTEP_NODE");
        // In its own process group, it survives a signal to the group of this command.
        command.process_group(0).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        Ok(Self(command.spawn().context("failed to start a guard process")?))
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        // The guard is killed before its pipe is closed.
        let _ = self.0.start_kill();
    }
}

/// The guard's own program.
///
/// # Errors
/// If standard input cannot be read.
pub fn run(pid: u32) -> Result<()> {
    let started = start_time(pid).context("the process has ended")?;
    std::io::copy(&mut std::io::stdin(), &mut std::io::sink())?;

    // Another process may have got the id meanwhile.
    if start_time(pid) == Some(started) {
        signal(pid, Signal::TERM);
        signal(pid, Signal::CONT);
    }
    Ok(())
}

/// Returns `starttime` of proc_pid_stat(5), the twentieth field after the name.
fn start_time(pid: u32) -> Option<u64> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    stat.rsplit_once(')')?.1.split_whitespace().nth(19)?.parse().ok()
}
