//! Processor time and memory of nodes without calls.

use crate::cost::Servers;
use crate::etcd::Etcd;
use crate::report::Report;
use crate::size::SCALE_HEAD;
use anyhow::Result;
use std::time::Duration;
use tests::Cluster;

/// How long three nodes without a load wait first, and how long they are then measured.
const WARM_UP: Duration = Duration::from_secs(10);
const IDLE: Duration = Duration::from_secs(30);

/// Measures three nodes, and meanwhile three of etcd, whose heartbeats have the same interval.
pub(crate) async fn three_nodes(report: &mut Report) -> Result<()> {
    let cluster = Cluster::start()?;
    let etcd = Etcd::start_with_peer_tls().await?;
    let nodes = Servers::of(&cluster);
    let members = Servers::new(etcd.pids());

    tokio::time::sleep(WARM_UP).await;
    let (percent, etcd_percent) = tokio::try_join!(nodes.percent_of_core(IDLE), members.percent_of_core(IDLE))?;
    report.line(SCALE_HEAD, format!("| three idle nodes | % of a core | {percent:.1} | {etcd_percent:.1} |"));

    let mib = nodes.resident_mib()?;
    let etcd_mib = members.resident_mib()?;
    report.line(SCALE_HEAD, format!("| three idle nodes | resident MiB per node | {mib:.0} | {etcd_mib:.0} |"));
    Ok(())
}
