//! Two machines with different seals that take turns as the active site, a cluster in another Region, and what must survive.

use super::secrets::{Endpoint, ReplicatedSecret};
use super::{Disaster, Rescue, Work};
use anyhow::{Context as _, Result, ensure};
use faults::Bug;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;
use tests::chaos::faulty;
use tests::{Cluster, NodeOptions, Options, until};
use tokio::runtime::Runtime;

/// The errors of Decrypt for a key or material that is missing.
const LOSS_CODES: [&str; 3] = ["InvalidCiphertextException", "NotFoundException", "AccessDeniedException"];
const TIMEOUT: Duration = Duration::from_secs(60);
const OTHER_REGION: &str = "eu-west-1";
const PLAINTEXT: &str = "YQ==";

struct Ciphertext {
    key: String,
    blob: Value,
    /// True once a backup or the other Region has its material.
    has_copy: bool,
}

pub(super) struct World {
    cluster: Cluster,
    /// The cluster in the other Region.
    other: Cluster,
    runtime: Runtime,
    /// The node of the active site, 0 or 1. The other node is the standby.
    active: usize,
    /// Sites so far. Each gets a new name.
    sites: usize,
    /// The ciphertexts that must decrypt after every disaster.
    ciphertexts: Vec<Ciphertext>,
    /// Its primary is in the cluster that has the disasters.
    outgoing: ReplicatedSecret,
    /// Its primary is in the other Region.
    incoming: ReplicatedSecret,
    /// True between a rescue and the end of the merge.
    lacks_writes: bool,
}

impl World {
    pub(super) fn start(bug: Option<Bug>) -> Result<Self> {
        let environment = bug.map(|bug| (faulty::BUG_VARIABLE.to_owned(), bug.to_string())).into_iter().collect();
        let each = vec![NodeOptions { environment, ..NodeOptions::default() }; 2];
        let options = Options { nodes: 1, program: Some(faulty::program()?), each, ..Options::default() };
        let mut cluster = Cluster::start_with(Options { backups: true, ..options.clone() })?;
        let mut other = Cluster::start_with(Options { region: OTHER_REGION, ..options })?;
        cluster.add_standby("north")?;
        cluster.add_peer_cluster(&other)?;
        other.add_peer_cluster(&cluster)?;
        restart(&mut other, 0)?;
        restart(&mut cluster, 0)?;
        restart(&mut cluster, 1)?;

        let runtime = Runtime::new()?;
        let outgoing = ReplicatedSecret::create("outgoing", &Endpoint::new(&runtime, &cluster, 0), OTHER_REGION)?;
        let incoming = ReplicatedSecret::create("incoming", &Endpoint::new(&runtime, &other, 0), cluster.region())?;
        let mut world = Self {
            cluster,
            other,
            runtime,
            active: 0,
            sites: 0,
            ciphertexts: Vec::new(),
            outgoing,
            incoming,
            lacks_writes: false,
        };
        world.work(&[Work::Create, Work::CreateReplicated])?;
        Ok(world)
    }

    /// Plays one disaster and its repair, after which the two nodes have swapped roles. Fails if material is lost.
    pub(super) fn survive(&mut self, disaster: &Disaster) -> Result<()> {
        let failed = self.active;
        let standby = 1 - failed;
        let failed_id = self.cluster.status(failed)?.id;

        self.work(&[Work::BackUp])?;
        // A read is linearizable, so it waits until the standby has everything so far.
        self.call(&self.cluster, standby, "ListKeys", json!({}))?;
        self.cluster.kill(standby)?;
        self.work(&disaster.while_cut_off)?;
        self.cluster.kill(failed)?;
        if disaster.loses_disk {
            fs::remove_dir_all(&self.cluster.zones()[failed].data)?;
            // Material that was only on this disk is allowed to be lost.
            self.ciphertexts.retain(|ciphertext| ciphertext.has_copy);
        }

        self.active = standby;
        self.lacks_writes = true;
        if disaster.rotates_alone {
            self.other.kill(0)?;
        }
        self.rescue(disaster.rescue)?;
        if disaster.rotates_alone {
            self.rotate_before_other_region_returns()?;
        }
        self.outgoing.check_nothing_undone(&self.here(), &self.there())?;
        self.work(&disaster.before_merge)?;
        self.work(&[Work::BackUp])?;
        self.cluster.run(failed)?;

        // Merge from the backups. An error is only kept as context: the ciphertexts show whether the merge is complete.
        let merged = self.cluster.operator(self.active, &["lost-writes", "merge"]);

        // Make the failed node the new standby. It rejoins by itself only after a promotion, and with its disk.
        match (disaster.rescue, disaster.loses_disk) {
            (Rescue::Promote, false) => {
                self.cluster.wait_role(failed, "standby")?;
                self.cluster.operator(failed, &["lost-writes", "merge"])?;
            }
            (_, false) => {
                self.merge_disk(failed)?;
                self.join(failed)?;
            }
            (_, true) => {
                if disaster.rescue == Rescue::Promote {
                    self.cluster.operator(self.active, &["remove", &failed_id.to_string(), "--force"])?;
                }
                self.join(failed)?;
            }
        }

        self.fetch_from_other_region()?;
        if disaster.loses_disk {
            self.outgoing.repeat_lost_change(&self.here(), &self.there())?;
        }
        self.lacks_writes = false;
        self.check().and_then(|()| self.check_secrets()).with_context(|| format!("after {merged:?}"))
    }

    /// Gives the version numbers of lost rotations to other material.
    fn rotate_before_other_region_returns(&mut self) -> Result<()> {
        let keys: Vec<String> = self.keys().into_iter().filter(|key| is_replicated(key) && self.has(key)).collect();
        for key in &keys {
            self.kms("RotateKeyOnDemand", json!({ "KeyId": key }))?;
        }
        self.other.run(0)?;
        self.other.wait_ready(0)?;
        keys.iter().try_for_each(|key| self.encrypt(key))
    }

    fn check_secrets(&self) -> Result<()> {
        self.outgoing.wait_in_sync(&self.here())?;
        // The other Region knows of the fork only after its next heartbeat.
        retry(|| self.incoming.check(&self.here()))?;
        self.incoming.wait_in_sync(&self.there())?;

        let standby = Endpoint::new(&self.runtime, &self.cluster, 1 - self.active);
        for endpoint in [self.here(), standby, self.there()] {
            self.outgoing.check(&endpoint)?;
            self.incoming.check(&endpoint)?;
        }
        Ok(())
    }

    fn here(&self) -> Endpoint {
        Endpoint::new(&self.runtime, &self.cluster, self.active)
    }

    fn there(&self) -> Endpoint {
        Endpoint::new(&self.runtime, &self.other, 0)
    }

    fn rescue(&mut self, rescue: Rescue) -> Result<()> {
        let command: &[&str] = match rescue {
            Rescue::Promote => &["site", "promote", "--yes"],
            Rescue::Recover => &["recover", "--yes"],
            Rescue::Restore => {
                let zones = self.cluster.zones();
                fs::remove_dir_all(&zones[self.active].data)?;
                fs::copy(&zones[1 - self.active].seal, &zones[self.active].seal)?;
                &["restore", "--force", "--keep-ca"]
            }
        };
        self.cluster.run(self.active)?;
        retry(|| self.cluster.operator(self.active, command))?;
        self.cluster.wait_ready(self.active)
    }

    /// Merges the file of a node that cannot rejoin, and empties it.
    fn merge_disk(&mut self, node: usize) -> Result<()> {
        let zone = &self.cluster.zones()[node];
        let file = zone.data.join("superseded.snapshot");
        until("the old node saves its data", TIMEOUT, || file.exists().then_some(()))?;
        ensure!(!self.cluster.status(node)?.ready, "two sites serve");
        let options =
            ["lost-writes", "merge", "--from", &file.to_string_lossy(), "--seal-key", &zone.seal.to_string_lossy()];
        self.cluster.operator(self.active, &options)?;

        self.cluster.kill(node)?;
        fs::remove_dir_all(&self.cluster.zones()[node].data)?;
        self.cluster.run(node)
    }

    /// Adds an empty node as the standby, in a new site.
    fn join(&mut self, node: usize) -> Result<()> {
        self.sites += 1;
        self.cluster.join_by(node, self.active, &["token", "--site", &format!("site-{}", self.sites)])?;
        self.cluster.wait_role(node, "standby")
    }

    /// Restores the multi-Region keys that the cluster lacks altogether from their replicas.
    fn fetch_from_other_region(&self) -> Result<()> {
        for key in self.keys().iter().filter(|key| is_replicated(key) && !self.has(key)) {
            self.cluster.operator(self.active, &["restore", "--key", key, "--from-region", OTHER_REGION])?;
            self.kms("EnableKey", json!({ "KeyId": key }))?;
        }
        Ok(())
    }

    fn work(&mut self, steps: &[Work]) -> Result<()> {
        for step in steps {
            match step {
                Work::Create | Work::CreateReplicated => {
                    let created = self.kms("CreateKey", json!({ "MultiRegion": *step == Work::CreateReplicated }))?;
                    let key = created["KeyMetadata"]["KeyId"].as_str().context("an id")?;
                    if is_replicated(key) {
                        retry(|| self.kms("ReplicateKey", json!({ "KeyId": key, "ReplicaRegion": OTHER_REGION })))?;
                    }
                    self.encrypt(key)?;
                }
                Work::RotateAll => {
                    for key in self.keys() {
                        if self.has(&key) {
                            self.kms("RotateKeyOnDemand", json!({ "KeyId": key }))?;
                            self.encrypt(&key)?;
                        }
                    }
                }
                Work::ChangeSecrets => {
                    self.incoming.change(&self.there())?;
                    // A merge leaves a secret that both sides have changed to the operator.
                    if !self.lacks_writes {
                        self.outgoing.change(&self.here())?;
                    }
                }
                Work::BackUp => {
                    self.cluster.operator(self.active, &["backup", "now"])?;
                    self.ciphertexts.iter_mut().for_each(|ciphertext| ciphertext.has_copy = true);
                }
            }
        }
        Ok(())
    }

    /// Encrypts with the key's current material, and keeps the ciphertext for `check`.
    fn encrypt(&mut self, key: &str) -> Result<()> {
        if is_replicated(key) {
            self.wait_regions_in_sync()?;
        }
        let blob = self.kms("Encrypt", json!({ "KeyId": key, "Plaintext": PLAINTEXT }))?["CiphertextBlob"].take();
        self.ciphertexts.push(Ciphertext { key: key.to_owned(), blob, has_copy: is_replicated(key) });
        Ok(())
    }

    /// Waits until neither Region has changes left for the other. One can give the other new work, so it asks twice.
    fn wait_regions_in_sync(&self) -> Result<()> {
        retry(|| {
            for (cluster, node) in [(&self.cluster, self.active), (&self.other, 0)].repeat(2) {
                let other = cluster.document(node)?["other_regions"][0].take();
                ensure!(other["changes"] == 0, "the Regions are not in step: {other}");
            }
            Ok(())
        })
    }

    /// Decrypts every ciphertext at both sites, and those of multi-Region keys also in the other Region.
    fn check(&self) -> Result<()> {
        self.wait_regions_in_sync()?;
        // Multi-Region keys first, so that each planted bug has one finding.
        let (replicated, single): (Vec<&Ciphertext>, Vec<&Ciphertext>) =
            self.ciphertexts.iter().partition(|ciphertext| is_replicated(&ciphertext.key));
        for ciphertext in replicated.into_iter().chain(single) {
            self.check_decrypts(&self.cluster, 0, ciphertext)?;
            self.check_decrypts(&self.cluster, 1, ciphertext)?;
            if is_replicated(&ciphertext.key) {
                self.check_decrypts(&self.other, 0, ciphertext)?;
            }
        }
        Ok(())
    }

    fn check_decrypts(&self, cluster: &Cluster, node: usize, ciphertext: &Ciphertext) -> Result<()> {
        let Ciphertext { key, blob, .. } = ciphertext;
        let decrypted = self.call(cluster, node, "Decrypt", json!({ "CiphertextBlob": blob }));
        // Only a response about the key or the ciphertext shows a loss. A timeout does not.
        if let Err(error) = &decrypted {
            let text = format!("{error:#}");
            ensure!(LOSS_CODES.iter().any(|code| text.contains(code)), "failed to decrypt with {key}: {text}");
        }

        let is_right = decrypted.as_ref().is_ok_and(|response| response["Plaintext"] == PLAINTEXT);
        let kind = if is_replicated(key) { "multi" } else { "single" };
        ensure!(is_right, "material of a {kind}-Region key is lost: {key} in {}: {decrypted:?}", cluster.region());
        Ok(())
    }

    fn keys(&self) -> BTreeSet<String> {
        self.ciphertexts.iter().map(|ciphertext| ciphertext.key.clone()).collect()
    }

    fn has(&self, key: &str) -> bool {
        self.kms("DescribeKey", json!({ "KeyId": key })).is_ok()
    }

    fn kms(&self, operation: &str, request: Value) -> Result<Value> {
        self.call(&self.cluster, self.active, operation, request)
    }

    fn call(&self, cluster: &Cluster, node: usize, operation: &str, request: Value) -> Result<Value> {
        Endpoint::new(&self.runtime, cluster, node).call("kms", operation, request)
    }
}

fn is_replicated(key: &str) -> bool {
    key.starts_with("mrk-")
}

fn restart(cluster: &mut Cluster, node: usize) -> Result<()> {
    cluster.kill(node)?;
    cluster.run(node)?;
    cluster.wait_ready(node)
}

/// Retries a step until it succeeds. Returns its error if it never does.
pub(super) fn retry<T>(step: impl Fn() -> Result<T>) -> Result<T> {
    until("the step", TIMEOUT, || step().ok()).or_else(|_| step())
}
