//! Shreds deleted keys and values: afterwards no copy of them can be decrypted, in any log, snapshot or file of a node.
//!
//! A run adds an epoch to the keyring, and retires all epochs before it (`epoch_retirement`). When no node has them on its disk, it has
//! the disk keys replaced (`deleted_values`). The leader keeps no state between steps, so a new leader continues the run.
//!
//! `docs/decisions/0111-a-shred-run-retires-the-epochs-of-deleted-keys.md` has the reasons.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{NodeRecord, ShredValues};
use crate::state::closure;
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::security::deleted_values;
use membership::keyring::{ShredStep, may_hold, shred_step};
use node_records::records;
use recovery::backup_catalogue;
use recovery::inherited_backups;
use state_machine::shredding::{self, BeginShred, EndShred, ShredRun};
use state_machine::{Command, Replica as _, RequestId, Timestamp, cluster, trusted_time};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Runs on every node until it stops, and acts on the leader.
pub(crate) async fn shred_deleted_keys(member: Arc<Member>) {
    let steps = async {
        let mut trigger = member.trigger();
        let mut last_failure = String::new();
        let mut logged_failure = String::new();
        while trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            let outcome = if member.leads() { step(&member).await } else { Ok(()) };
            let failure = outcome.err().map_or_else(String::new, |cause| cause.to_string());
            // Nodes replace their keyring a moment after the leader. So a failure counts only if it occurs twice in a row.
            let repeats = !failure.is_empty() && failure == last_failure;
            if repeats && failure != logged_failure {
                tracing::warn!(cause = failure, "failed to shred deleted keys; retrying");
                logged_failure.clone_from(&failure);
            }
            if repeats {
                sleep(limits::RETIREMENT_RETRY).await;
            }
            last_failure = failure;
        }
    };
    member.stopping().run_until_cancelled(steps).await;
}

/// Takes the next step of the run under way, or begins a run if one is due.
async fn step(member: &Member) -> Result<(), NodeError> {
    // While the cluster's time is in doubt, only deletions and expiries up to the settled time begin a run.
    let settled = if member.hold().is_some() { member.settled_time().as_millis() } else { u64::MAX };
    let (last, keyring, has_deleted_keys, has_expired_backup) = {
        let view = member.node.local();
        let last = shredding::last_run(&view);
        let has_deleted_keys = shredding::waiting(&view, 1).iter().any(|key| key.deleted_at <= settled);
        let expired_at = backup_catalogue::state(&view).expired_at;
        let has_expired_backup = expired_at > last.as_ref().map_or(0, |last| last.began_at) && expired_at <= settled;
        (last, cluster::keyring(&view).unwrap_or_default(), has_deleted_keys, has_expired_backup)
    };

    let Some(run) = last.filter(|run| run.ended_at == 0) else {
        // Before the next run replaces the record of the last one.
        let accounts = closure::unshredded(&*member.node.local());
        for note in accounts.covered {
            propose(member, note).await?;
        }

        let now = member.time();
        let last = last.as_ref();
        let has_work = has_deleted_keys || accounts.needs_run || has_due_values(member);
        let is_due = (has_work && is_due(last, now, limits::SHRED_INTERVAL))
            || (has_expired_backup && is_due(last, now, limits::BACKUP_SHRED_INTERVAL));
        if is_due {
            propose(member, BeginShred { at_once: false }).await?;
        }
        return Ok(());
    };

    match shred_step(&keyring, run.epoch, member.vault.oldest_epoch()) {
        ShredStep::AddEpoch => return member.rotate_keyring().await.map(drop),
        ShredStep::AwaitRetirement => return Ok(()),
        ShredStep::AskMembers => {}
    }

    let holders = holders_of_epoch(member, run.epoch).await?;
    if !holders.is_empty() {
        return Err(still_held(&holders));
    }
    // The new disk keys must not be stored under old root keys.
    if !member.end_root_key_replacement().await? && !faults::planted(faults::Bug::ShredUnasked) {
        return Ok(());
    }

    // The run does not wait for the rekey. Otherwise, a disk without room for it would keep all later keys from being shredded.
    let needs_rekey = deleted_values::needs_rekey(&*member.node.local(), &run);
    if needs_rekey {
        propose(member, ShredValues { epoch: run.epoch }).await?;
    }
    faults::point("node.shredding.gone");

    while propose(member, EndShred { began_at: run.began_at }).await?.more {}
    tracing::info!(epoch = run.epoch, "shredded deleted keys");
    Ok(())
}

/// Deletions of values are frequent, so they are collected for a while before they begin a run.
fn has_due_values(member: &Member) -> bool {
    let Some(deleted_at) = deleted_values::waiting_since(&*member.node.local()) else { return false };
    // A deletion is in the future if the time was set back. It must not wait until then.
    if trusted_time::is_future(&member.node.local(), deleted_at, member.time()) {
        return true;
    }
    let age = member.settled_time().millis_since(Timestamp::from_millis(deleted_at));
    u128::from(age) >= limits::VALUE_SHRED_DELAY.as_millis()
}

/// The first deletion begins a run, and later ones wait until the last run is old enough: every run seals all records anew.
fn is_due(last: Option<&ShredRun>, now: Timestamp, interval: Duration) -> bool {
    let age = |last: &ShredRun| u128::from(now.as_millis().abs_diff(last.began_at));
    last.is_none_or(|last| age(last) >= interval.as_millis())
}

/// The names of the nodes that may have this epoch, or an older one, on their disks, and of the copies that do not expire.
pub(super) async fn holders_of_epoch(member: &Member, epoch: u32) -> Result<Vec<String>, NodeError> {
    let responses = status::of_peers(member).await;
    let oldest_stored = |node_id: u64| {
        if node_id == member.identity.node.0 {
            return member.oldest_epoch_stored();
        }
        let response = responses.iter().find(|peer| peer.node_id == node_id)?;
        let membership = response.status.as_ref()?.membership.as_ref()?;
        Some(membership.keyring_oldest_epoch).filter(|oldest| *oldest > 0)
    };

    // After the responses, and behind a barrier: a node that joined meanwhile may have got the old keyring from one that responded.
    let view = member.node.read().await.map_err(state_machine::ProposeError::from)?;
    let nodes = records::nodes(&*view).into_iter().filter(|node| node.belongs());
    let assumed_oldest = faults::planted(faults::Bug::ShredUnasked).then_some(u32::MAX);
    let holders = nodes.filter(|node| may_hold(oldest_stored(node.node_id).or(assumed_oldest), epoch));
    let mut names: Vec<_> = holders.map(|node| node_name(&node)).collect();

    names.extend(status::kept_files(member));
    names.extend(status::files_of_peers(&responses));
    names.extend(
        inherited_backups::all(&view).iter().rfind(|backup| backup.is_held()).map(|backup| backup.source_name()),
    );
    Ok(names)
}

pub(super) fn node_name(node: &NodeRecord) -> String {
    format!("{} ({} {})", node.name, node.role().unwrap_or("node"), node.node_id)
}

pub(super) fn still_held(nodes: &[String]) -> NodeError {
    let names = nodes.join(", ");
    NodeError::Refused(format!(
        "{names} may still have a keyring that decrypts deleted keys. If such a node is down, start or remove it. Merge or \
         discard files and backups with `lockstep operator lost-writes`"
    ))
}

pub(super) async fn propose<C: Command>(member: &Member, command: C) -> Result<C::Reply, NodeError> {
    let reply = state_machine::propose(&*member.node, RequestId(crypto::random_bytes()), vec![], command).await?;
    reply.map_err(|_| NodeError::Refused("the run was extended meanwhile".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_deletion_begins_a_run_and_later_ones_wait() {
        let interval = 100;
        let is_due = |last: Option<&ShredRun>, now| is_due(last, now, Duration::from_millis(interval));
        let last = ShredRun { began_at: 5, ended_at: 7, ..ShredRun::default() };
        assert!(is_due(None, Timestamp::from_millis(1)));
        assert!(!is_due(Some(&last), Timestamp::from_millis(4 + interval)));
        assert!(is_due(Some(&last), Timestamp::from_millis(5 + interval)));
    }
}
