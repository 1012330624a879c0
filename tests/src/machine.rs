//! An isolated machine for one node: a network namespace, a hostname, and temporary changes to /etc, /usr and /var. The commands of
//! an operator run on it as root.

use crate::chaos::net::address;
use crate::{Process, program, python, scratch, tool, until};
use anyhow::{Context as _, Result, ensure};
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Output};
use std::time::Duration;

/// Timeout for the start of the first process.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);
/// Makes directories writable without changing the real ones.
const OVERLAY: &str = include_str!("overlay.sh");
/// Stands for systemd: it runs the command of the unit, and waits until the node responds to its operator.
const SYSTEMCTL: &str = r#"#!/bin/sh -e
pid=/var/lib/lockstep.pid socket=/var/lib/lockstep/admin.sock
# Nobody collects the process when it has ended.
runs() { grep -qs '^State:.[^Z]' "/proc/$(cat $pid 2>/dev/null)/status"; }
[ "$2" != chrony ] || exit 0
[ "$1 $2" != "enable --now" ] || set -- start
case "$1" in
restart|stop) kill "$(cat $pid)"; while runs; do sleep 0.1; done;;
esac
case "$1" in
start|restart)
  if runs; then exit; fi
  rm -f $socket
  setsid $(sed -n 's/^ExecStart=//p' /etc/systemd/system/lockstep.service) >>/var/log/lockstep.log 2>&1 </dev/null &
  echo $! >$pid
  while runs && [ ! -S $socket ]; do sleep 0.1; done;;
esac
"#;
/// Shows the log of the unit.
const JOURNALCTL: &str = "#!/bin/sh -e\n[ \"$1 $2\" = '--unit lockstep' ]\nexec cat /var/log/lockstep.log\n";
/// Replaces useradd, chown and chronyc: the namespace has no user but root, and the clock is the real machine's.
const NOTHING: &str = "#!/bin/sh\n";
/// Skips the three words that name the user, and runs the command as root.
const RUNUSER: &str = "#!/bin/sh\nshift 3\nexec \"$@\"\n";

/// A running machine. Dropping it ends all of its processes.
pub struct Machine {
    /// Its address.
    pub address: String,
    /// `unshare`, the parent of the machine's first process.
    first: Process,
    /// The id of the machine's first process, outside of its PID namespace.
    pid: String,
    /// The `PATH` of commands, with the replaced programs first.
    path: String,
    directory: tempfile::TempDir,
}

impl Machine {
    /// Starts the machine of node `number` of a [`Network`](crate::chaos::net::Network). With `is_installed`, the program is where the
    /// Debian package has it.
    pub fn start(number: usize, name: &str, is_installed: bool) -> Result<Self> {
        let directory = scratch();
        let tools = directory.path().join("tools");
        std::fs::create_dir(&tools)?;
        let nothing = ["useradd", "chown", "chronyc"].map(|tool| (tool, NOTHING));
        let stubs = [("systemctl", SYSTEMCTL), ("journalctl", JOURNALCTL), ("runuser", RUNUSER)];
        for (tool, text) in nothing.into_iter().chain(stubs) {
            std::fs::write(tools.join(tool), text)?;
            std::fs::set_permissions(tools.join(tool), Permissions::from_mode(0o755))?;
        }

        let parts = directory.path().display();
        // A machine finds its address by its route to other networks.
        let ip = tool("ip")?;
        let mut script = format!("hostname {name}\n{} route replace default dev eth0\n", ip.display());
        std::fs::write(directory.path().join("overlay.sh"), OVERLAY)?;
        script += &format!("sh {parts}/overlay.sh {parts}/changes /etc /usr /var\n");
        if is_installed {
            script += &format!("touch /usr/bin/lockstep\nmount --bind {} /usr/bin/lockstep\n", program().display());
        }
        script += &format!("touch {parts}/up\nexec sleep infinity\n");

        let net = format!("--net=/run/netns/node{number}");
        let nsenter = tool("nsenter")?.display().to_string();
        let unshare = tool("unshare")?.display().to_string();
        let isolation = ["--mount", "--uts", "--pid", "--mount-proc", "--fork", "--kill-child"].map(str::to_owned);
        let shell = ["sh".to_owned(), "-euc".to_owned(), script];
        let line: Vec<String> = [nsenter, net, unshare].into_iter().chain(isolation).chain(shell).collect();
        let up = directory.path().join("up");
        let log = directory.path().join("log");
        let mut first = Process::start(&line, &[], &log)?;
        until("the machine is up", STARTUP_TIMEOUT, || (up.exists() || !first.is_running()).then_some(()))?;
        ensure!(up.exists(), "{}", std::fs::read_to_string(&log)?);

        let parent = first.pid();
        let children = std::fs::read_to_string(format!("/proc/{parent}/task/{parent}/children"))?;
        let pid = children.split_whitespace().next().context("the machine's first process")?.to_owned();

        // The manual's commands call jq by its name.
        if let Some(jq) = std::env::var_os("LOCKSTEP_TEST_JQ") {
            std::os::unix::fs::symlink(jq, tools.join("jq"))?;
        }
        let programs = [
            tools.as_path(),
            program().parent().context("expected the path of a directory")?,
            python()?.parent().context("expected the path of a directory")?,
        ]
        .map(|directory| directory.display().to_string());
        let path = format!("{}:{}", programs.join(":"), std::env::var("PATH")?);
        Ok(Self { address: address(number), first, pid, path, directory })
    }

    /// Runs a shell's script, and returns what it printed on standard output. Fails if the script fails.
    pub fn run(&self, script: &str) -> Result<String> {
        let output = self.output(script)?;
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        let log = self.log();
        ensure!(output.status.success(), "{script}\n{stderr}\nThe node's log:\n{log}");
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Runs a shell's script.
    pub fn output(&self, script: &str) -> Result<Output> {
        let mut command = Command::new(tool("nsenter")?);
        command.args(["--target", &self.pid, "--mount", "--uts", "--net", "--pid", "--", "sh", "-euc", script]);
        command.env("PATH", &self.path).env("HOME", self.directory.path());
        // Development clusters of the real machine are listed there.
        command.env("XDG_RUNTIME_DIR", self.directory.path());
        command.output().context("nsenter cannot be started")
    }

    /// The last lines of the node's log.
    pub fn log(&self) -> String {
        let log = std::fs::read_to_string(format!("/proc/{}/root/var/log/lockstep.log", self.pid)).unwrap_or_default();
        let lines: Vec<&str> = log.lines().collect();
        lines[lines.len().saturating_sub(15)..].join("\n")
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        // The end of a machine's first process ends all others.
        let _ = Command::new("kill").args(["-KILL", &self.pid]).status();
        let _ = self.first.wait();
    }
}
