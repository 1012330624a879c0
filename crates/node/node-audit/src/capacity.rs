//! The space for a node's audit trails: `[limits] audit_bytes`, unless its disk cannot hold that much.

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
    let usable = size.saturating_sub(margin);
    if configured.audit_bytes < usable {
        return configured.audit_bytes;
    }

    // The configured limit is never reached, so a flood would fill the disk.
    let affordable = (archive.bytes() + free).saturating_sub(margin);
    SmallDisk { usable, affordable, inherited: archive.inherited_bytes() }.capacity()
}

/// All in bytes.
struct SmallDisk {
    usable: u64,
    /// The size of the trails at which the free space nears the reserve.
    affordable: u64,
    inherited: u64,
}

impl SmallDisk {
    fn capacity(&self) -> u64 {
        let base = (self.usable / limits::AUDIT_DISK_DIVISOR).max(limits::AUDIT_SMALL_DISK_BYTES_MIN);
        // Releases up to 0.3.0 ignore the disk's size, and an upgrade must not delete what they have kept.
        self.affordable.clamp(base, base.saturating_add(self.inherited))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inherited_records_stay_while_the_disk_has_room() {
        for (inherited, affordable, expected) in [(0, 900, 250), (0, 9, 250), (600, 900, 850), (600, 500, 500)] {
            let disk = SmallDisk { usable: 1_000 << 20, affordable: affordable << 20, inherited: inherited << 20 };
            assert_eq!(disk.capacity(), expected << 20, "{inherited} MiB inherited, {affordable} affordable");
        }
    }
}
