//! Detects a flood, and whether a quiet tenant calls beside it. It reads no clock.
//!
//! A flood is a standing queue, as in CoDel (RFC 8289): a backlog that stays although the node completes calls. A burst is
//! not a flood, and neither are the calls that pile up during an election.
//!
//! `docs/decisions/0017-each-account-has-its-share-of-a-node.md` has the reasons.

use crate::limits;
use crate::overload::admission::Tenant;
use foldhash::fast::RandomState;
use std::collections::HashMap;
use tokio::time::Instant;

/// The recent load of a node and of its tenants.
#[derive(Debug)]
pub(crate) struct FloodDetector {
    backlog: Option<Backlog>,
    /// Tenants that called in the current or the previous period.
    peaks: HashMap<Tenant, Peaks, RandomState>,
    period_started_at: Instant,
}

/// A time in which the node had more than [`limits::FLOOD_CALLS`] calls.
#[derive(Debug, Clone, Copy)]
struct Backlog {
    first_seen_at: Instant,
    last_seen_at: Instant,
}

/// A tenant's highest numbers of concurrent calls, by period.
#[derive(Debug)]
struct Peaks {
    current: usize,
    previous: usize,
}

impl FloodDetector {
    /// Creates the detector of an idle node.
    pub fn new(now: Instant) -> Self {
        Self { backlog: None, peaks: HashMap::default(), period_started_at: now }
    }

    /// Records a new call, with which `tenant` has `tenant_calls` running and waiting.
    pub fn record_arrival(&mut self, tenant: &Tenant, tenant_calls: usize, now: Instant) {
        self.expire_peaks(now);
        match self.peaks.get_mut(tenant) {
            Some(peaks) => peaks.current = peaks.current.max(tenant_calls),
            None => {
                self.peaks.insert(tenant.clone(), Peaks { current: tenant_calls, previous: 0 });
            }
        }
    }

    /// Records the end of a call, after which the node has `node_calls` running and waiting.
    pub fn record_completion(&mut self, node_calls: usize, now: Instant) {
        if node_calls <= limits::FLOOD_CALLS {
            return;
        }

        let first_seen_at =
            self.backlog.filter(|backlog| backlog.lasts(now)).map_or(now, |backlog| backlog.first_seen_at);
        self.backlog = Some(Backlog { first_seen_at, last_seen_at: now });
    }

    /// Returns true if the node has a standing backlog.
    pub fn is_flooded(&self, now: Instant) -> bool {
        self.backlog.is_some_and(|backlog| backlog.is_standing() && backlog.lasts(now))
    }

    /// Returns true if an account has recently called with far fewer concurrent calls than the busiest tenant.
    pub fn has_quiet_account(&self) -> bool {
        let busiest = self.peaks.values().map(Peaks::highest).max().unwrap_or(0);

        // A caller without credentials must not be able to lower the limit of an account.
        let mut accounts = self.peaks.iter().filter(|(tenant, _)| **tenant != Tenant::Unauthenticated);
        accounts.any(|(_, peaks)| peaks.highest() * limits::QUIET_RATIO <= busiest)
    }

    /// Returns true if the recent calls of accounts are enough for a backlog, without those of unauthenticated callers.
    pub fn is_caused_by_accounts(&self) -> bool {
        let accounts = self.peaks.iter().filter(|(tenant, _)| **tenant != Tenant::Unauthenticated);
        accounts.map(|(_, peaks)| peaks.highest()).sum::<usize>() > limits::FLOOD_CALLS
    }

    fn expire_peaks(&mut self, now: Instant) {
        let age = now - self.period_started_at;
        if age < limits::PEAK_PERIOD {
            return;
        }

        self.period_started_at = now;
        self.peaks.retain(|_, peaks| {
            peaks.previous = std::mem::take(&mut peaks.current);
            peaks.previous > 0 && age < 2 * limits::PEAK_PERIOD
        });
    }
}

impl Backlog {
    fn is_standing(self) -> bool {
        self.last_seen_at - self.first_seen_at >= limits::FLOOD_ONSET
    }

    fn lasts(self, now: Instant) -> bool {
        // Separate bursts must not add up to a flood, and a stall of the node must not end one.
        let gap_max = if self.is_standing() { limits::FLOOD_LINGER } else { limits::FLOOD_ONSET };
        now - self.last_seen_at < gap_max && now - self.first_seen_at < limits::FLOOD_RECHECK
    }
}

impl Peaks {
    fn highest(&self) -> usize {
        self.current.max(self.previous)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    const MANY: usize = limits::FLOOD_CALLS + 1;
    const STEP: Duration = Duration::from_millis(10);

    fn account(number: usize) -> Tenant {
        Tenant::Account(format!("{number:012}").parse().expect("an account"))
    }

    #[test]
    fn only_a_standing_backlog_is_a_flood() {
        let onset = limits::FLOOD_ONSET + STEP;
        // Each phase has its duration and the calls at the node. `None` is a stall, in which no call ends.
        for (name, phases, expected) in [
            ("a busy node", vec![(10 * onset, Some(limits::FLOOD_CALLS))], false),
            ("a flood", vec![(onset, Some(MANY))], true),
            ("two bursts", vec![(onset / 2, Some(MANY)), (onset, Some(1)), (onset / 2, Some(MANY))], false),
            ("an election", vec![(STEP, Some(MANY)), (5 * onset, None), (onset / 2, Some(MANY))], false),
            ("a stall in a flood", vec![(onset, Some(MANY)), (limits::FLOOD_LINGER / 2, None)], true),
            ("after a flood", vec![(onset, Some(MANY)), (limits::FLOOD_LINGER, Some(1))], false),
            ("during a recheck", vec![(limits::FLOOD_RECHECK + onset / 2, Some(MANY))], false),
            ("after a recheck", vec![(limits::FLOOD_RECHECK + onset, Some(MANY))], true),
        ] {
            let mut now = Instant::now();
            let mut detector = FloodDetector::new(now);
            for (duration, calls) in phases {
                let end = now + duration;
                while now < end {
                    if let Some(calls) = calls {
                        detector.record_completion(calls, now);
                    }
                    now += STEP;
                }
            }
            assert_eq!(detector.is_flooded(now), expected, "{name}");
        }
    }

    #[test]
    fn a_quiet_account_counts_until_it_stops_calling() {
        let now = Instant::now();
        let mut detector = FloodDetector::new(now);
        detector.record_arrival(&account(1), 600, now);
        detector.record_arrival(&account(2), 300, now);
        detector.record_arrival(&account(2), 1, now);
        detector.record_arrival(&Tenant::Unauthenticated, 1, now);
        assert!(!detector.has_quiet_account());

        detector.record_arrival(&account(3), 1, now);
        detector.record_arrival(&account(1), 600, now + limits::PEAK_PERIOD);
        assert!(detector.has_quiet_account());

        detector.record_arrival(&account(1), 600, now + 2 * limits::PEAK_PERIOD);
        assert!(!detector.has_quiet_account());
        assert_eq!(detector.peaks.len(), 1);
    }
}
