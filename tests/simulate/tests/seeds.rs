//! The simulations in `cargo xtask verify`: a few seeds pass, one seed gives the same run again, and planted bugs are found. `cargo
//! xtask simulate` runs whole batches.

#[path = "../../src/seed.rs"]
mod seed;

use seed::seed;
use std::path::PathBuf;
use std::process::{Command, Output};

/// Maximum number of seeds until one has what a test looks for.
const SEEDS_MAX: u64 = 64;
/// Maximum number of repetitions of a seed on an overloaded machine.
const RUNS_MAX: usize = 4;

/// The program is in the directory of `lockstep-faulty`, because one build creates both.
fn program() -> PathBuf {
    let faulty = std::env::var_os("LOCKSTEP_TEST_FAULTY").expect("LOCKSTEP_TEST_FAULTY: run cargo xtask test");
    PathBuf::from(faulty).with_file_name("simulate")
}

fn simulate(arguments: &[&str]) -> Output {
    let program = program();
    let output = Command::new(&program).args(arguments).output();
    output.unwrap_or_else(|error| panic!("{}: {error}; cargo xtask test builds it", program.display()))
}

fn text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

/// Returns the line with the hashes of a seed.
fn hashes(output: &Output, seed: u64) -> String {
    let text = text(output);
    let line = text.lines().find_map(|line| line.strip_prefix(&format!("seed {seed} chain")));
    line.unwrap_or_else(|| panic!("no hashes of {seed} in {text}")).to_owned()
}

fn check_passes(seed: u64) {
    let output = simulate(&["--first", &seed.to_string()]);
    assert!(output.status.success(), "{}", text(&output));
}

#[test]
fn a_seed_with_voters_passes() {
    // Only even seeds have read replicas.
    check_passes(seed() | 1);
}

#[test]
fn a_seed_with_replicas_passes() {
    check_passes(seed() & !1);
}

/// One timeout in a run uses the real clock: an h2 server remembers a reset stream for one second, and hyper has no setting for
/// it. On an overloaded machine, messages may arrive after this second, so that a run differs. The seed is then run again.
#[test]
fn seeds_hold_and_the_same_seed_gives_the_same_hashes() {
    let output = simulate(&["--first", "1", "--seeds", "2", "--hashes"]);
    assert!(output.status.success(), "{}", text(&output));
    let mut seen = vec![hashes(&output, 1)];
    assert!(seen[0].len() > 130, "both hashes are there: {}", seen[0]);
    assert_ne!(seen[0], hashes(&output, 2));

    // Any two equal runs of the seed are enough.
    for _ in 0..RUNS_MAX {
        let next = hashes(&simulate(&["--first", "1", "--hashes"]), 1);
        if seen.contains(&next) {
            return;
        }
        seen.push(next);
    }
    panic!("no two runs are alike: {seen:?}");
}

/// A seed passes only if its histories are linearizable, and all members end with the same tables.
#[test]
fn fifty_replicas_serve_reads_and_converge() {
    let output = simulate(&["--first", "1", "--replicas", "50"]);
    assert!(output.status.success(), "{}", text(&output));
    assert!(text(&output).contains("50 of 50 read replicas served"), "{}", text(&output));
}

/// Searches for a seed for which `hits` is true, starting with `last_hit`, the last one known. A change of the protocol
/// changes which seeds hit. An outdated `last_hit` only costs time, and the output names the new one.
#[allow(clippy::print_stderr, reason = "it says how to make the test quick again")]
fn search(last_hit: u64, hits: impl Fn(&str) -> bool) {
    let others = (1..=SEEDS_MAX).filter(|seed| *seed != last_hit);
    let hit = std::iter::once(last_hit).chain(others).find(|seed| hits(&seed.to_string()));
    eprintln!("found with seed {}", hit.unwrap_or_else(|| panic!("no seed up to {SEEDS_MAX} finds it")));
}

/// Checks that random faults make a planted bug violate its invariant. `replicas` is the number of read replicas, and
/// `last_hit` the seed to try first. These seeds do not come from the commit, because most seeds miss a bug.
fn check_noticed(bug: &str, replicas: &str, last_hit: u64) {
    search(last_hit, |seed| {
        let output = simulate(&["--first", seed, "--replicas", replicas, "--bug", bug]);
        output.status.success() && text(&output).contains("was noticed")
    });
}

#[test]
fn a_switchover_keeps_histories_linearizable() {
    // Only some seeds have a switchover. Every seed up to the first such one must pass.
    search(1, |seed| {
        let output = simulate(&["--first", seed, "--replicas", "3"]);
        assert!(output.status.success(), "{}", text(&output));
        text(&output).contains("switchover")
    });
}

#[test]
fn what_is_broken_on_purpose_is_noticed() {
    check_noticed("join-round-already-sent", "0", 4);
    check_noticed("skip-vote-fsync", "0", 2);
    check_noticed("drop-tombstone-in-snapshot", "0", 2);
}

#[test]
fn broken_atomic_writes_and_reads_are_noticed() {
    check_noticed("ignore-changed-rows", "0", 1);
    check_noticed("commit-earlier-steps", "0", 1);
    check_noticed("new-view-per-step", "0", 1);
}

#[test]
fn stale_reads_of_a_deposed_leader_are_noticed() {
    check_noticed("replica-confirms-read", "1", 1);
    check_noticed("confirm-any-vote", "0", 2);
    check_noticed("credit-late-ack", "0", 17);
}

/// The soak plants the other bugs of streams.
#[test]
fn a_stream_that_outlives_its_permission_is_noticed() {
    check_noticed("stream-ignores-time", "0", 1);
}
