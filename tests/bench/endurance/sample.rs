//! The resources that a node uses at one moment.

use crate::cost::{memory_mib, resident_mib};
use crate::size::{SNAPSHOTS, UNFINISHED_SNAPSHOT, disk_mib};
use anyhow::{Context as _, Result, ensure};
use std::fmt;
use std::path::Path;
use tests::Zone;

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Sample {
    pub(super) resident_mib: f64,
    /// The most since the start of the process, so it covers the time between samples.
    pub(super) resident_peak_mib: f64,
    /// Includes sockets.
    pub(super) open_files: f64,
    /// The data directory without `snapshot_mib`. The live rows in the database are a constant part of it.
    pub(super) disk_mib: f64,
    /// The audit records' part of `disk_mib`.
    pub(super) audit_mib: f64,
    /// The copies of the live data: one snapshot, and its successor while that is written.
    pub(super) snapshot_mib: f64,
}

impl Sample {
    pub(super) fn take(zone: &Zone, pid: u32) -> Result<Self> {
        let snapshot_mib = snapshot_mib(&zone.data.join(SNAPSHOTS))?;
        Ok(Self {
            resident_mib: resident_mib(pid).with_context(|| format!("{} has exited", zone.name))?,
            resident_peak_mib: memory_mib(pid, "VmHWM:")?,
            open_files: open_files(pid)? as f64,
            disk_mib: disk_mib(&zone.data)? as f64 - snapshot_mib,
            audit_mib: disk_mib(&zone.data.join("audit"))? as f64,
            snapshot_mib,
        })
    }
}

impl fmt::Display for Sample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { resident_mib, resident_peak_mib, open_files, disk_mib, audit_mib, snapshot_mib } = self;
        write!(
            f,
            "{resident_mib:.0} MiB resident (peak {resident_peak_mib:.0}), {open_files} open files, {disk_mib:.0} MiB on disk \
             ({audit_mib} of audit records) beside {snapshot_mib:.0} of snapshots"
        )
    }
}

fn open_files(pid: u32) -> Result<u64> {
    let directory = format!("/proc/{pid}/fd");
    if let Ok(descriptors) = std::fs::read_dir(&directory) {
        return Ok(descriptors.count() as u64);
    }

    // A node is not dumpable, so only root may list its descriptors. The size of the directory is their number.
    let count = std::fs::metadata(&directory)?.len();
    ensure!(count > 0, "cannot count the open files of a node: that needs root, or Linux 6.2");
    Ok(count)
}

/// Counts only one complete snapshot, so that others that stay behind show as growth.
fn snapshot_mib(directory: &Path) -> Result<f64> {
    let mut complete_bytes = 0;
    let mut unfinished_bytes = 0;
    for file in std::fs::read_dir(directory)? {
        let file = file?;
        // The node may rename or remove the file meanwhile.
        let bytes = file.metadata().map_or(0, |metadata| metadata.len());
        if file.file_name() == UNFINISHED_SNAPSHOT {
            unfinished_bytes = bytes;
        } else {
            complete_bytes = bytes.max(complete_bytes);
        }
    }
    Ok((complete_bytes + unfinished_bytes) as f64 / f64::from(1 << 20))
}
