//! An operator who knows nothing of the disaster, and runs the commands that the nodes and the runbook name.

use super::NODES;
use anyhow::{Context as _, Result, bail};
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tests::{Cluster, until};

const TIMEOUT: Duration = Duration::from_secs(120);
/// How long the operator looks at a state before acting on it. A node needs a moment to find a revert.
const PATIENCE: Duration = Duration::from_secs(3);
/// The same for a node that does not serve and advises nothing. It may still wait for its peers.
const PATIENCE_WITHOUT_ADVICE: Duration = Duration::from_secs(10);

/// Starts a node whose process has ended, as systemd would.
pub(super) fn keep_running(cluster: &mut Cluster, node: usize) {
    if cluster.exit(node).is_some() {
        // A process that ends at once is started again.
        let _ = cluster.run(node);
    }
}

/// Returns once three nodes serve, and all lost writes are merged that the nodes name or the operator has saved.
pub(super) fn repair(cluster: &mut Cluster) -> Result<()> {
    let mut saved = Vec::new();
    let begun = Instant::now();
    loop {
        let reasons = settled_reasons(cluster);
        if reasons.iter().all(Option::is_none) && cluster.wait_voters(NODES).is_ok() {
            break;
        }
        if begun.elapsed() > TIMEOUT {
            bail!("no advice has helped: {reasons:#?}");
        }
        eprintln!("{reasons:#?}");
        follow_advice(cluster, &reasons, &mut saved)?;
    }

    for file in saved {
        merge(cluster, 0, &["--from", &file.to_string_lossy()]);
    }
    // Backups come last, because a node's file can be later.
    for source in ["superseded", "backup:"] {
        for node in 0..NODES {
            let warning = cluster.document(node)?["warning"].to_string();
            if warning.contains(source) && warning.contains("operator lost-writes") {
                merge(cluster, node, &[]);
            }
        }
    }
    Ok(())
}

/// Discards the lost writes that need a decision.
pub(super) fn give_up_the_rest(cluster: &Cluster) -> Result<()> {
    until("no node names lost writes", TIMEOUT, || {
        let names_lost_writes = |node: &usize| {
            cluster.document(*node).is_ok_and(|status| status["warning"].to_string().contains("lost-writes"))
        };
        let Some(node) = (0..NODES).find(names_lost_writes) else { return Some(()) };
        let _ = cluster.operator(node, &["lost-writes", "discard", "--yes"]);
        None
    })
}

/// Why each node does not serve, once that has stayed the same for a while.
fn settled_reasons(cluster: &mut Cluster) -> Vec<Option<String>> {
    let mut previous = (Vec::new(), Instant::now());
    loop {
        (0..NODES).for_each(|node| keep_running(cluster, node));
        let reasons: Vec<_> = (0..NODES).map(|node| reason(cluster, node)).collect();
        let kinds: Vec<_> =
            reasons.iter().map(|reason| reason.as_ref().map(|reason| reason.contains("lockstep operator"))).collect();
        let patience = if kinds.contains(&Some(false)) { PATIENCE_WITHOUT_ADVICE } else { PATIENCE };
        if kinds != previous.0 {
            previous = (kinds, Instant::now());
        } else if previous.1.elapsed() > patience {
            return reasons;
        }
        std::thread::sleep(Duration::from_millis(200));
    }
}

fn reason(cluster: &Cluster, node: usize) -> Option<String> {
    let status = cluster.document(node).unwrap_or_default();
    (status["ready"] != true).then(|| format!("{}: {}", status["phase"], status["reason"]))
}

/// Takes one step.
fn follow_advice(cluster: &mut Cluster, reasons: &[Option<String>], saved: &mut Vec<PathBuf>) -> Result<()> {
    let says =
        |words: &str| reasons.iter().position(|reason| reason.as_ref().is_some_and(|reason| reason.contains(words)));
    let Some(serving) = reasons.iter().position(Option::is_none) else {
        // `status` names `recover` for a cluster without a majority. It is refused while an election can still succeed.
        let Some(running) =
            (0..NODES).find(|node| cluster.document(*node).is_ok_and(|status| status["role"].is_string()))
        else {
            return restore(cluster, saved);
        };
        if let Err(refusal) = cluster.operator(running, &["recover", "--yes"]) {
            eprintln!("{refusal}: {}", refusal.root_cause());
            return Ok(());
        }
        return (0..NODES)
            .filter(|node| *node != running)
            .try_for_each(|node| join_anew(cluster, node, running, saved));
    };

    let Some(node) = says("operator rebuild") else {
        let node = says("").context("a node that does not serve")?;
        return join_anew(cluster, node, serving, saved);
    };
    match cluster.operator(node, &["rebuild"]).map_err(|refusal| refusal.root_cause().to_string()) {
        Ok(_) => Ok(()),
        Err(refusal) if refusal.contains("--yes") => cluster.operator(node, &["rebuild", "--yes"]).map(drop),
        Err(refusal) if refusal.contains("move its data aside") => join_anew(cluster, node, serving, saved),
        Err(refusal) => bail!("the rebuild is refused without an advice: {refusal}"),
    }
}

/// No node can start: restores the data of one, and lets the others join.
fn restore(cluster: &mut Cluster, saved: &mut Vec<PathBuf>) -> Result<()> {
    (0..NODES).try_for_each(|node| move_aside(cluster, node, saved))?;
    let file = saved.first().context("no node can start or be saved")?;
    cluster.operator(0, &["snapshot", "restore", &file.to_string_lossy(), "--force", "--accept-damage"])?;
    (1..NODES).try_for_each(|node| cluster.join(node, 0))
}

fn join_anew(cluster: &mut Cluster, node: usize, through: usize, saved: &mut Vec<PathBuf>) -> Result<()> {
    move_aside(cluster, node, saved)?;
    cluster.wait_ready(through)?;
    let status = cluster.document(through)?;
    let members = status["members"].as_array().context("members")?;
    match members.iter().find(|member| member["name"] == cluster.zones()[node].name) {
        Some(member) => cluster.replace(node, through, member["id"].as_u64().context("an id")?),
        None => cluster.join(node, through),
    }
}

/// Saves what can be read of a node's data, and starts it empty.
fn move_aside(cluster: &mut Cluster, node: usize, saved: &mut Vec<PathBuf>) -> Result<()> {
    if cluster.exit(node).is_none() {
        cluster.kill(node)?;
    }
    let file = (0..).map(|number| cluster.directory().join(format!("saved-{number}"))).find(|file| !file.exists());
    let file = file.context("a free name")?;
    if let Err(failure) = cluster.operator(node, &["snapshot", "save", &file.to_string_lossy()]) {
        eprintln!("{}", failure.root_cause());
    }
    saved.extend(file.exists().then_some(file));
    std::fs::remove_dir_all(&cluster.zones()[node].data)?;
    cluster.run(node)
}

/// The exit code is 3 if values are left to the operator. Whether the keys are back, the caller finds out by using them.
fn merge(cluster: &Cluster, node: usize, source: &[&str]) {
    let command = [&["lost-writes", "merge", "--ignore-revocations"], source].concat();
    let Err(failure) = cluster.operator(node, &command) else { return };
    eprintln!("{}", failure.root_cause());
    if let Err(failure) = cluster.operator(node, &[command.as_slice(), &["--accept-damage"]].concat()) {
        eprintln!("{}", failure.root_cause());
    }
}
