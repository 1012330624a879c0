//! All nodes lose power at once. A majority must have synced every acknowledged write.

use crate::NodeOptions;
use crate::chaos::scenarios::{exists_at, write_at};
use crate::chaos::shim::Faults;
use crate::chaos::{ChaosRun, Scenario, Setup};
use crate::scratch;
use anyhow::{Result, ensure};

/// Faults of each node's disk, and its data directory.
#[derive(Default)]
pub(super) struct Disks {
    pub(super) faults: Vec<Faults>,
    directory: Option<tempfile::TempDir>,
}

impl Disks {
    /// Gives every node a disk that loses unsynced writes in a power cut.
    pub(super) fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        let directory = scratch();
        setup.options.each.resize_with(setup.options.nodes, NodeOptions::default);
        for (number, node) in setup.options.each.iter_mut().enumerate() {
            let data = directory.path().join(format!("data-{number}"));
            let faults = Faults::new(&directory.path().join(format!("control-{number}")), &data)?;
            faults.track_writes();
            node.environment.extend(faults.environment());
            node.data = Some(data);
            self.faults.push(faults);
        }
        self.directory = Some(directory);
        Ok(())
    }
}

/// A power cut of all nodes.
#[derive(Default)]
pub(super) struct Outage {
    disks: Disks,
}

impl Scenario for Outage {
    fn name(&self) -> &'static str {
        "outage"
    }

    fn description(&self) -> &'static str {
        "the power of all nodes fails at once"
    }

    fn loses_records(&self) -> bool {
        true
    }

    fn prepare(&mut self, setup: &mut Setup) -> Result<()> {
        self.disks.prepare(setup)
    }

    fn run(&mut self, run: &mut ChaosRun) -> Result<()> {
        // A restart syncs what a node has so far. Nodes that lose their bootstrap never serve again, which would show no lost write.
        run.restart_each()?;
        run.wait_responses(200)?;
        let written = write_at(run, run.cluster().wait_leader()?)?;
        for node in 0..3 {
            run.kill(node)?;
        }

        let mut writes = 0;
        for disk in &self.disks.faults {
            writes += disk.cut_power()?.writes;
        }
        ensure!(writes > 0, "the fault did nothing: every write was synced");
        run.observe(format!("the outage took {writes} writes that were not synced"));

        for node in 0..3 {
            run.start(node)?;
        }
        for node in 0..3 {
            run.wait_ready(node)?;
        }
        if !exists_at(run, run.cluster().wait_leader()?, &written)? {
            run.abort(format!("I1: the outage lost an acknowledged write: {written:?}"));
            return Ok(());
        }
        run.wait_responses(300)
    }
}
