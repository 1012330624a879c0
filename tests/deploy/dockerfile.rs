//! The Dockerfile matches the binary and the sample configuration. The tests read it and need no Docker.
//! `tests/interop/slow/image.rs` builds and runs the image.

use crate::files::{text, toml, words};
use crate::node::START_TIMEOUT;
use crate::sample;
use anyhow::{Context, Result, ensure};
use std::collections::BTreeSet;
use std::process::Command;
use tests::{Process, program, scratch, until};

/// One instruction, with its continued lines joined.
#[derive(Debug, Clone)]
struct Instruction {
    name: String,
    rest: String,
}

impl Instruction {
    /// Returns the words of the exec form, such as `["lockstep", "server"]`. Fails for the shell form.
    fn list(&self) -> Result<Vec<String>> {
        let list = self.rest.find('[').map(|start| &self.rest[start..]);
        let list = list.with_context(|| format!("{} goes through a shell: {}", self.name, self.rest))?;
        words(&serde_json::from_str(list)?)
    }
}

fn instructions() -> Result<Vec<Instruction>> {
    let text = text("Dockerfile")?.replace("\\\n", " ");
    let lines = text.lines().filter(|line| !line.starts_with('#') && !line.trim().is_empty());
    let parse = |line: &str| {
        let (name, rest) = line.split_once(' ').with_context(|| line.to_owned())?;
        Ok(Instruction { name: name.to_owned(), rest: rest.trim().to_owned() })
    };
    lines.map(parse).collect()
}

/// The instructions of the stage that becomes the image.
fn final_stage() -> Result<Vec<Instruction>> {
    let all = instructions()?;
    let start = all.iter().rposition(|instruction| instruction.name == "FROM").context("a stage")?;
    Ok(all[start..].to_vec())
}

/// The only instruction of this name.
fn only_instruction(stage: &[Instruction], name: &str) -> Result<Instruction> {
    let found: Vec<_> = stage.iter().filter(|instruction| instruction.name == name).collect();
    ensure!(found.len() == 1, "{name}: {found:?}");
    Ok(found[0].clone())
}

/// Returns the arguments of an instruction that runs the image's program.
fn arguments(stage: &[Instruction], name: &str) -> Result<Vec<String>> {
    let line = only_instruction(stage, name)?.list()?;
    let (path, arguments) = line.split_first().context("an empty command line")?;
    let is_copied = stage.iter().any(|copy| copy.name == "COPY" && copy.rest.ends_with(&format!(" {path}")));
    ensure!(is_copied, "{name} runs {path}, which is not copied");
    Ok(arguments.to_vec())
}

/// Returns the exit code of the image's health command.
fn health(environment: &[(&str, &str)]) -> Result<Option<i32>> {
    let mut command = Command::new(program());
    command.args(arguments(&final_stage()?, "HEALTHCHECK")?).env_clear().envs(environment.iter().copied());
    Ok(command.output()?.status.code())
}

#[test]
fn the_image_runs_as_a_numbered_user_that_is_not_root() -> Result<()> {
    let stage = final_stage()?;
    let user = only_instruction(&stage, "USER")?.rest;
    let (user, group) = user.split_once(':').context("user and group")?;
    ensure!(user.parse::<u32>()? > 0 && user == group, "{user}:{group}");

    let script = only_instruction(&stage, "RUN")?.rest;
    ensure!(
        script.contains(&format!("--uid {user} --gid {group}")),
        "the user and its group are made under their numbers"
    );

    let compose = text("compose.yaml")?;
    ensure!(compose.contains(&format!("--owner {user} --group {group} secrets")), "compose makes secrets for another");
    Ok(())
}

#[test]
fn the_image_is_what_the_sample_says() -> Result<()> {
    let stage = final_stage()?;
    let sample = toml(&text("lockstep.toml")?)?;
    let exposed: BTreeSet<String> =
        only_instruction(&stage, "EXPOSE")?.rest.split_whitespace().map(str::to_owned).collect();
    let ports = ["clients", "peers", "metrics"].map(|name| sample["listen"][name].as_str().unwrap_or("").to_owned());
    let ports = ports.iter().filter_map(|address| Some(address.rsplit_once(':')?.1.to_owned())).collect();
    ensure!(exposed == ports, "exposed {exposed:?}, configured {ports:?}");

    ensure!(sample["data_dir"] == only_instruction(&stage, "VOLUME")?.rest.as_str());
    ensure!(
        only_instruction(&stage, "RUN")?.rest.contains("--mode 0700"),
        "a node refuses a folder that others may enter"
    );
    Ok(())
}

#[test]
fn the_image_is_built_with_the_toolchain_and_for_the_debian_that_it_runs_on() -> Result<()> {
    let all = instructions()?;
    // The base images of the build stage and of the final stage.
    let bases = all.iter().filter(|i| i.name == "FROM").map(|i| i.rest.as_str());
    let bases: Vec<&str> = bases.filter(|base| !base.starts_with("scratch ")).collect();
    ensure!(bases.len() == 2, "{bases:?}");

    let toolchain = std::fs::read_to_string(tests::checkout().join("rust-toolchain.toml"))?;
    let version =
        bases[0].strip_prefix("rust:").and_then(|base| base.split('-').next()).context("rust:VERSION-DEBIAN")?;
    ensure!(toolchain.contains(&format!("\"{version}")), "{version} is not the checkout's toolchain");

    let debian = bases[1].strip_prefix("debian:").and_then(|base| base.strip_suffix("-slim")).context("Debian slim")?;
    ensure!(bases[0].contains(&format!("-{debian} ")), "built on another Debian than {debian}");
    Ok(())
}

#[test]
fn the_image_starts_a_node_and_asks_after_its_health() -> Result<()> {
    let stage = final_stage()?;
    let directory = scratch();
    let node_setup = sample::node_setup(directory.path(), &text("lockstep.toml")?)?;
    let mut line = vec![program().display().to_string()];
    line.extend(arguments(&stage, "ENTRYPOINT")?);
    line.extend(only_instruction(&stage, "CMD")?.list()?.iter().map(|word| node_setup.mapped(word)));
    let environment = [("LOCKSTEP_NODE", &*node_setup.data.to_string_lossy())];

    // The health check exits with code 3 while no node responds.
    ensure!(health(&environment)? == Some(3), "nobody is there yet");

    let mut node = node_setup.start(&line, &[])?;
    let healthy = || health(&environment).ok().filter(|code| *code == Some(0));
    until("the node is healthy", START_TIMEOUT, healthy).with_context(|| node_setup.log_text())?;

    node.kill()?;
    ensure!(health(&environment)? == Some(3), "nobody is there any more");
    Ok(())
}

#[test]
fn the_health_command_finds_a_dev_cluster() -> Result<()> {
    // As in a container, no other cluster is registered.
    let directory = scratch();
    let temporary = directory.path().to_string_lossy();
    let environment = [("TMPDIR", &*temporary), ("XDG_RUNTIME_DIR", &*temporary)];

    let ready = directory.path().join("ready.json");
    let log = directory.path().join("log");
    let mut line = vec![program().display().to_string()];
    line.extend(["dev", "--nodes", "1", "--port", "0", "--ready-file", &ready.to_string_lossy()].map(str::to_owned));
    let _dev = Process::start(&line, &environment, &log)?;
    until("the cluster is ready", START_TIMEOUT, || ready.exists().then_some(()))
        .with_context(|| std::fs::read_to_string(&log).unwrap_or_default())?;

    until("the cluster is healthy", START_TIMEOUT, || health(&environment).ok().filter(|code| *code == Some(0)))?;
    Ok(())
}

/// Debian's slim image has no CA certificates. Without them, a node would trust no server.
#[test]
fn the_image_has_the_public_authorities() -> Result<()> {
    ensure!(only_instruction(&final_stage()?, "RUN")?.rest.contains(" ca-certificates "));
    Ok(())
}
