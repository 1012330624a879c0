//! The history of all calls and responses, in their total order.
//!
//! A simulation runs on one thread, so a counter orders all events. If an operation completed before another one began, it has
//! smaller numbers.

use consistency::checker::registers::{Action, Operation};
use std::collections::BTreeMap;

/// The history of a run.
#[derive(Default)]
pub(crate) struct History {
    next: u64,
    registers: BTreeMap<String, Vec<Operation>>,
    /// Number of completed operations, including errors.
    pub(crate) completed: u64,
    /// Number of operations with an unknown result.
    pub(crate) unknown: u64,
    last_value: u64,
}

/// An operation that has begun.
#[derive(Debug, Clone)]
pub(crate) struct OperationId {
    register: String,
    /// Its index among the register's operations.
    index: usize,
}

impl History {
    /// Returns the number of an event that happens now.
    pub(crate) fn tick(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    /// Returns a value that was never written.
    pub(crate) fn new_value(&mut self) -> u64 {
        self.last_value += 1;
        self.last_value
    }

    /// Records the beginning of a write of `value`.
    pub(crate) fn begin_write(&mut self, register: &str, value: u64) -> OperationId {
        self.begin(register, Action::Write(value))
    }

    /// Records the beginning of a read.
    pub(crate) fn begin_read(&mut self, register: &str) -> OperationId {
        self.begin(register, Action::Read(None))
    }

    fn begin(&mut self, register: &str, action: Action) -> OperationId {
        let invoked = self.tick();
        let operations = self.registers.entry(register.to_owned()).or_default();
        operations.push(Operation { action, invoked, completed: None, is_rejected: false });
        OperationId { register: register.to_owned(), index: operations.len() - 1 }
    }

    /// Records that the write was acknowledged.
    pub(crate) fn record_write(&mut self, begun: &OperationId) {
        let now = self.tick();
        self.completed += 1;
        self.operation(begun).completed = Some(now);
    }

    /// Records that the read returned `value`.
    pub(crate) fn record_read(&mut self, begun: &OperationId, value: u64) {
        let now = self.tick();
        self.completed += 1;
        let operation = self.operation(begun);
        operation.completed = Some(now);
        operation.action = Action::Read(Some(value));
    }

    /// Records that the operation was rejected and had no effect.
    pub(crate) fn rejected(&mut self, begun: &OperationId) {
        self.completed += 1;
        self.operation(begun).is_rejected = true;
    }

    /// Records an operation with an unknown result. A write may have taken effect.
    pub(crate) fn record_unknown(&mut self) {
        self.unknown += 1;
    }

    /// Records the response of an operation that does not use a register.
    pub(crate) fn record_response(&mut self) {
        self.completed += 1;
    }

    /// Returns the value whose write was acknowledged last.
    pub(crate) fn last_written(&self, register: &str) -> Option<u64> {
        let operations = self.registers.get(register)?.iter().filter(|operation| operation.completed.is_some());
        let writes = operations.filter_map(|operation| match operation.action {
            Action::Write(value) => Some((operation.completed, value)),
            Action::Read(_) => None,
        });
        writes.max().map(|(_, value)| value)
    }

    /// Returns the operations of all registers.
    pub(crate) fn registers(&self) -> &BTreeMap<String, Vec<Operation>> {
        &self.registers
    }

    fn operation(&mut self, begun: &OperationId) -> &mut Operation {
        let operations = self.registers.get_mut(&begun.register).expect("it has begun");
        &mut operations[begun.index]
    }
}
