//! The person's sessions. Nodes store none, so a committed revocation is the evidence of their end.

use super::person::Person;
use super::report::{Finding, Kind, Report};
use crate::account::Account;
use access_history::History;
use jiff::Timestamp;
use proto::sign_in::v1::RevokeSessionsRequest;
use std::collections::BTreeSet;

/// How far this machine's clock may be ahead of the nodes': more than a signature allows.
const CLOCK_SKEW_SECONDS_MAX: i64 = 15 * 60;

/// Returns true if the revocation was committed.
pub(super) async fn revoke(account: &Account, name: &str, report: &mut Report) -> bool {
    let response = account.call(&RevokeSessionsRequest { person: Some(name.to_owned()), role_name: None }).await;
    report.check(&format!("revoke the sessions of {name}"), response).is_some()
}

/// Reports what a revocation has ended, and the roles with sessions that it cannot reach.
pub(super) fn review(
    person: &Person,
    history: Option<&History>,
    is_revoked: bool,
    now: Timestamp,
    report: &mut Report,
) {
    let now = now.as_second() - CLOCK_SKEW_SECONDS_MAX;
    let sessions = history.into_iter().flat_map(|history| &history.sessions);
    let unexpired: Vec<_> = sessions.filter(|session| session.expires_at.is_none_or(|end| end >= now)).collect();

    let name = &person.name;
    if !person.is_revocable_by_origin {
        let advice = "older nodes do not end all of them. Finish the upgrade, and offboard the person again";
        report.add(Finding::unknown(Kind::Sessions, name, advice));
    } else if is_revoked {
        report.add(Finding::ended(Kind::Sessions, name, "revoked, with their tokens and chains of roles"));
    } else if !report.dry_run {
        report.add(Finding::unknown(Kind::Sessions, name, "offboard the person again"));
    } else if person.is_signed_in || !unexpired.is_empty() {
        let advice = "not expired. Offboarding ends those that were not revoked before";
        report.add(Finding::unknown(Kind::Sessions, name, advice));
    }

    let untraced = unexpired.iter().filter(|session| !session.has_origin);
    for role in untraced.map(|session| session.role.as_str()).collect::<BTreeSet<_>>() {
        let name = role.rsplit('/').next().unwrap_or(role);
        let advice = format!("not tied to the person. In the role's account: lockstep sessions revoke --role {name}");
        report.add(Finding::unknown(Kind::UntracedSessions, role, advice));
    }
}
