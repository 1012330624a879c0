//! The processor time and the memory of servers. Unlike a throughput, processor time per call does not depend on the
//! speed of the load generator.

use crate::report::median;
use anyhow::{Context, Result};
use std::time::{Duration, Instant};
use tests::Cluster;

/// Linux counts processor time in hundredths of a second, whatever the kernel's own clock is.
const TICKS_PER_SECOND: f64 = 100.0;

/// The processes that serve a load.
pub(crate) struct Servers {
    pids: Vec<u32>,
}

impl Servers {
    pub(crate) fn new(pids: Vec<u32>) -> Self {
        Self { pids }
    }

    /// Returns the nodes of a cluster, which must all be running.
    pub(crate) fn of(cluster: &Cluster) -> Self {
        Self::new(cluster.pids())
    }

    /// Returns the processor time of all servers since their start.
    pub(crate) fn processor_seconds(&self) -> Result<f64> {
        Ok(self.pids.iter().map(|pid| processor_ticks(*pid)).sum::<Result<f64>>()? / TICKS_PER_SECOND)
    }

    /// Waits for `time`. Returns the processor time of all servers meanwhile, in percent of a core.
    pub(crate) async fn percent_of_core(&self, time: Duration) -> Result<f64> {
        let before = self.processor_seconds()?;
        let begun = Instant::now();
        tokio::time::sleep(time).await;
        Ok(100.0 * (self.processor_seconds()? - before) / begun.elapsed().as_secs_f64())
    }

    /// Returns the median resident memory of the servers, in MiB.
    pub(crate) fn resident_mib(&self) -> Result<f64> {
        let each = self.pids.iter().copied().map(resident_mib).collect::<Result<Vec<f64>>>()?;
        Ok(median(each))
    }
}

/// Returns the processor time of all threads since the start of the process, in user and system mode.
fn processor_ticks(pid: u32) -> Result<f64> {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).context("a server that runs")?;
    // The program's name is in parentheses and may contain spaces. utime and stime are fields 14 and 15, and the state
    // is field 3.
    let fields = stat.rsplit_once(") ").context("stat names the program")?.1;
    let ticks = fields.split(' ').skip(11).take(2).map(|ticks| ticks.parse::<f64>());
    Ok(ticks.sum::<Result<f64, _>>()?)
}

/// Returns the resident memory of a process, in MiB.
pub(crate) fn resident_mib(pid: u32) -> Result<f64> {
    memory_mib(pid, "VmRSS:")
}

/// Returns a field of proc_pid_status(5), in MiB.
pub(crate) fn memory_mib(pid: u32, field: &str) -> Result<f64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    let line = status.lines().find_map(|line| line.strip_prefix(field)).context("a process has resident memory")?;
    Ok(line.trim_end_matches("kB").trim().parse::<f64>()? / 1024.0)
}
