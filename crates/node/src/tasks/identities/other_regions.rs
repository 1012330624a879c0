//! Sends heartbeats to the peer clusters, and tells from them whether each has this cluster's identities.

use crate::base::messages::v1::{HeartbeatResponse, IdentityRegion};
use crate::base::problems::Problem;
use crate::base::{limits, pace};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::link::Link;
use futures::future::join_all;
use iam::CopyPosition;
use state_machine::{AccountId, Region, Replica as _, Unavailable, View};
use std::sync::Arc;

/// Why another Region may lack a change of identities.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Doubt {
    #[error("it does not respond")]
    Silent,
    #[error("it has not copied the change yet")]
    Behind,
    #[error("`identities_from` is {theirs} there and {ours} here, so neither gets the other's changes")]
    OtherHome { theirs: String, ours: String },
    #[error(
        "it has changes of identities that this Region lacks, and takes only plain revocations until `lockstep \
         operator lost-writes merge` here"
    )]
    HeldThere,
    #[error("it lacks this Region's changes of identities until `lockstep operator lost-writes merge` in {home}")]
    HeldHere { home: Region },
}

/// Runs until it is dropped. Each link has its own pace, so that a silent cluster delays no other.
pub(crate) async fn send_heartbeats(member: Arc<Member>) {
    join_all(member.peer_clusters.links().map(|(_, link)| keep_beating(&member, link))).await;
}

async fn keep_beating(member: &Member, link: &Link) {
    loop {
        if !member.is_isolated() {
            link.heartbeat(&member.own_identity).await;
        }
        member.problems.set(Problem::Identities, problem(member));
        pace::sleep(limits::REGION_HEARTBEAT_INTERVAL).await;
    }
}

/// Names one Region. `status` has a line for each.
fn problem(member: &Member) -> Option<String> {
    let view = member.node.local();
    links_in_use(member).into_iter().find_map(|(region, link)| {
        let doubt = lasting_doubt(member, &*view, region, &link.heard(), None)?;
        Some(format!("identities differ in {region}: {doubt}"))
    })
}

/// The links, except to Regions that an operator has removed. An isolated copy uses none.
pub(crate) fn links_in_use(member: &Member) -> Vec<(&Region, &Link)> {
    let view = member.node.local();
    let is_used =
        |region: &Region| !member.is_isolated() && !operation::replicated::is_removed(&*view, region.as_str());
    member.peer_clusters.links().filter(|(region, _)| is_used(region)).collect()
}

/// False if a peer cluster is known to have identities of its own, on purpose.
pub(super) fn may_share(member: &Member, region: &Region, heard: &Heard) -> bool {
    match (member.peer_clusters.home(), heard) {
        (Some(home), Heard::Beat(beat)) => !beat.home.is_empty() || home == region,
        (None, Heard::Beat(beat)) => beat.home == member.identity.region,
        (home, _) => home.is_some(),
    }
}

/// A difference that only an operator ends: in one account, or in any.
pub(crate) fn lasting_doubt(
    member: &Member,
    view: &dyn View,
    region: &Region,
    heard: &Heard,
    account: Option<&AccountId>,
) -> Option<Doubt> {
    if !may_share(member, region, heard) {
        return None;
    }

    let ours = member.peer_clusters.home().map_or("", Region::as_str);
    if let Heard::Beat(beat) = heard
        && beat.home != ours
    {
        let shown = |home: &str| if home.is_empty() { "not set".to_owned() } else { home.to_owned() };
        return Some(Doubt::OtherHome { theirs: shown(&beat.home), ours: shown(ours) });
    }

    let is_meant = |held: &str| account.is_none_or(|account| account.as_str() == held);
    match (member.peer_clusters.copied_from(), heard) {
        (Some(home), _) => {
            let is_held = iam::held_accounts(view).iter().any(|held| is_meant(held.as_str()));
            is_held.then(|| Doubt::HeldHere { home: home.clone() })
        }
        (None, Heard::Beat(beat)) => beat.held_accounts.iter().any(|held| is_meant(held)).then_some(Doubt::HeldThere),
        (None, _) => None,
    }
}

/// The number of changes up to `wanted` that the copy in `region` lacks. `None` if no copy is known there.
pub(crate) fn missing_changes(
    member: &Member,
    view: &dyn View,
    region: &Region,
    heard: &Heard,
    wanted: &CopyPosition,
) -> Option<u64> {
    if !member.peer_clusters.is_home() {
        return None;
    }
    match heard {
        Heard::Beat(HeartbeatResponse { home, copied_history, copied_change, .. }) => {
            // A position in the history of another incarnation says nothing about this one.
            let copied = if *copied_history == wanted.history { *copied_change } else { 0 };
            (*home == member.identity.region).then(|| wanted.change.saturating_sub(copied))
        }
        _ => iam::copies(view).into_iter().find(|copy| copy.region == *region).map(|copy| copy.changes),
    }
}

/// Waits until each Region that shares the identities has all earlier changes of the account, or the time is up.
pub(crate) async fn confirm(member: &Member, account: &AccountId) -> Result<Vec<IdentityRegion>, Unavailable> {
    let links = links_in_use(member);
    if links.is_empty() || member.peer_clusters.home().is_none() {
        return Ok(Vec::new());
    }

    let wanted = CopyPosition::of_home(&*member.node.read().await?, Some(account));
    let asked = links.into_iter().map(|(region, link)| confirm_in(member, region, link, account, &wanted));
    Ok(join_all(asked).await.into_iter().flatten().collect())
}

async fn confirm_in(
    member: &Member,
    region: &Region,
    link: &Link,
    account: &AccountId,
    wanted: &CopyPosition,
) -> Option<IdentityRegion> {
    // A copy sends no changes, so it has nothing to wait for.
    let (heard, delay) = match member.peer_clusters.is_home() {
        true => wait_for_copy(member, region, link, wanted).await,
        false => (link.heard(), None),
    };
    let doubt = delay.or_else(|| lasting_doubt(member, &*member.node.local(), region, &heard, Some(account)));
    let doubt = doubt.map(|doubt| doubt.to_string()).unwrap_or_default();
    may_share(member, region, &heard).then(|| IdentityRegion { region: region.to_string(), doubt })
}

/// Returns the last heartbeat, and why the copy has not reached `wanted`. Earlier heartbeats do not count.
async fn wait_for_copy(member: &Member, region: &Region, link: &Link, wanted: &CopyPosition) -> (Heard, Option<Doubt>) {
    let mut last = (Heard::NotYet, Some(Doubt::Silent));
    let asking = async {
        loop {
            let heard = link.heartbeat(&member.own_identity).await;
            let missing = missing_changes(member, &*member.node.local(), region, &heard, wanted);
            let delay = match (&heard, missing) {
                (Heard::NotYet | Heard::Failed(_), _) => Some(Doubt::Silent),
                (_, Some(0)) | (Heard::Beat(_), None) => None,
                _ => Some(Doubt::Behind),
            };
            let is_done = delay.is_none();
            last = (heard, delay);
            if is_done {
                return;
            }
            tokio::time::sleep(limits::REVOCATION_POLL_INTERVAL).await;
        }
    };
    let _ = tokio::time::timeout(limits::REVOCATION_WAIT, asking).await;
    last
}
