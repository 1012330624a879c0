//! Locked memory for cached keys. The pages contain nothing else and are locked, so that keys are never written to swap. A key is
//! wiped when it is dropped, and its place is reused.
//!
//! The pages are never freed. So safe Rust is enough: a place is a `&'static mut` to 32 bytes that moves between the free list
//! and a key. If the system fails to lock a page, it is used anyway, and [`locked_memory`] reports it to the operator.
//!
//! `docs/decisions/0018-keys-in-locked-pages-and-freed-memory-wiped.md` has the reasons.

use crate::limits::{LOCKED_BYTES_PER_GROWTH, LOCKED_BYTES_RESERVED};
use std::ops::Deref;
use std::sync::{Mutex, PoisonError};
use zeroize::Zeroize as _;

/// The state of the memory for keys, in bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LockedMemory {
    /// Locked memory, which is never swapped.
    pub locked_bytes: usize,
    /// Memory that the system failed to lock.
    pub unlocked_bytes: usize,
    /// The system's last error.
    pub refusal: Option<String>,
}

/// The state of this process's memory for keys.
pub fn locked_memory() -> LockedMemory {
    with_arena(|arena| arena.status.clone())
}

/// Locks the memory for the keyring and the caches at once, so that a limit that is too low is detected at the start.
pub fn reserve_locked_memory() -> LockedMemory {
    with_arena(|arena| {
        while arena.status.locked_bytes + arena.status.unlocked_bytes < LOCKED_BYTES_RESERVED {
            arena.grow(lock);
        }
        arena.status.clone()
    })
}

type Place = &'static mut [u8; 32];

static ARENA: Mutex<Arena> = Mutex::new(Arena::empty());

/// The places of all keys of this process.
struct Arena {
    /// Free places. All zero.
    free_locked: Vec<Place>,
    /// Free places. All zero. Used only if no locked one is free.
    free_unlocked: Vec<Place>,
    status: LockedMemory,
}

impl Arena {
    const fn empty() -> Self {
        let status = LockedMemory { locked_bytes: 0, unlocked_bytes: 0, refusal: None };
        Self { free_locked: Vec::new(), free_unlocked: Vec::new(), status }
    }

    fn take(&mut self) -> LockedKey {
        if self.free_locked.is_empty() && self.free_unlocked.is_empty() {
            self.grow(lock);
        }

        let (place, is_locked) = match self.free_locked.pop() {
            Some(place) => (place, true),
            None => (self.free_unlocked.pop().expect("the arena has just grown"), false),
        };
        LockedKey { place: Some(place), is_locked }
    }

    /// Adds new pages.
    fn grow(&mut self, lock: impl FnOnce(&[u8]) -> Result<(), String>) {
        let page = region::page::size();
        let size = LOCKED_BYTES_PER_GROWTH.next_multiple_of(page);
        // The allocation is not page-aligned. One extra page leaves room to start at a page boundary.
        let memory = vec![0_u8; size + page].leak();
        let first_page = memory.as_ptr().align_offset(page);
        let pages = &mut memory[first_page..first_page + size];

        let list = match lock(pages) {
            Ok(()) => {
                self.status.locked_bytes += size;
                &mut self.free_locked
            }
            Err(refusal) => {
                self.status.unlocked_bytes += size;
                self.status.refusal = Some(refusal);
                &mut self.free_unlocked
            }
        };

        let (places, rest) = pages.as_chunks_mut::<32>();
        assert!(rest.is_empty(), "a page is a multiple of 32 bytes");
        list.extend(places);
    }
}

/// Locks whole pages. They stay locked.
fn lock(pages: &[u8]) -> Result<(), String> {
    let guard = region::lock(pages.as_ptr(), pages.len()).map_err(|cause| cause.to_string())?;
    std::mem::forget(guard); // dropping it would unlock the pages
    Ok(())
}

fn with_arena<T>(run: impl FnOnce(&mut Arena) -> T) -> T {
    // Only the allocator could panic under this lock, and the lists are consistent at every step.
    run(&mut ARENA.lock().unwrap_or_else(PoisonError::into_inner))
}

/// A key of 256 bits in locked memory. Wiped when dropped. Has no `Debug`.
pub(crate) struct LockedKey {
    /// `None` only during `drop`.
    place: Option<Place>,
    is_locked: bool,
}

impl LockedKey {
    /// A copy of `key`. The caller must wipe the original.
    pub(crate) fn new(key: &[u8; 32]) -> Self {
        let mut own = with_arena(Arena::take);
        own.place.as_deref_mut().expect(HAS_PLACE).copy_from_slice(key);
        own
    }
}

const HAS_PLACE: &str = "a key has its place until it is dropped";

impl Clone for LockedKey {
    fn clone(&self) -> Self {
        Self::new(self)
    }
}

impl Deref for LockedKey {
    type Target = [u8; 32];

    fn deref(&self) -> &[u8; 32] {
        self.place.as_deref().expect(HAS_PLACE)
    }
}

impl Drop for LockedKey {
    fn drop(&mut self) {
        let place = self.place.take().expect(HAS_PLACE);
        place.zeroize();
        with_arena(|arena| match self.is_locked {
            true => arena.free_locked.push(place),
            false => arena.free_unlocked.push(place),
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `VmLck` of proc_pid_status(5), in bytes.
    fn locked_by_the_system() -> usize {
        let status = std::fs::read_to_string("/proc/self/status").unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix("VmLck:")).unwrap();
        line.trim().strip_suffix(" kB").unwrap().trim().parse::<usize>().unwrap() * 1024
    }

    #[test]
    fn reserved_memory_is_locked_by_the_system() {
        let status = reserve_locked_memory();
        assert!(status.locked_bytes >= LOCKED_BYTES_RESERVED, "the limit of locked memory is too low: {status:?}");
        assert!(locked_by_the_system() >= status.locked_bytes);
        assert_eq!(status.unlocked_bytes, 0);
    }

    #[test]
    fn a_key_is_wiped_and_its_place_used_again() {
        let mut arena = Arena::empty();
        arena.grow(|_| Ok(()));
        let places = arena.free_locked.len();
        assert_eq!(places, LOCKED_BYTES_PER_GROWTH / 32);
        let key = LockedKey::new(&[7; 32]);
        let copy = key.clone();
        assert_eq!((*key, *copy), ([7; 32], [7; 32]));
        assert!(key.is_locked);
        let address = key.as_ptr();
        drop(key);
        with_arena(|arena| {
            let place = arena.free_locked.iter().find(|place| place.as_ptr() == address);
            assert!(place.is_none_or(|place| **place == [0; 32]), "wiped, or another test's by now");
        });
        assert_eq!(*copy, [7; 32], "the copy is its own");
    }

    #[test]
    fn locked_memory_is_used_first_and_a_failure_is_reported() {
        let mut arena = Arena::empty();
        arena.grow(|_| Err("no more".to_owned()));
        assert_eq!(arena.status.refusal.as_deref(), Some("no more"));
        assert_eq!(arena.status.unlocked_bytes, LOCKED_BYTES_PER_GROWTH);
        arena.grow(|pages| {
            assert_eq!(pages.as_ptr().align_offset(region::page::size()), 0, "whole pages");
            Ok(())
        });
        let first: Vec<_> = (0..LOCKED_BYTES_PER_GROWTH / 32).map(|_| arena.take()).collect();
        assert!(first.iter().all(|key| key.is_locked));
        let next = arena.take();
        assert!(!next.is_locked);
        // These places belong to another arena and must not be returned to the process's one.
        std::mem::forget((first, next));
    }
}
