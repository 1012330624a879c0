//! Checks the linearizability of a register. Every write must have a unique value.
//!
//! With unique values, each read belongs to a known write. The check then needs no search, only zones: P. B. Gibbons and E.
//! Korach, "Testing Shared Memories", 1997, section 4. A value's zone lies between the first response and the last invocation of
//! the operations on this value. If the first response is earlier, the zone is forward: the register certainly had the value during
//! the whole zone. Two forward zones must not overlap, and a forward zone must not contain a whole backward zone.

use std::collections::BTreeMap;

/// The action of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Writes a value.
    Write(u64),
    /// Reads a value. `None` without a response.
    Read(Option<u64>),
}

/// One operation on a register.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// What it does.
    pub action: Action,
    /// Its start.
    pub invoked: u64,
    /// `None` without a response. Such a write may have taken effect at any later time. Such a read is ignored.
    pub completed: Option<u64>,
    /// True if it was rejected and had no effect.
    pub is_rejected: bool,
}

/// The operations on one value.
#[derive(Debug, Clone, Copy)]
struct Zone {
    /// When its write was invoked. `None` if the history has no such write.
    written_from: Option<u64>,
    /// `u64::MAX` if no operation on the value has a response.
    first_response: u64,
    last_invocation: u64,
    /// True if a read returned the value, or its write was acknowledged.
    seen: bool,
}

impl Zone {
    fn is_forward(&self) -> bool {
        self.first_response < self.last_invocation
    }
}

/// Returns the reason why a history is not linearizable, or `None` if it is. The first value of the register is 0.
pub fn invariant_linearizable(operations: &[Operation]) -> Option<String> {
    let zones = match zones(operations) {
        Ok(zones) => zones,
        Err(reason) => return Some(reason),
    };
    let (mut forward, backward): (Vec<_>, Vec<_>) = zones.into_iter().partition(|(_, zone)| zone.is_forward());
    forward.sort_by_key(|(_, zone)| zone.first_response);

    // The register cannot hold two values at once, so forward zones must not overlap.
    for pair in forward.windows(2) {
        let (a, first) = pair[0];
        let (b, second) = pair[1];
        if second.first_response < first.last_invocation {
            return Some(format!("values {a} and {b} were both there between {first:?} and {second:?}"));
        }
    }

    // A value must be current at some moment of its backward zone, which a forward zone around it rules out.
    for (value, zone) in backward {
        let encloses = |(_, other): &&(u64, Zone)| {
            other.first_response < zone.last_invocation && zone.first_response < other.last_invocation
        };
        if let Some((other, around)) = forward.iter().find(encloses) {
            return Some(format!("value {value} ({zone:?}) was there while only {other} ({around:?}) can have been"));
        }
    }
    None
}

fn zones(operations: &[Operation]) -> Result<Vec<(u64, Zone)>, String> {
    let unseen = Zone { written_from: None, first_response: u64::MAX, last_invocation: 0, seen: false };
    let initial = Zone { written_from: Some(0), first_response: 0, last_invocation: 0, seen: true };
    let mut zones = BTreeMap::from([(0, initial)]);
    for operation in operations.iter().filter(|operation| !operation.is_rejected) {
        let (value, writes) = match (operation.action, operation.completed) {
            (Action::Write(value), _) => (value, true),
            (Action::Read(Some(value)), Some(_)) => (value, false),
            (Action::Read(_), _) => continue,
        };
        let zone = zones.entry(value).or_insert(unseen);
        zone.last_invocation = zone.last_invocation.max(operation.invoked);
        if let Some(completed) = operation.completed {
            zone.first_response = zone.first_response.min(completed);
            zone.seen = true;
        }
        if writes {
            zone.written_from = Some(operation.invoked);
        }
    }

    for (value, zone) in &zones {
        match zone.written_from {
            None => return Err(format!("value {value} was read and never written")),
            Some(from) if zone.first_response < from => {
                return Err(format!("value {value} was read before it was written"));
            }
            Some(_) => {}
        }
    }

    // A write that was neither acknowledged nor read may never have taken effect.
    Ok(zones.into_iter().filter(|(_, zone)| zone.seen).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(value: u64, invoked: u64, completed: u64) -> Operation {
        Operation { action: Action::Write(value), invoked, completed: Some(completed), is_rejected: false }
    }

    fn unacknowledged_write(value: u64, invoked: u64) -> Operation {
        Operation { action: Action::Write(value), invoked, completed: None, is_rejected: false }
    }

    fn read(value: u64, invoked: u64, completed: u64) -> Operation {
        Operation { action: Action::Read(Some(value)), invoked, completed: Some(completed), is_rejected: false }
    }

    #[test]
    fn histories_are_judged_as_by_hand() {
        let rows: [(&str, Vec<Operation>, bool); 12] = [
            ("nothing happened", vec![], true),
            ("a read sees the beginning", vec![read(0, 1, 2)], true),
            ("a read sees the last write", vec![write(1, 1, 2), read(1, 3, 4)], true),
            ("a lost write", vec![write(1, 1, 2), read(0, 3, 4)], false),
            ("a stale read", vec![write(1, 1, 2), write(2, 3, 4), read(1, 5, 6)], false),
            (
                "two reads of two concurrent writes",
                vec![write(1, 1, 9), write(2, 2, 8), read(1, 3, 4), read(2, 5, 6)],
                true,
            ),
            (
                "a value that comes back",
                vec![write(1, 1, 20), write(2, 2, 19), read(1, 3, 4), read(2, 5, 6), read(1, 7, 8)],
                false,
            ),
            ("an unknown write that was seen", vec![unacknowledged_write(1, 1), read(0, 2, 3), read(1, 4, 5)], true),
            (
                "an unknown write that was seen and lost",
                vec![unacknowledged_write(1, 1), read(1, 2, 3), read(0, 4, 5)],
                false,
            ),
            ("an unknown write that nobody saw", vec![unacknowledged_write(1, 1), write(2, 2, 3), read(2, 4, 5)], true),
            ("a read of what nobody wrote", vec![read(7, 1, 2)], false),
            ("a read of the future", vec![read(1, 1, 2), write(1, 3, 4)], false),
        ];
        for (name, operations, is_linearizable) in rows {
            assert_eq!(invariant_linearizable(&operations).is_none(), is_linearizable, "{name}");
        }
        let rejected = Operation { is_rejected: true, ..write(1, 1, 2) };
        assert_eq!(invariant_linearizable(&[rejected, read(0, 3, 4)]), None);
    }
}
