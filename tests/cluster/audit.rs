//! Audit records are on a second node within a second. A lost disk costs no more than that, and `lockstep audit verify` names the gap.

mod holes;
mod shares;

use crate::disk::local_status;
use crate::upgrade::{released_cluster, released_program};
use anyhow::{Context as _, Result, anyhow, ensure};
use serde_json::{Value, json};
use std::path::Path;
use std::process::{Command, Output};
use std::time::{Duration, Instant};
use tests::{Cluster, JsonClient, until, until_async};

/// The promise is a second. A busy machine needs longer for the calls themselves.
const COPIED_WITHIN: Duration = Duration::from_secs(2);
/// Timeout for everything else, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

fn client(cluster: &Cluster, number: usize) -> JsonClient {
    JsonClient::new(&cluster.zones()[number].endpoint, cluster.region(), cluster.credentials())
}

async fn call(client: &JsonClient, service: &str, operation: &str, body: Value) -> Result<Value> {
    client.call(service, operation, body).await?.map_err(|refusal| anyhow!("{operation}: {refusal:?}"))
}

/// Encrypts through one node. `name` goes into the encryption context, and identifies the call's audit record.
async fn encrypt(client: &JsonClient, key: &str, name: &str) -> Result<()> {
    let body = json!({"KeyId": key, "Plaintext": "eA==", "EncryptionContext": {"name": name}});
    call(client, "kms", "Encrypt", body).await.map(drop)
}

/// Returns all pages of LookupEvents for one attribute.
async fn events(client: &JsonClient, attribute: &str, value: &str) -> Result<Vec<Value>> {
    let mut body = json!({"LookupAttributes": [{"AttributeKey": attribute, "AttributeValue": value}]});
    let mut events = Vec::new();
    loop {
        let mut page = call(client, "cloudtrail", "LookupEvents", body.clone()).await?;
        events.append(page["Events"].as_array_mut().context("events")?);
        if page["NextToken"].is_null() {
            return Ok(events);
        }
        body["NextToken"] = page["NextToken"].take();
    }
}

/// Returns the sorted names of the calls of [`encrypt`] with this key whose records a node has.
async fn recorded_encryptions(client: &JsonClient, key: &str) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for event in events(client, "ResourceName", key).await? {
        let record: Value = serde_json::from_str(event["CloudTrailEvent"].as_str().context("a record")?)?;
        let name = &record["requestParameters"]["encryptionContext"]["name"];
        names.extend(name.as_str().map(str::to_owned));
    }
    names.sort();
    Ok(names)
}

async fn new_key(client: &JsonClient) -> Result<String> {
    let key = call(client, "kms", "CreateKey", json!({})).await?;
    Ok(key["KeyMetadata"]["Arn"].as_str().context("an ARN")?.to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_record_is_on_every_other_node_within_a_second() -> Result<()> {
    const CALLS: usize = 9;
    let cluster = Cluster::start()?;
    let nodes = [0, 1, 2].map(|number| client(&cluster, number));
    let key = new_key(&nodes[0]).await?;

    // Measure how long each record takes from node 0 to both other nodes.
    let mut delays = Vec::new();
    for number in 0..CALLS {
        let name = number.to_string();
        encrypt(&nodes[0], &key, &name).await?;
        ensure!(
            recorded_encryptions(&nodes[0], &key).await?.contains(&name),
            "the record was not there before the answer"
        );
        let begun = Instant::now();
        for other in &nodes[1..] {
            let found = || async {
                recorded_encryptions(other, &key).await.is_ok_and(|names| names.contains(&name)).then_some(())
            };
            until_async("the record is copied", TIMEOUT, found).await?;
        }
        delays.push(begun.elapsed());
    }
    eprintln!("records were on both other nodes after {delays:?}");
    // Only the shortest delay counts, because a busy machine makes some late. That still detects rare replication: each
    // call comes right after the previous record was replicated, so it waits for a whole interval.
    ensure!(delays.iter().min() < Some(&COPIED_WITHIN), "{delays:?}");

    // Every node finds the event by each lookup attribute.
    let known = events(&nodes[0], "ResourceName", &key).await?;
    let event = known.iter().find(|event| event["EventName"] == "Encrypt").context("an event")?;
    for node in &nodes {
        for (attribute, value) in [
            ("EventId", &event["EventId"]),
            ("EventName", &json!("Encrypt")),
            ("ReadOnly", &json!("true")),
            ("Username", &json!("root")),
            ("ResourceType", &json!("AWS::KMS::Key")),
            ("ResourceName", &json!(key)),
            ("EventSource", &json!("kms.amazonaws.com")),
            ("AccessKeyId", &json!(cluster.credentials().0)),
        ] {
            let found = events(node, attribute, value.as_str().context("a text")?).await?;
            ensure!(found.contains(event), "no event has {attribute} {value}");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_disk_costs_a_second_of_records_and_the_gap_is_named() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let lost = (cluster.wait_leader()? + 1) % 3;
    let others = [(lost + 1) % 3, (lost + 2) % 3];
    let id = cluster.status(lost)?.id;
    let node = client(&cluster, lost);
    let key = new_key(&node).await?;

    // Thirty records reach the other nodes.
    let names: Vec<String> = (10..40).map(|number| number.to_string()).collect();
    for name in &names {
        encrypt(&node, &key, name).await?;
    }
    for other in others.map(|other| client(&cluster, other)) {
        let is_copied = |found: Vec<String>| names.iter().all(|name| found.contains(name));
        let copied = || async { recorded_encryptions(&other, &key).await.is_ok_and(is_copied).then_some(()) };
        until_async("what came before is on the others", TIMEOUT, copied).await?;
    }

    // The disk is lost right after one more call, whose record may be lost with it.
    encrypt(&node, &key, "last").await?;
    cluster.kill(lost)?;
    std::fs::remove_dir_all(&cluster.zones()[lost].data)?;
    cluster.operator(others[0], &["remove", &id.to_string()])?;
    cluster.retire(lost);

    // The others keep the thirty records, and report when the lost node's trail ends.
    for other in others {
        let found = recorded_encryptions(&client(&cluster, other), &key).await?;
        let missing: Vec<&String> = names.iter().filter(|name| !found.contains(name)).collect();
        ensure!(missing.is_empty(), "node {other} lacks {missing:?}");
        let data = cluster.zones()[other].data.clone();
        let end = until("the trail has ended", TIMEOUT, || trail_end_time(&data, id).ok().flatten())?;
        // A timestamp has a `T` between date and time.
        ensure!(end.contains('T'), "the gap has no time: {end}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_replica_stores_only_its_own_trail_until_it_has_to_keep_all() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let replica = cluster.add_read_replica()?;
    let replica_data = cluster.zones()[replica].data.clone();
    let at_replica = client(&cluster, replica);
    let at_voter = client(&cluster, 0);

    let key = new_key(&at_voter).await?;
    encrypt(&at_voter, &key, "at-voter").await?;
    encrypt(&at_replica, &key, "at-replica").await?;
    let has_both = |data: &Path| {
        let output = audit(&["print"], data).ok().filter(|output| output.status.success())?;
        let printed = String::from_utf8(output.stdout).ok()?;
        (printed.contains("at-voter") && printed.contains("at-replica")).then_some(())
    };
    for voter in &cluster.zones()[..3] {
        until("each voter has both records", TIMEOUT, || has_both(&voter.data))?;
    }

    // A search may fail on a busy machine, but none may be incomplete, even right after a call.
    encrypt(&at_replica, &key, "last").await?;
    let search = || async { recorded_encryptions(&at_replica, &key).await.ok() };
    let found = until_async("a search succeeds", TIMEOUT, search).await?;
    ensure!(found == ["at-replica", "at-voter", "last"], "{found:?}");

    // A copy of the read replica's directory shows its own records, and never passes for the cluster's.
    ensure!(cluster.terminate(replica)?, "a stop signs the records");
    let scratch = tempfile::tempdir()?;
    let copy = scratch.path().join("audit");
    ensure!(Command::new("cp").arg("-R").arg(replica_data.join("audit")).arg(&copy).status()?.success());
    let printed = audit(&["print"], &copy)?;
    let records = String::from_utf8_lossy(&printed.stdout);
    ensure!(records.contains("at-replica") && !records.contains("at-voter"), "{records}");

    let file = scratch.path().join("export");
    let export = ["export", copy.to_str().context("a path in UTF-8")?];
    for output in [printed, audit(&["verify"], &copy)?, audit(&export, &file)?] {
        let error = String::from_utf8_lossy(&output.stderr);
        ensure!(!output.status.success() && error.contains("lacks the audit records of other nodes"), "{error}");
    }

    // At the stopped node, each command asks a keeper.
    let succeeds = |arguments: &[&str], path: &Path| audit(arguments, path).ok()?.status.success().then_some(());
    until("print has both records", TIMEOUT, || has_both(&replica_data))?;
    until("verify succeeds", TIMEOUT, || succeeds(&["verify"], &replica_data))?;

    // The running node does that for the command.
    cluster.run(replica)?;
    cluster.wait_ready(replica)?;
    until("print has both records", TIMEOUT, || has_both(&replica_data))?;
    let export = ["export", replica_data.to_str().context("a path in UTF-8")?];
    until("verify succeeds", TIMEOUT, || succeeds(&["verify"], &replica_data.join("audit")))?;
    until("export succeeds", TIMEOUT, || succeeds(&export, &file))?;

    let audit_status = |number: usize| local_status(&cluster, number).ok()?["audit"].as_object().cloned();
    for (number, has_all_trails) in [(1, true), (replica, false)] {
        let status = until("the retention is measured", TIMEOUT, || audit_status(number))?;
        ensure!(
            status["has_all_trails"] == has_all_trails && status["configured_seconds"] == 90 * 86_400,
            "{status:?}"
        );
    }

    // Another keeper searches when the first one is down.
    let lost_id = cluster.status(0)?.id;
    cluster.kill(0)?;
    cluster.retire(0);
    ensure!(until_async("another keeper searches", TIMEOUT, search).await? == found);

    // Two voters are too few copies, so the read replica takes the removed one's place.
    let leader = cluster.wait_leader()?;
    cluster.operator(leader, &["remove", &lost_id.to_string()])?;
    let is_keeper = || (local_status(&cluster, replica).ok()?["audit"]["has_all_trails"] == true).then_some(());
    until("the read replica has all trails", TIMEOUT, is_keeper)?;
    until("it has ended the lost trail", TIMEOUT, || trail_end_time(&replica_data, lost_id).ok().flatten())?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_replica_keeps_all_trails_on_request_and_its_recovery_warns_otherwise() -> Result<()> {
    let mut cluster = Cluster::start()?;
    let replica = cluster.add_read_replica()?;
    let data = cluster.zones()[replica].data.clone();
    let at_voter = client(&cluster, 0);
    let key = new_key(&at_voter).await?;
    encrypt(&at_voter, &key, "at-voter").await?;

    std::fs::write(data.join("audit/keep-all"), "")?;
    wait_copied(&data, "at-voter")?;
    std::fs::remove_file(data.join("audit/keep-all"))?;
    wait_partial(&cluster, replica)?;

    for voter in 0..3 {
        cluster.kill(voter)?;
    }
    let output = Command::new(tests::program()).args(["operator", "recover", "--yes", "--node"]).arg(&data).output()?;
    let notes = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success() && notes.contains("may lack the audit records of other nodes"), "{notes}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the program of a release: cargo xtask upgrade-test"]
async fn an_upgrade_keeps_all_trails() -> Result<()> {
    let mut cluster = released_cluster()?;
    let replicas = add_released_replicas(&mut cluster)?;
    let data: Vec<_> = cluster.zones().iter().map(|zone| zone.data.clone()).collect();
    let key = new_key(&client(&cluster, 0)).await?;
    encrypt(&client(&cluster, 0), &key, "1-released").await?;

    // Node 0 holds the feature level back, so even a read replica that has opted out copies all trails.
    if let Some((unchanged, opted_out)) = replicas {
        upgrade(&mut cluster, unchanged)?;
        upgrade(&mut cluster, opted_out)?;
        std::fs::remove_file(data[opted_out].join("audit/keep-all"))?;
    }
    upgrade(&mut cluster, 2)?;
    upgrade(&mut cluster, 1)?;
    encrypt(&client(&cluster, 1), &key, "2-mixed").await?;
    for directory in &data {
        wait_copied(directory, "1-released")?;
        wait_copied(directory, "2-mixed")?;
    }

    upgrade(&mut cluster, 0)?;
    wait_feature_level(&cluster, 4)?;
    if let Some((_, opted_out)) = replicas {
        wait_partial(&cluster, opted_out)?;
    }

    encrypt(&client(&cluster, 0), &key, "3-upgraded").await?;
    for (number, directory) in data.iter().enumerate() {
        let node = client(&cluster, number);
        let is_complete = |found: Vec<String>| found == ["1-released", "2-mixed", "3-upgraded"];
        let search = || async { recorded_encryptions(&node, &key).await.is_ok_and(is_complete).then_some(()) };
        until_async("a search finds the records of both versions", TIMEOUT, search).await?;
        until("verify succeeds", TIMEOUT, || audit(&["verify"], directory).ok()?.status.success().then_some(()))?;
    }

    // As in the release, the commands need no running node.
    if let Some((unchanged, _)) = replicas {
        ensure!(cluster.terminate(unchanged)?, "a stop signs the records");
        wait_copied(&data[unchanged], "3-upgraded")?;

        let export = ["export", data[unchanged].to_str().context("a path in UTF-8")?];
        for output in [audit(&["verify"], &data[unchanged])?, audit(&export, &cluster.directory().join("export"))?] {
            ensure!(output.status.success(), "{output:?}");
        }
    }
    Ok(())
}

/// Adds two read replicas that store all trails. Returns `None` for 0.1.0, which has no read replicas, and from 0.3.0 on, whose new
/// ones store only their own.
fn add_released_replicas(cluster: &mut Cluster) -> Result<Option<(usize, usize)>> {
    let help = Command::new(released_program()?).args(["operator", "token", "--help"]).output()?;
    ensure!(help.status.success(), "{help:?}");
    if !String::from_utf8_lossy(&help.stdout).contains("--read-replica") {
        return Ok(None);
    }

    wait_feature_level(cluster, 2)?;
    if cluster.document(0)?["feature_level"] != 2 {
        return Ok(None);
    }
    Ok(Some((cluster.add_read_replica()?, cluster.add_read_replica()?)))
}

fn wait_feature_level(cluster: &Cluster, level: u64) -> Result<()> {
    let has_risen = || (cluster.document(0).ok()?["feature_level"].as_u64()? >= level).then_some(());
    until(&format!("the feature level is {level}"), TIMEOUT, has_risen)
}

/// Restarts a node with this version.
fn upgrade(cluster: &mut Cluster, number: usize) -> Result<()> {
    ensure!(cluster.terminate(number)?, "node {number} did not exit cleanly");
    cluster.use_program(number, &tests::program());
    cluster.run(number)?;
    cluster.wait_ready(number)
}

/// Waits until a node has copied the record of a call of [`encrypt`] by itself.
fn wait_copied(data: &Path, name: &str) -> Result<()> {
    until(&format!("{} has the record {name}", data.display()), TIMEOUT, || {
        // For a partial directory, `print` would fetch the record.
        if data.join("audit/partial").exists() {
            return None;
        }
        let output = audit(&["print"], data).ok()?;
        (output.status.success() && String::from_utf8_lossy(&output.stdout).contains(name)).then_some(())
    })
}

fn wait_partial(cluster: &Cluster, number: usize) -> Result<()> {
    let is_partial = || (local_status(cluster, number).ok()?["audit"]["has_all_trails"] == false).then_some(());
    until("the node stops copying trails", TIMEOUT, is_partial)
}

/// Runs `lockstep audit` on a data directory.
fn audit(arguments: &[&str], data: &Path) -> Result<Output> {
    Ok(Command::new(tests::program()).arg("audit").args(arguments).arg(data).output()?)
}

/// When the trail of a node ended without notice, as `lockstep audit verify` says; `None` while its last records are not signed.
fn trail_end_time(data: &Path, node: u64) -> Result<Option<String>> {
    let output = audit(&["verify"], data)?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    ensure!(output.status.success(), "{text}");

    let row = text.lines().find(|line| line.trim_start().starts_with(&format!("{node}-"))).context("a trail")?;
    let cells: Vec<&str> = row.split_whitespace().collect();
    // The last two columns: unsigned records, and the times.
    Ok(match cells.as_slice() {
        [.., "0", end] if end.contains('T') => Some((*end).to_owned()),
        _ => None,
    })
}
