//! The campaign `generated`: the generated tests of stacks and access, and the walk, with other seeds than in `cargo xtask verify`,
//! and the sweep of lost writes with one fork for each operation.

use crate::nextest::run_tests;
use crate::selection::Selection;
use crate::summary::Summary;
use anyhow::Result;
use std::path::Path;

/// The test targets that contain [`TESTS`].
pub const TARGETS: [&str; 2] = ["faulty", "conformance"];
/// Each but the last takes its seeds from LOCKSTEP_TEST_SEED.
pub const TESTS: [&str; 8] = [
    "callers::stacks_change_what_the_template_says_and_nothing_else",
    "callers::verdicts_of_grants_and_revocations_agree_with_real_calls",
    "access_reviews_agree_with_real_calls",
    "callers_of_two_accounts_have_the_permissions_of_the_reference",
    "commands_grant_and_revoke_access",
    "programs::many_walks_open_and_lose_no_value",
    "programs::walks_find_planted_defects",
    "sweeps::lost_writes::a_merge_repeats_or_names_each_operation_in_its_own_fork",
];
/// More than any of the tests uses in one run. The walk needs more, and multiplies its first seed.
const SEEDS_PER_ROUND: u64 = 100;

/// Runs one test with the seeds of a round. Fails if no test has that name.
pub fn run_test(name: &str, round: u64) -> Result<()> {
    let with_ignored = Selection::parse(&["--", "--include-ignored"].map(str::to_owned))?;
    let selection = with_ignored.in_targets(&TARGETS).matching(&format!("test(={name})"));
    let first_seed = (round * SEEDS_PER_ROUND).to_string();
    Summary::of(|summary| run_tests(&selection, &[("LOCKSTEP_TEST_SEED", Path::new(&first_seed))], summary))
}
