//! Checks for problems that depend on the time and the tables, so that each is logged when it begins.

use crate::base::limits;
use crate::base::messages::v1::Inheritance;
use crate::state::member::Member;
use crate::tasks::cluster::cluster_time;
use node_base::problems::Problem;
use node_keys::expiry;
use node_state::succession;
use recovery::inherited_backups;
use state_machine::{Replica as _, cluster};
use std::sync::Arc;

/// Runs until the node stops.
pub(crate) async fn run(member: Arc<Member>) {
    let mut trigger = member.trigger();
    while trigger.next(limits::CERTIFICATE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
        check(&member);
    }
}

/// Updates the problems.
pub(crate) fn check(member: &Member) {
    let skew = member.node.clock_off();
    member.problems.set(Problem::ClockSkew, skew.map(clock_skew));

    // With old tables or a clock that is off, this node cannot judge the cluster's time.
    let can_judge = skew.is_none() && member.node.status().ready;
    member.problems.set(Problem::ClusterTime, member.hold().filter(|_| can_judge).map(cluster_time::describe));

    let validity = cluster::record(&member.node.local()).and_then(|cluster| expiry::validity(&cluster.ca_certificate));
    let invalid =
        validity.filter(|_| can_judge).and_then(|validity| invalid_ca(validity, member.clock.now().as_secs()));
    member.problems.set(Problem::ClusterCa, invalid);

    member.problems.set(Problem::LostWrites, lost_writes(member));
    member.problems.set(Problem::Reverted, node_backup::revert::problem(member));
}

/// Describes a kept snapshot file, or else an inherited backup, that may have data which the cluster lacks.
fn lost_writes(member: &Member) -> Option<String> {
    let Some(file) = succession::kept_files(&member.data_dir).pop() else {
        let backup = inherited_backups::all(&member.node.local())
            .into_iter()
            .rfind(|backup| backup.inheritance() == Inheritance::Keys)?;
        return Some(format!(
            "{} may have keys that the cluster lacks: lockstep operator lost-writes",
            backup.source_name()
        ));
    };

    let advice = match member.superseded.get() {
        None => "Shredding waits for it: lockstep operator lost-writes",
        Some(_) => {
            "Unless this node rejoins, copy it to one that serves, and run there: lockstep operator lost-writes merge --from FILE"
        }
    };
    Some(format!("{} has changes that the cluster may lack. {advice}", file.display()))
}

/// Describes a clock that is `millis` behind the cluster's.
fn clock_skew(millis: i64) -> String {
    let side = if millis > 0 { "behind" } else { "ahead of" };
    format!("the clock is {} s {side} the cluster's", millis.unsigned_abs() / 1_000)
}

/// Describes a CA that is not valid `now`. All times are in seconds since 1970.
fn invalid_ca((begins_at, ends_at): (u64, u64), now: u64) -> Option<String> {
    let (state, at) = match now {
        _ if now < begins_at => ("is not valid before", begins_at),
        _ if now >= ends_at => ("expired at", ends_at),
        _ => return None,
    };
    let at = jiff::Timestamp::from_second(at.cast_signed()).unwrap_or_default();
    Some(format!(
        "the cluster's CA {state} {at}: clients reject it. If the clocks are right: lockstep operator rotate-ca"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skewed_clock_is_described_with_its_direction() {
        assert_eq!(clock_skew(3_600_000), "the clock is 3600 s behind the cluster's");
        assert_eq!(clock_skew(-2_500), "the clock is 2 s ahead of the cluster's");
    }

    #[test]
    fn a_ca_is_valid_from_its_beginning_to_its_end() {
        let found = [59, 60, 119, 120].map(|now| invalid_ca((60, 120), now));
        assert!(found[0].as_ref().unwrap().contains("is not valid before 1970-01-01T00:01:00Z"));
        assert_eq!(found[1..3], [None, None]);
        assert!(found[3].as_ref().unwrap().contains("expired at 1970-01-01T00:02:00Z"));
    }
}
