//! What a change costs: the measured program beside another build of Lockstep, such as that of the commit before.

use crate::generator::Pace;
use crate::mix::{HEADLINE, LockstepMix};
use crate::report::Report;
use crate::shapes::{self, Figure, ROUND, SATURATING, Side};
use crate::signed::credentials;
use anyhow::{Context as _, Result};
use std::path::PathBuf;
use tests::{Cluster, Options};

/// Names the program of the baseline.
const VARIABLE: &str = "LOCKSTEP_TEST_PREVIOUS";
const MIX_CALLERS: Pace = Pace::Callers(16);

const HEAD: &str = "| load | figure | this build | baseline | ratio |\n| --- | --- | ---: | ---: | ---: |";

/// Measures the headline's mix and writes, in rounds that alternate between the two programs.
pub(crate) async fn beside_other_build(report: &mut Report) -> Result<()> {
    let program = std::env::var_os(VARIABLE).with_context(|| format!("{VARIABLE} must name the baseline's program"))?;
    let baseline = Options { program: Some(PathBuf::from(program)), ..Options::default() };

    compare_mix(report, baseline.clone()).await?;
    compare_writes(report, baseline).await
}

async fn compare_mix(report: &mut Report, baseline: Options) -> Result<()> {
    let ours = LockstepMix::start().await?;
    let theirs = LockstepMix::start_with(HEADLINE, baseline).await?;

    let loads = [ours.load()?, theirs.load()?];
    for load in &loads {
        load.run(MIX_CALLERS, ROUND).await?;
    }
    let sides = loads.map(|load| Side::alone(load, MIX_CALLERS));
    shapes::compare(report, HEAD, "the headline's mix at saturation", Figure::Rate, sides).await
}

async fn compare_writes(report: &mut Report, baseline: Options) -> Result<()> {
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

    for (what, pace, figure) in shapes::WRITERS {
        let sides = [writes_at_follower(&ours)?, writes_at_follower(&theirs)?].map(|load| Side::alone(load, pace));
        shapes::compare(report, HEAD, what, figure, sides).await?;
    }
    Ok(())
}
