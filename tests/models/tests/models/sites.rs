//! Promotion, fencing and rejoins.

use models::check::{refute, verify};
use models::sites::{Budget, Fault, NO_LAST_COPY_DELETED, RECOVERY_IS_WHOLE, Sites};

const ONE_OF_EACH: Budget = Budget { keys: 1, promotions: 1, recoveries: 1, losses: 1 };

fn sites(active: u64, standby: u64, budget: Budget) -> Sites {
    Sites { active, standby, budget, fault: None }
}

#[test]
fn a_rejoin_file_that_is_deleted_early_is_found() {
    refute(Sites { fault: Some(Fault::DeleteFileEarly), ..sites(2, 1, ONE_OF_EACH) }, NO_LAST_COPY_DELETED);
}

#[test]
fn a_recovery_of_an_empty_database_is_found() {
    refute(Sites { fault: Some(Fault::RecoverDatabase), ..sites(2, 1, ONE_OF_EACH) }, RECOVERY_IS_WHOLE);
}

#[test]
fn the_trust_of_0_3_0_in_any_successor_is_found() {
    let model = sites(1, 3, Budget { promotions: 2, recoveries: 0, ..ONE_OF_EACH });
    refute(Sites { fault: Some(Fault::TrustAnySuccessor), ..model }, NO_LAST_COPY_DELETED);
}

#[test]
fn two_nodes_rejoin_one() {
    verify(sites(2, 1, Budget { keys: 2, ..ONE_OF_EACH }));
}

#[test]
fn one_node_rejoins_three() {
    verify(sites(1, 3, ONE_OF_EACH));
}

#[test]
fn two_nodes_rejoin_three() {
    verify(sites(2, 3, Budget { recoveries: 0, losses: 0, ..ONE_OF_EACH }));
}

#[test]
fn two_promotions_compete() {
    verify(sites(1, 2, Budget { promotions: 2, ..ONE_OF_EACH }));
}

#[test]
#[ignore = "runs in the soak"]
fn a_second_promotion_follows_the_loss_of_a_node() {
    verify(sites(1, 3, Budget { promotions: 2, recoveries: 0, ..ONE_OF_EACH }));
}

#[test]
#[ignore = "runs in the soak"]
fn five_nodes_meet_a_loss_and_a_recovery() {
    verify(sites(2, 3, ONE_OF_EACH));
}
