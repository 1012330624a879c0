//! SimulateCustomPolicy: simulates authorization decisions with the policies in the request.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_SimulateCustomPolicy.html>

use crate::policy_simulation::{Actor, PLACEHOLDER_NAME, SimulationInput, invalid};
use crate::{Iam, IamError, tables};
use access::organization::Organizations;
use operation::{Call, ResourceType};
use proto::iam::v1::{SimulateCustomPolicyRequest, SimulateCustomPolicyResponse};
use std::sync::Arc;

const ACTION: &str = "iam:SimulateCustomPolicy";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    request: SimulateCustomPolicyRequest,
) -> Result<SimulateCustomPolicyResponse, IamError> {
    let partition = &iam.identities.partition;
    let account = &call.caller.account;
    let view = iam.host.read().await?;
    iam.check_account(&*view, &call, ACTION)?;
    if request.resource_policy.is_some() && request.caller_arn.is_none() {
        return Err(invalid("CallerArn", "a simulation with a ResourcePolicy needs the ARN of a user, group or role"));
    }

    // Start from a placeholder user without policies. `simulate` adds what the request names.
    let simulated = SimulationInput {
        has_caller: false,
        actor: Actor::user(tables::entity_arn(partition, account, ResourceType::User, "/", PLACEHOLDER_NAME).into()),
        identity: Vec::new(),
        boundary: None,
        service_control: Vec::new(),
        organizations: Organizations::read(&*view),
    };
    let page = iam.simulate(&call, ACTION, simulated, request)?;
    Ok(SimulateCustomPolicyResponse {
        is_truncated: page.is_truncated(),
        evaluation_results: page.entries,
        marker: page.marker,
    })
}
