//! Transactions: several commands in one log entry, all or none. A [`crate::Draft`] builds one.
//!
//! Each command runs as if it had an entry of its own, on the writes of those before it. A transaction has no error of its own
//! to report: its proposer has seen every command succeed. So if a row has changed since, or a command fails now, the proposer
//! starts over, and finds the error on its new view.

use crate::envelope::state::Transaction;
use crate::machine::Accounting;
use crate::{Machine, Malformed, Outcome, Overlay, Proposal, Timestamp, View, Writes, feature_level, guard, kind};
use prost::Message as _;

/// The transaction of a proposal; `None` if the proposal is a single command.
pub(crate) fn decode(proposal: &Proposal, view: &dyn View) -> Result<Option<Transaction>, Malformed> {
    if proposal.kind != kind::TRANSACTION {
        return Ok(None);
    }
    if feature_level::of(view) < feature_level::TRANSACTIONS {
        return Err(Malformed::NotYet { kind: kind::TRANSACTION, level: feature_level::TRANSACTIONS });
    }
    Transaction::decode(proposal.body.as_slice()).map(Some).map_err(|_| Malformed::Body(kind::TRANSACTION))
}

impl Transaction {
    /// Returns the writes of all commands, or none.
    pub(crate) fn apply(
        self,
        machine: &Machine,
        at: Timestamp,
        view: &dyn View,
        accounting: &mut Accounting,
    ) -> Result<(Writes, Outcome), Malformed> {
        let start_over = || Ok((Writes::new(), Outcome::Refused(guard::row_changed())));
        let has_changed = self.rows.iter().any(|read| guard::checksum(view, &read.row) != read.checksum);
        if has_changed && !faults::planted(faults::Bug::IgnoreChangedRows) {
            return start_over();
        }

        let mut tables = Overlay::new(view);
        let mut all_writes = Writes::new();
        for step in &self.steps {
            let command = machine.command(step.kind, &tables)?;
            let (writes, Outcome::Reply(_)) = machine.run_command(command, &step.body, at, &tables, accounting)? else {
                return start_over();
            };
            tables.push(writes.as_slice().iter().cloned().collect());
            all_writes.extend(writes);
        }
        Ok((all_writes, Outcome::Reply(self.reply)))
    }
}
