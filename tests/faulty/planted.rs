//! The scenarios detect four planted bugs by their invariants, and pass without them.

use faults::Bug;
use tests::chaos::Report;
use tests::chaos::planted::{Planted, Proof, in_scenarios, proof, run_planted};

/// Number of runs in which a bug must be noticed. A slow machine makes few calls in each.
const RUNS: u64 = 12;

fn find(bug: Bug) -> Planted {
    in_scenarios().into_iter().find(|planted| planted.bug == bug).expect("the bug has a scenario")
}

/// Checks that a bug violates its invariant.
fn check(bug: Bug) {
    let planted = find(bug);
    let first = tests::seed();
    let mut others = Vec::new();
    for seed in first..first + RUNS {
        let report = run_planted(planted.make, Some(bug), seed).expect("the faulty program is built");
        if planted.detection(&report).is_some() {
            return;
        }
        others.extend(report.violations.into_iter().next());
    }
    panic!("seed {first}: {bug} never violated {} in {RUNS} runs. Other violations: {others:#?}", planted.invariant);
}

#[test]
fn a_nonce_that_is_used_twice_is_noticed() {
    check(Bug::ReuseNonce);
}

#[test]
fn a_context_that_is_not_authenticated_is_noticed() {
    check(Bug::IgnoreContextInAad);
}

#[test]
fn a_read_without_a_barrier_is_noticed() {
    check(Bug::ReadWithoutBarrier);
}

#[test]
fn a_stale_auth_revision_is_noticed() {
    check(Bug::StaleAuthRevision);
}

#[test]
fn without_a_bug_nothing_is_noticed() {
    let seed = tests::seed();
    let report = run_planted(find(Bug::ReadWithoutBarrier).make, None, seed).expect("the faulty program is built");
    assert!(report.violations.is_empty(), "seed {seed}: {:#?}\nin {:?}", report.violations, report.directory);
}

#[test]
fn a_timeout_or_another_violation_shows_no_bug() {
    let all = in_scenarios();
    for planted in &all {
        let invariant = planted.invariant;
        let others = all.iter().map(|other| other.invariant).filter(|other| *other != invariant);
        let mut violations: Vec<String> = others.map(|other| format!("{other}: something else")).collect();
        violations.push("the cluster did not come up: waited 60s in vain".to_owned());
        violations.push(format!("the scenario: {invariant}: waited 60s in vain"));
        let mut report = Report { operations: 1, violations, ..Report::default() };
        assert_eq!(planted.detection(&report), None, "{}", planted.bug);

        let evidence = format!("{invariant}: evidence");
        report.violations.push(evidence.clone());
        assert_eq!(planted.detection(&report), Some(evidence.as_str()), "{}", planted.bug);
    }
}

#[test]
fn generated_tests_plant_their_bugs_and_expect_the_named_assertion() {
    for &bug in Bug::ALL {
        let Proof::Generated { script, assertion } = proof(bug) else { continue };
        let source = std::fs::read_to_string(tests::checkout().join("tests/python").join(script)).expect("a script");
        // A row of the script's list `BUGS` begins with the bug, and ends with the assertion.
        let row = source.split_once(&format!("(\"{bug}\", ")).and_then(|(_, rest)| rest.split_once(')'));
        assert!(row.is_some_and(|(row, _)| row.ends_with(&format!("\"{assertion}\""))), "{bug} in {script}");
    }
}
