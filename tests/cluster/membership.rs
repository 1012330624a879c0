//! Membership changes under load: from three nodes to five and back, and the replacement of a node. Clients that know
//! all nodes see no failed call, and no acknowledged write is lost.

use crate::failover::{all_nodes_hold, without_refusals};
use anyhow::{Result, ensure};
use proto::kms::v1::CreateKeyRequest;
use std::time::{Duration, Instant};
use tests::{Cluster, Load, Options, until};

/// Number of writers.
const WRITERS: usize = 6;
/// Timeout for a membership change, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_become_five_and_three_again() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { spares: 2, ..Options::default() })?;
    let load = Load::start(&cluster, WRITERS);
    // The longest acceptable pause between acknowledged writes, calibrated on 30 undisturbed ones.
    let gap_max = load.gap_max(30).await?;
    let begun = Instant::now();

    // The two spare nodes join, through nodes 0 and 1.
    for number in [3, 4] {
        cluster.run(number)?;
        cluster.join(number, number - 3)?;
        cluster.wait_voters(number + 1)?;
    }
    until("two failures would be survived", TIMEOUT, || survives(&cluster, 2))?;
    load.progress(30).await?;

    // Shrink back to three voters. Each time, the current leader removes itself.
    for voters in [4, 3] {
        let leader = cluster.wait_leader()?;
        remove(&mut cluster, leader, leader)?;
        cluster.wait_voters(voters)?;
        load.progress(30).await?;
    }
    until("one failure would be survived", TIMEOUT, || survives(&cluster, 1))?;

    let gap = load.longest_gap(begun);
    eprintln!("three, five, three: no answer for {gap:?} at the most");
    ensure!(gap < gap_max, "no answer for {gap:?}");
    let acknowledged = without_refusals(load).await?;
    all_nodes_hold(&cluster, &acknowledged).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_and_a_dead_node_are_replaced() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { spares: 2, ..Options::default() })?;
    let load = Load::start(&cluster, WRITERS);
    let gap_max = load.gap_max(30).await?;
    let begun = Instant::now();

    // Spare node 3 replaces the running leader.
    let leader = cluster.wait_leader()?;
    let id = cluster.status(leader)?.id;
    cluster.run(3)?;
    cluster.replace(3, (leader + 1) % 3, id)?;
    until("the replaced node says so", TIMEOUT, || reports_removal(&cluster, leader))?;
    cluster.retire(leader);
    cluster.wait_voters(3)?;
    load.progress(30).await?;

    // A follower dies, so the cluster would survive no further failure.
    let leader = cluster.wait_leader()?;
    let followers: Vec<usize> = cluster.members().filter(|number| *number != leader).collect();
    let dead = followers[0];
    let other = followers[1];
    let id = cluster.status(dead)?.id;
    cluster.kill(dead)?;
    let named = || cluster.status(other).is_ok_and(|status| status.dead == [id] && status.survives == Some(0));
    until("the dead node is named", TIMEOUT, || named().then_some(()))?;

    // Removing a live voter now would lose the majority, and needs `--force`.
    let rejected = cluster.operator(other, &["remove", &cluster.status(other)?.id.to_string()]);
    ensure!(rejected.is_err_and(|error| format!("{error:#}").contains("--force")), "a majority was given up");

    // Spare node 4 replaces the dead one.
    cluster.run(4)?;
    cluster.replace(4, other, id)?;
    cluster.retire(dead);
    cluster.wait_voters(3)?;
    until("one failure would be survived", TIMEOUT, || survives(&cluster, 1))?;

    let gap = load.longest_gap(begun);
    eprintln!("two nodes replaced: no answer for {gap:?} at the most");
    ensure!(gap < gap_max, "no answer for {gap:?}");
    let acknowledged = without_refusals(load).await?;
    all_nodes_hold(&cluster, &acknowledged).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_may_be_stopped_as_soon_as_it_is_removed() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let survivor = cluster.wait_leader()?;
    for removed in (0..3).filter(|number| *number != survivor) {
        let id = cluster.status(removed)?.id.to_string();
        cluster.operator(survivor, &["remove", &id])?;
        cluster.kill(removed)?;
        cluster.retire(removed);
    }

    // The last node commits a write alone, so neither killed node still counts for the quorum.
    cluster.client_at(survivor).kms().create_key(CreateKeyRequest::default()).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn one_of_two_voters_that_removes_itself_may_be_stopped_at_once() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { nodes: 2, ..Options::default() })?;
    let leaving = cluster.wait_leader()?;
    let survivor = 1 - leaving;
    cluster.operator(leaving, &["remove", &cluster.status(leaving)?.id.to_string()])?;
    cluster.kill(leaving)?;
    cluster.retire(leaving);

    cluster.client_at(survivor).kms().create_key(CreateKeyRequest::default()).await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_removed_while_it_was_down_reports_its_removal() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let away = (cluster.wait_leader()? + 1) % 3;
    let id = cluster.status(away)?.id;
    cluster.kill(away)?;
    cluster.operator((away + 1) % 3, &["remove", &id.to_string()])?;
    let voters = |number: usize| cluster.status(number).is_ok_and(|status| status.voters == 2);
    until("it is out", TIMEOUT, || (voters((away + 1) % 3) && voters((away + 2) % 3)).then_some(()))?;

    cluster.run(away)?;
    until("it says so", TIMEOUT, || reports_removal(&cluster, away))?;

    // It cannot join again with its old data.
    let rejected = cluster.join(away, (away + 1) % 3).expect_err("it has its old data");
    ensure!(format!("{rejected:#}").contains("move its data aside"), "{rejected:#}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_newcomer_that_died_holds_up_no_other() -> Result<()> {
    let mut cluster = Cluster::start_with(Options { spares: 2, ..Options::default() })?;
    cluster.run(3)?;
    cluster.join(3, 0)?;
    cluster.kill(3)?;

    cluster.run(4)?;
    cluster.join(4, 0)?;
    // Node 4 must become a voter, which has one of these roles, although node 3 died right after its join.
    let votes = || cluster.status(4).is_ok_and(|status| ["follower", "leader"].contains(&status.role.as_str()));
    until("the living one votes", TIMEOUT, || votes().then_some(()))
}

/// Removes a node, waits until the node reports its removal, and ends it.
fn remove(cluster: &mut Cluster, number: usize, through: usize) -> Result<()> {
    let id = cluster.status(number)?.id;
    cluster.operator(through, &["remove", &id.to_string()])?;
    until("the removed node says so", TIMEOUT, || reports_removal(cluster, number))?;
    cluster.retire(number);
    Ok(())
}

fn reports_removal(cluster: &Cluster, number: usize) -> Option<()> {
    let status = cluster.status(number).ok()?;
    let says = status.reason.is_some_and(|reason| reason.contains("was removed"));
    (says && !status.ready).then_some(())
}

/// Returns `Some` if every member reports this number of survivable failures.
fn survives(cluster: &Cluster, failures: u64) -> Option<()> {
    let says = |number| cluster.status(number).is_ok_and(|status| status.survives == Some(failures));
    cluster.members().all(says).then_some(())
}
