//! The limits that the system sets for this process: open files and memory.

use crate::base::limits;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::path::Path;
use std::sync::LazyLock;

/// Raises the soft limit of open files to the hard one, and fits caches and buffers to the memory limit.
pub(crate) fn adapt() {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    if let Err(cause) = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }) {
        tracing::warn!(%cause, "failed to raise the limit of open files");
    }
    if let Some(bytes) = memory_limit().filter(|bytes| *bytes < limits::MEMORY_BYTES_FULL) {
        tracing::info!(bytes, "sized caches and buffers for the cgroup's memory limit");
        access::memory::scale(bytes, limits::MEMORY_BYTES_FULL);
    }
}

/// The number of connections that clients may have, and how an operator gets more.
pub(crate) fn connections(configured: usize) -> (usize, &'static str) {
    connections_within(configured, getrlimit(Resource::Nofile).current, usable_memory())
}

/// The number of connections that clients may have beside a port for revocation lists. That port gets a quarter of the room beyond
/// [`limits::CONNECTIONS_EXPECTED`].
pub(crate) fn connections_beside_revocation(configured: usize) -> usize {
    let (room, _) = connections(usize::MAX);
    let reserved = room.saturating_sub(limits::CONNECTIONS_EXPECTED) / 4;
    configured.min(room - reserved.min(limits::REVOCATION_CONNECTIONS_MAX))
}

/// The default number of connections from one address. It is high, because that may be a load balancer that is no trusted proxy.
pub(crate) fn connections_per_address(total: usize) -> usize {
    (total / 4 * 3).max(limits::CONNECTIONS_PER_ADDRESS_DEFAULT_MIN)
}

/// The memory for streams of changes, in bytes: a quarter of the node's.
pub(crate) fn streams_bytes() -> usize {
    let bytes = usable_memory().unwrap_or(limits::MEMORY_BYTES_FULL) / 4;
    usize::try_from(bytes).unwrap_or(usize::MAX)
}

fn connections_within(configured: usize, files: Option<u64>, memory: Option<u64>) -> (usize, &'static str) {
    let count = |bound: Option<u64>| bound.and_then(|bound| usize::try_from(bound).ok()).unwrap_or(usize::MAX);
    let by_files = files.map(|files| files - limits::FILES_RESERVED.min(files / 2));
    let by_memory = memory.map(|bytes| bytes / limits::CONNECTION_BYTES);
    let bounds = [
        (configured, "raise [limits] connections"),
        (count(by_files), "raise the hard limit of open files (LimitNOFILE=, ulimit -Hn), and restart the node"),
        (count(by_memory), "add memory or raise the memory limit, and restart the node"),
    ];
    bounds.into_iter().min_by_key(|(bound, _)| *bound).expect("there are three")
}

/// The memory of the machine, or the limit of the cgroup if that is lower, in bytes.
fn usable_memory() -> Option<u64> {
    // The systemd unit hides /proc/meminfo.
    let machine = nix::sys::sysinfo::sysinfo().ok().map(|info| info.ram_total());
    [machine, memory_limit()].into_iter().flatten().min()
}

/// The memory limit of this process's cgroup at its start, in bytes.
pub(crate) fn memory_limit() -> Option<u64> {
    static LIMIT: LazyLock<Option<u64>> = LazyLock::new(|| {
        cgroup_limit(&std::fs::read_to_string("/proc/self/cgroup").ok()?, Path::new("/sys/fs/cgroup"))
    });
    *LIMIT
}

/// The lowest limit of a cgroup and its ancestors, in version 1 or 2 of cgroups(7). A container may see its own cgroup as the root.
fn cgroup_limit(memberships: &str, root: &Path) -> Option<u64> {
    /// Version 1 writes "no limit" as a number near 2^63.
    const UNLIMITED: u64 = 1 << 62;

    let mut files = Vec::new();
    for line in memberships.lines() {
        // A line is `ID:CONTROLLERS:/PATH`. Version 2 names no controllers.
        let Some((controllers, path)) = line.split_once(':').and_then(|(_, rest)| rest.split_once(":/")) else {
            continue;
        };
        let (mount, names): (_, &[&str]) = match controllers {
            "" => (root.to_owned(), &["memory.max", "memory.high"]),
            _ if controllers.split(',').any(|name| name == "memory") => {
                (root.join("memory"), &["memory.limit_in_bytes"])
            }
            _ => continue,
        };
        for group in Path::new(path).ancestors() {
            files.extend(names.iter().map(|name| mount.join(group).join(name)));
        }
    }

    let read = |file| std::fs::read_to_string(file).ok()?.trim().parse::<u64>().ok();
    files.into_iter().filter_map(read).filter(|bytes| *bytes < UNLIMITED).min()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_stay_below_the_limits_of_the_system() {
        for (files, memory, expected, fix) in [
            (None, None, 10_000, "[limits]"),
            (Some(524_288), Some(4 << 30), 10_000, "[limits]"),
            (Some(4_096), None, 3_072, "open files"),
            (Some(1_024), None, 512, "open files"),
            (Some(524_288), Some(256 << 20), 2_730, "memory"),
        ] {
            let (count, advice) = connections_within(10_000, files, memory);
            assert!(count == expected && advice.contains(fix), "{files:?} {memory:?}: {count}, {advice}");
        }
    }

    #[test]
    fn the_lowest_limit_of_a_cgroup_and_its_ancestors_holds() {
        let root = tempfile::tempdir().unwrap();
        for (file, text) in [
            ("a/memory.max", "300\n"),
            ("a/b/memory.max", "max\n"),
            ("a/c/memory.high", "200\n"),
            ("memory/memory.limit_in_bytes", "9223372036854771712\n"),
            ("memory/d/memory.limit_in_bytes", "100\n"),
        ] {
            let file = root.path().join(file);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
        for (memberships, expected) in [
            ("0::/\n", None),
            ("0::/a/b\n", Some(300)),
            ("0::/a/c\n", Some(200)),
            ("5:cpu:/d\n4:memory:/e\n0::/\n", None),
            ("4:cpu,memory:/d/hidden\n0::/\n", Some(100)),
        ] {
            assert_eq!(cgroup_limit(memberships, root.path()), expected, "{memberships}");
        }
    }
}
