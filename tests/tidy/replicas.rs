//! A new type with replicas needs a new command between Regions. The compiler only checks that its service implements
//! `Replicated`, which an existing service does for its other type.

use crate::sources::rust_files;
use std::collections::BTreeMap;

/// How many commands each service accepts from other Regions.
const ACCEPTED: [(&str, usize); 5] = [("acmpca", 4), ("eventbridge", 1), ("iam", 1), ("kms", 6), ("secretsmanager", 3)];

#[test]
fn no_command_from_another_region_misses_the_comparison() {
    let mut accepted = BTreeMap::new();
    for path in rust_files(&tests::checkout().join("crates/services")) {
        let source = std::fs::read_to_string(&path).expect("a source file");
        for _ in source.matches("jobs.accept") {
            *accepted.entry(crate::crate_of(&path)).or_insert(0) += 1;
        }
    }

    let accepted: Vec<(&str, usize)> = accepted.iter().map(|(service, count)| (service.as_str(), *count)).collect();
    assert_eq!(
        accepted, ACCEPTED,
        "Make the service's `Replicated` list and compare what a new command stores, add a case to \
         tests/cluster/region_disasters.rs, and then count the command here."
    );
}
