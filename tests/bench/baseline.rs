//! What a change costs: the measured program beside another build of Lockstep, such as that of the commit before.
//!
//! A difference of a few per cent is less than the drift of a machine within seconds. So the rounds are many and short, and they are
//! spread over several pairs of clusters.

use crate::cost::{memory_mib, resident_mib};
use crate::generator::Pace;
use crate::mix::LockstepMix;
use crate::report::{Report, median, worst};
use crate::shapes::{self, Figure, Paired, ROUND, SATURATING, Side};
use crate::signed::credentials;
use crate::size::{self, SNAPSHOTS, disk_mib};
use anyhow::{Context as _, Result};
use std::path::PathBuf;
use std::time::Duration;
use tests::{Cluster, Options};

/// Names the program of the baseline.
const VARIABLE: &str = "LOCKSTEP_TEST_PREVIOUS";
const MIX_CALLERS: Pace = Pace::Callers(16);
const CLUSTER_PAIRS: usize = 3;
/// The rounds of one load on one pair of clusters.
const SHORT_ROUNDS: usize = 20;
const SHORT_ROUND: Duration = Duration::from_millis(200);

const HEAD: &str = "| load | figure | this build | baseline | ratio | by pair of clusters |\n\
                    | --- | --- | ---: | ---: | ---: | ---: |";
const SIZE_HEAD: &str = "| one node, MiB | this build | baseline | ratio |\n| --- | ---: | ---: | ---: |";

/// What a node occupies, in MiB.
struct Footprint {
    resident: f64,
    peak_resident: f64,
    data_directory: f64,
    /// With the log, without the snapshots.
    database: f64,
    snapshots: f64,
}

/// Measures the headline's mix and writes, in rounds that alternate between the two programs.
pub(crate) async fn beside_other_build(report: &mut Report) -> Result<()> {
    let baseline = baseline_options()?;
    let cluster_pairs = if report.is_quick() { 1 } else { CLUSTER_PAIRS };

    let mut mix = Paired::of(Figure::Rate);
    let mut writes = shapes::WRITERS.map(|(_, _, figure)| Paired::of(figure));
    for _ in 0..cluster_pairs {
        measure_mix(&mut mix, baseline.clone()).await.context("failed to measure the mix")?;
        measure_writes(&mut writes, baseline.clone()).await.context("failed to measure writes")?;
    }

    add_row(report, "the headline's mix at saturation", &mix);
    for ((what, _, _), paired) in shapes::WRITERS.iter().zip(&writes) {
        add_row(report, what, paired);
    }
    Ok(())
}

/// Measures the memory and the disk of one node of each program, with a million parameters.
pub(crate) async fn sizes(report: &mut Report) -> Result<()> {
    let baseline = baseline_options()?;
    let ours = measure_footprint(report, Options::default()).await?;
    let theirs = measure_footprint(report, baseline).await?;

    let mut add_row = |what: &str, figure: fn(&Footprint) -> f64| {
        let [ours, theirs] = [&ours, &theirs].map(figure);
        report.line(SIZE_HEAD, format!("| {what} | {ours:.0} | {theirs:.0} | {:.2} |", ours / theirs));
    };
    add_row("resident memory", |footprint| footprint.resident);
    add_row("its peak", |footprint| footprint.peak_resident);
    add_row("data directory", |footprint| footprint.data_directory);
    add_row("of that, the database", |footprint| footprint.database);
    add_row("of that, snapshots", |footprint| footprint.snapshots);
    Ok(())
}

fn baseline_options() -> Result<Options> {
    let program = std::env::var_os(VARIABLE).with_context(|| format!("{VARIABLE} must name the baseline's program"))?;
    Ok(Options { program: Some(PathBuf::from(program)), ..Options::default() })
}

async fn measure_footprint(report: &Report, options: Options) -> Result<Footprint> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..options })?;
    size::fill_million(report, &cluster).await?;
    size::wait_until_settled(&cluster)?;

    let data = &cluster.zones()[0].data;
    let pid = cluster.pids()[0];
    let snapshots = disk_mib(&data.join(SNAPSHOTS))? as f64;
    Ok(Footprint {
        resident: resident_mib(pid)?,
        peak_resident: memory_mib(pid, "VmHWM:")?,
        data_directory: disk_mib(data)? as f64,
        database: disk_mib(&data.join("db"))? as f64 - snapshots,
        snapshots,
    })
}

async fn measure_mix(paired: &mut Paired, baseline: Options) -> Result<()> {
    let ours = LockstepMix::start().await?;
    let theirs = LockstepMix::start_with(baseline).await?;

    let loads = [ours.load()?, theirs.load()?];
    for load in &loads {
        load.run(MIX_CALLERS, ROUND).await?;
    }
    let sides = loads.map(|load| Side::alone(load, MIX_CALLERS));
    paired.measure(&sides, SHORT_ROUNDS, SHORT_ROUND).await
}

/// Adds rounds to each row of [`shapes::WRITERS`].
async fn measure_writes(rows: &mut [Paired], baseline: Options) -> Result<()> {
    let ours = Cluster::start()?;
    let theirs = Cluster::start_with(baseline)?;
    let writes_at_follower = |cluster: &Cluster| {
        let follower = (cluster.wait_leader()? + 1) % cluster.zones().len();
        shapes::puts(cluster, follower, &[credentials(cluster)])
    };

    // Creates the names, so that all rounds overwrite.
    for cluster in [&ours, &theirs] {
        writes_at_follower(cluster)?.run(SATURATING, ROUND).await?;
    }

    for ((_, pace, _), paired) in shapes::WRITERS.into_iter().zip(rows) {
        let sides = [writes_at_follower(&ours)?, writes_at_follower(&theirs)?].map(|load| Side::alone(load, pace));
        paired.measure(&sides, SHORT_ROUNDS, SHORT_ROUND).await?;
    }
    Ok(())
}

fn add_row(report: &mut Report, what: &str, paired: &Paired) {
    let by_pair: Vec<f64> = paired.ratios().chunks(SHORT_ROUNDS).map(|ratios| median(ratios.to_vec())).collect();
    let lowest = by_pair.iter().copied().fold(f64::INFINITY, f64::min);
    report.line(HEAD, format!("| {what} | {} | {lowest:.2} to {:.2} |", paired.cells(), worst(&by_pair)));
}
