//! The background tasks of a member.

use crate::base::limits;
use crate::state::member::Member;
use crate::tasks::cluster::membership::{addresses, feature_level, reconciler, removal};
use crate::tasks::cluster::sites::{fencing, kept_encryption};
use crate::tasks::cluster::{cluster_time, deleted_files, leader_probe, low_space, problem_watch, table_comparison};
use crate::tasks::disaster_recovery::new_material;
use crate::tasks::hosting::due_queue;
use crate::tasks::hosting::services::sealed;
use crate::tasks::identities::accounts::rate_sharing;
use crate::tasks::identities::accounts::stored_bytes;
use crate::tasks::regions::comparison;
use crate::tasks::security::key_inventory;
use crate::tasks::security::rekey;
use crate::tasks::security::rotation::{epoch_retirement, node_certificate, root_key, seals, shredding};
use crate::{Config, DataDirectory};
use node_audit::{copy, holes, shares, sign};
use node_base::pace;
use node_config::LiveConfig;
use node_disk::space::Space;
use node_disk::{scrub, space};
use node_keys::keyring;
use node_keys::seal::FailingSeal;
use node_peers::known_peers;
use operation::Jobs;
use state_machine::Replica as _;
use std::sync::Arc;

/// Starts the tasks that look after the disk.
pub(super) fn watch_disk(member: &Member, config: &Config) {
    let node = member.node.clone();
    let stop = member.stop.clone();
    let path = DataDirectory::known_peers_in(&config.data_dir);
    member.tasks.spawn(scrub::run(member.engine.clone(), member.fatal.clone(), stop.clone()));
    member.tasks.spawn(space::watch(node.clone(), Space::new(config), stop.clone()));
    member.tasks.spawn(known_peers::keep_current(node, member.identity.node, path, stop));
}

/// Starts the tasks that need a cluster, and the `jobs` of the services.
pub(crate) fn start(member: &Arc<Member>, live: &LiveConfig, jobs: Jobs) {
    let config = live.get();
    rate_sharing::start(member, live);
    member.tasks.spawn(keep_keyring_current(member.clone()));
    member.tasks.spawn(epoch_retirement::retire_epochs(member.clone(), config.region()));
    member.tasks.spawn(shredding::shred_deleted_keys(member.clone()));
    member.tasks.spawn(reconciler::run(member.clone()));
    // It asks one peer after the other, and a stop must not wait for the timeouts of those that are lost.
    spawn_until_stop(member, removal::learn_of_removal(member.clone()));
    member.tasks.spawn(fencing::run(member.clone()));
    spawn_until_stop(member, kept_encryption::run(member.clone(), config.limits.disk_reserve_bytes));
    spawn_until_stop(member, new_material::watch(member.clone()));
    spawn_until_stop(member, comparison::run(member.clone()));
    spawn_until_stop(member, node_backup::sign_of_life::keep(member.state.clone(), live.clone()));
    member.tasks.spawn(addresses::keep_current(member.clone()));
    member.tasks.spawn(feature_level::run(member.clone()));
    spawn_until_stop(member, stored_bytes::count_existing_rows(member.clone()));
    member.tasks.spawn(cluster_time::tick(member.clone()));
    member.tasks.spawn(problem_watch::run(member.clone()));
    spawn_until_stop(member, leader_probe::run(member.clone()));
    spawn_until_stop(member, table_comparison::schedule::run(member.clone()));
    member.tasks.spawn(deleted_files::run(member.clone()));
    member.tasks.spawn(low_space::run(member.clone(), Space::new(&config)));
    spawn_until_stop(member, rekey::run(member.clone(), config.limits.disk_reserve_bytes));
    member.tasks.spawn(wipe_idle_keys(member.clone()));
    member.tasks.spawn(key_inventory::count_keys(member.clone()));
    member.tasks.spawn(node_certificate::keep_valid(member.clone()));
    spawn_until_stop(member, root_key::run(member.clone()));
    member.tasks.spawn(seals::keep_ticket(member.clone()));
    member.tasks.spawn(seals::check(member.clone()));
    member.tasks.spawn(sign::run(member.state.clone(), live.clone()));
    member.tasks.spawn(copy::run(member.state.clone(), config.region()));
    member.tasks.spawn(shares::run(member.state.clone(), live.clone()));
    member.tasks.spawn(holes::scrub(member.state.clone()));
    spawn_until_stop(member, holes::watch(member.state.clone()));
    member.tasks.spawn(node_backup::run(member.state.clone(), live.clone(), sealed::kinds));
    member.tasks.spawn(node_backup::presence::watch(member.state.clone(), live.clone()));
    member.tasks.spawn(node_backup::supersession::watch(member.state.clone(), live.clone()));

    assert!(member.jobs.set(jobs).is_ok(), "services start once");
    member.tasks.spawn(due_queue::run_jobs(member.clone()));
}

/// Spawns a task that is dropped when the member stops.
fn spawn_until_stop<T: Send + 'static>(member: &Member, task: impl Future<Output = T> + Send + 'static) {
    member.tasks.spawn(member.stop.clone().run_until_cancelled_owned(task));
}

/// Decrypts the committed keyring, or fetches it from a peer.
async fn keep_keyring_current(member: Arc<Member>) {
    let mut trigger = member.trigger();
    let mut last_failure = String::new();
    loop {
        let committed = keyring::committed(&member.node.local());
        let outcome = match committed {
            Some(committed) => {
                let peers = member.others_or_admitted();
                // The tables may be under the new epoch already, so this must not wait for the repair of a seal.
                let before_fetch = member.replace_root_key_if_due(FailingSeal::IsLeftOut);
                let loaded = member.keyring.load_or_fetch(committed, &peers, &member.client_tls(), before_fetch).await;
                loaded.and_then(|()| member.keyring.remove_leftovers(&committed))
            }
            None => member.keyring.open_own(),
        };

        let failure = outcome.err().map_or_else(String::new, |cause| cause.to_string());
        if !failure.is_empty() && failure != last_failure {
            tracing::warn!(cause = failure, "the node is not ready: its keyring is not the committed one");
        }
        let idle =
            if failure.is_empty() { node_base::limits::IDLE_INTERVAL } else { node_base::limits::RECONCILE_INTERVAL };
        last_failure = failure;
        if !trigger.next(node_base::limits::RECONCILE_INTERVAL, idle).await {
            return;
        }
    }
}

/// Wipes decrypted keys that are not in use, also on a node without traffic.
async fn wipe_idle_keys(member: Arc<Member>) {
    loop {
        tokio::select! {
            () = pace::sleep(limits::KEY_SWEEP_INTERVAL) => member.vault.sweep(),
            () = member.stopping().cancelled() => return,
        }
    }
}
