//! Crashes of the leader before scheduled work, such as the deletion of a key. Days must pass on every node's clock but
//! not on the clients', so these crashes need their own cluster and load.

use super::arm::SIGABRT;
use crate::chaos::faulty;
use crate::chaos::shim::Faults;
use crate::{Cluster, NodeOptions, Options, Written, scratch, until};
use anyhow::{Context as _, Result, ensure};
use proto::kms::v1::{CreateKeyRequest, DescribeKeyRequest, ScheduleKeyDeletionRequest};
use proto::ssm::v1::{ParameterType, PutParameterRequest};
use std::os::unix::process::ExitStatusExt as _;
use std::time::Duration;

/// The shortest waiting period of a key's deletion in days, and a longer time in milliseconds.
const WINDOW_DAYS: i32 = 7;
const LATER_MILLIS: i64 = 8 * 24 * 3_600 * 1_000;
/// Timeout for any step, on a busy machine.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);
/// Time for which the clocks are ahead. The leader checks for scheduled work more often.
const AHEAD: Duration = Duration::from_secs(2);

/// A key is pending deletion. The leader crashes before it proposes the deletion, and the next leader deletes the key.
pub fn crash_before_scheduled_work(point: &str) -> Result<()> {
    let directory = scratch();
    let mut clocks: Vec<Faults> = Vec::new();
    let mut each = Vec::new();
    for number in 0..3 {
        let data = directory.path().join(format!("data-{number}"));
        let clock = Faults::new(&directory.path().join(format!("control-{number}")), &data)?;
        each.push(NodeOptions { environment: clock.environment(), data: Some(data), ..NodeOptions::default() });
        clocks.push(clock);
    }
    let program = Some(faulty::program()?);
    let options = Options { program, each, backups: true, ..Options::default() };
    let mut cluster = Cluster::start_with(options)?;

    let runtime = tokio::runtime::Runtime::new()?;
    let (key, written) = runtime.block_on(prepare(&cluster))?;
    cluster.operator(0, &["backup", "now"])?;

    let node = (cluster.wait_leader()? + 1) % 3;
    cluster.kill(node)?;
    cluster.environment(node).push((faulty::CRASH_VARIABLE.to_owned(), point.to_owned()));
    cluster.run(node)?;
    cluster.wait_ready(node)?;

    // Another leader would do the work before the armed node leads.
    until("the lead of the armed node", STEP_TIMEOUT, || {
        let leader = cluster.leader()?;
        if leader != node {
            let _ = cluster.operator(leader, &["transfer", "--to", &super::arm::id(node)]);
        }
        (leader == node).then_some(())
    })?;

    let shift_clocks = |millis| clocks.iter().for_each(|clock| clock.shift_clock(millis));
    shift_clocks(LATER_MILLIS);
    let ended = until("the crash", STEP_TIMEOUT, || {
        let leader = cluster.leader().unwrap_or(node);
        if leader == node {
            // After a jump of the clocks, deletions wait for this. It fails if the node has crashed already.
            let _ = cluster.operator(node, &["time", "confirm"]);
        } else {
            let _ = cluster.operator(leader, &["transfer", "--to", &super::arm::id(node)]);
        }
        cluster.exit(node)
    })?;
    let is_logged = faulty::has_crashed_at(&cluster.zones()[node].log, point);
    ensure!(is_logged && ended.signal() == Some(SIGABRT), "node {node} ended otherwise than at {point}: {ended}");

    cluster.environment(node).retain(|(name, _)| name != faulty::CRASH_VARIABLE);
    cluster.run(node)?;
    // The deletion needs clocks that are ahead, but they would reject the client's signature. So they alternate.
    until("the deletion", STEP_TIMEOUT, || {
        std::thread::sleep(AHEAD); // the clocks are ahead for this time
        shift_clocks(0);
        let gone = runtime.block_on(is_gone(&cluster, &key)).unwrap_or(false);
        shift_clocks(if gone { 0 } else { LATER_MILLIS });
        gone.then_some(())
    })?;

    let statuses = cluster.wait_level()?;
    ensure!(statuses.iter().all(|status| status.chain == statuses[0].chain), "the nodes differ: {statuses:?}");
    runtime.block_on(async {
        for number in 0..3 {
            written.verify(&cluster.client_at(number)).await?;
        }
        Ok(())
    })
}

/// Creates a key that is pending deletion, and a parameter that stays.
async fn prepare(cluster: &Cluster) -> Result<(String, Written)> {
    let client = cluster.client(0);
    let created = client.kms().create_key(CreateKeyRequest::default()).await?.into_inner();
    let key = created.key_metadata.and_then(|metadata| metadata.key_id).context("a key has an id")?;
    let pending_window_in_days = Some(WINDOW_DAYS);
    let request = ScheduleKeyDeletionRequest { key_id: Some(key.clone()), pending_window_in_days };
    client.kms().schedule_key_deletion(request).await?;
    let name = "/stays".to_owned();
    let value = "as it is".to_owned();
    let mut request =
        PutParameterRequest { name: Some(name.clone()), value: Some(value.clone()), ..Default::default() };
    request.set_type(ParameterType::String);
    client.ssm().put_parameter(request).await?;
    Ok((key, Written::Parameter(name, value)))
}

async fn is_gone(cluster: &Cluster, key: &str) -> Result<bool> {
    let request = DescribeKeyRequest { key_id: Some(key.to_owned()), ..Default::default() };
    match cluster.client(0).kms().describe_key(request).await {
        Ok(_) => Ok(false),
        Err(status) => Ok(status.code() == tonic::Code::NotFound),
    }
}
