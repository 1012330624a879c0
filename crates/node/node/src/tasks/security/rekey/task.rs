//! Decides when this node rekeys, and reports why it has not yet.

use super::{rounds, turn};
use crate::base::limits;
use crate::base::messages::v1::DiskEncryption;
use crate::state::member::Member;
use node_base::problems::Problem;
use node_keys::disk_keys::WrappedDiskKeys;
use state_machine::{Replica as _, feature_level};
use std::sync::{Arc, PoisonError};
use tokio::time::{Instant, sleep};

/// What the node has to do now.
enum Step {
    Nothing,
    WaitForUpgrade,
    WaitUntilReady,
    WaitForNode(String),
    TakeTurn,
    /// A crash has left this node with the turn, or a removal has completed the round.
    EndTurn,
}

impl Step {
    /// Why a rekey is not finished.
    fn reason(&self) -> Option<String> {
        match self {
            Self::Nothing | Self::EndTurn => None,
            Self::WaitForUpgrade => Some("it waits until every node is upgraded".to_owned()),
            Self::WaitUntilReady => Some("it waits until the node is ready".to_owned()),
            Self::WaitForNode(name) => Some(format!("it waits for {name}, whose turn it is")),
            Self::TakeTurn => Some("the database is being copied".to_owned()),
        }
    }
}

/// Runs until it is dropped, or the node stops. `reserve_bytes` of the disk stay free.
pub(crate) async fn run(member: Arc<Member>, reserve_bytes: u64) {
    let mut trigger = member.trigger();
    let mut due_since = Instant::now();
    let mut retry_pause = limits::REKEY_RETRY_MIN;
    loop {
        let keys = member.own_identity.lock().await.disk_keys.clone();
        let step = next_step(&member, &keys);
        show(&member, &keys, step.reason());

        let result = match step {
            Step::Nothing | Step::WaitForUpgrade => {
                due_since = Instant::now();
                retry_pause = limits::REKEY_RETRY_MIN;
                member.problems.set(Problem::DiskKey, None);
                Ok(())
            }
            Step::WaitUntilReady | Step::WaitForNode(_) => {
                if let Some(reason) = step.reason().filter(|_| due_since.elapsed() >= limits::REKEY_OVERDUE) {
                    raise_problem(&member, &keys, &reason);
                }
                Ok(())
            }
            Step::TakeTurn => turn::take(&member, reserve_bytes).await,
            Step::EndTurn => turn::end(&member, None).await,
        };

        if let Err(cause) = result {
            tracing::info!(%cause, "failed to replace the disk key; retrying");
            show(&member, &keys, Some(cause.to_string()));
            if !cause.is_transient() || due_since.elapsed() >= limits::REKEY_OVERDUE {
                raise_problem(&member, &keys, &cause.to_string());
            }
            sleep(retry_pause).await;
            retry_pause = (2 * retry_pause).min(limits::REKEY_RETRY_MAX);
        }
        if !trigger.next(node_base::limits::RECONCILE_INTERVAL, node_base::limits::IDLE_INTERVAL).await {
            return;
        }
    }
}

fn next_step(member: &Member, keys: &WrappedDiskKeys) -> Step {
    let view = member.node.local();
    if !feature_level::is_reached(&view, feature_level::DISK_KEYS) {
        return if keys.current.is_some() { Step::Nothing } else { Step::WaitForUpgrade };
    }

    let own_id = member.identity.node.0;
    let record = rounds::record(&view);
    let holder = record.turn_holder(&view, &member.identity.incarnation.to_wire());
    let is_due = keys.current.is_none() || keys.next.is_some() || record.due_round(own_id).is_some();
    if !is_due {
        let has_turn = holder.is_some_and(|node| node.node_id == own_id);
        let closes_round =
            record.completed < record.requested && member.leads() && rounds::is_done(&view, record.requested);
        return if (has_turn || closes_round) && member.unready().is_none() { Step::EndTurn } else { Step::Nothing };
    }

    match holder {
        _ if member.unready().is_some() => Step::WaitUntilReady,
        Some(node) if node.node_id != own_id => Step::WaitForNode(node.name),
        _ => Step::TakeTurn,
    }
}

fn show(member: &Member, keys: &WrappedDiskKeys, pending: Option<String>) {
    let status = DiskEncryption { is_encrypted: keys.current.is_some(), pending, problem: None };
    *member.disk_encryption.lock().unwrap_or_else(PoisonError::into_inner) = status;
}

fn raise_problem(member: &Member, keys: &WrappedDiskKeys, reason: &str) {
    let state =
        if keys.current.is_some() { "the disk key is not replaced yet" } else { "the database is not encrypted yet" };
    member.problems.set(Problem::DiskKey, Some(format!("{state}: {reason}")));
}
