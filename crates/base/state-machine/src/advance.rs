//! The command that advances the time of a development cluster, for test suites.
//!
//! The tables contain the offset of the cluster's time from the leader's clock. Apply adds it to the time of every entry. Nodes
//! still compare and stamp with their real clocks. The time never goes back, not even after a reset.

use crate::command::{Applied, Command, Refusal, kind};
use crate::{Timestamp, View, Writes, cluster};

pub use crate::envelope::state::AdvanceTime;

/// Rejection kinds of this module's command.
pub mod refusal {
    /// The cluster was not created as a development cluster.
    pub const NOT_A_DEV_CLUSTER: u32 = 1;
}

impl Command for AdvanceTime {
    const KIND: u32 = kind::ADVANCE_TIME;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        if !cluster::is_dev(view) {
            return Err(Refusal::new(refusal::NOT_A_DEV_CLUSTER, []));
        }

        let mut writes = Writes::new();
        let missing = Timestamp::from_millis(self.to).millis_since(at);
        if missing > 0 {
            cluster::set_ahead(&mut writes, cluster::ahead(view).saturating_add(missing));
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Birth, ClusterRecord};
    use crate::testing::Tables;
    use crate::{Envelope, Machine, NodeId, Outcome, Proposal, RequestId};

    /// Applies a command like a log entry that was stamped at `clock`.
    fn apply<C: Command>(tables: &mut Tables, id: u8, clock: u64, command: &C) -> Outcome {
        let id = RequestId([id; 16]);
        let body = command.encode_to_vec();
        let proposal = Proposal { id, is_retry: false, access: vec![], kind: C::KIND, body };
        let envelope = Envelope {
            proposal,
            origin: NodeId(1),
            stamped_at: Timestamp::from_millis(clock),
            term: 0,
            traceparent: String::new(),
        };
        let entry = Machine::new().apply(&envelope, tables).expect("known");
        tables.commit(&entry.writes);
        entry.outcome
    }

    #[test]
    fn the_time_of_every_later_entry_is_advanced_and_never_goes_back() {
        let mut tables = Tables::default();
        let birth = Birth { cluster: Some(ClusterRecord { dev: true, ..ClusterRecord::default() }), keyring: None };
        apply(&mut tables, 0, 1_000, &birth);

        // Rows: the leader's clock, the requested time, the cluster's time afterwards.
        for (id, (clock, to, expected)) in
            (1..).zip([(2_000, 50_000, 50_000), (2_500, 50_000, 50_500), (3_000, 9, 51_000), (3_000, 60_000, 60_000)])
        {
            assert!(matches!(apply(&mut tables, id, clock, &AdvanceTime { to }), Outcome::Reply(_)));
            assert_eq!(cluster::time(&tables, Timestamp::from_millis(clock)).as_millis(), expected);
        }

        // The last row left an offset of 57,000, which is added to the clock's 4,000.
        apply(&mut tables, 9, 4_000, &crate::reset::Reset {});
        assert_eq!(tables.applied_at().as_millis(), 61_000, "a reset leaves the time as it is");
    }

    #[test]
    fn a_cluster_that_is_none_for_development_rejects() {
        let mut tables = Tables::default();
        apply(&mut tables, 0, 1_000, &Birth { cluster: Some(ClusterRecord::default()), keyring: None });
        let rejected = Outcome::Refused(Refusal::new(refusal::NOT_A_DEV_CLUSTER, []));
        assert_eq!(apply(&mut tables, 1, 2_000, &AdvanceTime { to: 9_000 }), rejected);
        assert_eq!(cluster::ahead(&tables), 0);
    }
}
