//! Matches new events with the rules. The leader does so once per second, and records the targets with new events.
//!
//! The same command records the position of the last matched event. A new leader continues there. It may match some events again, which
//! has no effect.
//!
//! Hundreds of rules with complex patterns can take seconds for one event. So an account has a limited number of steps per second. When they
//! are used up, all its patterns count as matching. No target gets a wrong event: each delivery matches its events again.
//!
//! `docs/decisions/0096-the-leader-matches-events-with-rules.md` has the reasons.

use crate::limits::{ACCOUNT_STEPS_MAX, EVENTS_AT_A_TIME, ROUTED_BYTES, UNRECORDED_EVENTS_MAX};
use crate::rule::RuleMatcher;
use crate::service::Matched;
use crate::tables::state::{MatchedTarget, RouteEventsCommand};
use crate::tables::{self, TargetKey, TargetRecord};
use crate::{EventBridge, bus, message};
use event_pattern::Event;
use state_machine::event_log::{self, EventRecord};
use state_machine::{AccountId, Applied, Command, Refusal, Region, RequestId, Timestamp, View, Writes, cluster, kind};
use std::collections::BTreeMap;
use std::sync::PoisonError;

/// Maximum number of chunks of events that are matched per second.
const CHUNKS_MAX: usize = 10;

/// A rule that events are matched with.
struct EnabledRule {
    matcher: RuleMatcher,
    /// Each target with its size in bytes.
    targets: Vec<(TargetKey, u64)>,
}

/// The new events of one target.
pub(crate) struct TargetMatch {
    /// The position of the first one in the event log.
    first: u64,
    /// The position of the last one.
    last: u64,
    /// The size of the target's row, in bytes.
    size: u64,
}

/// The targets with new events.
type TargetMatches = BTreeMap<TargetKey, TargetMatch>;

impl EventBridge {
    /// Matches new events. Runs once per second on the leader.
    pub(crate) async fn route(&self) {
        self.copies.drain_one_second();
        let in_memory = *self.matched.lock().unwrap_or_else(PoisonError::into_inner);
        let (position, targets, mut recorded) = {
            let view = self.host.replica.local();
            let recorded = tables::routed(&*view);
            // The position in memory can be ahead of the recorded one. It is valid only while that one is unchanged.
            let after = if in_memory.recorded == recorded { in_memory.position } else { recorded };
            let (position, targets) = match_events(&*view, after);
            (position, targets, recorded)
        };

        // Without targets, the position is recorded only now and then, which saves log entries.
        let is_first = recorded == 0 && position > 0;
        if is_first || !targets.is_empty() || position - recorded >= UNRECORDED_EVENTS_MAX {
            for command in commands(position, targets) {
                let id = RequestId(crypto::random_bytes());
                // If this fails, the next run starts at the same event.
                let Ok(Ok(())) = state_machine::propose(&*self.host.replica, id, Vec::new(), command).await else {
                    return;
                };
            }
            recorded = position;
        }

        *self.matched.lock().unwrap_or_else(PoisonError::into_inner) = Matched { recorded, position };
    }
}

/// Matches the events after a position. Returns the position of the last one, and the targets.
pub(crate) fn match_events(view: &dyn View, after: u64) -> (u64, TargetMatches) {
    if !tables::has_rules(view) {
        // Each changed parameter is an event, and most clusters have no rules.
        return (event_log::next_position(view) - 1, TargetMatches::new());
    }

    let mut position = after;
    let region = cluster::region(view);
    let mut rules: BTreeMap<(AccountId, String), Vec<EnabledRule>> = BTreeMap::new();
    let mut matched_targets = TargetMatches::new();
    let mut steps: BTreeMap<AccountId, usize> = BTreeMap::new();

    for _ in 0..CHUNKS_MAX {
        let events = event_log::read(view, position, EVENTS_AT_A_TIME);
        for (event_position, event) in &events {
            position = *event_position;
            let Ok(account) = event.account.parse::<AccountId>() else { continue };
            let steps_left = steps.entry(account.clone()).or_insert(ACCOUNT_STEPS_MAX);
            let bus = bus_of(event).to_owned();
            let rules =
                rules.entry((account, bus)).or_insert_with_key(|(account, bus)| enabled_rules(view, account, bus));
            if rules.is_empty() {
                continue;
            }

            let parsed = (*steps_left > 0).then(|| parse(&region, *event_position, event, steps_left));
            for rule in rules.iter() {
                // Once the budget is used up, the matcher gets no parsed event, and every pattern matches.
                let parsed = if *steps_left > 0 { parsed.as_ref() } else { None };
                if !rule.matcher.matches(event, parsed, steps_left) {
                    continue;
                }
                for (target, size) in &rule.targets {
                    let first_match = TargetMatch { first: position, last: position, size: *size };
                    matched_targets.entry(target.clone()).or_insert(first_match).last = position;
                }
            }
        }
        if events.is_empty() {
            break;
        }
    }
    (position, matched_targets)
}

/// Returns the commands for the targets, each with up to [`ROUTED_BYTES`] of them. Only the last one records the
/// position: if it fails, the others are retried, which has no effect.
pub(crate) fn commands(position: u64, targets: TargetMatches) -> Vec<RouteEventsCommand> {
    let mut commands = Vec::new();
    let mut command = RouteEventsCommand::default();
    let mut bytes = 0;
    for (TargetKey { account, bus, rule, id: target_id }, TargetMatch { first, last, size }) in targets {
        if bytes >= ROUTED_BYTES {
            commands.push(std::mem::take(&mut command));
            bytes = 0;
        }
        bytes += size;
        command.targets.push(MatchedTarget { account: account.to_string(), bus, rule, target_id, first, last });
    }

    command.routed = position;
    commands.push(command);
    commands
}

/// Returns the bus of an event.
pub(crate) fn bus_of(event: &EventRecord) -> &str {
    if event.bus.is_empty() { bus::DEFAULT } else { &event.bus }
}

/// Parses an event for matching. Subtracts a step for every four bytes from `steps_left`.
pub(crate) fn parse(region: &Region, position: u64, event: &EventRecord, steps_left: &mut usize) -> Event {
    *steps_left = steps_left.saturating_sub(event.detail.len() / 4);
    let event = message::event(region, position, event);
    Event::parse(&event).expect("an event of the log is JSON")
}

/// Reads the enabled rules of a bus, with their targets.
fn enabled_rules(view: &dyn View, account: &AccountId, bus: &str) -> Vec<EnabledRule> {
    let rules = tables::rules(view, account, bus).into_iter().filter(|rule| !rule.disabled);
    let with_targets = rules.map(|rule| {
        let targets = tables::targets(view, account, bus, &rule.name);
        let with_size = |target: &TargetRecord| {
            let key = tables::target_key(account, &rule, target);
            let size = key.size(target.settings());
            (key, size)
        };
        EnabledRule { matcher: RuleMatcher::of(&rule), targets: targets.iter().map(with_size).collect() }
    });
    with_targets.collect()
}

impl Command for RouteEventsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 9;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        // A development cluster was reset after the events were matched. Its event log has begun again.
        if self.routed >= event_log::next_position(view) && cluster::is_dev(view) {
            return Ok(writes.into());
        }

        for MatchedTarget { account, bus, rule, target_id: id, first, last } in self.targets {
            let key = TargetKey { account: account.parse().expect("a command names an account"), bus, rule, id };
            let Some(record) = key.get(view) else { continue };
            let progress = record.progress().with_events(at, first, last);
            key.put(&mut writes, Some(&record), &TargetRecord { progress: Some(progress), ..record.clone() });
        }

        // The position never moves back. It is 0 in all commands of a run but the last.
        tables::set_routed(&mut writes, self.routed.max(tables::routed(view)));
        Ok(writes.into())
    }
}
