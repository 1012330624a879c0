//! Checks keys that one worker enables and disables while others use them. A disabled key must not work.

use consistency::checker::registers::{Action, Operation};

/// State of an enabled key.
pub(crate) const ON: u64 = 0;
/// State of a disabled key.
pub(crate) const OFF: u64 = 1;

/// A call that enables or disables the key.
#[derive(Debug)]
struct Switch {
    invoked: u64,
    /// `None` without a response.
    completed: Option<u64>,
    new_state: u64,
}

/// A call that needed the key, and so observed its state.
struct KeyUse {
    invoked: u64,
    completed: u64,
    state: u64,
}

/// Describes a use of a key that contradicts its switches, the calls that enable or disable it. `None` if all agree.
///
/// A switch is a write whose lowest bit is the new state, and a use is a read of the state. The key starts enabled.
/// An acknowledged switch holds after its response. One without a response may take effect any time after it began.
pub(crate) fn invariant_switch(operations: &[Operation]) -> Option<String> {
    let mut switches = Vec::new();
    let mut uses = Vec::new();
    for operation in operations.iter().filter(|operation| !operation.is_rejected) {
        let invoked = operation.invoked;
        match (operation.action, operation.completed) {
            (Action::Write(value), completed) => switches.push(Switch { invoked, completed, new_state: value & 1 }),
            (Action::Read(Some(state)), Some(completed)) => uses.push(KeyUse { invoked, completed, state }),
            (Action::Read(_), _) => {}
        }
    }

    let KeyUse { invoked, completed, state } = uses.into_iter().find(|key_use| !is_explained(key_use, &switches))?;
    let state = if state == ON { "worked" } else { "was disabled" };
    Some(format!("the key {state} between {invoked} and {completed}, against {switches:?}"))
}

/// True if the key can have been in the observed state at some moment of the use.
fn is_explained(key_use: &KeyUse, switches: &[Switch]) -> bool {
    // The state at the beginning of the use is that of the last switch acknowledged before it.
    let earlier = switches.iter().filter(|switch| switch.completed.is_some_and(|end| end < key_use.invoked));
    let initial_state = earlier.max_by_key(|switch| switch.completed).map_or(ON, |switch| switch.new_state);
    if initial_state == key_use.state {
        return true;
    }

    // A concurrent switch may have taken effect before the use.
    switches.iter().any(|switch| {
        let overlaps = switch.invoked < key_use.completed && switch.completed.is_none_or(|end| end > key_use.invoked);
        overlaps && switch.new_state == key_use.state
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uses_are_held_to_the_switches() {
        let operation = |action, invoked, completed| Operation { action, invoked, completed, is_rejected: false };
        // The key is disabled at some time from 10 to 20, and enabled again from 30 to 40. Only the lowest bit counts.
        let off = operation(Action::Write(OFF), 10, Some(20));
        let on = operation(Action::Write(2 | ON), 30, Some(40));
        let used = |invoked, completed, state| operation(Action::Read(Some(state)), invoked, Some(completed));

        for (invoked, completed, state, is_valid) in [
            (1, 2, ON, true),
            (1, 2, OFF, false),
            (1, 12, OFF, true),
            (12, 14, ON, true),
            (12, 14, OFF, true),
            (21, 22, ON, false),
            (21, 22, OFF, true),
            (21, 31, ON, true),
            (41, 42, OFF, false),
        ] {
            let operations = [off.clone(), on.clone(), used(invoked, completed, state)];
            assert_eq!(invariant_switch(&operations).is_none(), is_valid, "{invoked} {completed} {state}");
        }

        // A switch without a response may take effect much later.
        let unacknowledged = operation(Action::Write(OFF), 10, None);
        assert_eq!(invariant_switch(&[unacknowledged, used(90, 91, ON), used(92, 93, OFF)]), None);
    }
}
