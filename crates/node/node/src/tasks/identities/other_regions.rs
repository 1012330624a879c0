//! Sends heartbeats to the peer clusters, and tells from them whether each has this cluster's identities.

use crate::base::limits;
use crate::base::messages::v1::{HeartbeatResponse, IdentityRegion};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::link::Link;
use futures::future::join_all;
use iam::CopyPosition;
use node_base::pace;
use node_base::problems::Problem;
use operation::replicated;
use state_machine::{AccountId, Region, Replica as _, Unavailable, View};
use std::sync::Arc;

/// Why another Region may lack a change of identities.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Doubt {
    #[error("it does not respond")]
    Silent,
    #[error("it has not copied the change yet")]
    Behind,
    #[error("it runs although it was removed, and gets no changes until `lockstep operator region merge` here")]
    Removed,
    #[error("it has removed this Region")]
    Rejects,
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
    let is_used = |region: &Region| !member.is_isolated() && !replicated::is_removed(&*view, region.as_str());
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
        Heard::Beat(beat) => (beat.home == member.identity.region).then(|| changes_after(beat, wanted)),
        _ => iam::copies(view).into_iter().find(|copy| copy.region == *region).map(|copy| copy.changes),
    }
}

/// The number of changes up to `wanted` that the copy with this heartbeat lacks.
fn changes_after(beat: &HeartbeatResponse, wanted: &CopyPosition) -> u64 {
    // A position in the history of another incarnation says nothing about this one.
    let copied = if beat.copied_history == wanted.history { beat.copied_change } else { 0 };
    wanted.change.saturating_sub(copied)
}

/// Waits until each Region that shares the identities has all earlier changes of the account, or the time is up.
pub(crate) async fn confirm(member: &Member, account: &AccountId) -> Result<Vec<IdentityRegion>, Unavailable> {
    let peers = &member.peer_clusters;
    if member.is_isolated() || peers.home().is_none() {
        return Ok(Vec::new());
    }

    let wanted = {
        let view = member.node.read().await?;
        if peers.is_home() { CopyPosition::of_home(&*view, Some(account)) } else { CopyPosition::of_copy(&*view) }
    };
    let mut asked = Vec::new();
    for (region, link) in peers.links() {
        asked.push(Confirmation { member, region, link, account, wanted: &wanted }.ask());
    }
    Ok(join_all(asked).await.into_iter().flatten().collect())
}

/// Asks one Region whether it has the changes of an account.
struct Confirmation<'a> {
    member: &'a Member,
    region: &'a Region,
    link: &'a Link,
    account: &'a AccountId,
    wanted: &'a CopyPosition,
}

impl Confirmation<'_> {
    /// `None` if the Region has identities of its own, or is lost.
    async fn ask(self) -> Option<IdentityRegion> {
        let is_removed = replicated::is_removed(&*self.member.node.local(), self.region.as_str());
        let last = self.link.heard();
        let (heard, doubt) = match (self.lasting_doubt(&last), last) {
            (_, Heard::NotYet | Heard::Failed(_)) if is_removed => return None,
            (_, last) if is_removed => (last, Some(Doubt::Removed)),
            // A copy sends no changes, so waiting does not help.
            (held @ Some(Doubt::HeldHere { .. }), last) => (last, held),
            _ => self.wait().await,
        };

        let doubt = doubt.or_else(|| self.lasting_doubt(&heard));
        let doubt = doubt.map(|doubt| doubt.to_string()).unwrap_or_default();
        may_share(self.member, self.region, &heard).then(|| IdentityRegion { region: self.region.to_string(), doubt })
    }

    fn lasting_doubt(&self, heard: &Heard) -> Option<Doubt> {
        lasting_doubt(self.member, &*self.member.node.local(), self.region, heard, Some(self.account))
    }

    /// Returns the last heartbeat, and why the Region has not reached `wanted`. Earlier heartbeats do not count.
    async fn wait(&self) -> (Heard, Option<Doubt>) {
        let mut last = (Heard::NotYet, Some(Doubt::Silent));
        let asking = async {
            loop {
                let heard = self.link.heartbeat(&self.member.own_identity).await;
                let delay = self.delay(&heard);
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

    /// A doubt that waiting may end.
    fn delay(&self, heard: &Heard) -> Option<Doubt> {
        let peers = &self.member.peer_clusters;
        let is_behind = match heard {
            Heard::NotYet | Heard::Failed(_) => return Some(Doubt::Silent),
            Heard::Beat(beat) if beat.has_removed_caller => return Some(Doubt::Rejects),
            _ if peers.home() == Some(self.region) => false,
            Heard::Beat(beat) if peers.home().is_none_or(|home| home.as_str() != beat.home) => false,
            // Another copy of the same home skips changes while it holds the account.
            Heard::Beat(beat) if !peers.is_home() && beat.held_accounts.contains(&self.account.to_string()) => true,
            Heard::Beat(beat) => changes_after(beat, self.wanted) > 0,
            Heard::OlderVersion => {
                missing_changes(self.member, &*self.member.node.local(), self.region, heard, self.wanted) != Some(0)
            }
        };
        is_behind.then_some(Doubt::Behind)
    }
}
