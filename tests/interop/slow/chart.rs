//! The Helm chart under Kubernetes' API server, scheduler and StatefulSet controller. The script plays the kubelets.

use crate::real_servers::run_isolated;
use anyhow::Result;

#[test]
#[ignore = "runs in cargo xtask soak"]
fn voters_are_spread_and_updated_one_at_a_time() -> Result<()> {
    run_isolated("1", "slow::chart::voters_are_spread_and_updated_one_at_a_time", "test_real_chart.py")
}
