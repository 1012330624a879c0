//! The space for a node's audit trails: `[limits] audit_bytes`, unless that leaves too little of its disk for data.

use crate::limits;
use audit_trail::Archive;
use node_config::Limits;
use node_disk::space::size_and_free;

/// Returns the space in bytes. Reads the disk.
pub(crate) fn capacity(archive: &Archive, configured: &Limits) -> u64 {
    // Some file systems state no size.
    let disk = size_and_free(archive.directory()).filter(|(size, _)| *size > 0);
    let Some((size, free)) = disk else { return configured.audit_bytes };

    // A node holds its reserve in a file, and needs as much free space again to accept writes.
    let margin = configured.disk_reserve_bytes.saturating_mul(2);
    let disk =
        Disk { usable: size.saturating_sub(margin), affordable: (archive.bytes() + free).saturating_sub(margin) };
    disk.capacity(configured.audit_bytes, || archive.inherited_bytes())
}

/// All in bytes.
struct Disk {
    usable: u64,
    /// The size of the trails at which the free space nears the reserve.
    affordable: u64,
}

impl Disk {
    /// `inherited` returns the size of the trails when the disk first limited them.
    fn capacity(&self, configured: u64, inherited: impl FnOnce() -> u64) -> u64 {
        let quarter = self.usable / limits::AUDIT_DISK_DIVISOR;
        let part = if configured < self.usable { self.usable / limits::AUDIT_LARGE_DISK_DIVISOR } else { quarter };
        let base = part.max(limits::AUDIT_SMALL_DISK_BYTES_MIN);
        if configured <= base {
            return configured;
        }

        // An upgrade deletes what an earlier release has kept only as far as it takes to leave a quarter free.
        self.affordable.saturating_sub(quarter).clamp(base, base.saturating_add(inherited())).min(configured)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All in MiB, on a disk with 1,000 usable ones.
    fn capacity(configured: u64, inherited: u64, affordable: u64) -> u64 {
        let disk = Disk { usable: 1_000 << 20, affordable: affordable << 20 };
        disk.capacity(configured << 20, || inherited << 20) >> 20
    }

    #[test]
    fn records_leave_half_of_every_disk() {
        for (configured, expected) in [(100, 100), (500, 500), (999, 500), (1_000, 250), (4_096, 250)] {
            assert_eq!(capacity(configured, 0, 1_000), expected, "{configured}");
        }
    }

    #[test]
    fn inherited_records_stay_while_a_quarter_is_free() {
        for (configured, inherited, affordable, expected) in [
            (4_096, 0, 9, 250),
            (4_096, 400, 1_000, 650),
            (4_096, 600, 900, 650),
            (4_096, 600, 400, 250),
            (700, 700, 1_000, 700),
            (999, 999, 1_000, 750),
        ] {
            assert_eq!(capacity(configured, inherited, affordable), expected, "{inherited} of {configured}");
        }
    }
}
