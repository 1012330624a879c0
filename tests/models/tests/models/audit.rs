//! Audit copying holds, and did not with the rules of release 0.3.0.

use models::audit::{Audit, DEAD_WRITER_IS_COPIED, Fault, NOTHING_IS_DROPPED, SEARCHES_ARE_COMPLETE};
use models::check::{refute, verify};

const SMALL: Audit = Audit { nodes: 3, records: 2, failures: 1, fault: None };

fn with(fault: Fault) -> Audit {
    Audit { fault: Some(fault), ..SMALL }
}

#[test]
fn three_keepers_lose_no_record() {
    verify(SMALL);
    verify(Audit { records: 1, failures: 2, ..SMALL });
}

#[test]
fn four_keepers_lose_no_record() {
    verify(Audit { nodes: 4, records: 1, ..SMALL });
}

#[test]
#[ignore = "runs in the soak"]
fn more_failures_and_five_keepers_lose_no_record() {
    verify(Audit { failures: 2, ..SMALL });
    verify(Audit { nodes: 5, records: 1, ..SMALL });
}

#[test]
fn a_keeper_that_follows_only_writers_misses_the_records_of_a_dead_one() {
    refute(with(Fault::ExchangesOnlyOnConnect), DEAD_WRITER_IS_COPIED);
}

#[test]
fn a_search_that_asks_no_voter_is_incomplete() {
    refute(with(Fault::SearchesAtOnce), SEARCHES_ARE_COMPLETE);
}

#[test]
fn a_removal_that_does_not_wait_drops_records() {
    refute(with(Fault::RemovesAtOnce), NOTHING_IS_DROPPED);
}

#[test]
fn an_early_end_of_a_trail_drops_records() {
    refute(with(Fault::EndsAtOnce), NOTHING_IS_DROPPED);
}
