//! Membership, keyring changes and shredding.

use models::check::{refute, verify};
use models::members::{Action, Budget, Fault, MAJORITY_RESPONDED, Members, QUORUMS_DECRYPT, SHREDDED_IS_GONE};

const NOTHING: Budget = Budget { failures: 0, removals: 0, admissions: 0, versions: 0 };

fn cluster(voters: u64, budget: Budget) -> Members {
    Members { voters, budget, ..Members::default() }
}

#[test]
fn the_stale_list_of_voters_of_0_3_0_is_found() {
    let model = cluster(3, Budget { failures: 1, removals: 1, ..NOTHING });
    let steps = refute(Members { fault: Some(Fault::StaleListOfVoters), ..model }, MAJORITY_RESPONDED);
    assert!(steps.iter().any(|step| matches!(step, Action::Crash(_))), "{steps:?}");
}

#[test]
fn each_rule_about_keyrings_and_voters_is_needed() {
    for fault in [Fault::AnyKeyringCounts, Fault::NoWithdrawal, Fault::LeaderConfirmsAtOnce] {
        let model = cluster(3, Budget { admissions: 1, removals: 1, versions: 1, ..NOTHING });
        refute(Members { fault: Some(fault), ..model }, QUORUMS_DECRYPT);
    }
}

#[test]
fn a_shred_run_that_ignores_a_stopped_node_is_found() {
    let model = cluster(3, Budget { failures: 1, versions: 2, ..NOTHING });
    refute(Members { shreds: true, fault: Some(Fault::ShredUnasked), ..model }, SHREDDED_IS_GONE);
}

#[test]
fn three_voters_shrink_to_one_during_a_rotation() {
    verify(cluster(3, Budget { failures: 1, removals: 2, versions: 1, ..NOTHING }));
}

#[test]
fn a_node_joins_three_voters_during_a_rotation() {
    verify(cluster(3, Budget { failures: 1, admissions: 1, versions: 1, ..NOTHING }));
}

#[test]
fn one_of_three_voters_is_removed_during_a_shred_run() {
    verify(Members { shreds: true, ..cluster(3, Budget { failures: 1, removals: 1, versions: 2, ..NOTHING }) });
}

#[test]
fn five_voters_shrink_to_three() {
    verify(cluster(5, Budget { failures: 2, removals: 2, ..NOTHING }));
}

#[test]
fn two_voters_switch_over_during_a_rotation() {
    verify(Members { standby: 2, ..cluster(2, Budget { failures: 1, versions: 1, ..NOTHING }) });
}

#[test]
#[ignore = "runs in the soak"]
fn one_of_five_voters_is_removed_during_a_rotation() {
    verify(cluster(5, Budget { failures: 1, removals: 1, versions: 1, ..NOTHING }));
}

#[test]
#[ignore = "runs in the soak"]
fn a_node_joins_and_one_is_removed_during_a_rotation() {
    verify(cluster(3, Budget { failures: 1, removals: 1, admissions: 1, versions: 1 }));
}

#[test]
#[ignore = "runs in the soak"]
fn a_node_joins_during_a_shred_run() {
    verify(Members { shreds: true, ..cluster(3, Budget { failures: 1, admissions: 1, versions: 2, ..NOTHING }) });
}

#[test]
#[ignore = "runs in the soak"]
fn rotations_compete_during_two_removals() {
    verify(cluster(3, Budget { failures: 2, removals: 2, versions: 2, ..NOTHING }));
}

#[test]
#[ignore = "runs in the soak"]
fn three_voters_switch_over_during_a_removal() {
    verify(Members { standby: 2, ..cluster(3, Budget { failures: 2, removals: 1, ..NOTHING }) });
}
