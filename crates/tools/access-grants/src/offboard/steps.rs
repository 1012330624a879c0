//! The order of the steps. Access ends first, so that a slow or failed search of the audit trail does not delay it.

use super::person::{Identities, Person};
use super::report::{Finding, Kind, Report};
use super::{created, sessions};
use crate::account::Account;
use crate::history::LOST_RECORDS;
use crate::regions::{OtherRegion, ask_other_regions};
use access_history::History;
use anyhow::{Context as _, Result};
use jiff::Timestamp;
use std::collections::BTreeSet;
use std::time::Duration;

/// The records of other nodes reach a search within a second.
const RECORDS_DELAY: Duration = Duration::from_secs(2);

/// Whom to offboard.
pub struct Offboarding<'a> {
    /// An address, or the name or unique id of an IAM user.
    pub person: &'a str,
    /// The ids of findings that the caller has ended elsewhere, or that may stay.
    pub accepted: &'a [String],
    /// Only reports the present state.
    pub dry_run: bool,
    /// The time by which sessions count as expired.
    pub now: Timestamp,
}

/// Ends the person's keys, sessions and grants. `search` returns the person's history as it is at that moment.
///
/// # Errors
/// Only before the first change. The report has the steps that fail later.
pub async fn offboard(
    account: &Account,
    arguments: &Offboarding<'_>,
    search: impl AsyncFn() -> Result<History>,
) -> Result<Report> {
    let identities = Identities::read(account).await.context("nothing was changed")?;
    let person = Person::find(account, &identities, arguments.person, &search).await.context("nothing was changed")?;
    let mut report = Report::new(account, arguments);

    // Keys end first, because they can start sessions. A key that a session creates meanwhile is found by the last step.
    let mut is_revoked = false;
    if !arguments.dry_run {
        person.deactivate_keys(account, &mut report).await;
        is_revoked = sessions::revoke(account, &person.name, &mut report).await;
        person.detach_grants(account, &mut report).await;
        tokio::time::sleep(RECORDS_DELAY).await;
    }

    let mut history = report.check("search the audit trail", search().await);
    let deleted_users: Vec<_> =
        history.iter().flat_map(|history| &history.user_ids).filter(|id| identities.user(id).is_none()).collect();
    if !arguments.dry_run && !deleted_users.is_empty() {
        // Role sessions outlive their user, and could read until now.
        for id in deleted_users {
            is_revoked &= sessions::revoke(account, id, &mut report).await;
        }
        tokio::time::sleep(RECORDS_DELAY).await;
        history = report.check("search the audit trail", search().await);
    }

    let read_back = person.read_back(account, &mut report).await;
    report.check("read the user's keys and grants", read_back);
    sessions::review(&person, history.as_ref(), is_revoked, arguments.now, &mut report);
    review_other_regions(account, &mut report).await;
    if let Some(history) = history {
        review_other_identities(&person, &identities, &history, &mut report);
        review_gaps(account, &person, &history, &mut report);
        created::review(account, &person.name, &history.credentials, &mut report).await;
        report.add_history(history);
    }
    report.warn_of_unmatched_ids();
    Ok(report)
}

/// Adds the Regions that share the identities, and may lack the changes.
async fn review_other_regions(account: &Account, report: &mut Report) {
    let regions = match ask_other_regions(account.api()).await {
        Err(error) if error.is("UnknownOperation") => {
            return report.warn("an older node cannot tell whether other Regions have the changes".to_owned());
        }
        response => report.check("ask the other Regions", response).unwrap_or_default(),
    };
    for OtherRegion { region, doubt } in regions {
        if let Some(doubt) = doubt {
            report.add(Finding::unknown(
                Kind::OtherRegion,
                &region,
                format!("{doubt}. Offboard the person there, too"),
            ));
        }
    }
}

/// Adds the accounts and the time in which the person can have had access, and which the history does not cover.
fn review_gaps(account: &Account, person: &Person, history: &History, report: &mut Report) {
    let owners: BTreeSet<_> = history.sessions.iter().filter_map(|session| session.role.split(':').nth(4)).collect();
    for owner in owners.into_iter().filter(|owner| *owner != account.id) {
        let name = person.user_id().unwrap_or(&person.name);
        let advice =
            format!("the person assumed a role there. In that account: lockstep access history --person {name}");
        report.add(Finding::unknown(Kind::OtherAccount, owner, advice));
    }

    if let Some(cause) = missing_records(person, history) {
        let advice = format!("{cause}. Rotate what the person could read then");
        report.add(Finding::unknown(Kind::MissingRecords, "records", advice));
    }
    if history.covers_account.is_none() {
        report.warn("an older node does not list the policies, shares and replicas that the person changed".to_owned());
    }
}

/// Why some records of the person's time are missing, or may be.
fn missing_records(person: &Person, history: &History) -> Option<String> {
    let since = history.records_since.parse().unwrap_or(Timestamp::MAX);
    if let Some(created_at) = person.created_at().filter(|created_at| *created_at < since) {
        return Some(format!("the user dates from {created_at}, before the oldest record"));
    }
    if history.warnings.iter().any(|warning| warning.starts_with(LOST_RECORDS)) {
        return Some("audit records are lost: see the warning".to_owned());
    }

    // Only an IAM user that still exists has a known beginning. Any other identity can be as old as the account.
    let has_other_users = history.user_ids.iter().any(|id| person.user_id() != Some(id.as_str()));
    if person.created_at().is_some() && !has_other_users && !may_sign_in(person, history) {
        return None;
    }
    match history.covers_account {
        Some(true) => None,
        Some(false) => Some("the account is older than its audit records".to_owned()),
        None => Some("an older node cannot tell whether the account is older than its audit records".to_owned()),
    }
}

/// True unless all that is known of the person is an IAM user.
fn may_sign_in(person: &Person, history: &History) -> bool {
    let is_user = person.user_id().is_some() || !history.user_ids.is_empty();
    person.is_signed_in || history.has_sign_in || !is_user
}

/// Adds the identities of that name which cannot be ended here.
fn review_other_identities(person: &Person, identities: &Identities, history: &History, report: &mut Report) {
    let other_ids = history.user_ids.iter().filter(|id| person.user_id() != Some(id.as_str()));
    for user in other_ids.filter_map(|id| identities.user(id)) {
        let name = user.user_name();
        let advice = format!("the user {name} had this name before. If it is the same person, offboard it too");
        report.add(Finding::unknown(Kind::RenamedUser, user.user_id(), advice));
    }

    if may_sign_in(person, history) {
        let advice =
            "disable the person at the provider, or revoke their certificate. Until then they get new sessions";
        report.add(Finding::unknown(Kind::SignIn, "provider", advice));
    }
}
