//! Guards: a command runs only if one row is still as its proposer has read it.
//!
//! The proposer decides what the row must contain. Apply only compares a checksum, so any command can have a guard, and the log gets no
//! copy of the row.
//!
//! `docs/decisions/0170-conditional-writes-guard-a-row.md` has the reasons.

use crate::envelope::state::Guarded;
use crate::{Key, Malformed, Proposal, Refusal, View, feature_level, kind};
use prost::Message as _;
use rapidhash::v3::rapidhash_v3;

/// The kind of the rejection. Services use small numbers, and the fence has the largest.
const ROW_CHANGED: u32 = u32::MAX - 1;

/// The state of one row, which a command requires.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Guard {
    row: Vec<u8>,
    checksum: Option<u64>,
}

impl Guard {
    /// Holds while the row is as in `view`. A row that is absent must stay absent.
    pub fn unchanged(view: &dyn View, row: &Key) -> Self {
        Self { row: row.as_bytes().to_vec(), checksum: checksum(view, row.as_bytes()) }
    }

    /// Never holds. A proposal with it can only get the stored outcome of an earlier attempt.
    pub fn never() -> Self {
        Self { row: Vec::new(), checksum: None }
    }

    /// Adds the guard to a proposal. If it does not hold, the command gets a rejection that starts over. The state must have
    /// [`feature_level::GUARDS`].
    pub fn protect(self, proposal: Proposal) -> Proposal {
        let guarded = Guarded { row: self.row, checksum: self.checksum, kind: proposal.kind, body: proposal.body };
        Proposal { kind: kind::GUARDED, body: guarded.encode_to_vec(), ..proposal }
    }
}

/// The guarded command of a proposal; `None` if the proposal has no guard.
pub(crate) fn decode(proposal: &Proposal, view: &dyn View) -> Result<Option<Guarded>, Malformed> {
    if proposal.kind != kind::GUARDED {
        return Ok(None);
    }
    if feature_level::of(view) < feature_level::GUARDS {
        return Err(Malformed::NotYet { kind: kind::GUARDED, level: feature_level::GUARDS });
    }
    Guarded::decode(proposal.body.as_slice()).map(Some).map_err(|_| Malformed::Body(kind::GUARDED))
}

impl Guarded {
    /// The rejection of the command; `None` if its guard holds.
    pub(crate) fn rejection(&self, view: &dyn View) -> Option<Refusal> {
        let holds = !self.row.is_empty() && checksum(view, &self.row) == self.checksum;
        (!holds).then(row_changed)
    }
}

/// The rejection of a command whose proposer has to read again.
pub(crate) fn row_changed() -> Refusal {
    Refusal { starts_over: true, ..Refusal::new(ROW_CHANGED, []) }
}

/// The checksum of a row; `None` if it does not exist.
pub(crate) fn checksum(view: &dyn View, row: &[u8]) -> Option<u64> {
    view.get(row).as_deref().map(checksum_of)
}

pub(crate) fn checksum_of(value: &[u8]) -> u64 {
    rapidhash_v3(value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Local, Tables};
    use crate::{Applied, Command, Machine, Replica as _, RequestId, Table, Timestamp, Writes, get_number};
    use futures::executor::block_on;

    #[derive(Clone, PartialEq, prost::Message)]
    struct Set {
        #[prost(uint64, tag = "1")]
        number: u64,
    }

    impl Command for Set {
        const KIND: u32 = 99;
        type Reply = ();

        fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
            let mut writes = Writes::new();
            writes.put(row(), self.number.to_be_bytes());
            Ok(writes.into())
        }
    }

    fn row() -> Key {
        Key::cluster(Table::AccessVersions).text("111122223333")
    }

    #[test]
    fn a_command_runs_only_while_its_row_is_unchanged() {
        let mut machine = Machine::new();
        machine.register::<Set>();
        let replica = Local::new(machine, Timestamp::default());
        let current = || Guard::unchanged(&replica.tables(), &row());
        let set = |guard: Guard, id: u8| {
            let proposal = Proposal::new(RequestId([id; 16]).into(), Vec::new(), &Set { number: id.into() });
            let outcome = block_on(replica.propose(guard.protect(proposal))).expect("proposed");
            crate::reply_of::<()>(outcome).expect("decided").map_err(|refusal| refusal.starts_over)
        };

        let absent = current();
        assert_eq!(set(absent.clone(), 1), Ok(()));
        assert_eq!(set(absent, 2), Err(true));

        let first = current();
        assert_eq!(set(first.clone(), 2), Ok(()), "the rejection has not used up the id");
        assert_eq!(set(first, 3), Err(true));
        assert_eq!(set(Guard::never(), 3), Err(true));
        assert_eq!(set(Guard::never(), 1), Ok(()), "a retry gets the stored outcome");
        assert_eq!(get_number(&replica.tables(), &row()), Some(2));
    }

    #[test]
    fn a_guard_has_fixed_bytes_and_needs_its_feature_level() {
        let guarded = Guarded { row: vec![7], checksum: Some(1), kind: 99, body: vec![8] };
        let body = vec![10, 1, 7, 17, 1, 0, 0, 0, 0, 0, 0, 0, 24, 99, 34, 1, 8];
        let proposal = Proposal { id: RequestId([1; 16]), is_retry: false, access: Vec::new(), kind: 15, body };

        let mut tables = Tables::default();
        tables.set_level(2);
        assert_eq!(decode(&proposal, &tables), Err(Malformed::NotYet { kind: 15, level: 3 }));
        tables.set_level(3);
        assert_eq!(decode(&proposal, &tables), Ok(Some(guarded)));
    }
}
