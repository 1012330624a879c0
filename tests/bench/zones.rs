//! Writers and readers beside etcd, with the delays of availability zones. Both systems get them from the same code.

use crate::etcd::{Etcd, Placement};
use crate::report::{Report, median, progress};
use crate::{relay, shapes};
use anyhow::{Context as _, Result, ensure};
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use tests::{Cluster, NodeOptions, Options, free_ports, metrics, scratch, series};

/// Added to each fsync and fdatasync.
const SYNC_DELAY: Duration = Duration::from_millis(2);
/// Half the round trip between two nodes. Clients have no delay.
const ONE_WAY: Duration = Duration::from_micros(500);

/// Measures the rows, and prints the delays that were achieved.
pub(crate) async fn beside_etcd(report: &mut Report) -> Result<()> {
    let directory = scratch();
    let wrapper = slow_sync(directory.path())?;
    let round_trip_ms = median(relay::round_trips_ms(ONE_WAY)?);

    let each = place(&wrapper)?.into_iter().map(|placement| NodeOptions {
        wrapper: placement.wrapper,
        peers_port: Some(placement.peer_port),
        peers_advertised: Some(format!("127.0.0.1:{}", placement.advertised_port)),
        ..NodeOptions::default()
    });
    let cluster = Cluster::start_with(Options { each: each.collect(), ..Options::default() })?;
    let etcd = Etcd::start_placed(&place(&wrapper)?).await?;
    shapes::beside_etcd(report, &cluster, &etcd).await?;

    let ours = mean_sync_ms(&cluster.zones()[cluster.wait_leader()?].metrics, "lockstep_store_sync_seconds").await?;
    let theirs = mean_sync_ms(etcd.endpoint(etcd.wait_leader().await?), "etcd_disk_wal_fsync_duration_seconds").await?;
    progress(&format!("A round trip through an idle relay took {round_trip_ms:.2} ms."));
    progress(&format!(
        "A sync of the leader's log took {ours:.2} ms on average in Lockstep, and {theirs:.2} ms in etcd."
    ));
    Ok(())
}

/// Places three nodes, each behind a relay.
fn place(wrapper: &[String]) -> Result<Vec<Placement>> {
    let mut placements = Vec::new();
    for peer_port in free_ports(3)? {
        let advertised_port = relay::start(peer_port, ONE_WAY)?;
        placements.push(Placement { wrapper: wrapper.to_vec(), peer_port, advertised_port });
    }
    Ok(placements)
}

/// Compiles the program that delays syncs. Returns the words that precede a server's command line.
fn slow_sync(directory: &Path) -> Result<Vec<String>> {
    let program = directory.join("slow_sync");
    let source = program.with_extension("c");
    std::fs::write(&source, include_str!("../shim/slow_sync.c"))?;

    let status = Command::new("cc").args(["-O2", "-pthread", "-o"]).args([&program, &source]).status();
    ensure!(status.context("failed to run the C compiler")?.success(), "failed to compile slow_sync.c");
    Ok(vec![program.display().to_string(), SYNC_DELAY.as_micros().to_string()])
}

/// Returns the mean of a server's histogram of syncs. Fails if the server has escaped the delay.
async fn mean_sync_ms(endpoint: &str, histogram: &str) -> Result<f64> {
    let page = metrics(endpoint).await?;
    let seconds = series(&page, &format!("{histogram}_sum"))? / series(&page, &format!("{histogram}_count"))?;
    ensure!(seconds >= SYNC_DELAY.as_secs_f64(), "syncs were not delayed: the mean of {histogram} is {seconds}");
    Ok(seconds * 1e3)
}
