//! Limits how fast an account grows once all accounts together have reached the capacity. Its size says nothing about that.

use crate::limits::{DAILY_GROWTH_DIVISOR, GROWTH_PERIOD, SMALL_ACCOUNT_BYTES};
use state_machine::AccountId;
use std::collections::BTreeMap;
use tokio::time::Instant;

/// The bytes of all accounts, and what the disks can hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fill {
    /// The bytes of all rows and events.
    pub stored: u64,
    /// Up to these bytes, no account is limited.
    pub capacity: u64,
}

impl Fill {
    /// What each account may add in a day beyond the capacity.
    pub fn daily_growth(self) -> u64 {
        (self.capacity / DAILY_GROWTH_DIVISOR).max(SMALL_ACCOUNT_BYTES)
    }

    /// With more, the disks have no room for the copies that it takes to free space.
    fn ceiling(self) -> u64 {
        self.capacity.saturating_add(self.capacity / 3)
    }
}

/// What the accounts have added beyond the capacity. Each node counts only while it leads.
#[derive(Default)]
pub(crate) struct GrowthLimit {
    /// The last measurement, plus what was admitted since. `None` while space is not low.
    fill: Option<Fill>,
    period_ends_at: Option<Instant>,
    /// The size of each account when it first grew in this period. So what an account deletes, it may add again.
    first_sizes: BTreeMap<AccountId, u64>,
}

impl GrowthLimit {
    pub(crate) fn is_active(&self) -> bool {
        self.fill.is_some()
    }

    pub(crate) fn measure(&mut self, fill: Option<Fill>) {
        self.fill = fill;
        if fill.is_none_or(|fill| fill.stored < fill.capacity / 10 * 9) {
            self.period_ends_at = None;
        }
    }

    /// True if an account of `size` bytes may add more. They then count as stored.
    pub(crate) fn admit(&mut self, account: &AccountId, size: u64, added: u64, now: Instant) -> bool {
        let Some(before) = self.fill else { return true };
        let after = Fill { stored: before.stored + added, ..before };

        let is_free = after.stored <= after.capacity || size + added <= SMALL_ACCOUNT_BYTES;
        let is_admitted = is_free
            || (after.stored <= after.ceiling()
                && size + added <= self.first_size(account, size, now) + after.daily_growth());
        if is_admitted {
            self.fill = Some(after);
        }
        is_admitted
    }

    fn first_size(&mut self, account: &AccountId, size: u64, now: Instant) -> u64 {
        if self.period_ends_at.is_none_or(|end| now >= end) {
            self.period_ends_at = Some(now + GROWTH_PERIOD);
            self.first_sizes.clear();
        }
        *self.first_sizes.entry(account.clone()).or_insert(size)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;
    const CAPACITY: u64 = 1_000 * MIB;
    const PASSWORD_BYTES: u64 = 2_000;

    fn account(number: u64) -> AccountId {
        format!("{number:012}").parse().unwrap()
    }

    fn limit(stored: u64) -> GrowthLimit {
        let mut limit = GrowthLimit::default();
        limit.measure(Some(Fill { stored, capacity: CAPACITY }));
        limit
    }

    /// Returns the size at which the account is rejected.
    fn run_away(limit: &mut GrowthLimit, number: u64, mut size: u64, now: Instant) -> u64 {
        while limit.admit(&account(number), size, MIB, now) {
            size += MIB;
        }
        size
    }

    #[test]
    fn the_account_that_grows_is_stopped_whatever_the_sizes() {
        let now = Instant::now();
        for steady in [2, 100, 600, 990, 1_100].map(|size| size * MIB) {
            let mut limit = limit(steady + MIB);
            let free = CAPACITY.saturating_sub(steady + MIB);
            assert_eq!(run_away(&mut limit, 1, MIB, now), MIB + free + CAPACITY / 100);
            for changes in 0..1_000 {
                assert!(limit.admit(&account(2), steady + changes * PASSWORD_BYTES, PASSWORD_BYTES, now), "{steady}");
            }
        }
    }

    #[test]
    fn a_deletion_and_the_next_day_give_room_again() {
        let now = Instant::now();
        let mut limit = limit(CAPACITY);
        let size = run_away(&mut limit, 1, 50 * MIB, now);
        assert_eq!(size, 60 * MIB);

        limit.measure(Some(Fill { stored: CAPACITY + 10 * MIB, capacity: CAPACITY }));
        assert_eq!(run_away(&mut limit, 1, size, now), size, "a measurement gives no room");
        assert_eq!(run_away(&mut limit, 1, size - 3 * MIB, now), size);
        assert_eq!(run_away(&mut limit, 1, size, now + GROWTH_PERIOD), size + 10 * MIB);
    }

    #[test]
    fn one_runaway_after_another_leaves_room_for_the_copies() {
        let now = Instant::now();
        let mut limit = limit(0);
        let sizes: Vec<u64> = (0..50).map(|number| run_away(&mut limit, number, 0, now)).collect();
        let stored: u64 = sizes.iter().filter(|size| **size > SMALL_ACCOUNT_BYTES).sum();
        assert!(stored <= CAPACITY / 3 * 4, "{sizes:?}");
        assert_eq!(sizes.last(), Some(&SMALL_ACCOUNT_BYTES), "a small account can always grow");
    }
}
