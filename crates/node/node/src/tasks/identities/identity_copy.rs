//! The leader replicates IAM identities from their home: the cluster that manages them ([`iam::Copier`]).

use super::other_regions;
use crate::base::limits;
use crate::state::member::Member;
use iam::{Copier, CopyError};
use operation::{NoRegion, Regions};
use state_machine::Region;
use std::sync::Arc;

/// Starts the heartbeats, and the copy if the configuration names another cluster as the home.
pub(crate) fn start(member: &Arc<Member>, regions: Arc<dyn Regions>) {
    member.iam.connect(regions.clone());
    member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(other_regions::send_heartbeats(member.clone())));
    if let Some(home) = member.peer_clusters.copied_from() {
        member.tasks.spawn(run(member.clone(), regions, home.clone()));
    }
}

async fn run(member: Arc<Member>, regions: Arc<dyn Regions>, home: Region) {
    let copying = async {
        loop {
            tokio::time::sleep(limits::COPY_INTERVAL).await;
            if member.leads() && !member.is_isolated() {
                copy_while_leader(&member, Copier::new(member.iam.clone(), regions.clone(), home.clone())).await;
            }
        }
    };
    member.stopping().run_until_cancelled(copying).await;
}

/// Keeps the copy current until another node leads.
async fn copy_while_leader(member: &Member, mut copier: Copier) {
    // A lasting failure is logged once.
    let mut logged_failure: Option<String> = None;
    while member.leads() {
        match copier.step().await {
            // `true`: a part was copied, and more may follow. `false`: the copy is current.
            Ok(true) => continue,
            Ok(false) => logged_failure = None,
            // The link logs why it has no response.
            Err(CopyError::Home(NoRegion::Unavailable)) => {}
            // The next step compares the account again.
            Err(CopyError::Changed) => {}
            Err(error) => {
                let cause = error.to_string();
                if logged_failure.as_ref() != Some(&cause) {
                    tracing::warn!(cause, "failed to copy identities from the managing cluster");
                }
                logged_failure = Some(cause);
            }
        }
        tokio::time::sleep(limits::COPY_INTERVAL).await;
    }
}
