//! The seed of a run. It comes from the commit, so that a rerun repeats it, and each commit tries other cases.
//!
//! `tests/python/seeds.py` computes the same number.

/// The seed of a checkout without git.
const WITHOUT_COMMIT: u64 = 1;

/// Returns `LOCKSTEP_TEST_SEED`, or else the number that the first eight digits of `LOCKSTEP_COMMIT` spell.
///
/// # Panics
/// If the variable that counts is not a number.
pub fn seed() -> u64 {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    if let Some(seed) = variable("LOCKSTEP_TEST_SEED") {
        return seed.parse().expect("LOCKSTEP_TEST_SEED is a decimal number");
    }

    let Some(commit) = variable("LOCKSTEP_COMMIT") else { return WITHOUT_COMMIT };
    let digits = commit.get(..8).unwrap_or(&commit);
    u64::from_str_radix(digits, 16).expect("LOCKSTEP_COMMIT is hexadecimal")
}
