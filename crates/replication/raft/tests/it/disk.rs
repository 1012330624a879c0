//! Disks that were rolled back, and full disks.

use crate::kit::{Cluster, LEADER_WAIT, Put, propose, propose_as_caller, until, value};
use raft::{DiskSpace, Node, Role, StartError};
use state_machine::{NodeId, Outcome, Replica as _, Unavailable};
use std::time::Instant;
use tempfile::TempDir;

async fn put(node: &Node, numbers: std::ops::Range<u64>) {
    for number in numbers {
        let command = Put { key: format!("k{number}"), value: number.to_string() };
        let outcome = propose(node, number, command).await;
        assert!(matches!(outcome, Ok(Outcome::Reply(_))), "{number}: {outcome:?}");
    }
}

/// The node whose disk is rolled back.
#[derive(Clone, Copy, PartialEq)]
enum Victim {
    Follower,
    Leader,
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disk_that_was_rolled_back_completely_is_detected_by_the_peers() {
    for victim in [Victim::Follower, Victim::Leader] {
        check_rolled_back(victim).await;
    }
}

async fn check_rolled_back(victim_role: Victim) {
    let mut cluster = Cluster::start_on_rocks(3, |_| {}).await;
    let leader = cluster.leader().await;
    let victim = cluster.follower().await.id();
    put(&leader, 0..10).await;
    cluster.invariant_chains_are_equal().await;

    // Save a copy of the victim's disk.
    cluster.kill(victim.0).await;
    let old_disk = cluster.copy_disk(victim.0).await;
    cluster.restart(victim.0).await;

    let mut leader = cluster.leader().await;
    // On a busy machine, another node may win the election.
    while victim_role == Victim::Leader && leader.id() != victim {
        cluster.invariant_chains_are_equal().await;
        let _ = leader.transfer_leader(victim).await;
        leader = cluster.leader().await;
    }

    // The victim acknowledges entries that the copy lacks.
    put(&leader, 10..20).await;
    cluster.invariant_chains_are_equal().await;
    // A follower may apply an entry before the leader has its response.
    until("the leader has every answer", || leader.status().peers.iter().all(|peer| peer.lag == 0)).await;
    drop(leader);

    // With the old copy, the node must not start. The others go on.
    cluster.kill(victim.0).await;
    let now = cluster.copy_disk(victim.0).await;
    cluster.swap_disk(victim.0, old_disk);
    let rejected = cluster.restart_rejected(victim.0).await;
    let StartError::Distrusted(why) = &rejected else { panic!("{rejected:?}") };
    assert!(why.contains("the disk was rolled back"), "{why}");
    let leader = cluster.leader().await;
    put(&leader, 20..25).await;

    // With its latest disk, the node starts.
    cluster.swap_disk(victim.0, now);
    cluster.restart(victim.0).await;
    cluster.invariant_chains_are_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_goes_on_when_a_follower_comes_back_without_its_log() {
    let mut cluster = Cluster::start_on_rocks(3, |_| {}).await;
    let leader = cluster.leader().await;
    let follower = cluster.follower().await.id().0;
    put(&leader, 0..10).await;
    cluster.invariant_chains_are_equal().await;

    cluster.kill(follower).await;
    // Without a log, the node knows no member to ask. Only the leader remembers the lost entries.
    cluster.swap_disk(follower, TempDir::new().expect("a folder"));
    cluster.restart(follower).await;

    put(&leader, 10..60).await;
    assert_eq!(leader.status().role, Role::Leader);
    let status = cluster.node(follower).status();
    assert_eq!((status.last_log, status.applied), (None, None), "what it lost is not given back under its old number");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_without_room_reads_and_takes_changes_again_when_there_is_room() {
    let cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    put(&leader, 0..3).await;
    let followers: Vec<_> = cluster.running().into_iter().filter(|node| node.id() != leader.id()).collect();

    // One full follower: the leader and the other follower are still a quorum.
    followers[0].set_disk_space(DiskSpace::Critical);
    put(&leader, 3..6).await;
    assert!(followers[0].status().last_log < leader.status().last_log, "it takes no commands");

    // Both followers lack space: writes are rejected, and reads go on.
    followers[1].set_disk_space(DiskSpace::Low);
    // The leader accepts changes until it hears of the full disk. Each attempt is a new proposal.
    let mut numbers = 1_000..;
    let took = loop {
        let begun = Instant::now();
        let number = numbers.next().expect("without end");
        let outcome = propose_as_caller(&leader, number, Put { key: "x".to_owned(), value: String::new() }).await;
        if outcome == Err(Unavailable::DiskFull) {
            break begun.elapsed();
        }
    };
    assert!(took < LEADER_WAIT / 2, "a refusal waits for nobody: {took:?}");

    for node in [&leader, &followers[1]] {
        let view = node.read().await.expect("reads go on");
        assert_eq!(value(&*view, "k5").as_deref(), Some("5"));
    }
    let forwarded = propose_as_caller(&followers[1], 91, Put { key: "x".to_owned(), value: String::new() }).await;
    assert_eq!(forwarded, Err(Unavailable::DiskFull));

    // The cluster's own commands use the reserve.
    put(&followers[1], 50..52).await;

    // Space is freed. Writes succeed once the leader has heard of it.
    followers.iter().for_each(|node| node.set_disk_space(DiskSpace::Enough));
    until("changes are taken again", || !leader.status().peers.is_empty()).await;
    while propose_as_caller(&leader, 92, Put { key: "x".to_owned(), value: String::new() }).await.is_err() {}
    put(&leader, 6..9).await;
    cluster.invariant_chains_are_equal().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_elected_by_full_disks_serves_reads() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    put(&leader, 0..30).await;

    cluster.running().iter().for_each(|node| node.set_disk_space(DiskSpace::Critical));
    cluster.kill(leader.id().0).await;
    let successor = cluster.leader().await;
    let view = successor.read().await.expect("reads go on");
    assert_eq!(value(&*view, "k29").as_deref(), Some("29"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_without_room_hands_over() {
    let cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let follower = cluster.running().into_iter().find(|node| node.id() != leader.id()).expect("a follower");
    put(&leader, 0..3).await;

    leader.set_disk_space(DiskSpace::Low);
    let follows_new_leader = |node: &Node| node.leader().is_some_and(|id: NodeId| id != leader.id());
    until("another leads", || cluster.running().iter().all(|node| follows_new_leader(node))).await;
    put(&follower, 3..6).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_learner_acknowledges_a_write_and_its_retry_only_after_its_own_sync() {
    let mut cluster = Cluster::start(1).await;
    cluster.add_host(2).await;
    cluster.node(1).add_learner(cluster.host(2).member.clone()).await.expect("added");
    let learner = cluster.node(2);
    put(&learner, 0..1).await;

    let disk = cluster.host(2).disk.clone();
    disk.hold_syncs(true);
    let write = || async {
        put(&learner, 1..2).await;
        assert_eq!(disk.appends_waiting(), 0, "acknowledged before the sync");
    };
    let retry_and_sync = async {
        until("the learner has applied the write", || crate::kit::has(&*learner.local(), "k1")).await;
        // The retry finds its outcome in the learner's tables.
        let mut retry = std::pin::pin!(write());
        assert!(futures::FutureExt::now_or_never(&mut retry).is_none());
        disk.hold_syncs(false);
        disk.sync();
        retry.await;
    };
    tokio::join!(write(), retry_and_sync);
}
