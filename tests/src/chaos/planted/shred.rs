//! The keyring's epochs are shredded while a node is away, which still has them.

use crate::chaos::{ChaosRun, Scenario, leak};
use crate::{ACCOUNT, program, thief, until};
use anyhow::{Context as _, Result, ensure};
use crypto::{KeyFileSeal, KeyIdentity, RecordOwner, Vault};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

/// Number of responses to wait for before.
const CALLS: usize = 200;
/// Timeout for a shred run, which seals every record anew.
const SHRED_TIMEOUT: Duration = Duration::from_secs(120);
/// Time for which the node is away after the others have dropped the epochs. A run that does not wait for the node ends meanwhile.
const AWAY: Duration = Duration::from_secs(2);

/// After the run, no keyring on any disk decrypts a record from before.
pub(super) struct Shredding;

impl Scenario for Shredding {
    fn name(&self) -> &'static str {
        "shredding"
    }

    fn description(&self) -> &'static str {
        "deleted keys are shredded while a node is away"
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        run.wait_responses(CALLS)?;
        let owner = KeyIdentity {
            partition: "aws".to_owned(),
            region: run.cluster().region().to_owned(),
            account: ACCOUNT.to_owned(),
            key_id: "00000000-0000-4000-8000-000000000000".to_owned(),
            material_version: 1,
        };
        let record = keyrings(run)?.first().context("a keyring")?.new_key_material(&owner)?;
        let owner = RecordOwner::KeyMaterial(owner);
        let count_decrypting = |run: &ChaosRun| -> Result<usize> {
            Ok(keyrings(run)?.iter().filter(|vault| vault.reseal(&owner, &record).is_ok()).count())
        };
        ensure!(count_decrypting(run)? == 3, "the keyrings do not open the record before the run");

        let away = run.follower()?;
        run.kill(away)?;
        let node = run.cluster().wait_leader()?;
        let mut shred = Command::new(program())
            .args(["operator", "shred", "--node"])
            .arg(&run.cluster().zones()[node].data)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()?;

        // The keyring reaches version 3 by two changes: the run adds an epoch, and drops the previous ones.
        let others_are_done =
            || (run.cluster().document(node).ok()?["keyring_needed"].as_u64() >= Some(3)).then_some(());
        until("the others have dropped the epochs", SHRED_TIMEOUT, others_are_done)?;
        run.run_for(AWAY);

        // A correct run still waits for the node. If the run has ended, the node stays down and keeps its old epochs.
        if shred.try_wait()?.is_none() {
            run.start(away)?;
            run.wait_ready(away)?;
        }
        let ended = until("the run ends", SHRED_TIMEOUT, || shred.try_wait().ok()?)?;
        ensure!(ended.success(), "the run failed");

        let count = count_decrypting(run)?;
        if count > 0 {
            run.violation(format!("I20: after a shred run, {count} keyrings open a record from before"));
        }
        run.observe(format!("node {away} was away during a shred run"));
        Ok(())
    }
}

/// Decrypts every keyring in the directories of the nodes.
fn keyrings(run: &ChaosRun) -> Result<Vec<Vault>> {
    let mut files = Vec::<PathBuf>::new();
    let mut seals = Vec::new();
    for zone in run.cluster().zones() {
        seals.push(KeyFileSeal::open(&zone.seal)?);
        files.extend(leak::files(&zone.data)?);
    }
    thief::keyrings(&files, &seals, run.cluster().region())
}
