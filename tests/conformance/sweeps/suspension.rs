//! A suspended account can call no operation, at any entrance or node, and finds its resources unchanged afterwards.

use super::summary;
use super::sweep::Sweep;
use crate::requests::Outcome;
use anyhow::Result;
use serde_json::json;

/// A root user cannot call these. `test_entrances.py` has their callers.
const NEW_SESSIONS: [&str; 3] = ["sts:AssumeRole", "sts:AssumeRoleWithWebIdentity", "rolesanywhere:CreateSession"];

#[tokio::test]
async fn a_suspended_root_user_is_denied_every_operation() -> Result<()> {
    let mut sweep = Sweep::start().await?;
    let account = sweep.fixture.account.id.clone();
    sweep.cluster.operator(0, &["account", "suspend", &account])?;

    for request in sweep.requests.clone().iter().filter(|request| !NEW_SESSIONS.contains(&request.label().as_str())) {
        let body = sweep.plan.body(request, &mut sweep.fixture)?;
        for (entrance, outcome) in sweep.fixture.root.call_everywhere(request, &body).await?.0 {
            if !is_stopped(&outcome) {
                sweep.findings.push(format!("NOT STOPPED {} as {entrance:?}: {}", request.label(), summary(&outcome)));
            }
        }
    }

    // The console calls these, and one needs no permission.
    for operation in proto::cluster::SERVICE.operations {
        let outcome = sweep.fixture.root.call(&proto::cluster::SERVICE, operation, &json!({})).await?;
        if !is_stopped(&outcome) {
            sweep.findings.push(format!("NOT STOPPED {}: {}", operation.name, summary(&outcome)));
        }
    }

    sweep.cluster.operator(1, &["account", "resume", &account])?;
    sweep.check_state("a call of the suspended account", false).await?;
    sweep.finish()
}

fn is_stopped(outcome: &Outcome) -> bool {
    outcome.as_ref().is_err_and(|error| error.message.contains("is suspended"))
}
