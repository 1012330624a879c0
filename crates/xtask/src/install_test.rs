//! Installs the program outside the checkout as users do, then stores a secret and reads it on three nodes.

use crate::environment::{cargo, checkout, make_venv, note, run, target};
use crate::output::output_of;
use crate::version::VERSION;
use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

const NODES: usize = 3;
const POLL: Duration = Duration::from_millis(100);

/// `cargo xtask install-test`: tests `cargo install` of the last commit, from a git URL. The arguments go to cargo.
pub fn from_git(arguments: &[String]) -> Result<()> {
    in_new_home("cargo", |home| {
        let mut install = cargo("install")?;
        install.args(["--locked", "--git", &format!("file://{}", checkout().display()), "lockstep"]).args(arguments);
        // This build lacks the flags of .cargo/config.toml, so it can share nothing with the others.
        install.env("CARGO_TARGET_DIR", std::path::absolute(target()?.join("install-test"))?);
        run(install.arg("--root").arg(home).current_dir(home))?;

        let program = home.join("bin/lockstep");
        store_and_read(&program, &program, home)
    })
}

/// Tests a wheel in a new Python environment.
pub fn from_wheel(wheel: &Path) -> Result<()> {
    in_new_home("wheel", |home| {
        make_venv(home)?;
        run(Command::new(home.join("bin/pip")).args(["install", "--quiet", "--no-index"]).arg(wheel))?;

        let program = home.join("bin/lockstep");
        store_and_read(&program, &program, home)
    })
}

/// Tests both archives: the client-only program calls a cluster of the whole one.
pub fn from_archives(whole: &Path, client: &Path) -> Result<()> {
    in_new_home("archives", |home| {
        store_and_read(&unpack(whole, &home.join("whole"))?, &unpack(client, &home.join("client"))?, home)
    })
}

/// Fails unless the program has the version of the workspace.
pub fn check_version(program: &Path) -> Result<()> {
    let printed = output_of(Command::new(program).arg("--version"))?;
    let matches = printed.split_whitespace().take(2).eq(["lockstep", VERSION]);
    ensure!(matches, "{} is not lockstep {VERSION}", program.display());
    Ok(())
}

fn in_new_home(source: &str, test: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let home = std::env::temp_dir().join(format!("lockstep-{source}-{}", std::process::id()));
    fs::create_dir(&home).with_context(|| format!("cannot create {}", home.display()))?;
    test(&home).with_context(|| format!("the installation in {} failed its test", home.display()))?;

    note(&format!("{source}: stored and read a secret on {NODES} nodes"));
    Ok(fs::remove_dir_all(home)?)
}

fn unpack(archive: &Path, directory: &Path) -> Result<PathBuf> {
    fs::create_dir(directory)?;
    run(Command::new("tar").args(["--strip-components=1", "-xf"]).arg(archive).current_dir(directory))?;
    Ok(directory.join("lockstep"))
}

fn store_and_read(server: &Path, client: &Path, home: &Path) -> Result<()> {
    check_version(server)?;
    let mut dev = isolated(server, home);
    dev.args(["dev", "--port", "0", "--data", "data", "--ready-file", "ready.json"]).stdout(Stdio::null());
    let mut cluster = Cluster(dev.spawn()?);
    let endpoints = cluster.wait_for_endpoints(&home.join("ready.json"))?;
    ensure!(endpoints.len() == NODES, "the cluster has {} nodes", endpoints.len());

    let secret = |endpoint: &str, arguments: &[&str]| {
        let mut command = isolated(client, home);
        command.envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test"), ("AWS_REGION", "us-east-1")]);
        output_of(command.arg("secret").args(arguments).args(["--endpoint", endpoint]))
    };

    for writer in &endpoints {
        let value = format!("stored through {writer}");
        fs::write(home.join("value"), &value)?;
        secret(writer, &["put", "example", "--file", "value"])?;

        for reader in &endpoints {
            ensure!(secret(reader, &["get", "example"])? == value, "{reader} returned another value");
        }
    }
    Ok(())
}

/// Returns a command that has none of the developer's variables and settings.
fn isolated(program: &Path, home: &Path) -> Command {
    let mut command = Command::new(program);
    command.env_clear().env("HOME", home).current_dir(home).stdin(Stdio::null());
    command
}

/// A running `lockstep dev`.
struct Cluster(Child);

impl Cluster {
    /// Needs no timeout: `lockstep dev` exits if its nodes are not ready in time.
    fn wait_for_endpoints(&mut self, ready_file: &Path) -> Result<Vec<String>> {
        while !ready_file.exists() {
            ensure!(self.0.try_wait()?.is_none(), "lockstep dev exited before it was ready");
            std::thread::sleep(POLL);
        }

        let ready: Value = serde_json::from_slice(&fs::read(ready_file)?)?;
        let nodes = ready["nodes"].as_array().context("the ready file lists no nodes")?;
        Ok(nodes.iter().filter_map(|node| node["endpoint"].as_str()).map(str::to_owned).collect())
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        // On SIGTERM it stops its nodes first.
        if matches!(self.0.try_wait(), Ok(None)) {
            let _ = kill_process(Pid::from_child(&self.0), Signal::TERM);
            let _ = self.0.wait();
        }
    }
}
