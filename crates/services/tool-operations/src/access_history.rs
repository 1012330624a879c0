//! GetAccessHistory: searches the audit trails for a person's calls, and compares the versions in them with the tables.
//!
//! The node keeps no search. Its state is in the page token, so any node continues it.

use crate::access_review::{Reviewed, in_turn};
use crate::limits::{HISTORY_BATCH_RECORDS, HISTORY_PAGE_RECORDS_MAX, HISTORY_PAGE_TIME, HISTORY_PAGE_VALUES};
use crate::runtime::LOG_TARGET;
use access_grants::LOST_RECORDS;
use access_history::{AGE_SECONDS_MAX, Activity, History, Record, Search, Source, Stored, Term, ValueKind};
use audit_trail::{Hole, Place, Prefilter, Query, describe_deletion};
use fair_share::Pool;
use iam::Iam;
use operation::{Call, Details, Fault, FaultKind, Handlers, Operations as _, page};
use proto::access_review::v1::{
    CreatedCredential, GetAccessHistoryRequest, GetAccessHistoryResponse, IssuedSession, KnownValue,
};
use serde::{Deserialize, Serialize};
use state_machine::{AccountId, View, account, cluster};
use std::collections::BTreeSet;
use std::fmt::Display;
use std::sync::Arc;

const ACTION: &str = "cloudtrail:LookupEvents";

struct Histories {
    services: Reviewed,
    iam: Arc<Iam>,
    /// One page is searched at a time, because it takes a core.
    turn: Pool<AccountId>,
}

/// The content of a page token.
#[derive(Serialize, Deserialize)]
struct Cursor {
    search: Search,
    /// `None` at the beginning of a round.
    place: Option<Place>,
    /// The oldest record of the account that was seen, in seconds since 1970.
    oldest: i64,
    /// As [`audit_trail::Page::deleted_until`], of all pages.
    deleted_until: Option<i64>,
    is_complete: bool,
}

/// The operation for the gateway.
pub(crate) fn handlers(services: Reviewed, iam: Arc<Iam>) -> Handlers {
    operation::handlers(Arc::new(Histories { services, iam, turn: Pool::new(1) }), |list| {
        list.add::<GetAccessHistoryRequest, _, _, _>(get_access_history);
    })
}

async fn get_access_history(
    histories: Arc<Histories>,
    call: Call,
    request: GetAccessHistoryRequest,
) -> Result<GetAccessHistoryResponse, Fault> {
    let services = &histories.services;
    services.host.check_any(&*services.host.read().await?, &call, ACTION)?;
    services.rates.admit(&call.caller.account, "cloudtrail", "LookupEvents", call.received_at)?;

    let runtime = services.runtime.clone();
    let queue = histories.turn.clone();
    let account = call.caller.account.clone();
    in_turn(&*runtime, &queue, account, async move || histories.page(&call, &request).await).await
}

impl Histories {
    async fn page(&self, call: &Call, request: &GetAccessHistoryRequest) -> Result<GetAccessHistoryResponse, Fault> {
        let host = &self.services.host;
        let account = call.caller.account.as_str();
        let person = request.person();
        let scope = ["lockstep", "GetAccessHistory", account, person];
        let mut cursor = match &request.next_token {
            Some(token) => self.resume(&scope, token)?,
            None => self.begin(call, person).await?,
        };

        let mut activity = Activity::new(person, account);
        let records_max = page::limit(request.max_records, HISTORY_PAGE_RECORDS_MAX, HISTORY_PAGE_RECORDS_MAX);
        let losses = self.search(call, &mut cursor, &mut activity, records_max).await?;

        // This view has every version that the records name.
        let view = host.read().await?;
        host.check_any(&*view, call, ACTION)?;
        let mut history = self.compare(&*view, call, activity);
        history.warnings.extend(losses.iter().map(|loss| format!("{LOST_RECORDS}: {loss}")));

        if !cursor.is_complete {
            let token = host.vault.seal_token(&scope, &serde_json::to_vec(&cursor).map_err(internal)?);
            return Ok(public_history(history).with_next_token(token.map_err(internal)?));
        }

        history.user_ids.extend(cursor.search.user_ids().cloned());
        if history.user_ids.len() > 1 {
            let ids = Vec::from_iter(history.user_ids.iter().map(String::as_str)).join(", ");
            history
                .warnings
                .insert(format!("several users have had the name {person}: {ids}. Search for an id to see one"));
        }

        // Some older records can outlast a deletion, such as an operator's.
        let since = cursor.deleted_until.map_or(cursor.oldest, |until| cursor.oldest.max(until + 1));
        let deletion = cursor.deleted_until.map(|until| describe_deletion(account, until));
        history.warnings.extend(deletion.map(|deletion| format!("{LOST_RECORDS}: {deletion}")));
        let since = jiff::Timestamp::from_second(since).map_err(internal)?;
        let covers_account = self.covers_account(&*view, call);
        Ok(public_history(history).with_records_since(since.to_string()).with_covers_account(covers_account))
    }

    /// True if the account is younger than the records that a search reads. Its oldest record cannot tell: it may have been idle.
    fn covers_account(&self, view: &dyn View, call: &Call) -> bool {
        let kept_seconds = ((self.services.audit_days)() * 24 * 3_600).min(AGE_SECONDS_MAX.cast_unsigned());
        match account::record(view, call.caller.account.as_str()).created_at {
            // A development cluster has accounts that nobody has created.
            0 => cluster::is_dev(view),
            created_at => created_at + kept_seconds * 1_000 > call.time(view).as_millis(),
        }
    }

    async fn begin(&self, call: &Call, name: &str) -> Result<Cursor, Fault> {
        let person = self.iam.person_in_records(&*self.iam.host().read().await?, call, name);
        let oldest = call.received_at.as_secs().cast_signed();
        Ok(Cursor {
            search: Search::new(person, Source::Trails),
            place: None,
            oldest,
            deleted_until: None,
            is_complete: false,
        })
    }

    fn resume(&self, scope: &[&str], token: &str) -> Result<Cursor, Fault> {
        let json = self.services.host.vault.open_token(scope, token).ok();
        let cursor = json.and_then(|json| serde_json::from_slice(&json).ok());
        cursor.ok_or_else(|| Fault::validation("NextToken does not continue this search."))
    }

    /// Reads records until the search is complete or the page is full. Returns the known losses of records.
    async fn search(
        &self,
        call: &Call,
        cursor: &mut Cursor,
        activity: &mut Activity,
        mut records_left: usize,
    ) -> Result<BTreeSet<String>, Fault> {
        let deadline = self.services.runtime.elapsed() + HISTORY_PAGE_TIME;
        let mut losses = BTreeSet::new();
        loop {
            let query = Query {
                account: call.caller.account.to_string(),
                times: (call.received_at.as_secs().cast_signed() - AGE_SECONDS_MAX, i64::MAX),
                attribute: None,
                prefilter: Some(prefilter(cursor.search.terms())),
            };
            let limit = records_left.min(HISTORY_BATCH_RECORDS);
            let batch = self.services.trails.search(query, cursor.place.take(), limit).await;
            let batch = batch.map_err(|cause| search_failed(&cause))?;
            for found in &batch.records {
                cursor.search.visit(&Record::parse(&found.json).map_err(internal)?, activity);
            }

            let times = batch.records.iter().map(|found| found.event_time).chain(batch.oldest);
            cursor.oldest = times.fold(cursor.oldest, i64::min);
            losses.extend(batch.losses);
            cursor.deleted_until = cursor.deleted_until.max(batch.deleted_until);
            cursor.place = batch.next;
            cursor.is_complete = cursor.place.is_none() && !cursor.search.next_round();

            records_left = records_left.saturating_sub(batch.records.len());
            let is_full = records_left == 0 || activity.values().len() >= HISTORY_PAGE_VALUES;
            if cursor.is_complete || is_full || self.services.runtime.elapsed() >= deadline {
                return Ok(losses);
            }
        }
    }

    fn compare(&self, view: &dyn View, call: &Call, activity: Activity) -> History {
        // The values stay out of this call's record, which their owners in other accounts would get, with the person's name.
        let call = Call { details: Details::default(), ..call.clone() };
        let Reviewed { ssm, secrets, .. } = &self.services;
        activity.into_history(|kind, arn, known| {
            let stored = match kind {
                ValueKind::Parameter => ssm.stored_versions(view, &call, arn, known),
                ValueKind::Secret => secrets.stored_versions(view, &call, arn, known),
            };
            stored.unwrap_or_else(|fault| {
                let cause = fault.message.split(access::MESSAGE_PREFIX).next().unwrap_or_default();
                Stored::Unknown(format!("{}: {}", fault.code, cause.trim_end()))
            })
        })
    }
}

fn prefilter(terms: Vec<Term>) -> Prefilter {
    let mut prefilter = Prefilter::default();
    let substrings = &mut prefilter.substrings;
    for term in terms {
        match term {
            // A name can be the end of a string, such as of an ARN, so only its closing quote is kept.
            Term::Name(name) => {
                let end = quoted(&name).split_off(1);
                prefilter.caseless_substrings.push(end.clone());
                substrings.push(end);
            }
            Term::Id(id) => {
                substrings.extend(["principalId", "originId"].map(|member| format!(r#""{member}":{}"#, quoted(&id))))
            }
            Term::Operation(name) => substrings.push(format!(r#""eventName":"{name}""#)),
            Term::AccessKey(key) => {
                prefilter.access_keys.insert(key);
            }
        }
    }
    prefilter
}

/// A string as a record has it.
fn quoted(text: &str) -> String {
    let mut json = Vec::new();
    proto::walk::write_json_text(&mut json, text);
    String::from_utf8(json).expect("JSON is UTF-8")
}

fn public_history(history: History) -> GetAccessHistoryResponse {
    let values = history.values.into_iter().map(|row| {
        KnownValue::default()
            .with_kind(row.kind)
            .with_name(row.name)
            .with_arn(row.arn)
            .with_state(row.state.name())
            .with_last_read(row.last_read)
            .with_reads(row.reads.cast_signed())
            .with_writes(row.writes.cast_signed())
            .with_through(row.through)
    });
    let credentials = history.credentials.into_iter().map(|credential| {
        CreatedCredential::default()
            .with_kind(credential.kind.name())
            .with_id(credential.id)
            .with_owner(credential.owner)
    });
    let sessions = history.sessions.into_iter().map(|session| {
        let mut message = IssuedSession::default().with_access_key_id(session.access_key_id).with_role(session.role);
        message.expires_at = session.expires_at;
        message.with_has_origin(session.has_origin)
    });

    GetAccessHistoryResponse::default()
        .with_calls(history.calls.cast_signed())
        .with_has_sign_in(history.has_sign_in)
        .with_user_ids(history.user_ids)
        .with_values(values)
        .with_credentials(credentials)
        .with_sessions(sessions)
        .with_warnings(history.warnings)
}

fn search_failed(cause: &std::io::Error) -> Fault {
    match Hole::of(cause) {
        Some(hole) => Fault::new(FaultKind::State, "OperationNotPermittedException", hole.search_failure()),
        None => internal(cause),
    }
}

fn internal(cause: impl Display) -> Fault {
    tracing::error!(target: LOG_TARGET, %cause, "failed to search the audit trails for a history");
    Fault::new(
        FaultKind::Internal,
        "InternalFailure",
        "Failed to search the audit trails. The node's log has the cause.",
    )
}
