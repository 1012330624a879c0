//! Protects a process that holds keys: its memory reaches no disk, other users cannot read its files, and a panic prints no
//! values.

use crate::{Config, NodeError};
use crypto::LockedMemory;
use rustix::fs::Mode;
use rustix::process::{
    DumpableBehavior, Pid, Resource, Rlimit, Signal, getppid, set_dumpable_behavior, set_parent_process_death_signal,
    setrlimit, umask,
};
use std::io::Write as _;

/// Hardens the process. Call it before starting any thread or creating any file.
///
/// # Errors
/// When a system call fails. A process that holds keys must not continue then.
pub fn harden() -> std::io::Result<()> {
    setrlimit(Resource::Core, Rlimit { current: Some(0), maximum: Some(0) })?;
    set_dumpable_behavior(DumpableBehavior::NotDumpable)?;
    umask(Mode::RWXG | Mode::RWXO);

    // A node's heap is small and spread out: in pages of 2 MiB it takes three times the memory. Not every kernel has them.
    let _ = rustix::thread::disable_transparent_huge_pages(true);

    std::panic::set_hook(Box::new(|panic| {
        metrics::counter!("lockstep_panics_total").increment(1);
        // The location alone: the payload may hold secrets.
        let place = panic.location().map_or_else(|| "unknown".to_owned(), ToString::to_string);
        if tracing::dispatcher::has_been_set() {
            tracing::error!(place, "panic");
        } else {
            let _ = writeln!(std::io::stderr(), "lockstep: panic at {place}");
        }
    }));
    Ok(())
}

/// Locks the memory of keys, and warns of ways in which memory could reach a disk.
///
/// # Errors
/// [`NodeError::Refused`] when memory cannot be locked and the configuration asks for it.
pub(crate) fn guard_memory(config: &Config) -> Result<(), NodeError> {
    let memory = crypto::reserve_locked_memory();
    measure();
    if let Some(text) = unlocked_memory_warning(&memory) {
        if config.process.require_locked_memory {
            return Err(NodeError::Refused(format!("{text} ([process] require_locked_memory = true)")));
        }
        tracing::warn!("{text}");
    }

    let swap = swap_bytes();
    if swap > 0 {
        tracing::warn!(
            swap_bytes = swap,
            "this machine swaps: data of requests and responses may be written to its swap device. Switch swap off, or forbid \
             it to this service (MemorySwapMax=0)"
        );
    }
    Ok(())
}

/// A warning when memory of keys is not locked.
fn unlocked_memory_warning(memory: &LockedMemory) -> Option<String> {
    let LockedMemory { locked_bytes, unlocked_bytes, refusal } = memory;
    let refusal = refusal.as_ref()?;
    Some(format!(
        "{unlocked_bytes} bytes of the memory of keys cannot be locked, {locked_bytes} are; the system's error: {refusal}. \
         Raise the limit of locked memory to 1 MiB or more (LimitMEMLOCK=, ulimit -l)"
    ))
}

/// Sets the gauges of locked and unlocked memory.
#[allow(clippy::cast_precision_loss, reason = "a gauge is a float")]
pub(crate) fn measure() {
    let LockedMemory { locked_bytes, unlocked_bytes, .. } = crypto::locked_memory();
    metrics::gauge!("lockstep_key_memory_locked_bytes").set(locked_bytes as f64);
    metrics::gauge!("lockstep_key_memory_unlocked_bytes").set(unlocked_bytes as f64);
    metrics::gauge!("lockstep_swap_size_bytes").set(swap_bytes() as f64);
}

/// The size of the machine's swap devices. 0 also where a service manager hides them.
fn swap_bytes() -> u64 {
    std::fs::read_to_string("/proc/swaps").map_or(0, |swaps| sum_of_swaps(&swaps))
}

/// The third column of proc_swaps(5), below its heading, in kB.
fn sum_of_swaps(swaps: &str) -> u64 {
    let sizes = swaps.lines().skip(1).filter_map(|line| line.split_whitespace().nth(2)?.parse::<u64>().ok());
    sizes.sum::<u64>() * 1024
}

/// Asks the system to end this process with SIGTERM when its parent ends. `parent` is the expected parent's id.
///
/// # Errors
/// When the parent has already exited, or a system call fails.
pub fn die_with_parent(parent: u32) -> std::io::Result<()> {
    set_parent_process_death_signal(Some(Signal::TERM))?;
    // No signal comes if the parent ended before the call above, so check afterwards.
    let expected = i32::try_from(parent).ok().and_then(Pid::from_raw);
    if expected.is_none() || getppid() != expected {
        return Err(std::io::Error::other("the process that started this one has ended"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::process::{dumpable_behavior, getrlimit};

    #[test]
    fn unlocked_memory_is_reported_with_its_remedy() {
        let memory = |refusal: Option<&str>| LockedMemory {
            locked_bytes: 65_536,
            unlocked_bytes: 458_752,
            refusal: refusal.map(str::to_owned),
        };
        assert_eq!(unlocked_memory_warning(&memory(None)), None);
        let text = unlocked_memory_warning(&memory(Some("Cannot allocate memory"))).expect("a complaint");
        for part in ["458752 bytes", "65536 are", "Cannot allocate memory", "LimitMEMLOCK="] {
            assert!(text.contains(part), "{part} is missing in {text}");
        }
    }

    #[test]
    fn swap_devices_are_added_up() {
        let heading = "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n";
        for (lines, expected) in [
            ("", 0),
            ("/dev/dm-1 partition\t8388604\t\t0\t\t-2\n", 8_388_604 * 1024),
            ("/a file 4 0 -2\n/b file 8 0 -3\n", 12 * 1024),
        ] {
            assert_eq!(sum_of_swaps(&format!("{heading}{lines}")), expected, "{lines}");
        }
        assert_eq!(sum_of_swaps(""), 0);
    }

    #[test]
    fn a_hardened_process_leaves_no_core() {
        harden().expect("the system agrees");
        assert_eq!(getrlimit(Resource::Core).current, Some(0));
        assert_eq!(dumpable_behavior().expect("asked"), DumpableBehavior::NotDumpable);
        assert_eq!(umask(Mode::RWXG | Mode::RWXO), Mode::RWXG | Mode::RWXO);
    }
}
