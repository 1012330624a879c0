//! The authenticated calls that this node has served in the last minutes, by account and operation. They are in memory only.

use crate::base::limits::RECENT_CALLS_MINUTES;
use crate::base::messages::v1::CallCounts;
use operation::{CompletedCall, Meter, Sample};
use state_machine::{AccountId, Timestamp};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The counts, by the minute since the Unix epoch.
#[derive(Default)]
pub(crate) struct RecentCalls(Mutex<BTreeMap<u64, Minute>>);

type Minute = BTreeMap<AccountId, BTreeMap<Operation, CallCounts>>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Operation {
    service: &'static str,
    name: &'static str,
}

impl RecentCalls {
    /// The calls by account. For one `account`, its calls by operation, such as `kms:Encrypt`.
    pub(crate) fn count(&self, account: Option<&AccountId>, now: Timestamp) -> BTreeMap<String, CallCounts> {
        let mut sums = BTreeMap::<String, CallCounts>::new();
        for minute in self.minutes(now).values() {
            if let Some(account) = account {
                for (Operation { service, name }, counts) in minute.get(account).into_iter().flatten() {
                    *sums.entry(format!("{service}:{name}")).or_default() += *counts;
                }
                continue;
            }
            for (account, operations) in minute {
                let sum = sums.entry(account.to_string()).or_default();
                operations.values().for_each(|counts| *sum += *counts);
            }
        }
        sums
    }

    fn add(&self, account: &AccountId, operation: Operation, counts: CallCounts, at: Timestamp) {
        let mut minutes = self.minutes(at);
        let operations = minutes.entry(minute_of(at)).or_default().entry(account.clone()).or_default();
        *operations.entry(operation).or_default() += counts;
    }

    /// Drops the minutes that are not recent. After the clock was set back, these are in the future.
    fn minutes(&self, now: Timestamp) -> MutexGuard<'_, BTreeMap<u64, Minute>> {
        let mut minutes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        minutes.retain(|minute, _| minute.abs_diff(minute_of(now)) <= RECENT_CALLS_MINUTES);
        minutes
    }
}

fn minute_of(time: Timestamp) -> u64 {
    time.as_millis() / 60_000
}

/// Counts the gateway's calls on their way to the next meter.
pub(crate) struct CallCounter {
    pub(crate) recent: Arc<RecentCalls>,
    pub(crate) next: Arc<dyn Meter>,
}

impl Meter for CallCounter {
    fn measure(&self, completed: &CompletedCall<'_>) {
        let operation = Operation { service: completed.service, name: completed.operation };
        let is_throttled = completed.error.is_some_and(|error| error.code == "ThrottlingException");
        let counts = CallCounts { calls: 1, throttled: is_throttled.into() };
        self.recent.add(&completed.call.caller.account, operation, counts, completed.call.received_at);
        self.next.measure(completed);
    }

    fn add(&self, sample: Sample) {
        self.next.add(sample);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_are_forgotten_after_the_period_and_after_a_jump_back() {
        let account: AccountId = "111122223333".parse().expect("an account");
        let at = |minute: u64| Timestamp::from_millis(minute * 60_000);
        for (now, expected) in [(101, Some(2)), (105, Some(2)), (106, Some(1)), (107, None), (50, None)] {
            let recent = RecentCalls::default();
            for minute in [100, 101] {
                let encrypt = Operation { service: "kms", name: "Encrypt" };
                recent.add(&account, encrypt, CallCounts { calls: 1, throttled: 0 }, at(minute));
            }
            let counts = recent.count(None, at(now));
            assert_eq!(counts.get(account.as_str()).map(|counts| counts.calls), expected, "minute {now}");
        }
    }
}
