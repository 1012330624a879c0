//! API call events: `AWS API Call via CloudTrail`. Their detail is the audit record of the call.
//!
//! The leader looks for calls that rules select in the signed audit records, which all nodes have, and adds only those to the event log.
//! The same command records how far it has looked. A new leader continues there, and may add some calls again.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-service-event-cloudtrail.html>
//!
//! `docs/decisions/0096-the-leader-matches-events-with-rules.md` has the reasons.

use crate::limits::{ACCOUNT_STEPS_MAX, CALLS_BYTES, CALLS_SECONDS, LOGGED_BYTES};
use crate::rule::RuleMatcher;
use crate::tables::state::{LogCallsCommand, NewEvent};
use crate::tables::{self, CallsRecord, FORMAT};
use crate::{EventBridge, bus, routing};
use audit_trail::FoundRecord;
use operation::AccountTask;
use state_machine::event_log::EventRecord;
use state_machine::{AccountId, Applied, Command, Refusal, Region, RequestId, Timestamp, View, Writes, cluster, kind};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The detail type of calls.
pub(crate) const DETAIL_TYPE: &str = "AWS API Call via CloudTrail";

/// Whether an audit record describes a read-only call. Quotation marks in the caller's own strings are escaped, so
/// those cannot match.
pub(crate) fn is_read(record: &str) -> bool {
    record.contains("\"readOnly\":true")
}

impl EventBridge {
    /// The tasks that add new calls to the event log, if rules select them. The leader asks every second, and gets them once in
    /// [`CALLS_SECONDS`].
    pub(crate) fn plan_call_events(self: &Arc<Self>) -> Vec<AccountTask> {
        if !self.seconds.fetch_add(1, Ordering::Relaxed).is_multiple_of(CALLS_SECONDS) {
            return Vec::new();
        }

        let (region, mut rules, accounts) = {
            let view = self.host.replica.local();
            let rules = rules_matching_api_calls(&*view);
            // Includes accounts that have lost their last such rule, so that their scan position is deleted.
            let accounts: BTreeSet<_> = rules.keys().cloned().chain(tables::accounts_with_calls(&*view)).collect();
            (cluster::region(&*view), rules, accounts)
        };

        let task = |account: AccountId| {
            let rules = rules.remove(&account).unwrap_or_default();
            let run = Box::pin(self.clone().log_calls(region.clone(), account.clone(), rules));
            AccountTask { account, run }
        };
        accounts.into_iter().map(task).collect()
    }

    async fn log_calls(self: Arc<Self>, region: Region, account: AccountId, rules: Vec<RuleMatcher>) {
        if let Err(cause) = self.log_calls_of(&region, &account, &rules).await {
            tracing::warn!(%account, cause, "failed to send API call events to rules");
        }
    }

    async fn log_calls_of(&self, region: &Region, account: &AccountId, rules: &[RuleMatcher]) -> Result<(), String> {
        let (previous, now) = {
            let view = self.host.replica.local();
            (tables::calls(&*view, account), view.applied_at().as_secs())
        };

        let Some(previous) = previous else {
            // The first scan starts one interval ago, because the rule may have been created that early.
            let record =
                CallsRecord { format: FORMAT, since: now.saturating_sub(CALLS_SECONDS), ..CallsRecord::default() };
            return self.propose_calls(account, 0, Some(record), Vec::new()).await;
        };
        if rules.is_empty() {
            return self.propose_calls(account, previous.revision, None, Vec::new()).await;
        }

        let after = previous.blocks.iter().filter_map(|(name, block)| Some((name.parse().ok()?, *block))).collect();
        let since = previous.since.cast_signed();
        let signed = self.trails.signed(account.to_string(), after, since, CALLS_BYTES).await.map_err(error_message)?;
        let blocks: BTreeMap<String, u64> =
            signed.blocks.into_iter().map(|(name, block)| (name.to_string(), block)).collect();
        if blocks == previous.blocks {
            return Ok(());
        }

        if let Some(cause) = signed.loss {
            tracing::warn!(%account, cause, "rules may have missed API call events");
        }

        let mut record = previous;
        let mut steps_left = ACCOUNT_STEPS_MAX;
        let selected = signed
            .records
            .into_iter()
            .filter_map(|audit_record| selected(region, account, rules, audit_record, &mut steps_left));
        for chunk in chunks(selected) {
            self.propose_calls(account, record.revision, Some(record.clone()), chunk).await?;
            record.revision += 1;
        }

        // The position advances only after all events are logged. So a failure can repeat calls, but loses none.
        self.propose_calls(account, record.revision, Some(CallsRecord { blocks, ..record }), Vec::new()).await
    }

    /// Logs `events` and replaces the account's scan position, if that still has `revision`. `None` deletes it.
    async fn propose_calls(
        &self,
        account: &AccountId,
        revision: u64,
        record: Option<CallsRecord>,
        events: Vec<NewEvent>,
    ) -> Result<(), String> {
        let command = LogCallsCommand { account: account.to_string(), revision, record, events };
        let id = RequestId(crypto::random_bytes());
        let proposed =
            state_machine::propose(&*self.host.replica, id, Vec::new(), command).await.map_err(error_message)?;
        proposed.map_err(|refusal| format!("refused with {refusal:?}"))
    }
}

fn error_message(cause: impl Display) -> String {
    cause.to_string()
}

/// The rules that can select calls, by account. Calls are on the default bus.
fn rules_matching_api_calls(view: &dyn View) -> BTreeMap<AccountId, Vec<RuleMatcher>> {
    let mut by_account: BTreeMap<AccountId, Vec<RuleMatcher>> = BTreeMap::new();
    for (account, rule) in tables::rules_of_default_buses(view) {
        if rule.disabled {
            continue;
        }
        let matcher = RuleMatcher::of(&rule);
        if matcher.matches_api_calls() {
            by_account.entry(account).or_default().push(matcher);
        }
    }
    by_account
}

/// The event of a call, if a rule selects it. Once the steps for matching are used up, every pattern counts as
/// matching. That is safe, because the delivery matches the event again.
fn selected(
    region: &Region,
    account: &AccountId,
    rules: &[RuleMatcher],
    audit_record: FoundRecord,
    steps_left: &mut usize,
) -> Option<NewEvent> {
    if !audit_record.json.contains("\"eventType\":\"AwsApiCall\"") {
        return None;
    }
    let service = audit_record.event_source.strip_suffix(".amazonaws.com")?;

    let event = EventRecord {
        format: FORMAT,
        at: audit_record.event_time.cast_unsigned() * 1_000,
        account: account.to_string(),
        source: format!("aws.{service}"),
        detail_type: DETAIL_TYPE.to_owned(),
        detail: audit_record.json,
        id: audit_record.event_id,
        ..EventRecord::default()
    };

    let parsed = (*steps_left > 0).then(|| routing::parse(region, 0, &event, steps_left));
    let is_selected =
        rules.iter().any(|rule| rule.matches(&event, parsed.as_ref().filter(|_| *steps_left > 0), steps_left));
    is_selected.then_some(NewEvent {
        id: event.id,
        bus: bus::DEFAULT.to_owned(),
        at: event.at,
        source: event.source,
        detail_type: event.detail_type,
        resources: Vec::new(),
        detail: event.detail,
        ..NewEvent::default()
    })
}

/// Groups events by [`LOGGED_BYTES`].
pub(crate) fn chunks(events: impl Iterator<Item = NewEvent>) -> Vec<Vec<NewEvent>> {
    let mut chunks: Vec<Vec<NewEvent>> = Vec::new();
    let mut chunk_bytes = 0;
    for event in events {
        chunk_bytes += event.detail.len();
        match chunks.last_mut() {
            Some(chunk) if chunk_bytes <= LOGGED_BYTES => chunk.push(event),
            _ => {
                chunk_bytes = event.detail.len();
                chunks.push(vec![event]);
            }
        }
    }
    chunks
}

impl Command for LogCallsCommand {
    const KIND: u32 = kind::EVENTBRIDGE + 11;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        if tables::calls(view, &account).map_or(0, |record| record.revision) != self.revision {
            return Ok(writes.into()); // another leader was faster
        }

        let record = self.record.map(|record| CallsRecord { revision: self.revision + 1, ..record });
        tables::set_calls(&mut writes, &account, record.as_ref());
        self.events.into_iter().for_each(|event| writes.emit(event.into_record(at, &account)));
        Ok(writes.into())
    }
}
