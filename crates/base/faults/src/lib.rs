//! Fault injection for tests: crash points, planted bugs, and seeded random numbers.
//!
//! The product is built without the feature `inject`. Then every function here is empty and compiled away. With the feature,
//! `lockstep-faulty` and the simulation choose the faults at run time: see [`CRASH_VARIABLE`] and [`BUG_VARIABLE`]. Tests share one build
//! with the feature, whose `lockstep` reads no such variable. `cargo xtask package` checks that its program contains none of this.

mod bug;
#[cfg(feature = "inject")]
mod inject;

pub use bug::Bug;
#[cfg(feature = "inject")]
pub use inject::{
    BUG_VARIABLE, CRASH_MESSAGE, CRASH_VARIABLE, NEXT_VERSION_VARIABLE, SLOW_VARIABLE, arm_from_environment, dice,
    plant, seed_thread_rng,
};

/// True if this build can inject faults.
pub const COMPILED_IN: bool = cfg!(feature = "inject");

/// A crash point: a test can end the process here without a flush, like a power cut. Names are dotted paths such as
/// `store.append.written`. Each is used in one place.
#[inline(always)]
pub fn point(name: &'static str) {
    #[cfg(feature = "inject")]
    inject::pass(name);
    #[cfg(not(feature = "inject"))]
    let _ = name;
}

/// True if `bug` is planted in this process. The constant `false` in the product.
#[inline(always)]
pub fn planted(bug: Bug) -> bool {
    #[cfg(feature = "inject")]
    return inject::is_planted(bug);
    #[cfg(not(feature = "inject"))]
    {
        let _ = bug;
        false
    }
}

/// True if this process stands for the next version, which knows one more feature level. The constant `false` in the product.
#[inline(always)]
pub fn is_next_version() -> bool {
    #[cfg(feature = "inject")]
    return inject::is_next_version();
    #[cfg(not(feature = "inject"))]
    false
}

/// Fills `bytes` with seeded random numbers, if a simulation has seeded this thread. Otherwise returns `false` and leaves `bytes`
/// unchanged, as always in the product.
#[inline(always)]
pub fn seeded(bytes: &mut [u8]) -> bool {
    #[cfg(feature = "inject")]
    return inject::fill_seeded(bytes);
    #[cfg(not(feature = "inject"))]
    {
        let _ = bytes;
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(not(feature = "inject"))]
    #[test]
    fn nothing_can_be_broken_in_the_product() {
        const { assert!(!COMPILED_IN) };
        assert!(Bug::ALL.iter().all(|bug| !planted(*bug)));
        let mut bytes = [7; 4];
        assert!(!seeded(&mut bytes));
        assert_eq!(bytes, [7; 4]);
        point("faults.tests");
    }

    #[cfg(feature = "inject")]
    #[test]
    fn the_same_seed_gives_the_same_bytes() {
        let generate = |seed| {
            seed_thread_rng(Some(seed));
            let mut bytes = [0; 16];
            assert!(seeded(&mut bytes));
            seed_thread_rng(None);
            bytes
        };
        assert_eq!(generate(1), generate(1));
        assert_ne!(generate(1), generate(2));
        assert!(!seeded(&mut [0; 4]), "the seed was removed");
    }
}
