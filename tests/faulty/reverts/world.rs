//! Three nodes with one seal and a bucket, their images, and what must survive.

use super::{Damage, Disaster, Harm, NODES, Others, Work, operator};
use anyhow::{Context as _, Result, ensure};
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use tests::data_files::{all_below, copy_directory};
use tests::{Cluster, Options, until};
use tokio::runtime::Runtime;

/// The ends of the names of files that a node can make again.
pub(super) const DERIVED_FILES: [&str; 4] = [".snapshot", "identity.sum", "high-water", "synced-records"];
const SNAPSHOT_ENTRIES: u64 = 100;
const TIMEOUT: Duration = Duration::from_secs(60);
/// How long reads look for an old value. A node waits up to three seconds for its peers, and an election takes less than one.
const WATCH_TIME: Duration = Duration::from_secs(7);
const READ_TIMEOUT: Duration = Duration::from_millis(300);
const PLAINTEXT: &str = "YQ==";

struct Ciphertext {
    blob: Value,
    is_in_images: bool,
    is_backed_up: bool,
}

pub(super) struct World {
    cluster: Cluster,
    runtime: Runtime,
    /// The ciphertexts that must decrypt after every disaster.
    ciphertexts: Vec<Ciphertext>,
    /// The last value of the parameter.
    value: u64,
    paused: Vec<usize>,
}

impl World {
    pub(super) fn start() -> Result<Self> {
        let options = Options { backups: true, seal: Some([7; 32]), ..Options::default() };
        let cluster = Cluster::start_with(Options { snapshot_entries: Some(SNAPSHOT_ENTRIES), ..options })?;
        let mut world =
            Self { cluster, runtime: Runtime::new()?, ciphertexts: Vec::new(), value: 0, paused: Vec::new() };
        for _ in 0..SNAPSHOT_ENTRIES {
            world.overwrite()?;
        }
        world.work(&[Work::CreateKey, Work::BackUp])?;
        Ok(world)
    }

    /// Plays one disaster and its repair. Fails if a key is lost, or an old value is served.
    pub(super) fn survive(&mut self, disaster: &Disaster) -> Result<()> {
        self.take_images()?;
        self.work(&disaster.after_images)?;
        self.overwrite()?;
        self.cluster.wait_level()?;

        let (reverted, others): (Vec<usize>, Vec<usize>) = (0..NODES).partition(|node| disaster.reverted[*node]);
        let damaged = self.strike(disaster, &others)?;
        let intact: Vec<usize> = others.iter().copied().filter(|node| Some(*node) != damaged).collect();
        if intact.is_empty() {
            self.ciphertexts.retain(|ciphertext| ciphertext.is_in_images || ciphertext.is_backed_up);
        }

        let are_others_away = matches!(disaster.others, Others::ReturnLater | Others::Hang);
        if !are_others_away {
            self.start_nodes(&others);
            for node in &intact {
                until("its peers' port is open", TIMEOUT, || {
                    self.cluster.document(*node).ok()?["role"].as_str().map(drop)
                })?;
            }
        }
        self.start_nodes(&reverted);
        let is_known_better = !are_others_away && !intact.is_empty();
        self.watch_reads(&reverted, is_known_better)?;
        for node in std::mem::take(&mut self.paused) {
            self.cluster.signal(node, Signal::CONT)?;
        }
        self.start_nodes(&others);
        self.repair()
    }

    /// One node leads the term after the images twice, and writes more in it the second time. So Raft sees only one log.
    pub(super) fn hang_during_a_revert_to_the_same_term(&mut self) -> Result<()> {
        const ELECTIONS_MAX: usize = 6;
        self.take_images()?;
        self.work(&[Work::CreateKey])?;
        let leader = self.cluster.wait_leader()?;
        let lost = self.cluster.status(leader)?;

        // The calls go to the node 0.
        let hung = if leader == 2 { 1 } else { 2 };
        let has_applied = || self.cluster.status(hung).ok().filter(|now| now.applied >= lost.applied);
        until("the key has arrived", TIMEOUT, has_applied)?;
        self.cluster.signal(hung, Signal::STOP)?;

        // What follows must hold after any election, but only the same one gives the same log ids.
        let reverted = [0, NODES - hung];
        for _ in 0..ELECTIONS_MAX {
            for node in reverted {
                self.cluster.kill(node)?;
                copy_directory(&self.image(node), self.data(node))?;
            }
            reverted.into_iter().try_for_each(|node| self.cluster.run(node))?;
            until("a leader", TIMEOUT, || self.overwrite().ok())?;
            let status = self.cluster.document(leader)?;
            if status["role"] == "leader" && status["term"] == lost.term {
                break;
            }
        }
        while self.cluster.status(0)?.applied <= lost.applied + 10 {
            self.overwrite()?;
        }

        self.cluster.signal(hung, Signal::CONT)?;
        let is_quarantined = || {
            operator::keep_running(&mut self.cluster, hung);
            self.cluster.document(hung).ok()?["reason"].as_str()?.contains("have gone on without").then_some(())
        };
        until("the node that hung is quarantined", TIMEOUT, is_quarantined)?;
        self.repair()
    }

    /// Follows the advice, and checks the keys.
    fn repair(&mut self) -> Result<()> {
        operator::repair(&mut self.cluster)?;
        for Ciphertext { blob, .. } in &self.ciphertexts {
            let decrypted = self.call("kms", "Decrypt", json!({ "CiphertextBlob": blob })).context("a key is lost")?;
            ensure!(decrypted["Plaintext"] == PLAINTEXT);
        }
        operator::give_up_the_rest(&self.cluster)?;
        self.work(&[Work::BackUp])
    }

    /// Stops nodes, reverts them, and damages files. Returns the node with a damaged file that may be the only one of its kind.
    fn strike(&mut self, disaster: &Disaster, others: &[usize]) -> Result<Option<usize>> {
        let is_damaged = |node| match disaster.damage {
            Damage::None => false,
            Damage::Derived(..) => true,
            Damage::AnyFile { node: damaged, .. } => node == damaged,
        };
        if let Some(leader) = others.first().filter(|_| disaster.others == Others::KeepRunning) {
            self.cluster.make_leader(*leader)?;
        }

        for node in 0..NODES {
            let keeps_process = matches!(disaster.others, Others::KeepRunning | Others::Hang);
            if disaster.reverted[node] || !keeps_process || is_damaged(node) {
                self.cluster.kill(node)?;
            } else if disaster.others == Others::Hang {
                self.cluster.signal(node, Signal::STOP)?;
                self.paused.push(node);
            }
        }
        for node in (0..NODES).filter(|node| disaster.reverted[*node]) {
            copy_directory(&self.image(node), self.data(node))?;
        }

        match disaster.damage {
            Damage::None => Ok(None),
            Damage::Derived(kind, harm) => {
                for node in 0..NODES {
                    let files = self.files(node)?.into_iter();
                    files
                        .filter(|file| file.to_string_lossy().ends_with(DERIVED_FILES[kind]))
                        .try_for_each(|file| inflict(&file, harm))?;
                }
                Ok(None)
            }
            Damage::AnyFile { node, selector, harm } => {
                let files = self.files(node)?;
                inflict(&files[selector as usize % files.len()], harm).map(|()| Some(node))
            }
        }
    }

    /// Reads at the reverted nodes until one responds, or none has for a while. If `is_known_better`, the value must be the last.
    fn watch_reads(&self, reverted: &[usize], is_known_better: bool) -> Result<()> {
        let begun = Instant::now();
        for node in reverted.iter().cycle().take_while(|_| begun.elapsed() < WATCH_TIME) {
            let request = json!({ "Name": "/value" });
            let read = async {
                tokio::time::timeout(READ_TIMEOUT, self.cluster.client_at(*node).call("ssm", "GetParameter", &request))
                    .await
            };
            if let Ok(Ok(read)) = self.runtime.block_on(read) {
                let value = &read["Parameter"]["Value"];
                let is_last = value.as_str() == Some(&self.value.to_string());
                ensure!(is_last || !is_known_better, "node {node} serves the old value {value}");
                break;
            }
        }
        Ok(())
    }

    fn take_images(&mut self) -> Result<()> {
        self.cluster.wait_level()?;
        (0..NODES).try_for_each(|node| self.cluster.kill(node))?;
        (0..NODES).try_for_each(|node| copy_directory(self.data(node), &self.image(node)))?;
        self.ciphertexts.iter_mut().for_each(|ciphertext| ciphertext.is_in_images = true);
        self.start_all()
    }

    fn start_all(&mut self) -> Result<()> {
        (0..NODES).try_for_each(|node| self.cluster.run(node))?;
        (0..NODES).try_for_each(|node| self.cluster.wait_ready(node))
    }

    /// Starts those of the nodes that do not run. One may end at once, when it finds damage.
    fn start_nodes(&mut self, nodes: &[usize]) {
        nodes.iter().for_each(|node| operator::keep_running(&mut self.cluster, *node));
    }

    fn work(&mut self, steps: &[Work]) -> Result<()> {
        for step in steps {
            match step {
                Work::CreateKey => {
                    let key = self.call("kms", "CreateKey", json!({}))?["KeyMetadata"]["KeyId"].take();
                    let mut encrypted = self.call("kms", "Encrypt", json!({ "KeyId": key, "Plaintext": PLAINTEXT }))?;
                    let blob = encrypted["CiphertextBlob"].take();
                    self.ciphertexts.push(Ciphertext { blob, is_in_images: false, is_backed_up: false });
                }
                Work::BackUp => {
                    until("a backup", TIMEOUT, || self.cluster.operator(0, &["backup", "now"]).ok())?;
                    self.ciphertexts.iter_mut().for_each(|ciphertext| ciphertext.is_backed_up = true);
                }
                Work::Shred => drop(self.cluster.operator(0, &["shred"])?),
                Work::Restart => {
                    (0..NODES).try_for_each(|node| self.cluster.kill(node))?;
                    self.start_all()?;
                }
            }
        }
        Ok(())
    }

    fn overwrite(&mut self) -> Result<()> {
        self.value += 1;
        let request = json!({ "Name": "/value", "Value": self.value.to_string(), "Type": "String", "Overwrite": true });
        self.call("ssm", "PutParameter", request).map(drop)
    }

    fn call(&self, service: &str, operation: &str, request: Value) -> Result<Value> {
        Ok(self.runtime.block_on(async { self.cluster.client(0).call(service, operation, &request).await })?)
    }

    fn data(&self, node: usize) -> &Path {
        &self.cluster.zones()[node].data
    }

    fn image(&self, node: usize) -> PathBuf {
        self.cluster.directory().join(format!("image-{node}"))
    }

    /// The files with a content. The audit trails have tests of their own.
    fn files(&self, node: usize) -> Result<Vec<PathBuf>> {
        let has_content =
            |file: &PathBuf| file.metadata().is_ok_and(|file| file.len() > 0) && !file.ends_with("reserve");
        let audit = self.data(node).join("audit");
        Ok(all_below(self.data(node))?
            .into_iter()
            .filter(|file| has_content(file) && !file.starts_with(&audit))
            .collect())
    }
}

fn inflict(file: &Path, harm: Harm) -> Result<()> {
    eprintln!("{harm:?}: {}", file.display());
    match harm {
        Harm::Flip => tests::data_files::flip(file, 2, 2),
        Harm::Empty => Ok(fs::write(file, [])?),
        Harm::Delete => Ok(fs::remove_file(file)?),
    }
}
