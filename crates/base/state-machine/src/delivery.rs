//! Deliveries of events from the event log to receivers outside of the cluster: in order, and at least once.
//!
//! A receiver's [`Progress`] is part of its record, and each delivery is a row of the due queue. The leader sends the events of a
//! [`Batch`] and proposes the [`Outcome`]. A new leader continues with the same row. If an event fails, it is sent again after a pause,
//! and later events wait. An event whose attempts or time are used up is added to the [`undelivered`] ones, and the next one follows.

mod undelivered;

pub use undelivered::{Undelivered, add_undelivered, undelivered, undelivered_rows};

use crate::event_log::{self, EventRecord};
use crate::{AccountId, Timestamp, View};

/// Events that are read from the log at a time.
const EVENTS_AT_A_TIME: usize = 500;
/// Messages of one delivery.
const MESSAGES_MAX: usize = 500;
/// Size of the events of one delivery, in bytes.
const EVENTS_BYTES_MAX: usize = 2 << 20;
/// Steps to find the messages of one delivery. A step takes up to ten nanoseconds, and other tasks wait meanwhile. The 5,000 events of 1 KB that
/// can come in a second take fewer, so a receiver of a few of them does not fall behind.
const STEPS_MAX: usize = 2_000_000;
/// Pause after the first failed attempt, in milliseconds. It doubles with each further one.
const RETRY_MILLIS: u64 = 1_000;
/// Longest pause, in milliseconds.
const RETRY_MILLIS_MAX: u64 = 300_000;

/// Pause before a postponed delivery, in milliseconds. Hundreds can be postponed, and each time adds an entry to the log.
const POSTPONED_MILLIS: u64 = 5_000;

/// The messages as they are on disk.
#[allow(missing_docs)]
mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.delivery.v1.rs"));
}

pub use state::{Outcome, Progress, UndeliveredRecord};

/// Limits on the retries of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RetryPolicy {
    /// Attempts after the first one.
    pub retries_max: u32,
    /// Age of the event, in seconds.
    pub age_max: u32,
}

/// AWS's default for EventBridge. <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-rule-retry-policy.html>
impl Default for RetryPolicy {
    fn default() -> Self {
        Self { retries_max: 185, age_max: 86_400 }
    }
}

/// The result of sending the messages of a [`Batch`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sent {
    /// The number of delivered messages.
    pub delivered: usize,
    /// The failure of the next message, if there was an attempt.
    pub failure: Option<Failure>,
}

/// A failed delivery.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The reason, for the operator.
    pub cause: String,
    /// True if the receiver rejects this message and must not get it again.
    pub is_refused: bool,
}

/// The next messages for a receiver.
#[derive(Debug)]
pub struct Batch<M> {
    /// The messages, in the order of their events.
    pub messages: Vec<M>,
    /// The position of each message's event.
    positions: Vec<u64>,
    /// Events up to this position are in the batch, or are not for the receiver.
    end: u64,
    /// The number of events that were dropped from the log.
    dropped: u64,
}

impl<M> Batch<M> {
    /// Reads the events of `account` after a receiver's position, up to the last wanted one.
    ///
    /// `message` returns the message for an event and the event's size in bytes, or `None` if the event is not for the
    /// receiver. Its last argument is the remaining budget of steps, from which it subtracts those that it used.
    pub fn read(
        view: &dyn View,
        account: &AccountId,
        progress: &Progress,
        message: impl Fn(u64, EventRecord, &mut usize) -> Option<(M, usize)>,
    ) -> Self {
        let mut batch = Self { messages: Vec::new(), positions: Vec::new(), end: progress.position, dropped: 0 };
        let mut bytes = 0;
        let mut steps_left = STEPS_MAX;
        let last_dropped = event_log::last_dropped(view, account);

        // Stop at the last wanted event. Otherwise each of hundreds of receivers would read all later events, too.
        while batch.end < progress.wanted {
            let rest = usize::try_from(progress.wanted - batch.end).unwrap_or(usize::MAX);
            let events = event_log::read(view, batch.end, rest.min(EVENTS_AT_A_TIME));
            if events.is_empty() {
                break;
            }

            for (position, event) in events {
                // Count the gap before this event, up to the account's last dropped event. Later gaps are other accounts'.
                batch.dropped += position.min(last_dropped + 1).saturating_sub(batch.end + 1);
                batch.end = position;
                if let Some((message, size)) = message(position, event, &mut steps_left) {
                    bytes += size;
                    batch.messages.push(message);
                    batch.positions.push(position);
                }
                if steps_left == 0 || batch.messages.len() == MESSAGES_MAX || bytes >= EVENTS_BYTES_MAX {
                    return batch;
                }
            }
        }
        batch
    }

    /// Returns the outcome to propose.
    pub fn outcome(self, sent: Sent) -> Outcome {
        faults::point("state_machine.delivery.sent");
        let mut outcome = Outcome { position: self.end, dropped: self.dropped, ..Outcome::default() };
        if sent.failure.is_some() && faults::planted(faults::Bug::CountAsDelivered) {
            return outcome;
        }

        // If messages remain and none failed, the sender ran out of time.
        if let Some(position) = self.positions.get(sent.delivered) {
            outcome.position = position - 1;
            if let Some(failure) = sent.failure {
                outcome.failure = failure.cause;
                outcome.is_refused = failure.is_refused;
            }
        }
        outcome
    }
}

impl Progress {
    /// A receiver that gets later events only.
    pub fn from_now(view: &(impl View + ?Sized)) -> Self {
        Self { position: event_log::next_position(view) - 1, ..Self::default() }
    }

    /// Returns the progress after events for the receiver were found. `first` and `last` are their positions.
    #[must_use]
    pub fn with_events(&self, at: Timestamp, first: u64, last: u64) -> Self {
        if last <= self.position {
            return *self;
        }

        let wanted = last.max(self.wanted);
        // A `due_at` of 0 means idle. Otherwise a delivery is already scheduled, and keeps its time.
        if self.due_at != 0 {
            return Self { wanted, ..*self };
        }
        Self { position: self.position.max(first - 1), wanted, due_at: at.as_millis(), ..*self }
    }

    /// Returns the progress after a delivery, and the abandoned events. `text` formats such an event. The outcome does
    /// not carry that string, because an event can fail hundreds of times.
    pub fn after(
        &self,
        at: Timestamp,
        view: &dyn View,
        outcome: Outcome,
        policy: RetryPolicy,
        text: impl FnOnce(u64, EventRecord) -> String,
    ) -> (Self, Vec<Undelivered>) {
        if outcome.is_postponed {
            let due_at = at.plus_millis(POSTPONED_MILLIS).as_millis().max(self.due_at + 1);
            return (Self { due_at, ..*self }, Vec::new());
        }

        let position = outcome.position.max(self.position);
        let mut next = Self { position, failures: 0, ..*self };
        let mut given_up = Vec::new();
        if outcome.dropped > 0 {
            let cause =
                format!("{} events were dropped from the event log before this receiver had them", outcome.dropped);
            given_up.push(Undelivered { attempts: 0, cause, event: String::new() });
        }

        let mut pause = 0;
        if !outcome.failure.is_empty() {
            // If the delivery made progress, this is the first failure of another event.
            let failures = if position > self.position { 1 } else { self.failures + 1 };
            let event = event_log::read(view, position, 1).pop().filter(|(found, _)| *found == position + 1);
            if outcome.is_refused || are_retries_exhausted(at, event.as_ref().map(|(_, event)| event), policy, failures)
            {
                let event = event.map(|(position, event)| text(position, event)).unwrap_or_default();
                given_up.push(Undelivered { attempts: failures, cause: outcome.failure, event });
                next.position = position + 1;
            } else {
                next.failures = failures;
                pause = retry_pause(failures);
            }
        }

        // The new row of the due queue must differ from the one that is done.
        let due_at = at.plus_millis(pause).as_millis().max(self.due_at + 1);
        next.due_at = if next.wanted > next.position { due_at } else { 0 };
        (next, given_up)
    }
}

/// Returns the pause after a number of failed attempts, in milliseconds.
pub fn retry_pause(failures: u32) -> u64 {
    (RETRY_MILLIS << failures.saturating_sub(1).min(16)).min(RETRY_MILLIS_MAX)
}

/// Returns true if the attempts or the time for an event are used up. `event` is absent if it was dropped from the event log.
fn are_retries_exhausted(at: Timestamp, event: Option<&EventRecord>, policy: RetryPolicy, failures: u32) -> bool {
    let age_max = u64::from(policy.age_max) * 1_000;
    let is_old = event.is_none_or(|event| at.as_millis().saturating_sub(event.logged_at()) > age_max);
    is_old || failures > policy.retries_max
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Tables;
    use crate::{Arn, Key, Table, Writes};
    use prost::Message as _;

    const NOW: Timestamp = Timestamp::from_millis(10_000);

    /// A log with events that contain these strings.
    fn log(texts: &[&str]) -> Tables {
        let mut tables = Tables::default();
        let mut writes = Writes::new();
        let arn: Arn = "arn:aws:ssm:us-east-1:111122223333:parameter/a".parse().expect("an ARN");
        texts.iter().for_each(|text| writes.emit(EventRecord::new(NOW, "s", "t", &arn, (*text).to_owned())));
        event_log::append(&tables, &mut writes);
        tables.commit(&writes);
        tables
    }

    fn batch(tables: &Tables, after: u64) -> Batch<String> {
        batch_until(tables, after, event_log::next_position(tables) - 1)
    }

    fn batch_until(tables: &Tables, position: u64, wanted: u64) -> Batch<String> {
        let is_wanted = |text: &str| text != "other";
        let account = "111122223333".parse().expect("an account");
        Batch::read(tables, &account, &Progress { position, wanted, ..Progress::default() }, |_, event, left| {
            if event.detail == "slow" {
                *left = 0;
            }
            is_wanted(&event.detail).then(|| (event.detail.clone(), event.detail.len()))
        })
    }

    fn failed(delivered: usize, is_refused: bool) -> Sent {
        Sent { delivered, failure: Some(Failure { cause: "it is down".to_owned(), is_refused }) }
    }

    #[test]
    fn an_outcome_ends_before_the_first_undelivered_event() {
        let tables = log(&["a", "other", "b", "other"]);
        assert_eq!(batch(&tables, 0).messages, ["a", "b"]);
        for (sent, position) in [
            (Sent { delivered: 2, failure: None }, 4),
            (Sent { delivered: 1, failure: None }, 2),
            (failed(1, false), 2),
            (failed(0, false), 0),
        ] {
            assert_eq!(batch(&tables, 0).outcome(sent.clone()).position, position, "{sent:?}");
        }
    }

    #[test]
    fn a_failed_attempt_adds_no_copy_of_the_event_to_the_log() {
        let tables = log(&["x".repeat(10_000).as_str()]);
        for is_refused in [false, true] {
            assert!(batch(&tables, 0).outcome(failed(0, is_refused)).encoded_len() < 100);
        }
    }

    #[test]
    fn a_batch_ends_with_the_last_wanted_event() {
        let tables = log(&["a", "b", "c"]);
        for (wanted, messages) in [(0, ""), (1, "a"), (2, "ab"), (9, "abc")] {
            assert_eq!(batch_until(&tables, 0, wanted).messages.concat(), messages);
        }
        assert_eq!(batch_until(&tables, 0, 2).outcome(Sent { delivered: 2, failure: None }).position, 2);
    }

    #[test]
    fn a_batch_ends_when_the_search_has_taken_long() {
        let tables = log(&["other", "a", "slow", "b"]);
        let first = batch(&tables, 0);
        assert_eq!(first.messages, ["a", "slow"]);
        let position = first.outcome(Sent { delivered: 2, failure: None }).position;
        assert_eq!((position, batch(&tables, position).messages.concat().as_str()), (3, "b"));
    }

    #[test]
    fn a_receiver_misses_only_events_of_its_account() {
        let mut tables = log(&["a", "b"]);
        let mut writes = Writes::new();
        writes.delete(Key::cluster(Table::Events).number(1));
        tables.commit(&writes);
        assert_eq!(batch(&tables, 0).dropped, 0);
        let last_dropped: Vec<u8> = [1, 1, 1, 1_u64].into_iter().flat_map(u64::to_be_bytes).collect();
        writes.put(Key::cluster(Table::EventShares).text("111122223333").number(0), last_dropped);
        tables.commit(&writes);
        assert_eq!([0, 1].map(|after| batch(&tables, after).dropped), [1, 0]);
    }

    #[test]
    fn a_failed_event_is_sent_again_until_it_is_given_up() {
        let tables = log(&["a", "b"]);
        let mut progress = Progress::default().with_events(NOW, 1, 2);
        assert_eq!(progress, Progress { position: 0, wanted: 2, due_at: 10_000, failures: 0 });
        let policy = RetryPolicy { retries_max: 2, ..RetryPolicy::default() };
        let text = |_: u64, event: EventRecord| event.detail;
        for (due_at, given_up) in [(11_000, 0), (12_000, 0), (10_003, 1)] {
            let outcome = batch(&tables, progress.position).outcome(failed(0, false));
            let (next, undelivered) = progress.after(NOW, &tables, outcome, policy, text);
            // The test's clock stands still.
            let expected = due_at.max(progress.due_at + 1);
            assert_eq!((next.due_at, undelivered.len()), (expected, given_up));
            progress = next;
        }
        assert_eq!((progress.position, progress.failures), (1, 0));
        let outcome = batch(&tables, progress.position).outcome(failed(0, true));
        let (next, undelivered) = progress.after(NOW, &tables, outcome, policy, text);
        assert_eq!((next.position, next.due_at, undelivered[0].event.as_str()), (2, 0, "b"));
    }

    #[test]
    fn a_postponed_delivery_is_no_attempt() {
        let progress = Progress { position: 0, wanted: 1, due_at: 9_000, failures: 3 };
        let outcome = Outcome { is_postponed: true, ..Outcome::default() };
        let (next, undelivered) =
            progress.after(NOW, &log(&["a"]), outcome, RetryPolicy::default(), |_, event| event.detail);
        assert_eq!((next, undelivered), (Progress { due_at: 15_000, ..progress }, Vec::new()));
    }

    #[test]
    fn known_events_change_nothing() {
        let progress = Progress { position: 5, ..Progress::default() };
        assert_eq!(progress.with_events(NOW, 3, 5), progress);
        let later = progress.with_events(NOW, 7, 8);
        assert_eq!(later, Progress { position: 6, wanted: 8, due_at: 10_000, failures: 0 });
        assert_eq!(later.with_events(Timestamp::from_millis(20_000), 9, 9), Progress { wanted: 9, ..later });
    }

    #[test]
    fn the_pause_doubles_up_to_its_maximum() {
        let pauses = [1, 2, 3, 9, 10, 1_000].map(retry_pause);
        assert_eq!(pauses, [1_000, 2_000, 4_000, 256_000, 300_000, 300_000]);
    }
}
