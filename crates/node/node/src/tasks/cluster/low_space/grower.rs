//! Finds the account that grows. The largest one may have had its size for years.

use state_machine::AccountId;
use std::collections::BTreeMap;

/// The bytes of each account's rows and events.
pub(super) type Accounts = BTreeMap<AccountId, u64>;

/// The account that has added the most to the latest step of growth.
#[derive(Default)]
pub(super) struct Grower {
    /// The accounts at the start of the current step.
    start: Option<Accounts>,
    account: Option<AccountId>,
}

impl Grower {
    /// `None` until the accounts have grown by a step.
    pub(super) fn account(&self) -> Option<&AccountId> {
        self.account.as_ref()
    }

    /// Takes a measurement. A step ends when all accounts together have grown by `step` bytes, or have shrunk. Beyond the
    /// capacity it goes on, because a rejected account would otherwise lose its place to any other.
    pub(super) fn observe(&mut self, accounts: &Accounts, step: u64, capacity: u64) {
        let start = self.start.get_or_insert_with(|| accounts.clone());
        let growth = total(accounts).checked_sub(total(start));
        if growth.is_some_and(|growth| growth < step) {
            return;
        }

        if growth.is_some() {
            let added = |account: &AccountId| accounts[account].saturating_sub(*start.get(account).unwrap_or(&0));
            self.account = accounts.keys().max_by_key(|account| added(account)).cloned();
        }
        if growth.is_none() || total(accounts) < capacity {
            start.clone_from(accounts);
        }
    }
}

fn total(accounts: &Accounts) -> u64 {
    accounts.values().sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_growth_counts_and_not_the_size() {
        let ids: [AccountId; 2] = ["111111111111", "222222222222"].map(|id| id.parse().unwrap());
        let mut grower = Grower::default();
        for (sizes, expected) in [
            ([100, 0], None),
            ([600, 0], Some(0)),
            ([601, 5], Some(0)),
            ([602, 9], Some(1)),
            ([605, 400], Some(1)),
            ([612, 400], Some(1)),
            ([612, 0], Some(1)),
            ([622, 0], Some(0)),
            ([622, 1_400], Some(1)),
            ([642, 1_400], Some(1)),
        ] {
            grower.observe(&ids.iter().cloned().zip(sizes).collect(), 10, 2_000);
            assert_eq!(grower.account(), expected.map(|index: usize| &ids[index]), "{sizes:?}");
        }
    }
}
