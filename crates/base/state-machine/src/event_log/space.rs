//! The disk space of events. On a small disk, they can fill an account's share long before the log reaches its limits.

use super::{
    AccountUsage, DropOldEvents, DroppedEvent, LogHeader, account_row, bytes_of, drop_event, oldest_of_account, row,
};
use crate::{
    AccountId, Applied, Command, DAY_MILLIS, Key, KeyReader, Refusal, Table, Timestamp, View, Writes, account,
    feature_level, kind, trusted_time,
};

/// Younger events stay, because deliveries are retried for this long.
const KEPT_MILLIS: u64 = DAY_MILLIS;
/// The events that one command drops. Each is read, and can have 256 KiB.
const DROPPED_MAX: usize = 256;

/// The size of each account's events. Costs a scan for each.
pub fn bytes_by_account(view: &dyn View) -> Vec<(AccountId, u64)> {
    let table = Key::cluster(Table::EventShares);
    let mut from = table.after();
    let mut accounts = Vec::new();
    while let Some((key, _)) = view.scan(table.as_bytes(), &from, 1).pop() {
        let name = KeyReader::new(&key, Table::EventShares).and_then(|mut reader| reader.text());
        let name = name.expect("these keys begin with an account");
        from = account_row(&name, u64::MAX).after();

        // The marker of a fork has no account.
        if let Ok(account) = name.parse::<AccountId>() {
            let bytes = bytes_of(view, &account);
            accounts.push((account, bytes));
        }
    }
    accounts
}

impl DropOldEvents {
    /// True if the command would drop an event.
    pub fn has_effect(&self, at: Timestamp, view: &dyn View) -> bool {
        self.next_event(at, view, &AccountUsage::of(view, &self.account, 0)).is_some()
    }

    fn next_event(&self, at: Timestamp, view: &dyn View, usage: &AccountUsage) -> Option<DroppedEvent> {
        if usage.bytes <= self.bytes_max || !account::is_active(view, &self.account) {
            return None;
        }
        let (position, event) = oldest_of_account(view, &self.account, usage)?;
        let age = trusted_time::settled(view, at).as_millis().saturating_sub(event.logged_at());
        (age > KEPT_MILLIS).then_some(DroppedEvent { position, event, is_of_largest: true })
    }
}

impl Command for DropOldEvents {
    const KIND: u32 = kind::ACCOUNTS;
    const LEVEL: u32 = feature_level::DROPPED_EVENTS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let mut log = LogHeader::of(view);
        let mut usage = AccountUsage::of(view, &self.account, log.next);
        for _ in 0..DROPPED_MAX {
            let Some(event) = self.next_event(at, view, &usage) else { break };
            drop_event(view, &mut writes, &mut log, &mut usage, event);
        }

        if !writes.is_empty() {
            writes.put(account_row(&self.account, 0), usage.to_row());
            writes.put(row(0), log.to_row());
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::event_log::{EventRecord, append, can_resume, read};
    use crate::testing::Tables;

    #[test]
    fn only_old_events_of_the_account_are_dropped() {
        let large: AccountId = "111122223333".parse().unwrap();
        let other: AccountId = "444455556666".parse().unwrap();
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        for (account, at) in [(&large, 1), (&other, 1), (&large, 1), (&large, DAY_MILLIS)] {
            writes.emit(EventRecord { account: account.to_string(), at, ..EventRecord::default() });
        }
        append(&tables, &mut writes);
        tables.commit(&writes);

        let command = DropOldEvents { account: large.to_string(), bytes_max: 0 };
        let now = Timestamp::from_millis(DAY_MILLIS + 2);
        tables.apply(now, command.clone()).unwrap();

        let positions: Vec<u64> = read(&tables, 0, 9).into_iter().map(|(position, _)| position).collect();
        assert_eq!(positions, [2, 4]);
        assert!(!command.has_effect(now, &tables));
        assert!(!can_resume(&tables, &large, 0) && can_resume(&tables, &other, 0));
        assert_eq!(bytes_by_account(&tables).iter().map(|(_, bytes)| bytes).sum::<u64>(), LogHeader::of(&tables).bytes);
    }
}
