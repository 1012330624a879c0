//! Crashes a node at a few crash points under load, and checks every invariant afterwards. The two halves run side by side.

use tests::chaos::{RunOptions, crash, run_scenario};

/// Where `SMOKE_POINTS` is split into two tests. The points before it are in the store, the consensus and the gateway.
const FIRST_HALF: usize = 5;

/// Checks that a node crashes at each of these points, and that no invariant is violated.
fn check(points: &[&str]) {
    let mut groups = crash::groups(|point| points.contains(&point));
    assert_eq!(groups.iter().map(|group| group.points().len()).sum::<usize>(), points.len());

    let seed = tests::seed();
    for group in &mut groups {
        let report = run_scenario(group, &RunOptions::short(seed));
        let directory = report.directory.as_deref().unwrap_or_default();
        assert!(report.violations.is_empty(), "seed {seed}: {:#?}\nin {directory}", report.violations);
        assert_eq!(report.faults.len(), group.points().len(), "every crash was seen: {:?}", report.faults);
    }
}

#[test]
fn a_crash_while_a_node_serves_harms_nothing() {
    check(&crash::SMOKE_POINTS[..FIRST_HALF]);
}

#[test]
fn a_crash_during_work_on_keys_and_backups_harms_nothing() {
    check(&crash::SMOKE_POINTS[FIRST_HALF..]);
}
