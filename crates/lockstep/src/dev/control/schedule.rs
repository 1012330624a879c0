//! The schedule of `--chaos`. It depends only on the seed and the options, so that a run can be repeated.

use super::messages::{Action, Change, Direction, LEADER};
use crate::dev::limits;
use std::ops::Range;
use std::time::Duration;

/// An endless sequence of rounds.
pub struct Schedule {
    seed: u64,
    /// How many random numbers were generated.
    generated: u64,
    zones: Vec<String>,
    may_lose_majority: bool,
}

/// A time without faults, and then some faults at once. The cluster is healed before the next round.
#[derive(Debug, PartialEq)]
pub struct Round {
    pub calm: Duration,
    pub faults: Vec<Change>,
    pub length: Duration,
}

impl Schedule {
    /// Creates the schedule for the zones with these names.
    pub fn new(seed: u64, zones: Vec<String>, may_lose_majority: bool) -> Self {
        Self { seed, generated: 0, zones, may_lose_majority }
    }

    /// Generates the next round.
    pub fn next_round(&mut self) -> Round {
        Round {
            calm: Duration::from_millis(self.number(limits::CHAOS_CALM_MS)),
            faults: self.victims().into_iter().map(|zone| self.fault(zone)).collect(),
            length: Duration::from_millis(self.number(limits::CHAOS_FAULT_MS)),
        }
    }

    fn victims(&mut self) -> Vec<String> {
        let mut zones = self.zones.clone();
        let first = self.index(zones.len());
        zones.rotate_left(first);

        if self.may_lose_majority && self.one_in(2) {
            zones.truncate(self.zones.len().div_ceil(2));
            return zones;
        }
        // The loss of the leader is what an application notices most.
        if self.one_in(2) { vec![LEADER.to_owned()] } else { vec![zones.swap_remove(0)] }
    }

    fn fault(&mut self, zone: String) -> Change {
        let action = match self.zones.len() {
            1 => self.choose(&[Action::Kill, Action::Pause]),
            _ => self.choose(&[Action::Kill, Action::Pause, Action::Partition, Action::Delay]),
        };
        let directions = [Direction::Both, Direction::Both, Direction::In, Direction::Out];
        Change {
            zone: Some(zone),
            direction: (action == Action::Partition).then(|| self.choose(&directions)),
            delay_ms: (action == Action::Delay).then(|| self.number(limits::CHAOS_DELAY_MS)),
            ..Change::new(action)
        }
    }

    fn choose<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.index(choices.len())]
    }

    fn one_in(&mut self, times: usize) -> bool {
        self.index(times) == 0
    }

    fn index(&mut self, length: usize) -> usize {
        self.number(0..length as u64) as usize
    }

    /// Hashes a counter, because a library's generator may give other numbers after an update.
    fn number(&mut self, range: Range<u64>) -> u64 {
        self.generated += 1;
        let hash = crypto::sha256(&[self.seed.to_be_bytes(), self.generated.to_be_bytes()].concat());
        let random = u64::from_be_bytes(*hash.first_chunk().expect("a hash has 32 bytes"));
        range.start + random % (range.end - range.start)
    }
}

/// Returns the arguments of `lockstep zone` for a fault of the schedule.
pub fn as_arguments(fault: &Change) -> String {
    let zone = fault.zone.as_deref().unwrap_or_default();
    match (fault.action, fault.direction) {
        (Action::Partition, Some(Direction::In)) => format!("partition {zone} --direction in"),
        (Action::Partition, Some(Direction::Out)) => format!("partition {zone} --direction out"),
        (Action::Partition, _) => format!("partition {zone}"),
        (Action::Delay, _) => format!("delay {zone} {}ms", fault.delay_ms.unwrap_or(0)),
        (Action::Kill, _) => format!("kill {zone}"),
        (Action::Pause, _) => format!("pause {zone}"),
        (Action::Heal, _) => "heal".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rounds(seed: u64, zones: usize, may_lose_majority: bool) -> Vec<Round> {
        let mut schedule = Schedule::new(seed, (0..zones).map(|zone| zone.to_string()).collect(), may_lose_majority);
        (0..100).map(|_| schedule.next_round()).collect()
    }

    #[test]
    fn the_seed_decides_the_schedule() {
        assert_eq!(rounds(7, 3, false), rounds(7, 3, false));
        assert_ne!(rounds(7, 3, false), rounds(8, 3, false));
    }

    #[test]
    fn the_majority_is_lost_only_on_request() {
        for zones in 3..=7 {
            let keeps_majority = |round: &Round| zones - round.faults.len() > zones / 2;
            assert!(rounds(7, zones, false).iter().all(keeps_majority));
            assert!(!rounds(7, zones, true).iter().all(keeps_majority));
        }
    }
}
