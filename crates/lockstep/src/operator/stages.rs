//! Shows the progress of a backup or a restore while a command waits for it.

use cli::progress;
use indicatif::{HumanBytes, HumanCount};
use node::admin::AdminClient;
use node::v1::progress::Stage;
use node::v1::{ListPeersRequest, Progress, StatusRequest};
use std::convert::Infallible;
use std::time::Duration;

const ASK_EVERY: Duration = Duration::from_millis(250);

/// A long task of a node.
pub(super) struct Task {
    /// The text before the first stage.
    action: &'static str,
    stages: &'static [Stage],
    /// True if the leader runs it, whichever node was asked.
    is_of_leader: bool,
}

pub(super) const BACKUP: Task = Task {
    action: "Saving and testing a backup",
    stages: &[Stage::SavingRows, Stage::TestingBytes, Stage::ComparingRows],
    is_of_leader: true,
};
pub(super) const RESTORE: Task =
    Task { action: "Restoring", stages: &[Stage::ReadingBytes, Stage::RestoringResources], is_of_leader: false };
pub(super) const PREVIEW: Task = Task { action: "Previewing", ..RESTORE };

/// Returns the result of `call`. Meanwhile, a terminal shows the stage of its task.
pub(super) async fn show<T>(task: &Task, mut node: AdminClient, call: impl Future<Output = T>) -> T {
    let line = progress::waiting(task.action);
    if line.is_hidden() {
        return call.await;
    }

    let follow = async {
        loop {
            if let Some(found) = find(task, &mut node).await {
                line.set_message(describe(task, &found));
            }
            tokio::time::sleep(ASK_EVERY).await;
        }
    };
    tokio::select! {
        result = call => result,
        never = follow => match never as Infallible {},
    }
}

/// Returns the progress of the task: from the leader if it runs there, or else from this node.
async fn find(task: &Task, node: &mut AdminClient) -> Option<Progress> {
    let mut status = node.status(StatusRequest {}).await.ok()?.into_inner();
    let membership = status.membership.as_ref().filter(|own| task.is_of_leader && own.leader_id != own.node_id);
    if let Some(leader) = membership.map(|own| own.leader_id) {
        let peers = node.list_peers(ListPeersRequest {}).await.ok()?.into_inner().peers;
        status = peers.into_iter().find(|peer| peer.node_id == leader)?.status?;
    }
    status.progress.into_iter().find(|found| task.stages.contains(&found.stage()))
}

fn describe(task: &Task, found: &Progress) -> String {
    let (action, unit) = match found.stage() {
        Stage::SavingRows => ("Saving the backup", " rows"),
        Stage::TestingBytes => ("Testing the backup", ""),
        Stage::ComparingRows => ("Comparing the backup", " rows"),
        Stage::ReadingBytes => ("Reading the backup", ""),
        Stage::RestoringResources | Stage::Unspecified => (task.action, " resources"),
    };
    // An empty unit stands for bytes.
    let amount = |number| if unit.is_empty() { HumanBytes(number).to_string() } else { HumanCount(number).to_string() };
    let total = found.total.map(|total| format!(" of {}", amount(total))).unwrap_or_default();
    format!("{action}, {}{total}{unit}", amount(found.done))
}
