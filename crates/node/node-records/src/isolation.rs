//! Isolates a cluster that was restored for a drill. It has production's rotators, webhooks and peers, but calls none of them until an
//! operator connects it.

use crate::records::command;
use crate::v1::ConnectCopy;
use state_machine::{Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, feature_level, kind};

/// The message for an action that the isolation blocks.
pub const REASON: &str = "this cluster is a copy, and calls no other system until: lockstep operator connect-copy";

/// True in a restored copy, until the operator runs `connect-copy`.
pub fn is_isolated(view: &(impl View + ?Sized)) -> bool {
    view.get(row().as_bytes()).is_some()
}

/// True if the isolation blocks a due command of this kind. Meant for the due queue's slow commands, which include all
/// that call other systems. CloudFormation's are exempt, because stacks only call this cluster.
pub fn holds_back(view: &(impl View + ?Sized), command: u32) -> bool {
    // Each service has a block of 100 command kinds.
    command / 100 != kind::CLOUDFORMATION / 100 && is_isolated(view)
}

/// Isolates a new copy.
pub fn begin(writes: &mut Writes) {
    writes.put(row(), []);
}

fn row() -> Key {
    Key::cluster(Table::Settings).text("isolated")
}

impl Command for ConnectCopy {
    const KIND: u32 = command::CONNECT_COPY;
    const LEVEL: u32 = feature_level::FORKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        writes.delete(row());
        Ok(writes.into())
    }
}
