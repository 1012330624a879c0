//! The order of the steps. Access ends first, so that a slow or failed search of the audit trail does not delay it.

use super::person::{Identities, Person};
use super::report::{Finding, Kind, Report};
use super::{created, sessions};
use crate::access::account::{Account, text};
use crate::access::history;
use crate::args::Offboard;
use crate::other_regions::{self, OtherRegion};
use access_history::History;
use anyhow::{Context as _, Result, ensure};
use jiff::Timestamp;
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

/// The records of other nodes reach a search within a second.
const RECORDS_DELAY: Duration = Duration::from_secs(2);

pub(in crate::access) async fn run(arguments: &Offboard) -> Result<ExitCode> {
    ensure!(!arguments.person.is_empty(), "--person is empty");
    let account = Account::of(&arguments.shown.caller).await?;
    let identities = Identities::read(&account).await.context("nothing was changed")?;
    let person = Person::find(&account, &identities, &arguments.person).await.context("nothing was changed")?;
    let mut report = Report::new(&account, arguments);

    // Keys end first, because they can start sessions. A key that a session creates meanwhile is found by the last step.
    let mut is_revoked = false;
    if !arguments.dry_run {
        person.deactivate_keys(&account, &mut report).await;
        is_revoked = sessions::revoke(&account, &person.name, &mut report).await;
        person.detach_grants(&account, &mut report).await;
        tokio::time::sleep(RECORDS_DELAY).await;
    }

    let mut history = report.check("search the audit trail", history::of(&account, &person.name).await);
    let deleted_users: Vec<_> =
        history.iter().flat_map(|history| &history.user_ids).filter(|id| identities.user(id).is_none()).collect();
    if !arguments.dry_run && !deleted_users.is_empty() {
        // Role sessions outlive their user, and could read until now.
        for id in deleted_users {
            is_revoked &= sessions::revoke(&account, id, &mut report).await;
        }
        tokio::time::sleep(RECORDS_DELAY).await;
        history = report.check("search the audit trail", history::of(&account, &person.name).await);
    }

    let read_back = person.read_back(&account, &mut report).await;
    report.check("read the user's keys and grants", read_back);
    sessions::review(&person, history.as_ref(), is_revoked, &mut report);
    review_other_regions(&account, &mut report).await;
    if let Some(history) = history {
        review_other_identities(&person, &identities, &history, &mut report);
        review_gaps(&account, &person, &history, &mut report);
        created::review(&account, &person.name, &history.credentials, &mut report).await;
        report.add_history(history);
    }
    report.finish(arguments.shown.output)
}

/// Adds the Regions that share the identities, and may lack what the command has changed.
async fn review_other_regions(account: &Account, report: &mut Report) {
    let regions = match other_regions::ask(&account.client).await {
        Err(error) if error.is("UnknownOperation") => {
            return report.warn("an older node cannot tell whether other Regions have the changes".to_owned());
        }
        response => report.check("ask the other Regions", response).unwrap_or_default(),
    };
    for OtherRegion { region, doubt } in regions {
        if let Some(doubt) = doubt {
            report.add(Finding::unknown(Kind::OtherRegion, &region, format!("{doubt}. Run this command there, too")));
        }
    }
}

/// Adds the accounts and the time in which the person is known to have had access, and which the history does not cover.
fn review_gaps(account: &Account, person: &Person, history: &History, report: &mut Report) {
    let owners: BTreeSet<_> = history.sessions.iter().filter_map(|session| session.role.split(':').nth(4)).collect();
    for owner in owners.into_iter().filter(|owner| *owner != account.id) {
        let name = person.user_id().unwrap_or(&person.name);
        let advice =
            format!("the person assumed a role there. In that account: lockstep access history --person {name}");
        report.add(Finding::unknown(Kind::OtherAccount, owner, advice));
    }

    let since = history.records_since.parse().unwrap_or(Timestamp::MAX);
    if let Some(created_at) = person.created_at().filter(|created_at| *created_at < since) {
        let advice = format!("the user dates from {created_at}, before the oldest record. Rotate what it could read");
        report.add(Finding::unknown(Kind::MissingRecords, "records", advice));
    } else if history.warnings.iter().any(|warning| warning.starts_with(history::LOST_RECORDS)) {
        let advice = "audit records are lost: see the warning. Rotate what the person could read then";
        report.add(Finding::unknown(Kind::MissingRecords, "records", advice));
    }
}

/// Adds the identities of that name which the command cannot end.
fn review_other_identities(person: &Person, identities: &Identities, history: &History, report: &mut Report) {
    let other_ids = history.user_ids.iter().filter(|id| person.user_id() != Some(id.as_str()));
    for user in other_ids.filter_map(|id| identities.user(id)) {
        let name = text(&user["UserName"]);
        let advice = format!("the user {name} had this name before. If it is the same person, offboard it too");
        report.add(Finding::unknown(Kind::RenamedUser, text(&user["UserId"]), advice));
    }

    let is_user = person.user_id().is_some() || !history.user_ids.is_empty();
    if person.is_signed_in || !is_user {
        let advice =
            "disable the person at the provider, or revoke their certificate. Until then they get new sessions";
        report.add(Finding::unknown(Kind::SignIn, "provider", advice));
    }
}
